import { keyAfter, largerKey, smallerKey, type KeyValue } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import type { KeyBounds } from '#database/model/key-range'
import { hasBatchLimit, splitBatch } from '../batch-limits'
import {
  directoryBytes,
  type CursorRequest,
  type DriverProperties,
  type RawCursor,
  type RawDriver,
} from '../core/raw-driver'
import { writeWithoutRanges } from '../core/resolve-delete-ranges'
import { SharedExclusiveLock } from '../core/shared-exclusive-lock'
import { fromUserEngineError, type EngineAction } from '../native-errors'
import type { RawEngineSupport } from '../raw-engine'
import type { RawWriteOperation } from '../raw-write-batch'
import { checkedReads, type EngineReads } from './checked-reads'
import { EmulatedSnapshots } from './emulated-snapshots'
import type { EngineDirectory } from './engine-directory'
import type { DebuggerHooks } from './engine-watcher'
import { readRange } from './read-range'
import type { EngineSnapshot, ScanRequest, StorageEngine } from './storage-engine'

const PAGE_ENTRIES = 256

/** A snapshot of a user's engine. It is taken when all earlier writes have ended, and later ones wait for it. */
export type ModuleSnapshot = Promise<EngineSnapshot>

/** Adapts a user's {@link StorageEngine} to a driver, and emulates the optional methods that it lacks. */
export class ModuleDriver implements RawDriver<ModuleSnapshot> {
  readonly name: string
  readonly columnFamilies: readonly string[]
  readonly directory: string
  readonly #engine: StorageEngine
  readonly #reads: EngineReads
  readonly #engineDirectory: EngineDirectory
  readonly #disk: Disk
  readonly #emulatedSnapshots: EmulatedSnapshots
  readonly #supports: RawEngineSupport
  readonly #debuggerHooks: DebuggerHooks | undefined
  /** The lock that keeps writes out during snapshots, and during writes that first read what they delete. */
  readonly #writeLock = new SharedExclusiveLock()
  /** The lock that keeps other calls from seeing a part of a split batch. Only an engine that limits its batches has it. */
  readonly #splitBatchLock: SharedExclusiveLock | undefined
  readonly #onBatchSplit: (() => void) | undefined
  #runningWrites = 0
  /** The number of reads and writes that the engine has received during one of its writes. */
  overlaps = 0
  readonly #countOverlap = (): void => {
    if (this.#runningWrites > 0) this.overlaps += 1
  }

  constructor(
    name: string,
    engine: StorageEngine,
    engineDirectory: EngineDirectory,
    disk: Disk,
    supports: RawEngineSupport,
    debuggerHooks?: DebuggerHooks,
    onBatchSplit?: () => void,
  ) {
    this.name = name
    this.#engine = engine
    this.#engineDirectory = engineDirectory
    this.#disk = disk
    this.#supports = supports
    this.#debuggerHooks = debuggerHooks
    this.#onBatchSplit = onBatchSplit
    this.#splitBatchLock = hasBatchLimit(supports.limits) ? new SharedExclusiveLock() : undefined
    this.#reads = checkedReads(name, engine, supports.limits.maxKeyBytes, this.#countOverlap)
    this.#emulatedSnapshots = new EmulatedSnapshots(this.#reads)
    this.columnFamilies = engineDirectory.columnFamilies
    this.directory = engineDirectory.directory
  }

  get(columnFamily: string, key: Uint8Array, snapshot: ModuleSnapshot | undefined): Promise<Uint8Array | undefined> {
    return this.#callEngine('readKey', async () => {
      const reader = snapshot === undefined ? this.#reads : await snapshot
      return this.#betweenBatches(() => reader.get(columnFamily, key))
    })
  }

  getMany(
    columnFamily: string,
    keys: readonly Uint8Array[],
    snapshot: ModuleSnapshot | undefined,
  ): Promise<ReadonlyArray<Uint8Array | undefined>> {
    return this.#callEngine('readKeys', async () => {
      const reader = snapshot === undefined ? this.#reads : await snapshot
      const getMany = reader.getMany?.bind(reader)
      if (getMany !== undefined) return this.#betweenBatches(() => getMany(columnFamily, keys))
      const readAll = () => Promise.all(keys.map((key) => reader.get(columnFamily, key)))
      return snapshot === undefined ? this.#writeLock.exclusive(readAll) : readAll()
    })
  }

  openCursor(request: CursorRequest<ModuleSnapshot>): RawCursor {
    const ownSnapshot = request.snapshot === undefined ? this.createSnapshot() : undefined
    const snapshot = request.snapshot ?? (ownSnapshot as ModuleSnapshot)
    const scan = (scanRequest: ScanRequest): Promise<readonly KeyValue[]> =>
      this.#callEngine('readRange', async () => (await snapshot).scan(scanRequest))
    return new ModuleCursor(request, scan, async () => {
      if (ownSnapshot !== undefined) await this.releaseSnapshot(ownSnapshot)
    })
  }

  createSnapshot(): ModuleSnapshot {
    const snapshot = this.#callEngine('takeSnapshot', () =>
      this.#writeLock.exclusive(async () => {
        if (this.#engine.snapshot === undefined) return this.#emulatedSnapshots.create()
        const engineSnapshot = await this.#engine.snapshot()
        return {
          ...checkedReads(this.name, engineSnapshot, this.#supports.limits.maxKeyBytes, this.#countOverlap),
          close: () => engineSnapshot.close(),
        }
      }),
    )
    // The first read of the snapshot gets the error.
    snapshot.catch(() => undefined)
    return snapshot
  }

  async releaseSnapshot(snapshot: ModuleSnapshot): Promise<void> {
    const engineSnapshot = await snapshot.catch(() => undefined)
    await this.#callEngine('releaseSnapshot', async () => engineSnapshot?.close())
  }

  write(operations: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    const apply = (resolvedOperations: readonly RawWriteOperation[]) => this.#writeInParts(resolvedOperations, sync)
    return this.#callEngine('writeBatch', () =>
      this.#engine.capabilities?.nativeDeleteRange === true
        ? this.#writeLock.shared(() => apply(operations))
        : writeWithoutRanges(operations, this.#writeLock, this.#keysIn.bind(this), apply),
    )
  }

  sync(): Promise<void> {
    return this.#supports.syncWrites
      ? this.#callEngine('flush', () => this.#engine.write([], { sync: true }))
      : this.flush()
  }

  flush(): Promise<void> {
    return this.#callEngine('flush', async () => {
      if (this.#engine.flush === undefined) await this.#engine.write([], { sync: true })
      else await this.#engine.flush()
    })
  }

  compact(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<void> {
    return this.#callEngine('compact', async () => this.#engine.compact?.(columnFamily, start, end))
  }

  /** Returns the engine's own estimate of a range's size. If the engine has none, this reads the whole range. */
  approximateSize(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<number> {
    return this.#callEngine('estimateSize', async () => {
      if (this.#engine.approximateSize !== undefined) return this.#engine.approximateSize(columnFamily, start, end)
      let bytes = 0
      for await (const page of readRange(this.#reads, columnFamily, { start, end })) {
        for (const { key, value } of page) bytes += key.length + value.length
      }
      return bytes
    })
  }

  properties(): Promise<DriverProperties> {
    return this.#callEngine('readProperties', async () => ({
      columnFamilies: this.columnFamilies.map((name) => ({ name })),
      diskBytes: await directoryBytes(this.#disk, this.directory),
      native: (await this.#engine.properties?.()) ?? {},
    }))
  }

  async close(): Promise<void> {
    try {
      await this.#callEngine('close', () => this.#engine.close())
    } finally {
      await this.#engineDirectory.release()
    }
  }

  /** Writes a batch, split if it exceeds the engine's limits. It first saves old values for emulated snapshots. */
  async #writeInParts(operations: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    if (this.#engine.snapshot === undefined) await this.#emulatedSnapshots.save(operations)
    const parts = this.#splitBatchLock === undefined ? [operations] : splitBatch(operations, this.#supports.limits)
    if (parts.length === 1) return this.#betweenBatches(() => this.#writeWhole(operations, sync))
    this.#onBatchSplit?.()
    await this.#splitBatchLock?.exclusive(async () => {
      for (const part of parts) await this.#engine.write(part, { sync: sync && part === parts.at(-1) })
    })
  }

  #betweenBatches<T>(call: () => Promise<T>): Promise<T> {
    return this.#splitBatchLock === undefined ? call() : this.#splitBatchLock.shared(call)
  }

  async #writeWhole(operations: readonly RawWriteOperation[], sync: boolean): Promise<void> {
    this.#countOverlap()
    this.#runningWrites += 1
    try {
      await this.#engine.write(operations, { sync })
    } finally {
      this.#runningWrites -= 1
    }
  }

  async *#keysIn(columnFamily: string, range: KeyBounds): AsyncGenerator<readonly Uint8Array[], void> {
    for await (const page of readRange(this.#reads, columnFamily, range, true)) yield page.map(({ key }) => key)
  }

  async #callEngine<T>(action: EngineAction, call: () => Promise<T>): Promise<T> {
    if (this.#debuggerHooks !== undefined) await this.#debuggerHooks.beforeCall()
    try {
      return await call()
    } catch (thrown) {
      throw fromUserEngineError(this.name, thrown, action, this.directory)
    }
  }
}

class ModuleCursor implements RawCursor {
  readonly #request: CursorRequest<unknown>
  readonly #scan: (request: ScanRequest) => Promise<readonly KeyValue[]>
  readonly #release: () => Promise<void>
  #start: Uint8Array | undefined
  #end: Uint8Array | undefined
  #remainingEntries: number

  constructor(
    request: CursorRequest<unknown>,
    scan: (request: ScanRequest) => Promise<readonly KeyValue[]>,
    release: () => Promise<void>,
  ) {
    this.#request = request
    this.#scan = scan
    this.#release = release
    this.#start = request.start
    this.#end = request.end
    this.#remainingEntries = request.limit
  }

  async readPage(): Promise<readonly KeyValue[]> {
    if (this.#remainingEntries === 0) return []
    const { columnFamily, reverse, keysOnly } = this.#request
    const limit = Math.min(this.#remainingEntries, PAGE_ENTRIES)
    const page = limitPageBytes(
      await this.#scan({ columnFamily, start: this.#start, end: this.#end, reverse, keysOnly, limit }),
    )
    const lastEntry = page.at(-1)
    if (lastEntry === undefined) return page
    if (reverse) this.#end = lastEntry.key
    else this.#start = keyAfter(lastEntry.key)
    this.#remainingEntries -= page.length
    return page
  }

  seek(key: Uint8Array): void {
    const { start, end, reverse } = this.#request
    // In reverse, the key itself is included.
    const keyOrNext = reverse ? keyAfter(key) : key
    if (reverse) this.#end = end === undefined ? keyOrNext : smallerKey(end, keyOrNext)
    else this.#start = start === undefined ? key : largerKey(start, key)
  }

  async close(): Promise<void> {
    await this.#release()
  }
}

const MAX_PAGE_BYTES = 4 * 1024 * 1024

/** Shortens a page so that the entries before its last one fit into `MAX_PAGE_BYTES`. The next page reads the rest again. */
function limitPageBytes(page: readonly KeyValue[]): readonly KeyValue[] {
  let bytes = 0
  const firstExcess = page.findIndex(({ key, value }) => {
    const isFull = bytes > MAX_PAGE_BYTES
    bytes += key.length + value.length
    return isFull
  })
  return firstExcess === -1 ? page : page.slice(0, firstExcess)
}
