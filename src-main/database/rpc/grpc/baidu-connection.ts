// eslint-disable-next-line no-restricted-imports -- simulated nodes have no gRPC server
import type { Socket } from 'node:net'
import { noBytes } from '#base/bytes/bytes'
import type { SandboxError } from '#base/errors/sandbox-error'
import { english, text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { BaiduMeta } from '#proto/sandbox/baidu_std_pb'
import type { CallContext } from '../call'
import { grpcStatusOf } from '../errors/grpc-status'
import { needsSecret } from '../node-access'
import type { ServiceRegistry } from '../service-registry'
import { BaiduFrameReader, encodeBaiduFramePrefix, type BaiduFrame } from './baidu-frames'
import type { CallDispatcher } from './call-dispatcher'
import { toStatusText } from './status-text'
import type { TrackedRequest, UnfinishedRequests } from './unfinished-requests'

/** Error codes of brpc (errno.proto). */
const ENOMETHOD = 1002
const EREQUEST = 1003
const ERPCAUTH = 1004
const EINTERNAL = 2001

/** The state of a server port that gRPC and baidu_std share. */
export interface BaiduPort {
  readonly registry: ServiceRegistry
  readonly dispatcher: CallDispatcher
  readonly unfinishedRequests: UnfinishedRequests
  /** The maximum number of calls in flight on one connection. */
  readonly maxCalls: number
}

/**
 * Serves one connection that speaks baidu_std, the protocol of brpc. The protocol cannot carry a secret, so services
 * that need one are refused. An invalid or too large frame ends the connection, as in brpc.
 */
export class BaiduConnection {
  readonly #socket: Socket
  readonly #port: BaiduPort
  readonly #frameReader: BaiduFrameReader
  readonly #unfinishedRequest: TrackedRequest
  /** The calls in flight. Each counts until its response is sent, so a client that never reads cannot fill the memory. */
  readonly #callsInFlight = new Set<AbortController>()
  #isUnused = true
  #isClosing = false

  constructor(socket: Socket, port: BaiduPort) {
    this.#socket = socket
    this.#port = port
    this.#frameReader = new BaiduFrameReader(port.dispatcher.maxMessageBytes)
    this.#unfinishedRequest = port.unfinishedRequests.track(() => socket.destroy())
    socket.setNoDelay()
    socket.on('data', (chunk: Buffer) => {
      if (this.#isClosing || socket.destroyed) return
      this.#frameReader.add(chunk)
      this.#processBufferedFrames()
      // Most chunks end at a frame boundary, and leave nothing buffered to count.
      if (this.#frameReader.chunks.at(-1) === chunk) this.#unfinishedRequest.add(chunk)
    })
    socket.once('close', () => {
      this.#unfinishedRequest.end()
      for (const call of this.#callsInFlight) call.abort()
    })
  }

  get isIdle(): boolean {
    return this.#callsInFlight.size === 0
  }

  get isUnused(): boolean {
    return this.#isUnused
  }

  /** Stops accepting calls, and closes the socket once the calls in flight have been answered. */
  close(): void {
    this.#isClosing = true
    if (this.isIdle) this.destroy()
  }

  /** Closes the socket at once, which aborts the calls in flight. */
  destroy(): void {
    this.#socket.destroy()
  }

  /** Starts a call for each complete frame, and pauses the socket while `maxCalls` calls are in flight. */
  #processBufferedFrames(): void {
    const { maxCalls } = this.#port
    const [firstChunk] = this.#frameReader.chunks
    try {
      while (this.#callsInFlight.size < maxCalls && !this.#socket.destroyed) {
        const frame = this.#frameReader.next()
        if (frame === undefined) break
        this.#startCall(frame)
      }
    } catch {
      this.destroy()
    }
    if (this.#frameReader.chunks[0] !== firstChunk) {
      this.#unfinishedRequest.end()
      for (const remainingChunk of this.#frameReader.chunks) this.#unfinishedRequest.add(remainingChunk)
    }
    if (this.#callsInFlight.size < maxCalls) this.#socket.resume()
    else this.#socket.pause()
  }

  #startCall({ meta, message }: BaiduFrame): void {
    const abort = new AbortController()
    this.#callsInFlight.add(abort)
    this.#isUnused = false
    const refuse = (errorCode: number, reason: Text | SandboxError): void => {
      const errorText = toStatusText(reason instanceof Error ? reason.message : english(reason))
      this.#sendResponse(abort, meta, { errorCode, errorText }, noBytes)
    }
    const name = `${meta.request?.serviceName ?? ''}/${meta.request?.methodName ?? ''}`
    const method = this.#port.registry.findUnary(`/${name}`)
    if (method === undefined) refuse(ENOMETHOD, text('nodeErrors.baidu.notServed', { name }))
    else if (needsSecret(method.method)) refuse(ERPCAUTH, text('nodeErrors.baidu.needsSecret', { name }))
    else if (meta.compressType !== 0) {
      refuse(EREQUEST, text('nodeErrors.baidu.compressed'))
    } else {
      this.#port.dispatcher.dispatch(method, message, createCallContext(abort, this.#socket), (outcome) => {
        if (outcome instanceof Uint8Array) this.#sendResponse(abort, meta, {}, outcome)
        else refuse(grpcStatusOf(outcome) === 'INVALID_ARGUMENT' ? EREQUEST : EINTERNAL, outcome)
      })
    }
  }

  #sendResponse(
    call: AbortController,
    { correlationId }: BaiduMeta,
    response: { readonly errorCode?: number; readonly errorText?: string },
    message: Uint8Array,
  ): void {
    const socket = this.#socket
    if (!socket.writable) return
    socket.cork()
    socket.write(encodeBaiduFramePrefix({ correlationId, response }, message.length))
    socket.write(message, () => {
      this.#callsInFlight.delete(call)
      if (this.#isClosing) this.close()
      else this.#processBufferedFrames()
    })
    socket.uncork()
  }
}

/** Creates the context of a baidu_std call. The protocol cannot cancel a single call, and has no deadlines. */
const createCallContext = (abortController: AbortController, socket: Socket): CallContext => ({
  get aborted() {
    return abortController.signal.aborted
  },
  get peer() {
    return socket.remoteAddress && `${socket.remoteAddress}:${socket.remotePort}`
  },
  userAgent: 'baidu_std',
  signal: abortController.signal,
  remainingMs: undefined,
  traceId: undefined,
  isCppSdk: true,
})
