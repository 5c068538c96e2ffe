import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'

/** The size up to which a region's rows are counted. Larger regions keep their estimate, to avoid repeated scans. */
const MAX_COUNTED_BYTES = 8 * 1024 * 1024
const COUNT_INTERVAL_MS = 3_000

/** Returns a getter for a region's exact row count. It is undefined unless the region is small and local. */
export function useCountedRows(detail: () => RegionDetail) {
  const session = useSessionStore()
  const { data: counts, error } = useApiQuery('keyspace.countRows', {
    input: () => {
      const { row, startKey, endKey } = detail()
      const { regionId, leaderStoreId: storeId, sizeBytes = 0 } = row
      const isCountable = session.remote === undefined && !row.hasVectors && sizeBytes <= MAX_COUNTED_BYTES
      if (!isCountable || !storeId) return undefined
      return { replicas: [{ regionId, storeId, start: startKey.bytes, end: endKey.bytes }] }
    },
    reloadOn: () => Math.floor(detail().takenAtMs / COUNT_INTERVAL_MS),
    keepsData: true,
  })
  // If counting fails, the estimate from the store's last report is shown instead.
  return () => (error.value === undefined ? counts.value?.get(detail().row.regionId) : undefined)
}
