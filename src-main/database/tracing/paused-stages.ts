import type { MessageAction } from './breakpoint'

export interface QueuedStage {
  readonly pauseId: string
  /** Undefined for an untraced message. */
  readonly traceId: string | undefined
  readonly regionId: number | undefined
  /** Checked when its turn comes. Returns a breakpoint id, '' for a step, undefined to continue. */
  readonly stopAt: () => string | undefined
  readonly onHeld: (breakpointId: string | undefined) => void
  readonly onReleased: (action: MessageAction) => void
}

/**
 * Paused stages of a node. Later stages of the same operation queue behind them, so that a user can step through all
 * in order.
 */
export class PausedStages {
  readonly #queues = new Map<string, QueuedStage[]>()

  isHeld(traceId: string): boolean {
    return this.#queues.has(traceId)
  }

  /** Queues the stage if its operation is already paused. */
  add(stage: QueuedStage, breakpointId: string): void {
    const operation = stage.traceId ?? stage.pauseId
    const waiting = this.#queues.get(operation)
    if (waiting !== undefined) {
      waiting.push(stage)
      return
    }
    this.#queues.set(operation, [stage])
    stage.onHeld(breakpointId === '' ? undefined : breakpointId)
  }

  /** Resumes a stage and the following ones, up to the next breakpoint. @returns whether it was paused */
  release(pauseId: string, action: MessageAction): boolean {
    for (const [operation, waiting] of this.#queues) {
      const [first, ...next] = waiting
      if (first?.pauseId !== pauseId) continue
      first.onReleased(action)
      this.#advance(operation, next)
      return true
    }
    return false
  }

  releaseAll(): void {
    const queues = [...this.#queues.values()]
    this.#queues.clear()
    for (const stage of queues.flat()) stage.onReleased({ kind: 'deliver' })
  }

  releaseRegion(regionId: number): void {
    for (const [operation, waiting] of [...this.#queues]) {
      const [first] = waiting
      const remaining = waiting.filter((stage) => stage.regionId !== regionId)
      if (remaining.length === waiting.length) continue
      for (const stage of waiting) if (stage.regionId === regionId) stage.onReleased({ kind: 'drop' })
      if (remaining[0] !== undefined && remaining[0] === first) this.#queues.set(operation, remaining)
      else this.#advance(operation, remaining)
    }
  }

  #advance(operation: string, next: readonly QueuedStage[]): void {
    for (const [position, stage] of next.entries()) {
      const breakpointId = stage.stopAt()
      if (breakpointId !== undefined) {
        this.#queues.set(operation, next.slice(position))
        stage.onHeld(breakpointId === '' ? undefined : breakpointId)
        return
      }
      stage.onReleased({ kind: 'deliver' })
    }
    this.#queues.delete(operation)
  }
}
