import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { Clock, Timer } from '../time/clock'
import { checkDelay, checkPeriod } from '../time/delay'
import { sleepOn } from '../time/sleep'
import { SimulatedEvent } from './event-heap'
import { toMicroseconds, type SimulatedClock } from './simulated-clock'

export interface NodeClockOptions {
  /** The offset that is added to the wall time. The default is 0. */
  readonly wallOffsetMs?: number
  /** The speed of this clock relative to the simulation, above 0. The default is 1. */
  readonly rate?: number
}

/** The clock of one run of a node. It can be wrong, run fast or slow, and be paused. No timer fires after it stops. */
export class SimulatedNodeClock implements Clock {
  readonly #master: SimulatedClock
  readonly #pendingTimers = new Set<NodeTimer>()
  #overdueTimers: NodeTimer[] = []
  #wallOffsetMs: number
  #rate = 1
  /** The master clock's time at the last {@link #moveOriginToNow}. */
  #originMasterUs = 0
  #originUs = 0
  #isPaused = false
  /** The remaining time of each timer while the clock is suspended, in microseconds of the simulation. */
  #suspendedTimers: ReadonlyMap<NodeTimer, number> | undefined
  /** The time that the machine has slept, which the monotonic time leaves out. */
  #sleptUs = 0
  #isStopped = false

  /**
   * Creates a clock that follows `master`.
   * @throws SandboxError INVALID_ARGUMENT unless the rate is finite and above 0.
   */
  constructor(master: SimulatedClock, options: NodeClockOptions = {}) {
    this.#master = master
    this.#wallOffsetMs = options.wallOffsetMs ?? 0
    this.setRate(options.rate ?? 1)
  }

  wallTimeMs(): number {
    return Math.floor(this.#master.epochMs + this.#wallOffsetMs + (this.#nowUs() + this.#sleptUs) / 1000)
  }

  monotonicMs(): number {
    return this.#nowUs() / 1000
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    checkDelay(delayMs)
    return this.#addTimer(new NodeTimer(this, callback, undefined), delayMs)
  }

  setRepeatingTimer(periodMs: number, callback: () => void): Timer {
    checkPeriod(periodMs)
    return this.#addTimer(new NodeTimer(this, callback, periodMs), periodMs)
  }

  /** Runs the callback as a microtask, because each simulated event is an event loop turn of its own. */
  atEndOfTurn(callback: () => void): void {
    queueMicrotask(callback)
  }

  sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
    return sleepOn(this, delayMs, signal)
  }

  get pendingCount(): number {
    return this.#pendingTimers.size
  }

  get paused(): boolean {
    return this.#isPaused
  }

  get stopped(): boolean {
    return this.#isStopped
  }

  /**
   * Sets the speed of the clock relative to the simulation. Pending timers keep their due time.
   * @throws SandboxError INVALID_ARGUMENT unless the rate is finite and above 0.
   */
  setRate(rate: number): void {
    if (!(rate > 0 && rate < Infinity)) {
      throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.clockRate', { rate }))
    }
    this.#moveOriginToNow()
    this.#rate = rate
  }

  /** Shifts wall time, as setting the machine's clock does. */
  setWallOffset(wallOffsetMs: number): void {
    this.#wallOffsetMs = wallOffsetMs
  }

  /** Pauses the node like SIGSTOP: time continues, but no timer fires. */
  pause(): void {
    this.#isPaused = true
  }

  /** Simulates system sleep: only wall time continues, and timers are postponed by the length of the sleep. */
  suspend(): void {
    if (this.#isStopped || this.#suspendedTimers !== undefined) return
    this.pause()
    this.#moveOriginToNow()
    const scheduledTimers = [...this.#pendingTimers].filter(({ heapIndex }) => heapIndex >= 0)
    this.#suspendedTimers = new Map(scheduledTimers.map((timer) => [timer, timer.dueUs - this.#master.nowUs]))
    for (const timer of scheduledTimers) this.#master.unschedule(timer)
  }

  /** Ends a pause or a suspension, and fires the overdue timers in order. */
  resume(): void {
    if (!this.#isPaused) return
    this.#endSuspension()
    this.#isPaused = false
    const overdueTimers = this.#overdueTimers
    this.#overdueTimers = []
    for (const timer of overdueTimers) if (this.#pendingTimers.has(timer)) this.#master.schedule(timer, 0)
  }

  /** Drops all timers, and ignores new ones. */
  stop(): void {
    this.#isStopped = true
    for (const timer of this.#pendingTimers) this.#master.unschedule(timer)
    this.#pendingTimers.clear()
    this.#overdueTimers = []
  }

  onTimerDue(timer: NodeTimer): void {
    if (this.#isPaused) {
      this.#overdueTimers.push(timer)
      return
    }
    if (timer.periodMs === undefined) this.#pendingTimers.delete(timer)
    else this.#scheduleOnMaster(timer, timer.periodMs)
    timer.callback()
  }

  cancelTimer(timer: NodeTimer): void {
    this.#master.unschedule(timer)
    this.#pendingTimers.delete(timer)
  }

  #moveOriginToNow(): void {
    const masterUs = this.#master.nowUs
    this.#originUs = this.#nowUs()
    if (this.#suspendedTimers !== undefined) this.#sleptUs += masterUs - this.#originMasterUs
    this.#originMasterUs = masterUs
  }

  #endSuspension(): void {
    const suspended = this.#suspendedTimers
    if (suspended === undefined) return
    this.#moveOriginToNow()
    this.#suspendedTimers = undefined
    for (const [timer, delayUs] of suspended) if (this.#pendingTimers.has(timer)) this.#master.schedule(timer, delayUs)
  }

  #addTimer(timer: NodeTimer, delayMs: number): NodeTimer {
    if (this.#isStopped) return timer
    this.#pendingTimers.add(timer)
    this.#scheduleOnMaster(timer, delayMs)
    return timer
  }

  #scheduleOnMaster(timer: NodeTimer, delayMs: number): void {
    const delayUs = toMicroseconds(delayMs)
    this.#master.schedule(timer, this.#rate === 1 ? delayUs : this.#masterDelayUs(delayUs))
  }

  /** Converts a delay on this clock to one on the master clock, rounding up so that no timer is early. */
  #masterDelayUs(delayUs: number): number {
    const dueUs = this.#nowUs() - this.#originUs + delayUs
    const elapsedMasterUs = this.#master.nowUs - this.#originMasterUs
    return Math.max(0, Math.ceil(dueUs / this.#rate - 1e-6) - elapsedMasterUs)
  }

  #nowUs(): number {
    if (this.#suspendedTimers !== undefined) return this.#originUs
    const elapsedMasterUs = this.#master.nowUs - this.#originMasterUs
    // The tolerance absorbs rounding errors.
    return this.#originUs + (this.#rate === 1 ? elapsedMasterUs : Math.floor(elapsedMasterUs * this.#rate + 1e-3))
  }
}

class NodeTimer extends SimulatedEvent implements Timer {
  readonly #clock: SimulatedNodeClock
  readonly callback: () => void
  readonly periodMs: number | undefined

  constructor(clock: SimulatedNodeClock, callback: () => void, periodMs: number | undefined) {
    super()
    this.#clock = clock
    this.callback = callback
    this.periodMs = periodMs
  }

  fire(): void {
    this.#clock.onTimerDue(this)
  }

  cancel(): void {
    this.#clock.cancelTimer(this)
  }
}
