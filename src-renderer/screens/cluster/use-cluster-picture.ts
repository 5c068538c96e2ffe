import { computed } from 'vue'
import { useRoute } from 'vue-router'
import { useOverviewStore } from '../../services/overview-store'
import { useSessionStore } from '../../services/session-store'
import { clusterPicture } from './cluster-picture'

/** The picture of the cluster, limited to the table that the URL names. */
export function useClusterPicture() {
  const route = useRoute()
  const session = useSessionStore()
  const overviewStore = useOverviewStore()

  const tableId = computed(() => {
    const table = Number(route.query['table'])
    return Number.isSafeInteger(table) && table > 0 ? table : undefined
  })
  const picture = computed(() =>
    clusterPicture({ nodes: session.view?.nodes ?? [] }, overviewStore.overview, tableId.value),
  )
  return { picture, tableId }
}
