import type { KeyValue } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import type { RawEngineLimits } from '../limits'
import type { RawWriteOperation } from '../raw-write-batch'

/** The default export of an engine's module. */
export interface EngineModule {
  readonly name: string
  /** Opens the engine. It may return a {@link StorageEngine}, a {@link BasicEngine}, a database of an abstract-level package, or a `RawDriver`. */
  open(options: OpenEngineOptions): unknown
}

/** The argument of {@link EngineModule.open}. */
export interface OpenEngineOptions {
  /** The directory for the engine's files. It exists, belongs to this engine alone, and is the same at each opening. */
  readonly directory: string
  /** The column families, including all that were ever created in this directory, in any order. Create those that are missing. */
  readonly columnFamilies: readonly string[]
  /** The program's file system. An engine that uses no other can be tested with power losses and disk errors on every system. */
  readonly disk: Disk
  /** The user's settings, such as `{ cache: '8MiB' }` from `--set cache=8MiB`. */
  readonly settings: Readonly<Record<string, string>>
}

/**
 * A user's raw engine: an ordered map of bytes in each column family. Keys are ordered byte by byte, unsigned, a
 * prefix first.
 *
 * - A read sees all writes that resolved before it.
 * - Arrays that are passed in may change after the call: copy what you keep. Arrays that you return belong to the caller.
 * - Several calls can run at the same time. `close` is the last call, after all others have ended.
 */
export interface StorageEngine {
  /** Returns the value, which can be empty, or undefined if the key does not exist. */
  get(columnFamily: string, key: Uint8Array): Promise<Uint8Array | undefined>
  /**
   * Applies the operations in their order: all or none, even for concurrent reads and after a crash. With `sync`, resolves
   * when this and all earlier writes survive a power loss. The batch can be empty.
   */
  write(batch: readonly RawWriteOperation[], options: { readonly sync: boolean }): Promise<void>
  /** Returns the next entries of a range: at least one, unless the range is empty. */
  scan(request: ScanRequest): Promise<readonly KeyValue[]>
  /** Closes the engine without deleting its data. */
  close(): Promise<void>

  // The rest is optional: the program falls back on the methods above, which takes longer.

  /** Returns the values in the order of the keys, all from the same state. */
  getMany?(columnFamily: string, keys: readonly Uint8Array[]): Promise<ReadonlyArray<Uint8Array | undefined>>
  /** Takes a snapshot. Without this method, writes first read the old values while an iteration or snapshot is open. */
  snapshot?(): Promise<EngineSnapshot> | EngineSnapshot
  /** Resolves when all earlier writes survive a power loss. The fallback is an empty batch with `sync`. */
  flush?(): Promise<void>
  /** Rewrites a range to free the space of deleted data. */
  compact?(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<void>
  /** Estimates the size of a range of keys, in bytes. */
  approximateSize?(columnFamily: string, start: Uint8Array | undefined, end: Uint8Array | undefined): Promise<number>
  /** Returns stats for display. */
  properties?(): Promise<Readonly<Record<string, string>>> | Readonly<Record<string, string>>
  /**
   * Describes the memtables, logs and table files, which Stores then draws. List memtables, and the tables of level 0, newest
   * first. Answer from memory, within 2 seconds: other calls, even `close`, do not wait for a returned promise.
   */
  describeFiles?(): Promise<readonly EnginePart[]> | readonly EnginePart[]
  /** Kills the engine's own process, if it has one, so that tests reach its recovery. Only `close` is called afterwards. */
  killProcess?(): Promise<void>
  /** Returns how many calls began during a write. The program provides it for an executable with parallel calls. */
  countOverlaps?(): Promise<number>
  readonly capabilities?: Partial<EngineCapabilities>
  /** The capabilities that an executable has declared, but that the protocol does not have. The program sets this. */
  readonly ignoredCapabilities?: readonly string[]
  /** The methods of an adapted database or driver that are never called. The program sets this. */
  readonly unusedMethods?: readonly string[]
  /** The options of the {@link BasicEngine} from which this one was made. The program sets this. */
  readonly basic?: { readonly storesText: boolean }
}

/**
 * The simplest form of a raw engine: one map of keys to values. Each optional method is a further step that the tests
 * check. Methods may return promises, and may keep the arrays that they get. Calls come one at a time, unless the engine
 * declares `parallelCalls`.
 */
export interface BasicEngine<Data = Uint8Array> {
  put(key: Data, value: Data): unknown
  /** Returns the value, or undefined or null if the key does not exist. */
  get(key: Data): Data | undefined | null | Promise<Data | undefined | null>
  /** Deletes a key. A missing key is no error. */
  delete(key: Data): unknown
  close?(): unknown
  /** Whether keys and values are strings of letters and digits instead of bytes. They sort like the bytes that they stand for. */
  readonly storesText?: boolean
  /** The step `scans`: lists all keys, in any order. */
  keys?(): Listed<Data> | Promise<Listed<Data>>
  /** The step `scans` for an ordered engine: lists the keys and values from `start` up to, but not including, `end`. */
  scan?(start: Data, end: Data): Listed<readonly [Data, Data]> | Promise<Listed<readonly [Data, Data]>>
  /** The step `atomicBatches`: applies the changes in their order, all or none. A change without a value deletes its key. */
  batch?(changes: ReadonlyArray<{ readonly key: Data; readonly value: Data | undefined }>): unknown
  /** The step `durable`: makes all earlier writes survive a power loss. If each write does that, declare `syncWrites` instead. */
  flush?(): unknown
  /** Frees the space of overwritten and deleted values. Without it, the engine's files may grow. */
  compact?(): unknown
  /** As {@link StorageEngine.describeFiles}, with the keys as `put` got them, and without `columnFamily`. */
  describeFiles?(): Promise<ReadonlyArray<EnginePart<Data>>> | ReadonlyArray<EnginePart<Data>>
  readonly capabilities?: Partial<EngineCapabilities>
}

/** An array, or anything else that `for await` can read. */
export type Listed<Item> = Iterable<Item> | AsyncIterable<Item>

/** The state at one moment. Later writes do not change it. */
export interface EngineSnapshot extends Pick<StorageEngine, 'get' | 'getMany' | 'scan'> {
  close(): Promise<void> | void
}

/** The argument of {@link StorageEngine.scan}: a range of keys `[start, end)` in one column family. */
export interface ScanRequest {
  readonly columnFamily: string
  /** The inclusive lower bound. If it is undefined, the range begins at the first key. */
  readonly start: Uint8Array | undefined
  /** The exclusive upper bound. If it is undefined, the range ends after the last key. */
  readonly end: Uint8Array | undefined
  /** Whether to scan from the last key to the first. */
  readonly reverse: boolean
  /** Whether to return empty values. */
  readonly keysOnly: boolean
  /** The maximum number of entries to return, at least 1. The engine may return fewer, such as those of one block. */
  readonly limit: number
}

/** An element of the answer of {@link StorageEngine.describeFiles}. */
export type EnginePart<Key = Uint8Array> = MemtablePart | LogPart | TablePart<Key>

/** Rows in memory. The first memtable of a column family takes the writes, and the others wait for their flush. */
export interface MemtablePart {
  readonly kind: 'memtable'
  /** Leave it out if all column families share the memtable. */
  readonly columnFamily?: string | undefined
  readonly bytes: number
  readonly entries?: number | undefined
  /** The size at which it is flushed. */
  readonly capacityBytes?: number | undefined
}

/** A file of the write-ahead log. */
export interface LogPart {
  readonly kind: 'log'
  readonly name: string
  readonly bytes: number
}

/** A file of sorted rows. */
export interface TablePart<Key = Uint8Array> {
  readonly kind: 'table'
  /** Leave it out if all column families share the file. Then both keys begin with a family's name and a zero byte. */
  readonly columnFamily?: string | undefined
  readonly name: string
  /** From 0 to 99. Only the files of level 0 may overlap, so give each sorted run of a tiered engine its own level. */
  readonly level: number
  readonly bytes: number
  readonly smallestKey: Key
  readonly largestKey: Key
}

/** The capabilities that an engine declares. `engine test` checks them, and observes the missing ones. */
export interface EngineCapabilities {
  /** Whether `scan` works. Default: true. Without it, the tests get each key that they have written. */
  readonly scans: boolean
  /** Whether a batch is applied as a whole or not at all. Default: true. Without it, each write has one operation. */
  readonly atomicBatches: boolean
  /** Whether the engine keeps column families apart. Default: true. Without it, each key begins with its family's name. */
  readonly columnFamilies: boolean
  /**
   * Whether synced or flushed data survives a kill and a power loss. It is the default for an engine that has `flush` or
   * declares `syncWrites`, and for a {@link StorageEngine} that declares `survivesProcessDeath`.
   */
  readonly durable: boolean
  /** Whether data survives `close`. */
  readonly persistent: boolean
  /** Whether resolved writes survive the death of the process. */
  readonly survivesProcessDeath: boolean
  /** Whether the engine obeys `sync`. */
  readonly syncWrites: boolean
  /** Whether the engine refuses to open a directory twice. */
  readonly locksDirectory: boolean
  /** Whether `write` accepts the operation `delete-range`. Otherwise the program deletes each key. */
  readonly nativeDeleteRange: boolean
  /** Whether each read is verified, so that a damaged file causes an error, and never wrong or missing data. */
  readonly verifiesReads: boolean
  /** Whether a damaged log causes an error instead of being truncated. Only its last write may count as interrupted. */
  readonly reportsDamagedLog: boolean
  /** Whether calls may overlap. Default: true for a {@link StorageEngine}, and false for the other forms. */
  readonly parallelCalls: boolean
  readonly limits: Partial<RawEngineLimits>
  /**
   * Settings that `engine test` varies, each with its choices, such as `{ blockBytes: [64, 4096] }`. `open` gets one choice of
   * each in `settings`, as text. Put the smallest first: every fifth seed takes it.
   */
  readonly vary: Readonly<Record<string, ReadonlyArray<string | number | boolean>>>
}

/** The methods that an engine can leave to the program. */
export type OptionalMethod = 'flush' | 'compact' | 'snapshot'
