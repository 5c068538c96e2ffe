import type { Random } from '#base/env'
import { neededAttemptMs } from '#database/rpc/attempt-time'
import type { Text } from '#locales/text'
import type { Deadline } from './deadline'
import { retryBackOffMs } from './retry-policy'

/** Times the attempts of one loop, and begins another only if it has enough time; see rpc/attempt-time.ts. */
class AttemptTimer {
  readonly #deadline: Deadline
  #remainingMsAtStart: number

  constructor(deadline: Deadline) {
    this.#deadline = deadline
    this.#remainingMsAtStart = deadline.remainingMs
  }

  /** The duration of the attempt that has just ended. */
  get attemptMs(): number {
    return this.#remainingMsAtStart - this.#deadline.remainingMs
  }

  /** The longest pause after which another attempt can begin. The loop uses at least half of its time. */
  get spareMs(): number {
    const { remainingMs, timeoutMs } = this.#deadline
    return remainingMs - Math.min(neededAttemptMs(this.attemptMs), timeoutMs / 2)
  }

  async pause(delayMs: number, createError: () => unknown): Promise<void> {
    if (delayMs >= this.spareMs) throw createError()
    await this.#deadline.sleep(delayMs)
    this.#remainingMsAtStart = this.#deadline.remainingMs
  }
}

/** Randomised exponential back-off between the attempts of one operation, within its deadline. */
export class RetryBackOff {
  readonly #timer: AttemptTimer
  readonly #random: Random
  #failures = 0

  constructor(deadline: Deadline, random: Random) {
    this.#timer = new AttemptTimer(deadline)
    this.#random = random
  }

  /**
   * Waits before the next attempt.
   * @throws the result of `createError` at once if there is no time for another attempt; SandboxError CANCELLED
   */
  pause(createError: () => unknown): Promise<void> {
    return this.#timer.pause(retryBackOffMs(++this.#failures, this.#random), createError)
  }
}

const FIRST_PAUSE_MS = 20
const MAX_PAUSE_MS = 250
/** The pause after a poll, as a multiple of the poll's duration. A slow poll means much data or a busy cluster. */
const SLOW_POLL_PAUSE_FACTOR = 4
const MAX_PAUSE_AFTER_SLOW_POLL_MS = 2_000

/** Exponential back-off between the polls of one operation, within its deadline. */
export class PollBackOff {
  readonly #deadline: Deadline
  readonly #timer: AttemptTimer
  readonly #operation: Text
  #pauseMs = FIRST_PAUSE_MS

  /** Starts the back-off. `operation` is named in the timeout error. */
  constructor(deadline: Deadline, operation: Text) {
    this.#deadline = deadline
    this.#timer = new AttemptTimer(deadline)
    this.#operation = operation
  }

  /**
   * Waits before the next poll.
   * @param waitReason the current reason for waiting, for the timeout error
   * @throws SandboxError CLIENT_TIMED_OUT at once if there is no time for another poll; CANCELLED
   */
  async pause(waitReason?: unknown): Promise<void> {
    const { attemptMs, spareMs } = this.#timer
    const slowPollPauseMs = Math.min(attemptMs * SLOW_POLL_PAUSE_FACTOR, MAX_PAUSE_AFTER_SLOW_POLL_MS, spareMs / 2)
    const timeoutError = () => this.#deadline.timeoutError(waitReason, this.#operation)
    await this.#timer.pause(Math.max(this.#pauseMs, slowPollPauseMs), timeoutError)
    this.#pauseMs = Math.min(MAX_PAUSE_MS, this.#pauseMs * 1.5)
  }
}
