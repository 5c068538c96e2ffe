import type { Clock, Timer } from '#base/env'
import { REQUEST_PAUSES_WITHIN_MS } from './trace-moves'
import type { Trace } from './trace-store'

/** The time to wait for a new leader. It is enough for an election whose first round has no winner. */
const NEW_LEADER_WITHIN_MS = 10_000

/**
 * Removes the step targets of requests that have ended. They stay for a moment, because followers take their last steps
 * after the response. They cannot stay forever: a store that returns later would pause the whole cluster.
 */
export class ExpiringStops {
  readonly #clock: Clock
  readonly #removeStops: (traceId: string) => void
  readonly #timers = new Map<string, Timer>()

  /** Creates the tracker. It calls `expire` to remove the stops of a request. */
  constructor(clock: Clock, expire: (traceId: string) => void) {
    this.#clock = clock
    this.#removeStops = expire
  }

  /** Runs an expiry timer only for the idle requests: those that have stops, have ended, and are paused nowhere. */
  update(idleTraces: readonly Trace[]): void {
    for (const traceId of this.#timers.keys()) {
      if (!idleTraces.some((trace) => trace.traceId === traceId)) this.#cancelTimer(traceId)
    }
    for (const trace of idleTraces) {
      if (this.#timers.has(trace.traceId)) continue
      const delayMs = awaitsNewLeader(trace) ? NEW_LEADER_WITHIN_MS : REQUEST_PAUSES_WITHIN_MS
      const timer = this.#clock.setTimer(delayMs, () => this.#expireNow(trace.traceId))
      this.#timers.set(trace.traceId, timer)
    }
  }

  /** Ends the stepping of all idle requests at once. */
  expireAll(): void {
    for (const traceId of this.#timers.keys()) this.#expireNow(traceId)
  }

  #expireNow(traceId: string): void {
    this.#cancelTimer(traceId)
    this.#removeStops(traceId)
  }

  #cancelTimer(traceId: string): void {
    this.#timers.get(traceId)?.cancel()
    this.#timers.delete(traceId)
  }
}

/** Whether the client has given up on an entry that a follower has, and that the next leader may still commit. */
function awaitsNewLeader({ error, stages }: Trace): boolean {
  const names = new Set([...stages.values()].map(({ stage }) => stage))
  return error?.code === 'CLIENT_OUTCOME_UNKNOWN' && names.has('raft.ack') && !names.has('stateMachine.onApply')
}
