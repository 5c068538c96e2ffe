import { gunzipSync, gzipSync } from 'node:zlib'
import { onTestFinished, vi } from 'vitest'

/** Lets this test compress and decompress in its own thread. A simulated clock would not wait for Node's thread pool. */
export function useInlineGzip(): void {
  vi.stubGlobal('CompressionStream', streamClassOf(gzipSync))
  vi.stubGlobal('DecompressionStream', streamClassOf(gunzipSync))
  onTestFinished(() => void vi.unstubAllGlobals())
}

const streamClassOf = (convert: (bytes: Uint8Array) => Uint8Array) =>
  class extends TransformStream<Uint8Array, Uint8Array> {
    constructor() {
      const chunks: Uint8Array[] = []
      super({
        transform: (chunk) => void chunks.push(chunk),
        flush: (controller) => {
          controller.enqueue(convert(Buffer.concat(chunks)))
        },
      })
    }
  }
