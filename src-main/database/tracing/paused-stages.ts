import type { MessageAction } from './breakpoint'

/** A stage that is paused, or that waits for an earlier paused stage of the same operation. */
export interface QueuedStage {
  readonly pauseId: string
  /** The trace in whose queue the stage waits, or undefined if it pauses by itself. */
  readonly traceId: string | undefined
  readonly regionId: number | undefined
  /**
   * Decides whether the stage pauses once it is first in its queue. Returns a breakpoint id, '' for a step, or
   * undefined to continue.
   */
  readonly stopAt: () => string | undefined
  readonly onPaused: (breakpointId: string | undefined) => void
  readonly onReleased: (action: MessageAction) => void
}

/** A node's paused stages. An operation's later stages queue up, so that a user can step through them in order. */
export class PausedStages {
  readonly #queues = new Map<string, QueuedStage[]>()
  readonly #onEmpty: () => void

  /** Creates an empty set. It calls `onEmpty` when the last paused stage has resumed. */
  constructor(onEmpty: () => void) {
    this.#onEmpty = onEmpty
  }

  get hasAny(): boolean {
    return this.#queues.size > 0
  }

  isPaused(traceId: string): boolean {
    return this.#queues.has(traceId)
  }

  /** Pauses a stage, or queues it if its operation is already paused. */
  add(stage: QueuedStage, breakpointId: string): void {
    const queueKey = stage.traceId ?? stage.pauseId
    const queue = this.#queues.get(queueKey)
    if (queue !== undefined) {
      queue.push(stage)
      return
    }
    this.#queues.set(queueKey, [stage])
    stage.onPaused(breakpointId === '' ? undefined : breakpointId)
  }

  /** Resumes a stage and the queued ones, up to the next that pauses. Returns false if the stage was not paused. */
  release(pauseId: string, action: MessageAction): boolean {
    for (const [queueKey, queue] of this.#queues) {
      const [pausedStage, ...queuedStages] = queue
      if (pausedStage?.pauseId !== pauseId) continue
      pausedStage.onReleased(action)
      this.#advance(queueKey, queuedStages)
      return true
    }
    return false
  }

  releaseAll(): void {
    const queues = [...this.#queues.values()]
    this.#queues.clear()
    for (const stage of queues.flat()) stage.onReleased({ kind: 'deliver' })
    if (queues.length > 0) this.#onEmpty()
  }

  /** Releases all stages of a region with the action `drop`. */
  releaseRegion(regionId: number): void {
    for (const [queueKey, queue] of [...this.#queues]) {
      const [pausedStage] = queue
      const remaining = queue.filter((stage) => stage.regionId !== regionId)
      if (remaining.length === queue.length) continue
      for (const stage of queue) if (stage.regionId === regionId) stage.onReleased({ kind: 'drop' })
      if (remaining[0] !== undefined && remaining[0] === pausedStage) this.#queues.set(queueKey, remaining)
      else this.#advance(queueKey, remaining)
    }
  }

  #advance(queueKey: string, queuedStages: readonly QueuedStage[]): void {
    for (const [position, stage] of queuedStages.entries()) {
      const breakpointId = stage.stopAt()
      if (breakpointId !== undefined) {
        this.#queues.set(queueKey, queuedStages.slice(position))
        stage.onPaused(breakpointId === '' ? undefined : breakpointId)
        return
      }
      stage.onReleased({ kind: 'deliver' })
    }
    this.#queues.delete(queueKey)
    if (!this.hasAny) this.#onEmpty()
  }
}
