import { setMaxListeners } from 'node:events'
import { markCovered } from '#base/coverage-points'
import type { Clock } from '#base/env/time/clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService, TsoOpType, type TsoResponse } from '#proto/dingodb/meta_pb'
import type { TimestampProvider } from '../engine/engine'
import { LOGICAL_BITS } from '../model/keys/timestamp'
import { dingoError, errnoName, errnoOf } from '../rpc/errors/dingo-error'
import { lastTimestampOf } from '../rpc/messages/timestamps'
import { SharedTimestampCalls } from '../rpc/shared-timestamp-calls'
import type { CoordinatorCalls } from './store-node-options'

/** The age at which unused timestamps are dropped, to stay close to wall time. */
const MAX_BATCH_AGE_MS = 5_000
/** The maximum time that a caller waits for a timestamp. */
const TIMEOUT_MS = 3_000
const RETRY_PAUSE_MS = 100
/** The time for which a refusal is remembered, unless a later request gets timestamps. */
const RECENT_REFUSAL_MS = 30_000
const MAX_LEASE_ID = 2 ** 32 - 1

interface Batch {
  next: bigint
  readonly end: bigint
  /** The timestamp at which the next batch is prefetched. */
  readonly prefetchAtTs: bigint
  readonly staleAtMs: number
  /** The time from which the next batch is prefetched in any case, so that callers do not run into a stale one. */
  readonly prefetchAtMs: number
}

/**
 * Fetches timestamps from the coordinators' TSO in batches, like DingoDB's TsProvider. It prefetches the next batch
 * when half of the current one, or half of its lifetime, is used.
 */
export class CoordinatorTimestampProvider implements TimestampProvider {
  readonly #coordinators: Pick<CoordinatorCalls, 'call'>
  readonly #clock: Clock
  readonly #batchSize: number
  readonly #sharedCalls: SharedTimestampCalls
  readonly #closeController = new AbortController()
  /** The leases of readers, by id; see {@link beginLease}. Their ends are on the monotonic clock. */
  readonly #leases = new Map<number, { readonly holder: string; readonly endsAtMs: number }>()
  #lastLeaseId: number
  #currentBatch: Batch | undefined
  #nextBatch: Batch | undefined
  /** The fetch in flight. It never rejects, but resolves with the error if the request failed. */
  #fetchInFlight: Promise<unknown> | undefined
  #lastTimestamp = 0n
  #handedOutCount = 0
  #refusedCount = 0
  #refusedAtMs = -Infinity
  #fetchedBatchCount = 0
  #droppedBatchCount = 0

  constructor(coordinators: Pick<CoordinatorCalls, 'call'>, clock: Clock, batchSize = 4096) {
    this.#coordinators = coordinators
    this.#clock = clock
    this.#batchSize = batchSize
    // An id from before a restart must not name a new lease.
    this.#lastLeaseId = Math.floor(clock.wallTimeMs()) % MAX_LEASE_ID
    this.#sharedCalls = new SharedTimestampCalls(clock)
    // Each call in flight listens to this signal, so Node would warn of a leak.
    setMaxListeners(0, this.#closeController.signal)
  }

  next(afterTs: bigint): bigint | Promise<bigint> {
    if (this.#leases.size > 0 && this.#hasLease()) return this.#nextFresh(afterTs)
    return this.#takeCached(afterTs) ?? this.#waitForTimestamp(afterTs)
  }

  /** The greatest timestamp that {@link next} has returned, or 0. All later ones are greater. */
  get last(): bigint {
    return this.#lastTimestamp
  }

  /**
   * Makes {@link next} fetch each timestamp from the coordinators, so that a reader can separate the writes that begin
   * after its own timestamp. That lasts until {@link endLease}, or for `durationMs`. Returns the id of the lease.
   */
  beginLease(holder: string, durationMs: number): number {
    this.#hasLease()
    this.#lastLeaseId = (this.#lastLeaseId % MAX_LEASE_ID) + 1
    this.#leases.set(this.#lastLeaseId, { holder, endsAtMs: this.#clock.monotonicMs() + durationMs })
    return this.#lastLeaseId
  }

  /** Ends a lease, and returns whether `holder` had it until now. */
  endLease(id: number, holder: string): boolean {
    const lease = this.#leases.get(id)
    if (lease?.holder !== holder) return false
    this.#leases.delete(id)
    return this.#clock.monotonicMs() < lease.endsAtMs
  }

  /** Forgets expired leases up to the first one that lasts, and returns whether there is one. */
  #hasLease(): boolean {
    for (const [id, { endsAtMs }] of this.#leases) {
      if (this.#clock.monotonicMs() < endsAtMs) return true
      this.#leases.delete(id)
    }
    return false
  }

  async #nextFresh(afterTs: bigint): Promise<bigint> {
    const ts = await this.fresh()
    // Another region can have got a later one meanwhile. Any timestamp above `ts` is fresh, too.
    if (ts <= afterTs || ts <= this.#lastTimestamp) return this.#takeCached(afterTs) ?? this.#waitForTimestamp(afterTs)
    return (this.#lastTimestamp = ts)
  }

  async fresh(): Promise<bigint> {
    try {
      const limits = { remainingMs: TIMEOUT_MS, signal: this.#closeController.signal }
      const ts = await this.#sharedCalls.allocate(1n, limits, (count) => this.#requestFromTso(count))
      this.#handedOutCount++
      return ts
    } catch (failure) {
      throw this.#refuse(0n, failure)
    }
  }

  /** Whether a caller has got no timestamp in the last 30 s, and the coordinators have returned none since. */
  get hasRefusedRecently(): boolean {
    return this.#clock.monotonicMs() - this.#refusedAtMs < RECENT_REFUSAL_MS
  }

  /** Returns the provider's counters; see TsProviderMetrics in debug.proto. */
  metrics() {
    const remainingIn = (batch: Batch | undefined) => (batch === undefined ? 0 : Number(batch.end - batch.next))
    return {
      handedOut: this.#handedOutCount,
      refused: this.#refusedCount,
      fetched: this.#fetchedBatchCount,
      /** The number of batches dropped because they were too old, or below what a region had applied. */
      dropped: this.#droppedBatchCount,
      available: remainingIn(this.#currentBatch) + remainingIn(this.#nextBatch),
      /** The physical part of the last timestamp, since the TSO's epoch, or 0 before the first. */
      lastPhysicalMs: Number(this.#lastTimestamp >> LOGICAL_BITS),
    }
  }

  /** Drops the cached timestamps, and fails all waiting callers. */
  close(): void {
    this.#closeController.abort()
    this.#currentBatch = undefined
    this.#nextBatch = undefined
  }

  /** Takes the next cached timestamp above `afterTs`, or returns undefined if the batches have none. */
  #takeCached(afterTs: bigint): bigint | undefined {
    const floorTs = afterTs > this.#lastTimestamp ? afterTs : this.#lastTimestamp
    const nowMs = this.#clock.monotonicMs()
    for (let batch = this.#currentBatch; batch !== undefined; batch = this.#currentBatch) {
      const isSpent = batch.next === batch.end
      if (!isSpent && nowMs < batch.staleAtMs) {
        const ts = batch.next > floorTs ? batch.next : floorTs + 1n
        if (ts < batch.end) return this.#handOut(batch, ts)
        // This batch is too low for the caller, but other regions can use it. Drop it only if the next batch is high enough.
        if (this.#nextBatch === undefined || this.#nextBatch.end <= floorTs + 1n) return undefined
      }
      if (!isSpent) {
        markCovered('timestamps that a store has reserved are too old')
        this.#droppedBatchCount++
      }
      this.#currentBatch = this.#nextBatch
      this.#nextBatch = undefined
    }
    return undefined
  }

  #handOut(batch: Batch, ts: bigint): bigint {
    batch.next = ts + 1n
    this.#lastTimestamp = ts
    this.#handedOutCount++
    const isRunningOut = ts >= batch.prefetchAtTs || this.#clock.monotonicMs() >= batch.prefetchAtMs
    if (isRunningOut && this.#nextBatch === undefined) void this.#fetchOrJoin()
    return ts
  }

  async #waitForTimestamp(afterTs: bigint): Promise<bigint> {
    const deadlineMs = this.#clock.monotonicMs() + TIMEOUT_MS
    let failure: unknown
    while (!this.#closeController.signal.aborted) {
      const handedOutBefore = this.#handedOutCount
      failure = await this.#fetchOrJoin()
      const ts = this.#takeCached(afterTs)
      if (ts !== undefined) return ts
      const remainingMs = deadlineMs - this.#clock.monotonicMs()
      if (remainingMs <= 0) break
      // If other callers used up the batch, fetch the next one at once. Otherwise back off.
      if (this.#handedOutCount === handedOutBefore) await this.#pause(Math.min(RETRY_PAUSE_MS, remainingMs))
    }
    throw this.#refuse(afterTs, failure)
  }

  /** Fetches a batch, or joins the fetch in flight. Never rejects, but resolves with the error if the request failed. */
  #fetchOrJoin(): Promise<unknown> {
    // Clear `#fetchInFlight` first: a waiter may have to start the next request.
    this.#fetchInFlight ??= this.#fetchAndCacheBatch().then(
      () => (this.#fetchInFlight = undefined),
      (thrown: unknown) => {
        this.#fetchInFlight = undefined
        return thrown
      },
    )
    return this.#fetchInFlight
  }

  async #fetchAndCacheBatch(): Promise<void> {
    const batch = await this.#requestBatch()
    if (this.#closeController.signal.aborted) return
    this.#fetchedBatchCount++
    if (this.#currentBatch === undefined) this.#currentBatch = batch
    else this.#nextBatch = batch
  }

  async #requestFromTso(count: bigint): Promise<TsoResponse> {
    const request = { opType: TsoOpType.OP_GEN_TSO, count }
    const options = { timeoutMs: TIMEOUT_MS, signal: this.#closeController.signal }
    const response = await this.#coordinators.call(MetaService.method.tsoService, request, options)
    if (response.startTimestamp === undefined || response.count <= 0n) {
      throw dingoError(Errno.ETSO_NOT_AVAILABLE, text('storeRequests.noTimestamps'))
    }
    this.#refusedAtMs = -Infinity
    return response
  }

  async #requestBatch(): Promise<Batch> {
    const startedAtMs = this.#clock.monotonicMs()
    const response = await this.#requestFromTso(BigInt(this.#batchSize))
    const { count } = response
    const firstTs = lastTimestampOf(response) + 1n - count
    return {
      next: firstTs,
      end: firstTs + count,
      prefetchAtTs: firstTs + count / 2n,
      staleAtMs: startedAtMs + MAX_BATCH_AGE_MS,
      prefetchAtMs: startedAtMs + MAX_BATCH_AGE_MS / 2,
    }
  }

  async #pause(delayMs: number): Promise<void> {
    try {
      await this.#clock.sleep(delayMs, this.#closeController.signal)
    } catch (thrown) {
      // The waiting loop notices that the provider was closed.
      if (!SandboxError.is(thrown, 'CANCELLED')) throw thrown
    }
  }

  /** Counts a refusal, and returns its error. */
  #refuse(afterTs: bigint, failure: unknown): SandboxError {
    this.#refusedCount++
    this.#refusedAtMs = this.#clock.monotonicMs()
    const errno = errnoOf(failure)
    const reason = this.#closeController.signal.aborted
      ? text('storeErrors.stopping')
      : failure === undefined
        ? text('storeErrors.lowTimestamps', { timestamp: String(afterTs) })
        : [...(errno === undefined ? [] : [`${errnoName(errno)}:`]), SandboxError.from(failure).fullText]
    return dingoError(Errno.ETSO_NOT_AVAILABLE, text('storeErrors.noTimestamp', { time: TIMEOUT_MS, reason }), {
      advice: text('advice.soon'),
      cause: failure,
    })
  }
}
