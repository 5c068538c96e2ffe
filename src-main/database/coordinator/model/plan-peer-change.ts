import { markCovered } from '#base/coverage-points'
import type { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf, type Job } from '#database/model/job'
import type { Peer } from '#database/model/peer'
import { peerOn, usesRaft, type Region, type RegionEntry } from '#database/model/region'
import type { RegionCommand } from '#database/model/region-command'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { jobs, regions, type MetaView } from '../meta/meta-table'
import {
  activeStep,
  archiveJob,
  nextJobId,
  planJob,
  remainingCommands,
  withReason,
  type JobStatus,
  type PlannedCommand,
  type PlannedStep,
} from './jobs'
import { isOnline, requireLeader, requireNoPendingChange } from './region-checks'
import { requireRegion } from './regions'
import { ReplicaDeletions } from './replica-deletions'
import { followerStatus, offersEngine, requireStore, voterOn, withCurrentLocations } from './stores'

/**
 * Plans to add, remove or replace one replica, so that the region ends up on `storeIds`. Returns the job's id.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND, ESTORE_NOT_FOUND, ETASK_LIST_CONFLICT, EILLEGAL_PARAMTETERS,
 * ECHANGE_PEER_STATUS_ILLEGAL, ECHANGE_PEER_STORE_ENGINE_NOT_MATCH, EREGION_SNAPSHOT_EPOCH_NOT_MATCH
 */
export function planPeerChange(
  draft: MetaDraft,
  context: ControlContext,
  regionId: number,
  storeIds: readonly number[],
): number {
  const region = requireRegion(draft, regionId)
  requireNoPendingChange(draft, [regionId])
  const addedStoreIds = storeIds.filter((storeId) => peerOn(region, storeId) === undefined)
  const removed = region.peers.filter(({ storeId }) => !storeIds.includes(storeId))
  requireOneChange(regionId, storeIds, addedStoreIds.length, removed.length) // @stage coordinator.validatePeers
  const leaderId = requireLeader(draft, context, region, Errno.ECHANGE_PEER_STATUS_ILLEGAL)
  requireReplicated(region)
  requireCurrentSnapshots(context, region)

  const kept = region.peers.filter((peer) => !removed.includes(peer)).map((peer): Peer => ({ ...peer, role: 'voter' }))
  const [newStoreId] = addedStoreIds
  const joiningPeer = newStoreId === undefined ? undefined : newPeer(draft, context, region, newStoreId)
  const peers = withCurrentLocations(draft, [...kept, ...(joiningPeer === undefined ? [] : [joiningPeer])])
  requireOnlineMajority(draft, regionId, peers)
  if (removed.length > 0) requireWorkingMajority(draft, context, { ...region, peers: kept }, peers.length)
  const changedRegion = { ...region, peers }
  const jobId = nextJobId(draft)
  const joinSteps = joiningPeer === undefined ? [] : creationSteps(changedRegion, joiningPeer)
  const steps: PlannedStep[] = [
    ...joinSteps,
    ...changeSteps(jobId, leaderId, changedRegion),
    ...deletionSteps(regionId, removed),
  ]
  return planJob(draft, context, 'ChangePeerRegion', steps, jobId)
}

/** Returns the CMD_CREATE for a replica that gets its membership and data from its Raft group. */
export function joinCommand(region: Region, storeId: number): PlannedCommand {
  return { type: 'CMD_CREATE', storeId, regionId: region.id, region, isJoining: true }
}

function creationSteps(region: Region, { storeId }: Peer): PlannedStep[] {
  return [[joinCommand(region, storeId)], [{ kind: 'replica', storeId, regionId: region.id, peers: region.peers }]]
}

/** Returns the steps that change a region's membership and confirm it. `region` has the new peers, but the current epoch. */
function changeSteps(jobId: number, leaderId: number, region: Region): PlannedStep[] {
  const { id: regionId, epoch, peers } = region
  return [
    [{ type: 'CMD_CHANGE_PEER', storeId: leaderId, regionId, epoch, region }],
    [
      { kind: 'entry', regionId, peers },
      // The entry alone could match by chance, because it may not show an earlier job's change yet.
      { kind: 'replica', storeId: 0, regionId, lastChangeJobId: jobId },
    ],
  ]
}

function deletionSteps(regionId: number, removed: readonly Peer[]): PlannedStep[] {
  if (removed.length === 0) return []
  return [
    removed.map(({ storeId, incarnation }): PlannedCommand => ({ type: 'CMD_DELETE', storeId, regionId, incarnation })),
  ]
}

/**
 * Checks that a store can take a replica, and returns the new voter. Its incarnation is the region's next change count,
 * and so is unique.
 */
function newPeer(draft: MetaDraft, context: ControlContext, region: RegionEntry, storeId: number): Peer {
  const store = requireStore(draft, storeId)
  const refusal = (reason: Text, advice?: Text) => {
    const message = text('regionErrors.notTaken', { store: text.node(storeId), region: region.id, reason })
    return dingoError(Errno.ECHANGE_PEER_STATUS_ILLEGAL, message, { advice })
  }
  if (!isOnline(draft, storeId)) throw refusal(text('regionErrors.isOffline'))
  if (store.inState !== 'STORE_IN') throw refusal(text('regionErrors.isLeaving'))
  if (!offersEngine(store, region.addedEngine))
    throw refusal(text('addedEngines.notOnStore', { name: region.addedEngine ?? '' }), text('addedEngines.addAgain'))
  const hasOldReplica =
    context.reports.replicaOn(storeId, region.id) !== undefined ||
    new ReplicaDeletions(draft, context).isPending(store.id, region.id)
  if (hasOldReplica) throw refusal(text('regionErrors.stillDeleting'), text('advice.soon'))
  const changeCount = region.changeCount + 1
  draft.put(regions, region.id, { ...region, changeCount })
  return voterOn(store, changeCount)
}

function requireOneChange(regionId: number, storeIds: readonly number[], added: number, removed: number): void {
  const isSingleChange = added <= 1 && removed <= 1 && added + removed > 0
  if (isSingleChange && storeIds.length > 0 && new Set(storeIds).size === storeIds.length) return
  const message = text('regionErrors.oneReplicaAtATime', { added, removed, region: regionId })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
}

/**
 * Checks that the region's engine uses Raft.
 * @throws SandboxError DINGODB_ERROR ECHANGE_PEER_STORE_ENGINE_NOT_MATCH
 */
export function requireReplicated(region: RegionEntry): void {
  if (usesRaft(region)) return
  const message = text('regionErrors.notReplicated', {
    region: region.id,
    engine: region.addedEngine ?? region.storeEngine,
  })
  throw dingoError(Errno.ECHANGE_PEER_STORE_ENGINE_NOT_MATCH, message)
}

/** Checks that no replica's snapshot predates the last split or merge, because a new replica must not start from it. */
function requireCurrentSnapshots({ reports }: ControlContext, { id, epoch, peers }: RegionEntry): void {
  if (epoch.version <= 1) return
  for (const { storeId } of peers) {
    const snapshotVersion = reports.replicaOn(storeId, id)?.snapshotVersion
    if (snapshotVersion === undefined || snapshotVersion >= epoch.version) continue
    const message = text('regionErrors.oldSnapshot', { region: id, store: text.node(storeId) })
    throw dingoError(Errno.EREGION_SNAPSHOT_EPOCH_NOT_MATCH, message, { advice: text('advice.saveSnapshot') })
  }
}

function requireOnlineMajority(draft: MetaDraft, regionId: number, peers: readonly Peer[]): void {
  const online = peers.filter(({ storeId }) => isOnline(draft, storeId)).length
  if (2 * online > peers.length) return
  const replicas = text('regionErrors.replicas', { count: peers.length })
  const message = text('regionErrors.noMajority', { region: regionId, replicas, online })
  throw dingoError(Errno.ECHANGE_PEER_STATUS_ILLEGAL, message, { advice: text('advice.startStores') })
}

/**
 * Checks that a removal leaves a majority of working replicas. An online store may have lost its replica, and can get it
 * back only from a leader, which the region could then never elect.
 * @param region the region with the peers that stay
 * @param voterCount the number of voters after the change, including a new one
 */
function requireWorkingMajority(
  view: MetaView,
  { reports }: ControlContext,
  { id, peers }: Region,
  voterCount: number,
): void {
  const leaderReport = reports.replicaOn(reports.leaderOf(id), id)
  const failing = peers.filter(
    (peer) =>
      !isOnline(view, peer.storeId) ||
      reports.replicaOn(peer.storeId, id) === undefined ||
      followerStatus(leaderReport, peer)?.valid === false,
  )
  if (failing[0] === undefined || 2 * failing.length < voterCount) return
  const message = text('regionErrors.noWorkingMajority', { region: id, store: text.node(failing[0].storeId) })
  throw dingoError(Errno.ECHANGE_PEER_STATUS_ILLEGAL, message, { advice: text('advice.checkCluster') })
}

const creationOf = (job: Job): RegionCommand | undefined => commandsOf(job).find(({ type }) => type === 'CMD_CREATE')

/** Returns the store to which a job is adding a replica, or undefined once the replica is a member of its region. */
export function joiningStore(job: Job): number | undefined {
  if (job.name !== 'ChangePeerRegion') return undefined
  const isChangePending = remainingCommands(job).some(({ type }) => type === 'CMD_CHANGE_PEER')
  return isChangePending ? creationOf(job)?.storeId : undefined
}

/** The reason why a job cannot be cancelled, with advice on what to do instead. */
export interface CancelObstacle {
  readonly reason: Text
  readonly advice?: Text
}

/** Returns the reason why a change of peers cannot be undone, or undefined if it can. */
export function findUndoObstacle(view: MetaView, job: Job): CancelObstacle | undefined {
  const storeId = joiningStore(job)
  if (storeId === undefined) return { reason: text('regionErrors.mayRemove'), advice: text('advice.addAfterwards') }
  const region = view.get(regions, commandsOf(job)[0]?.regionId ?? 0)
  const isVoter = region !== undefined && peerOn(region, storeId)?.role === 'voter'
  return isVoter ? { reason: text('regionErrors.votes'), advice: text('advice.removeReplica') } : undefined
}

/**
 * Ends a change of peers early, and plans the removal of the replica that it added. If that replica has become a voter
 * without the coordinators knowing, the leader refuses the removal, and the change is complete.
 */
export function undoPeerChange(draft: MetaDraft, context: ControlContext, job: Job, status: JobStatus): void {
  markCovered('a replica is not added after all')
  archiveJob(draft, context, job, status)
  if (findUndoObstacle(draft, job) !== undefined) return
  const createCommand = creationOf(job)
  const region = createCommand && draft.get(regions, createCommand.regionId)
  if (createCommand?.type !== 'CMD_CREATE' || region === undefined) return
  if (region.state === 'REGION_DELETING') return
  const isAdded = ({ storeId }: Peer) => storeId === createCommand.storeId
  const addedPeers = createCommand.region.peers.filter(isAdded)
  const peers = region.peers.filter((peer) => !isAdded(peer))
  const leaderId = context.reports.leaderOf(region.id) || (peers[0]?.storeId ?? 0)
  // After the first step, the leader may have received the command to add the replica.
  const mayBeMember = activeStep(job) > 0
  const jobId = nextJobId(draft)
  const removalSteps = mayBeMember ? changeSteps(jobId, leaderId, { ...region, peers }) : []
  const steps = [...removalSteps, ...deletionSteps(region.id, addedPeers)]
  planJob(draft, context, mayBeMember ? 'ChangePeerRegion' : 'DeleteReplica', steps, jobId)
}

/** Fails the peer changes whose new replica was lost with its store's disk. A Raft member must not return without its log. */
export function undoLostAdditions(
  draft: MetaDraft,
  context: ControlContext,
  storeId: number,
  presentRegionIds: ReadonlySet<number>,
): void {
  for (const job of draft.list(jobs)) {
    if (joiningStore(job) !== storeId || presentRegionIds.has(commandsOf(job)[0]?.regionId ?? 0)) continue
    const isCreated = activeStep(job) > 0
    if (!isCreated || findUndoObstacle(draft, job) !== undefined) continue
    const message = text('regionErrors.newReplicaLost', { store: text.node(storeId) })
    const reason = dingoError(Errno.ERETRY_LATER, message, { advice: text('advice.again') })
    undoPeerChange(draft, context, withReason(job, reason), 'FAILED')
  }
}

/**
 * Returns an error if the store of a joining replica went offline before it got its data. The job must then fail, or it
 * would block all other changes of the region.
 */
export function findJoinFailure(view: MetaView, job: Job): SandboxError | undefined {
  const storeId = joiningStore(job)
  if (storeId === undefined || isOnline(view, storeId) || findUndoObstacle(view, job) !== undefined) return undefined
  const message = text('regionErrors.offlineBeforeData', { store: text.node(storeId) })
  return dingoError(Errno.ERETRY_LATER, message, { advice: text('advice.chooseStoreOrWait') })
}
