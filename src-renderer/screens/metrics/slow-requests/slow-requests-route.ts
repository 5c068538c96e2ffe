import { computed } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import type { Period } from '../fault-cost'

/** The part of the address that selects slow requests: `?view=slow&from=MS&to=MS&failed=1`. */
export function useSlowRequestsRoute() {
  const route = useRoute()
  const router = useRouter()

  /** The period that the user has picked in a chart, if any. */
  const period = computed((): Period | undefined => {
    const [fromMs = NaN, toMs = NaN] = ['from', 'to'].map((name) => Number(route.query[name] ?? NaN))
    return fromMs >= 0 && toMs >= fromMs && Number.isSafeInteger(toMs) ? { fromMs, toMs } : undefined
  })
  const onlyFailed = computed(() => route.query['failed'] === '1')

  function show(shown: Period | undefined, isFailed = false): void {
    const times = shown && { from: String(Math.floor(shown.fromMs)), to: String(Math.ceil(shown.toMs)) }
    const isOpen = route.query['view'] === 'slow'
    // The charts show one minute by default, and this view an hour.
    const query = {
      window: route.query['window'] ?? (isOpen ? undefined : '1'),
      view: 'slow',
      ...times,
      failed: isFailed ? '1' : undefined,
    }
    // Back leads to the charts.
    void (isOpen ? router.replace({ query }) : router.push({ query }))
  }

  return { period, onlyFailed, show }
}
