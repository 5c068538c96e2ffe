// The handlers of the coordinators' commands that a store executes on its own replica, such as creating and deleting
// it. Commands that go through the Raft log are in propose-region-change.ts. A crash can interrupt a handler at any
// step, so each skips what an earlier run has already done.

import { compareBytes } from '#base/bytes/bytes'
import { markCovered } from '#base/coverage-points'
import { checkBoundary } from '#database/engine/cluster-limits'
import { checkOpenFileLimit } from '#database/engine/open-files'
import { isPlaceholderRange, type KeyRange } from '#database/model/key-range'
import type { Peer } from '#database/model/peer'
import { peerOn, type Region } from '#database/model/region'
import type { RegionCommand, CommandOf, CommandType } from '#database/model/region-command'
import { foundingMembers, removableStates, replicaStateTransitions, type Replica } from '#database/model/replica'
import { isAddedEngineName } from '#database/model/rows/table-description'
import { dingoError, errnoOf } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import { checkNotDiverged } from '../region/restore-check'
import { requireReplica, type RegionCommandContext, type RegionCommandHandler } from './command-handler'
import { changePeers, mergeRegion, splitRegion } from './propose-region-change'

/** How long a region's requests may still run before the region is deleted. */
const DESTROY_GRACE_MS = 500

const createRegion: RegionCommandHandler<'CMD_CREATE'> = {
  validate(command, context) {
    const { regionId } = command
    if (context.isPending(regionId, 'CMD_CREATE')) {
      throw dingoError(Errno.EREGION_EXIST, text('storeRequests.beingCreated', { regionId }), { details: { regionId } })
    }
    validateCreate(command, context)
    checkOpenFileLimit(context.env)
  },

  async run(command, context) {
    const { regionId, jobId, isJoining } = command
    const { meta, storage, stage } = context
    const state = meta.find(regionId)?.state
    // The region is already NORMAL if the store stopped before the command was recorded as done.
    if (state !== 'NORMAL') {
      await stage(command, 'region.validateCreate')
      const { incarnation } = validateCreate(command, context) // @stage region.validateCreate
      // The coordinators repeat a creation if they missed the response. A replica that was lost since may have voted,
      // so it must not start again empty.
      if (await context.isLost(regionId, incarnation)) return
      await stage(command, 'region.saveMeta')
      const region =
        meta.find(regionId) ??
        (await meta.regions.add(command.region, { lastChangeJobId: jobId, incarnation, isJoining })) // @stage region.saveMeta
      // A pending deletion may have removed the log before a power loss. With a new log, the replica could vote twice.
      if (context.isPending(regionId, 'CMD_DELETE', 'CMD_PURGE')) return
      const engine = storage.engineOf(region)
      if (engine.replication !== undefined) await stage(command, 'raft.createPeer')
      if (engine.status(regionId) === undefined) {
        await engine.addRegion(region, foundingMembers(region), (step) => stage(command, step)) // @stage raft.createPeer
      }
      await stage(command, 'region.updateState')
      await meta.regions.finishCreation(regionId) // @stage region.updateState
    }
    await stage(command, 'region.reportLeader')
    context.elections.begin(regionId) // @stage region.reportLeader
    context.report(regionId)
  },
}

/** Checks the definition of a region, which must be unknown here or still NEW. Returns this store's peer in it. */
function validateCreate(command: CommandOf<'CMD_CREATE'>, { storeId, meta, storage }: RegionCommandContext): Peer {
  const { regionId, region: definition } = command
  if (definition.id === 0) throw invalidDefinitionError(regionId, text('storeRequests.noDefinition'))
  if (definition.id !== regionId) {
    throw invalidDefinitionError(regionId, text('storeRequests.otherDefinition', { definitionId: definition.id }))
  }
  const ownPeer = peerOn(definition, storeId)
  if (ownPeer === undefined) {
    throw invalidDefinitionError(regionId, text('storeRequests.notPeer', { storeId: text.node(storeId) }))
  }
  if (definition.addedEngine !== undefined && !isAddedEngineName(definition.addedEngine)) {
    throw invalidDefinitionError(regionId, text('addedEngines.invalidName'))
  }
  const { replication, rawEngine } = storage.engineOf(definition)
  if (replication === undefined && definition.peers.length > 1) {
    throw invalidDefinitionError(regionId, text('storeRequests.tooManyPeers', { peers: definition.peers.length }))
  }
  const { epoch } = definition
  if (epoch.confVersion < 1 || epoch.version < 1) {
    throw invalidDefinitionError(regionId, text('storeRequests.invalidEpoch'))
  }
  for (const key of [definition.range.start, definition.range.end]) checkBoundary(key, rawEngine.supports.limits)
  const { incarnation } = ownPeer
  const existingReplica = meta.find(regionId)
  if (existingReplica === undefined) meta.regions.checkAddable(regionId, requireValidRange(definition), incarnation)
  else if (existingReplica.state !== 'NEW') {
    const message = text('storeRequests.existsInState', {
      regionId,
      storeId: text.node(storeId),
      state: existingReplica.state,
    })
    throw dingoError(Errno.EREGION_EXIST, message, { details: { regionId } })
  }
  return ownPeer
}

function requireValidRange({ id, range }: Region): KeyRange {
  const { start, end } = range
  if (start.length === 0 || end.length === 0 || compareBytes(start, end) >= 0) {
    throw dingoError(Errno.ERANGE_INVALID, text('storeRequests.invalidRegionRange', { id }), {
      details: { regionId: id },
    })
  }
  return range
}

function invalidDefinitionError(regionId: number, problem: Text): Error {
  return dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.cannotCreate', { regionId, problem }), {
    details: { regionId },
  })
}

const deleteRegion: RegionCommandHandler = {
  validate(command, context) {
    const { regionId } = command
    if (context.isPending(regionId, 'CMD_DELETE', 'CMD_PURGE')) {
      throw dingoError(
        Errno.EREGION_DELETING,
        text('storeRequests.beingDeleted', { regionId, storeId: text.node(context.storeId) }),
        { details: { regionId } },
      )
    }
    checkNotDiverged(context, regionId)
    // A pending creation runs first. After "not found", the coordinator would consider the region deleted.
    if (!context.isPending(regionId, 'CMD_CREATE')) validateDestroy(command, requireReplica(command, context))
  },
  run: destroyRegion,
}

/** Handles CMD_PURGE, which removes a region that is no longer served. */
const purgeRegion: RegionCommandHandler = {
  validate(command, context) {
    const region = requireReplica(command, context)
    if (removableStates.has(region.state)) return
    const message = text('storeRequests.cannotPurge', { regionId: region.id, state: region.state })
    throw dingoError(Errno.EREGION_STATE, message, { details: { regionId: region.id } })
  },
  run: destroyRegion,
}

async function destroyRegion(command: RegionCommand, context: RegionCommandContext): Promise<void> {
  const { regionId } = command
  const { meta, storage, requests, stage } = context
  await stage(command, 'region.validateDestroy')
  const region = meta.find(regionId)
  const incarnation = command.type === 'CMD_DELETE' ? command.incarnation : undefined
  // Skip the removal if an earlier run has done it without reporting it, or if this is a newer incarnation.
  if (region !== undefined && region.incarnation <= (incarnation ?? Infinity)) {
    checkNotDiverged(context, regionId)
    validateDestroy(command, region) // @stage region.validateDestroy
    await stage(command, 'region.updateMeta')
    // This state refuses all requests. NEW, ORPHAN and TOMBSTONE serve none anyway.
    if (replicaStateTransitions[region.state].includes('DELETING')) {
      await meta.regions.updateState(regionId, 'DELETING') // @stage region.updateMeta
    }
    await stage(command, 'region.prepareDestroy')
    await drainRequests(regionId, context) // @stage region.prepareDestroy
    const engine = storage.engineOf(region)
    if (engine.replication !== undefined) await stage(command, 'raftManager.remove')
    // An interrupted earlier run may have left files.
    await engine.removeRegion(regionId, (step) => stage(command, step)) // @stage raftManager.remove
    await stage(command, 'region.updateMeta')
    if (region.state === 'DELETING') await meta.regions.updateState(regionId, 'DELETED')
    // Running reads must not see half of the data.
    await requests.whenIdle(regionId)
    // A replica that waits for its group has no data.
    if (!isPlaceholderRange(region.range)) await engine.deleteData(region)
    await meta.regions.remove(regionId)
    context.forget(regionId)
  } else if (region === undefined) {
    // A lost replica is not created again. Record its deletion anyway, or the store would have nothing to report.
    await meta.regions.recordDeletion(regionId, incarnation ?? 0)
    markCovered('a store deletes a replica that it does not have')
  }
  await stage(command, 'region.reportDeleted')
  context.report(regionId) // @stage region.reportDeleted
}

/**
 * Refuses to delete a region that is splitting or merging.
 *
 * A store can miss the end of a merge for good if the region is then dropped. The coordinators plan no deletion during
 * a merge, so a later job proves that the merge has ended.
 */
function validateDestroy({ jobId }: RegionCommand, { id, state, lastChangeJobId }: Replica): void {
  if (state !== 'SPLITTING' && (state !== 'MERGING' || jobId > lastChangeJobId)) return
  throw dingoError(Errno.EREGION_STATE, text('storeRequests.cannotDelete', { id, state }), {
    details: { regionId: id },
  })
}

/** Closes a region's scans and waits for its requests, but only for a grace period: writes without a quorum never finish. */
async function drainRequests(regionId: number, { env, requests, scans }: RegionCommandContext): Promise<void> {
  scans.releaseRegion(regionId)
  await new Promise<void>((resolve) => {
    const timer = env.clock.setTimer(DESTROY_GRACE_MS, resolve)
    void requests.whenIdle(regionId).then(() => {
      timer.cancel()
      resolve()
    })
  })
}

const transferLeader: RegionCommandHandler<'CMD_TRANSFER_LEADER'> = {
  validate(command, context) {
    const region = requireReplica(command, context)
    const target = command.peer.storeId
    const regionId = region.id
    if (target === context.storeId || peerOn(region, target) === undefined) {
      const advice = region.peers.length > 1 ? text('storeRequests.chooseOtherPeer') : text('storeRequests.onlyReplica')
      const message = text('storeRequests.cannotTransfer', {
        regionId,
        storeId: text.node(context.storeId),
        target: text.node(target),
        advice,
      })
      throw dingoError(Errno.ERAFT_TRANSFER_LEADER, message, { details: { regionId, target } })
    }
    if (region.leaderStoreId === context.storeId) return
    const message = text('storeRequests.commandNeedsLeader', { storeId: text.node(context.storeId), regionId })
    throw dingoError(Errno.ERAFT_NOTLEADER, message, {
      details: { regionId },
      ...(region.leaderStoreId !== 0 && { storeId: region.leaderStoreId }),
    })
  },
  async run(command, context) {
    await context.stage(command, 'region.validateTransfer')
    const replication = context.storage.replicationOf(requireReplica(command, context), Errno.ERAFT_TRANSFER_LEADER)
    await replication.transferLeader(command.regionId, command.peer.storeId, context.traceOf(command)) // @stage region.validateTransfer
  },
}

/** Handles CMD_SNAPSHOT, which saves a Raft snapshot. DingoDB defines this command, but refuses it. */
const saveSnapshot: RegionCommandHandler = {
  validate(command, context) {
    requireReplica(command, context)
  },
  async run(command, context) {
    try {
      const region = requireReplica(command, context)
      await context.storage.replicationOf(region, Errno.ERAFT_NOT_NEED_SNAPSHOT).saveSnapshot(region.id)
    } catch (thrown) {
      // Nothing has changed since the last snapshot, or there is no log.
      if (errnoOf(thrown) !== Errno.ERAFT_NOT_NEED_SNAPSHOT) throw thrown
    }
  },
}

/** Handles CMD_STOP for an ORPHAN, which is no longer a member of its group. Its data remains until CMD_PURGE. */
const stopRegion: RegionCommandHandler = {
  validate: validateStop,
  async run(command, context) {
    validateStop(command, context)
    await context.storage.engineOf(requireReplica(command, context)).removeRegion(command.regionId)
  },
}

function validateStop(command: RegionCommand, context: RegionCommandContext): void {
  const region = requireReplica(command, context)
  if (region.state === 'ORPHAN') return
  const message = text('storeRequests.cannotStop', { regionId: region.id, state: region.state })
  throw dingoError(Errno.EREGION_STATE, message, { details: { regionId: region.id } })
}

/** Handles CMD_SWITCH_SPLIT, which forbids or allows splits, merges and changes of peers. */
const switchSplit: RegionCommandHandler<'CMD_SWITCH_SPLIT'> = {
  validate(command, context) {
    requireReplica(command, context)
  },
  run: (command, { meta }) => meta.regions.updateDisableChange(command.regionId, command.isSplitDisabled),
}

const handlers: Readonly<Partial<Record<CommandType, RegionCommandHandler>>> = {
  CMD_CREATE: createRegion,
  CMD_DELETE: deleteRegion,
  CMD_PURGE: purgeRegion,
  CMD_STOP: stopRegion,
  CMD_SPLIT: splitRegion,
  CMD_MERGE: mergeRegion,
  CMD_CHANGE_PEER: changePeers,
  CMD_TRANSFER_LEADER: transferLeader,
  CMD_SNAPSHOT: saveSnapshot,
  CMD_SWITCH_SPLIT: switchSplit,
}

/**
 * Returns the handler for a command's type.
 * @throws SandboxError DINGODB_ERROR ENOT_SUPPORT
 */
export function handlerOf(command: RegionCommand): RegionCommandHandler {
  const handler = handlers[command.type]
  if (handler !== undefined) return handler
  const type = command.type.startsWith('CMD_') ? command.type : `region command ${command.type}`
  throw dingoError(Errno.ENOT_SUPPORT, text('storeRequests.unknownCommand', { type, regionId: command.regionId }), {
    details: { commandId: command.id, type },
  })
}
