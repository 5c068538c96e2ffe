import { computed, watch, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { isRead } from '#renderer/parts/tables/region-rows'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { useRegions } from '#renderer/parts/tables/use-regions'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount } from '#renderer/ui/format'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { RowTable } from '#tools/inspection/keys/row-view'
import { usePendingChanges } from '../pending-changes'
import { countRows } from './row-lines'
import type { useRowList } from './use-row-list'

/** The size up to which unlisted rows are counted exactly. Larger tables keep their estimate, because counting reads all keys. */
const MAX_COUNTED_BYTES = 32 * 1024 * 1024

/** Returns the list's row count and a sentence that summarizes it. `table` has the column definitions, if any. */
export function useRowSummary(
  list: ReturnType<typeof useRowList>,
  regions: ReturnType<typeof useRegions>,
  table: Readonly<Ref<RowTable | undefined>>,
) {
  const { t, locale } = useI18n()
  const line = useKeyLineStore()
  const rows = useRowsStore()
  const isFiltered = computed(() => list.listedPrefix.value !== '' || rows.filter !== undefined)
  const client = useApiClient()
  const session = useSessionStore()

  /** Asks the leaders for the exact row counts of all regions, unless the list has read them to their end. */
  async function countUnlisted(): Promise<ReadonlyMap<number, number> | undefined> {
    if (rows.regions.every(isRead)) return undefined
    const segments = rows.regions.flatMap(({ regionId }) => line.segmentsById.get(regionId) ?? [])
    const bytes = segments.reduce((sum, { sizeBytes = 0 }) => sum + sizeBytes, 0)
    const replicas = segments.flatMap(({ regionId, leaderStoreId: storeId, startKey, endKey }) =>
      storeId ? { regionId, storeId, start: startKey.bytes, end: endKey.bytes } : [],
    )
    if (isFiltered.value || session.remote !== undefined || replicas.length === 0 || bytes > MAX_COUNTED_BYTES) {
      return undefined
    }
    rows.counts ??= new Map()
    // Unless all stores answer, the estimates are shown.
    const counts = await client.keyspace.countRows.query({ replicas }).catch(() => undefined)
    // Rows that were listed earlier belong in the sum only if their number still holds.
    const isCurrent = rows.regions.every(
      (region) => !isRead(region) || counts?.get(region.regionId) === region.rows.length,
    )
    return counts?.size === replicas.length && isCurrent ? counts : undefined
  }
  const counting = useCustomQuery(['keyspace.countRows'], countUnlisted, {
    isManual: true,
    onData: (counts) => (rows.counts = counts),
  })
  const reported = () => regions.segments.value.map(({ keyCount, leaderStoreId }) => [keyCount, leaderStoreId]).join()
  pauseWhenHidden(watch([() => rows.revision, isFiltered, reported], counting.load))

  const estimateOf = (regionId: number) =>
    isFiltered.value || rows.counts !== undefined ? undefined : line.segmentsById.get(regionId)?.keyCount || undefined
  const rowCount = computed(() =>
    rows.regions.length === 0 ? undefined : countRows(rows.regions, estimateOf, rows.counts),
  )
  /** Whether only some of the regions are listed, as in a large cluster. */
  const isPartialList = computed(() => !isFiltered.value && regions.regionCount.value !== regions.segments.value.length)
  const pending = usePendingChanges()
  /** Whether the user sees no row, and no unread one exists. Pending changes count. */
  const isEmpty = computed(
    () =>
      !isPartialList.value &&
      rowCount.value?.isExact === true &&
      countRows(pending.regions, estimateOf, rows.counts)?.count === 0,
  )
  const summaryText = computed(() => {
    const regionCount = regions.regionCount.value
    if (regionCount === undefined) return ''
    const inRegions = t('data.regionCount', { count: formatCount(regionCount, locale.value) }, regionCount)
    if (isPartialList.value)
      return t('data.part', { regions: inRegions, count: formatCount(regions.segments.value.length, locale.value) })
    // The filter by value has its own status.
    if (rows.filter !== undefined) return inRegions
    if (rowCount.value === undefined) return isFiltered.value ? '' : inRegions
    const { count, isExact } = rowCount.value
    const rowCountText = t(isExact ? 'data.rows' : 'data.aboutRows', { count: formatCount(count, locale.value) }, count)
    const prefix = list.listedPrefix.value
    if (isFiltered.value && isEmpty.value) return ''
    if (isFiltered.value) return t(table.value ? 'data.matchingRows' : 'data.matching', { rows: rowCountText, prefix })
    return t('data.summary', { rows: rowCountText, regions: inRegions })
  })
  return { rowCount, isEmpty, isFiltered, summaryText }
}
