import { computed, watch, type Ref } from 'vue'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { tableIdOf } from '#renderer/parts/tables/key-ranges'
import { useRowStore } from '#renderer/parts/tables/row-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import type { useDataRoute } from './data-route'

/** Redirects a URL without a table to that of its key or region, or else to the first table. Returns the first table. */
export function useTableRedirect(dataRoute: ReturnType<typeof useDataRoute>, isInView: Readonly<Ref<boolean>>) {
  const { table, keyHex, regionId, openTable } = dataRoute
  const tablesStore = useTablesStore()
  const jobsStore = useTableJobsStore()
  const keyLineStore = useKeyLineStore()
  const row = useRowStore()

  /** The first table that is not being dropped. */
  const firstTable = computed(() => {
    const dropJobs = jobsStore.jobs.filter(({ kind, state }) => kind === 'drop' && state !== 'failed')
    const droppedTableIds = new Set(dropJobs.map((job) => job.tableId))
    return tablesStore.tables.find((candidate) => !droppedTableIds.has(candidate.tableId))
  })
  watch(
    [table, isInView, () => row.selectedRow, () => keyLineStore.line, firstTable],
    () => {
      if (table.value !== undefined || !isInView.value) return
      if (keyHex.value !== undefined) {
        if (row.selectedRow) void openTable(row.selectedRow.key.tableId ?? 'all', { key: keyHex.value }, 'replace')
      } else if (regionId.value !== undefined) {
        const segment = keyLineStore.segmentsById.get(regionId.value)
        if (segment) void openTable(tableIdOf(segment) ?? 'all', { region: String(segment.regionId) }, 'replace')
      } else if (firstTable.value) void openTable(firstTable.value.tableId, {}, 'replace')
    },
    { immediate: true },
  )

  return firstTable
}
