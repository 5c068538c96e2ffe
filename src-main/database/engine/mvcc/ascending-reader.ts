import { compareBytes, type KeyValue } from '#base/bytes/bytes'
import type { IterateOptions, RawIterator, RawReader } from '#database/raw-engines/raw-engine'

/** The number of other entries after which the rest are skipped with a seek, which costs about as much. */
const ENTRIES_BEFORE_SEEK = 32

/** Reads keys in ascending order with one iterator, which fetches many at once. Large values are left empty. */
export class AscendingReader {
  readonly #reader: RawReader
  readonly #options: IterateOptions
  #iterator: RawIterator | undefined
  #entry: KeyValue | undefined

  /** Creates a reader of the keys before `end`. It opens its iterator at the first key that it is asked for. */
  constructor(reader: RawReader, columnFamily: string, end: Uint8Array) {
    this.#reader = reader
    this.#options = { columnFamily, range: { end }, skipLargeValues: true }
  }

  /** Returns the entry of a key, which must be greater than the one before. */
  async get(key: Uint8Array): Promise<KeyValue | undefined> {
    this.#iterator ??= this.#reader.iterate({ ...this.#options, range: { ...this.#options.range, start: key } })
    for (let skipped = 0; this.#entry === undefined || compareBytes(this.#entry.key, key) < 0; skipped += 1) {
      if (skipped === ENTRIES_BEFORE_SEEK) this.#iterator.seek(key)
      this.#entry = await this.#iterator.next()
      if (this.#entry === undefined) return undefined
    }
    return compareBytes(this.#entry.key, key) === 0 ? this.#entry : undefined
  }

  async close(): Promise<void> {
    await this.#iterator?.close()
  }
}
