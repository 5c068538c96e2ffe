import { getOrInsert } from '#base/collections'
import type { Clock } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import type { TsoResponse } from '#proto/dingodb/meta_pb'
import { lastTimestampOf } from './messages/timestamps'

/** The limit for a shared call. It is far below the 2^18 timestamps that the TSO has for one physical time. */
const MAX_TIMESTAMPS_PER_CALL = 4096n
/** The part of its remaining time by which a caller's deadline may be later than that of the call that it joins. */
const DEADLINE_TOLERANCE = 0.01

/** The limits of a caller's wait. */
interface WaitLimits {
  readonly remainingMs: number
  readonly signal: AbortSignal | undefined
}

/** Asks the TSO for `count` consecutive timestamps. */
type RequestTimestamps = (count: bigint) => Promise<TsoResponse>

interface SharedCall {
  /** The limits of the first caller, with which the call is sent. */
  readonly limits: WaitLimits
  count: bigint
  readonly response: Promise<TsoResponse>
}

/**
 * Lets the callers of one event-loop turn share a call to the TSO, if they have the same signal and about the same
 * deadline. A call is sent after all its callers have asked, so their timestamps are above every commit that they know
 * of. It never waits for an earlier call, which may hang.
 */
export class SharedTimestampCalls {
  readonly #clock: Clock
  readonly #unsentCallsBySignal = new Map<AbortSignal | undefined, SharedCall[]>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /**
   * Allocates `count` consecutive timestamps, and returns the last one.
   * @param request sends a call within `limits`
   * @throws the errors of `request`
   */
  async allocate(count: bigint, limits: WaitLimits, request: RequestTimestamps): Promise<bigint> {
    const unsentCalls = getOrInsert(this.#unsentCallsBySignal, limits.signal, () => [])
    let call = unsentCalls.find((unsentCall) => canJoin(unsentCall, count, limits))
    if (call === undefined) {
      call = this.#sendAtEndOfTurn(limits, request)
      unsentCalls.push(call)
    }
    call.count += count
    const countSoFar = call.count
    let response
    try {
      response = await call.response
    } catch (error) {
      // The deadline of the first caller must not end the wait of another.
      if (call.limits.remainingMs > 0 || limits.remainingMs <= 0) throw error
      try {
        return lastTimestampOf(await request(count))
      } catch (retryError) {
        // The retry had only a moment, too short to find out what is wrong.
        throw limits.remainingMs <= 0 ? error : retryError
      }
    }
    // DingoDB and our coordinators return the requested count. Dividing a smaller one would hand out duplicates.
    if (call.count > count && response.count < call.count) return lastTimestampOf(await request(count))
    const countOfLaterCallers = call.count - countSoFar
    return lastTimestampOf(response) - countOfLaterCallers
  }

  #sendAtEndOfTurn(limits: WaitLimits, request: RequestTimestamps): SharedCall {
    const response = endOfTurn(this.#clock).then(() => {
      this.#unsentCallsBySignal.delete(limits.signal)
      return request(call.count)
    })
    const call: SharedCall = { limits, count: 0n, response }
    return call
  }
}

function canJoin(call: SharedCall, count: bigint, { remainingMs }: WaitLimits): boolean {
  const hasSimilarDeadline = 1 - call.limits.remainingMs / remainingMs <= DEADLINE_TOLERANCE
  return call.limits.remainingMs <= remainingMs && hasSimilarDeadline && call.count + count <= MAX_TIMESTAMPS_PER_CALL
}
