import type { DescMethodUnary } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { deadlineExceeded, methodName, nodeUnavailable } from '#database/rpc/errors/call-errors'
import { responseError, type FallibleResponse } from '#database/rpc/errors/response-error'
import { wrapChannels, type CallOptions, type RpcChannel, type RpcChannels } from '#database/rpc/rpc-channel'

/** The methods that read or write rows for a call of the library. The others find leaders, or clean up. */
const ROW_METHODS = /^(Kv(?!ScanRelease)\w+|Txn(Get|BatchGet|Scan|Prewrite|Commit))$/
/** The methods with which a client commits its own transaction, and keeps its locks. */
const COMMIT_METHODS = /^Txn(Prewrite|Commit|HeartBeat)$/
const READ_METHODS = /Get|Scan/

/** The fields in which those methods have their keys, and those that say whether a request can commit a transaction. */
interface RowRequest {
  readonly key?: Uint8Array
  readonly keys?: readonly Uint8Array[]
  readonly kv?: { readonly key?: Uint8Array }
  readonly kvs?: ReadonlyArray<{ readonly key?: Uint8Array }>
  readonly mutations?: ReadonlyArray<{ readonly key?: Uint8Array }>
  readonly startTs?: bigint
  readonly tryOnePc?: boolean
  readonly useAsyncCommit?: boolean
}

/**
 * A fault of a message: it is `lost`, or waits for a number of ms. `cut-off` loses it, and if it can commit a transaction,
 * also the later requests of that transaction. Otherwise the client would repeat it, and always learn the outcome.
 */
export type Fate = 'lost' | 'cut-off' | number

/** A request for rows that is about to leave, or a successful answer that the client is about to read. */
export interface GatedMessage {
  readonly moment: 'request' | 'answer'
  /** The `host:port` of the store. */
  readonly address: string
  /** The name of the method, such as `KvPut`. */
  readonly method: string
  readonly isRead: boolean
  /** The first key, as the store has it. A scan has none. */
  readonly key: Uint8Array | undefined
  /** The start timestamp of the transaction that this request can commit, if there is one. */
  readonly commits: bigint | undefined
  /** The time that the request had left when it was made. */
  readonly timeoutMs: number | undefined
  fate?: Fate
  /** Called when the fault is over, and the client learns the outcome. */
  onPassed?: () => void
}

/** Holds each message between a client and the stores for an instant, so that a fault can hit exactly this message. */
export class CallGates {
  /** Called for each message that begins to wait. While this is undefined, messages do not wait. */
  onMessage: ((message: GatedMessage) => void) | undefined
  readonly #clock: Clock
  readonly #waiting: GatedMessage[] = []
  /** The start timestamps of the transactions that are cut off. Their locks expire, so others can continue. */
  readonly #cutOff = new Set<bigint | undefined>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Gives a fate to the newest message of this kind that waits, and returns that message. */
  hit(address: string, moment: GatedMessage['moment'], fate: Fate): GatedMessage | undefined {
    const message = this.#waiting.findLast((each) => each.address === address && each.moment === moment)
    if (message === undefined || message.fate !== undefined) return undefined
    return Object.assign(message, { fate })
  }

  wrap(channels: RpcChannels): RpcChannels {
    return wrapChannels(channels, (channel) => async (method, request, options = {}) => {
      if (COMMIT_METHODS.test(method.name) && this.#cutOff.has((request as RowRequest).startTs))
        throw lostError(channel.address, method)
      if (this.onMessage === undefined || !ROW_METHODS.test(method.name)) return channel.unary(method, request, options)
      const { timeoutMs } = options
      const response = this.#pass(channel, method, request as RowRequest, options, () =>
        channel.unary(method, request, options),
      )
      // A delayed request still arrives after its caller has given up.
      if (timeoutMs === undefined || (await endsWithin(this.#clock, timeoutMs, response))) return response
      throw deadlineExceeded(channel.address, methodName(method), timeoutMs)
    })
  }

  async #pass<Response>(
    { address }: RpcChannel,
    method: DescMethodUnary,
    request: RowRequest,
    { signal, timeoutMs }: CallOptions,
    send: () => Promise<Response>,
  ): Promise<Response> {
    const canCommit = request.tryOnePc === true || request.useAsyncCommit === true
    const common = {
      address,
      timeoutMs,
      method: method.name,
      isRead: READ_METHODS.test(method.name),
      key: request.key ?? request.keys?.[0] ?? (request.kv ?? request.kvs?.[0] ?? request.mutations?.[0])?.key,
      commits: canCommit ? request.startTs : undefined,
    }
    await this.#hold({ ...common, moment: 'request' }, signal)
    const response = await send()
    if (responseError(response as FallibleResponse) !== undefined) return response
    const answer: GatedMessage = { ...common, moment: 'answer' }
    await this.#hold(answer, signal)
    if (typeof answer.fate !== 'string') return response
    if (answer.fate === 'cut-off' && common.commits !== undefined) this.#cutOff.add(common.commits)
    throw lostError(address, method)
  }

  async #hold(message: GatedMessage, signal: AbortSignal | undefined): Promise<void> {
    this.#waiting.push(message)
    this.onMessage?.(message)
    await this.#clock.sleep(0)
    this.#waiting.splice(this.#waiting.indexOf(message), 1)
    try {
      if (typeof message.fate === 'number') await this.#clock.sleep(message.fate, signal)
    } finally {
      message.onPassed?.()
    }
  }
}

const lostError = (address: string, method: DescMethodUnary) =>
  nodeUnavailable(address, methodName(method), true, 'ECONNRESET')
