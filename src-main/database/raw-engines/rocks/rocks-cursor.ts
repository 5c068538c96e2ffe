import type { RocksEntry, RocksRange } from 'rocksdb-native'
import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { systemColumnFamily } from '../column-family'
import { plainBytes, type CursorRequest, type RawCursor } from '../core/raw-driver'
import { fromRocksError } from '../native-errors'
import { keyOfRecord, recordRange } from './large-value-index'
import { NativeIterator } from './rocks-internals'
import type { RocksSnapshot } from './rocks-snapshot'

/** The size of the first page after the start or a seek. */
const FIRST_PAGE_ENTRIES = 16
const MIN_PAGE_ENTRIES = 4
/** The maximum number of entries in a page. It keeps a page below 16 MiB, because all but the last value are below 32 KiB. */
const MAX_PAGE_ENTRIES = 512
/** The factor by which pages grow, so that a short scan reads little more than it needs. */
const PAGE_GROWTH = 8
/** The size that a page aims for. Its number of entries is estimated from the previous page. */
const TARGET_PAGE_BYTES = 256 * 1024

/**
 * Reads one family from a snapshot. The binding limits pages by entries, not bytes, so each native iterator ends at the
 * next large value, or before it if it is skipped.
 */
export class RocksCursor implements RawCursor {
  readonly #snapshot: RocksSnapshot
  readonly #request: CursorRequest<unknown>
  readonly #largeKeys: LargeValueKeys | undefined
  readonly #directory: string
  #position: RocksRange
  #iterator: NativeIterator | undefined
  /** The key with a large value at which the native iterator ends, or undefined if it runs to the end of the range. */
  #largeKey: Uint8Array | undefined
  #hasPendingSeek = false
  #pageEntries = FIRST_PAGE_ENTRIES
  #remainingEntries: number

  /** Creates a cursor that releases `snapshot` when it closes. With `hasLargeValues`, it consults the records of `LargeValueIndex`. */
  constructor(snapshot: RocksSnapshot, request: CursorRequest<unknown>, hasLargeValues: boolean, directory: string) {
    this.#snapshot = snapshot
    this.#request = request
    this.#directory = directory
    this.#remainingEntries = request.limit
    const { columnFamily, start, end, reverse, limit, keysOnly, skipLargeValues } = request
    this.#position = reverse ? { lt: end ?? null } : { gte: start ?? null }
    if (hasLargeValues && !keysOnly && (limit > 1 || skipLargeValues))
      this.#largeKeys = new LargeValueKeys(snapshot, columnFamily, reverse)
  }

  async readPage(): Promise<readonly KeyValue[]> {
    try {
      if (this.#hasPendingSeek) await this.#closeAllIterators()
      while (this.#remainingEntries > 0) {
        this.#iterator ??= await this.#openDataIterator()
        const page = await this.#iterator.read(Math.min(this.#pageEntries, this.#remainingEntries))
        if (page.length > 0) return this.#consumePage(page)
        const largeKey = this.#largeKey
        if (largeKey === undefined) break
        this.#position = this.#request.reverse ? { lt: largeKey } : { gt: largeKey }
        await this.#closeDataIterator()
        if (!this.#request.skipLargeValues) continue
        this.#remainingEntries -= 1
        return [{ key: largeKey, value: noBytes }]
      }
      return []
    } catch (thrown) {
      throw fromRocksError(thrown, 'readRange', this.#directory)
    }
  }

  seek(key: Uint8Array): void {
    this.#position = this.#request.reverse ? { lte: key } : { gte: key }
    this.#pageEntries = FIRST_PAGE_ENTRIES
    this.#hasPendingSeek = true
  }

  async close(): Promise<void> {
    await this.#closeAllIterators()
    await this.#snapshot.release()
  }

  /** Converts a native page, counts it against the limit, and adapts the next page's length to its size. */
  #consumePage(page: readonly RocksEntry[]): readonly KeyValue[] {
    let bytes = 0
    const entries = page.map(({ key, value }) => {
      bytes += key.length + (value?.length ?? 0)
      return { key: plainBytes(key), value: value === null ? noBytes : plainBytes(value) }
    })
    this.#remainingEntries -= page.length
    const entriesPerTargetPage = Math.floor((TARGET_PAGE_BYTES * page.length) / bytes)
    const maxEntries = Math.min(MAX_PAGE_ENTRIES, PAGE_GROWTH * this.#pageEntries)
    this.#pageEntries = Math.min(maxEntries, Math.max(MIN_PAGE_ENTRIES, entriesPerTargetPage))
    return entries
  }

  async #openDataIterator(): Promise<NativeIterator> {
    const { columnFamily, start, end, reverse, keysOnly, skipLargeValues } = this.#request
    // Each bound is named, because spreading objects of changing shapes costs a tenth of a seek's time.
    const { gt = null, gte = start ?? null, lt = end ?? null, lte = null } = this.#position
    let range: RocksRange = { gt, gte: gt ? null : gte, lt: lte ? null : lt, lte }
    const large = this.#largeKeys && (await this.#largeKeys.next(range))
    this.#largeKey = large
    if (large !== undefined && skipLargeValues)
      range = { ...this.#position, ...(reverse ? { gt: large } : { lt: large }) }
    else if (large !== undefined) range = { ...this.#position, ...(reverse ? { gte: large } : { lte: large }) }
    const maxEntries = Math.min(MAX_PAGE_ENTRIES, this.#remainingEntries)
    return new NativeIterator(this.#snapshot.session(columnFamily), range, { reverse, values: !keysOnly, maxEntries })
  }

  async #closeAllIterators(): Promise<void> {
    this.#hasPendingSeek = false
    await this.#closeDataIterator()
    await this.#largeKeys?.close()
  }

  async #closeDataIterator(): Promise<void> {
    const iterator = this.#iterator
    this.#iterator = undefined
    await iterator?.close()
  }
}

/** Finds the keys with large values, in the snapshot that the cursor reads. */
class LargeValueKeys {
  readonly #family: string
  readonly #reverse: boolean
  readonly #snapshot: RocksSnapshot
  #recordIterator: NativeIterator | undefined
  #page: Uint8Array[] = []

  constructor(snapshot: RocksSnapshot, family: string, reverse: boolean) {
    this.#snapshot = snapshot
    this.#family = family
    this.#reverse = reverse
  }

  async next(range: RocksRange): Promise<Uint8Array | undefined> {
    if (this.#page.length === 0) {
      const session = this.#snapshot.session(systemColumnFamily)
      const options = { reverse: this.#reverse, values: false, maxEntries: FIRST_PAGE_ENTRIES }
      this.#recordIterator ??= new NativeIterator(session, recordRange(this.#family, range), options)
      const records = await this.#recordIterator.read(FIRST_PAGE_ENTRIES)
      this.#page = records.map(({ key }) => keyOfRecord(this.#family, key))
    }
    return this.#page.shift()
  }

  async close(): Promise<void> {
    const records = this.#recordIterator
    this.#recordIterator = undefined
    this.#page = []
    await records?.close()
  }
}
