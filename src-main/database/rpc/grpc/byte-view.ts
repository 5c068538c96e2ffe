import type { Writable } from 'node:stream'

/** Fields decoded from a plain array are plain arrays, too. */
export function asBytes(buffer: Uint8Array): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength)
}

/** A view of the bytes as the Buffer that the gRPC library needs. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/** @returns false if the stream is full */
export function writeBytes(stream: Writable, bytes: Uint8Array, written: (() => void) | undefined): boolean {
  return stream.write(bytes, (error) => {
    if (!error) written?.()
  })
}
