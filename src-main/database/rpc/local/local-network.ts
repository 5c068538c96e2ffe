import {
  create,
  toBinary,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { memoize, getOrInsert } from '#base/collections'
import type { Clock } from '#base/env'
import { PauseGate } from '#base/env/time/pause-gate'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import { DirectedLink, type LinkFaults } from '../directed-link'
import { DEFAULT_CALL_TIMEOUT_MS, DEFAULT_MAX_MESSAGE_BYTES, methodName, nodeUnavailable } from '../errors/call-errors'
import { decodeMessage } from '../messages/decode-message'
import type { CallOptions, RpcChannel, RpcChannels } from '../rpc-channel'
import type { RpcTransport } from '../rpc-transport'
import type { ServiceRegistry } from '../service-registry'
import { checkTraceId } from '../trace-id'
import { LocalCall } from './local-call'
import type { LocalMessage } from './local-message'
import { LocalServer } from './local-server'
import { openLocalStream } from './local-stream'

export interface LocalNetworkOptions {
  /** The timeout of calls that set none. Default 30 s. */
  readonly timeoutMs?: number
  /** The maximum size of a request or response. Default 64 MiB. */
  readonly maxMessageBytes?: number
  /** Returns the latency of a message in ms, which is added to the delay of its link. Default 0. */
  readonly travelMs?: (message: LocalMessage) => number
}

/**
 * Connects nodes of one process without sockets. Encodes and decodes all messages, as a real connection does. Every
 * message takes at least one timer of the clock.
 */
export class LocalNetwork {
  readonly clock: Clock
  readonly timeoutMs: number
  readonly maxMessageBytes: number
  /** Called when a message is sent. */
  onMessage: ((message: LocalMessage) => void) | undefined
  /** Called when the handler of a running node fails, also with errors that are part of the protocol. */
  onHandlerError: ((error: SandboxError, method: string, address: string) => void) | undefined
  readonly #travelMs: (message: LocalMessage) => number
  #servers = new Map<string, LocalServer>()
  readonly #links: DirectedLink[] = []
  readonly #linksFrom = memoize((_from: string) =>
    memoize((_to: string) => {
      const link = new DirectedLink()
      this.#links.push(link)
      return link
    }),
  )
  #messageCount = 0

  constructor(clock: Clock, options: LocalNetworkOptions = {}) {
    this.clock = clock
    this.timeoutMs = options.timeoutMs ?? DEFAULT_CALL_TIMEOUT_MS
    this.maxMessageBytes = options.maxMessageBytes ?? DEFAULT_MAX_MESSAGE_BYTES
    this.#travelMs = options.travelMs ?? (() => 0)
  }

  /** The number of messages sent since the start. */
  get messageCount(): number {
    return this.#messageCount
  }

  /** The number of handlers on all nodes that have not answered yet. */
  get callsInProgress(): number {
    return [...this.#servers.values()].reduce((sum, server) => sum + server.callsInProgress, 0)
  }

  /** Returns a network that reaches the same nodes, but has another clock and links of its own. */
  withClock(clock: Clock): LocalNetwork {
    const network = new LocalNetwork(clock)
    network.#servers = this.#servers
    return network
  }

  /**
   * Starts serving the services of a registry at an address.
   * @throws SandboxError NETWORK_ADDRESS_IN_USE
   */
  serve(address: string, registry: ServiceRegistry, gate = new PauseGate()): LocalServer {
    if (this.#servers.has(address)) {
      throw new SandboxError('NETWORK_ADDRESS_IN_USE', text('diskErrors.addressTaken', { address }), {
        details: { address },
      })
    }
    const server = new LocalServer({ address, registry, gate, clock: this.clock }, () => {
      this.#servers.delete(address)
    })
    this.#servers.set(address, server)
    return server
  }

  /** Creates channels whose calls come from `caller`, as links see it. Nodes pass their own address. */
  channels(caller: string, maxMessageBytes = this.maxMessageBytes): RpcChannels {
    return new LocalChannels(this, caller, maxMessageBytes)
  }

  /** Creates the transport for the node whose address is `caller`. */
  transport(caller: string): RpcTransport {
    return {
      serve: ({ host = '127.0.0.1', port, registry, gate }) =>
        Promise.resolve(this.serve(formatHostPort({ host, port }), registry, gate)),
      createChannels: ({ maxMessageBytes }) => this.channels(caller, maxMessageBytes),
      openStream: (address, method) => openLocalStream(this, caller, address, method),
    }
  }

  /**
   * Disconnects, reconnects or delays one direction between two addresses.
   * @throws SandboxError INVALID_ARGUMENT
   */
  setLink(from: string, to: string, faults: Partial<LinkFaults>): void {
    this.link(from, to).change(faults)
  }

  /** Reconnects all links, and removes their delays. */
  reconnectAll(): void {
    for (const link of this.#links) link.change({ isCut: false, delayMs: 0 })
  }

  /** Counts and reports a sent message. Returns its latency in ms, without the delay of its link. */
  send(message: LocalMessage): number {
    this.#messageCount += 1
    this.onMessage?.(message)
    return this.#travelMs(message)
  }

  /** Returns the link from one address to another, and creates it on first use. */
  link(from: string, to: string): DirectedLink {
    return this.#linksFrom(from)(to)
  }

  findServer(address: string): LocalServer | undefined {
    return this.#servers.get(address)
  }
}

class LocalChannels implements RpcChannels {
  readonly #network: LocalNetwork
  readonly #caller: string
  readonly maxMessageBytes: number
  readonly #channels = new Map<string, LocalChannel>()
  #isClosed = false

  constructor(network: LocalNetwork, caller: string, maxMessageBytes: number) {
    this.#network = network
    this.#caller = caller
    this.maxMessageBytes = maxMessageBytes
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  to(address: string): RpcChannel {
    return getOrInsert(this.#channels, address, () => new LocalChannel(this.#network, this, this.#caller, address))
  }

  close(): Promise<void> {
    this.#isClosed = true
    for (const channel of this.#channels.values()) channel.terminateCalls()
    return Promise.resolve()
  }
}

class LocalChannel implements RpcChannel {
  readonly address: string
  readonly #network: LocalNetwork
  readonly #owner: LocalChannels
  readonly #caller: string
  readonly #requestLink: DirectedLink
  readonly #responseLink: DirectedLink
  readonly #calls = new Set<LocalCall>()

  constructor(network: LocalNetwork, owner: LocalChannels, caller: string, address: string) {
    this.#network = network
    this.#owner = owner
    this.#caller = caller
    this.address = address
    this.#requestLink = network.link(caller, address)
    this.#responseLink = network.link(address, caller)
  }

  unary<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions = {},
  ): Promise<MessageShape<Output>> {
    return new Promise((resolve, reject) => {
      const fullMethodName = methodName(method)
      if (this.#owner.isClosed) {
        reject(nodeUnavailable(this.address, fullMethodName, false, text('requestErrors.channelsAreClosed')))
        return
      }
      const { timeoutMs = this.#network.timeoutMs, untimed = false, traceId, expiresAtMs, signal } = options
      if (traceId !== undefined) checkTraceId(traceId)
      const network = this.#network
      const call = new LocalCall({
        clock: network.clock,
        caller: this.#caller,
        address: this.address,
        method: fullMethodName,
        request: toBinary(method.input, create(method.input, request)),
        timeoutMs: untimed ? Infinity : timeoutMs,
        traceId,
        cluster: options.cluster,
        causes: options.events?.causes(),
        expiresAtMs,
        leaderWaitMs: options.leaderWaitMs,
        signal,
        maxMessageBytes: this.#owner.maxMessageBytes,
        send: (message) => network.send(message),
        requestLink: this.#requestLink,
        responseLink: this.#responseLink,
        findServer: () => network.findServer(this.address),
        onHandlerError: (error) => network.onHandlerError?.(error, fullMethodName, this.address),
        onSettled: (error, response) => {
          this.#calls.delete(call)
          try {
            if (response === undefined)
              throw error ?? nodeUnavailable(this.address, fullMethodName, true, text('requestErrors.withoutResponse'))
            options.events?.observe(call.responseCauses ?? [])
            resolve(decodeMessage(method.output, response, options))
          } catch (thrown) {
            reject(SandboxError.from(thrown))
          }
        },
      })
      this.#calls.add(call)
      call.start()
    })
  }

  terminateCalls(): void {
    for (const call of [...this.#calls]) call.terminate(text('requestErrors.channelsWereClosed'))
  }
}
