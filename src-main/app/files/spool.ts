import { randomUUID } from 'node:crypto'
import { open, rm, type FileHandle } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from '#locales/app/text'
import { withReadableError } from './file-errors'

const MAX_MEMORY_BYTES = 4 * 1024 * 1024

/**
 * Holds bytes until it is known that they may be passed on: a few in memory, and the rest in a temporary file. Only its
 * owner can open that file, and it loses its name at once, so that not even a kill leaves rows behind.
 * Methods throw SandboxError DISK_*.
 */
export class Spool {
  #chunks: Uint8Array[] = []
  #bytes = 0
  #file: FileHandle | undefined

  async write(bytes: Uint8Array): Promise<void> {
    this.#bytes += bytes.length
    if (this.#bytes <= MAX_MEMORY_BYTES) this.#chunks.push(bytes)
    else await withReadableError(text('fileErrors.writeTemporary', { path: tmpdir() }), this.#writeToFile(bytes))
  }

  /** Yields all bytes. */
  async *read(): AsyncGenerator<Uint8Array, void, undefined> {
    yield* this.#chunks
    if (this.#file !== undefined)
      yield* this.#file.createReadStream({ start: 0, autoClose: false, highWaterMark: 1 << 20 })
  }

  /** Discards all bytes. */
  async clear(): Promise<void> {
    const file = this.#file
    this.#chunks = []
    this.#bytes = 0
    this.#file = undefined
    await file?.close()
  }

  async #writeToFile(bytes: Uint8Array): Promise<void> {
    if (this.#file === undefined) {
      const path = join(tmpdir(), `dingo-sandbox-${randomUUID()}`)
      this.#file = await open(path, 'wx+', 0o600)
      await rm(path)
    }
    await this.#file.writeFile(bytes)
  }
}
