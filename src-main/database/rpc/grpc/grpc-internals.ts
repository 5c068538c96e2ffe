// All uses of grpc-js beyond its public interface. grpc-internals.test.ts fails if the library changes them.
import {
  CallCredentials,
  ChannelCredentials,
  type experimental,
  type ServerInterceptingCallInterface,
} from '@grpc/grpc-js'

type Socket = experimental.SecureConnectResult['socket']

/** The part of an HTTP/2 stream that is needed to limit and count requests. */
export interface RequestStream {
  prependListener(event: 'data', listener: (chunk: Buffer) => void): unknown
  on(event: 'close', listener: () => void): unknown
  close(): void
}

/**
 * Returns the HTTP/2 stream of a call, which an interceptor can do only if no earlier one has wrapped the call. The public interface reports a
 * request once it is complete and decompressed, which is too late to limit its memory.
 */
export const requestStreamOf = (call: ServerInterceptingCallInterface): RequestStream =>
  (call as unknown as { readonly stream: RequestStream }).stream

/**
 * Plaintext credentials that can destroy the sockets of their client. With the public interface, a socket stays open
 * until the server closes it, so unresponsive nodes could use up the file descriptors.
 */
export class SocketTrackingCredentials extends ChannelCredentials {
  readonly #sockets = new Set<Socket>()
  #isDestroyed = false

  destroy(): void {
    this.#isDestroyed = true
    for (const socket of this.#sockets) socket.destroy()
  }

  _isSecure(): boolean {
    return false
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this
  }

  _createSecureConnector(): experimental.SecureConnector {
    const callCredentials = CallCredentials.createEmpty()
    return {
      connect: (socket) => {
        // The rejection makes the library close the socket.
        if (this.#isDestroyed) return Promise.reject(new Error('The client is closed.'))
        this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)))
        return Promise.resolve({ socket, secure: false })
      },
      waitForReady: () => Promise.resolve(),
      getCallCredentials: () => callCredentials,
      destroy: () => undefined,
    }
  }
}
