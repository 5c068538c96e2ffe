import type { SandboxError } from '#base/errors/sandbox-error'
import type { TextValue } from '#locales/text'

/** The receiver of a stream's frames and of its end. Its methods must not throw. */
export interface ByteStreamListener {
  /** Receives a frame. Its bytes never change, so the listener may keep them. */
  frame(bytes: Uint8Array): void
  /** Reports the end of the stream, once. `error` is undefined if both ends closed it normally. */
  ended(error: SandboxError | undefined): void
}

/** A bidirectional stream of frames between two nodes. */
export interface ByteStream {
  /** The `host:port` of the other end, or a text if it has none. */
  readonly peer: TextValue
  /** Sets the stream's listener. Call it in the event-loop turn that created the stream. */
  listen(listener: ByteStreamListener): void
  /**
   * Sends a frame. Returns false if the buffer is full; the caller should then wait for `onWritten`.
   * @param bytes must never change afterwards, because the other end may keep them without a copy
   * @param onWritten called when the transport has accepted the bytes; not called if the stream ends first
   */
  write(bytes: Uint8Array, onWritten?: () => void): boolean
  /** Closes the stream, and reports `error` to the other end. */
  close(error?: SandboxError): void
}

/** Handles a stream that the other end opened. */
export type StreamHandler = (stream: ByteStream) => void
