import { computed } from 'vue'
import type { ComputedRef } from 'vue'
import { useOverviewStore } from '../../services/stores/overview-store'
import { useSessionStore } from '../../services/stores/session-store'
import { clusterPicture } from './cluster-picture'
import type { ClusterPicture } from './cluster-picture'

/** Returns the nodes and regions of the open cluster. */
export function useClusterPicture(): ComputedRef<ClusterPicture> {
  const session = useSessionStore()
  const overviewStore = useOverviewStore()
  return computed(() =>
    clusterPicture({ nodes: session.view?.nodes ?? [] }, overviewStore.overview, session.remote?.error),
  )
}
