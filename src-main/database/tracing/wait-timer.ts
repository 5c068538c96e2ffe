import type { Clock } from '#base/env/time/clock'
import type { StallWatch } from '#base/env/time/stall-watch'
import type { WaitKind, Waits } from './common/waits'

/**
 * Divides the duration of one request among its waits, like a chess clock: it always runs for exactly one of them. So a
 * request that fails halfway has its times, too. Every request has one, traced or not.
 */
export class WaitTimer {
  readonly waits: Waits = { leader: 0, lock: 0, timestamp: 0, log: 0, majority: 0, engine: 0, thread: 0 }
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #stalls: Pick<StallWatch, 'stalledMs'> | undefined
  readonly #hasUserEngine: boolean
  /** The current wait, or undefined after the request's end. */
  #kind: WaitKind | undefined = 'thread'
  #sinceMs: number
  #stalledMs: number

  /**
   * Starts the timer at the monotonic time `nowMs`. Without `stalls`, a blocked thread counts as the current wait.
   * @param hasUserEngine whether the store runs a user's engine, which may do its work on this thread
   */
  constructor(
    clock: Pick<Clock, 'monotonicMs'>,
    stalls: Pick<StallWatch, 'stalledMs'> | undefined,
    nowMs: number,
    hasUserEngine = false,
  ) {
    this.#hasUserEngine = hasUserEngine
    this.#clock = clock
    this.#stalls = stalls
    this.#sinceMs = nowMs
    this.#stalledMs = stalls?.stalledMs(nowMs) ?? 0
  }

  /** Ends the current wait, and begins the next. Pass the monotonic time if many requests change at once. */
  begin(kind: WaitKind, nowMs = this.#clock.monotonicMs()): void {
    // An added Engine can keep a request's context, and use it for later work.
    if (this.#kind === undefined) return
    const elapsedMs = nowMs - this.#sinceMs
    const stalledMs = this.#stalls?.stalledMs(nowMs) ?? 0
    // A blocked thread cannot notice the end of a sync or a reply, so that time says nothing about the disk or the network.
    const isOwnWork = this.#kind === 'engine' && this.#hasUserEngine
    const blockedMs = isOwnWork ? 0 : Math.min(elapsedMs, stalledMs - this.#stalledMs)
    this.waits.thread += blockedMs
    this.waits[this.#kind] += elapsedMs - blockedMs
    this.#kind = kind
    this.#sinceMs = nowMs
    this.#stalledMs = stalledMs
  }

  stop(nowMs: number): void {
    this.begin('thread', nowMs)
    this.#kind = undefined
  }
}
