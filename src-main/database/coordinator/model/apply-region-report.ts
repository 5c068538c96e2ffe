import { maxOf } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import { isSameRange } from '#database/model/key-range'
import { peerOn, type Region, type RegionEntry, type RegionStateName } from '#database/model/region'
import type { ReplicaReport } from '#database/rpc/messages/replica-report'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { deletedRegions, regions } from '../meta/meta-table'
import type { DeletedRegion } from '../meta/row-codecs'
import { adoptForgottenChanges, isAheadOfMap } from './adopt-forgotten-changes'
import { applyRegionChange } from './apply-region-change'
import { skipLostTargets } from './plan-merge'
import { undoLostAdditions } from './plan-peer-change'
import { isNewer, setRegionState } from './regions'
import { ReplicaDeletions } from './replica-deletions'
import { repairMissingReplicas } from './replica-repair'
import { skipIdsOfRegion } from './used-ids'

/** The region state for each state that the leader's store reports, as in DingoDB's GenRegionState. Other states change nothing. */
const STATE_OF_LEADER: ReadonlyMap<ReplicaReport['state'], RegionStateName> = new Map([
  ['NORMAL', 'REGION_NORMAL'],
  ['SPLITTING', 'REGION_SPLITTING'],
  ['MERGING', 'REGION_MERGING'],
  ['STANDBY', 'REGION_STANDBY'],
  ['TOMBSTONE', 'REGION_TOMBSTONE'],
])

/**
 * Updates the metadata after a store's report, and plans the deletion of replicas that should not exist and the creation of missing ones.
 * Most reports change nothing.
 *
 * @param allRegionIds the regions of which the store has a replica; undefined if the report does not list them all
 */
export function applyRegionReport(
  draft: MetaDraft,
  context: ControlContext,
  storeId: number,
  replicas: readonly ReplicaReport[],
  allRegionIds: readonly number[] | undefined,
): void {
  let deletions: ReplicaDeletions | undefined
  for (const replica of replicas) {
    applyRegionChange(draft, context, replica) // @stage coordinator.applyReport
    const region = draft.get(regions, replica.regionId)
    if (region !== undefined && region.state !== 'REGION_DELETING') applyReplica(draft, region, storeId, replica) // @stage coordinator.applyReport:CreateTable coordinator.applyReport:CreateRegion
    if (replica.state === 'DELETED') {
      deletions ??= new ReplicaDeletions(draft, context)
      deletions.confirm(storeId, replica.regionId) // @stage coordinator.applyReport:DropTable coordinator.applyReport:DropRegion
      continue
    }
    const knownRegion = region ?? draft.get(deletedRegions, replica.regionId)
    // An unknown region is never deleted: the metadata may be older than its rows.
    if (knownRegion === undefined && replica.region !== undefined) skipIdsOfRegion(draft, replica.region)
    if (knownRegion === undefined || !isSuperfluous(knownRegion, storeId, replica.region)) continue
    if (isMergePending(context, knownRegion, storeId)) {
      markCovered('a merged replica must stay until its neighbour has merged, too')
      continue
    }
    deletions ??= new ReplicaDeletions(draft, context)
    const incarnation = replica.region && peerOn(replica.region, storeId)?.incarnation
    if (!deletions.isBeingCreated(storeId, replica.regionId, incarnation)) {
      markCovered('a store has a replica that it should not have')
      deletions.deleteFrom(storeId, knownRegion, incarnation)
    }
  }
  if (replicas.some(({ region }) => region !== undefined && isAheadOfMap(draft, region)))
    adoptForgottenChanges(draft, context)
  if (allRegionIds === undefined) return
  const storeRegionIds = new Set(allRegionIds)
  undoLostAdditions(draft, context, storeId, storeRegionIds)
  skipLostTargets(draft, context, storeId, storeRegionIds)
  repairMissingReplicas(draft, context, storeId, storeRegionIds)
}

/**
 * Updates a region from one replica's report. A newer epoch is accepted from any replica, because it follows from a
 * committed log entry. Only the leader decides the region's state.
 */
function applyReplica(
  draft: MetaDraft,
  region: RegionEntry,
  storeId: number,
  { region: reported, state: replicaState, leaderStoreId }: ReplicaReport,
): void {
  let updatedRegion = region
  // A new range is ignored here: one report alone would leave a gap or an overlap.
  if (reported !== undefined && isNewer(reported, region) && isSameRange(reported.range, region.range)) {
    const peers = reported.peers.length > 0 ? reported.peers : region.peers
    // Incarnations come from this count, and restored metadata has not counted the latest ones.
    const changeCount = maxOf(
      peers.map(({ incarnation }) => incarnation),
      region.changeCount,
    )
    updatedRegion = { ...region, epoch: reported.epoch, peers, changeCount }
    draft.put(regions, region.id, updatedRegion)
  }
  const state = STATE_OF_LEADER.get(replicaState)
  if (state !== undefined && leaderStoreId === storeId && mayLead(updatedRegion, storeId, reported)) {
    setRegionState(draft, updatedRegion, state)
  }
}

/** Whether the store has a replica of the region, so that it can lead it. A new member may report before the coordinators know it. */
export function mayLead(region: RegionEntry, storeId: number, reported: Region | undefined): boolean {
  if (peerOn(region, storeId) !== undefined) return true
  return reported !== undefined && isNewer(reported, region) && peerOn(reported, storeId) !== undefined
}

/**
 * Whether the store still has to execute the merge of this region into its replica of the target. Until then, only the
 * source replica has these keys on that store.
 */
function isMergePending({ reports }: ControlContext, { mergedInto }: DeletedRegion, storeId: number): boolean {
  if (mergedInto === undefined) return false
  const version = reports.replicaOn(storeId, mergedInto.regionId)?.region?.epoch.version ?? 0
  // A snapshot can bring the target past the merge, and past a later split.
  const isPastMerge = version >= mergedInto.version
  return !isPastMerge && reports.mayHave(storeId, mergedInto.regionId)
}

/**
 * Whether a store should not have this replica, unless an open job creates it: its region is dropped, has removed it, or has a later replica
 * on this store.
 */
function isSuperfluous(region: RegionEntry, storeId: number, reportedRegion: Region | undefined): boolean {
  if (region.state === 'REGION_DELETING' || region.state === 'REGION_DELETED') return true
  const reportedPeer = reportedRegion && peerOn(reportedRegion, storeId)
  const wanted = peerOn(region, storeId)
  if (wanted !== undefined) return reportedPeer !== undefined && reportedPeer.incarnation < wanted.incarnation
  return region.epoch.confVersion >= (reportedRegion?.epoch.confVersion ?? 0)
}
