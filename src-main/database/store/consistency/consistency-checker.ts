// Raft gives all replicas the same commands, but cannot know whether their raw engines have stored them. A consistency check
// finds out, as those of TiKV and CockroachDB do:
//
// 1. The leader appends an entry that changes nothing.
// 2. When a replica applies that entry, it takes a snapshot of its raw engine, and continues with the next entry.
// 3. The leader asks all replicas for the checksums of their snapshots, one page at a time. If those of a page differ, it asks
//    for the page's versions, and finds the first key that differs.
// 4. After a difference, the leader repeats these steps, because one wrong read must not get a replica replaced.
// 5. The replicas fetch the result from the leader, save it, and close their snapshots.
//
// The snapshots must be equal byte for byte, because only log entries change the stored rows: garbage collection and splits are
// entries, too, and an expired value stays until it is collected. A replica without a snapshot at that entry is not compared.

import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import { KeyedQueue } from '#base/queues'
import { requestCancelled } from '#database/engine/engine-errors'
import { rangeContains, rangesOverlap } from '#database/model/key-range'
import type { Peer } from '#database/model/peer'
import { removableStates } from '#database/model/replica'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { messageOf } from '#database/rpc/messages/plain'
import { wireRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import {
  CheckResultSchema,
  ConsistencyService,
  type CheckResult,
  type ComputeChecksumRequest,
} from '#proto/sandbox/consistency_pb'
import { requireRegionById } from '../inspection/node-service'
import { checkNotDiverged } from '../region/restore-check'
import { storageContext } from '../storage'
import type { StoreContext } from '../store-node-options'
import { callPeer } from './call-peer'
import { CheckSnapshot } from './check-snapshot'
import { compareSnapshots, differsOnOneEngine, doSameReplicasDiffer, mayHaveOnlyCopy } from './compare-snapshots'
import { KnownDifferences } from './known-differences'
import { digestOfVersion } from './snapshot-page'

/** How long a replica that is behind may take to reach the entry of a check. */
const CATCH_UP_TIMEOUT_MS = 8_000
const MAX_POLL_MS = 200
const CALL_TIMEOUT_MS = CATCH_UP_TIMEOUT_MS + 4_000

const { computeChecksum, finishCheck, getCheckResult } = ConsistencyService.method

/** Runs the consistency checks of the regions that a store leads, and takes part in checks led by other stores. */
export class ConsistencyChecker {
  readonly differences: KnownDifferences
  readonly #resultEmitter = new Emitter<CheckResult>()
  /** Fires with the result of each check that this store has led. */
  readonly onResult = this.#resultEmitter.event
  readonly #context: StoreContext
  /** The newest snapshot of each region, by id. One is enough, because a leader runs one check of a region at a time. */
  readonly #snapshots = new Map<number, CheckSnapshot>()
  /** The results that this store, as a leader, is announcing to the replicas, by region id. */
  readonly #announcedResults = new Map<bigint, CheckResult>()
  readonly #checkQueue = new KeyedQueue<bigint>()
  /** One for each call or wait in flight. A shared signal would collect the listeners of any number of checks. */
  readonly #inFlight = new Set<AbortController>()
  #isStopped = false

  readonly service: ServiceHandlers<typeof ConsistencyService> = {
    checkConsistency: async ({ regionId, key }, { signal }) => ({
      result: await this.#checkQueue.run(regionId, () => this.#runCheck(regionId, key, signal)),
    }),
    computeChecksum: (request) => this.#computeChecksum(request),
    finishCheck: async ({ regionId, leaderStoreId }) => {
      await this.#finishCheck(Number(regionId), Number(leaderStoreId))
      return {}
    },
    getCheckResult: ({ regionId }) => ({ result: this.#announcedResults.get(regionId) }),
  }

  constructor(context: StoreContext) {
    this.#context = context
    this.differences = new KnownDifferences(context.meta)
  }

  /** Takes the snapshot for a check. Call it from `EngineListener.checkReached`. */
  takeSnapshot(regionId: number, logIndex: number): void {
    const { env, meta, rawEngine } = this.#context
    const region = meta.find(regionId)
    if (region === undefined || this.#isStopped) return
    const release = () => {
      this.#releaseSnapshot(regionId)
    }
    release()
    this.#snapshots.set(regionId, new CheckSnapshot(rawEngine, region, logIndex, env.clock, release))
  }

  /** Closes all snapshots, and takes no more. */
  stop(): void {
    this.#isStopped = true
    for (const controller of this.#inFlight) controller.abort()
    for (const regionId of this.#snapshots.keys()) this.#releaseSnapshot(regionId)
  }

  /** Runs a check as the leader, repeats it to confirm a difference, and announces the result to the replicas. */
  async #runCheck(regionId: bigint, key: Uint8Array, signal: AbortSignal): Promise<CheckResult> {
    const first = await this.#compareReplicas(regionId, key, signal)
    const { difference } = first.result
    const { result, comparedPeers } =
      difference === undefined ? first : await this.#compareReplicas(regionId, key, signal)
    if (difference !== undefined) {
      const isConfirmed = result.difference !== undefined && doSameReplicasDiffer(difference, result.difference)
      const mayBeRestore =
        isConfirmed && differsOnOneEngine(difference) && this.#context.settings?.mayMissRestores === true
      result.difference = { ...(result.difference ?? difference), isUnconfirmed: !isConfirmed, mayBeRestore }
    }
    this.#resultEmitter.fire(result)
    this.#announcedResults.set(regionId, result)
    // If a replica misses the result, the others still report it, and its snapshot closes by itself.
    const request = { regionId, leaderStoreId: this.#context.storeId }
    const announce = (peer: Peer) =>
      this.#untilStopped((stopSignal) =>
        callPeer(this.#context, peer, finishCheck, request, { timeoutMs: CALL_TIMEOUT_MS, signal: stopSignal }),
      )
    await Promise.allSettled(comparedPeers.map(announce))
    this.#announcedResults.delete(regionId)
    return result
  }

  /** Appends the entry of a check, and compares the replicas' snapshots at that entry. */
  async #compareReplicas(regionId: bigint, key: Uint8Array, signal: AbortSignal) {
    const context = this.#context
    const { logIndex, range, peers, columnFamilies } = await this.#beginCheck(regionId, key, signal)
    const peerOf = (storeId: number) => peers.find((peer) => peer.storeId === storeId) as Peer
    const checkId = { regionId, logIndex }
    const { difference, ...outcome } = await compareSnapshots(
      peers.map(({ storeId }) => storeId).sort((left, right) => left - right),
      columnFamilies,
      (storeId, pageRequest) =>
        callPeer(
          context,
          peerOf(storeId),
          computeChecksum,
          { ...checkId, ...pageRequest },
          { timeoutMs: CALL_TIMEOUT_MS, signal },
        ),
    )
    const result = messageOf(CheckResultSchema, {
      ...checkId,
      ...outcome,
      range: wireRangeOf(range),
      difference: difference && { ...checkId, ...difference, foundAtMs: context.env.clock.wallTimeMs() },
    })
    return { result, comparedPeers: outcome.comparedStoreIds.map(peerOf) }
  }

  /** Appends the entry of a check, and returns this replica's snapshot at that entry. */
  async #beginCheck(regionId: bigint, key: Uint8Array, signal: AbortSignal): Promise<CheckSnapshot> {
    const { meta, storage } = this.#context
    const region = requireRegionById(meta, regionId)
    if (signal.aborted) throw requestCancelled(region.id)
    if (!rangeContains(region.range, key)) {
      const message = text('rowComparison.keyMoved', { region: String(regionId) })
      throw dingoError(Errno.EREGION_NOT_FOUND, message, { advice: text('advice.lookUp') })
    }
    const logIndex = await storage.replicationOf(region).beginConsistencyCheck(storageContext(region))
    return this.#waitForSnapshot(region.id, logIndex)
  }

  async #computeChecksum({ regionId, logIndex, columnFamily, startKey, withVersions }: ComputeChecksumRequest) {
    const { rawEngine, onWarning } = this.#context
    const snapshot = await this.#waitForSnapshot(Number(regionId), Number(logIndex))
    try {
      const { versions, ...page } = await snapshot.readPage(columnFamily, startKey)
      const digests = withVersions ? versions.map(digestOfVersion) : []
      return { ...page, engine: rawEngine.name, versionCount: versions.length, versions: digests }
    } catch (thrown) {
      // No user sees the response to a periodic check, so the store itself reports that its engine cannot be read.
      if (SandboxError.is(thrown, 'ENGINE_IO')) onWarning(thrown)
      throw thrown
    }
  }

  /**
   * Returns this replica's snapshot at a log index, and waits for it if the replica lags.
   * @throws SandboxError DINGODB_ERROR ERAFT_NOT_CONSISTENT_READ, EREGION_STATE, CANCELLED
   */
  async #waitForSnapshot(regionId: number, logIndex: number): Promise<CheckSnapshot> {
    const { env, meta, storage } = this.#context
    const deadlineMs = env.clock.monotonicMs() + CATCH_UP_TIMEOUT_MS
    for (let backoffMs = 2; ; backoffMs = Math.min(2 * backoffMs, MAX_POLL_MS)) {
      checkNotDiverged(this.#context, regionId)
      const snapshot = this.#snapshots.get(regionId)
      if (snapshot?.logIndex === logIndex) return snapshot
      const region = meta.find(regionId)
      const appliedIndex = (region && storage.statusOf(region)?.appliedIndex) ?? 0
      if (appliedIndex >= logIndex || env.clock.monotonicMs() >= deadlineMs) {
        const message = text('rowComparison.noSnapshot', { region: String(regionId), index: logIndex })
        throw dingoError(Errno.ERAFT_NOT_CONSISTENT_READ, message, { advice: text('advice.soon') })
      }
      await this.#untilStopped((signal) => env.clock.sleep(backoffMs, signal))
    }
  }

  /** Saves the result of the check in which this replica takes part. Any client can call this, so it asks its peer for the result. */
  async #finishCheck(regionId: number, leaderStoreId: number): Promise<void> {
    const leader = this.#snapshots.get(regionId)?.peers.find(({ storeId }) => storeId === leaderStoreId)
    if (leader === undefined) return
    const { result } = await this.#untilStopped((signal) =>
      callPeer(this.#context, leader, getCheckResult, { regionId }, { timeoutMs: CALL_TIMEOUT_MS, signal }),
    )
    const snapshot = this.#snapshots.get(regionId)
    // A late result must not replace that of a newer check.
    if (result === undefined || snapshot?.logIndex !== Number(result.logIndex)) return
    this.#releaseSnapshot(regionId)
    const { storeId, meta, diverged } = this.#context
    if (result.difference !== undefined && mayHaveOnlyCopy(storeId, result.difference)) {
      // The region may have been split or merged during the check.
      const affected = meta
        .list()
        .filter(({ state, range }) => !removableStates.has(state) && rangesOverlap(range, snapshot.range))
      for (const { id } of affected) diverged?.add(id)
    }
    await this.differences.record(snapshot.range, result)
  }

  /** Runs some work with a signal that {@link stop} aborts. */
  async #untilStopped<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
    const controller = new AbortController()
    if (this.#isStopped) controller.abort()
    this.#inFlight.add(controller)
    try {
      return await work(controller.signal)
    } finally {
      this.#inFlight.delete(controller)
    }
  }

  #releaseSnapshot(regionId: number): void {
    this.#snapshots.get(regionId)?.close()
    this.#snapshots.delete(regionId)
  }
}
