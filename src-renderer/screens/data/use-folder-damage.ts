import { computed } from 'vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'

/** Returns the id of a warning if damaged files of the open folders may hide rows of a table, or of any table for undefined. */
export function useFolderDamage(tableId: () => number | undefined) {
  const overview = useOverviewStore()
  return computed(() => {
    const problems = overview.overview?.folders ? overview.overview.verdict.problems : []
    const impacts = problems.flatMap((problem) => problem.impacts)
    if (impacts.some(({ state }) => state === 'unknown')) return 'problem.files-damaged.anyRow'
    const tableIds = impacts.flatMap((impact) => impact.tableIds ?? [])
    return tableIds.some((id) => id === (tableId() ?? id)) ? 'openFolders.lacksRows' : undefined
  })
}
