import { computed, type ComputedRef } from 'vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { buildClusterPicture, type ClusterPicture } from './cluster-picture'

/** Returns the nodes and regions of the open cluster. */
export function useClusterPicture(): ComputedRef<ClusterPicture> {
  const session = useSessionStore()
  const overviewStore = useOverviewStore()
  return computed(() =>
    buildClusterPicture(session.view ?? { nodes: [] }, overviewStore.overview, session.remote?.error),
  )
}
