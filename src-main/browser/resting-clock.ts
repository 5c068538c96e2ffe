import type { Clock, Timer } from '../env'
import { checkPeriod } from '../env/delay'
import { sleepOn } from '../env/sleep'

/** A clock that can stand still. Nodes then do nothing, and notice no gap afterwards. */
export class RestingClock implements Clock {
  readonly #clock: Clock
  /** Timers that have come up during the rest. */
  readonly #waiting: Array<() => void> = []
  #restingSinceMs: number | undefined
  #restedMs = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  rest(isResting: boolean): void {
    this.#restedMs = this.#behindMs()
    this.#restingSinceMs = isResting ? this.#clock.monotonicMs() : undefined
    if (!isResting) for (const arm of this.#waiting.splice(0)) arm()
  }

  wallTimeMs(): number {
    return this.#clock.wallTimeMs() - Math.round(this.#behindMs())
  }

  monotonicMs(): number {
    return (this.#restingSinceMs ?? this.#clock.monotonicMs()) - this.#restedMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs
    let isCancelled = false
    const arm = () => {
      if (!isCancelled) timer = this.#clock.setTimer(Math.max(0, dueMs - this.monotonicMs()), fire)
    }
    const fire = () => {
      if (this.#restingSinceMs !== undefined) this.#waiting.push(arm)
      else if (this.monotonicMs() < dueMs) arm()
      else callback()
    }
    let timer = this.#clock.setTimer(delayMs, fire)
    return {
      cancel() {
        isCancelled = true
        timer.cancel()
      },
    }
  }

  setRepeatingTimer(periodMs: number, callback: () => void): Timer {
    checkPeriod(periodMs)
    const repeat = () => {
      timer = this.setTimer(periodMs, repeat)
      callback()
    }
    let timer = this.setTimer(periodMs, repeat)
    return { cancel: () => timer.cancel() }
  }

  atEndOfTurn(callback: () => void): void {
    this.#clock.atEndOfTurn(callback)
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn(this, delayMs, signal)
  }

  #behindMs(): number {
    return this.#restedMs + (this.#restingSinceMs === undefined ? 0 : this.#clock.monotonicMs() - this.#restingSinceMs)
  }
}
