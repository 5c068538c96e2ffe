import { computed, defineAsyncComponent, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { useIndexMessages } from '#renderer/services/messages/index-messages'
import { formatCount } from '#renderer/ui/format'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import type { RowCount } from './rows/row-lines'
import { useVectorRowsStore } from './vectors/vector-rows-store'
import type { VectorTableInfo } from './vectors/vector-text'

/** The views of a vector table. They are loaded when the first such table is opened. */
export const VectorTableViews = defineAsyncComponent(() => import('./vectors/VectorTable.vue'))

/** The right column of a vector table, which is also loaded on demand. */
export const VectorAside = defineAsyncComponent(() => import('./vectors/VectorDetail.vue'))

/** Returns the state that the Data screen needs if the open table has vectors. */
export function useVectorTable(
  openId: ComputedRef<number | undefined>,
  node: ComputedRef<TableNode | undefined>,
  regions: TableRegions,
) {
  const { t, locale } = useI18n()
  const store = useVectorRowsStore()
  const messages = useIndexMessages()
  const table = computed<VectorTableInfo | undefined>(() => {
    const { tableId = 0, name = '', vectorIndex: index } = node.value ?? {}
    return index && { tableId, name, index }
  })
  /** Whether the open table has vectors. Its regions may show that before the table itself has loaded. */
  const hasVectors = computed(
    () =>
      table.value !== undefined ||
      (openId.value !== undefined && regions.segments.value.some((segment) => segment.hasVectors)),
  )
  /** The number of vectors. It is exact only if all are listed, because stores report their counts late. */
  const rowCount = computed<RowCount | undefined>(() => {
    if (store.rows && store.fullyLoadedTableId === openId.value) return { count: store.rows.length, isExact: true }
    const counts = regions.segments.value.map(
      ({ index, keyCount }) => (index === undefined ? keyCount : index.count) ?? Number.NaN,
    )
    const count = counts.reduce((sum, vectorCount) => sum + vectorCount, 0)
    return counts.length === regions.regionCount.value && count > 0 ? { count, isExact: false } : undefined
  })
  const summaryText = computed(() => {
    const regionCount = regions.regionCount.value
    if (regionCount === undefined) return ''
    const inRegions = t('data.regionCount', { count: formatCount(regionCount, locale.value) }, regionCount)
    if (rowCount.value === undefined) return inRegions
    const count = messages.vectors(rowCount.value.count)
    return t('data.summary', { rows: rowCount.value.isExact ? count : t('data.about', { count }), regions: inRegions })
  })
  const isAdding = computed(() => table.value !== undefined && store.formMode === 'add')
  return { table, hasVectors, rowCount, summaryText, isAdding }
}
