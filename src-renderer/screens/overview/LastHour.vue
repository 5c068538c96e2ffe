<script setup lang="ts">
import { useElementSize } from '@vueuse/core'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import { formatTime } from '#renderer/ui/format'
import { HOUR_MS, type LastHour } from '#tools/inspection/timeline/common/last-hour'
import {
  bySeverity,
  isChange,
  isFailure,
  type EventKind,
  type PolledEvent,
} from '#tools/inspection/timeline/common/timeline-event'
import { packIntoLines } from './pack-into-lines'
import { useHourRows, type HourRow } from './use-hour-rows'

/** A timeline of the last hour's failures and changes. Clicking a failure shows the cluster at its worst moment. */
const props = defineProps<{ hour: LastHour }>()

const { t, locale } = useI18n()
const timeline = useTimelineStore()
const session = useSessionStore()
const isStoresAlone = computed(() => session.remote?.state === 'stores-alone')
const rows = useHourRows()
const host = useTemplateRef<HTMLElement>('host')
const { width } = useElementSize(host)

const LEAD_UP_MS = 5 * 60_000
const TICK_COUNT = 4
/** The shorter axis spans used while the record is short, so that events do not crowd at the end. */
const SHORT_SPANS_MS = [60_000, 4 * 60_000, 20 * 60_000]
/** The maximum number of rows with labelled failures. The list still has all events. */
const MAX_FAILURE_LINES = 6
const MAX_CHANGE_LINES = 4
const LINE_PX = 20
const MIN_BAR_PX = 8
/** The width of a wide letter in the labels. Chinese characters count twice. */
const CHARACTER_PX = 6.6
/** The failures drawn pale, because requests still work or another failure is the cause. */
const paleKinds: readonly EventKind[] = [
  'no-leader',
  'job-stuck',
  'timestamps-ahead',
  'gc-stopped',
  'safe-point-stuck',
  'switched-off',
]

const spanMs = computed(() => {
  const { sinceMs, untilMs, events } = props.hour
  const firstMs = events.reduce((first, event) => Math.min(first, event.atMs), sinceMs)
  return SHORT_SPANS_MS.find((span) => untilMs - firstMs <= span) ?? HOUR_MS
})
const fromMs = computed(() => props.hour.untilMs - spanMs.value)
const plotPx = computed(() => width.value || 760)
const xOf = (atMs: number) => (Math.max(0, atMs - fromMs.value) / spanMs.value) * plotPx.value
/** Formats a time without seconds, such as `22:43`. */
const formatClockTime = (atMs: number) => formatTime(atMs, locale.value).slice(0, -3)
const tickText = (atMs: number) => (spanMs.value < HOUR_MS ? formatTime(atMs, locale.value) : formatClockTime(atMs))
const sinceText = computed(() => formatClockTime(props.hour.sinceMs))

function markOf(row: HourRow) {
  const { event, label, when } = row
  const { isLasting, lastMs, toMs = lastMs } = event.period
  const widthPx = Math.max(MIN_BAR_PX, xOf(isLasting ? props.hour.untilMs : toMs) - xOf(event.atMs))
  const leftPx = Math.min(xOf(event.atMs), plotPx.value - widthPx)
  const labelPx = label.replace(/[\u2e80-\uffef]/g, '..').length * CHARACTER_PX + 12
  const roomAfterPx = plotPx.value - leftPx - widthPx
  // The label of a short bar goes after it or, near the right edge, before it.
  const outerSide = labelPx < roomAfterPx || roomAfterPx > leftPx ? 'after' : 'before'
  const roomPx = outerSide === 'after' ? roomAfterPx : leftPx
  const side = !isChange(event) && widthPx >= Math.min(labelPx, roomPx) ? 'in' : outerSide
  return {
    ...row,
    side,
    title: `${when} ${label}`,
    startPx: side === 'before' ? leftPx - labelPx : leftPx,
    endPx: leftPx + widthPx + (side === 'after' ? labelPx : 0),
    style: { left: `${leftPx}px`, width: `${widthPx}px`, '--room': `${(side === 'in' ? widthPx : roomPx) - 8}px` },
  }
}

function laneOf(belongsToLane: (event: PolledEvent) => boolean, maxLines: number) {
  const laneMarks = rows.value.filter(({ event }) => belongsToLane(event)).map(markOf)
  const marks = packIntoLines(laneMarks, maxLines, (one, other) => bySeverity(one.event, other.event))
  return {
    marks,
    height: `${
      maxOf(
        marks.map(({ line }) => line + 1),
        1,
      ) * LINE_PX
    }px`,
  }
}

const failures = computed(() => laneOf(isFailure, MAX_FAILURE_LINES))
const changes = computed(() => laneOf(isChange, MAX_CHANGE_LINES))
const gaps = computed(() => rows.value.filter(({ event }) => event.kind === 'gap').map(markOf))
const crowded = computed(() => [...failures.value.marks, ...changes.value.marks].filter(({ isCrowded }) => isCrowded))
const leadUpStyle = computed(() => {
  const newestFailure = props.hour.events.findLast((event) => isFailure(event) && event.period.afterMs !== undefined)
  if (newestFailure === undefined || changes.value.marks.length === 0) return undefined
  const leftPx = xOf(Math.max(props.hour.sinceMs, newestFailure.atMs - LEAD_UP_MS))
  return { left: `${leftPx}px`, width: `${xOf(newestFailure.atMs) - leftPx}px` }
})
const ticks = computed(() =>
  Array.from({ length: TICK_COUNT }, (_, index) => ({
    leftPx: (plotPx.value * index) / TICK_COUNT,
    text: tickText(fromMs.value + (spanMs.value * index) / TICK_COUNT),
  })),
)
</script>

<template>
  <p v-if="rows.length === 0" class="quiet small pb-3">
    {{ t(isStoresAlone ? 'overview.hour.quietFromStores' : 'overview.hour.quiet', { time: sinceText }) }}
  </p>
  <section v-else class="hour small stack" :aria-label="t('overview.hour.label')">
    <div class="backdrop relative">
      <i v-if="leadUpStyle" class="just-before" :style="leadUpStyle" :title="t('overview.hour.before')" />
      <i v-for="gap in gaps" :key="gap.event.id" class="gap" :style="gap.style" :title="gap.title" />
    </div>
    <span class="quiet failed">{{ t('overview.hour.failed') }}</span>
    <ul class="relative failures" :style="{ height: failures.height }">
      <li v-for="{ event, ...bar } in failures.marks" :key="event.id">
        <button
          type="button"
          class="mark bar"
          :class="[
            bar.side,
            { shown: event.id === timeline.pastCluster?.eventId, pale: paleKinds.includes(event.kind) },
          ]"
          :style="[bar.style, { top: `${bar.line * LINE_PX}px` }]"
          :title="bar.title"
          :disabled="!event.period.hasPast"
          @click="timeline.showPast(event.id)"
        >
          <span v-if="!bar.isCrowded">{{ bar.label }}</span>
        </button>
      </li>
    </ul>
    <span v-if="changes.marks.length > 0" class="quiet changed">{{ t('overview.hour.changed') }}</span>
    <ul v-if="changes.marks.length > 0" class="relative changes" :style="{ height: changes.height }">
      <li
        v-for="change in changes.marks"
        :key="change.event.id"
        class="mark change"
        :class="change.side"
        :style="[change.style, { top: `${change.line * LINE_PX}px` }]"
        :title="change.title"
      >
        <span v-if="!change.isCrowded">{{ change.label }}</span>
      </li>
    </ul>
    <div ref="host" class="relative axis quiet numbers">
      <span v-for="tick in ticks" :key="tick.leftPx" :style="{ left: `${tick.leftPx}px` }">{{ tick.text }}</span>
      <span class="now">{{ session.capabilities.recorded ? tickText(hour.untilMs) : t('overview.hour.now') }}</span>
    </div>
    <details>
      <summary class="medium accent">
        {{ t('overview.hour.all', { count: rows.length }) }}
        <span class="quiet">
          {{ crowded.length > 0 ? t('overview.hour.crowded', { count: crowded.length }) : '' }}
          {{ t(gaps.length > 0 ? 'overview.hour.sinceWithGaps' : 'overview.hour.since', { time: sinceText }) }}
        </span>
      </summary>
      <ol class="stack">
        <li v-for="{ event, when, label } in rows" :key="event.id">
          <span class="quiet numbers nowrap">{{ when }}</span>
          <span class="breaks" :class="{ fails: isFailure(event), quiet: event.kind === 'gap' }">{{ label }}</span>
        </li>
      </ol>
      <p class="quiet">{{ t('overview.hour.exactness') }}</p>
    </details>
  </section>
</template>

<style scoped>
.hour {
  grid-template-columns: 76px minmax(0, 1fr);
  padding-bottom: 14px;
}

.backdrop {
  grid-area: 1 / 2 / 3;
  margin-top: -4px;
}

.failed {
  grid-area: 1 / 1;
}

.failures {
  grid-area: 1 / 2;
}

.changed {
  grid-area: 2 / 1;
  padding-top: 5px;
}

.changes {
  box-sizing: content-box;
  grid-area: 2 / 2;
  padding-top: 6px;
  border-top: 1px solid var(--color-line);
}

/* The backdrop has titles of its own. */
ul {
  pointer-events: none;
}

.backdrop i {
  position: absolute;
  height: 100%;
  border-radius: 4px;
}

.just-before {
  background: var(--color-selected);
}

.gap {
  background: repeating-linear-gradient(135deg, var(--color-line-strong) 0 1px, var(--color-surface) 1px 5px);
  opacity: 0.3;
}

.mark {
  position: absolute;
  height: 14px;
  font-size: max(11.5px, var(--text-least));
  line-height: 14px;
  pointer-events: auto;
}

.mark span {
  position: absolute;
  top: 0;
  max-width: var(--room);
  overflow-x: clip;
  text-overflow: ellipsis;
  white-space: nowrap;
}

.bar {
  border-radius: 4px;
  background: var(--color-alarm);
  color: var(--color-text);
  text-align: start;
}

.pale {
  background: var(--color-alarm-line);
}

.bar:enabled:hover,
.shown {
  outline: 2px solid var(--color-alarm);
  outline-offset: 1px;
}

.in span {
  left: 7px;
  font-weight: 600;
}

.in:not(.pale) span {
  color: var(--color-on-accent);
}

.after span {
  left: calc(100% + 8px);
}

.before span {
  right: calc(100% + 8px);
}

/* The line shows how long similar changes continued. */
.change {
  margin-top: 6px;
  background: linear-gradient(var(--color-text), var(--color-text)) center / 100% 2px no-repeat;
  color: var(--color-text-muted);
}

.change::before {
  position: absolute;
  top: 3px;
  width: 8px;
  height: 8px;
  background: var(--color-text);
  content: '';
  transform: rotate(45deg);
}

.axis {
  grid-area: 3 / 2;
  height: 22px;
  margin-top: var(--space-1);
  border-top: 1px solid var(--color-line);
  font-size: max(11px, var(--text-least));
}

.axis span {
  position: absolute;
  top: 2px;
}

.axis .now {
  right: 0;
}

details {
  grid-area: 4 / 1 / auto / -1;
  margin-top: var(--space-1);
}

summary {
  cursor: pointer;
}

summary span {
  margin-left: var(--space-2);
  font-weight: 400;
}

ol {
  grid-template-columns: auto minmax(0, 1fr);
  gap: 3px var(--space-4);
  padding: var(--space-2) 0;
}

ol li {
  display: contents;
}

.fails {
  color: var(--color-alarm);
  font-weight: 550;
}
</style>
