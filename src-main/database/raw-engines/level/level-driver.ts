import type { Iterator as LevelIterator, Snapshot } from 'classic-level'
import { noBytes, type KeyValue } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import { assert } from '#base/errors/assert'
import type { SandboxError } from '#base/errors/sandbox-error'
import { BatchingQueue } from '#base/queues'
import { rangeContains, rangesOverlap, type KeyBounds, type KeyRange } from '#database/model/key-range'
import {
  directoryBytes,
  plainBytes,
  type CursorRequest,
  type DriverProperties,
  type RawCursor,
  type RawDriver,
} from '../core/raw-driver'
import { writeWithoutRanges } from '../core/resolve-delete-ranges'
import { SharedExclusiveLock } from '../core/shared-exclusive-lock'
import { fromLevelError, keysLostError } from '../native-errors'
import type { ColumnFamilyProperties } from '../raw-engine-properties'
import type { RawWriteOperation } from '../raw-write-batch'
import { writeMarker, type ByteLevel } from './level-catalog'

const PAGE_ENTRIES = 512
const PAGE_BYTES = 256 * 1024
/** The key length below which arrays are reused. For longer keys, copying costs more than allocating. */
const MAX_SCRATCH_KEY_BYTES = 256
const keyAfterAllData = new Uint8Array([255])

/** The driver for LevelDB. It emulates column families with key prefixes (level-catalog.ts). */
export class LevelDriver implements RawDriver<Snapshot> {
  readonly columnFamilies: readonly string[]
  readonly directory: string
  readonly #database: ByteLevel
  readonly #disk: Disk
  readonly #familyNumbers: ReadonlyMap<string, number>
  readonly #scratchKeys: Array<Uint8Array | undefined> = []
  /** The lock that keeps other writes out while a delete range reads the keys that it deletes. */
  readonly #writeLock = new SharedExclusiveLock()
  /** Lets concurrent writes share {@link #emptyDriveCache}, which takes milliseconds. */
  readonly #cacheFlushQueue = new BatchingQueue<undefined>(() => this.#disk.syncDirectory(this.directory))
  readonly #lostRanges: readonly KeyRange[]
  /** The damage that the library has reported. It does not say which keys are affected, and scans silently skip them. */
  unlocatedDamage: SandboxError | undefined

  constructor(
    database: ByteLevel,
    familyNumbers: ReadonlyMap<string, number>,
    disk: Disk,
    lostRanges: readonly KeyRange[],
  ) {
    this.#database = database
    this.#familyNumbers = familyNumbers
    this.#disk = disk
    this.#lostRanges = lostRanges
    this.columnFamilies = [...familyNumbers.keys()]
    this.directory = database.location
  }

  async get(columnFamily: string, key: Uint8Array, at: Snapshot | undefined): Promise<Uint8Array | undefined> {
    try {
      const stored = this.#storedKey(columnFamily, key)
      this.#checkReadable((lost) => rangeContains(lost, stored))
      const value = await (at === undefined ? this.#database.get(stored) : this.#database.get(stored, { snapshot: at }))
      return value && plainBytes(value)
    } catch (thrown) {
      throw fromLevelError(thrown, 'readKey', this.directory)
    }
  }

  async getMany(
    columnFamily: string,
    keys: readonly Uint8Array[],
    snapshot: Snapshot | undefined,
  ): Promise<ReadonlyArray<Uint8Array | undefined>> {
    const storedKeys = keys.map((key) => this.#storedKey(columnFamily, key))
    try {
      this.#checkReadable((lost) => storedKeys.some((key) => rangeContains(lost, key)))
      const values = await this.#database.getMany(storedKeys, { snapshot })
      return values.map((value) => value && plainBytes(value))
    } catch (thrown) {
      throw fromLevelError(thrown, 'readKeys', this.directory)
    }
  }

  openCursor(request: CursorRequest<Snapshot>): RawCursor {
    const { columnFamily, start, end, reverse, limit, keysOnly, snapshot } = request
    const range = this.#storedRange(columnFamily, start, end)
    const iterator = this.#database.iterator({
      ...range,
      reverse,
      limit,
      values: !keysOnly,
      snapshot,
      highWaterMarkBytes: PAGE_BYTES,
    })
    const checkReadable = () => {
      this.#checkReadable((lost) => rangesOverlap(lost, { start: range.gte, end: range.lt }))
    }
    return new LevelCursor(iterator, (key) => this.#storedKey(columnFamily, key), checkReadable, this.directory)
  }

  createSnapshot(): Snapshot {
    return this.#database.snapshot()
  }

  async releaseSnapshot(snapshot: Snapshot): Promise<void> {
    await snapshot.close()
  }

  async write(operations: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    try {
      await writeWithoutRanges(operations, this.#writeLock, this.#keysIn.bind(this), (resolvedOperations) =>
        this.#writeChainedBatch(resolvedOperations, sync),
      )
      if (sync) await this.#emptyDriveCache()
    } catch (thrown) {
      throw fromLevelError(thrown, 'writeBatch', this.directory)
    }
  }

  /**
   * Makes all writes durable. LevelDB has no flush, and a synced write syncs only the newest log. But compacting any
   * range, even an empty one, first writes and syncs the memtable. An error there makes the following write fail.
   */
  async flush(): Promise<void> {
    try {
      await this.#database.compactRange(keyAfterAllData, keyAfterAllData)
      await writeMarker(this.#database)
      await this.#emptyDriveCache()
    } catch (thrown) {
      throw fromLevelError(thrown, 'flush', this.directory)
    }
  }

  async compact(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<void> {
    const { gte, lt } = this.#storedRange(columnFamily, start, end)
    try {
      await this.#database.compactRange(gte, lt)
    } catch (thrown) {
      throw fromLevelError(thrown, 'compact', this.directory)
    }
  }

  async approximateSize(
    columnFamily: string,
    start: Uint8Array | undefined,
    end: Uint8Array | undefined,
  ): Promise<number> {
    const { gte, lt } = this.#storedRange(columnFamily, start, end)
    try {
      return await this.#database.approximateSize(gte, lt)
    } catch (thrown) {
      throw fromLevelError(thrown, 'estimateSize', this.directory)
    }
  }

  async properties(): Promise<DriverProperties> {
    const columnFamilies: ColumnFamilyProperties[] = []
    for (const name of this.columnFamilies) {
      columnFamilies.push({ name, storedBytes: await this.approximateSize(name, undefined, undefined) })
    }
    const propertyNames = ['leveldb.stats', 'leveldb.sstables', 'leveldb.approximate-memory-usage']
    const native = Object.fromEntries(propertyNames.map((name) => [name, this.#database.getProperty(name)]))
    return { columnFamilies, diskBytes: await directoryBytes(this.#disk, this.directory), native }
  }

  async close(): Promise<void> {
    try {
      await this.#database.close()
    } catch (thrown) {
      throw fromLevelError(thrown, 'close', this.directory)
    }
  }

  /**
   * Completes a sync on macOS. LevelDB 1.20 calls `fsync` (port/port_posix.h), which there leaves the data in the drive's
   * cache. Node syncs with F_FULLFSYNC, which writes that whole cache to permanent storage.
   */
  async #emptyDriveCache(): Promise<void> {
    if (process.platform === 'darwin') await this.#cacheFlushQueue.add(undefined)
  }

  /** Refuses a read that may need damaged data, because it would miss keys or find their older values. */
  #checkReadable(touches: (lostRange: KeyRange) => boolean): void {
    if (this.unlocatedDamage !== undefined) throw this.unlocatedDamage
    if (this.#lostRanges.some(touches)) throw keysLostError(this.directory)
  }

  /** Writes puts and deletes as a chained batch. An array batch would copy each operation, at twice the cost. */
  #writeChainedBatch(operations: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    // A range without keys leaves an empty batch, for which classic-level would skip the sync.
    if (sync && operations.length === 0) return writeMarker(this.#database)
    const batch = this.#database.batch()
    for (const operation of operations) {
      if (operation.kind === 'put') batch.put(this.#scratchKey(operation.columnFamily, operation.key), operation.value)
      else if (operation.kind === 'delete') batch.del(this.#scratchKey(operation.columnFamily, operation.key))
    }
    return sync ? batch.write({ sync }) : batch.write() // @stage driver.write:level
  }

  async *#keysIn(columnFamily: string, { start, end }: KeyBounds): AsyncGenerator<readonly Uint8Array[], void> {
    const range = this.#storedRange(columnFamily, start, end)
    const iterator = this.#database.keys({ ...range, highWaterMarkBytes: PAGE_BYTES })
    try {
      for (let keys = await iterator.nextv(PAGE_ENTRIES); keys.length > 0; keys = await iterator.nextv(PAGE_ENTRIES)) {
        yield keys.map((key) => key.subarray(1))
      }
    } finally {
      await iterator.close()
    }
  }

  /** Works like {@link #storedKey}, but reuses one array per key length: a chained batch copies keys at once. */
  #scratchKey(columnFamily: string, key: Uint8Array): Uint8Array {
    if (key.length >= MAX_SCRATCH_KEY_BYTES) return this.#storedKey(columnFamily, key)
    const scratch = (this.#scratchKeys[key.length] ??= new Uint8Array(key.length + 1))
    scratch[0] = this.#familyNumber(columnFamily)
    scratch.set(key, 1)
    return scratch
  }

  #storedKey(columnFamily: string, key: Uint8Array): Uint8Array {
    // `allocUnsafe` is safe here, because every byte is set below.
    const storedKey = Buffer.allocUnsafe(key.length + 1)
    storedKey[0] = this.#familyNumber(columnFamily)
    storedKey.set(key, 1)
    return storedKey
  }

  #storedRange(
    columnFamily: string,
    start: Uint8Array | undefined,
    end: Uint8Array | undefined,
  ): { gte: Uint8Array; lt: Uint8Array } {
    const familyNumber = this.#familyNumber(columnFamily)
    return {
      gte: start === undefined ? new Uint8Array([familyNumber]) : this.#storedKey(columnFamily, start),
      lt: end === undefined ? new Uint8Array([familyNumber + 1]) : this.#storedKey(columnFamily, end),
    }
  }

  #familyNumber(columnFamily: string): number {
    const familyNumber = this.#familyNumbers.get(columnFamily)
    assert(familyNumber !== undefined, 'LevelDB has a number for each column family', { columnFamily })
    return familyNumber
  }
}

/** A cursor over one column family, which removes the family's prefix from the keys. */
class LevelCursor implements RawCursor {
  readonly #iterator: LevelIterator<ByteLevel, Uint8Array, Uint8Array>
  readonly #storedKey: (key: Uint8Array) => Uint8Array
  readonly #checkReadable: () => void
  readonly #directory: string

  constructor(
    iterator: LevelIterator<ByteLevel, Uint8Array, Uint8Array>,
    storedKey: (key: Uint8Array) => Uint8Array,
    checkReadable: () => void,
    directory: string,
  ) {
    this.#iterator = iterator
    this.#storedKey = storedKey
    this.#checkReadable = checkReadable
    this.#directory = directory
  }

  async readPage(): Promise<readonly KeyValue[]> {
    try {
      this.#checkReadable()
      const page = await this.#iterator.nextv(PAGE_ENTRIES)
      const entries: KeyValue[] = []
      // Without values, LevelDB returns undefined, despite its types.
      for (const [key, value] of page as ReadonlyArray<[Uint8Array, Uint8Array | undefined]>) {
        // A view removes the prefix without a copy.
        const unprefixedKey = new Uint8Array(key.buffer, key.byteOffset + 1, key.length - 1)
        entries.push({ key: unprefixedKey, value: value === undefined ? noBytes : plainBytes(value) })
      }
      return entries
    } catch (thrown) {
      throw fromLevelError(thrown, 'readRange', this.#directory)
    }
  }

  seek(key: Uint8Array): void {
    this.#iterator.seek(this.#storedKey(key))
  }

  async close(): Promise<void> {
    await this.#iterator.close()
  }
}
