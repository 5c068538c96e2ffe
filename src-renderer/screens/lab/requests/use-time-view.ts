import { useMediaQuery } from '@vueuse/core'
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { minOf } from '#base/collections'
import type { EventSpan } from '../time-axis'
import { mergeUnmarkedRows, type RequestChart } from './request-chart'

const MIN_VISIBLE_EVENTS = 8
const ZOOM_STEP = 3
/** The space for labels on each side of a wrong response and its write, as a fraction of their span. */
const MARGIN_SHARE = 0.5
/** The minimum number of events shown around the mistake when a run opens. */
const MIN_FOCUS_EVENTS = 120

/** The run and the cursor that {@link useTimeView} follows. */
export interface TimeViewSource {
  /** Returns a value that changes when another run opens. */
  readonly run: () => unknown
  readonly whole: () => EventSpan
  readonly event: () => number
  readonly chart: () => RequestChart | undefined
  /** Returns the span from a mistake's first cause to the mistake. A run that opens there zooms to it. */
  readonly focus: () => EventSpan | undefined
  readonly seek: (event: number) => void
}

export type TimeView = ReturnType<typeof useTimeView>

/** Manages the time bar's zoom, which follows the cursor, and whether each client has its own row. */
export function useTimeView({ run, whole, event, seek, focus, ...source }: TimeViewSource) {
  const zoomed = shallowRef<EventSpan>()
  const isZoomed = computed(() => zoomed.value !== undefined)
  const fullChart = computed(source.chart)
  const chart = computed(
    () => fullChart.value && (isZoomed.value ? mergeUnmarkedRows(fullChart.value) : fullChart.value),
  )
  const visibleSpan = computed(() => zoomed.value ?? whole())
  const markedBars = computed(() => chart.value?.bars.filter(({ mark }) => mark !== undefined) ?? [])
  const wrongBar = computed(() => markedBars.value.find(({ mark }) => mark === 'wrong'))
  const isTallWindow = useMediaQuery('(min-height: 800px)')
  const wantsRows = ref<boolean>()
  // By default, clients share one row in a short window, where the diagram needs the space.
  const hasRows = computed(() => chart.value?.rows.length === 1 || (wantsRows.value ?? isTallWindow.value))

  function zoomTo(middle: number, wantedLength: number): void {
    const { from: firstEvent, to: lastEvent } = whole()
    const length = Math.max(MIN_VISIBLE_EVENTS, Math.round(wantedLength))
    const from = Math.max(firstEvent, Math.min(lastEvent - length, Math.round(middle - length / 2)))
    zoomed.value = length >= lastEvent - firstEvent ? undefined : { from, to: from + length }
  }
  const lengthOf = ({ from, to }: EventSpan) => to - from

  const showAll = () => (zoomed.value = undefined)
  let focusedRun: unknown
  watch(run, showAll)
  watch(
    [run, () => focus()?.to === event()],
    ([now, isAtMistake]) => {
      const focusSpan = focus()
      if (focusSpan === undefined || !isAtMistake || focusedRun === now) return
      focusedRun = now
      const length = Math.max(MIN_FOCUS_EVENTS, lengthOf(focusSpan) * (1 + MARGIN_SHARE))
      if (2 * length < lengthOf(whole())) zoomTo(focusSpan.to - lengthOf(focusSpan) / 2 + length / 10, length)
    },
    { immediate: true },
  )
  watch(event, (now) => {
    if (zoomed.value !== undefined && (now < zoomed.value.from || now > zoomed.value.to))
      zoomTo(now, lengthOf(zoomed.value))
  })

  return reactive({
    chart,
    zoomed,
    hasRows,
    showAll,
    toggleRows: () => (wantsRows.value = !hasRows.value),
    hasWrong: computed(() => wrongBar.value !== undefined),
    canZoomIn: computed(() => lengthOf(visibleSpan.value) > MIN_VISIBLE_EVENTS),
    zoomIn: () => zoomTo(event(), lengthOf(visibleSpan.value) / ZOOM_STEP),
    // Add 1, so that rounding cannot leave the view just short of the whole run.
    zoomOut: () => zoomTo(event(), (lengthOf(visibleSpan.value) + 1) * ZOOM_STEP),
    showWrong(): void {
      if (wrongBar.value === undefined) return
      const from = minOf(markedBars.value.map((bar) => bar.from))
      const { to, moment } = wrongBar.value
      zoomTo((from + to) / 2, (to - from) * (1 + 2 * MARGIN_SHARE))
      wantsRows.value = true
      seek(moment)
    },
  })
}
