import type { BatchImportProgress } from './import-batches'
import type { RowCounts } from './row-meter'

/** Measures an import by the bytes of its file, because the number of rows is known only at the end. */
export class ImportCounter {
  readonly #fileBytes: number | undefined
  #readBytes = 0
  /** The bytes skipped, or undefined until skipping ends. Skipping is fast and would distort the time estimate. */
  #skippedBytes: number | undefined
  #counts: RowCounts

  /** `size` is the file's size in bytes, or undefined for a pipe. `fromLine` is as for `importBatches`. */
  constructor(size: number | undefined, fromLine = 1) {
    this.#fileBytes = size
    this.#skippedBytes = fromLine > 1 ? undefined : 0
    this.#counts = { rows: 0, done: 0, total: size }
  }

  /** The rows that are written or refused, and the bytes that had been read by then. */
  get counts(): RowCounts {
    return this.#counts
  }

  /** Passes on the chunks of the file, and counts their bytes. */
  async *countBytes(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const chunk of chunks) {
      yield chunk
      this.#readBytes += chunk.length
    }
  }

  /** Updates the counts. Call it after each batch. */
  update({ accepted, refused }: BatchImportProgress): void {
    this.#skippedBytes ??= this.#readBytes
    const total = this.#fileBytes === undefined ? undefined : this.#fileBytes - this.#skippedBytes
    this.#counts = { rows: accepted + refused, done: this.#readBytes - this.#skippedBytes, total }
  }
}
