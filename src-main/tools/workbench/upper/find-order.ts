import { execute, isSameAnswer, type RegionModel } from './region-model'
import type { Reply } from './send-request'
import type { UpperRequest } from './upper-operation'

/** A request, and what the test has seen of it. The times count the events of the test. */
export interface SeenRequest {
  readonly request: UpperRequest
  readonly beganAt: number
  readonly endedAt: number
  /** The reply, or undefined for a write that a fault has interrupted. It may have taken effect, but only as a whole. */
  readonly reply: Reply | undefined
}

/**
 * Searches for an order of one region's requests that explains their replies, and returns the region after it
 * (linearizability; Wing and Gong, 1993). A request that ended before another began must come first. The requests are
 * few, so it tries all orders.
 * @param checksTimestamps whether each write that changes rows must also have a greater timestamp than the one before
 */
export function findOrder(
  model: RegionModel,
  seen: readonly SeenRequest[],
  nowMs: number,
  checksTimestamps = true,
): RegionModel | undefined {
  if (seen.length === 0) return model
  for (const candidate of seen) {
    if (seen.some(({ endedAt }) => endedAt < candidate.beganAt)) continue
    const { request, reply } = candidate
    const { answer, next } = execute(model, request, nowMs, reply?.ts)
    if (reply !== undefined && !isSameAnswer(answer, reply.answer)) continue
    if (checksTimestamps && next !== model && reply?.ts !== undefined && reply.ts <= (model[0].ts ?? 0n)) continue
    const others = seen.filter((each) => each !== candidate)
    for (const state of reply === undefined ? [next, model] : [next]) {
      const last = findOrder(state, others, nowMs, checksTimestamps)
      if (last !== undefined) return last
    }
  }
  return undefined
}
