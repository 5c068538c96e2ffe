// eslint-disable-next-line no-restricted-imports -- simulated nodes have no gRPC server
import type { Socket } from 'node:net'
import { ServerCredentials, type Server, type ServerInterceptingCall, type ServerInterceptor } from '@grpc/grpc-js'
import type { Clock } from '#base/env'
import { requestStreamOf } from './grpc-internals'
import type { PortConnection } from './idle-connections'

type Endpoints = ReturnType<ServerInterceptingCall['getConnectionInfo']>

interface GrpcConnection extends PortConnection {
  callsInFlight: number
  isUnused: boolean
  readonly endCall: () => void
}

/** The gRPC connections of a port. It counts their calls, so that the idle ones can be closed. */
export class GrpcConnections {
  readonly #byEndpoints = new Map<string, GrpcConnection>()
  readonly #clock: Pick<Clock, 'atEndOfTurn'>

  constructor(clock: Pick<Clock, 'atEndOfTurn'>) {
    this.#clock = clock
  }

  /** The open connections, oldest first. */
  get connections(): ReadonlyMap<unknown, PortConnection> {
    return this.#byEndpoints
  }

  /** Hands a socket to a server, which must have the {@link interceptor}. */
  inject(server: Server, socket: Socket): void {
    const key = keyOf(socket)
    // An injector can only close all of its connections, so each connection gets its own.
    const injector = server.createConnectionInjector(ServerCredentials.createInsecure())
    const release = (): void => {
      if (this.#byEndpoints.get(key) === connection) this.#byEndpoints.delete(key)
      injector.destroy()
    }
    const connection: GrpcConnection = {
      callsInFlight: 0,
      isUnused: true,
      get isIdle() {
        return this.callsInFlight === 0
      },
      endCall: () => {
        connection.callsInFlight -= 1
      },
      destroy: () => {
        release()
        // The injector sends GOAWAY in this turn, but would then wait for the client to close the socket.
        this.#clock.atEndOfTurn(() => socket.destroy())
      },
    }
    this.#byEndpoints.set(key, connection)
    injector.injectConnection(socket)
    socket.once('close', release)
  }

  /**
   * The interceptor that counts the calls of each connection. It watches the call's stream, because a wrapper around the
   * call would handle each of its events.
   */
  readonly interceptor: ServerInterceptor = (_method, call) => {
    const connection = this.#byEndpoints.get(keyOf(call.getConnectionInfo()))
    if (connection !== undefined) {
      connection.isUnused = false
      connection.callsInFlight += 1
      requestStreamOf(call).on('close', connection.endCall)
    }
    return call as ServerInterceptingCall
  }
}

const keyOf = ({ localAddress = '', remoteAddress = '', remotePort = 0 }: Endpoints): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`
