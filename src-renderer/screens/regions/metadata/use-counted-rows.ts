import { shallowRef, watch } from 'vue'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useInView } from '#renderer/ui/in-view'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'

/** The size up to which a region's rows are counted. Larger regions keep their estimate, to avoid repeated scans. */
const MAX_COUNTED_BYTES = 8 * 1024 * 1024
const COUNT_INTERVAL_MS = 3_000

/** Returns a getter for a region's exact row count. It is undefined unless the region is small and local. */
export function useCountedRows(detail: () => RegionDetail) {
  const { keyspace } = useApiClient()
  const session = useSessionStore()
  const latestRequest = new LatestRequest()
  const counts = shallowRef<ReadonlyMap<number, number>>()

  function fetchCounts(): Promise<ReadonlyMap<number, number> | undefined> {
    const { row, startKey, endKey } = detail()
    const { regionId, leaderStoreId: storeId, sizeBytes = 0 } = row
    const isCountable = session.remote === undefined && !row.hasVectors && sizeBytes <= MAX_COUNTED_BYTES
    if (!isCountable || !storeId) return Promise.resolve(undefined)
    const replicas = [{ regionId, storeId, start: startKey.bytes, end: endKey.bytes }]
    // If counting fails, the estimate from the store's last report is shown instead.
    return keyspace.countRows.query({ replicas }).catch(() => undefined)
  }

  function refreshKey(): string {
    const { row, startKey, endKey, takenAtMs } = detail()
    return [row.regionId, startKey.text, endKey.text, Math.floor(takenAtMs / COUNT_INTERVAL_MS)].join()
  }
  // Count only while in view, because the component can be created while its screen is hidden.
  watch(
    [refreshKey, useInView()],
    ([, isInView]) => isInView && latestRequest.load(fetchCounts(), (response) => (counts.value = response)),
    { immediate: true },
  )
  return () => counts.value?.get(detail().row.regionId)
}
