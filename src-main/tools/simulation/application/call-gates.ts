import type { DescMethodUnary } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { deadlineExceeded, methodName, nodeUnavailable } from '#database/rpc/errors/call-errors'
import { responseError, type FallibleResponse } from '#database/rpc/errors/response-error'
import { wrapChannels, type CallOptions, type RpcChannel, type RpcChannels } from '#database/rpc/rpc-channel'

/** The methods that read or write rows for a call of the library. The others find leaders, or clean up. */
const ROW_METHODS = /^(Kv(?!ScanRelease)\w+|Txn(Get|BatchGet|Scan|Prewrite|Commit))$/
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
  /** A fault: the message is lost, or waits for a number of ms. */
  fate?: 'lost' | number
  /** Called when the fault is over, and the client learns the outcome. */
  onPassed?: () => void
}

/** Holds each message between a client and the stores for an instant, so that a fault can hit exactly this message. */
export class CallGates {
  /** Called for each message that begins to wait. While this is undefined, messages do not wait. */
  onMessage: ((message: GatedMessage) => void) | undefined
  readonly #clock: Clock
  readonly #waiting: GatedMessage[] = []
  /** The transactions whose commit has lost its answer. The client repeats it, so all later answers are lost, too. */
  readonly #silenced = new Set<bigint>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Gives a fate to the newest message of this kind that waits, and returns that message. */
  hit(address: string, moment: GatedMessage['moment'], fate: 'lost' | number): GatedMessage | undefined {
    const message = this.#waiting.findLast((each) => each.address === address && each.moment === moment)
    if (message === undefined || message.fate !== undefined) return undefined
    return Object.assign(message, { fate })
  }

  wrap(channels: RpcChannels): RpcChannels {
    return wrapChannels(channels, (channel) => async (method, request, options = {}) => {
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
    const canCommit = method.name === 'TxnCommit' || request.tryOnePc === true || request.useAsyncCommit === true
    const common = {
      address,
      timeoutMs,
      method: method.name,
      isRead: READ_METHODS.test(method.name),
      key: request.key ?? request.keys?.[0] ?? (request.kv ?? request.kvs?.[0] ?? request.mutations?.[0])?.key,
      commits: canCommit ? request.startTs : undefined,
    }
    const lostError = () => nodeUnavailable(address, methodName(method), true, 'ECONNRESET')
    await this.#hold({ ...common, moment: 'request' }, signal)
    const response = await send()
    if (responseError(response as FallibleResponse) !== undefined) return response
    if (common.commits !== undefined && this.#silenced.has(common.commits)) throw lostError()
    const answer: GatedMessage = { ...common, moment: 'answer' }
    await this.#hold(answer, signal)
    if (answer.fate !== 'lost') return response
    if (common.commits !== undefined) this.#silenced.add(common.commits)
    throw lostError()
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
