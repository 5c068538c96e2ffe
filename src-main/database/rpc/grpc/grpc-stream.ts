import type { DescMethodBiDiStreaming } from '@bufbuild/protobuf'
import { status, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js'
import type { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { ByteStream, ByteStreamListener } from '../byte-stream'
import { nodeUnavailable } from '../errors/call-errors'
import { asBuffer, asBytes, writeBytes } from './byte-view'
import { toCallError } from './call-failure'
import { callMetadata } from './call-metadata'
import { checkAddress } from './check-address'
import { connectionOptions } from './connection-options'
import { NodeClient } from './node-client'

/**
 * Opens a stream over its own connection, without a deadline. Returns at once: writes wait for the connection, and if
 * it fails, the stream ends with RPC_UNAVAILABLE.
 *
 * @throws SandboxError INVALID_ARGUMENT if the address is not `host:port`
 */
export function openGrpcStream(
  address: string,
  method: DescMethodBiDiStreaming,
  maxMessageBytes: number,
  secret?: string,
): ByteStream {
  checkAddress(address)
  const client = new NodeClient(address, connectionOptions(maxMessageBytes))
  const name = `${method.parent.typeName}/${method.name}`
  return new ClientByteStream(address, name, client, secret)
}

class ClientByteStream implements ByteStream {
  readonly peer: string
  readonly #method: string
  readonly #client: NodeClient
  readonly #stream: ClientDuplexStream<Uint8Array, Uint8Array>
  #isClosed = false

  constructor(address: string, method: string, client: NodeClient, secret: string | undefined) {
    this.peer = address
    this.#method = method
    this.#client = client
    this.#stream = client.makeBidiStreamRequest(`/${method}`, asBuffer, asBytes, callMetadata({ secret }))
  }

  listen(listener: ByteStreamListener): void {
    let hasEnded = false
    const finish = (error: SandboxError | undefined): void => {
      if (hasEnded) return
      hasEnded = true
      this.#isClosed = true
      this.#client.destroy()
      listener.ended(error)
    }
    this.#stream.on('data', (bytes: Uint8Array) => {
      if (!hasEnded) listener.frame(asBytes(bytes))
    })
    this.#stream.on('error', (error: ServiceError) => {
      finish(
        toCallError(error, {
          address: this.peer,
          method: this.#method,
          timeoutMs: 0,
          isCancelledByCaller: this.#isClosed,
        }),
      )
    })
    this.#stream.on('status', ({ code }) => {
      // For any other status, an error event follows with more details.
      if (code === status.OK) finish(undefined)
    })
    this.#stream.on('close', () => {
      finish(nodeUnavailable(this.peer, this.#method, true, text('requestErrors.streamClosed')))
    })
  }

  write(bytes: Uint8Array, onWritten?: () => void): boolean {
    if (this.#isClosed) return false
    return writeBytes(this.#stream, bytes, onWritten)
  }

  close(error?: SandboxError): void {
    if (this.#isClosed) return
    this.#isClosed = true
    if (error === undefined) this.#stream.end()
    else this.#stream.cancel()
  }
}
