<script setup lang="ts">
import { computed, shallowRef, useId } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TextValue } from '#locales/text'
import { translateText } from '#renderer/services/messages/translate-text'
import type { TimeAxis } from '../time-axis'
import { barAt, formatFaults, placeRequests, type PlacedSpan } from './place-requests'
import type { RequestBar, RequestChart } from './request-chart'

/** Two cells of the time bar: the names of the clients, and their requests as bars in front of the faults. */
const { chart, axis, event, hasRows } = defineProps<{
  chart: RequestChart
  axis: TimeAxis
  event: number
  /** Whether each client has its own row. Otherwise all share the height of one row, without texts. */
  hasRows: boolean
}>()
const emit = defineEmits<{ seek: [event: number] }>()

const ROW_HEIGHT = 19
const MIN_HEIGHT = 25

const { t } = useI18n()
const id = useId()
const translate = (message: TextValue) => translateText(t, message)
const layout = computed(() => placeRequests(chart, axis, hasRows ? translate : undefined))
const height = computed(() => Math.max(MIN_HEIGHT, hasRows ? chart.rows.length * ROW_HEIGHT : 0))
const laneHeight = computed(() => height.value / chart.rows.length)
const continues = computed(() => chart.bars.some(({ to }) => to > axis.to))
const styleOf = ({ left, width }: PlacedSpan, row = 0) => ({
  left: `${left}px`,
  width: `${width}px`,
  top: `${row * laneHeight.value}px`,
})

const barsByMoment = computed(() => chart.bars.toSorted((one, other) => one.moment - other.moment))
/** The request that the user selected. The cursor cannot identify it, as requests can share a moment. */
const selectedBar = shallowRef<RequestBar>()
/** The position of the last request up to the cursor; -1 before the first. */
const currentIndex = computed(() => {
  const selectedIndex = selectedBar.value?.moment === event ? barsByMoment.value.indexOf(selectedBar.value) : -1
  return selectedIndex < 0 ? barsByMoment.value.findLastIndex(({ moment }) => moment <= event) : selectedIndex
})
const currentBar = computed(() => barsByMoment.value[Math.max(0, currentIndex.value)])
const outlinedBar = computed(() =>
  currentBar.value?.moment === event ? layout.value.bars.find(({ bar }) => bar === currentBar.value) : undefined,
)

function describeBar(bar: RequestBar): string {
  const request = t('requestBars.ofClient', {
    client: translate(chart.rows[bar.row] ?? ''),
    request: translate(bar.text()),
  })
  const faults = formatFaults(
    chart.bands.filter(({ from, to }) => from <= bar.to && to > bar.from),
    translate,
  )
  return faults === '' ? request : t('requestBars.meanwhile', { request, faults })
}

function selectBar(bar: RequestBar | undefined): void {
  selectedBar.value = bar
  if (bar !== undefined) emit('seek', bar.moment)
}

function hitTest({ currentTarget, clientX, clientY }: MouseEvent) {
  const { left, top } = (currentTarget as Element).getBoundingClientRect()
  const x = clientX - left
  return { bar: barAt(layout.value, Math.floor((clientY - top) / laneHeight.value), x), at: axis.eventAt(x) }
}

function onClick(pointer: MouseEvent): void {
  const { bar, at } = hitTest(pointer)
  if (bar === undefined) emit('seek', at)
  else selectBar(bar)
}

const hint = shallowRef('')
function onHover(pointer: MouseEvent): void {
  const { bar, at } = hitTest(pointer)
  const bands = chart.bands.filter(({ from, to }) => from <= at && at <= to)
  hint.value = bar === undefined ? formatFaults(bands, translate) : describeBar(bar)
}

function onKey(keyEvent: KeyboardEvent): void {
  if (keyEvent.ctrlKey || keyEvent.altKey || keyEvent.metaKey || keyEvent.shiftKey) return
  const previousIndex = currentIndex.value - Number(currentBar.value?.moment === event)
  const nextIndex = currentIndex.value + 1
  const indexByKey = { ArrowLeft: previousIndex, ArrowUp: previousIndex, ArrowRight: nextIndex, ArrowDown: nextIndex }
  const targetIndex = { ...indexByKey, Home: 0, End: chart.bars.length - 1 }[keyEvent.key]
  if (targetIndex === undefined) return
  keyEvent.preventDefault()
  selectBar(barsByMoment.value[targetIndex])
}
</script>

<template>
  <div class="names stack quiet" aria-hidden="true">
    <span v-if="!hasRows">{{ t('requestBars.clients') }}</span>
    <span v-for="(name, row) in hasRows ? chart.rows : []" :key="row" class="one-line">{{
      name === chart.rows[row - 1] ? t('requestBars.sameClient') : translate(name)
    }}</span>
  </div>
  <div
    class="requests relative clipped"
    :class="{ continues }"
    :style="{ height: `${height}px`, '--lane': `${laneHeight}px` }"
    role="listbox"
    aria-orientation="horizontal"
    tabindex="0"
    :title="hint"
    :aria-label="t('requestBars.title')"
    :aria-activedescendant="`${id}-${currentIndex}`"
    @click="onClick"
    @mousemove="onHover"
    @keydown="onKey"
  >
    <!-- One option represents thousands. Screen readers announce it when its id changes. -->
    <span
      v-if="currentBar"
      :id="`${id}-${currentIndex}`"
      class="unseen"
      role="option"
      :aria-selected="currentBar.moment === event"
      :aria-posinset="Math.max(1, currentIndex + 1)"
      :aria-setsize="chart.bars.length"
      >{{ describeBar(currentBar) }}</span
    >
    <div v-memo="[layout, laneHeight]" aria-hidden="true">
      <span v-for="(each, at) in layout.bands" :key="at" class="band full-height" :style="styleOf(each)" />
      <span
        v-for="(each, at) in layout.bars"
        :key="`bar ${at}`"
        class="bar"
        :class="[each.bar.outcome, each.bar.mark]"
        :style="styleOf(each, each.bar.row)"
      />
      <span
        v-for="(each, at) in layout.labels"
        :key="`label ${at}`"
        class="words row"
        :class="[each.bar ? each.bar.mark : 'fault', { before: each.isBefore }]"
        :style="styleOf(each, each.row)"
        ><span class="one-line">{{ each.text }}</span></span
      >
    </div>
    <span v-if="outlinedBar" class="bar chosen" :style="styleOf(outlinedBar, outlinedBar.bar.row)" />
    <span class="now full-height" :style="{ left: `${axis.x(event) - 1}px` }" />
  </div>
</template>

<style scoped>
.names {
  align-items: center;
  padding-right: 6px;
  line-height: 19px;
}

.requests {
  border-radius: 4px;
  cursor: pointer;
  isolation: isolate;
  user-select: none;
}

.requests:focus-visible {
  outline: 2px solid var(--color-accent);
  outline-offset: 2px;
}

.continues::after {
  position: absolute;
  inset: 0 0 0 auto;
  width: 28px;
  background: linear-gradient(to right, transparent, var(--color-surface));
  content: '';
}

.band,
.bar,
.words,
.now {
  position: absolute;
}

.band {
  background: var(--color-done-by-person-surface);
}

.bar {
  height: calc(var(--lane) - 2px);
  margin-top: 1px;
  border: 1px solid var(--color-line-strong);
  border-radius: 3px;
  background: var(--color-selected);
}

.bar.refused {
  border-style: dotted;
  background: repeating-linear-gradient(135deg, var(--color-surface) 0 3px, var(--color-line) 3px 5px);
}

.bar.unknown {
  border-style: dashed none dashed solid;
  border-radius: 3px 0 0 3px;
  background: linear-gradient(to right, var(--color-selected), transparent);
}

.bar.wrong {
  border-color: var(--color-alarm);
  background: var(--color-alarm);
}

.bar.missed,
.bar.hit {
  border: 2px solid var(--color-alarm);
  background: var(--color-alarm-surface);
}

.bar.chosen {
  border: 0;
  outline: 2px solid var(--color-accent);
  background: none;
}

.words {
  z-index: 1;
  height: var(--lane);
  font-size: max(11px, var(--text-least));
  line-height: 15px;
}

.words > span {
  padding: 0 4px;
  border-radius: 3px;
}

.words.before {
  justify-content: flex-end;
}

.words.fault {
  color: var(--color-done-by-person);
}

.words:is(.wrong, .missed, .hit) > span {
  z-index: 1;
  flex: none;
  background: var(--color-alarm-surface);
  color: var(--color-alarm);
  font-weight: 600;
  line-height: calc(var(--lane) - 1px);
}

.now {
  top: 0;
  width: 2px;
  background: var(--color-accent);
}
</style>
