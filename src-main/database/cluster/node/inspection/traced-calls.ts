import { CallFormatter } from '#database/raw-engines/calls/call-formatter'
import { callMessage, type CallMessage, type WatchedEngineParts } from './engine-call-watch'

const MAX_KEPT_CALLS = 200
const MAX_LINE_CHARACTERS = 2_000

/** Keeps the last engine calls of traced requests, because users look at them afterwards. */
export class TracedCalls {
  readonly #calls: CallMessage[] = []

  constructor({ clock, nodeClock, engine, nodeName }: WatchedEngineParts) {
    const formatter = new CallFormatter({ clock: nodeClock, engine, nodeName, hidesValues: false })
    engine.calls.onTracedCall((call) => {
      const { line = '', ...message } = callMessage(call, formatter, clock.wallTimeMs())
      this.#calls.push({ ...message, line: line.slice(0, MAX_LINE_CHARACTERS) })
      if (this.#calls.length > MAX_KEPT_CALLS) this.#calls.shift()
    })
  }

  /** Returns the kept engine calls that belong to a trace. */
  forTrace(traceId: string): CallMessage[] {
    return this.#calls.filter(({ traceIds = [] }) => traceIds.includes(traceId))
  }
}
