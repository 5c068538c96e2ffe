import type { Clock } from '#base/env'
import type { PauseGate } from '#base/env/time/pause-gate'
import { SandboxError } from '#base/errors/sandbox-error'
import type { CallContext } from '../call'
import { messageTooLarge } from '../errors/call-errors'
import type { UnaryMethod } from '../unary-method'
import { ResponseThrottle } from './response-throttle'

/** The result of a call: the encoded response, or an error that the response message cannot carry. */
export type DispatchOutcome = Uint8Array | SandboxError

/** Runs the unary calls of one port, for all protocols. Requests and responses wait while the node is paused. */
export class CallDispatcher {
  readonly clock: Clock
  readonly maxMessageBytes: number
  readonly #pauseGate: PauseGate
  readonly #throttle: ResponseThrottle
  readonly #arrivedCalls: Array<() => void> = []
  #isShutDown = false

  constructor(clock: Clock, gate: PauseGate, maxMessageBytes: number) {
    this.clock = clock
    this.maxMessageBytes = maxMessageBytes
    this.#pauseGate = gate
    this.#throttle = new ResponseThrottle(clock)
  }

  /** Prevents the queued calls from ever starting. */
  shutDown(): void {
    this.#isShutDown = true
  }

  /**
   * Queues a call until the end of this turn of the event loop, runs it, and passes its outcome to `respond`. The call is
   * dropped without a response if it is cancelled or the server shuts down before it starts.
   */
  dispatch(
    method: UnaryMethod,
    request: Uint8Array,
    call: CallContext,
    respond: (outcome: DispatchOutcome) => void,
  ): void {
    const start = (): void => {
      if (!call.aborted && !this.#isShutDown) this.#runHandler(method, request, call, respond)
    }
    if (this.#arrivedCalls.push(start) === 1) this.clock.atEndOfTurn(this.#startArrivedCalls)
  }

  /**
   * Starts the calls of one turn together. Node runs the microtasks after each HTTP/2 frame, so a call that started at once
   * would reach the raw engine alone. Together, gets share one trip to its threads, and take a fifth less CPU time.
   */
  readonly #startArrivedCalls = (): void => {
    for (const start of this.#arrivedCalls.splice(0)) this.#pauseGate.runOrQueue(start)
  }

  #runHandler(
    method: UnaryMethod,
    request: Uint8Array,
    call: CallContext,
    respond: (outcome: DispatchOutcome) => void,
  ): void {
    const { maxMessageBytes } = this
    const finish = (outcome: DispatchOutcome): void => {
      this.#throttle.leave(() => {
        this.#pauseGate.runOrQueue(() => {
          respond(outcome)
        })
      })
    }
    this.#throttle.enter()
    method.handle(request, call, this.clock).then(
      (response) => {
        const { length } = response
        finish(length <= maxMessageBytes ? response : messageTooLarge('response', method.name, length, maxMessageBytes))
      },
      (thrown: unknown) => {
        finish(SandboxError.from(thrown))
      },
    )
  }
}
