import { Budget } from '#base/budget'
import type { ClusterClient } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import type { Store } from '#database/model/store'
import { runningStoreIds } from '../nodes/read-stores'

/** The ids of the regions whose added Engine has failed or is not loaded, by the id of the store that says so. */
export type FailedEngines = ReadonlyMap<number, ReadonlySet<number>>

/**
 * Asks the running stores with regions of added Engines which of these have failed. The coordinators cannot know that,
 * because a replica keeps voting and leading without its Engine. It leaves out stores that do not answer, and never rejects.
 */
export async function readFailedEngines(
  client: Pick<ClusterClient, 'inspection'>,
  stores: readonly Store[],
  regions: readonly MappedRegion[],
  timeoutMs: number,
): Promise<FailedEngines> {
  const hostIds = new Set(regions.flatMap(({ entry }) => (entry.addedEngine === undefined ? [] : storeIdsOf(entry))))
  const runningIds = runningStoreIds(stores)
  const failed = new Map<number, ReadonlySet<number>>()
  const options = { timeoutMs, budget: new Budget('node') }
  await Promise.allSettled(
    stores
      .filter(({ id }) => hostIds.has(id) && runningIds.has(id))
      .map(async ({ id, serverLocation }) => {
        const identity = await client.inspection.node(formatLocation(serverLocation)).nodeInfo(options)
        failed.set(id, new Set(identity?.faults?.find(({ kind }) => kind === 'node-engine-failed')?.regionIds))
      }),
  )
  return failed
}
