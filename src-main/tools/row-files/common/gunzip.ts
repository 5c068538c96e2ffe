import {
  Z_BUF_ERROR,
  Z_NO_FLUSH,
  Z_OK,
  Z_STREAM_END,
  zlibInflate,
  zlibInflateInit2,
  zlibInflateReset,
  ZStream,
} from 'pako'
import { joinBytes, noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'

const OUTPUT_BYTES = 64 * 1024
/** zlib's value for the largest window, 15, plus 16 for the format gzip. */
const GZIP_WINDOW_BITS = 31

const damagedError = (reason: string) =>
  new SandboxError('INVALID_ARGUMENT', text('rowFiles.damagedGzip'), { details: { reason } })

/** Unpacks gzip one chunk at a time. A file can have several members, as `bgzip` and `cat` write them. */
class Gunzip {
  readonly #stream = new ZStream()
  #isInMember = true

  constructor() {
    zlibInflateInit2(this.#stream, GZIP_WINDOW_BITS)
  }

  /** Yields what a chunk unpacks to, in pieces, so that a caller can stop before a huge output. */
  *unpack(chunk: Uint8Array): Generator<Uint8Array, void, undefined> {
    const stream = Object.assign(this.#stream, { input: chunk, next_in: 0, avail_in: chunk.length })
    while (stream.avail_in > 0 || (this.#isInMember && stream.avail_out === 0)) {
      // Like gzip, ignore the zeros with which tapes and archives pad a file.
      if (!this.#isInMember && chunk[stream.next_in] === 0) {
        stream.next_in += 1
        stream.avail_in -= 1
        continue
      }
      Object.assign(stream, { output: new Uint8Array(OUTPUT_BYTES), next_out: 0, avail_out: OUTPUT_BYTES })
      const status = zlibInflate(stream, Z_NO_FLUSH)
      if (status !== Z_OK && status !== Z_STREAM_END && status !== Z_BUF_ERROR) throw damagedError(stream.msg)
      this.#isInMember = status !== Z_STREAM_END
      if (!this.#isInMember) zlibInflateReset(stream)
      if (stream.next_out > 0) yield stream.output.subarray(0, stream.next_out)
    }
  }

  /** @throws SandboxError INVALID_ARGUMENT if the file has ended within a member */
  finish(): void {
    if (this.#isInMember) throw damagedError('unexpected end of file')
  }
}

/**
 * Yields the bytes of a file, and unpacks them if they begin like gzip (RFC 1952).
 * @throws SandboxError INVALID_ARGUMENT if they cannot be unpacked; the errors of the file
 */
export async function* gunzipIfPacked(file: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  let head: Uint8Array | undefined = noBytes
  let gunzip: Gunzip | undefined
  for await (let chunk of file) {
    if (head !== undefined) {
      chunk = head = joinBytes([head, chunk])
      if (head.length < 2) continue
      if (head[0] === 0x1f && head[1] === 0x8b) gunzip = new Gunzip()
      head = undefined
    }
    yield* gunzip?.unpack(chunk) ?? [chunk]
  }
  if (head !== undefined) yield head
  gunzip?.finish()
}
