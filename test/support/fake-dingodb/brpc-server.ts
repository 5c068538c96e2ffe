import { once } from 'node:events'
import { constants, createServer, type Http2Server, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo } from 'node:net'
import type { Clock } from '#base/env'
import type { ServiceRegistry } from '#database/rpc/service-registry'

/** Before each message: whether it is compressed, and its length. */
const PREFIX_BYTES = 5
const UNIMPLEMENTED = 12

/** Serves gRPC like brpc: an answer that does not fit into the client's HTTP/2 window is not delayed, but reset. */
export class BrpcServer {
  readonly #server: Http2Server = createServer()
  readonly #sessions = new Set<ServerHttp2Session>()

  private constructor(registry: ServiceRegistry, clock: Clock) {
    this.#server.on('session', (session) => {
      this.#sessions.add(session)
      session.on('error', () => undefined).on('close', () => this.#sessions.delete(session))
    })
    this.#server.on('stream', (stream, headers) => {
      stream.on('error', () => undefined)
      answer(stream, headers[':path'] ?? '', registry, clock).catch((thrown: unknown) => {
        // A client may leave before it has sent its whole request.
        if (!stream.destroyed && !stream.closed) throw thrown
      })
    })
  }

  /** On 127.0.0.1. @param port 0 for a free one */
  static async start(registry: ServiceRegistry, port: number, clock: Clock): Promise<BrpcServer> {
    const started = new BrpcServer(registry, clock)
    started.#server.listen(port, '127.0.0.1')
    await once(started.#server, 'listening')
    return started
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  async closeNow(): Promise<void> {
    const closed = once(this.#server, 'close')
    this.#server.close()
    for (const session of this.#sessions) session.destroy()
    await closed
  }
}

async function answer(stream: ServerHttp2Stream, path: string, registry: ServiceRegistry, clock: Clock): Promise<void> {
  const chunks: Uint8Array[] = []
  for await (const chunk of stream) chunks.push(chunk as Uint8Array)
  const served = [...registry.unaryMethods].find((method) => method.path === path)
  const headers = { ':status': 200, 'content-type': 'application/grpc' }
  if (served === undefined) {
    const message = `[E1002]Fail to find method on \`${encodeURIComponent(path)}'`
    stream.respond({ ...headers, 'grpc-status': String(UNIMPLEMENTED), 'grpc-message': message }, { endStream: true })
    return
  }
  const call = { remainingMs: undefined, traceId: undefined }
  const { signal } = new AbortController()
  const request = Buffer.concat(chunks).subarray(PREFIX_BYTES)
  const message = await served.handle(request, { ...call, aborted: false, signal }, clock)
  if (stream.destroyed) return
  const prefix = Buffer.alloc(PREFIX_BYTES)
  prefix.writeUInt32BE(message.length, 1)
  const ofConnection = stream.session?.state.remoteWindowSize ?? 0
  const ofCall = stream.session?.remoteSettings.initialWindowSize ?? 0
  if (PREFIX_BYTES + message.length > Math.min(ofConnection, ofCall)) {
    stream.close(constants.NGHTTP2_FLOW_CONTROL_ERROR)
    return
  }
  stream.respond(headers, { waitForTrailers: true })
  stream.on('wantTrailers', () => {
    stream.sendTrailers({ 'grpc-status': '0' })
  })
  stream.end(Buffer.concat([prefix, message]))
}
