import type { sendUnaryData, ServerUnaryCall } from '@grpc/grpc-js'
import { logVerbosity, Server, ServerCredentials, setLogVerbosity } from '@grpc/grpc-js'
import { SandboxError } from '../../shared/sandbox-error'
import type { Clock } from '../../env'
import { listenError } from '../../env/listen-error'
import { PauseGate } from '../../env/pause-gate'
import { DEFAULT_MAX_MESSAGE_BYTES, messageTooLarge } from '../call-errors'
import { grpcStatusCodes, grpcStatusOf } from '../grpc-status'
import { nodeAddress } from '../node-address'
import type { RpcServer, RpcServeOptions } from '../rpc-transport'
import type { UnaryMethod } from '../unary-method'
import { accessControl } from './access-control'
import { ResponseThrottle } from './response-throttle'
import { asBuffer, asBytes } from './byte-view'
import { limitIdleConnections } from './idle-connections'
import { addInspectionServices } from './inspection-services'
import { ServerByteStream } from './server-byte-stream'
import { ServerCallContext } from './server-call-context'
import { statusText } from './status-text'
import { UnfinishedRequests } from './unfinished-requests'

/** The most calls in flight on one connection. Clients queue further ones. */
const MAX_STREAMS_PER_CONNECTION = 1_024

/** Four requests of the maximum size. */
const DEFAULT_MAX_UNFINISHED_BYTES = 4 * DEFAULT_MAX_MESSAGE_BYTES

export interface GrpcServerOptions extends RpcServeOptions {
  /** See {@link UnfinishedRequests}. Default 256 MiB. */
  readonly maxUnfinishedBytes?: number
}

interface ServedCalls {
  readonly clock: Clock
  readonly maxMessageBytes: number
  readonly gate: PauseGate
  readonly turns: ResponseThrottle
  /** Once it is true, queued calls never start. */
  isShut: boolean
}

/** A port of a node: gRPC without TLS, with reflection and health checks. */
export class GrpcServer implements RpcServer {
  readonly host: string
  readonly port: number
  /** `host:port`. */
  readonly address: string
  readonly #server: Server
  readonly #setHealth: (isServing: boolean) => void
  readonly #calls: ServedCalls
  #closed: Promise<void> | undefined

  private constructor(
    server: Server,
    host: string,
    port: number,
    calls: ServedCalls,
    setHealth: (ok: boolean) => void,
  ) {
    this.#server = server
    this.host = host
    this.port = port
    this.address = nodeAddress({ host, port })
    this.#setHealth = setHealth
    this.#calls = calls
  }

  /** @throws the errors of listenError */
  static async start(options: GrpcServerOptions): Promise<GrpcServer> {
    const { registry, host = '127.0.0.1', port, maxMessageBytes = DEFAULT_MAX_MESSAGE_BYTES, env } = options
    const { gate = new PauseGate(), maxUnfinishedBytes = DEFAULT_MAX_UNFINISHED_BYTES } = options
    // The library would also print errors that we throw. This disables GRPC_TRACE, too.
    setLogVerbosity(logVerbosity.NONE)
    // The library always answers pings.
    const server = new Server({
      'grpc.max_receive_message_length': maxMessageBytes,
      'grpc.max_send_message_length': maxMessageBytes,
      'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION,
      interceptors: [
        new UnfinishedRequests(maxUnfinishedBytes, env.clock).interceptor,
        accessControl(registry, options),
      ],
      // Without them, the library cannot close all connections when the node is killed.
      'grpc.enable_channelz': 1,
    })
    const calls: ServedCalls = {
      clock: env.clock,
      maxMessageBytes,
      gate,
      turns: new ResponseThrottle(env.clock),
      isShut: false,
    }
    for (const method of registry.unaryMethods) {
      server.register(method.path, unaryHandler(method, calls), asBuffer, asBytes, 'unary')
    }
    for (const { path, handler } of registry.streamMethods) {
      const name = path.slice(1)
      const takeStream = (stream: ConstructorParameters<typeof ServerByteStream>[1]): void => {
        handler(new ServerByteStream(name, stream))
      }
      server.register(path, takeStream, asBuffer, asBytes, 'bidi')
    }
    const setHealth = addInspectionServices(server, registry.services)
    const boundPort = await bind(server, host, port)
    limitIdleConnections(server, nodeAddress({ host, port: boundPort }), options)
    return new GrpcServer(server, host, boundPort, calls, setHealth)
  }

  close(options: { readonly graceMs?: number } = {}): Promise<void> {
    this.#closed ??= this.#shutDown(options.graceMs ?? 500)
    return this.#closed
  }

  closeNow(): Promise<void> {
    this.#calls.isShut = true
    this.#closed ??= this.#shutDown(undefined)
    this.#server.forceShutdown()
    return this.#closed
  }

  async #shutDown(graceMs: number | undefined): Promise<void> {
    this.#setHealth(false)
    const timer =
      graceMs === undefined
        ? undefined
        : this.#calls.clock.setTimer(graceMs, () => {
            this.#server.forceShutdown()
          })
    // The server may already be closed.
    await new Promise<void>((resolve) => {
      this.#server.tryShutdown(() => {
        resolve()
      })
    })
    timer?.cancel()
  }
}

function bind(server: Server, host: string, port: number): Promise<number> {
  const authority = nodeAddress({ host, port })
  return new Promise((resolve, reject) => {
    server.bindAsync(authority, ServerCredentials.createInsecure(), (error, boundPort) => {
      if (error === null) {
        resolve(boundPort)
        return
      }
      server.forceShutdown()
      reject(listenError({ host, port }, error))
    })
  })
}

/** Does everything in advance that does not depend on the call. */
function unaryHandler(method: UnaryMethod, calls: ServedCalls) {
  const { clock, maxMessageBytes, gate, turns } = calls
  const answer = (
    call: ServerUnaryCall<Uint8Array, Uint8Array>,
    context: ServerCallContext,
    respond: Respond,
  ): void => {
    turns.enter()
    method.answer(call.request, context, clock).then(
      (response) => {
        turns.leave(() => {
          if (response.length <= maxMessageBytes) respond(null, response)
          else refuse(respond, messageTooLarge('response', method.name, response.length, maxMessageBytes))
        })
      },
      (thrown: unknown) => {
        turns.leave(() => {
          refuse(respond, SandboxError.from(thrown))
        })
      },
    )
  }
  return (call: ServerUnaryCall<Uint8Array, Uint8Array>, respond: Respond): void => {
    // A queued call can be cancelled.
    const context = new ServerCallContext(method.name, call, clock)
    const respondOpen: Respond = (error, response) => {
      if (!gate.isClosed) respond(error, response)
      else {
        gate.pass(() => {
          respond(error, response)
        })
      }
    }
    if (!gate.isClosed) answer(call, context, respondOpen)
    else {
      gate.pass(() => {
        // Skip calls that were cancelled or whose server was closed.
        if (!call.cancelled && !calls.isShut) answer(call, context, respondOpen)
      })
    }
  }
}

type Respond = sendUnaryData<Uint8Array>

function refuse(respond: sendUnaryData<Uint8Array>, error: SandboxError): void {
  respond({ code: grpcStatusCodes[grpcStatusOf(error)], details: statusText(error.message) })
}
