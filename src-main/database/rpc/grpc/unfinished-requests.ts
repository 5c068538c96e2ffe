import { status, type ServerInterceptingCall, type ServerInterceptor } from '@grpc/grpc-js'
import type { Clock } from '#base/env'
import { requestStreamOf } from './grpc-internals'

/** The size of a gRPC message's prefix: a compression flag (one byte) and the length (four bytes). */
const PREFIX_BYTES = 5
/** The memory that Node needs for each chunk in addition to its bytes. */
const CHUNK_OVERHEAD_BYTES = 200

interface UnfinishedRequest {
  chunkCount: number
  /** The buffers that contain the received chunks. */
  readonly buffers: Set<ArrayBufferLike>
  /** The number of prefix bytes received so far. The bytes after the prefix belong to the message. */
  prefixBytes: number
  missingBytes: number
  isRefused: boolean
  readonly refuse: (code: status, details: string) => void
}

/** A handle through which a connection reports its buffered chunks; see {@link UnfinishedRequests.track}. */
export interface TrackedRequest {
  /** Counts a chunk that stays in memory. */
  add(chunk: Uint8Array): void
  /** Stops counting all earlier chunks. */
  end(): void
}

/**
 * Limits the memory of partly received requests, which the gRPC library would keep as long as the client likes. Refuses
 * compressed requests, because a few bytes can expand to the maximum size.
 */
export class UnfinishedRequests {
  readonly #maxBytes: number
  readonly #clock: Pick<Clock, 'atEndOfTurn'>
  /** The requests, sorted by the time of their last chunk, oldest first. */
  readonly #requests = new Set<UnfinishedRequest>()
  /**
   * The number of requests that use each buffer. Chunks that were read together share a buffer, and each keeps all of
   * it in memory.
   */
  readonly #refCounts = new Map<ArrayBufferLike, number>()
  #retainedBytes = 0

  /** Sets the limit. Above `maxBytes`, the requests that have stalled longest are refused with RESOURCE_EXHAUSTED. */
  constructor(maxBytes: number, clock: Pick<Clock, 'atEndOfTurn'>) {
    this.#maxBytes = maxBytes
    this.#clock = clock
  }

  /** The interceptor that enforces the limit for gRPC. It must be the first one of its server. */
  readonly interceptor: ServerInterceptor = (_method, call) => {
    const stream = requestStreamOf(call)
    let request: UnfinishedRequest | undefined
    // This listener must run before the library's own, which would decompress the request.
    stream.prependListener('data', (chunk) => {
      if (request === undefined) {
        if (isWholeMessage(chunk)) return
        const refuse = (code: status, details: string): void => {
          trackedRequest.isRefused = true
          call.sendStatus({ code, details })
          // Closing frees the received chunks. It is deferred, because Node 26 would otherwise drop the status.
          this.#clock.atEndOfTurn(() => {
            stream.close()
          })
        }
        const trackedRequest = createRequest(refuse)
        stream.on('close', () => {
          this.#release(trackedRequest)
        })
        request = trackedRequest
      }
      this.#receiveChunk(request, chunk)
    })
    return call as ServerInterceptingCall
  }

  /** Applies the limit to a non-gRPC connection, one request at a time. `refuse` must free the buffered chunks. */
  track(refuse: () => void): TrackedRequest {
    const request = createRequest(refuse)
    return {
      add: (chunk) => {
        this.#retain(request, chunk.buffer)
        this.#evictOverLimit()
      },
      end: () => {
        this.#release(request)
      },
    }
  }

  #receiveChunk(request: UnfinishedRequest, chunk: Buffer): void {
    if (request.isRefused) return
    const framing = advanceFraming(request, chunk)
    if (framing.isCompressed || framing.hasEnded) this.#release(request)
    if (framing.isCompressed) {
      request.refuse(status.UNIMPLEMENTED, 'This node does not accept compressed requests: send them uncompressed.')
      return
    }
    if (request.prefixBytes === 0) return
    this.#retain(request, chunk.buffer)
    this.#evictOverLimit()
  }

  #evictOverLimit(): void {
    for (const oldestRequest of this.#requests) {
      if (this.#retainedBytes <= this.#maxBytes) break
      this.#release(oldestRequest)
      const details = `Unfinished requests exceed the limit of ${this.#maxBytes} bytes on this node: send fewer large requests at a time.`
      oldestRequest.refuse(status.RESOURCE_EXHAUSTED, details)
    }
  }

  /** Counts a chunk's buffer towards the limit, and makes its request the most recently active one. */
  #retain(request: UnfinishedRequest, buffer: ArrayBufferLike): void {
    this.#requests.delete(request)
    this.#requests.add(request)
    request.chunkCount += 1
    this.#retainedBytes += CHUNK_OVERHEAD_BYTES
    if (request.buffers.has(buffer)) return
    request.buffers.add(buffer)
    const refCount = this.#refCounts.get(buffer) ?? 0
    this.#refCounts.set(buffer, refCount + 1)
    if (refCount === 0) this.#retainedBytes += buffer.byteLength
  }

  #release(request: UnfinishedRequest): void {
    if (!this.#requests.delete(request)) return
    this.#retainedBytes -= request.chunkCount * CHUNK_OVERHEAD_BYTES
    request.chunkCount = 0
    for (const buffer of request.buffers) {
      const refCount = this.#refCounts.get(buffer) ?? 0
      if (refCount > 1) {
        this.#refCounts.set(buffer, refCount - 1)
      } else {
        this.#refCounts.delete(buffer)
        this.#retainedBytes -= buffer.byteLength
      }
    }
    request.buffers.clear()
  }
}

const createRequest = (refuse: UnfinishedRequest['refuse']): UnfinishedRequest => ({
  chunkCount: 0,
  buffers: new Set(),
  prefixBytes: 0,
  missingBytes: 0,
  isRefused: false,
  refuse,
})

const isWholeMessage = (chunk: Buffer): boolean =>
  chunk.length >= PREFIX_BYTES && chunk[0] === 0 && chunk.readUInt32BE(1) === chunk.length - PREFIX_BYTES

/** Advances a request's framing state by one chunk. Returns whether a message is compressed, and whether one has ended. */
function advanceFraming(
  request: UnfinishedRequest,
  chunk: Buffer,
): { readonly isCompressed: boolean; readonly hasEnded: boolean } {
  let hasEnded = false
  let position = 0
  while (position < chunk.length) {
    if (request.prefixBytes < PREFIX_BYTES) {
      const byte = chunk[position] ?? 0
      if (request.prefixBytes === 0 && byte !== 0) return { isCompressed: true, hasEnded }
      request.missingBytes = request.missingBytes * 256 + byte
      request.prefixBytes += 1
      position += 1
    } else {
      const consumedBytes = Math.min(request.missingBytes, chunk.length - position)
      request.missingBytes -= consumedBytes
      position += consumedBytes
    }
    if (request.prefixBytes === PREFIX_BYTES && request.missingBytes === 0) {
      request.prefixBytes = 0
      hasEnded = true
    }
  }
  return { isCompressed: false, hasEnded }
}
