<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEventMessages } from '#renderer/services/messages/event-messages'
import { formatTime } from '#renderer/ui/format'
import { isRoutine, toneOf, type TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import { groupMarks, labelSides } from './chart-marks'
import type { Period } from './fault-cost'
import { useMarkLabel } from './use-mark-label'

/** Marks events above the plot area of a chart or the cells of the heat map. */
const { events, shown, widthPx } = defineProps<{
  /** The events, newest first. */
  events: readonly TimelineEvent[]
  shown: Period
  widthPx: number
  hasLabels: boolean
  leaderless?: Period | undefined
  selected?: Period | undefined
}>()

const MAX_SENTENCES = 6

const { locale } = useI18n()
const sentenceOf = useEventMessages()
const labelOf = useMarkLabel()

const shareOf = (atMs: number) => (atMs - shown.fromMs) / (shown.toMs - shown.fromMs)
const percent = (share: number) => `${(Math.min(1, Math.max(0, share)) * 100).toFixed(2)}%`
const styleOf = ({ fromMs, toMs }: Period) => ({
  left: percent(shareOf(fromMs)),
  right: percent(1 - shareOf(toMs)),
})
const lineOf = (event: TimelineEvent) => `${formatTime(event.atMs, locale.value)}  ${sentenceOf(event)}`

const marks = computed(() => {
  const ungroupedMarks = events
    .filter((event) => !isRoutine(event))
    .filter(({ atMs }) => atMs > shown.fromMs && atMs <= shown.toMs)
    .reverse()
    .map((event) => ({
      event,
      leftPx: shareOf(event.atMs) * widthPx,
      isByUser: toneOf(event) === 'user',
    }))
  const groupedMarks = groupMarks(ungroupedMarks).map((group) => {
    const lines = group.slice(0, MAX_SENTENCES).map(({ event }) => lineOf(event))
    if (group.length > MAX_SENTENCES) lines.push('…')
    const [firstMark, ...otherMarks] = group
    const label = labelOf(firstMark.event)
    return { ...firstMark, label: otherMarks.length === 0 ? label : `${label} +${otherMarks.length}`, lines }
  })
  const sides = labelSides(groupedMarks, widthPx)
  // Elections are mere consequences of other events, so they do not get a second row of labels.
  const secondRowMarks = groupedMarks.filter(({ event }, index) => sides[index] === undefined && !event.terms)
  const secondRowSides = labelSides(secondRowMarks, widthPx)
  return groupedMarks.map((mark, index) => ({
    ...mark,
    side: sides[index] ?? secondRowSides[secondRowMarks.indexOf(mark)],
    isLower: !sides[index],
  }))
})
</script>

<template>
  <div class="marks" aria-hidden="true">
    <i v-if="leaderless" class="leaderless" :style="styleOf(leaderless)" />
    <i v-if="selected" class="selected" :style="styleOf(selected)" />
    <span
      v-for="{ event, leftPx, side, isLower, label, lines } in marks"
      :key="event.id"
      class="event quiet"
      :class="toneOf(event)"
      :style="{ left: `${leftPx}px` }"
      :title="lines.join('\n')"
    >
      <b v-if="side && hasLabels" class="nowrap bold" :class="[side, { lower: isLower }]">{{ label }}</b>
    </span>
  </div>
</template>

<style scoped>
.marks {
  position: absolute;
  top: 0;
  pointer-events: none;
}

i,
.event {
  position: absolute;
  top: 4px;
  bottom: 0;
}

.leaderless {
  background: color-mix(in srgb, var(--color-done-by-person) 9%, transparent);
}

.selected {
  border: solid var(--color-accent);
  border-width: 0 1px;
  background: color-mix(in srgb, var(--color-accent) 10%, transparent);
}

.event {
  border-left: 1px dashed transparent;
}

.event:not(.user):is(:hover, :has(b)) {
  border-left-color: color-mix(in srgb, var(--color-line-strong) 60%, transparent);
}

.event:not(.user, :hover, :has(b)) {
  color: var(--color-line-strong);
}

/* It has the tooltip even where no label fits. */
.event::before {
  position: absolute;
  top: -4px;
  left: -8.5px;
  box-sizing: content-box;
  width: 6px;
  height: 6px;
  padding: 5px;
  border-radius: 50%;
  background: currentColor content-box;
  content: '';
  pointer-events: auto;
}

.user {
  border-left-style: solid;
  border-left-color: var(--color-done-by-person);
  color: var(--color-done-by-person);
}

b {
  position: absolute;
  top: -4px;
  z-index: 1;
  padding: 0 3px;
  border-radius: var(--radius-small);
  background: var(--ground-of-marks, var(--color-canvas));
  font-size: 11px;
  line-height: 16px;
  pointer-events: auto;
}

.lower {
  top: 17px;
}

.left {
  right: 5px;
}

.right {
  left: 4px;
}
</style>
