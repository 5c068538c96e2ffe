import type RocksDB from 'rocksdb-native'
import type { KeyEncoding } from 'rocksdb-native'
import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import type { Disk } from '#base/env'
import { assert } from '#base/errors/assert'
import { BatchingQueue, SerialQueue } from '#base/queues'
import type { KeyRange } from '#database/model/key-range'
import type { EngineJob, ReadPath } from '#database/model/raw-engine-work'
import { defaultColumnFamily } from '../column-family'
import {
  directoryBytes,
  plainBytes,
  type CursorRequest,
  type DriverProperties,
  type RawCursor,
  type RawDriver,
} from '../core/raw-driver'
import { rawEngineLimits } from '../limits'
import { fromRocksError } from '../native-errors'
import type { KeyPosition, RocksInspection } from '../raw-engine-properties'
import type { RawWriteOperation } from '../raw-write-batch'
import type { LargeValueIndex } from './large-value-index'
import { locateKey } from './locate-key'
import { RocksCursor } from './rocks-cursor'
import { familyProperties, inspectRocks, nativeProperties } from './rocks-inspection'
import { switchColumnFamily } from './rocks-internals'
import { RocksJobLog } from './rocks-job-log'
import { RocksSnapshot } from './rocks-snapshot'
import { syncWalFiles } from './sync-wal-files'

/** The size of the WAL at which all column families are flushed, just before a single family would flush by itself. */
const MAX_WAL_BYTES = 14 * 1024 * 1024
/** The approximate overhead of each key in a memtable. */
const ENTRY_OVERHEAD_BYTES = 32

/**
 * The key encoding of the database itself, which applies to the bounds of `compactRange` and `approximateSize`. They must be
 * strings, because `compactRange` takes an object for its options, and would then compact to the end. Sessions use bytes.
 */
export const hexKeys: KeyEncoding = {
  preencode: (state, hex) => (state.end += hex.length / 2),
  encode: (state, hex) => (state.start += state.buffer.write(hex, state.start, 'hex')),
}

/** The key that replaces an open start, because RocksDB needs both bounds of a range. */
const beforeAllKeys = new Uint8Array([0])
const afterAllKeys = new Uint8Array(rawEngineLimits.maxKeyBytes + 1).fill(0xff)

const hexBounds = (start: Uint8Array = beforeAllKeys, end: Uint8Array = afterAllKeys) =>
  [bytesToHex(start), bytesToHex(end)] as const

/** The driver for RocksDB. Reads and writes run in libuv's thread pool; snapshots and properties block the caller's thread. */
export class RocksDriver implements RawDriver<RocksSnapshot> {
  readonly columnFamilies: readonly string[]
  readonly directory: string
  readonly #disk: Disk
  readonly #root: RocksDB
  /** The session from which all others inherit that their keys are bytes. */
  readonly #baseSession: RocksDB
  readonly #sessions: ReadonlyMap<string, RocksDB>
  /** The session for writes. Its column family changes with each operation of a batch, so nothing else uses it. */
  readonly #writeSession: RocksDB
  readonly #largeValues: LargeValueIndex
  readonly #jobLog: RocksJobLog
  /** Combines the concurrent writes of regions, because a trip to the thread pool costs far more than a small batch. */
  readonly #writeQueue = new BatchingQueue<readonly RawWriteOperation[]>((batches) => {
    // `flat` takes many times as long.
    const operations: RawWriteOperation[] = []
    for (const batch of batches) pushAll(operations, batch)
    return this.#writeCombinedBatch(operations)
  })
  /** Lets concurrent writes share a sync, and runs one at a time, because the system reports a failure only once. */
  readonly #syncQueue = new BatchingQueue<undefined>(() => this.#syncWal())
  /** Combines concurrent flushes: hundreds of regions compact their logs at once, and each flush creates new files. */
  readonly #flushQueue = new BatchingQueue<undefined>(() => this.#flushAllFamilies())
  /** The last snapshot, as long as no write has begun since. Later readers share it, which saves a tenth of a seek's time. */
  #currentSnapshot: RocksSnapshot | undefined
  #isWriting = false
  #backgroundErrorCount = 0
  #walBytes = 0
  #syncedWalNames: readonly string[] = []
  #walFlush: Promise<void> | undefined
  readonly #searchQueue = new SerialQueue()

  constructor(
    root: RocksDB,
    columnFamilies: readonly string[],
    directory: string,
    disk: Disk,
    largeValues: LargeValueIndex,
  ) {
    this.#root = root
    this.#baseSession = root.session({ keyEncoding: null })
    this.#largeValues = largeValues
    this.columnFamilies = columnFamilies
    this.directory = directory
    this.#disk = disk
    this.#jobLog = new RocksJobLog(disk, directory)
    this.#sessions = new Map(columnFamilies.map((name) => [name, this.#baseSession.columnFamily(name)]))
    this.#writeSession = this.#baseSession.session()
  }

  async get(columnFamily: string, key: Uint8Array, at: RocksSnapshot | undefined): Promise<Uint8Array | undefined> {
    try {
      const value = await this.#sessionFor(columnFamily, at).get(key)
      return value === null ? undefined : plainBytes(value)
    } catch (thrown) {
      throw fromRocksError(thrown, 'readKey', this.directory)
    }
  }

  async getMany(
    columnFamily: string,
    keys: readonly Uint8Array[],
    snapshot: RocksSnapshot | undefined,
  ): Promise<ReadonlyArray<Uint8Array | undefined>> {
    const batch = this.#sessionFor(columnFamily, snapshot).read({ capacity: keys.length, autoDestroy: true })
    const pendingValues = keys.map((key) => batch.get(key))
    batch.tryFlush()
    try {
      return (await Promise.all(pendingValues)).map((value) => (value === null ? undefined : plainBytes(value)))
    } catch (thrown) {
      await Promise.allSettled(pendingValues)
      throw fromRocksError(thrown, 'readKeys', this.directory)
    }
  }

  openCursor(request: CursorRequest<RocksSnapshot>): RawCursor {
    const snapshot = request.snapshot?.retain() ?? this.createSnapshot()
    return new RocksCursor(snapshot, request, this.#largeValues.has(request.columnFamily), this.directory)
  }

  createSnapshot(): RocksSnapshot {
    if (this.#currentSnapshot?.isOpen === true) return this.#currentSnapshot.retain()
    const snapshot = new RocksSnapshot(this.#baseSession)
    // A write in flight becomes visible at an unknown moment, after which this snapshot would be too old for others.
    if (!this.#isWriting) this.#currentSnapshot = snapshot
    return snapshot
  }

  releaseSnapshot(snapshot: RocksSnapshot): Promise<void> {
    return snapshot.release()
  }

  /**
   * Queues a batch for `#writeCombinedBatch`. WAIT: the batches that arrive during one call to RocksDB share the next. The
   * binding cannot sync a write, so a sync of the WAL follows, for which other writes do not wait.
   */
  write(operations: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    const indexUpdates = this.#largeValues.updatesFor(operations)
    const allOperations = indexUpdates.length === 0 ? operations : [...operations, ...indexUpdates]
    const written = this.#writeQueue.add(allOperations)
    return sync ? written.then(() => this.sync()) : written
  }

  async #writeCombinedBatch(operations: readonly RawWriteOperation[]): Promise<void> {
    const writer = this.#writeSession
    const batch = writer.write({ capacity: operations.length, autoDestroy: true })
    let family: string | undefined
    for (const operation of operations) {
      if (operation.columnFamily !== family) {
        family = operation.columnFamily
        switchColumnFamily(writer, this.#sessionFor(family, undefined))
      }
      if (operation.kind === 'put') batch.tryPut(operation.key, operation.value)
      else if (operation.kind === 'delete') batch.tryDelete(operation.key)
      else batch.tryDeleteRange(operation.range.start ?? beforeAllKeys, operation.range.end ?? afterAllKeys)
      this.#walBytes += bytesOf(operation)
    }
    this.#currentSnapshot = undefined
    this.#isWriting = true
    try {
      // This is RocksDB's Write of the batch to the WAL and the memtable, not a flush of the memtable.
      await batch.flush() // @stage driver.write:rocksdb
    } catch (thrown) {
      throw fromRocksError(thrown, 'writeBatch', this.directory)
    } finally {
      this.#isWriting = false
    }
    if (this.#walBytes > MAX_WAL_BYTES) this.#limitWalSize()
  }

  /**
   * Flushes all column families in the background to free the WAL. RocksDB keeps a log until all families have flushed
   * it, so one quiet family could keep a gigabyte of logs. The binding lacks `max_total_wal_size`.
   */
  #limitWalSize(): void {
    this.#walBytes = 0
    this.#walFlush = this.flush().catch(() => {
      // The next write and `checkBackgroundWork` report it.
    })
  }

  sync(): Promise<void> {
    return this.#syncQueue.add(undefined)
  }

  /** Syncs the WAL files directly, because the binding cannot sync and a flush takes several times as long. */
  async #syncWal(): Promise<void> {
    try {
      this.#syncedWalNames = await syncWalFiles(this.#disk, this.directory, this.#syncedWalNames)
    } catch {
      // After a failed sync, the system may have dropped the WAL's data, so write it again as table files.
      await this.flush()
    }
  }

  flush(): Promise<void> {
    return this.#flushQueue.add(undefined)
  }

  /** RocksDB syncs its closed logs before a flush, so batches over several families stay atomic in a power loss. */
  async #flushAllFamilies(): Promise<void> {
    this.#walBytes = 0
    try {
      for (const session of this.#sessions.values()) await session.flush()
    } catch (thrown) {
      throw fromRocksError(thrown, 'flush', this.directory)
    }
    await this.#jobLog.poll()
  }

  async compact(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<void> {
    const session = this.#sessionFor(columnFamily, undefined)
    try {
      if (start === undefined && end === undefined) await session.compact()
      else await session.compactRange(...hexBounds(start, end))
    } catch (thrown) {
      throw fromRocksError(thrown, 'compact', this.directory)
    }
    await this.#jobLog.poll()
  }

  async approximateSize(
    columnFamily: string,
    start: Uint8Array | undefined,
    end: Uint8Array | undefined,
  ): Promise<number> {
    const session = this.#sessionFor(columnFamily, undefined)
    try {
      return await session.approximateSize(...hexBounds(start, end), { includeMemtables: true })
    } catch (thrown) {
      throw fromRocksError(thrown, 'estimateSize', this.directory)
    }
  }

  onJob(listener: (job: EngineJob) => void): () => void {
    return this.#jobLog.onJob(listener)
  }

  async checkBackgroundWork(): Promise<void> {
    // The node's heartbeat waits for this check, and must not wait for the disk.
    void this.#jobLog.poll()
    const count = Number(await this.#root.getProperty('rocksdb.background-errors'))
    if (count === this.#backgroundErrorCount) return
    this.#backgroundErrorCount = count
    // RocksDB reports only the number of background errors. A flush fails with the error itself, if that has stopped
    // the database.
    await this.flush()
  }

  async properties(): Promise<DriverProperties> {
    const columnFamilies = []
    const native: Record<string, string> = {}
    for (const [name, session] of this.#sessions) {
      columnFamilies.push(await familyProperties(name, session))
      for (const [property, value] of await nativeProperties(session)) native[`${name}: ${property}`] = value
    }
    return { columnFamilies, diskBytes: await directoryBytes(this.#disk, this.directory), native }
  }

  async inspect(): Promise<RocksInspection> {
    return inspectRocks(this.#sessions, this.#disk, this.directory, await this.#jobLog.written())
  }

  findPlace(columnFamily: string, key: Uint8Array): Promise<KeyPosition | undefined> {
    return this.#search(() => locateKey(this.#sessionFor(columnFamily, undefined), key))
  }

  async explainRead(range: KeyRange): Promise<ReadPath | undefined> {
    // The reader of table files brings its decompressors, which a node otherwise may never need.
    const { explainRead } = await import('./explain-read')
    const session = this.#sessionFor(defaultColumnFamily, undefined)
    const path = await this.#search(() => explainRead(session, range, this.#disk, this.directory))
    // The caller learns from the jobs whether the files have changed.
    await this.#jobLog.poll()
    return path
  }

  /** Runs one search at a time, or they would count each other's reads. */
  async #search<Result>(search: () => Promise<Result>): Promise<Result> {
    try {
      return await this.#searchQueue.run(search)
    } catch (thrown) {
      throw fromRocksError(thrown, 'readKey', this.directory)
    }
  }

  async close(): Promise<void> {
    await this.#walFlush
    await this.#jobLog.close()
    try {
      await this.#root.close()
    } catch (thrown) {
      throw fromRocksError(thrown, 'close', this.directory)
    }
  }

  #sessionFor(columnFamily: string, snapshot: RocksSnapshot | undefined): RocksDB {
    const session = snapshot?.session(columnFamily) ?? this.#sessions.get(columnFamily)
    assert(session !== undefined, 'RocksDB has a session for each column family', { columnFamily })
    return session
  }
}

function bytesOf(operation: RawWriteOperation): number {
  if (operation.kind === 'delete-range') return ENTRY_OVERHEAD_BYTES
  return ENTRY_OVERHEAD_BYTES + operation.key.length + (operation.kind === 'put' ? operation.value.length : 0)
}
