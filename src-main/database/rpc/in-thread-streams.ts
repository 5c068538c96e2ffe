// Between nodes that share a thread, a socket only costs time. So their streams hand each frame to the
// other end directly. Handshakes, link faults and pauses happen above the stream, and work the same either way.

// eslint-disable-next-line no-restricted-imports -- this function only parses text
import { isIP } from 'node:net'
import type { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import type { TextValue } from '#locales/text'
import type { ByteStream, ByteStreamListener } from './byte-stream'
import { methodName, nodeUnavailable } from './errors/call-errors'
import { needsSecret } from './node-access'
import type { RpcTransport } from './rpc-transport'
import type { ServiceRegistry } from './service-registry'

interface ServedPort {
  readonly registry: ServiceRegistry
  /** A function for each open stream, which breaks it. */
  readonly breakers: Set<() => void>
}

/** Wraps a transport so that streams to its own servers skip the socket. Calls and all other streams use `sockets`. */
export function withInThreadStreams(sockets: RpcTransport): RpcTransport {
  const portsByAddress = new Map<string, ServedPort>()
  return {
    createChannels: (options) => sockets.createChannels(options),

    async serve(options) {
      // The port is bound first, so an address is listed only while a socket would reach the same server.
      const server = await sockets.serve(options)
      const { host = '127.0.0.1', registry } = options
      // A host name can have several addresses, and another program may listen on one of them.
      if (isIP(host) === 0) return server
      const address = formatHostPort({ host, port: options.port })
      const port: ServedPort = { registry, breakers: new Set() }
      portsByAddress.set(address, port)
      const closePort = (): void => {
        // A server can be closed again after its successor has started.
        if (portsByAddress.get(address) === port) portsByAddress.delete(address)
        for (const breakStream of port.breakers) breakStream()
      }
      return {
        close(closeOptions) {
          closePort()
          return server.close(closeOptions)
        },
        closeNow() {
          closePort()
          return server.closeNow()
        },
      }
    },

    openStream(address, method, maxMessageBytes, secret) {
      const name = methodName(method)
      const port = portsByAddress.get(address)
      const handler = port?.registry.findStream(`/${name}`)?.handler
      // Only the gRPC server checks secrets.
      if (port === undefined || handler === undefined || needsSecret(method)) {
        return sockets.openStream(address, method, maxMessageBytes, secret)
      }
      const breakStream = () => stream.end(nodeUnavailable(address, name, true, text('requestErrors.callClosed')))
      const stream = new InThreadStream(() => port.breakers.delete(breakStream))
      port.breakers.add(breakStream)
      handler(stream.createEnd('server', text('requestErrors.thisThread')))
      return stream.createEnd('client', address)
    },
  }
}

type Side = 'client' | 'server'

/** A stream with both ends in this thread. It delivers in microtasks: in order, and without a turn of the event loop. */
class InThreadStream {
  readonly #listeners = new Map<Side, ByteStreamListener>()
  readonly #onEnded: () => void
  #hasEnded = false

  constructor(onEnded: () => void) {
    this.#onEnded = onEnded
  }

  createEnd(side: Side, peer: TextValue): ByteStream {
    const otherSide = side === 'client' ? 'server' : 'client'
    return {
      peer,
      listen: (listener) => void this.#listeners.set(side, listener),
      write: (bytes, onWritten) => {
        queueMicrotask(() => {
          if (this.#hasEnded) return
          onWritten?.()
          this.#listeners.get(otherSide)?.frame(bytes)
        })
        return !this.#hasEnded
      },
      // The frames that were written before still arrive.
      close: (error) => queueMicrotask(() => this.end(error)),
    }
  }

  /** Drops the frames in flight, and reports the end to both sides. */
  end(error: SandboxError | undefined): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#onEnded()
    queueMicrotask(() => {
      for (const listener of this.#listeners.values()) listener.ended(error)
    })
  }
}
