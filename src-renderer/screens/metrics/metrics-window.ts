import { useEventListener } from '@vueuse/core'
import { computed, inject, provide, ref, shallowRef, watch, type ComputedRef, type InjectionKey, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEvents } from '#renderer/parts/events/use-events'
import { useMetricsStore } from '#renderer/services/stores/metrics-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { afterPaint } from '#renderer/ui/after-paint'
import { formatTime } from '#renderer/ui/format'
import { useInView } from '#renderer/ui/in-view'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import type { TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import { costOfLastFault, loggedSinceOpening, unrepairedFaults, type FaultCost, type Period } from './fault-cost'
import { sampleIndexAt, samplesOfWindow, type WindowMinutes } from './sample-window'

/** The time window, cursor and selection that all charts of the Metrics screen share. */
export interface MetricsWindow {
  readonly samples: ComputedRef<readonly MetricsSample[]>
  readonly timesMs: ComputedRef<readonly number[]>
  readonly shownPeriod: ComputedRef<Period>
  /** The selected period, or the shown one since the write load started. */
  readonly measuredPeriod: ComputedRef<Period>
  /** The selected period, or else the shown one, as text: `14:02:07 to 14:07:07`. */
  readonly range: ComputedRef<string>
  /** The time at the cursor. Undefined means the latest sample. */
  readonly cursorAtMs: Ref<number | undefined>
  /** The index of the sample at the cursor, or -1 if there are no samples. */
  readonly at: ComputedRef<number>
  /** The period that the user has selected. The charts freeze from the start of a selection until it is cleared. */
  readonly selectedPeriod: Ref<Period | undefined>
  readonly isSelecting: Ref<boolean>
  /** The events of the whole cluster, newest first. */
  readonly events: ComputedRef<readonly TimelineEvent[]>
  /** The faults that are still in effect, oldest first, even if they began before the shown period. */
  readonly unrepaired: ComputedRef<readonly TimelineEvent[]>
  /** The cost of the last fault in the selected period, or else in the shown one. */
  readonly cost: ComputedRef<FaultCost | undefined>
}

const metricsWindowKey: InjectionKey<MetricsWindow> = Symbol('metrics window')

/** Creates the {@link MetricsWindow} for the last `minutes`, and provides it to descendant components. */
export function provideMetricsWindow(minutes: () => WindowMinutes): MetricsWindow {
  const { t, locale } = useI18n()
  const metrics = useMetricsStore()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const isInView = useInView()
  const cursorAtMs = ref<number>()
  const selectedPeriod = shallowRef<Period>()
  const isSelecting = ref(false)
  const displayedSamples = shallowRef(metrics.samples)

  function showNewest(): void {
    if (isInView.value && !isSelecting.value && selectedPeriod.value === undefined)
      displayedSamples.value = metrics.samples
  }
  watch([() => metrics.samples, selectedPeriod, isSelecting], showNewest)
  // When the screen returns to view, paint the old charts first, so that their update does not delay it.
  watch(isInView, (inView) => {
    if (inView) afterPaint(showNewest)
  })
  watch(minutes, () => (selectedPeriod.value = undefined))
  useEventListener('mouseup', () => (isSelecting.value = false))

  const shownPeriod = computed(() => {
    const toMs = displayedSamples.value.at(-1)?.atMs ?? 0
    return { fromMs: toMs - minutes() * 60_000, toMs }
  })
  const samples = computed(() => samplesOfWindow(displayedSamples.value, shownPeriod.value))
  const period = computed(() => selectedPeriod.value ?? shownPeriod.value)
  const loadStartedMs = computed(() => session.view?.writeLoad?.startedAtMs ?? 0)
  const timeText = (ms: number) => formatTime(ms, locale.value)
  const { events: eventsWithSteps } = useEvents(() => ({ withSteps: true }))
  const logged = computed(() => loggedSinceOpening(eventsWithSteps.value))
  const metricsWindow: MetricsWindow = {
    samples,
    timesMs: computed(() => samples.value.map(({ atMs }) => atMs)),
    shownPeriod,
    measuredPeriod: computed(() => {
      const { fromMs, toMs } = shownPeriod.value
      return selectedPeriod.value ?? { fromMs: Math.max(fromMs, loadStartedMs.value), toMs }
    }),
    range: computed(() => t('metrics.range', { from: timeText(period.value.fromMs), to: timeText(period.value.toMs) })),
    cursorAtMs,
    at: computed(() => sampleIndexAt(samples.value, cursorAtMs.value)),
    selectedPeriod,
    isSelecting,
    events: useEvents().events,
    unrepaired: computed(() => (session.view?.needsRepair ? unrepairedFaults(logged.value) : [])),
    cost: computed(() =>
      costOfLastFault(samples.value, logged.value, period.value, loadStartedMs.value, overview.overview?.tiles),
    ),
  }
  provide(metricsWindowKey, metricsWindow)
  return metricsWindow
}

/** Injects the {@link MetricsWindow}. Throws outside the Metrics screen. */
export function useMetricsWindow(): MetricsWindow {
  const metricsWindow = inject(metricsWindowKey)
  if (metricsWindow === undefined) throw new Error('No screen around this component provides a window of time.')
  return metricsWindow
}
