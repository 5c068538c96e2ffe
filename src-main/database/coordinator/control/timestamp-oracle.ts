import { markCovered } from '#base/coverage-points'
import type { Clock } from '#base/env'
import { LOGICAL_BITS, TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import { text } from '#locales/database/text'
import { timestampBounds } from '../meta/meta-table'
import { requireCount } from '../model/request-checks'
import type { Leadership } from './leadership'
import type { MetaControl } from './meta-control'

const LOGICAL_LIMIT = 2 ** Number(LOGICAL_BITS)
/** The span of timestamps that is reserved through Raft at once. */
const RESERVE_MS = 3_000
/** The least by which the bound grows, which matters only while a new leader's timestamps are ahead of the time. */
const MIN_RESERVE_MS = 100
/** The speed of the oracle's time while it is ahead of the wall clock. It is below 1, so that the wall clock catches up. */
const RATE_WHILE_AHEAD = 0.9
/** The least gain on the monotonic clock that counts as a jump forward. */
const MIN_JUMP_MS = 1_000

/** The first of several consecutive timestamps. */
export interface TimestampRun {
  /** The physical part, in ms since {@link TIMESTAMP_EPOCH_MS}. */
  readonly physical: number
  /** The logical part, from 0 to 2^18 - 1. */
  readonly logical: number
}

/**
 * The timestamp oracle (TSO), which allocates timestamps that increase across all leaders. A leader allocates only
 * below a bound that is committed through Raft, and the next leader starts at that bound. The leader raises the bound
 * when half of the reserve is used, so that requests do not wait for a busy log, and only on request, so that an idle
 * cluster writes nothing.
 */
export class TimestampOracle {
  readonly #leadership: Leadership
  readonly #control: MetaControl
  readonly #clock: Clock
  /** The term in which `#nextTimestamp` is valid. */
  #term = 0
  #nextTimestamp: TimestampRun = { physical: 0, logical: 0 }
  /** Exclusive upper limit of the physical part in this term. */
  #bound = 0
  #pendingExtension: Promise<void> | undefined
  /** The latest time that {@link announce} has returned. */
  #announcedMs = 0
  /** How long it took to commit the last bound. */
  #lastCommitMs = 0
  /** The oracle's time when it was last read, and the monotonic time of that reading. */
  #lastReading = { nowMs: 0, atMs: 0 }
  /** Whether a stored bound or the wall clock has set the time yet. */
  #knowsTime = false
  /** The recent jumps forward, each with its monotonic time. */
  #jumps: Array<{ readonly atMs: number; readonly skippedMs: number }> = []

  constructor(leadership: Leadership, control: MetaControl, clock: Clock) {
    this.#leadership = leadership
    this.#control = control
    this.#clock = clock
    this.followBound()
  }

  /**
   * Allocates `count` consecutive timestamps and returns the first. Confirms leadership after the request arrived, so that it
   * never returns less than another leader already has.
   *
   * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, ERAFT_NOTLEADER, ERAFT_COMMITLOG
   */
  async generate(count: number): Promise<TimestampRun> {
    requireCount(count, text('coordinatorRequests.nouns.timestamps'), LOGICAL_LIMIT - 1)
    const term = await this.#leadership.readBarrier()
    let run = this.#tryAllocate(term, count)
    while (run === undefined) {
      await this.#extendBoundOnce(term)
      if (this.#leadership.ledTerm !== term) throw this.#leadership.notLeaderError()
      run = this.#tryAllocate(term, count)
    }
    if (this.#bound - this.#nowMs() < RESERVE_MS / 2) {
      this.#extendBoundOnce(term).catch(() => {
        // Not awaited. If it fails, the first request that reaches the bound tries again and reports the error.
      })
    }
    return run
  }

  /**
   * Returns the next timestamp, the bound and the leader's term. Exports read just below that timestamp, so this coordinator allocates no lower
   * one later, even if its clock is set back.
   */
  announce(): { readonly next: TimestampRun; readonly bound: number; readonly term: number } {
    const isCurrentTerm = this.#term !== 0 && this.#term === this.#leadership.ledTerm
    const storedBound = this.#control.state.get(timestampBounds, 0) ?? 0
    const nextReserved = isCurrentTerm ? this.#nextTimestamp : { physical: storedBound, logical: 0 }
    const nowMs = this.#nowMs()
    this.#announcedMs = nowMs
    // DingoDB's oracle catches up with the clock continuously, and one that lags counts as stalled.
    const next = nextReserved.physical < nowMs ? { physical: nowMs, logical: 0 } : nextReserved
    return { next, bound: isCurrentTerm ? this.#bound : storedBound, term: this.#leadership.ledTerm }
  }

  /** Returns the oracle's time, in ms since {@link TIMESTAMP_EPOCH_MS}. Only a leader may call it. */
  timeMs(): number {
    return this.#nowMs()
  }

  /**
   * Returns what {@link timeMs} was `ageMs` ago, or less. Time that a jump has skipped does not count, so a read that began before
   * the jump is no older for it. Earlier jumps are forgotten, so `ageMs` must be the same in all calls.
   */
  pastTimeMs(ageMs: number): number {
    const nowMs = this.#nowMs()
    this.#jumps = this.#jumps.filter(({ atMs }) => atMs > this.#lastReading.atMs - ageMs)
    return this.#jumps.reduce((pastMs, { skippedMs }) => pastMs - skippedMs, nowMs - ageMs)
  }

  /** Keeps the leader's time after an entry is applied, to continue from there. A follower's own wall clock does not count. */
  followBound(): void {
    this.#nowMs(0)
  }

  /**
   * Returns the oracle's time, in ms since {@link TIMESTAMP_EPOCH_MS}. It is the wall time, unless that has been set back
   * or an earlier leader's clock was ahead. It then keeps advancing from where it was, because locks and old versions
   * expire by it.
   */
  #nowMs(wallTimeMs = this.#clock.wallTimeMs()): number {
    const atMs = this.#clock.monotonicMs()
    const elapsedMs = atMs - this.#lastReading.atMs
    // Continuing at the bound itself would add a reserve with each election, and end living locks early.
    const storedMs = (this.#control.state.get(timestampBounds, 0) ?? 0) - RESERVE_MS
    const knownMs = Math.max(wallTimeMs - TIMESTAMP_EPOCH_MS, storedMs)
    const nowMs = Math.max(knownMs, this.#lastReading.nowMs + RATE_WHILE_AHEAD * elapsedMs)
    // A restart forgets the jumps. A lead over the wall clock shows that there was one, and it may have been recent.
    const expectedMs = this.#knowsTime
      ? this.#lastReading.nowMs + elapsedMs
      : this.#clock.wallTimeMs() - TIMESTAMP_EPOCH_MS
    const skippedMs = Math.ceil(nowMs - expectedMs)
    if (skippedMs >= MIN_JUMP_MS) this.#jumps.push({ atMs, skippedMs })
    this.#knowsTime ||= knownMs > 0
    this.#lastReading = { nowMs, atMs }
    return Math.floor(nowMs)
  }

  /** Allocates from the reserve of this term, or returns undefined if the reserve is too small. */
  #tryAllocate(term: number, count: number): TimestampRun | undefined {
    if (this.#term !== term) return undefined
    const timeMs = this.#nowMs()
    // If commits are slow, the time passes each bound before it is committed. So timestamps may lag by one commit.
    const nowMs = Math.max(Math.min(timeMs, this.#bound - 1), timeMs - this.#lastCommitMs, this.#announcedMs)
    let { physical, logical } = this.#nextTimestamp
    if (nowMs > physical) {
      physical = nowMs
      logical = 0
    } else if (logical + count > LOGICAL_LIMIT) {
      physical += 1
      logical = 0
    }
    if (physical >= this.#bound) return undefined
    this.#nextTimestamp = { physical, logical: logical + count }
    return { physical, logical }
  }

  /** Raises the bound. Concurrent callers share one log entry. */
  #extendBoundOnce(term: number): Promise<void> {
    this.#pendingExtension ??= this.#commitNewBound(term).finally(() => {
      this.#pendingExtension = undefined
    })
    return this.#pendingExtension
  }

  async #commitNewBound(term: number): Promise<void> {
    const beganMs = this.#clock.monotonicMs()
    const { first, bound } = await this.#control.run((draft) => {
      const storedBound = draft.get(timestampBounds, 0) ?? 0
      const newBound = Math.max(storedBound + MIN_RESERVE_MS, this.#nowMs() + RESERVE_MS)
      draft.put(timestampBounds, 0, newBound)
      // The leader that stored the bound may have allocated everything below it.
      return { first: storedBound, bound: newBound }
    })
    if (this.#term !== term) {
      markCovered('a new leader continues above the timestamps of the last one')
      this.#nextTimestamp = { physical: first, logical: 0 }
    }
    this.#term = term
    this.#bound = bound
    this.#lastCommitMs = Math.floor(this.#clock.monotonicMs() - beganMs)
  }
}
