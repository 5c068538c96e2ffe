// All uses of rocksdb-native beyond its public interface. rocks-internals.test.ts fails if the library changes them.
import type RocksDB from 'rocksdb-native'
import type { RocksEntry, RocksRange } from 'rocksdb-native'

type Callback = (error?: Error | null) => void

interface PrivateSession extends RocksDB {
  _columnFamily: unknown
}

interface PrivateIterator extends AsyncIterable<RocksEntry> {
  _open(callback: Callback): Promise<void>
  /** Pushes up to `_capacity` entries, then null if there were fewer. */
  _read(callback: Callback): Promise<void>
  _destroy(callback: Callback): Promise<void>
  /** The maximum number of entries of the next read. It must not exceed the iterator's `capacity` at its creation. */
  _capacity: number
  push: (entry: RocksEntry | null) => boolean
}

/**
 * Directs the next operations of the writer's batches to the column family of `target`. The public interface has one
 * family per batch, so a write to several would not be atomic.
 */
export function switchColumnFamily(writer: RocksDB, target: RocksDB): void {
  const session = writer as PrivateSession
  session._columnFamily = (target as PrivateSession)._columnFamily
}

/**
 * Reads the binding's iterator page by page, which limits the memory of a scan. The public stream reads ahead, and
 * cannot shrink its pages when values are large. A new stream for each page would make scans about a tenth slower.
 */
export class NativeIterator {
  readonly #iterator: PrivateIterator
  #page: RocksEntry[] = []
  #isOpen = false
  #hasEnded = false

  /** Creates an iterator whose pages have at most `maxEntries` entries. */
  constructor(
    session: RocksDB,
    range: RocksRange,
    options: { readonly reverse: boolean; readonly values: boolean; readonly maxEntries: number },
  ) {
    const { reverse, values, maxEntries } = options
    const { gt = null, gte = null, lt = null, lte = null } = range
    // The binding merges its two arguments. With a single object of a fixed shape, that is a fast copy.
    const settings = { gt, gte, lt, lte, reverse, values, capacity: maxEntries }
    this.#iterator = session.iterator(settings) as PrivateIterator
    this.#iterator.push = (entry) => {
      if (entry === null) this.#hasEnded = true
      else this.#page.push(entry)
      return true
    }
  }

  /** Reads the given number of entries. It returns fewer only at the end. */
  async read(entries: number): Promise<readonly RocksEntry[]> {
    if (this.#hasEnded) return []
    if (!this.#isOpen) {
      await awaitCallback((callback) => this.#iterator._open(callback))
      this.#isOpen = true
    }
    this.#page = []
    this.#iterator._capacity = entries
    await awaitCallback((callback) => this.#iterator._read(callback))
    return this.#page
  }

  close(): Promise<void> {
    return awaitCallback((callback) => this.#iterator._destroy(callback))
  }
}

function awaitCallback(start: (callback: Callback) => Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error) reject(error)
      else resolve()
    }).catch(reject)
  })
}
