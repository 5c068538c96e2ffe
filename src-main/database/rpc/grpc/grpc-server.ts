import { logVerbosity, Server, setLogVerbosity, type sendUnaryData, type ServerUnaryCall } from '@grpc/grpc-js'
import { PauseGate } from '#base/env/time/pause-gate'
import { formatHostPort } from '#base/strings/host-port'
import { DEFAULT_MAX_MESSAGE_BYTES } from '../errors/call-errors'
import { grpcStatusCodes, grpcStatusOf } from '../errors/grpc-status'
import type { RpcServer, RpcServeOptions } from '../rpc-transport'
import type { UnaryMethod } from '../unary-method'
import { createAccessInterceptor } from './access-control'
import { AccountGate } from './account-gate'
import { asBuffer, asBytes } from './byte-view'
import { CallDispatcher } from './call-dispatcher'
import { callMetadata } from './call-metadata'
import { GrpcConnections } from './grpc-connections'
import { createIdleConnectionLimiter } from './idle-connections'
import { addInspectionServices } from './inspection-services'
import { listen, type ListeningPort } from './listen'
import { ServerByteStream } from './server-byte-stream'
import { ServerCallContext } from './server-call-context'
import { SharedPort } from './shared-port'
import { toStatusText } from './status-text'
import { UnfinishedRequests } from './unfinished-requests'

/** The maximum number of calls in flight on one connection. Clients queue further ones. */
const MAX_CALLS_PER_CONNECTION = 1_024

const DEFAULT_MAX_UNFINISHED_BYTES = 4 * DEFAULT_MAX_MESSAGE_BYTES

export interface GrpcServerOptions extends RpcServeOptions {
  /** The memory limit for partly received requests; see {@link UnfinishedRequests}. Default 256 MiB. */
  readonly maxUnfinishedBytes?: number
}

/** The server on one port of a node. It speaks gRPC without TLS, with reflection and health checks, and baidu_std. */
export class GrpcServer implements RpcServer {
  readonly host: string
  readonly port: number
  /** The address that the server listens on, as `host:port`. */
  readonly address: string
  readonly #server: Server
  readonly #listeners: ListeningPort['listeners']
  readonly #setHealth: (isServing: boolean) => void
  readonly #dispatcher: CallDispatcher
  readonly #sharedPort: SharedPort
  readonly #grpc: GrpcConnections
  #closePromise: Promise<void> | undefined

  private constructor(
    server: Server,
    host: string,
    { port, listeners }: ListeningPort,
    dispatcher: CallDispatcher,
    sharedPort: SharedPort,
    grpc: GrpcConnections,
    setHealth: (isServing: boolean) => void,
  ) {
    this.#server = server
    this.#listeners = listeners
    this.host = host
    this.port = port
    this.address = formatHostPort({ host, port })
    this.#setHealth = setHealth
    this.#dispatcher = dispatcher
    this.#sharedPort = sharedPort
    this.#grpc = grpc
  }

  /**
   * Binds the port and serves the services of the registry.
   * @throws the errors of listenError
   */
  static async start(options: GrpcServerOptions): Promise<GrpcServer> {
    const { registry, host = '127.0.0.1', port, maxMessageBytes = DEFAULT_MAX_MESSAGE_BYTES, env } = options
    const { gate = new PauseGate(), maxUnfinishedBytes = DEFAULT_MAX_UNFINISHED_BYTES } = options
    // The library would also print errors that we throw. This disables GRPC_TRACE, too.
    setLogVerbosity(logVerbosity.NONE)
    const unfinishedRequests = new UnfinishedRequests(maxUnfinishedBytes, env.clock)
    const grpc = new GrpcConnections(env.clock)
    // No keepalive options are needed, because the library always answers pings.
    const server = new Server({
      'grpc.max_receive_message_length': maxMessageBytes,
      'grpc.max_send_message_length': maxMessageBytes,
      'grpc.max_concurrent_streams': MAX_CALLS_PER_CONNECTION,
      interceptors: [unfinishedRequests.interceptor, grpc.interceptor, createAccessInterceptor(registry, options)],
      // Without channelz, the library cannot close all connections when the node is killed.
      'grpc.enable_channelz': 1,
    })
    const dispatcher = new CallDispatcher(env.clock, gate, maxMessageBytes)
    for (const method of registry.unaryMethods) {
      server.register(method.path, createUnaryHandler(method, dispatcher), asBuffer, asBytes, 'unary')
    }
    for (const { path, handler } of registry.streamMethods) {
      const name = path.slice(1)
      const handleStream = (stream: ConstructorParameters<typeof ServerByteStream>[1]): void => {
        handler(new ServerByteStream(name, stream))
      }
      server.register(path, handleStream, asBuffer, asBytes, 'bidi')
    }
    const setHealth = addInspectionServices(server, registry.services)
    const bound = await listen(host, port).catch((thrown: unknown) => {
      server.forceShutdown()
      throw thrown
    })
    const sharedPort = new SharedPort(
      { registry, dispatcher, unfinishedRequests, maxCalls: MAX_CALLS_PER_CONNECTION },
      new AccountGate(options),
      (socket) => {
        grpc.inject(server, socket)
      },
    )
    const started = new GrpcServer(server, host, bound, dispatcher, sharedPort, grpc, setHealth)
    const makeRoom = createIdleConnectionLimiter(grpc.connections, sharedPort.connections, started.address, options)
    for (const listener of bound.listeners) {
      listener.on('connection', (socket) => {
        sharedPort.accept(socket)
        makeRoom()
      })
    }
    return started
  }

  close(options: { readonly graceMs?: number } = {}): Promise<void> {
    this.#closePromise ??= this.#shutDown(options.graceMs ?? 500)
    return this.#closePromise
  }

  closeNow(): Promise<void> {
    this.#dispatcher.shutDown()
    this.#closePromise ??= this.#shutDown(undefined)
    this.#destroyConnections()
    return this.#closePromise
  }

  #destroyConnections(): void {
    this.#server.forceShutdown()
    // The library would wait for each client to close its socket, which a paused process never does.
    for (const connection of this.#grpc.connections.values()) connection.destroy()
    for (const connection of this.#sharedPort.connections) connection.destroy()
  }

  /** Stops accepting calls, and waits for those in flight. After `graceMs`, it destroys their connections. */
  async #shutDown(graceMs: number | undefined): Promise<void> {
    this.#setHealth(false)
    for (const connection of this.#sharedPort.connections) connection.close()
    const graceTimer =
      graceMs === undefined
        ? undefined
        : this.#dispatcher.clock.setTimer(graceMs, () => {
            this.#destroyConnections()
          })
    // Errors are ignored, because the server may already be closed.
    await Promise.all([
      ...this.#listeners.map((listener) => new Promise((resolve) => listener.close(resolve))),
      new Promise((resolve) => this.#server.tryShutdown(resolve)),
    ])
    graceTimer?.cancel()
  }
}

function createUnaryHandler(method: UnaryMethod, dispatcher: CallDispatcher) {
  return (call: ServerUnaryCall<Uint8Array, Uint8Array>, respond: sendUnaryData<Uint8Array>): void => {
    const context = new ServerCallContext(call, dispatcher.clock)
    dispatcher.dispatch(method, call.request, context, (outcome) => {
      const metadata = callMetadata({ causes: context.responseCauses, clusterTag: context.responseClusterTag })
      if (outcome instanceof Uint8Array) respond(null, outcome, metadata)
      else respond({ code: grpcStatusCodes[grpcStatusOf(outcome)], details: toStatusText(outcome.message), metadata })
    })
  }
}
