import type { Clock, Timer } from './clock'
import { checkDelay, checkPeriod } from './delay'
import { sleepOn } from './sleep'

/** The controls that stop and restart a clock's monotonic time and timers. */
export interface Freezer {
  readonly isFrozen: boolean
  freeze(): void
  thaw(): void
}

interface PendingTimer {
  /** The time at which the timer is due, in this clock's monotonic time. */
  dueAtMs: number
  readonly callback: () => void
  readonly periodMs: number | undefined
  innerTimer: Timer | undefined
}

/**
 * A clock that can freeze its monotonic time and timers, so that no election or timeout starts while the user reads.
 * Wall time continues, because other machines compare it with theirs.
 */
export class FreezableClock implements Clock, Freezer {
  readonly #innerClock: Clock
  readonly #timers = new Set<PendingTimer>()
  #frozenMs = 0
  /** The underlying clock's time when this clock was frozen, or undefined while it runs. */
  #frozenAtMs: number | undefined

  constructor(clock: Clock) {
    this.#innerClock = clock
  }

  get isFrozen(): boolean {
    return this.#frozenAtMs !== undefined
  }

  freeze(): void {
    if (this.isFrozen) return
    this.#frozenAtMs = this.#innerClock.monotonicMs()
    for (const timer of this.#timers) timer.innerTimer?.cancel()
  }

  thaw(): void {
    if (this.#frozenAtMs === undefined) return
    this.#frozenMs += this.#innerClock.monotonicMs() - this.#frozenAtMs
    this.#frozenAtMs = undefined
    for (const timer of this.#timers) this.#arm(timer)
  }

  wallTimeMs(): number {
    return this.#innerClock.wallTimeMs()
  }

  monotonicMs(): number {
    return (this.#frozenAtMs ?? this.#innerClock.monotonicMs()) - this.#frozenMs
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    checkDelay(delayMs)
    return this.#addTimer(delayMs, undefined, callback)
  }

  setRepeatingTimer(periodMs: number, callback: () => void): Timer {
    checkPeriod(periodMs)
    return this.#addTimer(periodMs, periodMs, callback)
  }

  atEndOfTurn(callback: () => void): void {
    this.#innerClock.atEndOfTurn(callback)
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn(this, delayMs, signal)
  }

  #addTimer(delayMs: number, periodMs: number | undefined, callback: () => void): Timer {
    const timer: PendingTimer = { dueAtMs: this.monotonicMs() + delayMs, callback, periodMs, innerTimer: undefined }
    this.#timers.add(timer)
    if (!this.isFrozen) this.#arm(timer)
    return {
      cancel: () => {
        this.#timers.delete(timer)
        timer.innerTimer?.cancel()
      },
    }
  }

  #arm(timer: PendingTimer): void {
    const delayMs = Math.max(0, timer.dueAtMs - this.monotonicMs())
    timer.innerTimer = this.#innerClock.setTimer(delayMs, () => {
      this.#fire(timer)
    })
  }

  #fire(timer: PendingTimer): void {
    if (timer.periodMs === undefined) this.#timers.delete(timer)
    else {
      // Missed runs are skipped.
      timer.dueAtMs = Math.max(timer.dueAtMs + timer.periodMs, this.monotonicMs())
      this.#arm(timer)
    }
    timer.callback()
  }
}
