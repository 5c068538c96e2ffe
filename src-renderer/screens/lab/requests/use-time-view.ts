import { useMediaQuery } from '@vueuse/core'
import { computed, reactive, ref, shallowRef, watch } from 'vue'
import { minOf } from '../../../../src-main/shared/collections'
import type { EventSpan } from '../time-axis'
import type { RequestChart } from './request-chart'

/** In events. */
const LEAST_SPAN = 8
const ZOOM_STEP = 3
/** On each side of a wrong answer and its write, as a share of both. Their labels need it. */
const MARGIN = 0.5

export interface TimeViewSource {
  /** Changes when another run opens. */
  readonly run: () => unknown
  readonly whole: () => EventSpan
  readonly event: () => number
  readonly chart: () => RequestChart | undefined
  readonly seek: (event: number) => void
}

export type TimeView = ReturnType<typeof useTimeView>

/** The time bar shows all of a run or a part that follows the cursor, and its clients in one row or several. */
export function useTimeView({ run, whole, event, seek, ...source }: TimeViewSource) {
  const chart = computed(source.chart)
  const zoomed = shallowRef<EventSpan>()
  const span = computed(() => zoomed.value ?? whole())
  const marked = computed(() => chart.value?.bars.filter(({ mark }) => mark !== undefined) ?? [])
  const wrong = computed(() => marked.value.find(({ mark }) => mark === 'wrong'))
  const isTall = useMediaQuery('(min-height: 800px)')
  const wantsRows = ref<boolean>()
  // In a low window, the stage needs the room.
  const hasRows = computed(() => chart.value?.rows.length === 1 || (wantsRows.value ?? isTall.value))

  function show(middle: number, wanted: number): void {
    const { from: first, to: last } = whole()
    const length = Math.max(LEAST_SPAN, Math.round(wanted))
    const from = Math.max(first, Math.min(last - length, Math.round(middle - length / 2)))
    zoomed.value = length >= last - first ? undefined : { from, to: from + length }
  }
  const lengthOf = ({ from, to }: EventSpan) => to - from

  const showAll = () => (zoomed.value = undefined)
  watch(run, showAll)
  watch(event, (now) => {
    if (zoomed.value !== undefined && (now < zoomed.value.from || now > zoomed.value.to))
      show(now, lengthOf(zoomed.value))
  })

  return reactive({
    ...{ chart, zoomed, hasRows, showAll },
    toggleRows: () => (wantsRows.value = !hasRows.value),
    hasWrong: computed(() => wrong.value !== undefined),
    canZoomIn: computed(() => lengthOf(span.value) > LEAST_SPAN),
    zoomIn: () => show(event(), lengthOf(span.value) / ZOOM_STEP),
    // Rounding must not leave a last, tiny step.
    zoomOut: () => show(event(), (lengthOf(span.value) + 1) * ZOOM_STEP),
    showWrong(): void {
      if (wrong.value === undefined) return
      const from = minOf(marked.value.map((bar) => bar.from))
      const { to, moment } = wrong.value
      show((from + to) / 2, (to - from) * (1 + 2 * MARGIN))
      wantsRows.value = true
      seek(moment)
    },
  })
}
