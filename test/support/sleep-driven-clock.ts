import { RealClock, type Clock, type Timer } from '#base/env'
import { sleepOn } from '#base/env/time/sleep'

const turns = new RealClock()

/**
 * A simulated clock that needs no driver: its time passes only when a caller sleeps, and then at once. So pauses between
 * attempts take no time, and no time limit ends because the machine is busy, even during real file access.
 * A call that waits for an answer that never comes reaches its limit only in {@link untilDone}.
 */
export class SleepDrivenClock implements Clock {
  readonly #epochMs = Date.now()
  readonly #timers = new Set<{ readonly dueMs: number; readonly callback: () => void }>()
  #nowMs = 0
  #sleepers = 0
  #isRunning = false

  wallTimeMs(): number {
    return this.#epochMs + this.#nowMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    const timer = { dueMs: this.#nowMs + delayMs, callback }
    this.#timers.add(timer)
    if (delayMs === 0 || this.#sleepers > 0) this.#run()
    return { cancel: () => void this.#timers.delete(timer) }
  }

  setRepeatingTimer(periodMs: number, callback: () => void): Timer {
    const repeat = () => {
      timer = this.setTimer(periodMs, repeat)
      callback()
    }
    let timer = this.setTimer(periodMs, repeat)
    return { cancel: () => timer.cancel() }
  }

  atEndOfTurn(callback: () => void): void {
    turns.atEndOfTurn(callback)
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return this.during(sleepOn(this, delayMs, signal))
  }

  /** Lets time pass until the work is done. The work must wait for nothing but this clock. */
  async during<Result>(work: Promise<Result>): Promise<Result> {
    this.#sleepers += 1
    this.#run()
    try {
      return await work
    } finally {
      this.#sleepers -= 1
    }
  }

  /** Fires one timer in each turn of the event loop, for as long as one is due or a caller sleeps. */
  #run(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    setImmediate(() => {
      this.#isRunning = false
      const [next] = [...this.#timers].sort((one, other) => one.dueMs - other.dueMs)
      if (next === undefined || (next.dueMs > this.#nowMs && this.#sleepers === 0)) return
      this.#timers.delete(next)
      this.#nowMs = next.dueMs
      this.#run()
      next.callback()
    })
  }
}

/** Lets the time of a clock pass until the work is done. A real clock needs no help. */
export const untilDone = <Result>(clock: Clock, work: Promise<Result>): Promise<Result> =>
  clock instanceof SleepDrivenClock ? clock.during(work) : work
