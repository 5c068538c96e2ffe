import type { DescMethodBiDiStreaming } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { ByteStream, ByteStreamListener } from '../byte-stream'
import type { DirectedLink } from '../directed-link'
import { callCancelled, methodName, nodeUnavailable } from '../errors/call-errors'
import type { LocalMessage } from './local-message'
import type { LocalServer } from './local-server'

/** The parts of a network that a stream uses. */
export interface StreamNetwork {
  readonly clock: Clock
  /** Reports a message to the network, and returns its latency in ms. */
  send(message: LocalMessage): number
  link(from: string, to: string): DirectedLink
  findServer(address: string): LocalServer | undefined
}

/** Opens a stream without a deadline. Returns at once: frames wait until the other end has accepted the stream. */
export function openLocalStream(
  network: StreamNetwork,
  caller: string,
  address: string,
  method: DescMethodBiDiStreaming,
): ByteStream {
  const fullMethodName = methodName(method)
  const clientEnd = new StreamEnd(network, address, fullMethodName)
  const serverEnd = new StreamEnd(network, caller, fullMethodName)
  clientEnd.connect(serverEnd, caller)
  serverEnd.connect(clientEnd, address)
  clientEnd.transmit(() => {
    const server = network.findServer(address)
    const streamMethod = server?.registry.findStream(`/${fullMethodName}`)
    if (server === undefined || streamMethod === undefined) clientEnd.terminate(text('requestErrors.noNode'))
    else if (!serverEnd.hasEnded) {
      serverEnd.join(server)
      streamMethod.handler(serverEnd)
    }
  })
  return clientEnd
}

/** One end of a stream within this process. Frames arrive in order. */
class StreamEnd implements ByteStream {
  /** The address of the other end. */
  readonly peer: string
  readonly #network: StreamNetwork
  readonly #method: string
  #otherEnd: StreamEnd | undefined
  #ownAddress = ''
  #server: LocalServer | undefined
  #listener: ByteStreamListener | undefined
  readonly #pendingDeliveries: Array<() => void> = []
  #lastArrivalMs = 0
  #isClosed = false
  hasEnded = false

  constructor(network: StreamNetwork, peer: string, method: string) {
    this.#network = network
    this.peer = peer
    this.#method = method
  }

  connect(otherEnd: StreamEnd, ownAddress: string): void {
    this.#otherEnd = otherEnd
    this.#ownAddress = ownAddress
  }

  /** Registers this end with a server, which terminates the stream when it closes. */
  join(server: LocalServer): void {
    this.#server = server
    server.addConnection(this)
  }

  listen(listener: ByteStreamListener): void {
    this.#listener = listener
  }

  write(bytes: Uint8Array, onWritten?: () => void): boolean {
    if (this.#isClosed || this.hasEnded) return false
    this.transmit(() => {
      if (this.hasEnded) return
      onWritten?.()
      this.#otherEnd?.receive(bytes)
    }, bytes)
    return true
  }

  close(error?: SandboxError): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.transmit(() => {
      const isServer = this.#server !== undefined
      const reason = text('requestErrors.otherEndClosed')
      this.#otherEnd?.end(
        error === undefined || isServer ? error : nodeUnavailable(this.#ownAddress, this.#method, true, reason),
      )
      if (error !== undefined) this.end(callCancelled(this.peer, this.#method))
    })
  }

  /** Breaks the stream. Both ends notice it at once. */
  terminate(reason: Text): void {
    this.#otherEnd?.end(nodeUnavailable(this.#ownAddress, this.#method, true, reason))
    this.end(nodeUnavailable(this.peer, this.#method, true, reason))
  }

  receive(bytes: Uint8Array): void {
    if (!this.hasEnded) this.#listener?.frame(bytes)
  }

  end(error: SandboxError | undefined): void {
    if (this.hasEnded) return
    this.hasEnded = true
    this.#server?.removeConnection(this)
    this.#listener?.ended(error)
  }

  /** Delivers a frame after the link's delay, but never before earlier ones. A disconnection breaks the stream. */
  transmit(onArrival: () => void, bytes: Uint8Array = noBytes): void {
    const { clock } = this.#network
    const travelMs = this.#network.send({ from: this.#ownAddress, to: this.peer, method: this.#method, bytes })
    const link = this.#network.link(this.#ownAddress, this.peer)
    const { isCut, cuts } = link
    const nowMs = clock.monotonicMs()
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, nowMs + travelMs + link.delayMs)
    this.#pendingDeliveries.push(onArrival)
    clock.setTimer(this.#lastArrivalMs - nowMs, () => {
      const deliverOldest = this.#pendingDeliveries.shift()
      if (isCut || link.cuts !== cuts) this.terminate(text('requestErrors.linkDisconnected'))
      else deliverOldest?.()
    })
  }
}
