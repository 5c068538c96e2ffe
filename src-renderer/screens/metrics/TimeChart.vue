<script setup lang="ts">
import { useMutationObserver, useResizeObserver } from '@vueuse/core'
import uPlot from 'uplot'
import { computed, onBeforeUnmount, onMounted, ref, useTemplateRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatTime } from '#renderer/ui/format'
import { axisSteps, emptyAxisMax } from './axis-steps'
import ChartMarks from './ChartMarks.vue'
import { formatMetricShort } from './format-metric'
import { isolatedPointIndexes } from './isolated-points'
import type { MetricChart } from './metric-charts'
import { useMetricsWindow } from './metrics-window'
import { useSlowRequestsRoute } from './slow-requests/slow-requests-route'
import 'uplot/dist/uPlot.min.css'

/** A time-series chart of one metric, drawn with uPlot. It fills its parent element. */
const { chart, hasLabels = true } = defineProps<{
  chart: MetricChart
  hasLabels?: boolean
}>()

const { t, locale } = useI18n()
const {
  samples,
  timesMs,
  shownPeriod: shown,
  range,
  cursorAtMs,
  selectedPeriod: selected,
  isSelecting,
  events,
  cost,
} = useMetricsWindow()
const slowRequests = useSlowRequestsRoute()
const session = useSessionStore()
/** The distance within which a click counts as one on a spike. It is also the length from which a drag selects. */
const CLICK_PX = 4
const X_AXIS_PX = 24
const RIGHT_PX = 4
const HALF_TIME_LABEL_PX = 26
const host = useTemplateRef<HTMLElement>('host')
const widthPx = ref(0)
let plot: uPlot | undefined

const label = computed(() =>
  t('metrics.chart', {
    title: t(`metrics.figure.${chart.id}`),
    unit: t(`metrics.unit.${chart.unit}`, 2),
    range: range.value,
  }),
)
const yAxisPx = computed(() => (chart.unit === 'bytes' ? 60 : 42))
const lineIds = computed(() => chart.lines.map(({ id }) => id).join())
const plotData = computed<uPlot.AlignedData>(() => [
  timesMs.value.map((ms) => ms / 1000),
  ...chart.lines.map(({ values }) => values.map((value) => value ?? null)),
])

/** Resolves a CSS variable, because a canvas cannot. */
function resolveCssVariable(color: string): string {
  const [, name] = /^var\((--[\w-]+)\)$/.exec(color) ?? []
  return name === undefined ? color : getComputedStyle(document.documentElement).getPropertyValue(name).trim()
}

function plotOptions(width: number, height: number): uPlot.Options {
  const axis: uPlot.Axis = {
    stroke: () => resolveCssVariable('var(--color-text-muted)'),
    font: `11px ${resolveCssVariable('var(--font-ui)')}`,
    ticks: { show: false },
  }
  return {
    width,
    height,
    padding: [26, RIGHT_PX, 0, 0],
    legend: { show: false },
    cursor: {
      y: false,
      drag: { x: true, y: false, setScale: false, dist: CLICK_PX },
      points: { size: 6 },
    },
    scales: {
      x: { time: true, range: () => [shown.value.fromMs / 1000, shown.value.toMs / 1000] },
      // Start at 0 even if all values are 0.
      y: { range: (_plot, _min, max) => [0, max > 0 ? max * 1.15 : emptyAxisMax(chart.unit)] },
    },
    axes: [
      {
        ...axis,
        size: X_AXIS_PX,
        space: 88,
        grid: { show: false },
        // Omit a time label that the right edge would cut off.
        values: (self, splits) =>
          splits.map((tickSeconds) => {
            const isCutOff = self.valToPos(tickSeconds, 'x') > self.width - yAxisPx.value - HALF_TIME_LABEL_PX
            return isCutOff ? '' : formatTime(tickSeconds * 1000, locale.value)
          }),
      },
      {
        ...axis,
        size: yAxisPx.value,
        space: 40,
        grid: { stroke: () => resolveCssVariable('var(--color-line)'), width: 1 },
        incrs: axisSteps(chart.unit),
        values: (_plot, splits) => splits.map((value) => formatMetricShort(value, chart.unit, locale.value)),
      },
    ],
    series: [
      {},
      ...chart.lines.map(({ id, color, dash, isFilled }) => ({
        label: id,
        stroke: () => resolveCssVariable(color),
        ...(isFilled === true && { fill: () => `${resolveCssVariable(color)}14` }),
        width: 1.5,
        dash: [...dash],
        // Draw points only for values between two gaps, which no line would show.
        points: {
          show: true,
          size: 4,
          filter: (_plot: uPlot, seriesIndex: number) => isolatedPointIndexes(plotData.value[seriesIndex] ?? []),
        },
      })),
    ],
    hooks: {
      setCursor: [
        ({ cursor }) => {
          const sampleIndex = cursor.idx
          cursorAtMs.value = sampleIndex === null || sampleIndex === undefined ? undefined : timesMs.value[sampleIndex]
        },
      ],
      setSelect: [
        (self) => {
          const { left, width: selectedPx } = self.select
          if (selectedPx === 0) return
          const atMs = (px: number) => self.posToVal(px, 'x') * 1000
          selected.value = { fromMs: atMs(left), toMs: atMs(left + selectedPx) }
          self.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false)
        },
      ],
    },
  }
}

function createPlot(): void {
  plot?.destroy()
  plot = undefined
  const element = host.value
  if (element === null || element.clientWidth === 0) return
  plot = new uPlot(plotOptions(element.clientWidth, element.clientHeight), plotData.value, element)
  placeCursor()
}

/** Moves the plot's cursor to the shared time, without firing uPlot's hooks. */
function placeCursor(): void {
  if (plot === undefined) return
  const left = cursorAtMs.value === undefined ? -10 : plot.valToPos(cursorAtMs.value / 1000, 'x')
  plot.setCursor({ left, top: 0 }, false)
}

/** The place at which the mouse was pressed, unless that press has only cleared a selection. */
let pressedAtPx: number | undefined

function beginSelection({ clientX }: MouseEvent): void {
  pressedAtPx = selected.value === undefined ? clientX : undefined
  isSelecting.value = true
  selected.value = undefined
}

/** Opens the slow requests of the samples under a click. The charts of a remote cluster count requests that no list has. */
function showRequests({ clientX }: MouseEvent): void {
  if (plot === undefined || session.remote || Math.abs(clientX - (pressedAtPx ?? Infinity)) >= CLICK_PX) return
  const leftPx = clientX - plot.over.getBoundingClientRect().left
  const [first, last] = [leftPx - CLICK_PX, leftPx + CLICK_PX].map((px) => plot && samples.value[plot.posToIdx(px)])
  if (first === undefined || last === undefined || leftPx < 0) return
  slowRequests.show({ fromMs: first.atMs - first.intervalMs, toMs: last.atMs }, /errors$/i.test(chart.id), chart.method)
}

onMounted(createPlot)
onBeforeUnmount(() => plot?.destroy())
useResizeObserver(host, ([entry]) => {
  const width = Math.floor(entry?.contentRect.width ?? 0)
  const height = Math.floor(entry?.contentRect.height ?? 0)
  if (width === 0) return
  widthPx.value = width
  if (plot === undefined) createPlot()
  else if (plot.width !== width || plot.height !== height) plot.setSize({ width, height })
})
useMutationObserver(document.documentElement, () => plot?.redraw(false), { attributeFilter: ['data-theme'] })
watch([lineIds, locale], createPlot)
watch([plotData, shown], () => {
  plot?.setData(plotData.value)
  placeCursor()
})
watch(cursorAtMs, placeCursor)
</script>

<template>
  <div
    class="relative shrinkable full-height"
    role="img"
    :aria-label="label"
    @mousedown="beginSelection"
    @click="showRequests"
  >
    <div ref="host" class="plot clipped overlay" />
    <ChartMarks
      :events
      :shown
      :selected
      :has-labels
      :leaderless="cost?.leaderless"
      :width-px="widthPx - yAxisPx - RIGHT_PX"
      :style="{ left: `${yAxisPx}px`, right: `${RIGHT_PX}px`, bottom: `${X_AXIS_PX}px` }"
    />
  </div>
</template>

<style scoped>
.plot :deep(.u-cursor-x) {
  border-color: var(--color-text-muted);
}

.plot :deep(.u-select) {
  background: color-mix(in srgb, var(--color-accent) 14%, transparent);
}
</style>
