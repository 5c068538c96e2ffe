// The contract for an Engine that a user adds without changing the program. "engine new --upper" gives authors these
// types, and docs/use/write-an-engine.md has the rules.

import type { Replica } from '#database/model/replica'
import type { RawEngineSupport, RawReader, RawSnapshot, WriteOptions } from '#database/raw-engines/raw-engine'
import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { RaftRecord } from '../apply/raft-record'
import type { Engine, TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import type { EngineReader } from '../engine-reader'
import type { Collector } from '../mvcc/region-collector'
import type { WriteDatum, WriteResult } from '../write-data'

/** The default export of a module with an {@link Engine}. */
export interface UpperEngineModule {
  /** The name by which tables choose the engine: a letter, and up to 31 more letters, digits, `-` and `_`. */
  readonly name: string
  /**
   * Whether its regions have several replicas, and split, merge and move. Default false. Such an engine reads and writes
   * through {@link EngineHost.createRaftKvEngine}.
   */
  readonly replicated?: boolean
  /** Whether rows survive a restart. Default true. If it is false, the tests expect empty regions, as with MemEngine. */
  readonly persistent?: boolean
  /**
   * Settings that `engine test` varies, each with its choices, such as `{ cachedKeys: [2, 1000] }`. The engine finds one choice
   * of each in `settings`, as text. Put the smallest first: every fifth seed takes it.
   */
  readonly vary?: Readonly<Record<string, ReadonlyArray<string | number | boolean>>>
  /**
   * Creates the engine of one store, each time the store starts. Keep all state in that engine, not in the module. The
   * store sends requests only for regions that it has added, and sends many at the same time. It waits for their
   * answers before it calls `removeRegion` or `close`.
   */
  createEngine(host: EngineHost): Engine
}

/** The parts of a store that an added engine can use. */
export interface EngineHost {
  readonly rawEngine: SharedRawEngine
  readonly mvcc: Mvcc
  readonly timestamps: TimestampProvider
  /** The user's settings, such as `{ cachedKeys: '50' }` from `--set cachedKeys=50`. Give each one a default. */
  readonly settings: Readonly<Record<string, string>>
  /**
   * Refuses a request by throwing an error that reaches the client, and that does not count as a failure of the engine.
   * An atomic compare-and-set needs `EKEY_NOT_FOUND` if its first unmet condition is about a missing key.
   * @param message the reason, for the client
   */
  readonly refuse: (code: 'EKEY_NOT_FOUND' | 'EILLEGAL_PARAMTETERS' | 'ENOT_SUPPORT', message?: string) => never
  /** Returns the store's wall time, by which values expire. Use it instead of `Date.now`, because tests move it. */
  readonly wallTimeMs: () => number
  /**
   * Runs `work` as a stage of the request, and returns its result. A traced request shows the stage with `data`, the
   * result and this line of your code, and a user who steps through the request stops before `work`.
   */
  readonly stage: <Result = void>(
    context: EngineContext,
    name: string,
    data?: Readonly<Record<string, unknown>>,
    work?: () => Result | Promise<Result>,
  ) => Promise<Result>
  /**
   * Creates a RocksEngine on the same raw engine, with transactions and garbage collection. Pass it the regions or the
   * calls that you do not want to handle yourself. Do not use {@link mvcc} for its regions, and close it with your engine.
   */
  readonly createRocksEngine: () => Engine
  /**
   * Returns the store's RaftKvEngine, for a module with `replicated: true`. It and its readers are plain objects, so you can
   * spread them and replace some methods. The store itself starts, stops and deletes the replicas and collects their garbage,
   * so `addRegion`, `removeRegion`, `deleteData` and `close` do nothing: replace them to keep state of your own.
   */
  readonly createRaftKvEngine: (listener?: RaftListener) => Engine
}

/** The events of a store's RaftKvEngine that a replicated engine can receive. */
export interface RaftListener {
  /**
   * Reports that this store has begun or ceased to lead a region, before it serves a request in the new role. While it does not
   * lead, the region's rows change without a call of your `asyncWrite`. The store does not await the result.
   */
  readonly onLeadershipChange?: (regionId: number, isLeader: boolean) => void
}

/**
 * The store's raw engine. All engines share it, so change only the rows and records of your own regions. Keep any other
 * data in the column family `meta`, under keys that begin with `ENGINE_`.
 */
export interface SharedRawEngine extends RawReader {
  readonly supports: RawEngineSupport
  /** Applies a batch atomically. The readers of {@link Mvcc} may miss rows that do not go through its `write`. */
  write(batch: RawWriteBatch, options?: WriteOptions): Promise<void>
  /** Takes a snapshot of the current state. The caller must close it. */
  snapshot(): RawSnapshot
  /** Makes every write that resolved before the call durable. */
  sync(): Promise<void>
}

/** Stores versions of keys in the raw engine, in DingoDB's format, with the code that the built-in engines use. */
export interface Mvcc {
  /** Reads the record of a region, and returns what orders and saves its writes. Most engines need none of the steps below. */
  openRegion(region: Replica): Promise<MvccRegion>
  /** Reads the record of a region, which has the newest timestamp that it has used. A new region has an empty one. */
  readRecord(regionId: number): Promise<RaftRecord>
  /**
   * Decides a write, but stores nothing. It reads the current rows for conditions such as "if absent", so the previous
   * write of the region must have ended.
   * @param record the region's record before the write
   * @param ts a timestamp above `record.maxAppliedTs`
   * @throws an error for the client, such as EKEY_NOT_FOUND. Let it pass: it does not count as a failure of the engine
   */
  prepare(
    context: EngineContext,
    region: Replica,
    record: RaftRecord,
    datum: WriteDatum,
    ts: bigint,
  ): Promise<PreparedWrite>
  /** Creates an empty batch. */
  newBatch(): RawWriteBatch
  /** Adds a region's record to a batch. */
  putRecord(batch: RawWriteBatch, regionId: number, record: RaftRecord): void
  /** Writes a batch to the raw engine, as the stage `rawEngine.write`, and updates the cache of newest timestamps. */
  write(context: EngineContext, batch: RawWriteBatch, options?: WriteOptions): Promise<void>
  /** Returns a reader of the stored rows. It is a plain object, so you can spread it and replace some methods. */
  newReader(context: EngineContext): EngineReader
  /**
   * Creates the garbage collector of a region, which removes old versions with writes of the kind `delete-versions`.
   * @param record returns the region's current record
   */
  newCollector(region: Replica, record: () => RaftRecord, write: Engine['asyncWrite']): Collector
  /** Deletes all rows of a region and its record, in one batch. */
  deleteRegion(region: Replica): Promise<void>
}

/** Runs the writes of one region in order, each with a greater timestamp, and saves the region's record with its rows. */
export interface MvccRegion {
  /** The garbage collector for the rows of {@link write}. */
  readonly collector: Collector
  /** Runs `work` between two writes. This order takes the place of the Raft log. `work` must not wait for a write. */
  inOrder<Result>(work: () => Promise<Result>): Promise<Result>
  /**
   * Applies a write in DingoDB's format, which {@link Mvcc.newReader} reads.
   * @param beforeSave runs when the write is decided, and may add to its batch
   */
  write(context: EngineContext, datum: WriteDatum, beforeSave?: (write: PreparedWrite) => unknown): Promise<WriteResult>
  /**
   * Applies a write in a format of your own. `work` gets its timestamp, and a function that stores a batch durably.
   * It returns the `keyStates` of the answer.
   */
  writeOwn(
    context: EngineContext,
    work: (ts: bigint, save: (batch: RawWriteBatch) => Promise<void>) => Promise<readonly boolean[]>,
  ): Promise<WriteResult>
}

/** A write that is decided, but not yet stored. */
export interface PreparedWrite {
  /** The changes of rows, without the record. */
  readonly batch: RawWriteBatch
  /** The region's record after the write. */
  readonly record: RaftRecord
  /** The answer for the client, once the batch is stored. */
  readonly result: WriteResult
}
