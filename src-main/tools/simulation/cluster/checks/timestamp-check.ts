import { fromBinary } from '@bufbuild/protobuf'
import { LOGICAL_BITS } from '#database/model/keys/timestamp'
import { methodName } from '#database/rpc/errors/call-errors'
import type { LocalMessage } from '#database/rpc/local/local-message'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { MetaService, TsoResponseSchema } from '#proto/dingodb/meta_pb'
import type { CheckName } from '#tools/simulation/common/rules'

const TSO_METHOD = methodName(MetaService.method.tsoService)

/** The timestamps from `first` to `last`, both included. */
interface TimestampRange {
  readonly first: bigint
  readonly last: bigint
}

/** Checks that the TSO's timestamps are unique, and greater than all that it had returned when they were requested. */
export class TimestampCheck {
  readonly #report: (check: CheckName, message: Text) => void
  readonly #onReturned: ((address: string, last: bigint) => void) | undefined
  /** The timestamps that were returned, in ascending order. */
  readonly #returnedRanges: TimestampRange[] = []
  /** The newest timestamp at the time of each request. */
  readonly #newestTsByCall = new WeakMap<object, bigint>()

  constructor(report: (check: CheckName, message: Text) => void, onReturned?: (address: string, last: bigint) => void) {
    this.#onReturned = onReturned
    this.#report = report
  }

  readonly onMessage = ({ method, from, bytes, isResponse = false, call = {} }: LocalMessage): void => {
    if (method !== TSO_METHOD) return
    if (!isResponse) {
      this.#newestTsByCall.set(call, this.#returnedRanges.at(-1)?.last ?? 0n)
      return
    }
    const newestTsAtRequest = this.#newestTsByCall.get(call)
    const { startTimestamp, count } = fromBinary(TsoResponseSchema, bytes)
    // A query for the time allocates no timestamps.
    if (startTimestamp === undefined || count === 0n) return
    const first = (startTimestamp.physical << LOGICAL_BITS) + startTimestamp.logical
    const last = first + count - 1n
    this.#onReturned?.(from, last)
    const precedingIndex = this.#returnedRanges.findLastIndex((range) => range.first <= last)
    const isDuplicate = (this.#returnedRanges[precedingIndex]?.last ?? -1n) >= first
    if (isDuplicate || (newestTsAtRequest !== undefined && first <= newestTsAtRequest)) {
      const used = String(isDuplicate ? first : newestTsAtRequest)
      this.#report(
        'timestamps-grow',
        text('violations.usedTimestamp', { address: text.node(from), timestamp: String(first), used }),
      )
    }
    this.#returnedRanges.splice(precedingIndex + 1, 0, { first, last })
  }
}
