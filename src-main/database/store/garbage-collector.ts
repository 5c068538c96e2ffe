import { maxBigInt, minBigInt } from '#base/collections'
import type { Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import { isTransactional } from '../engine/transactions/transaction-records'
import { timestampAt, timestampWallMs } from '../model/keys/timestamp'
import { appliesCommands, type Replica } from '../model/replica'
import { lastTimestampOf } from '../rpc/messages/timestamps'
import { storageContext } from './storage'
import type { StoreContext } from './store-node-options'

/** The minimum age of the safe point, because a write may be in flight for some seconds after it got its timestamp. */
const MIN_SAFE_POINT_AGE_MS = 10_000
const CALL_TIMEOUT_MS = 3_000
/** The pause after a step as a multiple of its duration, which leaves most of the time to requests. */
const PAUSE_FACTOR = 4
const MAX_PAUSE_MS = 1_000

/** The last garbage collection that removed versions from a region. */
export interface RegionRemoval {
  /** The start of the collection. Like `endedAtMs`, it is a wall time. */
  readonly startedAtMs: number
  readonly endedAtMs: number
  readonly safePoint: bigint
  readonly versions: number
}

/** The totals of the versions removed since the store started, from the regions that it led. */
export interface GcStats {
  /** The latest safe point, or 0 until the coordinators were asked. */
  readonly safePoint: bigint
  readonly versions: number
  /** The estimated size of the removed versions. */
  readonly bytes: number
}

/** Removes old MVCC versions from the regions that this store leads, up to the coordinators' safe point. */
export class GarbageCollector {
  readonly #context: StoreContext
  readonly #stopController = new AbortController()
  readonly #lastRemovalByRegion = new Map<number, RegionRemoval>()
  #stats: GcStats = { safePoint: 0n, versions: 0, bytes: 0 }
  #timer: Timer | undefined
  #runningRound: Promise<void> | undefined

  constructor(context: StoreContext) {
    this.#context = context
  }

  get stats(): GcStats {
    return this.#stats
  }

  get removals(): ReadonlyMap<number, RegionRemoval> {
    return this.#lastRemovalByRegion
  }

  /** Starts a round at each interval, unless the last one is still running. */
  start(intervalMs = 60_000): void {
    this.#timer = this.#context.env.clock.setRepeatingTimer(intervalMs, () => {
      this.#runningRound ??= this.#runRound().finally(() => (this.#runningRound = undefined))
    })
  }

  /** Stops collecting after the current step. */
  stop(): void {
    this.#timer?.cancel()
    this.#stopController.abort()
  }

  /** Resolves when the running round, if any, has ended. */
  idle(): Promise<void> {
    return this.#runningRound ?? Promise.resolve()
  }

  /** Runs one round over the regions that have versions to remove. Never rejects. */
  async #runRound(): Promise<void> {
    const { env, meta } = this.#context
    for (const id of this.#lastRemovalByRegion.keys())
      if (meta.find(id) === undefined) this.#lastRemovalByRegion.delete(id)
    const wallTimeMs = env.clock.wallTimeMs()
    const wallLimit = timestampAt(wallTimeMs - MIN_SAFE_POINT_AGE_MS)
    // Versions from the future show that timestamps are ahead of the wall clock, which then says nothing about their age.
    const mayBeOld = (removableAt: bigint) => removableAt <= wallLimit || timestampWallMs(removableAt) > wallTimeMs
    if (this.#regionsToCollect(mayBeOld).length === 0) return
    const safePoints = await this.#fetchSafePoints(wallLimit)
    if (safePoints === undefined) return
    const { safePoint } = safePoints
    const txnSafePoint = minBigInt(safePoints.resolveLockSafePoint, safePoint)
    const safePointOf = ({ range }: Replica) => (isTransactional(range) ? txnSafePoint : safePoint)
    const isDue = (removableAt: bigint, region: Replica) =>
      safePointOf(region) > 0n && removableAt <= safePointOf(region)
    this.#stats = { ...this.#stats, safePoint }
    for (const region of this.#regionsToCollect(isDue)) {
      if (this.#stopController.signal.aborted) return
      await this.#collectRegion(region, safePointOf(region))
    }
  }

  #regionsToCollect(isDue: (removableAt: bigint, region: Replica) => boolean): readonly Replica[] {
    const { meta, storage } = this.#context
    return meta.list().filter((region) => {
      const removableAt = storage.collectorOf(region)?.removableAt
      return appliesCommands(region) && removableAt !== undefined && isDue(removableAt, region)
    })
  }

  /**
   * Asks the coordinators for the safe points. Returns undefined if nothing should be removed now.
   * @param wallLimit the latest safe point that the wall clock allows. A later one is checked against a new timestamp.
   */
  async #fetchSafePoints(wallLimit: bigint): Promise<{ safePoint: bigint; resolveLockSafePoint: bigint } | undefined> {
    const { coordinators } = this.#context
    try {
      const options = { timeoutMs: CALL_TIMEOUT_MS, signal: this.#stopController.signal }
      const response = await coordinators.call(CoordinatorService.method.getGCSafePoint, {}, options)
      if (response.gcStop || response.safePoint === 0n) return undefined
      if (response.safePoint <= wallLimit) return response
      const request = { opType: TsoOpType.OP_GEN_TSO, count: 1n }
      const nowTs = lastTimestampOf(await coordinators.call(MetaService.method.tsoService, request, options))
      const limit = maxBigInt(wallLimit, timestampAt(timestampWallMs(nowTs) - MIN_SAFE_POINT_AGE_MS))
      return { safePoint: minBigInt(response.safePoint, limit), resolveLockSafePoint: response.resolveLockSafePoint }
    } catch {
      // No warning is needed, because the heartbeat already warns about unreachable coordinators.
      return undefined
    }
  }

  /** Removes a region's old versions in steps, and sleeps between them to leave time for requests. */
  async #collectRegion(region: Replica, safePoint: bigint): Promise<void> {
    const { env, storage, onWarning } = this.#context
    const { clock } = env
    const startedAtMs = clock.wallTimeMs()
    let removedVersions = 0
    let stepStartedAtMs = clock.monotonicMs()
    try {
      await storage.collectorOf(region)?.collect(storageContext(region), safePoint, async ({ versions, bytes }) => {
        const { stats } = this
        this.#stats = { safePoint, versions: stats.versions + versions, bytes: stats.bytes + bytes }
        removedVersions += versions
        const stepDurationMs = clock.monotonicMs() - stepStartedAtMs
        await clock.sleep(Math.min(MAX_PAUSE_MS, stepDurationMs * PAUSE_FACTOR), this.#stopController.signal)
        stepStartedAtMs = clock.monotonicMs()
      })
    } catch (thrown) {
      // A DingoDB error means that the region changed, is busy or has a new leader. The next round retries.
      const error = SandboxError.from(thrown)
      if (error.code !== 'DINGODB_ERROR' && !this.#stopController.signal.aborted) onWarning(error)
    }
    if (removedVersions === 0) return
    this.#lastRemovalByRegion.set(region.id, {
      startedAtMs,
      endedAtMs: clock.wallTimeMs(),
      safePoint,
      versions: removedVersions,
    })
  }
}
