import type { Clock, Timer } from './clock'

/** The interval of the timer while there is work. At 10 ms, its wake-ups took 2 % of a processor of a virtual machine. */
const BUSY_INTERVAL_MS = 20
/** The interval of the timer otherwise. It is long, because each firing wakes the thread. */
const IDLE_INTERVAL_MS = 500
/** The lateness that a timer can have on an idle thread. Windows fires timers about every 16 ms. */
const TOLERANCE_MS = 20
/** The length from which a stall is reported. It is half of the default election timeout. */
const MIN_REPORTED_MS = 1_000

/**
 * Measures stalls: periods in which a thread runs no timers, because it is blocked, paused or gets no processor. A stall is
 * at least as long as its figure, and during work at most 40 ms longer.
 */
export class StallWatch {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>
  readonly #onStall: (durationMs: number) => void
  #timer: Timer | undefined
  /** The monotonic time from which the timer counts as late. */
  #lateAtMs = Infinity
  #endedStallsMs = 0
  #isIdle = true
  #workCount = 0
  #hasWorked = false

  /** Creates a watch. Once started, it calls `onStall` after each stall of a second or more. */
  constructor(clock: Pick<Clock, 'monotonicMs' | 'setTimer'>, onStall: (durationMs: number) => void) {
    this.#clock = clock
    this.#onStall = onStall
  }

  /** Returns the length of all stalls up to the monotonic time `nowMs`. It includes one whose timer has not fired yet. */
  stalledMs(nowMs: number): number {
    return this.#endedStallsMs + Math.max(0, nowMs - this.#lateAtMs)
  }

  /** Measures closely until each call has had its {@link endWork}. */
  beginWork(): void {
    this.#workCount += 1
    this.#hasWorked = true
    if (this.#isIdle && this.#timer !== undefined) this.#check()
  }

  endWork(): void {
    this.#workCount -= 1
  }

  start(): void {
    this.#check()
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#endedStallsMs = this.stalledMs(this.#clock.monotonicMs())
    this.#lateAtMs = Infinity
  }

  readonly #check = (): void => {
    const nowMs = this.#clock.monotonicMs()
    const stallMs = Math.max(0, nowMs - this.#lateAtMs)
    this.#endedStallsMs += stallMs
    this.#isIdle = !this.#hasWorked && this.#workCount === 0
    this.#hasWorked = false
    const intervalMs = this.#isIdle ? IDLE_INTERVAL_MS : BUSY_INTERVAL_MS
    this.#lateAtMs = nowMs + intervalMs + TOLERANCE_MS
    this.#timer?.cancel()
    this.#timer = this.#clock.setTimer(intervalMs, this.#check)
    if (stallMs >= MIN_REPORTED_MS) this.#onStall(stallMs)
  }
}
