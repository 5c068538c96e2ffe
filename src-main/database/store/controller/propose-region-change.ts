import { haveSameItems } from '#base/collections'
import { checkBoundary } from '#database/engine/cluster-limits'
import type { EngineContext } from '#database/engine/engine-context'
import type { RegionChange } from '#database/engine/region-change'
import { isSameEpoch } from '#database/model/epoch'
import { isPlaceholderRange, isSameRange } from '#database/model/key-range'
import { membersOf } from '#database/model/peer'
import { peerOn } from '#database/model/region'
import type { RegionCommand, CommandOf } from '#database/model/region-command'
import type { Replica } from '#database/model/replica'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { StoreReplicas } from '../meta/store-region-meta'
import { requireReplica, type RegionCommandContext, type RegionCommandHandler } from './command-handler'

// The handlers of commands for a region's leader. The coordinators repeat a command until the stores report its effect,
// so each handler must be idempotent.

/**
 * Returns the command's replica, after checking that this store leads the region and that the job may change it.
 * @throws SandboxError DINGODB_ERROR ENOT_SUPPORT, EREGION_DISABLE_CHANGE, EREGION_VERSION, ERAFT_NOTLEADER
 */
function requireChangeableReplica(command: RegionCommand, context: RegionCommandContext): Replica {
  const region = requireReplica(command, context)
  const { id: regionId, leaderStoreId } = region
  const commandType = command.type
  if (context.storage.engineOf(region).replication === undefined) {
    throw dingoError(Errno.ENOT_SUPPORT, text('storeRequests.needsRaft', { regionId, commandType }), {
      details: { regionId },
    })
  }
  if (region.isChangeDisabled) {
    throw dingoError(Errno.EREGION_DISABLE_CHANGE, text('storeRequests.changesOff', { regionId, commandType }), {
      details: { regionId },
    })
  }
  if (command.jobId < region.lastChangeJobId) {
    const message = text('storeRequests.lateJob', {
      jobId: command.jobId,
      regionId,
      lastChangeJobId: region.lastChangeJobId,
    })
    throw dingoError(Errno.EREGION_VERSION, message, { details: { regionId, jobId: command.jobId } })
  }
  if (leaderStoreId === context.storeId) return region
  const message = text('storeRequests.changeNeedsLeader', {
    storeId: text.node(context.storeId),
    regionId,
    commandType,
  })
  throw dingoError(Errno.ERAFT_NOTLEADER, message, {
    details: { regionId },
    ...(leaderStoreId !== 0 && { storeId: leaderStoreId }),
  })
}

/** Builds the engine context with the epoch that a change was planned for. At another epoch, the change is ignored. */
function changeContext(
  command: CommandOf<'CMD_SPLIT' | 'CMD_MERGE' | 'CMD_CHANGE_PEER'>,
  region: Replica,
  context: RegionCommandContext,
): EngineContext {
  return { regionId: region.id, epoch: command.epoch ?? region.epoch, trace: context.traceOf(command) }
}

/**
 * Proposes a split or a phase of a merge, unless applying it would stop the replicas or lose rows. The coordinators plan no
 * such change, but every client can send a command.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, and the errors of `Replication.changeRegion`
 */
async function proposeChange(
  change: RegionChange,
  region: Replica,
  planned: EngineContext,
  { meta, storage }: RegionCommandContext,
): Promise<void> {
  if (change.kind === 'split') checkBoundary(change.key, meta.server.limits)
  // All replicas refuse an outdated change with EREGION_VERSION, which the coordinators rely on.
  const isOutdated =
    planned.epoch.version < region.epoch.version || planned.epoch.confVersion < region.epoch.confVersion
  if (!isOutdated && !fitsReplicas(change, region, meta)) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeErrors.invalidChange', { region: region.id }))
  }
  await storage.replicationOf(region).changeRegion(planned, change)
}

/** Whether a split has an unused id for its child, or a merge describes a source that is frozen on the region's stores. */
function fitsReplicas(change: RegionChange, region: Replica, replicas: StoreReplicas): boolean {
  if (change.kind === 'split') {
    const child = replicas.find(change.childId)
    return change.childId > 0 && (child === undefined || isPlaceholderRange(child.range))
  }
  if (change.kind !== 'merge') return true
  const source = replicas.find(change.sourceId)
  const frozenFields = ['logIndex', 'maxAppliedTs', 'maxEndingTs', 'safePoint'] as const
  return (
    source?.epoch.version === change.sourceEpoch.version &&
    isSameRange(source.range, change.sourceRange) &&
    frozenFields.every((field) => source.frozen?.[field] === change.source[field]) &&
    region.peers.every(({ storeId }) => peerOn(source, storeId) !== undefined)
  )
}

/** Handles CMD_SPLIT: proposes the split through the Raft log, and reports both regions. */
export const splitRegion: RegionCommandHandler<'CMD_SPLIT'> = {
  validate: requireChangeableReplica,
  async run(command, context) {
    await context.stage(command, 'region.validateSplit')
    const region = requireChangeableReplica(command, context) // @stage region.validateSplit
    const { jobId, childId, key } = command
    const isAlreadyApplied = region.lastChangeJobId === command.jobId
    const change: RegionChange = { kind: 'split', jobId, childId, key }
    if (!isAlreadyApplied) await proposeChange(change, region, changeContext(command, region, context), context)
    context.report(region.id)
    context.report(childId)
  },
}

/** Handles CMD_MERGE: proposes one phase of a merge (freeze, merge or rollback) through the Raft log. */
export const mergeRegion: RegionCommandHandler<'CMD_MERGE'> = {
  validate: requireChangeableReplica,
  async run(command, context) {
    await context.stage(command, 'region.validateMerge')
    const region = requireChangeableReplica(command, context) // @stage region.validateMerge
    const change = toMergeChange(command)
    const isAlreadyApplied = region.lastChangeJobId === command.jobId && isPhaseApplied(region, change)
    if (!isAlreadyApplied) await proposeChange(change, region, changeContext(command, region, context), context)
    context.report(region.id)
  },
}

function toMergeChange(command: CommandOf<'CMD_MERGE'>): RegionChange {
  const { jobId, sourceId, targetId, phase, source } = command
  if (phase === 'FREEZE') return { kind: 'freeze', jobId, targetId }
  if (phase === 'ROLLBACK') return { kind: 'unfreeze', jobId }
  if (source === undefined) {
    const message = text('storeRequests.noMergeSource', { type: command.type, commandId: command.id })
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { details: { commandId: command.id } })
  }
  return { kind: 'merge', jobId, sourceId, sourceEpoch: source.epoch, sourceRange: source.range, source: source.frozen }
}

/** Returns whether the replica already reflects this phase of a merge, given that the same job changed it last. */
function isPhaseApplied({ frozen }: Replica, { kind }: RegionChange): boolean {
  return kind === 'freeze' ? frozen !== undefined : frozen === undefined
}

/** Handles CMD_CHANGE_PEER: changes the region's Raft membership to the peers in the command. */
export const changePeers: RegionCommandHandler<'CMD_CHANGE_PEER'> = {
  validate: requireChangeableReplica,
  async run(command, context) {
    await context.stage(command, 'region.validatePeers')
    const region = requireChangeableReplica(command, context) // @stage region.validatePeers
    const peers = membersOf(command.region)
    if (peers.voters.length === 0) {
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.noVoter', { regionId: region.id }), {
        details: { regionId: region.id },
      })
    }
    const { epoch, trace } = changeContext(command, region, context)
    const isAtPlannedEpoch = isSameEpoch(epoch, region.epoch)
    // A previous leader may have begun this job, which changed the epoch.
    const continuesSameJob = region.lastChangeJobId === command.jobId
    // A cancelled job may have added a learner, which must be removed. If it is a voter by now, that job is complete.
    const keepsVoters = haveSameItems(peers.voters, membersOf(region).voters)
    if (!isAtPlannedEpoch && !continuesSameJob && !keepsVoters) {
      throw dingoError(Errno.EREGION_VERSION, text('storeRequests.peersOutdated', { regionId: region.id }), {
        details: { regionId: region.id },
      })
    }
    // A new member can take long to catch up. Yield to later commands for the region: the coordinators resend this one.
    const mayContinue = () => context.isLast(command)
    await context.storage
      .replicationOf(region)
      .changePeers(region.id, peers, { jobId: command.jobId, mayContinue, trace })
    context.report(region.id)
  },
}
