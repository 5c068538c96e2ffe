import { computed } from 'vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** Returns the schedulers' decisions to split, merge or move a region, oldest first. They reload when `state` changes. */
export function useRegionDecisions(regionId: () => number | undefined, state: () => string) {
  const session = useSessionStore()
  // Ignore errors, because only the program's own clusters have schedulers.
  const { data: decisions } = useApiQuery('scheduling.decisions', {
    input: () => {
      const id = regionId()
      return id === undefined ? undefined : { regionId: id }
    },
    reloadOn: state,
    staysFresh: true,
    // A closing cluster changes the states of its regions, but no longer answers.
    isEnabled: () => session.view?.phase !== 'closing',
  })
  return computed(() => decisions.value ?? [])
}
