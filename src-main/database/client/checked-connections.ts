import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { NodeService } from '#proto/dingodb/node_pb'
import type { Store } from '../model/store'
import { callCancelled, DEFAULT_CALL_TIMEOUT_MS, methodName, nodeUnavailable } from '../rpc/errors/call-errors'
import { isSameStore, nodeIdentityOf } from '../rpc/messages/node-identity'
import { mayWrite } from '../rpc/request-guard'
import type { CallOptions, RpcChannels } from '../rpc/rpc-channel'
import { formatLocation } from './regions/region-route'

/** The two addresses of a remote node, which differ behind a tunnel or an address rule. */
export interface NodeEndpoint {
  /** The address at which the node is reached, as `host:port`. */
  readonly address: string
  /** The address that the node announces, as `host:port`. */
  readonly announced: string
}

export interface CheckedConnectionsParts {
  readonly clock: Clock
  /** Returns channels that do not reconnect. */
  readonly open: (node: NodeEndpoint) => RpcChannels
  /**
   * Asks the coordinators for their stores, and throws CLUSTER_NOT_THE_SAME if the fingerprint has changed. It must use these
   * channels, because older ones can still lead to the cluster that was here before. It returns undefined if the node's
   * answer has already proved its cluster.
   */
  readonly readStores: (channels: RpcChannels) => Promise<readonly Store[] | undefined>
  /** The time within which a node must say who it is. */
  readonly timeoutMs: number
}

/** Whether a call may change the cluster. */
export const isChange = (method: DescMethodUnary, request: object): boolean =>
  mayWrite(`${method.parent.typeName}.${method.name}`, request)

/** Whether a method addresses the rows of a region. Reading those of another cluster would mix two tables in one result. */
export const usesRows = ({ input }: DescMethodUnary): boolean =>
  input.field['context']?.message?.typeName === 'dingodb.pb.store.Context'

/**
 * Calls nodes only over connections that were checked to lead to them. A forwarded port, a tunnel or a name can lead to
 * another cluster at any time, so every new connection is checked before its first call.
 */
export class CheckedConnections {
  readonly #parts: CheckedConnectionsParts
  /** The channels to each node, by the address that it announces. */
  readonly #channelsByAddress = new Map<string, Promise<RpcChannels>>()

  readonly #checked = new WeakSet<Promise<RpcChannels>>()
  /** All open channels, including those that are still being checked. */
  readonly #openChannels = new Set<RpcChannels>()

  constructor(parts: CheckedConnectionsParts) {
    this.#parts = parts
  }

  /**
   * Calls a node over its checked connection. If an existing connection was lost before the request was sent, it
   * retries on a new one.
   * @throws the errors of RpcChannel; SandboxError CLUSTER_NOT_THE_SAME, NODE_NOT_THE_SAME
   */
  async call<Input extends DescMessage, Output extends DescMessage>(
    node: NodeEndpoint,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions | undefined,
  ): Promise<MessageShape<Output>> {
    const { announced, address } = node
    const existingChannels = this.#channelsByAddress.get(announced)
    const channels = existingChannels ?? this.#openAndCheck(node)
    this.#channelsByAddress.set(announced, channels)
    if (!this.#checked.has(channels)) await this.#awaitCheck(channels, address, method, options)
    const checkedChannels = await channels
    this.#checked.add(channels)
    try {
      return await checkedChannels.to(address).unary(method, request, options)
    } catch (thrown) {
      const isLostBeforeSending = SandboxError.is(thrown, 'RPC_UNAVAILABLE') && thrown.details['sent'] === false
      if (isLostBeforeSending && this.#channelsByAddress.get(announced) === channels) {
        this.#channelsByAddress.delete(announced)
        void this.#closeChannels(checkedChannels)
      }
      if (isLostBeforeSending && existingChannels !== undefined) return this.call(node, method, request, options)
      throw thrown
    }
  }

  async close(): Promise<void> {
    this.#channelsByAddress.clear()
    await Promise.all([...this.#openChannels].map((channels) => this.#closeChannels(channels)))
  }

  #closeChannels(channels: RpcChannels): Promise<void> {
    this.#openChannels.delete(channels)
    return channels.close()
  }

  /** Waits until a check has ended in any way, but no longer than the call may take. */
  async #awaitCheck(
    check: Promise<unknown>,
    address: string,
    method: DescMethodUnary,
    { timeoutMs = DEFAULT_CALL_TIMEOUT_MS, signal }: CallOptions = {},
  ): Promise<void> {
    const wait = new LinkedAbortController(signal)
    const hasEnded = await endsWithin(
      this.#parts.clock,
      timeoutMs,
      Promise.race([Promise.allSettled([check]), untilAborted(wait.signal)]),
    )
    wait.unlink()
    if (signal?.aborted === true) throw callCancelled(address, methodName(method))
    if (!hasEnded) throw nodeUnavailable(address, methodName(method), false, text('requestErrors.notIdentified'))
  }

  async #openAndCheck(node: NodeEndpoint): Promise<RpcChannels> {
    const channels = this.#parts.open(node)
    this.#openChannels.add(channels)
    try {
      await this.#check(node, channels)
      return channels
    } catch (thrown) {
      if (this.#openChannels.has(channels)) this.#channelsByAddress.delete(node.announced)
      await this.#closeChannels(channels)
      throw thrown
    }
  }

  async #check({ address, announced }: NodeEndpoint, channels: RpcChannels): Promise<void> {
    const { readStores, timeoutMs } = this.#parts
    const method = NodeService.method.getNodeInfo
    // The waiting calls have not been sent, even if those of the check were.
    const notSent = (reason: Text, cause: unknown) => nodeUnavailable(address, methodName(method), false, reason, cause)
    const response = await channels
      .to(address)
      .unary(method, {}, { timeoutMs })
      .catch((thrown: unknown) => {
        const { code, fullText, details } = SandboxError.from(thrown)
        if (code !== 'RPC_UNAVAILABLE' && code !== 'RPC_DEADLINE_EXCEEDED') throw thrown
        throw new SandboxError('RPC_UNAVAILABLE', fullText, { details: { ...details, sent: false }, cause: thrown })
      })
    const stores = await readStores(channels).catch((thrown: unknown) => {
      throw SandboxError.is(thrown, 'CLUSTER_NOT_THE_SAME')
        ? thrown
        : notSent(text('requestErrors.clusterSilent'), thrown)
    })
    if (stores === undefined) return
    const node = nodeIdentityOf(response)
    // A node that is still starting does not say who it is.
    if (node === undefined) throw notSent(text('requestErrors.notIdentified'), undefined)
    const listed = stores.filter(({ serverLocation }) => formatLocation(serverLocation) === announced)
    // A region can name its stores by other host names than the list of stores does.
    const candidates = listed.length > 0 ? listed : stores
    const isCoordinator = listed.length === 0 && node.role === 'COORDINATOR'
    if (!isCoordinator && !candidates.some((store) => isSameStore(store, node))) throw wrongNodeError(announced)
  }
}

/** Creates the NODE_NOT_THE_SAME error for the `host:port` that the expected node announces. */
export function wrongNodeError(address: string): SandboxError {
  return new SandboxError('NODE_NOT_THE_SAME', text('requestErrors.otherNode', { address }), {
    advice: text('requestErrors.otherNodeAdvice'),
    details: { address },
  })
}
