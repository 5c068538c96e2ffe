import { Budget } from '../shared/budget'
import type { MappedRegion } from '../shared/model/mapped-region'
import type { Store } from '../shared/model/store'
import { peerOn } from '../shared/model/region'
import type { ClusterClient, OperationOptions } from '../client/cluster-client'
import { formatLocation } from '../client/region-route'
import { RaftNodeState } from '../rpc/generated/dingodb/common_pb'

/** For more regions, waiting for the coordinators is faster. */
const MOST_REGIONS = 1_000
const TIMEOUT_MS = 1_000

/**
 * Asks the stores for the leaders that the coordinators do not know, and returns the regions with them. A coordinator that has
 * just become leader learns them only from the next reports, up to 20 s later. Never rejects.
 */
export async function findLeaders(
  { inspection }: Pick<ClusterClient, 'inspection'>,
  stores: readonly Store[],
  regions: readonly MappedRegion[],
  options: OperationOptions,
): Promise<readonly MappedRegion[]> {
  const unknown = regions
    .filter(({ entry, status }) => status.lastLeaderId === undefined && entry.state === 'REGION_NORMAL')
    .slice(0, MOST_REGIONS)
  if (unknown.length === 0) return regions
  const running = stores.filter(({ state }) => state === 'STORE_NORMAL')
  const budget = new Budget('replicas')
  const leaders = new Map<number, number>()
  await Promise.allSettled(
    running.map(async ({ id: storeId, serverLocation }) => {
      const regionIds = unknown.flatMap(({ entry }) => (peerOn(entry, storeId) === undefined ? [] : entry.id))
      if (regionIds.length === 0) return
      const node = inspection.node(formatLocation(serverLocation))
      const statuses = await node.raftStatus(regionIds, { ...options, timeoutMs: TIMEOUT_MS, budget })
      const led = statuses.filter(({ raftStatus }) => raftStatus?.raftState === RaftNodeState.STATE_LEADER)
      const ledIds = new Set(led.map(({ regionId }) => Number(regionId)))
      for (const regionId of regionIds) if (ledIds.has(regionId)) leaders.set(regionId, storeId)
    }),
  )
  return regions.map((region) => {
    const lastLeaderId = leaders.get(region.entry.id)
    return lastLeaderId === undefined ? region : { ...region, status: { ...region.status, lastLeaderId } }
  })
}
