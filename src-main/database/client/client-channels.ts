import type { DescMessage, DescMethodUnary, DescService, MessageInitShape, MessageShape } from '@bufbuild/protobuf'
import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import { parseVia } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import type { ClusterRole } from '#proto/dingodb/common_pb'
import { DebugService } from '#proto/dingodb/debug_pb'
import type { TsoResponse } from '#proto/dingodb/meta_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import type { AddressMap } from '../rpc/address-map'
import { fatalReasonOf } from '../rpc/fatal-requests'
import { lastTimestampOf } from '../rpc/messages/timestamps'
import { needsNodeRole } from '../rpc/reading-methods'
import { guardRequest, mayWrite } from '../rpc/request-guard'
import type { CallOptions, RpcChannel, RpcChannels } from '../rpc/rpc-channel'
import { needsCoordinatorsError } from './common/coordinator-outage'

/** A call that a client has begun. */
export interface SentCall {
  /** The `host:port` that the node announces. */
  readonly address: string
  readonly method: Pick<DescMethodUnary, 'name'>
  readonly request: object
  readonly response: Promise<unknown>
}

/**
 * Calls nodes by the addresses that they announce, and refuses changes while the client is read-only. Every call of a
 * client passes here, and fails with INVALID_ARGUMENT if it can crash a DingoDB node. Closing it ends the retries of running
 * operations.
 */
export class ClientChannels implements RpcChannels {
  /**
   * Whether requests that could change or harm the cluster fail with CLIENT_READ_ONLY. A change applies from the next
   * call. A client that started read-only always refuses harmful reads.
   */
  isReadOnly: boolean
  /** The advice of CLIENT_READ_ONLY, for callers that have their own way to allow changes. */
  howToAllowChanges: string | undefined
  /** Set while the client reads from the stores alone. Changes then fail with CLIENT_NEEDS_COORDINATORS. */
  storesAlone: { reachableAddress(announced: string): string } | undefined
  /** The safe points that stores have named, by region id. A read just above one is allowed without a current timestamp. */
  readonly safePoints = new Map<number, bigint>()
  readonly #calls = new Emitter<SentCall>()
  /** Fires when a call begins. */
  readonly onCall = this.#calls.event
  readonly #channels: RpcChannels
  readonly #addressMap: Pick<AddressMap, 'resolve'>
  /** Whether harmful reads are refused. A client that starts read-only talks to a remote cluster, which some reads would harm. */
  readonly #isGuarded: boolean
  /** The newest timestamp that the coordinators have reported. */
  #currentTimestamp = 0n
  #isClosed = false

  constructor(channels: RpcChannels, addressMap: Pick<AddressMap, 'resolve'>, isReadOnly: boolean) {
    this.#channels = channels
    this.#addressMap = addressMap
    this.isReadOnly = isReadOnly
    this.#isGuarded = isReadOnly
  }

  /** Returns the channel to the node that announces this `host:port`. */
  to(address: string): RpcChannel {
    if (this.#isClosed) throw new SandboxError('CLIENT_CLOSED', text('requestErrors.clientClosed'))
    return {
      address,
      unary: (method, request, options) => {
        const reason = fatalReasonOf(method, request)
        if (reason !== undefined) {
          const message = text('requestErrors.notSent', { method: method.name, reason })
          return Promise.reject(new SandboxError('INVALID_ARGUMENT', message))
        }
        if (this.storesAlone !== undefined && mayWrite(`${method.parent.typeName}.${method.name}`, request))
          return Promise.reject(needsCoordinatorsError())
        const response =
          this.isReadOnly || this.#isGuarded || canCrashNodes(method.parent)
            ? this.#callGuarded(address, method, request, options)
            : this.#callUnguarded(address, method, request, options)
        if (this.#calls.hasListeners) this.#calls.fire({ address, method, request, response })
        return response
      },
    }
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#channels.close()
  }

  #callUnguarded<Input extends DescMessage, Output extends DescMessage>(
    address: string,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions | undefined,
  ): Promise<MessageShape<Output>> {
    const reachableAddress = this.#addressMap.resolve(this.storesAlone?.reachableAddress(address) ?? address)
    if (reachableAddress === address) return this.#channels.to(address).unary(method, request, options)
    const call = async () => {
      const channel = this.#channels.to(await reachableAddress)
      try {
        return await channel.unary(method, request, { ...options, announcedAddress: address })
      } catch (thrown) {
        throw withAnnouncedAddress(thrown, address, parseVia(channel.address).target)
      }
    }
    return call()
  }

  /** Sends a call if `guardRequest` allows it, and remembers the newest timestamp for later checks. */
  async #callGuarded<Input extends DescMessage, Output extends DescMessage>(
    address: string,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions = {},
  ): Promise<MessageShape<Output>> {
    const fullName = `${method.parent.typeName}.${method.name}`
    const decision = guardRequest(fullName, request, {
      mayChange: !this.isReadOnly,
      howToAllowChanges: this.howToAllowChanges,
      isRequested: options.isRequested,
      currentTimestamp: this.#currentTimestamp,
      safePoints: this.safePoints,
      nodeRole: needsNodeRole(fullName) ? await this.#fetchRole(address, options) : undefined,
    })
    if (!decision.isAllowed) {
      throw new SandboxError('CLIENT_READ_ONLY', decision.reason, { details: { method: fullName } })
    }
    const response = await this.#callUnguarded(address, method, decision.request, options)
    if (fullName === 'dingodb.pb.meta.MetaService.TsoService') {
      const timestamp = lastTimestampOf(response as unknown as TsoResponse)
      if (timestamp > this.#currentTimestamp) this.#currentTimestamp = timestamp
    }
    return response
  }

  /** Asks a node for its role. The answer is not cached: after a restart, another kind of node can have the address. */
  async #fetchRole(address: string, { timeoutMs, signal }: CallOptions): Promise<ClusterRole | undefined> {
    const { nodeInfo } = await this.#callUnguarded(address, NodeService.method.getNodeInfo, {}, { timeoutMs, signal })
    return nodeInfo?.role
  }
}

/** Whether several kinds of nodes offer the service, and some of its calls crash a node of the wrong kind. */
const canCrashNodes = (service: DescService): boolean => service === NodeService || service === DebugService

/** Adds a node's announced address to an error, which so far names only the address that was called. */
function withAnnouncedAddress(thrown: unknown, announced: string, calledAddress: string): SandboxError {
  const { code, fullText, details } = SandboxError.from(thrown)
  const addressNote = text('requestErrors.otherAddress', { address: calledAddress, node: text.node(announced) })
  return new SandboxError(code, calledAddress === announced ? fullText : [fullText, addressNote], {
    details: { ...details, announced },
    cause: thrown,
  })
}
