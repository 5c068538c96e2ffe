import { compareBytes, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf, type Job } from '#database/model/job'
import { isEmptyRange, rangeContains, type KeyRange } from '#database/model/key-range'
import { isIndexSplitKey } from '#database/model/keys/vector-key'
import { isRegionReady, type MappedRegion } from '#database/model/mapped-region'
import { ALL_TENANTS, type Region } from '#database/model/region'
import { isBuiltInEngine } from '#database/model/rows/table-description'
import { dingoError, errnoOf } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { mappedRegionOf } from '#database/rpc/messages/mapped-region'
import { wireRangeOf, keyRangeOf, peerMessage } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { RegionType, StoreInState, StoreType } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { DebugService } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { ConsistencyService, type CheckResult } from '#proto/sandbox/consistency_pb'
import { SplitKeyService } from '#proto/sandbox/scheduling_pb'
import type { Deadline, OperationOptions } from '../calls/deadline'
import { checkClientRange, type ClientCore, type MapOptions } from '../client-core'
import { InspectionClient, isSandboxVersion } from '../inspection-client'
import { storageEngineOf } from '../table-description'
import { findMappedRegion } from './find-mapped-region'
import {
  awaitRegionChange,
  awaitTransfer,
  findNewestJob,
  findRegionChange,
  explainJobConflict,
  type ChangeRegionOptions,
} from './region-changes'
import { awaitLeaders, awaitStores, type LeaderWait } from './region-creations'
import { awaitDeletion, DELETION_TIMEOUT_MS, type DeletionOptions } from './region-deletions'
import { listedRouteOf, type RegionRoute } from './region-route'
import { fetchRegionsInRange } from './regions-in-range'

/**
 * A region to create. Both keys of its range start with the same namespace byte (`r`, `t`, `w` or `x`) and have at
 * least 8 bytes.
 */
export interface RegionToCreate extends Pick<Region, 'name' | 'range'> {
  /** The number of replicas, by default {@link RegionClient.defaultReplicas}. */
  readonly replicas?: number | undefined
  /** The storage engine, by default `raft`. */
  readonly engine?: string | undefined
}

/** Options for creating a region. `timeoutMs` includes the wait for a leader, and defaults to 30 s. */
export interface CreateRegionOptions extends OperationOptions {
  /** Whether to wait until the region has a leader. The default is true. */
  readonly wait?: boolean | undefined
  readonly onProgress?: ((region: MappedRegion) => void) | undefined
}

const CREATE_TIMEOUT_MS = 30_000
/**
 * A region of 256 MiB with short rows takes minutes, and twice as long if it has a difference. A check that gets stuck ends
 * much sooner, because the leader limits the time for each page.
 */
const CONSISTENCY_CHECK_TIMEOUT_MS = 30 * 60_000
/** DingoDB's default number of replicas. */
export const DEFAULT_REPLICAS = 3

/**
 * Lists, creates, splits, merges, moves and drops regions.
 *
 * Every method throws SandboxError CLIENT_NOT_FOUND, CLIENT_CLOSED, CANCELLED, RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED,
 * DINGODB_ERROR.
 */
export class RegionClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /** Lists the regions without their sizes. It leaves out merged regions, which keep an empty range for a while. */
  async list(options: MapOptions = {}): Promise<MappedRegion[]> {
    const method = CoordinatorService.method.getRegionMap
    const request = { epoch: 0n, tenantId: ALL_TENANTS }
    const { regionmap } = await this.#core.callForMap(method, request, options)
    return (regionmap?.regions ?? [])
      .filter(({ definition }) => definition?.range === undefined || !isEmptyRange(keyRangeOf(definition.range)))
      .map(mappedRegionOf)
  }

  /** Reads one region, with its size. */
  async get(regionId: number, options: OperationOptions = {}): Promise<MappedRegion> {
    return this.#fetchRegionOrThrow(regionId, this.#core.deadline(options))
  }

  /** Returns the regions that overlap the range, in key order. */
  async scan(range: KeyRange, options: OperationOptions = {}): Promise<RegionRoute[]> {
    return (await fetchRegionsInRange(this.#core, range, options)).map(listedRouteOf)
  }

  /** Returns the default replica count: 3 with Raft, but at most one per store that is not leaving, and otherwise 1. */
  async defaultReplicas(engine = 'raft', options: OperationOptions = {}): Promise<number> {
    return defaultReplicas(this.#core, engine, this.#core.deadline(options))
  }

  /**
   * Returns {@link defaultReplicas} after waiting up to 5 s for the stores of a new cluster. If it has to wait, it
   * calls `onWait` once.
   */
  async replicasToCreate(
    engine = 'raft',
    { onWait, ...options }: OperationOptions & { readonly onWait?: () => void } = {},
  ): Promise<number> {
    return replicasToCreate(this.#core, { engine }, this.#core.deadline(options), onWait)
  }

  /**
   * Returns the default replica count of a vector table in DingoDB: 3, but at most one per index node. Returns undefined if there are no
   * index nodes, as in a cluster of this program.
   */
  async replicasOnIndexNodes(options: OperationOptions = {}): Promise<number | undefined> {
    return replicasOnIndexNodes(this.#core, this.#core.deadline(options))
  }

  /**
   * Waits until the new regions that `wait` polls have leaders.
   * @throws as {@link awaitLeaders}
   */
  async awaitLeaders(wait: LeaderWait, options: OperationOptions & { readonly timeoutMs: number }): Promise<void> {
    await awaitLeaders(this.#core, this.#core.deadline(options), wait)
  }

  /**
   * Creates a region and waits until it has a leader and is no longer NEW.
   *
   * @returns the region's id
   * @throws SandboxError DINGODB_ERROR with the stores' error if too many of them refuse the region
   */
  async create(description: RegionToCreate, options: CreateRegionOptions = {}): Promise<number> {
    checkClientRange(description.range)
    // DingoDB would accept an empty range.
    if (isEmptyRange(description.range)) throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.emptyRange'))
    const deadline = this.#core.deadline(options, CREATE_TIMEOUT_MS)
    const { engine = 'raft' } = description
    const { isReplicated } = await requireServedEngine(this.#core, engine, options)
    const replicas = await replicasToCreate(this.#core, description, deadline)
    // Allocate the id first, so that a retry cannot create a second region.
    const allocated = await this.#core.callCoordinator(CoordinatorService.method.createRegionId, { count: 1 }, deadline)
    const id = toNumber(allocated.regionIds[0] ?? 0n, 'The id of a region')
    try {
      await this.#core.sendChange(
        CoordinatorService.method.createRegion,
        {
          regionId: id,
          regionName: description.name,
          range: wireRangeOf(description.range),
          replicaNum: replicas,
          storeEngine: storageEngineOf(engine, isReplicated),
          sandbox: isBuiltInEngine(engine) ? undefined : engine,
        },
        deadline,
      )
    } catch (thrown) {
      // An earlier attempt may have created the region.
      if (errnoOf(thrown) === undefined || (await findMappedRegion(this.#core, id, deadline)) === undefined)
        throw thrown
    }
    if (options.wait ?? true) await this.#waitForLeader(id, options, deadline)
    return id
  }

  /**
   * Waits until a new region is ready for requests, and returns it.
   * @throws SandboxError CLIENT_TIMED_OUT, CANCELLED, CLIENT_NOT_FOUND
   */
  async waitUntilReady(regionId: number, options: Omit<CreateRegionOptions, 'wait'> = {}): Promise<MappedRegion> {
    return this.#waitForLeader(regionId, options, this.#core.deadline(options, CREATE_TIMEOUT_MS))
  }

  /**
   * Makes the replica on this store the leader of the region.
   *
   * @throws SandboxError DINGODB_ERROR with ERAFT_TRANSFER_LEADER if the store has no replica that votes, or does not
   * take over in time
   */
  async transferLeadership(regionId: number, storeId: number, options: OperationOptions = {}): Promise<void> {
    const deadline = this.#core.deadline(options)
    const { entry } = await this.#fetchRegionOrThrow(regionId, deadline)
    const peer = entry.peers.find((each) => each.storeId === storeId)
    if (peer === undefined)
      throw dingoError(
        Errno.ERAFT_TRANSFER_LEADER,
        text('regionErrors.noReplica', { store: text.node(storeId), region: regionId }),
      )
    await this.#core.caller.call(
      {
        method: DebugService.method.transferLeader,
        key: entry.range.start,
        // The call is as safe to retry as a read: a second one finds that the store already leads.
        effect: 'read',
        request: () => ({ regionId: BigInt(regionId), peer: peerMessage(peer) }),
      },
      deadline,
    )
  }

  /**
   * Works like {@link transferLeadership}, but as a job of the coordinators.
   * @param options.force transfers even if the region has had a request in the last 6 s, which DingoDB otherwise refuses
   * @throws with `wait` as {@link awaitTransfer}, with `needsForce` in the details after such a refusal
   */
  async planTransfer(
    regionId: number,
    storeId: number,
    { force = false, ...options }: ChangeRegionOptions & { readonly force?: boolean | undefined } = {},
  ): Promise<void> {
    const request = { regionId, leaderStoreId: storeId, isForce: force }
    await this.#core.sendChange(CoordinatorService.method.transferLeaderRegion, request, this.#core.deadline(options))
    if (options.wait !== true) return
    await awaitTransfer(this.#core, regionId, storeId, options).catch((thrown: unknown) => {
      // Stores of this program use the same code for other reasons.
      if (errnoOf(thrown) !== Errno.EREGION_BUSY || !String(thrown).includes('Region is busy')) throw thrown
      throw dingoError(Errno.EREGION_BUSY, text('regionErrors.busy', { region: regionId }), {
        advice: text('advice.forceTransfer'),
        details: { regionId, needsForce: true },
        cause: thrown,
      })
    })
  }

  /**
   * Cancels a job, unless it has ended. This program's coordinators undo the job's steps; DingoDB's do not.
   * @throws SandboxError DINGODB_ERROR EREGION_CMD_ONGOING_CONFLICT if the job can no longer be undone.
   */
  async cancelJob(jobId: number, options: OperationOptions = {}): Promise<void> {
    const request = { jobId }
    await this.#core.sendChange(CoordinatorService.method.cleanJobList, request, this.#core.deadline(options))
  }

  /**
   * Splits the region that contains `key`, so that the key starts the upper part.
   * @returns the id of the new region, which gets the lower part
   * @throws as {@link regionToSplit}; with `wait` as {@link awaitRegionChange}
   */
  async split(key: Uint8Array, options: ChangeRegionOptions = {}): Promise<number> {
    const deadline = this.#core.deadline(options)
    const regionId = await this.#regionToSplit(key, deadline)
    // DingoDB chooses the id of the new region, and refuses requests with one.
    const request = { splitRequest: { splitFromRegionId: regionId, splitWatershedKey: key } }
    let refusal: unknown
    try {
      const response = this.#core.sendChange(CoordinatorService.method.splitRegion, request, deadline)
      await explainJobConflict(this.#core, [regionId], deadline, response)
    } catch (thrown) {
      if (errnoOf(thrown) === undefined) throw thrown
      refusal = thrown
    }
    const latestSplit = await this.#latestSplit(regionId, key, deadline)
    // An earlier attempt, whose answer was lost, may have begun the split.
    if (refusal !== undefined && (latestSplit === undefined || latestSplit.hasFailed)) throw refusal
    await this.#waitForChangeIfAsked(regionId, options)
    if (latestSplit !== undefined) return latestSplit.newRegionId
    throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noJob', { region: regionId }))
  }

  /**
   * Returns the id of the region that {@link split} would split, and changes nothing.
   *
   * @throws SandboxError CLIENT_NO_REGION; INVALID_ARGUMENT if the region cannot be split at the key
   */
  async regionToSplit(key: Uint8Array, options: OperationOptions = {}): Promise<number> {
    return this.#regionToSplit(key, this.#core.deadline(options))
  }

  async #regionToSplit(key: Uint8Array, deadline: Deadline): Promise<number> {
    const [region] = (await this.#core.callCoordinator(CoordinatorService.method.scanRegions, { key }, deadline))
      .regions
    if (region === undefined) {
      const errorText = text('requestErrors.noRegionForKey', { key: text.key(key) })
      throw new SandboxError('CLIENT_NO_REGION', errorText, { details: { key: bytesToHex(key) } })
    }
    const regionId = toNumber(region.regionId, 'The id of a region')
    if (compareBytes(region.range?.startKey ?? noBytes, key) === 0) {
      const message = text('regionErrors.firstKey', { region: regionId, key: text.key(key) })
      throw new SandboxError('INVALID_ARGUMENT', message, {
        advice: text('advice.laterKey'),
        details: { key: bytesToHex(key), regionId },
      })
    }
    // DingoDB's coordinators accept any key, but its nodes decode an id from each border of an index (document/codec.cc).
    if (region.status?.regionType === RegionType.STORE_REGION || isIndexSplitKey(key)) return regionId
    // The status is optional, and without it the type is unknown.
    if ((await this.#fetchRegionOrThrow(regionId, deadline)).entry.type === 'STORE_REGION') return regionId
    throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.splitAtId', { region: regionId }), {
      details: { key: bytesToHex(key), regionId },
    })
  }

  /** Asks the leader for the key that halves the region's bytes. Returns undefined if there is none, or on DingoDB. */
  async estimateMiddle({ id, range }: Region, options: OperationOptions = {}): Promise<Uint8Array | undefined> {
    if (!isSandboxVersion(await new InspectionClient(this.#core).versionTag(options))) return undefined
    const { response } = await this.#core.caller.call(
      {
        method: SplitKeyService.method.findSplitKey,
        key: range.start,
        effect: 'read',
        request: () => ({ regionId: BigInt(id) }),
      },
      this.#core.deadline(options),
    )
    return response.key.length === 0 ? undefined : response.key
  }

  /**
   * Compares the rows of the replicas of the region that has the key. DingoDB has no such call.
   *
   * @param options `timeoutMs` defaults to 30 minutes
   * @throws SandboxError CLIENT_READ_ONLY, because the check adds an entry to the Raft log; CLIENT_TIMED_OUT, CLIENT_NO_REGION,
   * RPC_FAILED
   */
  async checkConsistency(key: Uint8Array, options: OperationOptions = {}): Promise<CheckResult> {
    const { response } = await this.#core.caller.call(
      {
        method: ConsistencyService.method.checkConsistency,
        key,
        effect: 'read',
        request: (_context, route) => ({ regionId: BigInt(route.id), key }),
      },
      this.#core.deadline(options, CONSISTENCY_CHECK_TIMEOUT_MS),
    )
    const { result } = response
    if (result !== undefined && rangeContains(keyRangeOf(result.range), key)) return result
    throw new SandboxError('RPC_FAILED', text('rowComparison.noResult'))
  }

  /** Returns the outcome of the region's newest change, or undefined if that is not a split at this key. */
  async #latestSplit(regionId: number, key: Uint8Array, deadline: Deadline) {
    const job = await findRegionChange(this.#core, regionId, deadline).catch((thrown: unknown) => {
      if (SandboxError.is(thrown, 'CLIENT_NOT_FOUND')) return undefined
      throw thrown
    })
    if (job === undefined) return undefined
    for (const command of commandsOf(job)) {
      if (command.type !== 'CMD_SPLIT' || compareBytes(command.key, key) !== 0) continue
      return { newRegionId: command.childId, hasFailed: job.status === 'FAILED' || job.status === 'CANCELLED' }
    }
    return undefined
  }

  /** Merges a region into its neighbour. @throws with `wait` as {@link awaitRegionChange} */
  async merge(sourceId: number, targetId: number, options: ChangeRegionOptions = {}): Promise<void> {
    const mergeRequest = { sourceRegionId: sourceId, targetRegionId: targetId }
    const deadline = this.#core.deadline(options)
    const response = this.#core.sendChange(CoordinatorService.method.mergeRegion, { mergeRequest }, deadline)
    await explainJobConflict(this.#core, [sourceId, targetId], deadline, response)
    await this.#waitForChangeIfAsked(sourceId, options)
  }

  /**
   * Moves, adds or removes a replica in one job, so that the region has one on each of these stores. DingoDB refuses a move:
   * `planMove` in `tools/operations/` makes it with two jobs.
   *
   * @throws with `wait` as {@link awaitRegionChange}
   */
  async setStores(regionId: number, storeIds: readonly number[], options: ChangeRegionOptions = {}): Promise<void> {
    const peers = storeIds.map((storeId) => ({ storeId }))
    const request = { changePeerRequest: { regionDefinition: { id: regionId, peers } }, sandbox: true }
    const deadline = this.#core.deadline(options)
    const response = this.#core.sendChange(CoordinatorService.method.changePeerRegion, request, deadline)
    await explainJobConflict(this.#core, [regionId], deadline, response)
    await this.#waitForChangeIfAsked(regionId, options)
  }

  /**
   * Returns the job of the region's newest split, merge or change of replicas, even if it has ended.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async latestChange(regionId: number, options: OperationOptions = {}): Promise<Job> {
    return findRegionChange(this.#core, regionId, this.#core.deadline(options))
  }

  /** Returns the newest job that adds or removes a replica of the region, even if it has ended. */
  async latestPeerChange(regionId: number, options: OperationOptions = {}): Promise<Job | undefined> {
    return findNewestJob(this.#core, regionId, new Set(['CMD_CHANGE_PEER']), this.#core.deadline(options))
  }

  /** Waits until this job of the region has ended. @throws as {@link awaitRegionChange} */
  async awaitJob(regionId: number, job: Job, options: Omit<ChangeRegionOptions, 'wait'> = {}): Promise<void> {
    await awaitRegionChange(this.#core, regionId, options, job)
  }

  /** Drops a region. It resolves once the coordinators have accepted the request; the stores delete the data later. */
  async drop(regionId: number, options: OperationOptions = {}): Promise<void> {
    const method = CoordinatorService.method.dropRegion
    const request = { regionId }
    const deadline = this.#core.deadline(options)
    await this.#fetchRegionOrThrow(regionId, deadline)
    try {
      await explainJobConflict(this.#core, [regionId], deadline, this.#core.sendChange(method, request, deadline))
    } catch (thrown) {
      // An earlier attempt may have deleted the region.
      if (errnoOf(thrown) !== Errno.EREGION_NOT_FOUND) throw thrown
    }
  }

  /**
   * Waits until dropped regions count as deleted. `subject` names their owner in error messages.
   * @throws as {@link awaitDeletion}
   */
  async awaitDeletion(
    subject: 'table' | 'region',
    regionIds: readonly number[],
    options: DeletionOptions = {},
  ): Promise<void> {
    await awaitDeletion(this.#core, subject, regionIds, this.#core.deadline(options, DELETION_TIMEOUT_MS), options)
  }

  async #waitForChangeIfAsked(regionId: number, options: ChangeRegionOptions): Promise<void> {
    if (options.wait === true) await awaitRegionChange(this.#core, regionId, options)
  }

  async #waitForLeader(
    regionId: number,
    { onProgress }: CreateRegionOptions,
    deadline: Deadline,
  ): Promise<MappedRegion> {
    let region = undefined as MappedRegion | undefined
    await awaitLeaders(this.#core, deadline, {
      poll: async () => {
        region = await this.#fetchRegionOrThrow(regionId, deadline)
        onProgress?.(region)
        return isRegionReady(region) ? undefined : [regionId]
      },
      progress: () => text('regionErrors.withoutLeader', { region: regionId }),
    })
    return region as MappedRegion
  }

  async #fetchRegionOrThrow(regionId: number, deadline: Deadline): Promise<MappedRegion> {
    const region = await findMappedRegion(this.#core, regionId, deadline)
    if (region !== undefined) return region
    throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noRegion', { region: regionId }), {
      details: { regionId },
    })
  }
}

/** Returns whether an engine uses Raft. @throws SandboxError INVALID_ARGUMENT if the cluster's stores do not have it */
export async function requireServedEngine(
  core: ClientCore,
  engine: string,
  options: OperationOptions,
): Promise<{ readonly isReplicated: boolean }> {
  const inspection = new InspectionClient(core)
  const problem = await inspection.engineProblem(engine, false, options)
  if (problem === undefined) return { isReplicated: await inspection.isReplicatedEngine(engine, options) }
  throw new SandboxError('INVALID_ARGUMENT', {
    id: `tableErrors.problem.${problem.code}`,
    parameters: problem.parameters,
  })
}

const isReplicatedEngine = (core: ClientCore, engine: string, { signal }: Deadline): Promise<boolean> =>
  new InspectionClient(core).isReplicatedEngine(engine, { signal })

/** Implements {@link RegionClient.defaultReplicas}. */
export async function defaultReplicas(core: ClientCore, engine: string, deadline: Deadline): Promise<number> {
  if (!(await isReplicatedEngine(core, engine, deadline))) return 1
  const method = CoordinatorService.method.getStoreMap
  const { storemap } = await core.callCoordinator(method, { epoch: 0n }, deadline)
  const stores = (storemap?.stores ?? []).filter(
    ({ storeType, inState }) => storeType === StoreType.NODE_TYPE_STORE && inState === StoreInState.STORE_IN,
  )
  return Math.min(DEFAULT_REPLICAS, Math.max(1, stores.length))
}

/** Waits for the stores of a new cluster, and returns the requested replica count or else the default. */
export async function replicasToCreate(
  core: ClientCore,
  { replicas, engine = 'raft' }: Pick<RegionToCreate, 'replicas' | 'engine'>,
  deadline: Deadline,
  onWait?: () => void,
): Promise<number> {
  await awaitStores(
    core,
    replicas ?? ((await isReplicatedEngine(core, engine, deadline)) ? DEFAULT_REPLICAS : 1),
    deadline,
    onWait,
  )
  return replicas ?? defaultReplicas(core, engine, deadline)
}

/** Implements {@link RegionClient.replicasOnIndexNodes}. */
export async function replicasOnIndexNodes(core: ClientCore, deadline: Deadline): Promise<number | undefined> {
  const { storemap } = await core.callCoordinator(CoordinatorService.method.getStoreMap, { epoch: 0n }, deadline)
  const indexNodes = (storemap?.stores ?? []).filter(
    ({ storeType, inState }) => storeType === StoreType.NODE_TYPE_INDEX && inState === StoreInState.STORE_IN,
  )
  return indexNodes.length > 0 ? Math.min(DEFAULT_REPLICAS, indexNodes.length) : undefined
}
