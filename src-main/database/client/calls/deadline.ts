import type { Budget } from '#base/budget'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ElectionWatch } from '#database/rpc/election-watch'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { CallObserver } from './call-observer'

export interface OperationOptions {
  /** The time limit, including retries. The default is the client's time limit. */
  readonly timeoutMs?: number | undefined
  /** A signal that makes the operation fail with CANCELLED. */
  readonly signal?: AbortSignal | undefined
  readonly traceId?: string | undefined
  /** The observer of each call. Its trace id applies unless `traceId` is set. */
  readonly observer?: CallObserver | undefined
  /** Whether the user has asked for this operation, which allows expensive calls. */
  readonly isRequested?: boolean | undefined
  /**
   * The limit for the total size of responses, shared by all operations with this budget. Above it, the operation fails
   * with CLIENT_TOO_LARGE. Only reads use it.
   */
  readonly budget?: Budget | undefined
}

/** The time limit of one operation, shared by all its calls. */
export class Deadline {
  readonly timeoutMs: number
  readonly signal: AbortSignal | undefined
  readonly traceId: string | undefined
  readonly observer: CallObserver | undefined
  readonly #isRequested: boolean | undefined
  readonly #budget: Budget | undefined
  readonly #clock: Clock
  readonly #startedAtMs: number
  readonly #elections: ElectionWatch | undefined

  /** Starts the time limit. With `elections`, it begins again while one is running. */
  constructor(
    clock: Clock,
    timeoutMs: number,
    options: Omit<OperationOptions, 'timeoutMs'> = {},
    elections?: ElectionWatch,
  ) {
    const { signal, observer, traceId = observer?.traceId, isRequested } = options
    this.#clock = clock
    this.timeoutMs = timeoutMs
    this.signal = signal
    this.traceId = traceId
    this.observer = observer
    this.#isRequested = isRequested
    this.#budget = options.budget
    this.#startedAtMs = clock.monotonicMs()
    this.#elections = elections
  }

  get waitsForElections(): boolean {
    return this.#elections !== undefined
  }

  /** The time that elections have added to the limit. */
  get #addedMs(): number {
    return this.#elections === undefined ? 0 : this.#elections.countFrom(this.#startedAtMs) - this.#startedAtMs
  }

  get remainingMs(): number {
    return Math.max(0, this.#startedAtMs + this.timeoutMs + this.#addedMs - this.#clock.monotonicMs())
  }

  /** Returns the options for one call, which ends at the deadline or after `maxMs`. */
  callOptions(maxMs = Infinity): Required<OperationOptions> {
    const { signal, traceId, observer } = this
    const timeoutMs = Math.max(1, Math.min(maxMs, this.remainingMs))
    return { timeoutMs, signal, traceId, observer, isRequested: this.#isRequested, budget: this.#budget }
  }

  /** Sets a timer on the operation's clock. */
  setTimer(delayMs: number, callback: () => void): Timer {
    return this.#clock.setTimer(delayMs, callback)
  }

  /**
   * Waits on the operation's clock.
   * @throws SandboxError CANCELLED
   */
  sleep(delayMs: number): Promise<void> {
    return this.#clock.sleep(delayMs, this.signal)
  }

  /** Creates the CLIENT_TIMED_OUT error of an operation, which quotes its last failure. */
  timeoutError(lastFailure: unknown, operation: Text): SandboxError {
    const message = text('requestErrors.timedOut', {
      what: operation,
      time: Math.round(this.timeoutMs + this.#addedMs),
    })
    return new SandboxError('CLIENT_TIMED_OUT', [message, ...describeLastError(lastFailure)], {
      details: { timeoutMs: this.timeoutMs },
      cause: lastFailure,
    })
  }
}

/** Returns a sentence about the last error for the end of a message, or none if there was no error. */
export const describeLastError = (failure: unknown): readonly Text[] =>
  failure instanceof Error ? [text('requestErrors.lastError', { reason: SandboxError.from(failure).fullText })] : []

/** Whether an operation has failed because a node could not be reached, or did not answer in time. */
export const isUnanswered = (thrown: unknown): thrown is SandboxError =>
  SandboxError.is(thrown) && ['CLIENT_TIMED_OUT', 'RPC_UNAVAILABLE', 'RPC_DEADLINE_EXCEEDED'].includes(thrown.code)
