import type { KeyValue } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import type { KeyRange } from '#database/model/key-range'
import type { EngineJob, ReadPath } from '#database/model/raw-engine-work'
import type { ColumnFamilyProperties, KeyPosition, RocksInspection } from '../raw-engine-properties'
import type { RawWriteOperation } from '../raw-write-batch'

/** The parameters of a new cursor. Its bounds do not change during the iteration. */
export interface CursorRequest<TSnapshot> {
  readonly columnFamily: string
  readonly start: Uint8Array | undefined
  readonly end: Uint8Array | undefined
  readonly reverse: boolean
  /** The maximum number of entries to return: at least 1, or Infinity. */
  readonly limit: number
  readonly keysOnly: boolean
  readonly skipLargeValues: boolean
  /** The snapshot to read from, or undefined for the current state. */
  readonly snapshot: TSnapshot | undefined
}

/** A driver's iteration over a range, one page at a time. */
export interface RawCursor {
  /**
   * Reads the next page, which is empty at the end. All entries but the last have at most 16 MiB in total. It is never
   * called during another call.
   */
  readPage(): Promise<readonly KeyValue[]>
  /** Moves the cursor to a key; see `RawIterator.seek`. */
  seek(key: Uint8Array): void
  close(): Promise<void>
}

/** The part of {@link import('../raw-engine-properties').RawEngineProperties} that a driver reports. */
export interface DriverProperties {
  readonly columnFamilies: readonly ColumnFamilyProperties[]
  readonly diskBytes?: number
  readonly native: Readonly<Record<string, string>>
}

/**
 * The part of a raw engine that depends on the storage library. {@link import('./managed-raw-engine').ManagedRawEngine}
 * adds the rest: a driver gets only valid input and no calls after close. Errors must be SandboxErrors.
 */
export interface RawDriver<TSnapshot> {
  /** The names of all open column families, including the system family. */
  readonly columnFamilies: readonly string[]
  readonly directory: string | undefined

  get(columnFamily: string, key: Uint8Array, snapshot: TSnapshot | undefined): Promise<Uint8Array | undefined>
  /** Reads all keys from the same state. */
  getMany(
    columnFamily: string,
    keys: readonly Uint8Array[],
    snapshot: TSnapshot | undefined,
  ): Promise<ReadonlyArray<Uint8Array | undefined>>
  openCursor(request: CursorRequest<TSnapshot>): RawCursor
  createSnapshot(): TSnapshot
  releaseSnapshot(snapshot: TSnapshot): Promise<void>

  /** Writes at least one operation. `sync` is true only if the engine supports it, or to test whether it does. */
  write(operations: readonly RawWriteOperation[], sync: boolean): Promise<void>
  flush(): Promise<void>
  /** Makes all writes durable. Without it, `flush` is called. */
  sync?(): Promise<void>
  compact(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<void>
  approximateSize(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<number>
  /** Reports a failure of the library's background work, if it has any; see `RawEngine.checkBackgroundWork`. */
  checkBackgroundWork?(): Promise<void>
  /** Subscribes to the library's flushes and compactions; see `RawEngine.onJob`. */
  onJob?(listener: (job: EngineJob) => void): () => void
  properties(): Promise<DriverProperties>
  /** Describes the engine's internal structure. Only drivers with `supports.inspection` have this. */
  inspect?(): Promise<RocksInspection>
  /** Finds where the engine stores a key. Only drivers with `supports.inspection` have this. */
  findPlace?(columnFamily: string, key: Uint8Array): Promise<KeyPosition | undefined>
  /** Describes the work of a read; see `RawEngine.explainRead`. */
  explainRead?(range: KeyRange): Promise<ReadPath | undefined>
  close(): Promise<void>
}

/**
 * Turns a binding's Buffer into a plain Uint8Array in place, because the `slice` of a Buffer shares memory. A new view
 * would take three times as long.
 */
export function plainBytes(buffer: Uint8Array): Uint8Array {
  return Object.setPrototypeOf(buffer, Uint8Array.prototype) as Uint8Array
}

/** Returns the size of all files in a directory, at any depth. Files that disappear meanwhile are ignored. */
export async function directoryBytes(disk: Disk, directory: string): Promise<number> {
  let bytes = 0
  for (const { name, kind } of await disk.list(directory)) {
    const path = `${directory}/${name}`
    const status = await disk.status(path)
    bytes += kind === 'directory' ? await directoryBytes(disk, path) : (status?.allocatedBytes ?? status?.size ?? 0)
  }
  return bytes
}
