import type { KeyValue } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { EngineJob, ReadPath, ReadWay } from '#database/model/raw-engine-work'
import type { KeyBounds, KeyRange } from '../model/key-range'
import type { RawEngineLimits } from './limits'
import type { EngineOperation } from './operations/operation'
import type { IngestOptions, IngestResult, IncompleteIngest, RangeSource, RangeSelection } from './range-transfer'
import type { KeyPosition, RawEngineProperties, RocksInspection } from './raw-engine-properties'
import type { RawWriteBatch } from './raw-write-batch'

/**
 * The capabilities of a raw engine. Check these, never the engine's name. Without a capability, an operation is slower,
 * or fails with ENGINE_NOT_SUPPORTED.
 */
export interface RawEngineSupport {
  /** Whether data survives {@link RawEngine.flush} and a normal close. */
  readonly persistent: boolean
  /** Whether resolved writes survive the death of the process without a flush. */
  readonly survivesProcessDeath: boolean
  readonly syncWrites: boolean
  /** Whether the library has column families. If not, families are key prefixes that share settings and statistics. */
  readonly nativeColumnFamilies: boolean
  /** Whether the library can delete a range. If not, a delete range reads and deletes each key. */
  readonly nativeDeleteRange: boolean
  readonly inspection: boolean
  /** The optional methods of a user's engine. With `describeFiles`, it has `inspect`, but not `findPlace`. */
  readonly userMethods?: { readonly describeFiles: boolean; readonly compact: boolean }
  /** Whether a damaged file causes an error, and never wrong data. The workbench tests an engine that guarantees this. */
  readonly verifiesReads?: boolean
  /** Whether a damaged log causes an error, unless the damage is in its last write. */
  readonly reportsDamagedLog?: boolean
  /** The engine's size limits. Longer keys are refused with ENGINE_INVALID_KEY, longer values with ENGINE_INVALID_VALUE. */
  readonly limits: RawEngineLimits
}

/** The origin of an engine call, for the screen that shows the calls. */
export interface CallCause {
  /** The ids of the traced requests that need the call. */
  readonly traceIds?: readonly string[] | undefined
}

/** A completed call of a raw engine. */
export interface EngineCall extends CallCause {
  readonly operation: EngineOperation
  /** The monotonic time at which the call began. */
  readonly beganMs: number
  readonly endedMs: number
  /** The values of a get, the number of entries of a scan, or why the call failed. */
  readonly result: ReadonlyArray<Uint8Array | undefined> | number | Error | undefined
}

/** How a traced get has looked for the version of its key, in the family `default`. */
export interface TracedLookup {
  readonly traceIds: readonly string[]
  readonly way: ReadWay
  /** The stored keys of the versions that the get may see. */
  readonly range: KeyRange
  /** The stored key of the version that it has found. */
  readonly key: Uint8Array | undefined
}

/** The options of a read from a raw engine. */
export interface ReadOptions extends CallCause {
  /** The column family to use. Default: `default`. */
  readonly columnFamily?: string | undefined
}

/** The keys that an iterator visits, and their order. */
export interface IterateOptions extends ReadOptions {
  /** The keys to iterate over. Default: all. The bounds are copied. */
  readonly range?: KeyBounds | undefined
  /** Whether to iterate from the last key to the first. Default false. */
  readonly reverse?: boolean | undefined
  /** The maximum number of entries. Default: no limit. */
  readonly limit?: number | undefined
  /** Whether to leave all values empty. Default false. */
  readonly keysOnly?: boolean | undefined
  /** Whether to leave values of at least `LARGE_VALUE_BYTES` empty, if the engine supports it. Default false. */
  readonly skipLargeValues?: boolean | undefined
}

/** The options of a write to a raw engine. */
export interface WriteOptions extends CallCause {
  /** Whether to wait until this and all earlier writes survive a power loss. Needs `supports.syncWrites`. Default false. */
  readonly sync?: boolean | undefined
}

export interface CloseOptions {
  /** Whether to flush before closing. Default true; false shows what a crash would lose. */
  readonly flush?: boolean | undefined
}

/**
 * An iterator over the state at its creation, or that of its snapshot. It allows one call at a time. It releases its
 * resources at the end, when `for await` is left, and when its snapshot or engine closes.
 */
export interface RawIterator extends AsyncIterable<KeyValue> {
  /**
   * Returns the next entry, or undefined at the end.
   * @throws SandboxError ENGINE_HANDLE_CLOSED, ENGINE_CLOSED, ENGINE_CORRUPTION, ENGINE_IO
   */
  next(): Promise<KeyValue | undefined>
  /**
   * Returns the next entries, or none at the end. This is the fastest way to read long ranges. All but the last entry
   * have at most 4 MiB in total.
   * @throws SandboxError the errors of {@link next}
   */
  nextPage(): Promise<readonly KeyValue[]>
  /**
   * Skips to the first entry at or after the key (in reverse, at or before it). Entries that were already read count
   * towards the limit.
   *
   * @throws as {@link next}
   */
  seek(key: Uint8Array): void
  /** Releases the iterator, after waiting for a call in flight. */
  close(): Promise<void>
}

/** The read methods of a raw engine or of one of its snapshots. */
export interface RawReader {
  /**
   * Returns the value of a key, or undefined if the key does not exist.
   * @throws SandboxError ENGINE_INVALID_KEY, ENGINE_UNKNOWN_COLUMN_FAMILY, ENGINE_CLOSED, ENGINE_HANDLE_CLOSED,
   * ENGINE_CORRUPTION, ENGINE_IO
   */
  get(key: Uint8Array, options?: ReadOptions): Promise<Uint8Array | undefined>
  /**
   * Reads all keys from the same state, and returns the values in their order.
   *
   * @throws as {@link get}
   */
  getMany(keys: readonly Uint8Array[], options?: ReadOptions): Promise<ReadonlyArray<Uint8Array | undefined>>
  /**
   * Iterates in byte order.
   *
   * @throws SandboxError, synchronously: ENGINE_INVALID_RANGE, ENGINE_INVALID_KEY, ENGINE_UNKNOWN_COLUMN_FAMILY,
   * ENGINE_CLOSED, ENGINE_HANDLE_CLOSED, INVALID_ARGUMENT
   */
  iterate(options?: IterateOptions): RawIterator
}

/** A consistent view of an engine at one moment. It keeps old data on disk, so close it soon. */
export interface RawSnapshot extends RawReader {
  /** Closes the snapshot and its iterators. */
  close(): Promise<void>
}

/**
 * An ordered key-value store with column families, shared by all regions of a node.
 * - Later reads see every resolved write.
 * - {@link sync} makes writes durable. Without it, a power loss keeps a prefix of the writes, in whole batches.
 * - Do not change passed arrays until the call settles. Returned arrays belong to the caller.
 * - After {@link close}, new calls fail with ENGINE_CLOSED, and running calls still complete.
 *
 * `ManagedRawEngine` (core/) checks and reports each call. A driver such as `RocksDriver` (rocks/) then calls the library.
 */
export interface RawEngine extends RawReader {
  /** The engine's name, for display only. Branch on {@link supports} instead. */
  readonly name: string
  readonly supports: RawEngineSupport
  /** The names of the column families: `default` first, then the others in sorted order. */
  readonly columnFamilies: readonly string[]
  /**
   * Subscribes to the errors of the storage library, from any call, snapshot or iterator, and returns a function that
   * unsubscribes. The caller still gets the error. Invalid input is not reported.
   */
  readonly onError: (listener: (error: SandboxError) => void) => () => void
  /**
   * Subscribes to the flushes and compactions, if the engine reports them, and returns a function that unsubscribes. Those
   * that the engine begins itself are found by {@link checkBackgroundWork}.
   */
  onJob(listener: (job: EngineJob) => void): () => void
  /** Reports the calls that reach the storage library, for recordings and traces. */
  readonly calls: {
    /** Subscribes to all completed calls, and returns a function that unsubscribes. */
    onCall(listener: (call: EngineCall) => void): () => void
    /** Subscribes only to the calls that traced requests make. */
    onTracedCall(listener: (call: EngineCall) => void): () => void
    /** Subscribes to the lookups of traced gets, which their reader passes to `reportLookup`. */
    onTracedLookup(listener: (lookup: TracedLookup) => void): () => void
    reportLookup(lookup: TracedLookup): void
  }

  /**
   * Connects the engine to its node. `clock` times the {@link calls}. `watchWrite` receives each write that should end
   * soon, and returns it.
   */
  attach(clock: Pick<Clock, 'monotonicMs'>, watchWrite: (write: Promise<void>) => Promise<void>): void

  /**
   * Applies a batch atomically.
   *
   * @throws SandboxError ENGINE_UNKNOWN_COLUMN_FAMILY, ENGINE_NOT_SUPPORTED, ENGINE_CLOSED, ENGINE_IO
   */
  write(batch: RawWriteBatch, options?: WriteOptions): Promise<void>
  /** Takes a snapshot of the current state. The caller must close it. */
  snapshot(): RawSnapshot

  /**
   * Makes every write that resolved before the call durable.
   * @throws SandboxError ENGINE_CLOSED, ENGINE_IO
   */
  sync(): Promise<void>
  /** Works like {@link sync}, and also frees the write-ahead log, which takes longer. */
  flush(): Promise<void>
  /** Rewrites a range to free the space of deleted data, which can be slow. The default is the whole family `default`. */
  compact(options?: { readonly range?: KeyBounds | undefined } & ReadOptions): Promise<void>
  /**
   * Estimates the size of a range in whole bytes, which can be 0 even if the range has keys. Use it only for comparisons,
   * because engines estimate differently.
   */
  approximateSize(range: KeyBounds, options?: ReadOptions): Promise<number>

  /** Streams the data of a range in a format that any engine can ingest; see range-transfer.ts. */
  exportRange(selection?: RangeSelection & { readonly snapshot?: RawSnapshot | undefined }): AsyncIterable<Uint8Array>
  /** Replaces a range with the data of an exported one; see range-transfer.ts. */
  ingestRange(source: RangeSource, options?: IngestOptions): Promise<IngestResult>
  /** Returns the ingests that were interrupted, whose ranges have only part of their data. */
  incompleteIngests(): Promise<readonly IncompleteIngest[]>
  /** Deletes the ingest's range and record atomically. */
  discardIncompleteIngest(ingest: IncompleteIngest): Promise<void>

  /**
   * Fails if a flush or compaction in the background has stopped the engine since the last check. Otherwise only the next
   * write would show it.
   *
   * @throws SandboxError ENGINE_CLOSED, ENGINE_CORRUPTION, ENGINE_IO, DISK_FULL
   */
  checkBackgroundWork(): Promise<void>
  /** Returns the engine's sizes and counts, for display and scheduling. */
  properties(): Promise<RawEngineProperties>
  /**
   * Describes the engine's memtables, levels and files, for display.
   *
   * @throws SandboxError ENGINE_NOT_SUPPORTED; ENGINE_IO if a user's engine fails to, which does not stop it
   */
  inspect(): Promise<RocksInspection>
  /**
   * Returns where a read finds a key, for display. The result is undefined if there is no such key, or if other reads
   * make it uncertain.
   * @throws SandboxError ENGINE_NOT_SUPPORTED, and the errors of {@link get}
   */
  findPlace(key: Uint8Array, options?: ReadOptions): Promise<KeyPosition | undefined>
  /**
   * Reads the first key of a range in the family `default` several times, and describes the work, for display. The result is
   * undefined if the engine cannot tell.
   * @throws SandboxError the errors of {@link get}
   */
  explainRead(range: KeyRange): Promise<ReadPath | undefined>

  /** Waits for running calls, and flushes. Closes the engine even if the flush fails, and then throws. */
  close(options?: CloseOptions): Promise<void>
}

export interface RawEngineOptions {
  /** The absolute path of the engine's directory, which is created if it is missing. Only one engine can open it. */
  readonly directory: string
  /**
   * The column families besides `default`. Others in the directory are opened, too, so that
   * their data is kept.
   */
  readonly columnFamilies?: readonly string[] | undefined
}
