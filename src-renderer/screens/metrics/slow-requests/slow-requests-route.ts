import { computed } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { Period } from '../fault-cost'
import { useMetricsWindow } from '../metrics-window'
import { spikeOf, type Spike } from './spike'

/**
 * The part of the address that selects slow requests: `?view=slow&from=MS&to=MS&failed=1`. It also has the figure of the
 * chart, which gets coarser within a minute: `&store=ID` with `&ms=1000&call=KvPut`, or with `&errors=12&there=9`.
 */
export function useSlowRequestsRoute() {
  const route = useRoute()
  const router = useRouter()
  const { samples } = useMetricsWindow()

  /** The period that the user has picked in a chart, if any. */
  const period = computed((): Period | undefined => {
    const [fromMs = NaN, toMs = NaN] = ['from', 'to'].map((name) => Number(route.query[name] ?? NaN))
    return fromMs >= 0 && toMs >= fromMs && Number.isSafeInteger(toMs) ? { fromMs, toMs } : undefined
  })
  const onlyFailed = computed(() => route.query['failed'] === '1')

  /** The figure that the list must explain, if the user has come from a chart. */
  const spike = computed((): Spike | undefined => {
    const [storeId = NaN, ms = NaN, count = NaN, countOnStore = NaN] = ['store', 'ms', 'errors', 'there'].map((name) =>
      Number(route.query[name]),
    )
    if (period.value === undefined || !(storeId > 0)) return undefined
    if (onlyFailed.value)
      return count > 0 && countOnStore > 0 ? { kind: 'errors', count, storeId, countOnStore } : undefined
    return ms > 0 ? { kind: 'latency', ms, storeId, method: String(route.query['call'] ?? '') } : undefined
  })

  /** Opens the requests of a period. `method` is that of the clicked chart, if it shows only one. */
  function show(shown: Period | undefined, isFailed = false, method?: string): void {
    const figure = shown && spikeOf(samples.value, shown, isFailed ? 'errors' : 'latency', method)
    const times = shown && { from: String(Math.floor(shown.fromMs)), to: String(Math.ceil(shown.toMs)) }
    const isOpen = route.query['view'] === 'slow'
    // The charts show one minute by default, and this view an hour.
    const query = {
      window: route.query['window'] ?? (isOpen ? undefined : '1'),
      view: 'slow',
      ...times,
      ...(figure && queryOf(figure)),
      failed: isFailed ? '1' : undefined,
    }
    // Back leads to the charts.
    void (isOpen ? router.replace({ query }) : router.push({ query }))
  }

  return { period, onlyFailed, spike, show }
}

const queryOf = (spike: Spike) =>
  spike.kind === 'latency'
    ? { store: spike.storeId, ms: spike.ms, call: spike.method }
    : { store: spike.storeId, errors: spike.count, there: spike.countOnStore }
