/* eslint-disable no-restricted-imports -- simulated nodes have no gRPC server */
import { once } from 'node:events'
import { connect, type AddressInfo, type Server, type Socket } from 'node:net'
import { SerialQueue } from '#base/queues'
import type { NodeLocation } from '#base/strings/host-port'
import { listen } from './listen'

const FIRST_BYTES_TIMEOUT_MS = 5_000

/**
 * Keeps other programs from a node's port while the node does not listen. It listens instead, and resets each connection.
 * Node sets SO_REUSEADDR on all sockets, so a socket that is only bound would not stop a program that asks for this port.
 */
export class ReservedPort {
  readonly #endpoint: NodeLocation
  readonly #queue = new SerialQueue()
  #listeners: readonly Server[] = []
  /** Both ends of a connection to the port. While it lasts, Linux does not offer the port as free, even between two listeners. */
  #anchor: [client: Socket, accepted?: Socket] | undefined
  #isClosed = false

  constructor(endpoint: NodeLocation) {
    this.#endpoint = endpoint
  }

  /** Listens on the port, unless the node or another program does. */
  hold(): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#isClosed || this.#listeners.length > 0) return
      // The node reports a taken port when it starts.
      this.#listeners = (await listen(this.#endpoint.host, this.#endpoint.port).catch(() => undefined))?.listeners ?? []
      for (const listener of this.#listeners) listener.unref().on('connection', this.#accept).on('error', ignore)
      const [first] = this.#listeners
      if (first === undefined || this.#anchor !== undefined || process.platform !== 'linux') return
      const { address, port } = first.address() as AddressInfo
      const client = connect(port, address).on('error', ignore)
      this.#anchor = [client]
      // Closing a listener resets the connections that it has not accepted yet.
      await Promise.race([once(first, 'connection'), once(client, 'close')]).catch(ignore)
      client.unref()
    })
  }

  /** Stops listening, so that the node can. */
  handOver(): Promise<void> {
    return this.#queue.run(async () => {
      for (const listener of this.#listeners) listener.close()
      this.#listeners = []
    })
  }

  /** Frees the port for good. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.handOver()
    for (const socket of this.#anchor ?? []) socket?.destroy()
  }

  readonly #accept = (socket: Socket): void => {
    socket.on('error', ignore)
    const anchor = this.#anchor
    socket.unref()
    if (anchor?.length === 1 && socket.remotePort === anchor[0].localPort) {
      anchor[1] = socket
      return
    }
    // If the reset meets a client's first write, gRPC now and then reports only that the connection was closed.
    const reset = () => socket.resetAndDestroy()
    socket.once('data', reset).setTimeout(FIRST_BYTES_TIMEOUT_MS, reset)
  }
}

const ignore = () => undefined
