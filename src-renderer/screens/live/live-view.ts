import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { useQueryChange } from '../../services/change-query'

/** Live's three views of one moment, in the order of their switch. */
export const liveViews = ['cluster', 'inside', 'stages'] as const
export type LiveViewName = (typeof liveViews)[number]

/** Returns the view of Live and the store that the user has chosen. Both are in the address, and both can be set. */
export function useLiveView() {
  const route = useRoute()
  const go = useQueryChange<'view' | 'store' | 'side'>('live')

  const view = computed<LiveViewName>({
    get: () => {
      const asked = route.query['view']
      // Links from earlier versions call Stages the debugger.
      return asked === 'debugger' ? 'stages' : (liveViews.find((name) => name === asked) ?? 'cluster')
    },
    set: (next) => void go({ view: next === 'cluster' ? undefined : next, side: undefined }, 'replace'),
  })
  /** Undefined until the user chooses a store. */
  const storeId = computed<number | undefined>({
    get: () => Number(route.query['store']) || undefined,
    set: (store) => void go({ store }, 'replace'),
  })

  return { view, storeId }
}
