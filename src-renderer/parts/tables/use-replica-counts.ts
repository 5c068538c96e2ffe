import { computed } from 'vue'
import { MAX_REPLICAS } from '#database/model/rows/table-description'
import { roleOfStore, type StoreRole } from '#database/model/store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { isReplicated, type TableForm } from '../requests/table-draft-store'

/** Returns the replica counts for a new table: the default, the count with Raft, and that with the chosen engine. */
export function useReplicaCounts(form: TableForm) {
  const overview = useOverviewStore()
  const defaultCount = computed(() => {
    const count = (role: StoreRole) => overview.overview?.stores.filter((store) => roleOfStore(store) === role).length
    const isOnIndexNodes = form.kind === 'vectors' && count('index') !== 0
    return Math.min(3, count(isOnIndexNodes ? 'index' : 'store') ?? 3)
  })
  const raftCount = computed(() => {
    const { replicas = 0 } = form
    return replicas >= 1 && replicas <= MAX_REPLICAS ? replicas : defaultCount.value
  })
  const plannedCount = computed(() => (isReplicated(form) ? raftCount.value : 1))
  return { usual: defaultCount, raftCount, plannedCount }
}
