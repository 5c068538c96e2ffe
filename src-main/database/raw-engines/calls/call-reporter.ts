import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import type { EngineOperation } from '../operations/operation'
import type { CallCause, EngineCall, TracedLookup } from '../raw-engine'

/** Times engine calls and reports them: all calls while `onCall` has listeners, traced calls always. */
export class CallReporter {
  /** The clock of the engine's node. Without one, all times are 0. */
  clock: Pick<Clock, 'monotonicMs'> | undefined
  readonly #callEmitter = new Emitter<EngineCall>()
  readonly onCall = this.#callEmitter.event
  readonly #tracedCallEmitter = new Emitter<EngineCall>()
  readonly onTracedCall = this.#tracedCallEmitter.event
  readonly #lookupEmitter = new Emitter<TracedLookup>()
  readonly onTracedLookup = this.#lookupEmitter.event

  reportLookup(lookup: TracedLookup): void {
    this.#lookupEmitter.fire(lookup)
  }

  shouldReport({ traceIds }: CallCause = {}): boolean {
    return this.#callEmitter.hasListeners || traceIds !== undefined
  }

  nowMs(): number {
    return this.clock?.monotonicMs() ?? 0
  }

  report(
    operation: EngineOperation,
    beganMs: number,
    result?: EngineCall['result'],
    { traceIds }: CallCause = {},
  ): void {
    const call = { operation, beganMs, endedMs: this.nowMs(), result, traceIds }
    this.#callEmitter.fire(call)
    if (traceIds !== undefined) this.#tracedCallEmitter.fire(call)
  }

  async runAndReport<Result>(
    operation: EngineOperation,
    call: () => Promise<Result>,
    resultOf: (result: Result) => EngineCall['result'] = () => undefined,
    cause?: CallCause,
  ): Promise<Result> {
    const beganMs = this.nowMs()
    try {
      const result = await call()
      this.report(operation, beganMs, resultOf(result), cause)
      return result
    } catch (thrown) {
      this.report(operation, beganMs, thrown instanceof Error ? thrown : new Error(String(thrown)), cause)
      throw thrown
    }
  }
}
