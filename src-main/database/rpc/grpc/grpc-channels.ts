import {
  create,
  toBinary,
  type DescMessage,
  type DescMethodUnary,
  type Message,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { connectivityState, status, type ClientOptions, type ClientUnaryCall } from '@grpc/grpc-js'
import { noBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { parseVia } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import { CAUSES_HEADER, readCauses } from '../causes'
import { CLUSTER_HEADER, NO_CLUSTER, readClusterTag } from '../cluster-identity'
import {
  callCancelled,
  deadlineExceeded,
  DEFAULT_CALL_TIMEOUT_MS,
  DEFAULT_MAX_MESSAGE_BYTES,
  messageTooLarge,
  methodName,
  nodeUnavailable,
} from '../errors/call-errors'
import { callRefused } from '../errors/grpc-status'
import { decodeInSlices, SLICE_BYTES } from '../messages/decode-in-slices'
import { decodeMessage } from '../messages/decode-message'
import { needsSecret } from '../node-access'
import type { CallOptions, RpcChannel, RpcChannels } from '../rpc-channel'
import type { ChannelOptions } from '../rpc-transport'
import { asBuffer, asBytes } from './byte-view'
import { toCallError } from './call-failure'
import { callMetadata } from './call-metadata'
import { checkAddress } from './check-address'
import { ConnectionLimit, type LimitedChannel } from './connection-limit'
import { connectionOptions } from './connection-options'
import { NodeClient } from './node-client'

const connectionLimit = new ConnectionLimit()

/** Calls nodes over gRPC without TLS, with one connection per address. Calls wait while the thread is at its connection limit. */
export class GrpcChannels implements RpcChannels {
  readonly #options: ChannelOptions
  /** Only channels that have or await a connection are kept, because a cluster can announce new addresses forever. */
  readonly #channels = new Map<string, GrpcChannel>()
  #isClosed = false

  constructor(options: ChannelOptions) {
    this.#options = options
  }

  /** The number of channels in memory. */
  get size(): number {
    return this.#channels.size
  }

  /**
   * Returns the channel to a node. It connects at its first call.
   * @throws SandboxError INVALID_ARGUMENT if the address is not `host:port`
   */
  to(address: string): RpcChannel {
    const existingChannel = this.#channels.get(address)
    if (existingChannel === undefined) checkAddress(address)
    const { secrets } = this.#options.env
    return {
      address: existingChannel?.address ?? parseVia(address).target,
      unary: (method, request, options = {}) => {
        const call = (secret?: string) => this.#getOrCreateChannel(address).call(method, request, options, secret)
        // The secret is looked up by the dialed address, not the announced one: a remote node can announce any address.
        return secrets !== undefined && needsSecret(method) ? secrets.find(address).then(call) : call()
      },
    }
  }

  #getOrCreateChannel(address: string): GrpcChannel {
    let channel = this.#channels.get(address)
    if (channel === undefined) {
      channel = new GrpcChannel(address, this.#options, () => this.#channels.delete(address))
      if (this.#isClosed) channel.close()
      else this.#channels.set(address, channel)
    }
    return channel
  }

  close(): Promise<void> {
    this.#isClosed = true
    for (const channel of this.#channels.values()) channel.close()
    connectionLimit.wakeWaiters()
    return Promise.resolve()
  }
}

/** The connection to one address. It is opened on demand, and may be evicted while it is idle. */
class GrpcChannel implements LimitedChannel {
  readonly address: string
  /** The address to dial, including the proxy if there is one. */
  readonly #dialAddress: string
  readonly #clock: Clock
  readonly #onUnused: () => void
  readonly #timeoutMs: number
  readonly #maxMessageBytes: number
  readonly #clientOptions: ClientOptions
  readonly #shouldReconnect: boolean
  readonly #callsInFlight = new Set<ClientUnaryCall>()
  /** A function for each call that waits for a connection, which fails that call when the channel closes. */
  readonly #waiters = new Set<() => void>()
  /** The gRPC client, created when a call first needs a connection. */
  #client: NodeClient | undefined
  #isClosed = false
  #isPermanentlyDisconnected = false

  /** Creates an unconnected channel. It calls `onUnused` once it has no state left and can be discarded. */
  constructor(address: string, options: ChannelOptions, onUnused: () => void) {
    const { env, timeoutMs = DEFAULT_CALL_TIMEOUT_MS, maxMessageBytes = DEFAULT_MAX_MESSAGE_BYTES } = options
    this.address = parseVia(address).target
    this.#dialAddress = address
    this.#clock = env.clock
    this.#onUnused = onUnused
    this.#timeoutMs = timeoutMs
    this.#maxMessageBytes = maxMessageBytes
    this.#clientOptions = connectionOptions(maxMessageBytes, options)
    this.#shouldReconnect = options.reconnects ?? true
  }

  get isIdle(): boolean {
    return this.#callsInFlight.size === 0
  }

  call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions,
    secret?: string,
  ): Promise<MessageShape<Output>> {
    return new Promise((resolve, reject) => {
      const { timeoutMs = this.#timeoutMs, untimed = false, signal, events, cluster } = options
      const { traceId, expiresAtMs, leaderWaitMs } = options
      const rpcName = methodName(method)
      const requestBytes = toBinary(method.input, create(method.input, request))
      if (this.#isClosed) throw nodeUnavailable(this.address, rpcName, false, text('requestErrors.channelsAreClosed'))
      if (this.#isPermanentlyDisconnected)
        throw nodeUnavailable(this.address, rpcName, false, text('requestErrors.connectionLost'))
      if (signal?.aborted === true) throw callCancelled(this.address, rpcName)
      if (requestBytes.length > this.#maxMessageBytes) {
        throw messageTooLarge('request', rpcName, requestBytes.length, this.#maxMessageBytes)
      }
      const deadline = untimed ? Infinity : this.#clock.wallTimeMs() + timeoutMs
      const send = (): void => {
        if (options.isNodeBack === true) this.#resetBackoff()
        this.#client ??= this.#createClient()
        const call = this.#client.makeUnaryRequest(
          `/${rpcName}`,
          asBuffer,
          asBytes,
          requestBytes,
          callMetadata({
            clusterTag: cluster?.sent,
            traceId,
            expiresAtMs,
            leaderWaitMs,
            secret,
            causes: events?.causes(),
          }),
          { deadline },
          (error, response) => {
            this.#callsInFlight.delete(call)
            if (error === null) connectionLimit.markResponsive(this)
            if (this.isIdle) connectionLimit.markIdle(this)
            signal?.removeEventListener('abort', onAbort)
            if (error === null) {
              this.#decodeResponse(method, response ?? noBytes, options, resolve, reject)
            } else if (this.#isClosed) {
              reject(nodeUnavailable(this.address, rpcName, true, text('requestErrors.channelsWereClosed'), error))
            } else {
              reject(
                toCallError(error, {
                  address: this.address,
                  method: rpcName,
                  timeoutMs,
                  isCancelledByCaller: signal?.aborted === true,
                }),
              )
            }
          },
        )
        const onAbort = (): void => {
          call.cancel()
        }
        // The library reports the status in the same task as the response, so before the caller continues.
        call.on('status', ({ code, metadata }) => {
          events?.observe(readCauses(metadata.get(CAUSES_HEADER)[0]) ?? [])
          if (cluster !== undefined)
            cluster.answered =
              readClusterTag(metadata.get(CLUSTER_HEADER)[0]) ?? (code === status.OK ? NO_CLUSTER : undefined)
        })
        this.#callsInFlight.add(call)
        signal?.addEventListener('abort', onAbort, { once: true })
      }
      if (connectionLimit.tryAcquire(this)) send()
      else this.#awaitConnection(rpcName, { timeoutMs, untimed, signal }, send, reject)
    })
  }

  /** Calls `send` once the limit allows a connection, or `reject` on a timeout, an abort or a close. */
  #awaitConnection(
    rpcName: string,
    { timeoutMs, untimed, signal }: Pick<CallOptions, 'untimed' | 'signal'> & { readonly timeoutMs: number },
    send: () => void,
    reject: (error: SandboxError) => void,
  ): void {
    const finishWait = (error?: SandboxError): void => {
      stopWaiting()
      timer?.cancel()
      this.#waiters.delete(onClosed)
      signal?.removeEventListener('abort', onAbort)
      if (error === undefined) send()
      else reject(error)
      this.#notifyIfUnused()
    }
    const onClosed = () =>
      finishWait(nodeUnavailable(this.address, rpcName, false, text('requestErrors.channelsWereClosed')))
    const onAbort = () => finishWait(callCancelled(this.address, rpcName))
    const onTimeout = () => finishWait(deadlineExceeded(this.address, rpcName, timeoutMs))
    const timer = untimed === true ? undefined : this.#clock.setTimer(timeoutMs, onTimeout)
    const stopWaiting = connectionLimit.wait(this, () => finishWait())
    this.#waiters.add(onClosed)
    signal?.addEventListener('abort', onAbort)
  }

  /** Skips the back-off before the next connection attempt. The gRPC library allows that only through a new client. */
  #resetBackoff(): void {
    if (this.#client?.getChannel().getConnectivityState(false) !== connectivityState.TRANSIENT_FAILURE) return
    this.#client.destroy()
    this.#client = undefined
  }

  #createClient(): NodeClient {
    const client = new NodeClient(this.#dialAddress, this.#clientOptions)
    if (!this.#shouldReconnect) this.#closeOnDisconnect(client)
    return client
  }

  /** Closes the client when its connection is lost. The library reports the loss before it reconnects, so waiting calls fail. */
  #closeOnDisconnect(client: NodeClient): void {
    const channel = client.getChannel()
    const state = channel.getConnectivityState(false)
    channel.watchConnectivityState(state, Infinity, () => {
      if (channel.getConnectivityState(false) === connectivityState.SHUTDOWN) return
      if (state !== connectivityState.READY) {
        this.#closeOnDisconnect(client)
        return
      }
      this.#isPermanentlyDisconnected = true
      // A node that shuts down gracefully still answers the calls in flight.
      client.close()
    })
  }

  /**
   * Decodes a response; a large one takes several turns of the event loop. Catches all errors, because exceptions in
   * the library's callback are lost.
   */
  #decodeResponse<Output extends DescMessage>(
    method: DescMethodUnary<DescMessage, Output>,
    response: Uint8Array,
    { onSlice, signal, budget, onLeftOut }: CallOptions,
    resolve: (message: MessageShape<Output>) => void,
    reject: (thrown: unknown) => void,
  ): void {
    const refuse = (thrown: unknown): void => {
      reject(SandboxError.is(thrown) ? thrown : decodeError(method, response, this.address, thrown))
    }
    if (response.length > SLICE_BYTES) {
      const afterSlice = (message: Message): void => {
        const rpcName = methodName(method)
        if (this.#isClosed) throw nodeUnavailable(this.address, rpcName, true, text('requestErrors.channelsWereClosed'))
        if (signal?.aborted === true) throw callCancelled(this.address, rpcName)
        onSlice?.(message)
      }
      decodeInSlices(method.output, response, this.#clock, afterSlice, { budget, onLeftOut }).then(resolve, refuse)
      return
    }
    try {
      resolve(decodeMessage(method.output, response, { budget, onLeftOut }))
    } catch (thrown) {
      refuse(thrown)
    }
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const call of this.#callsInFlight) call.cancel()
    for (const failWaiter of this.#waiters) failWaiter()
    this.disconnect()
  }

  disconnect(): void {
    this.#isPermanentlyDisconnected = !this.#shouldReconnect
    this.#client?.destroy()
    this.#client = undefined
    connectionLimit.release(this)
    this.#notifyIfUnused()
  }

  #notifyIfUnused(): void {
    if (this.#client === undefined && this.#waiters.size === 0 && !this.#isPermanentlyDisconnected) this.#onUnused()
  }
}

function decodeError(method: DescMethodUnary, response: Uint8Array, address: string, thrown: unknown): SandboxError {
  const reason = thrown instanceof Error ? thrown.message : text('nodeErrors.unknownReason')
  const message = text('nodeErrors.invalidResponse', {
    address,
    method: methodName(method),
    bytes: response.length,
    typeName: method.output.typeName,
    reason,
  })
  return callRefused('INTERNAL', message, { address, method: methodName(method) })
}
