import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { useOverviewStore } from '../../services/overview-store'
import { useSessionStore } from '../../services/session-store'
import { idInAddress } from '../../services/address-number'
import { clusterPicture } from './cluster-picture'

/** The picture of the cluster, limited to the table that the URL names. */
export function useClusterPicture() {
  const route = useRoute()
  const session = useSessionStore()
  const overviewStore = useOverviewStore()

  const tableId = computed(() => idInAddress(route.query['table']))
  const picture = computed(() =>
    clusterPicture({ nodes: session.view?.nodes ?? [] }, overviewStore.overview, tableId.value),
  )
  return { picture, tableId }
}
