import type { Clock } from '#base/env/time/clock'
import { conflictsOf } from '#database/rpc/messages/request-outcome'

/** The time without a retry after which a wait is dropped. Waiting clients retry after at most 2 s (`PollBackOff`). */
export const MAX_RETRY_GAP_MS = 3_000
/** The minimum duration of a listed wait. Readers often get past a lock after checking its transaction, which is no wait. */
const MIN_WAIT_MS = 100
const MAX_WAITS = 200

/** A transaction that waits for another one. */
export interface LockWait {
  /** The start timestamp of the waiting transaction. */
  readonly startTs: bigint
  /** The start timestamp of the transaction that holds the lock. */
  readonly lockTs: bigint
  readonly key: Uint8Array
  readonly waitingMs: number
}

interface TrackedWait extends Omit<LockWait, 'waitingMs'> {
  readonly firstAttemptAtMs: number
  readonly lastAttemptAtMs: number
}

/**
 * Remembers which transactions wait for which. The store has no queue for them: a client that meets a lock repeats its request
 * until the lock is gone.
 */
export class LockWaits {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** The waits by pair of transactions, least recently retried first. */
  readonly #waits = new Map<string, TrackedWait>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** Records the lock conflicts in a response. Call it with each response: it costs nothing without a conflict. */
  recordResponse(request: object, response: object): void {
    const conflicts = conflictsOf(response)
    if (conflicts.length === 0) return
    const { startTs } = request as { readonly startTs?: bigint }
    const nowMs = this.#clock.monotonicMs()
    this.#forgetOld(nowMs)
    for (const { locked } of conflicts) {
      // A transaction can also meet its own locks.
      if (locked?.key === undefined || locked.lockTs === undefined || locked.lockTs === startTs) continue
      if (startTs !== undefined) this.#recordWait(startTs, locked.lockTs, locked.key, nowMs)
    }
  }

  /** Returns the current waits, at most 200. Some of their locks may already be released. */
  list(): readonly LockWait[] {
    const nowMs = this.#clock.monotonicMs()
    this.#forgetOld(nowMs)
    return [...this.#waits.values()]
      .filter(({ firstAttemptAtMs, lastAttemptAtMs }) => lastAttemptAtMs - firstAttemptAtMs >= MIN_WAIT_MS)
      .map(({ startTs, lockTs, key, firstAttemptAtMs }) => ({
        startTs,
        lockTs,
        key,
        waitingMs: nowMs - firstAttemptAtMs,
      }))
  }

  #recordWait(startTs: bigint, lockTs: bigint, key: Uint8Array, nowMs: number): void {
    const waitId = `${startTs} ${lockTs}`
    const existingWait = this.#waits.get(waitId)
    if (existingWait === undefined && this.#waits.size >= MAX_WAITS) return
    this.#waits.delete(waitId)
    this.#waits.set(waitId, {
      startTs,
      lockTs,
      key,
      firstAttemptAtMs: existingWait?.firstAttemptAtMs ?? nowMs,
      lastAttemptAtMs: nowMs,
    })
  }

  #forgetOld(nowMs: number): void {
    for (const [waitId, { lastAttemptAtMs }] of this.#waits) {
      if (nowMs - lastAttemptAtMs <= MAX_RETRY_GAP_MS) return
      this.#waits.delete(waitId)
    }
  }
}
