<script setup lang="ts">
import { useElementSize, useMediaQuery } from '@vueuse/core'
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { maxOf } from '#base/collections'
import { storeNumber } from '#database/model/node-number'
import { formatDurationMs } from '#renderer/ui/format'
import { storeHue } from '#renderer/ui/store-hue'
import type { LabBranch } from '#tools/lab/lab-view'
import { failingEventOf, splitAtFork, type TrackPart } from './region-timeline'
import RequestRows from './requests/RequestRows.vue'
import type { TimeView } from './requests/use-time-view'
import { labelWidth, timeAxis } from './time-axis'
import { useLabMessages } from './use-lab-messages'

/** A run's timeline: client requests, a track per store, the user's actions and branches. Dragging moves the cursor. */
const { branches, shown, tracks, event, view, compared, msAt } = defineProps<{
  branches: readonly LabBranch[]
  shown: LabBranch
  tracks: ReadonlyArray<{ readonly storeId: number; readonly parts: readonly TrackPart[] }>
  event: number
  view?: TimeView | undefined
  /** The compared branch, drawn as a second line for each store. Both lines are grey until the fork. */
  compared?:
    | {
        readonly names: readonly string[]
        readonly tracks: ReadonlyMap<number, readonly TrackPart[]>
        readonly forkedAt: number
        /** Whether the compared branch is drawn above the current one. */
        readonly isFirst: boolean
      }
    | undefined
  /** Returns the time of an event for the scale, or undefined if it is unknown. */
  msAt?: ((event: number) => number | undefined) | undefined
}>()
const emit = defineEmits<{ seek: [event: number]; choose: [branch: string] }>()

/** The distance of each of two compared lines from the middle of the row. */
const LINE_OFFSET_PX = 5
const LABEL_WIDTH_PX = 92
/** The minimum width at which a leadership has room for its label. */
const MIN_LEADER_LABEL_PX = 52
const MAX_BRANCHES = 5
/** A folded bar always has room for this many branches, so that a new one does not move the toolbar above it. */
const FOLDED_BRANCHES = 2
/** The height of the curve that shows how likely the violation was. */
const RISK_HEIGHT_PX = 11
/** The minimum distance between two times on the scale. */
const TICK_SPACING_PX = 110

const { t, locale } = useI18n()
const { nameOf, actionLabel, branchLabel } = useLabMessages()
const isShortWindow = useMediaQuery('(max-height: 859px)')
const isFolded = computed(() => view === undefined)
/** The height of a row, in px. The buttons of several branches need the full height. */
const rowHeight = computed(() =>
  !isFolded.value && (isShortWindow.value || tracks.length > 3) && branches.length === 1 ? 21 : 25,
)
const area = useTemplateRef<HTMLElement>('area')
const { width } = useElementSize(area)

const firstEvent = computed(() => shown.firstEvent)
const maxEvent = computed(() =>
  maxOf(
    branches.map(({ lastEvent }) => lastEvent),
    firstEvent.value + 1,
  ),
)
const axis = computed(() => timeAxis(view?.zoomed ?? { from: firstEvent.value, to: maxEvent.value }, width.value))
const xOf = (eventNumber: number) => axis.value.x(eventNumber)
const seekTo = (eventNumber: number) => emit('seek', Math.min(shown.lastEvent, eventNumber))

const partsOfLine = (part: TrackPart) => splitAtFork(part, compared?.forkedAt)
const storeBars = computed(() =>
  tracks.map(({ storeId, parts }, row) => ({
    storeId,
    hue: storeHue(storeNumber(storeId)).line,
    parts: [parts, compared?.tracks.get(storeId) ?? []].flatMap((line, lineIndex) =>
      line.flatMap(partsOfLine).map(({ from, to, state, isSame }) => ({
        state,
        isSame,
        from: xOf(from),
        to: Math.max(xOf(from) + 1, xOf(to)),
        y:
          row * rowHeight.value +
          rowHeight.value / 2 +
          (compared === undefined ? 0 : (lineIndex === 0) === compared.isFirst ? LINE_OFFSET_PX : -LINE_OFFSET_PX),
      })),
    ),
  })),
)

const leaderships = computed(() =>
  storeBars.value.flatMap(({ hue, parts }) =>
    parts
      .filter(({ state }) => state === 'leader' && compared === undefined)
      .map(({ from, to, y }) => ({ hue, y, from: Math.max(0, from), to: Math.min(width.value, to) }))
      .filter(({ from, to }) => to - from >= MIN_LEADER_LABEL_PX),
  ),
)

/** The positions and labels of the actions. A label that would cover the next mark is left out. */
const actionMarks = computed(() =>
  // The calls of a user's code have bars.
  shown.actions
    .filter(({ text }) => !/^(call|connect) /.test(text))
    .map((action, place, allActions) => {
      const at = xOf(action.event)
      const label = actionLabel(action.text)
      const nextAction = allActions[place + 1]
      const labelEnd = at + 16 + labelWidth(label)
      const isCutOff = view?.zoomed !== undefined && labelEnd > width.value
      const hasRoom = !isCutOff && (nextAction === undefined || xOf(nextAction.event) > labelEnd)
      return { ...action, place, at, label, hasRoom }
    }),
)

/** The branches to draw: the newest ones, and always the current one. */
const branchRows = computed(() => {
  const newestBranches = branches.slice(isFolded.value ? -FOLDED_BRANCHES : -MAX_BRANCHES)
  return newestBranches.includes(shown) ? newestBranches : [shown, ...newestBranches.slice(1)]
})
const yOf = (row: number) => (tracks.length + 1 + row) * rowHeight.value + rowHeight.value / 2
const branchLines = computed(() =>
  branchRows.value.map((branch, row) => {
    const parentRow = branchRows.value.findIndex(({ name }) => name === branch.parent)
    const from = xOf(Math.max(firstEvent.value, branch.fromEvent))
    const to = xOf(branch.lastEvent)
    const y = yOf(row)
    const bend = Math.min(44, to - from)
    const curve =
      parentRow < 0
        ? `M${from} ${y}`
        : `M${from} ${yOf(parentRow)}C${from + bend / 2} ${yOf(parentRow)} ${from + bend / 2} ${y} ${from + bend} ${y}`
    return {
      branch,
      y,
      from,
      brokenAt: xOf(failingEventOf(branch) ?? branch.lastEvent),
      hasParent: parentRow >= 0,
      parentY: yOf(parentRow),
      path: `${curve}H${Math.max(from + bend, to)}`,
    }
  }),
)
/** The curve above the branch, which shows how likely the violation was from each event on. */
const riskPath = computed(() => {
  const y = branchLines.value.find(({ branch }) => branch === shown)?.y ?? 0
  const curve = shown.cause?.curve ?? []
  const points = curve.map(({ event: at, share }) => `${xOf(at)} ${y - RISK_HEIGHT_PX * share}`)
  return curve[0] === undefined ? '' : `M${xOf(curve[0].event)} ${y}L${points.join('L')}V${y}Z`
})
const height = computed(() => yOf(isFolded.value ? FOLDED_BRANCHES : branchRows.value.length) - rowHeight.value / 2)

/** The labels of the time scale. The axis is linear in events, not in time. */
const ticks = computed(() =>
  Array.from({ length: Math.floor(width.value / TICK_SPACING_PX) }, (_, index) =>
    axis.value.eventAt(index * TICK_SPACING_PX),
  ).flatMap((eventNumber) => {
    const ms = msAt?.(eventNumber)
    return ms === undefined ? [] : { left: xOf(eventNumber), time: formatDurationMs(ms, locale.value) }
  }),
)
/** The legend of the states in view. It omits leaders, which have their own label. */
const legend = computed(() => {
  const parts = storeBars.value.flatMap((bar) => bar.parts).filter(({ from, to }) => to > 0 && from < width.value)
  const labelsByState = {
    follower: t('live.role.follower'),
    candidate: t('live.role.candidate'),
    paused: t('live.state.paused'),
    down: t('live.line.notRunning'),
  }
  return Object.entries(labelsByState).filter(([name]) => parts.some(({ state }) => state === name))
})

function seekToPointer(pointer: PointerEvent): void {
  const { left } = area.value?.getBoundingClientRect() ?? { left: 0 }
  seekTo(axis.value.eventAt(pointer.clientX - left))
}

function startDrag(pointer: PointerEvent): void {
  if (pointer.button !== 0) return
  area.value?.setPointerCapture(pointer.pointerId)
  seekToPointer(pointer)
}

function drag(pointer: PointerEvent): void {
  if (area.value?.hasPointerCapture(pointer.pointerId) === true) seekToPointer(pointer)
}
</script>

<template>
  <div class="time-bar stack small" :style="{ '--label': `${LABEL_WIDTH_PX}px`, '--row': `${rowHeight}px` }">
    <RequestRows
      v-if="view?.chart?.bars.length"
      :chart="view.chart"
      :axis
      :event
      :has-rows="view.hasRows"
      @seek="seekTo"
    />
    <div class="labels stack">
      <span v-for="{ storeId, hue } in storeBars" :key="storeId" class="badge flex" :style="{ '--hue': hue }"
        ><b class="stack one-line">{{ nameOf(storeId) }}</b
        ><small v-if="compared" class="quiet stack shrinkable"
          ><span v-for="name in compared.names" :key="name" class="one-line">{{ name }}</span></small
        ></span
      >
      <span class="you medium by-user">{{ t('live.you') }}</span>
      <button
        v-for="{ branch } in branchLines"
        :key="branch.name"
        class="one-line quiet"
        type="button"
        :class="{ shown: branch.name === shown.name }"
        :aria-pressed="branch.name === shown.name"
        :disabled="branches.length === 1"
        :title="branchLabel(branch.name)"
        @click="emit('choose', branch.name)"
      >
        {{ branchLabel(branch.name) }}
      </button>
    </div>
    <div
      ref="area"
      class="area relative clipped"
      :style="{ height: `${height}px` }"
      role="slider"
      tabindex="0"
      :aria-label="t('lab.timeBar')"
      :aria-valuemin="firstEvent"
      :aria-valuemax="shown.lastEvent"
      :aria-valuenow="event"
      @pointerdown="startDrag"
      @pointermove="drag"
    >
      <!-- It comes first, so that it covers no mark or label. -->
      <span class="cursor full-height" :style="{ left: `${xOf(event) - 1}px` }" />
      <svg class="relative" :width :height aria-hidden="true">
        <!-- Long runs have thousands of marks. They do not change while the cursor moves. -->
        <g v-memo="[storeBars, actionMarks, branchLines, riskPath]">
          <line
            v-if="compared"
            class="forked"
            :x1="xOf(compared.forkedAt)"
            :x2="xOf(compared.forkedAt)"
            y1="0"
            :y2="height"
          />
          <g v-for="{ storeId, hue, parts } in storeBars" :key="storeId" :style="{ '--hue': hue }">
            <line
              v-for="(part, eventNumber) in parts"
              :key="eventNumber"
              :class="[part.state, { same: part.isSame, thin: compared }]"
              :x1="part.from"
              :x2="part.to"
              :y1="part.y"
              :y2="part.y"
            />
          </g>
          <circle
            v-for="{ place, at, label } in actionMarks"
            :key="place"
            class="action"
            :cx="at"
            :cy="tracks.length * rowHeight + rowHeight / 2"
            r="4.5"
          >
            <title>{{ label }}</title>
          </circle>
          <template v-for="{ branch, path, from, brokenAt, y, hasParent, parentY } in branchLines" :key="branch.name">
            <path class="branch" :class="{ shown: branch.name === shown.name }" :d="path" />
            <circle v-if="hasParent" class="fork" :cx="from" :cy="parentY" r="4.5" />
            <g v-if="branch.violation" class="broken">
              <circle :cx="brokenAt" :cy="y" r="8" />
              <path :d="`M${brokenAt - 3} ${y - 3}l6 6m0 -6l-6 6`" />
            </g>
          </template>
          <path v-if="riskPath" class="risk" :d="riskPath">
            <title>{{ t('lab.risk') }}</title>
          </path>
        </g>
      </svg>
      <div v-memo="[actionMarks, leaderships]">
        <span
          v-for="({ hue, from, to, y }, index) in leaderships"
          :key="`leader ${index}`"
          class="leads"
          :style="{ '--hue': hue, left: `${from - 4}px`, width: `${to - from + 8}px`, top: `${y - 8}px` }"
          >{{ t('requestBars.leader') }}</span
        >
        <span
          v-for="{ place, at, label } in actionMarks.filter(({ hasRoom }) => hasRoom)"
          :key="place"
          class="label nowrap by-user"
          :style="{ left: `${at + 10}px`, top: `${tracks.length * rowHeight}px` }"
          >{{ label }}</span
        >
      </div>
    </div>
    <template v-if="msAt && !isShortWindow">
      <span class="scale quiet" aria-hidden="true">{{ t('lab.time') }}</span>
      <div class="scale relative clipped quiet" aria-hidden="true">
        <span
          v-for="({ left, time }, index) in ticks"
          :key="index"
          class="tick nowrap"
          :style="{ left: `${left}px` }"
          >{{ time }}</span
        >
      </div>
      <div class="legend row gap-3 quiet" aria-hidden="true">
        <span class="hint one-line">{{ t('lab.timeHint') }}</span>
        <span v-for="[state, name] in legend" :key="state" class="row gap-1 nowrap">
          <svg width="18" height="8"><line :class="state" x1="1" x2="17" y1="4" y2="4" /></svg>{{ name }}
        </span>
      </div>
    </template>
  </div>
</template>

<style scoped>
.time-bar {
  grid-template-columns: var(--label) minmax(0, 1fr);
}

.labels {
  grid-auto-rows: var(--row);
  align-items: center;
  justify-items: start;
}

.labels > * {
  max-width: calc(var(--label) - 10px);
}

b {
  place-items: center;
  min-width: 28px;
  height: 18px;
  padding: 0 4px;
  border-radius: 6px;
  box-shadow: inset 0 0 0 1.5px var(--hue);
  font-weight: 650;
}

.badge {
  gap: 6px;
}

small {
  font-size: max(10px, var(--text-least));
  line-height: 11px;
}

button.shown {
  color: var(--color-text);
  font-weight: 650;
}

.area {
  border-radius: 4px;
  cursor: ew-resize;
  touch-action: pan-y;
  user-select: none;
}

.area:focus-visible {
  outline: 2px solid var(--color-accent);
  outline-offset: 2px;
}

line {
  stroke: var(--hue);
  stroke-width: 2;
}

.leader {
  stroke-linecap: round;
  stroke-width: 8;
}

.candidate {
  stroke-dasharray: 4 2;
  stroke-width: 5;
}

.follower {
  stroke-opacity: 0.55;
}

.down {
  stroke: var(--color-line-strong);
  stroke-dasharray: 0.1 5;
  stroke-linecap: round;
}

.paused {
  stroke: var(--color-done-by-person);
  stroke-dasharray: 8 4;
}

/* Two lines fit into a row. */
.thin.leader {
  stroke-width: 5;
}

.same {
  stroke: var(--color-line-strong);
  stroke-opacity: 0.45;
}

.forked {
  stroke: var(--color-done-by-person);
  stroke-dasharray: 3 3;
}

.action {
  fill: var(--color-done-by-person);
}

.label {
  position: absolute;
  line-height: var(--row);
  pointer-events: none;
}

.leads {
  position: absolute;
  padding-left: 8px;
  border-radius: 5px;
  background: color-mix(in srgb, var(--hue) 22%, var(--color-surface));
  box-shadow: inset 0 0 0 1.5px var(--hue);
  font-size: max(11px, var(--text-least));
  line-height: 16px;
  pointer-events: none;
}

.branch {
  fill: none;
  stroke: color-mix(in srgb, var(--color-line-strong) 50%, transparent);
  stroke-linecap: round;
  stroke-width: 3;
}

.branch.shown {
  stroke: var(--color-text);
}

.fork {
  fill: var(--color-surface);
  stroke: var(--color-text);
  stroke-width: 2;
}

.broken circle {
  fill: var(--color-alarm);
}

.broken path {
  stroke: var(--color-surface);
  stroke-linecap: round;
  stroke-width: 1.8;
}

.risk {
  fill: var(--color-alarm);
  fill-opacity: 0.3;
}

.scale,
.legend {
  height: 18px;
  font-size: max(11px, var(--text-least));
  line-height: 18px;
}

.tick {
  position: absolute;
  padding-left: 4px;
  border-left: 1px solid var(--color-line);
}

.legend {
  --hue: var(--color-text-muted);

  grid-column: 2;
}

.hint {
  flex: 1;
}

.cursor {
  position: absolute;
  top: 0;
  width: 2px;
  background: var(--color-accent);
}
</style>
