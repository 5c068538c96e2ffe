import type { Clock } from '#base/env'
import type { CallContext } from '#database/rpc/call'
import type { Leadership } from './leadership'

interface WaitingCall {
  readonly check: () => void
  readonly fail: () => void
}

/** The calls that wait on the leader for a change of the metadata. */
export class WaitingCalls {
  readonly #leadership: Leadership
  readonly #clock: Clock
  readonly #calls = new Set<WaitingCall>()
  #isClosed = false

  constructor(leadership: Leadership, clock: Clock) {
    this.#leadership = leadership
    this.#clock = clock
  }

  /**
   * Waits until `check` returns a value.
   * @param check called with the latest metadata, and again after each change; it must not throw
   * @returns undefined if the caller no longer waits or the time is up
   * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER, also when this coordinator stops leading
   */
  async waitUntil<Result>(
    call: Pick<CallContext, 'signal'>,
    check: () => Result | undefined,
    timeoutMs: number,
  ): Promise<Result | undefined> {
    await this.#leadership.readBarrier()
    if (this.#isClosed || !this.#leadership.isLeader) throw this.#leadership.notLeaderError()
    const immediateResult = check()
    const { signal } = call
    if (immediateResult !== undefined || signal.aborted) return immediateResult
    return new Promise((resolve, reject) => {
      const cleanUp = (): void => {
        this.#calls.delete(waitingCall)
        timer.cancel()
        signal.removeEventListener('abort', giveUp)
      }
      const giveUp = (): void => {
        cleanUp()
        resolve(undefined)
      }
      const waitingCall: WaitingCall = {
        check: () => {
          const result = check()
          if (result === undefined) return
          cleanUp()
          resolve(result)
        },
        fail: () => {
          cleanUp()
          reject(this.#leadership.notLeaderError())
        },
      }
      const timer = this.#clock.setTimer(timeoutMs, giveUp)
      signal.addEventListener('abort', giveUp)
      this.#calls.add(waitingCall)
    })
  }

  /** Checks the condition of every waiting call. Call it after each change of the metadata. */
  recheck(): void {
    for (const { check } of this.#calls) check()
  }

  /** Ends all calls with ERAFT_NOTLEADER. */
  rejectAll(): void {
    for (const { fail } of this.#calls) fail()
  }

  /** Works like {@link rejectAll}, and also refuses new calls. */
  close(): void {
    this.#isClosed = true
    this.rejectAll()
  }
}
