import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import type { PausedOperation, TraceView } from '../tracing-views'

/** The time to wait for further nodes to pause, if they pause at all. */
export const OTHERS_PAUSE_WITHIN_MS = 40
/** The time to wait for a running request to pause again, which can take a while on a busy machine. */
export const REQUEST_PAUSES_WITHIN_MS = 1000

/** The part of the debugger that a step of one request needs. */
export interface StepControl {
  readonly pauses: () => readonly PausedOperation[]
  trace(): TraceView
  /** Whether a node runs, so that a message to it is worth waiting for. */
  isRunning(nodeId: number): boolean
  /** Resumes a paused stage. */
  release(pauseId: string): Promise<void>
}

/** Resolves when the pauses of a request have not changed for `quietMs`, or as soon as `isDone` is true. */
export type Settle = (quietMs: () => number, isDone: () => boolean) => Promise<void>

/**
 * Knows which requests are between two steps. A step pauses and resumes stages on several nodes, and only the state in
 * which they have all come to rest is shown.
 */
export class TraceMoves {
  readonly #clock: Clock
  readonly #catchUp: () => Promise<void>
  readonly #onMove: (traceId: string) => void
  readonly #changes = new Emitter<string>()
  readonly #moveCounts = new Map<string, number>()

  /** `catchUp` waits for the log of events. `onMove` is called when a request begins or ends a move. */
  constructor(clock: Clock, catchUp: () => Promise<void>, onMove: (traceId: string) => void) {
    this.#clock = clock
    this.#catchUp = catchUp
    this.#onMove = onMove
  }

  isMoving(traceId: string): boolean {
    return this.#moveCounts.has(traceId)
  }

  /** Counts a request as moving until the work is done, and the request has come to rest. */
  async move(traceId: string, work: (settle: Settle) => Promise<void> = () => Promise.resolve()): Promise<void> {
    let isAtRest = false
    const stopListening = this.#changes.event((changedId) => (isAtRest &&= changedId !== traceId))
    const settle: Settle = (quietMs, isDone) => this.#settle(traceId, quietMs, isDone, () => (isAtRest = true))
    this.#count(traceId, 1)
    try {
      await work(settle)
      while (!isAtRest)
        await settle(
          () => OTHERS_PAUSE_WITHIN_MS,
          () => false,
        )
    } finally {
      stopListening()
      this.#count(traceId, -1)
    }
  }

  /** Applies a change to the pauses or the result of a request, which then moves if it did not yet. */
  change(traceId: string | undefined, apply: () => void): void {
    if (traceId !== undefined && !this.isMoving(traceId)) void this.move(traceId)
    apply()
    if (traceId !== undefined) this.#changes.fire(traceId)
  }

  /** Notes that a stage of a request has ended, which a step may be waiting for. It begins no move. */
  noteStage(traceId: string): void {
    this.#changes.fire(traceId)
  }

  #count(traceId: string, delta: 1 | -1): void {
    const count = (this.#moveCounts.get(traceId) ?? 0) + delta
    if (count === 0) this.#moveCounts.delete(traceId)
    else this.#moveCounts.set(traceId, count)
    this.#onMove(traceId)
  }

  /** Silence alone proves nothing, because events may be on their way. So it ends by letting the log catch up. */
  async #settle(traceId: string, quietMs: () => number, isDone: () => boolean, onRest: () => void): Promise<void> {
    for (let isAtRest = false; !isAtRest && !isDone();) {
      isAtRest = await new Promise<boolean>((resolve) => {
        let hasChanged = false
        const stopListening = this.#changes.event((changedId) => {
          if (changedId !== traceId) return
          hasChanged = true
          finish()
        })
        const timer = this.#clock.setTimer(quietMs(), () => void this.#catchUp().then(finish))
        function finish(): void {
          stopListening()
          timer.cancel()
          if (!hasChanged) onRest()
          resolve(!hasChanged)
        }
      })
    }
  }
}
