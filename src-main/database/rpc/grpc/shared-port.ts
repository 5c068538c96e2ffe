// eslint-disable-next-line no-restricted-imports -- simulated nodes have no gRPC server
import type { Socket } from 'node:net'
import { refuseGrpcCalls, type AccountGate } from './account-gate'
import { BaiduConnection, type BaiduPort } from './baidu-connection'
import { BAIDU_MAGIC } from './baidu-frames'
import type { PortConnection } from './idle-connections'

interface ClosableConnection extends PortConnection {
  /** Stops accepting calls, and closes the connection once the calls in flight have been answered. */
  close(): void
}

/** Serves gRPC and baidu_std on one port, like DingoDB. A connection's first four bytes select the protocol. */
export class SharedPort {
  readonly #connections = new Set<ClosableConnection>()
  readonly #port: BaiduPort
  readonly #accounts: Pick<AccountGate, 'admits'>
  readonly #handToGrpc: (socket: Socket) => void

  constructor(port: BaiduPort, accounts: Pick<AccountGate, 'admits'>, handToGrpc: (socket: Socket) => void) {
    this.#port = port
    this.#accounts = accounts
    this.#handToGrpc = handToGrpc
  }

  /** The connections with baidu_std, and those that are refused or have not shown their protocol yet. Oldest first. */
  get connections(): ReadonlySet<ClosableConnection> {
    return this.#connections
  }

  /** Serves a new connection as soon as its account is admitted and its first bytes show the protocol. */
  accept(socket: Socket): void {
    const destroy = (): void => {
      this.#connections.delete(connection)
      socket.destroy()
    }
    let connection: ClosableConnection = { isIdle: true, isUnused: true, close: destroy, destroy }
    let isAdmitted = false
    const detectProtocol = (): void => {
      // Read everything as one chunk: Node 26 ends the process if a chunk follows one that is not HTTP/2.
      const firstBytes = socket.read(Math.max(BAIDU_MAGIC.length, socket.readableLength)) as Buffer | null
      if (firstBytes === null || socket.destroyed) return
      socket.off('readable', detectProtocol).unshift(firstBytes)
      const isBaiduStd = firstBytes.toString('latin1', 0, BAIDU_MAGIC.length) === BAIDU_MAGIC
      if (!isAdmitted) return isBaiduStd ? destroy() : refuseGrpcCalls(socket)
      this.#connections.delete(connection)
      if (isBaiduStd) {
        connection = new BaiduConnection(socket, this.#port)
        this.#connections.add(connection)
      } else if (firstBytes.length < BAIDU_MAGIC.length) destroy()
      // Node's HTTP/2 server first takes the bytes that the socket has already read.
      else this.#handToGrpc(socket)
    }
    this.#connections.add(connection)
    // An error closes the socket, and concerns only its client.
    socket.on('error', () => undefined)
    socket.once('close', () => this.#connections.delete(connection))
    this.#accounts.admits(socket).then((admits) => {
      isAdmitted = admits
      socket.on('readable', detectProtocol)
    }, destroy)
  }
}
