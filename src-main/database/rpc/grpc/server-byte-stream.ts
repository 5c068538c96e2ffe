import type { ServerDuplexStream } from '@grpc/grpc-js'
import type { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { ByteStream, ByteStreamListener } from '../byte-stream'
import { nodeUnavailable } from '../errors/call-errors'
import { grpcStatusCodes, grpcStatusOf } from '../errors/grpc-status'
import { asBytes, writeBytes } from './byte-view'
import { toStatusText } from './status-text'

/** The server's end of a bidirectional gRPC stream. */
export class ServerByteStream implements ByteStream {
  readonly peer: string
  readonly #stream: ServerDuplexStream<Uint8Array, Uint8Array>
  readonly #method: string
  #isClosed = false

  constructor(method: string, stream: ServerDuplexStream<Uint8Array, Uint8Array>) {
    this.#stream = stream
    this.#method = method
    this.peer = stream.getPeer()
  }

  listen(listener: ByteStreamListener): void {
    let hasEnded = false
    const finish = (error: SandboxError | undefined): void => {
      if (hasEnded) return
      hasEnded = true
      listener.ended(error)
    }
    this.#stream.on('data', (bytes: Uint8Array) => {
      if (!hasEnded) listener.frame(asBytes(bytes))
    })
    this.#stream.once('end', () => {
      finish(undefined)
    })
    // The library also emits this event after a normal end.
    this.#stream.once('cancelled', () => {
      finish(nodeUnavailable(this.peer, this.#method, true, text('requestErrors.otherEndClosed')))
    })
  }

  write(bytes: Uint8Array, onWritten?: () => void): boolean {
    if (this.#isClosed || this.#stream.cancelled) return false
    return writeBytes(this.#stream, bytes, onWritten)
  }

  close(error?: SandboxError): void {
    if (this.#isClosed) return
    this.#isClosed = true
    if (error === undefined) {
      this.#stream.end()
    } else {
      const code = grpcStatusCodes[grpcStatusOf(error)]
      this.#stream.emit('error', {
        code,
        details: toStatusText(error.message),
        message: error.message,
        name: error.name,
      })
    }
  }
}
