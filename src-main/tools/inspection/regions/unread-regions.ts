import { compareBytes } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import type { CoordinatorOutage } from '#database/client/common/coordinator-outage'
import { rangesOverlap } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import type { Store } from '#database/model/store'
import { runningStoreIds } from '../nodes/read-stores'

/**
 * Adds the regions that were known before to those that the stores alone have reported, and sorts them by id. A region
 * whose stores are all down is in no answer, but has not ceased to exist. It is gone only if each of its stores was read
 * and lacks it, or if another region has its keys.
 */
export function withUnreadRegions(
  found: readonly MappedRegion[],
  known: readonly MappedRegion[],
  stores: readonly Store[],
  { fromStores }: CoordinatorOutage,
): readonly MappedRegion[] {
  const runningIds = runningStoreIds(stores)
  const wasRead = (storeId: number) => runningIds.has(storeId) && fromStores?.unreadStoreIds.includes(storeId) !== true
  const foundIds = new Set(found.map(({ entry }) => entry.id))
  const unread = known.filter(
    ({ entry }) => !foundIds.has(entry.id) && !entry.peers.every(({ storeId }) => wasRead(storeId)),
  )
  if (unread.length === 0) return found
  const ranges = found.map(({ entry }) => entry.range).sort((left, right) => compareBytes(left.start, right.start))
  const isReplaced = ({ entry: { range } }: MappedRegion) => {
    const next = lowerBound(ranges, ({ start }) => compareBytes(start, range.start) < 0)
    return ranges.slice(Math.max(0, next - 1), next + 1).some((other) => rangesOverlap(other, range))
  }
  return [...found, ...unread.filter((region) => !isReplaced(region))].sort(
    (left, right) => left.entry.id - right.entry.id,
  )
}
