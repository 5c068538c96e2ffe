import { computed } from 'vue'
import { useRoute, useRouter } from 'vue-router'

/** Returns whether a part of the tab Metadata is shown in full. The address has this as `view`, so that links keep it. */
export function useViewSwitch(view: 'fields' | 'states') {
  const route = useRoute()
  const router = useRouter()
  return computed({
    get: () => route.query['view'] === view,
    set: (isOn) => void router.replace({ query: { ...route.query, view: isOn ? view : undefined } }),
  })
}
