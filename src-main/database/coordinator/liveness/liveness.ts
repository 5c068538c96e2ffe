import type { Clock, Timer } from '#base/env'

/** The fraction of a timeout by which a timer must be late to conclude that this process itself was paused. */
const SELF_PAUSE_FRACTION = 0.1

interface LastHeartbeat {
  readonly monotonicMs: number
  /** It is undefined if the timeout runs from the start of the detector, and not from a heartbeat. */
  readonly wallTimeMs: number | undefined
  /** The monotonic time at which the silence is reported. */
  readonly dueAtMs: number
}

/** A failure detector that tracks the last heartbeat of each store. It exists only in the leader's memory. */
export class Liveness {
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #onSilent: (ids: readonly number[]) => void
  readonly #lastHeartbeats = new Map<number, LastHeartbeat>()
  #timer: Timer | undefined
  #timerDueAtMs = Infinity
  #isWatching = false

  /**
   * Creates a detector. `onSilent` receives the stores that have timed out, and again after each
   * further timeout.
   */
  constructor(clock: Clock, timeoutMs: number, onSilent: (ids: readonly number[]) => void) {
    this.#clock = clock
    this.#timeoutMs = timeoutMs
    this.#onSilent = onSilent
  }

  /** Starts watching these stores. Each gets a full timeout, because a new leader knows no earlier heartbeats. */
  start(ids: readonly number[]): void {
    this.stop()
    this.#isWatching = true
    for (const id of ids) this.#restartTimeout(id, undefined)
  }

  stop(): void {
    this.#isWatching = false
    this.#timer?.cancel()
    this.#timer = undefined
    this.#lastHeartbeats.clear()
  }

  /** Records a heartbeat, which restarts the timeout. It does nothing unless the detector is running. */
  recordHeartbeat(id: number): void {
    if (this.#isWatching) this.#restartTimeout(id, this.#clock.wallTimeMs())
  }

  #restartTimeout(id: number, wallTimeMs: number | undefined): void {
    const monotonicMs = this.#clock.monotonicMs()
    const dueAtMs = monotonicMs + this.#timeoutMs
    this.#lastHeartbeats.set(id, { monotonicMs, wallTimeMs, dueAtMs })
    if (this.#timer === undefined) this.#schedule()
  }

  forget(id: number): void {
    this.#lastHeartbeats.delete(id)
  }

  /** Whether the last heartbeat is older than the timeout. */
  isSilent(id: number): boolean {
    const heartbeat = this.#lastHeartbeats.get(id)
    // This avoids silentMs(), whose rounding could differ from the time for which the timer is set.
    return heartbeat !== undefined && heartbeat.monotonicMs + this.#timeoutMs <= this.#clock.monotonicMs()
  }

  /** Returns the time since the last heartbeat, or 0 if this leader has received none. */
  silentMs(id: number): number {
    const nowMs = this.#clock.monotonicMs()
    return nowMs - (this.#lastHeartbeats.get(id)?.monotonicMs ?? nowMs)
  }

  /** Whether the last heartbeat of any watched store is older than `limitMs`. */
  isAnySilentFor(limitMs: number): boolean {
    return [...this.#lastHeartbeats.keys()].some((id) => this.silentMs(id) > limitMs)
  }

  /** Returns the wall time of the last heartbeat, or undefined if this leader has received none. */
  lastSeenMs(id: number): number | undefined {
    return this.#lastHeartbeats.get(id)?.wallTimeMs
  }

  /** Sets the single timer to the earliest due time. */
  #schedule(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    let nextDueAtMs = Infinity
    for (const { dueAtMs } of this.#lastHeartbeats.values()) nextDueAtMs = Math.min(nextDueAtMs, dueAtMs)
    if (nextDueAtMs === Infinity) return
    this.#timerDueAtMs = nextDueAtMs
    this.#timer = this.#clock.setTimer(Math.max(0, nextDueAtMs - this.#clock.monotonicMs()), () => {
      this.#reportSilentIds()
    })
  }

  #reportSilentIds(): void {
    const nowMs = this.#clock.monotonicMs()
    const lateMs = nowMs - this.#timerDueAtMs
    const timeoutMs = this.#timeoutMs
    const silentIds: number[] = []
    for (const [id, heartbeat] of this.#lastHeartbeats) {
      // This process was paused, so the heartbeats from that time have not been processed yet.
      if (lateMs > timeoutMs * SELF_PAUSE_FRACTION)
        this.#lastHeartbeats.set(id, { ...heartbeat, monotonicMs: nowMs, dueAtMs: nowMs + timeoutMs })
      else if (heartbeat.dueAtMs <= nowMs) {
        silentIds.push(id)
        this.#lastHeartbeats.set(id, { ...heartbeat, dueAtMs: nowMs + timeoutMs })
      }
    }
    this.#schedule()
    if (silentIds.length > 0) this.#onSilent(silentIds)
  }
}
