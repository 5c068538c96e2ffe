import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { Store } from '#database/model/store'
import type { RegionReport, StoreReport } from '../metrics/report-reducer'
import { runningStoreIds } from '../nodes/read-stores'
import { contactStore } from '../nodes/store-identity'
import { replicaRaftOf, storeIdLookup } from './replica-raft'

/** The maximum number of regions to query on one store. The others are updated by its next report. */
const MAX_REFRESHED_REGIONS = 200

/**
 * Refreshes the Raft status of leaders that reported a running store as unreachable. After a repair, such a report
 * stays stale for seconds, or for as long as time is paused. Never rejects: a leader that does not answer keeps its
 * report.
 */
export async function refreshFollowerStatus(
  client: Pick<ClusterClient, 'inspection'>,
  stores: readonly Store[],
  reports: ReadonlyMap<number, StoreReport>,
  options: OperationOptions,
): Promise<ReadonlyMap<number, StoreReport>> {
  const runningIds = runningStoreIds(stores)
  const storeIdOf = storeIdLookup(stores)
  const mayBeStale = ({ leaderStats }: RegionReport) =>
    leaderStats?.raft?.followers.some(({ storeId = 0, isReached }) => !isReached && runningIds.has(storeId)) === true
  const updatedReports = new Map<number, StoreReport>()

  async function refreshStore(store: Store): Promise<void> {
    const report = reports.get(store.id)
    const regionIds = [...(report?.regions ?? [])].filter(([, region]) => mayBeStale(region)).map(([id]) => id)
    if (report === undefined || regionIds.length === 0) return
    const node = await contactStore(client, store, options)
    const regions = new Map(report.regions)
    for (const { regionId, raftStatus } of await node.raftStatus(regionIds.slice(0, MAX_REFRESHED_REGIONS), options)) {
      const region = regions.get(Number(regionId))
      const raft = raftStatus && replicaRaftOf(raftStatus, storeIdOf)
      if (region?.leaderStats === undefined || raft?.state !== 'STATE_LEADER') continue
      regions.set(Number(regionId), { ...region, leaderStats: { ...region.leaderStats, raft } })
    }
    updatedReports.set(store.id, { ...report, regions })
  }

  await Promise.allSettled(stores.filter(({ id }) => runningIds.has(id)).map(refreshStore))
  // The copy keeps the properties that say whether reports are missing.
  return updatedReports.size === 0 ? reports : Object.assign(new Map([...reports, ...updatedReports]), reports)
}
