import { joinBytes, noBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'

/** Unpacks gzip one chunk at a time. A pipe would read far ahead, because Node limits its queues by chunks, not bytes. */
class Gunzip {
  readonly #stream = new DecompressionStream('gzip')
  readonly #writer = this.#stream.writable.getWriter()
  readonly #reader = this.#stream.readable.getReader()
  #nextOutput = this.#reader.read()

  /** Adds a chunk, and yields the output that is ready. Without a chunk, it yields all the rest. */
  async *unpack(chunk?: Uint8Array): AsyncGenerator<Uint8Array, void, undefined> {
    const written = chunk === undefined ? this.#writer.close() : this.#writer.write(new Uint8Array(chunk))
    try {
      for (;;) {
        const ready = await Promise.race([this.#nextOutput, written])
        const output = chunk === undefined ? await this.#nextOutput : ready
        if (output === undefined || output.done) return
        yield output.value as Uint8Array
        this.#nextOutput = this.#reader.read()
      }
    } catch (thrown) {
      throw new SandboxError('INVALID_ARGUMENT', text('rowFiles.damagedGzip'), { cause: thrown })
    }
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
  if (gunzip !== undefined) yield* gunzip.unpack()
}
