// Multi-version concurrency control (MVCC), for keys outside transactions.
//
// A client that reads many keys, with several requests, wants to see them as they were at one moment. If writes
// replaced values in place, it would have to lock the writers out until it is done.
//
// So a write replaces nothing. It adds a VERSION of its key, with a timestamp from the coordinators' timestamp oracle
// (TSO). A delete adds a version too, called a TOMBSTONE. A read at a timestamp takes the newest version up to that
// timestamp, and ignores later ones. A read without a timestamp takes the newest of all.
//
// The raw engine knows only sorted bytes. version-codec.ts therefore stores a version under the user's key, followed by
// the timestamp with all bits inverted, so that the newest version sorts first. It also pads the key, so that the
// versions of "ada" cannot mix with those of "adam". A read is then one seek.
//
// EXAMPLE
//
// A client puts ada=red at 10, bob=green at 20 and ada=blue at 30, and deletes bob at 40. (Real timestamps are
// milliseconds, followed by an 18-bit counter.) The raw engine now has four entries, in this order:
//
//   stored key   value        read at 15   read at 35   read at 45
//   ada, 30      blue                      blue         blue
//   ada, 10      red          red
//   bob, 40      tombstone                              not found
//   bob, 20      green                     green
//
// The read of ada at 15 seeks to (ada, 15), which sorts between the two versions, and finds (ada, 10). The read of bob
// at 15 finds no further version of bob: the key did not exist yet.
//
// Versions would pile up forever, so garbage collection discards the history below a SAFE POINT. With the safe point
// 35, `RegionCollector` removes only (ada, 10): a read at 35 still needs (ada, 30) and (bob, 20). With 45, it also
// removes both versions of bob. A value whose TTL has expired counts as a tombstone. Deleting a range is the exception
// to all this: it removes the versions at once.
//
// Stores fetch timestamps a few seconds ahead, so a new write can still appear below a recent read. It is always above
// the region's last write, though, which client/read-points.ts uses to read many regions as of one moment.
//
// A seek needs an iterator, which costs far more than a get. So `MvccStore` caches the newest timestamp of recent keys,
// which gives it their exact stored keys, and can build a Bloom filter to recognize new keys.
//
// INVARIANTS
//
// 1. A later write to a region has a greater timestamp, even under a new leader. Otherwise an older version would hide
//    it. Each replica keeps its `maxAppliedTs` for that.
//    Asserted in raft-loop.ts: "timestamps grow".
// 2. Garbage collection changes no read at or above the safe point.
//    Asserted in region-collector.ts: "versions above the safe point stay".
// 3. A tombstone is never removed before the versions that it hides, or bob would be green again. `removableRun` puts
//    it into one batch with the last of them.
// 4. A read below the safe point fails, because its version may be gone. The client chooses the timestamp, so
//    `MvccReader` returns an error.
// 5. The cache and the filter learn of every change, because all changes go through `write` or `replace` below.
//
// SOURCES
//
// The stored bytes are DingoDB's (src/mvcc/codec.cc), and src/mvcc/reader.cc has its reads. Transactions use the same
// encoding of keys in other column families: see decide-transaction.ts.

import type { KeyValue } from '#base/bytes/bytes'
import { markCovered } from '#base/coverage-points'
import type { KeyRange } from '#database/model/key-range'
import type { ReadWay } from '#database/model/raw-engine-work'
import { defaultColumnFamily } from '#database/raw-engines/column-family'
import type { CallCause, RawEngine, RawReader, WriteOptions } from '#database/raw-engines/raw-engine'
import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { KeyFilter } from './key-filter'
import { deletesManyKeys, toMapKey, NewestTimestampCache } from './newest-timestamp-cache'
import { firstEntry } from './newest-versions'
import { SpaceReclaimer } from './space-reclaimer'
import { encodeKey, encodeVersionKey, versionRange, versionTimestamp } from './version-codec'
import { awaitAllReads, visitVersions } from './visit-versions'

/** This many iterators per batch read keep the thread pool busy. */
const MAX_CONCURRENT_ITERATORS = 32
/** The number of keys looked up in batches after which the store builds a Bloom filter, which pays off for imports. */
const LOOKUPS_BEFORE_FILTER = 4_096
const MIN_BATCH_KEYS = 16

/**
 * Stores versioned keys in a raw engine. All writes to regions must go through this class, so that its timestamp cache
 * and Bloom filter stay correct.
 */
export class MvccStore {
  readonly rawEngine: RawEngine
  readonly timestampCache = new NewestTimestampCache()
  readonly #getBatcher: GetBatcher
  readonly #reclaimer: SpaceReclaimer
  #filter: KeyFilter | undefined
  #lookupCount = 0
  #replacementsInFlight = 0
  #closingIterators = 0

  constructor(rawEngine: RawEngine) {
    this.rawEngine = rawEngine
    this.#getBatcher = new GetBatcher(rawEngine)
    this.#reclaimer = new SpaceReclaimer(rawEngine)
  }

  /** Writes a batch. Its operations on the column family `default` must be versions or delete ranges. */
  async write(batch: RawWriteBatch, options?: WriteOptions): Promise<void> {
    const filter = this.#filter
    filter?.add(batch.operations)
    try {
      await this.timestampCache.trackWrite(batch.operations, () => this.rawEngine.write(batch, options))
    } finally {
      // The scan of a newer filter may have missed this write.
      if (this.#filter !== filter) this.#filter?.add(batch.operations)
    }
    // A Bloom filter cannot forget keys, so those of dropped tables would fill it.
    if (batch.deletesRanges && batch.operations.some(deletesManyKeys)) this.#discardFilter()
    this.#reclaimer.noteWritten(batch.operations)
  }

  /** Runs a change that bypasses {@link write}, such as an ingest, and invalidates the cache and the filter. */
  async replace<T>(change: (rawEngine: RawEngine) => Promise<T>): Promise<T> {
    this.#discardFilter()
    this.#replacementsInFlight += 1
    try {
      return await this.timestampCache.trackRangeChange(() => change(this.rawEngine))
    } finally {
      this.#replacementsInFlight -= 1
    }
  }

  /**
   * Returns a predicate that is true only for keys without a version, lock or commit record. It may be false for any
   * key. Use it at once, while nothing writes to the range.
   * @param range the region's range
   * @param count the number of keys that the caller is about to look up
   */
  newKeyPredicate(range: KeyRange, count: number): (key: Uint8Array) => boolean {
    const isNewKey = this.newKeyPredicateIfReady(range)
    if (isNewKey !== undefined) return isNewKey
    if (count >= MIN_BATCH_KEYS) this.#lookupCount += count
    if (count >= MIN_BATCH_KEYS && this.#lookupCount >= LOOKUPS_BEFORE_FILTER && this.#replacementsInFlight === 0) {
      this.#filter ??= new KeyFilter()
      void this.#filter.scan(this.rawEngine, range)
    }
    return () => false
  }

  /**
   * Returns the predicate of {@link newKeyPredicate} if writes have already built a filter for the range. The filter gets
   * each later key before the raw engine does, so the predicate also holds for a snapshot that is taken in the same
   * tick.
   */
  newKeyPredicateIfReady(range: KeyRange): ((key: Uint8Array) => boolean) | undefined {
    return this.#filter?.newKeyPredicate(range)
  }

  #discardFilter(): void {
    this.#filter?.discard()
    this.#filter = undefined
    this.#lookupCount = 0
  }

  /** Returns the newest stored value of a key up to a timestamp, which may be a tombstone. */
  async getStored(key: Uint8Array, ts: bigint | undefined, cause?: CallCause): Promise<Uint8Array | undefined> {
    const mapKey = toMapKey(encodeKey(key))
    const cachedTs = this.timestampCache.find(mapKey)
    if (cachedTs !== undefined && (ts === undefined || cachedTs <= ts)) {
      const storedValue = await this.#getBatcher.get(encodeVersionKey(key, cachedTs), cause) // @stage rawEngine.get
      // The version can be missing, because its range may have been deleted in the meantime.
      if (storedValue !== undefined) {
        if (cause?.traceIds) this.#reportLookup(cause.traceIds, 'point-read', key, ts, encodeVersionKey(key, cachedTs))
        return storedValue
      }
      markCovered('a key disappears while it is read')
    }
    const lookup = ts === undefined ? this.timestampCache.beginLookup(mapKey) : undefined
    let found: KeyValue | undefined
    try {
      found = await this.#seekNewestVersion(key, ts, cause)
    } finally {
      if (lookup !== undefined) this.timestampCache.endLookup(mapKey, lookup, found && versionTimestamp(found.key))
    }
    if (cause?.traceIds) this.#reportLookup(cause.traceIds, 'seek', key, ts, found?.key)
    return found?.value
  }

  #reportLookup(traceIds: readonly string[], way: ReadWay, key: Uint8Array, ts?: bigint, storedKey?: Uint8Array): void {
    this.rawEngine.calls.reportLookup({ traceIds, way, range: versionRange(key, ts), key: storedKey })
  }

  /**
   * Finds the newest version of a key, and closes the iterator in the background: that is one of three trips to the raw
   * engine's threads. A failure to close does not make the version wrong.
   */
  async #seekNewestVersion(key: Uint8Array, ts: bigint | undefined, cause?: CallCause): Promise<KeyValue | undefined> {
    const iterator = this.rawEngine.iterate({ range: versionRange(key, ts), limit: 1, ...cause })
    try {
      return await iterator.next()
    } finally {
      this.#closingIterators += 1
      const closed = iterator.close().then(this.#noteIteratorClosed, this.#noteIteratorClosed)
      // Otherwise, iterators would pile up in an engine that closes them slowly.
      if (this.#closingIterators > MAX_CONCURRENT_ITERATORS) await closed
    }
  }

  readonly #noteIteratorClosed = (): void => {
    this.#closingIterators -= 1
  }

  /**
   * Returns the newest stored value of each key, including tombstones. The keys must differ, and the caller must
   * prevent concurrent writes. Only keys without a cached timestamp need an iterator.
   */
  async getManyStored(keys: readonly Uint8Array[]): Promise<ReadonlyArray<Uint8Array | undefined>> {
    const cachedVersionKeys: Uint8Array[] = []
    const uncachedKeys: Uint8Array[] = []
    const cacheHits = keys.map((key) => {
      const ts = this.timestampCache.find(toMapKey(encodeKey(key)))
      if (ts === undefined) uncachedKeys.push(key)
      else cachedVersionKeys.push(encodeVersionKey(key, ts))
      return ts !== undefined
    })
    const cachedValues = (await this.rawEngine.getMany(cachedVersionKeys)).values()
    const uncachedValues = (await readNewestValues(this.rawEngine, uncachedKeys)).values()
    return cacheHits.map((isHit) => (isHit ? cachedValues : uncachedValues).next().value as Uint8Array | undefined)
  }
}

interface PendingGet extends CallCause {
  readonly key: Uint8Array
  readonly resolve: (value: Uint8Array | undefined) => void
  readonly reject: (reason: unknown) => void
}

/** Combines the gets that begin before the next microtask, which saves trips to the raw engine's threads. */
class GetBatcher {
  readonly #reader: RawReader
  #pendingGets: PendingGet[] = []

  constructor(reader: RawReader) {
    this.#reader = reader
  }

  get(key: Uint8Array, { traceIds }: CallCause = {}): Promise<Uint8Array | undefined> {
    return new Promise((resolve, reject) => {
      if (this.#pendingGets.push({ key, traceIds, resolve, reject }) === 1) queueMicrotask(() => void this.#flush())
    })
  }

  /** Reads the keys of all pending gets with one `getMany`, and settles their promises. Never rejects. */
  async #flush(): Promise<void> {
    const pendingGets = this.#pendingGets
    this.#pendingGets = []
    try {
      const traceIds = pendingGets.flatMap((pendingGet) => pendingGet.traceIds ?? [])
      const cause = traceIds.length === 0 ? undefined : { traceIds }
      const values = await this.#reader.getMany(
        pendingGets.map(({ key }) => key),
        cause,
      )
      for (const [position, { resolve }] of pendingGets.entries()) resolve(values[position])
    } catch (error) {
      for (const { reject } of pendingGets) reject(error)
    }
  }
}

/** Returns the newest stored value of each key up to a timestamp, including tombstones. The keys must differ. */
export function readNewestValues(
  reader: RawReader,
  keys: readonly Uint8Array[],
  ts?: bigint,
  cause?: CallCause,
): Promise<ReadonlyArray<Uint8Array | undefined>> {
  return (keys.length > MAX_CONCURRENT_ITERATORS ? scanNewestValues : readEachNewest)(reader, keys, ts, cause)
}

/** Works like {@link readNewestValues} for many different keys; neighbouring keys share an iterator. */
async function scanNewestValues(
  reader: RawReader,
  keys: readonly Uint8Array[],
  newestTs: bigint | undefined,
  cause: CallCause | undefined,
): Promise<ReadonlyArray<Uint8Array | undefined>> {
  const values = new Array<Uint8Array | undefined>(keys.length)
  const visitors = keys.map((key, position) => ({
    key,
    newestTs,
    visit: ({ value }: KeyValue) => {
      values[position] = value
      return false
    },
  }))
  await visitVersions(reader, defaultColumnFamily, visitors, cause)
  return values
}

async function readEachNewest(
  reader: RawReader,
  keys: readonly Uint8Array[],
  ts: bigint | undefined,
  cause: CallCause | undefined,
): Promise<ReadonlyArray<Uint8Array | undefined>> {
  const values = new Array<Uint8Array | undefined>(keys.length)
  const remainingKeys = keys.entries()
  const readRemaining = async () => {
    for (const [position, key] of remainingKeys) {
      values[position] = (await firstEntry(reader, { range: versionRange(key, ts), ...cause }))?.value
    }
  }
  await awaitAllReads(Array.from({ length: Math.min(MAX_CONCURRENT_ITERATORS, keys.length) }, readRemaining))
  return values
}
