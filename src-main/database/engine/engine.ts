import type { Members } from '../model/peer'
import type { Replica } from '../model/replica'
import type { OnNodeStep } from '../raft/node/raft-node-manager'
import type { RaftNodeStatus } from '../raft/node/raft-node-status'
import type { RawEngine } from '../raw-engines/raw-engine'
import type { EngineContext } from './engine-context'
import type { EngineReader } from './engine-reader'
import type { Collector } from './mvcc/region-collector'
import type { Replication } from './replication'
import type { ReadScope } from './transactions/memory-locks'
import type { TransactionReader } from './transactions/transaction-reader'
import type { TransactionRequestOf, TransactionResponses, TransactionKind } from './transactions/transaction-request'
import type { WriteDatum, WriteResult } from './write-data'

/**
 * Reads and writes the regions of a store. This is the upper of the two engine layers in DingoDB's design: it knows regions
 * and versions, and keeps its data in a raw engine, which knows only bytes. Replication, transactions and garbage
 * collection are optional parts.
 *
 * `RaftKvEngine` in raft-kv/ is the default implementation. `RocksEngine` and `MemEngine` in single-replica/ work without Raft.
 */
export interface Engine {
  /** The operations on Raft groups. An engine that keeps a single replica of each region has none. */
  readonly replication?: Replication
  /** The operations of transactions. Without them, the coordinators refuse transactional tables on this engine. */
  readonly transactions?: EngineTransactions | undefined

  /**
   * Starts a stored or new replica of a region, or replaces a failed one. Only a replicated engine needs `peers` and `onStep`.
   *
   * @param peers the founding members of the Raft group, or undefined if the replica joins a running group
   * @param onStep is awaited before the stages `raft.initPeer` and `raftManager.add`
   * @throws SandboxError DINGODB_ERROR EREGION_EXIST, ERAFT_INIT
   */
  addRegion(region: Replica, peers: Members | undefined, onStep?: OnNodeStep): Promise<void>
  /**
   * Stops a replica, and deletes its log and snapshots if it has any. It also finishes an interrupted removal. The rows
   * remain until {@link deleteData}.
   *
   * @param onStep is awaited before the stage `raft.closePeer`
   * @throws SandboxError DINGODB_ERROR EREGION_EXIST while the region is being added or removed; DISK_*
   */
  removeRegion(regionId: number, onStep?: OnNodeStep): Promise<void>
  /**
   * Deletes the rows of a removed region.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_EXIST if its replica still runs
   */
  deleteData(region: Replica): Promise<void>

  /**
   * Writes under one new timestamp, and resolves when this replica has applied the write. With Raft, the write is then
   * durable on a quorum.
   *
   * @throws SandboxError DINGODB_ERROR: ERAFT_NOT_FOUND, ERAFT_NOTLEADER (with the leader's storeId, if known),
   * ERAFT_COMMITLOG (outcome unknown), EREGION_UNAVAILABLE and EREGION_VERSION (found when applied), EREQUEST_FULL,
   * ETSO_NOT_AVAILABLE, EKEY_NOT_FOUND (atomic compare-and-set), ESYSTEM_DISK_CAPACITY_FULL,
   * ESYSTEM_MEMORY_CAPACITY_FULL
   */
  asyncWrite(context: EngineContext, datum: WriteDatum): Promise<WriteResult>
  /**
   * Returns a reader, after proving that the replica is as up to date as the read mode requires.
   *
   * @throws SandboxError DINGODB_ERROR: ERAFT_NOT_FOUND, ERAFT_NOTLEADER, ERAFT_NOT_CONSISTENT_READ (a new leader is
   * still applying earlier entries)
   */
  newReader(context: EngineContext): Promise<EngineReader>

  /**
   * Returns the garbage collector for a region's old versions, or undefined if that is not this store's task. An engine
   * without this method keeps all versions.
   */
  collector?(regionId: number): Collector | undefined
  /** Stops all replicas, and leaves the raw engine open. */
  close(): Promise<void>
}

/** An entry in the table of `Storage`: an {@link Engine}, and what the store needs to find it and to report its replicas. */
export interface RegisteredEngine extends Engine {
  /** The name by which tables choose the engine, such as `raft`. */
  readonly name: string
  /** The raw engine with the rows of this engine's regions: that of the store, or one that only this engine uses. */
  readonly rawEngine: RawEngine
  /** Returns the status that the store reports for a replica, or undefined if the replica is not here. */
  status(regionId: number): RaftNodeStatus | undefined
}

/** The part of an {@link Engine} that serves Percolator's transactions. */
export interface EngineTransactions {
  /**
   * Applies a request of a transaction, such as a prewrite. A conflict with another transaction is a result, not an error.
   *
   * @throws SandboxError DINGODB_ERROR: the errors of {@link Engine.asyncWrite}; ETXN_LT_GC_SAFE_POINT for locks of a transaction
   * that began at or before the region's safe point
   */
  transact<Kind extends TransactionKind>(
    context: EngineContext,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]>
  /**
   * Reads transactional data from one snapshot, which closes when `read` has settled, unless `read` retains it.
   *
   * @param scope all keys that the caller will read
   * @throws SandboxError DINGODB_ERROR: the errors of {@link Engine.newReader}; ETXN_LT_GC_SAFE_POINT if `startTs` is below the safe
   * point; ETXN_MEMORY_LOCK_CONFLICT while the leader commits one of the keys in one phase or asynchronously
   */
  readTransactions<Result>(
    context: EngineContext,
    scope: ReadScope,
    read: (reader: TransactionReader) => Promise<Result>,
  ): Promise<Result>
}

/** A client of the timestamp oracle (TSO), whose timestamps are unique and increasing in the whole cluster. */
export interface TimestampProvider {
  /**
   * Returns a timestamp above `after`, synchronously if one was fetched in advance.
   *
   * @param after the region's highest applied timestamp, so that a new leader never writes below an earlier one
   * @throws SandboxError DINGODB_ERROR ETSO_NOT_AVAILABLE
   */
  next(after: bigint): bigint | Promise<bigint>
  /**
   * Returns a timestamp that the coordinators allocate after this call, never a prefetched one.
   * @throws SandboxError DINGODB_ERROR ETSO_NOT_AVAILABLE
   */
  fresh(): Promise<bigint>
}
