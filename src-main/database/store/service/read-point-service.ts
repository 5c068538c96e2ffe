import { maxBigInt } from '#base/collections'
import { readStoredBounds } from '#database/engine/stored-bounds'
import { usesRaft } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import type { ServiceHandlers } from '#database/rpc/call'
import type { ReadPointService } from '#proto/sandbox/read_point_pb'
import type { CoordinatorTimestampProvider } from '../coordinator-timestamp-provider'
import { storageContext } from '../storage'
import type { StoreServiceContext } from './region-handler'
import { withHints } from './region-hints'
import { checkEpoch, checkState, requireRegion } from './request-checks'

const MAX_LEASE_MS = 30_000

/** Creates the handler that gives a client the timestamp at which to read a region. client/read-points.ts explains its use. */
export function createReadPointService({
  clock,
  regions,
  server,
  storage,
  settings,
  timestamps,
}: StoreServiceContext & { readonly timestamps: CoordinatorTimestampProvider }): ServiceHandlers<
  typeof ReadPointService
> {
  const startedAtMs = Math.floor(clock.wallTimeMs())

  async function readPointOf(region: Replica) {
    await storage.newReader(storageContext(region, settings.readMode))
    const { maxAppliedTs, historyStartTs = 0n } = await readStoredBounds(storage.rawEngineOf(region), region.id)
    if (region.addedEngine === undefined || usesRaft(region)) return { timestamp: maxAppliedTs, historyStartTs }
    // A user's engine may keep no record, and no rows in a restart. But its timestamps and its writes come from this store.
    const rangeDeletions = await storage.countRangeDeletions(region.id)
    const timestamp = maxBigInt(maxAppliedTs, timestamps.last || (await timestamps.next(0n)))
    return { timestamp, historyStartTs: BigInt(startedAtMs + rangeDeletions) }
  }

  return {
    async getReadPoint({ context, leaseMs, leaseId }) {
      const region = requireRegion(regions, context, server.storeId)
      try {
        checkEpoch(region, context?.regionEpoch, server)
        checkState(region)
        const point = await readPointOf(region)
        checkEpoch(region, context?.regionEpoch, server)
        checkState(region)
        // Another leader, or the other part of a split, could have used reserved timestamps.
        const holder = [region.id, region.epoch.version, storage.statusOf(region)?.term].join()
        return {
          ...point,
          historyRaises: storage.historyRaisesIn(region.range).map(({ range, ...raise }) => ({ ...range, ...raise })),
          wallTimeMs: BigInt(Math.floor(clock.wallTimeMs())),
          hadLease: timestamps.endLease(leaseId, holder),
          leaseId: leaseMs === 0 ? 0 : timestamps.beginLease(holder, Math.min(leaseMs, MAX_LEASE_MS)),
        }
      } catch (thrown) {
        throw withHints(thrown, region, server)
      }
    },
  }
}
