import type { Env } from '#base/env'
import type { Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { RaftNodeStatus } from '#database/raft/node/raft-node-status'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { stage } from '#database/tracing/stage'
import { noProbe, type TraceProbe } from '#database/tracing/trace-probe'
import { deleteRegionData } from '../apply/raft-record'
import type { EngineTransactions, RegisteredEngine, TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import { engineClosed, regionExists, replicaNotFound } from '../engine-errors'
import type { EngineListener } from '../engine-listener'
import { plainReader, type EngineReader } from '../engine-reader'
import { MvccReader } from '../mvcc/mvcc-reader'
import { MvccStore } from '../mvcc/mvcc-store'
import type { Collector } from '../mvcc/region-collector'
import type { ReadScope } from '../transactions/memory-locks'
import { readSnapshot } from '../transactions/read-snapshot'
import type { TransactionReader } from '../transactions/transaction-reader'
import type { TransactionRequestOf, TransactionResponses, TransactionKind } from '../transactions/transaction-request'
import type { WriteDatum, WriteResult } from '../write-data'
import { MemoryLimit } from './memory-limit'
import { RegionWriter } from './region-writer'

/** The dependencies of an engine without Raft. They must outlive the engine. */
export interface SingleReplicaEngineOptions {
  readonly env: Pick<Env, 'clock'>
  /** The raw engine for the rows. It must have the column family `meta`. */
  readonly rawEngine: RawEngine
  readonly timestamps: TimestampProvider
  /** The id of this store, which is the only peer and the leader of every region. */
  readonly storeId: number
  readonly listener?: EngineListener
  /** The probe that traces requests. By default, nothing is traced. */
  readonly probe?: TraceProbe
}

/** The term that a region without Raft reports. */
export const ONLY_TERM = 1

/** Writes directly to a raw engine (MonoStoreEngine in dingo-store). It has no log of its own, so it syncs each batch of writes. */
export abstract class SingleReplicaEngine implements RegisteredEngine, EngineTransactions {
  abstract readonly name: string
  readonly transactions: EngineTransactions = this
  readonly rawEngine: RawEngine
  /** The limit on the memory for rows, or undefined if only the disk limits them. */
  protected abstract readonly limit: MemoryLimit | undefined
  readonly #options: SingleReplicaEngineOptions
  readonly #store: MvccStore
  readonly #writers = new Map<number, RegionWriter>()
  readonly #openingRegionIds = new Set<number>()
  #isClosed = false

  constructor(options: SingleReplicaEngineOptions) {
    this.#options = options
    this.rawEngine = options.rawEngine
    this.#store = new MvccStore(options.rawEngine)
  }

  async addRegion(region: Replica, _peers?: Members): Promise<void> {
    if (this.#isClosed) throw engineClosed()
    if (this.#writers.has(region.id) || this.#openingRegionIds.has(region.id)) throw regionExists(region.id)
    const { timestamps, storeId, listener, probe = noProbe } = this.#options
    this.#openingRegionIds.add(region.id)
    try {
      const writer = await RegionWriter.open({
        region,
        store: this.#store,
        timestamps,
        wallTimeMs: () => this.#options.env.clock.wallTimeMs(),
        probe,
        listener,
        limit: this.limit,
      })
      if (this.#isClosed) throw engineClosed()
      this.#writers.set(region.id, writer)
    } finally {
      this.#openingRegionIds.delete(region.id)
    }
    listener?.leaderChanged?.(region.id, storeId)
    listener?.leaderStarted?.(region.id, ONLY_TERM)
  }

  async removeRegion(regionId: number): Promise<void> {
    const writer = this.#writers.get(regionId)
    // There is no Raft log that an interrupted removal could have left behind.
    if (writer === undefined) return
    this.#writers.delete(regionId)
    await writer.close()
    this.#options.listener?.leaderStopped?.(regionId)
  }

  async deleteData(region: Replica): Promise<void> {
    if (this.#writers.has(region.id) || this.#openingRegionIds.has(region.id)) throw regionExists(region.id)
    await deleteRegionData(this.#store, region)
  }

  asyncWrite(context: EngineContext, datum: WriteDatum): Promise<WriteResult> {
    return this.#requireWriter(context.regionId).write(context, datum)
  }

  transact<Kind extends TransactionKind>(
    context: EngineContext,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]> {
    return this.#requireWriter(context.regionId).transactions.run(context, request)
  }

  async readTransactions<Result>(
    { regionId, trace }: EngineContext,
    scope: ReadScope,
    read: (reader: TransactionReader) => Promise<Result>,
  ): Promise<Result> {
    const writer = this.#requireWriter(regionId)
    writer.transactions.locks.checkReadable(scope)
    return writer.onceDurable(readSnapshot(this.#store.rawEngine, scope, () => writer.bounds.safePoint, read, trace))
  }

  async newReader({ regionId, trace }: EngineContext): Promise<EngineReader> {
    // The only replica has every acknowledged write, so it needs no proof for any read mode.
    const writer = await stage(trace, 'engine.newReader:only-replica', {}, () => this.#requireWriter(regionId)) // @stage engine.newReader:only-replica
    const { clock } = this.#options.env
    const reader = new MvccReader(
      this.#store,
      () => clock.wallTimeMs(),
      () => writer.bounds.safePoint,
      trace,
    )
    return {
      ...plainReader(reader),
      kvGet: (key, ts) => writer.onceDurable(reader.kvGet(key, ts)),
      kvBatchGet: (keys, ts) => writer.onceDurable(reader.kvBatchGet(keys, ts)),
      versions: (range, options) => writer.onceDurable(reader.versions(range, options)),
      scan(options) {
        const scan = reader.scan(options)
        return { next: (...limits) => writer.onceDurable(scan.next(...limits)), close: () => scan.close() }
      },
    }
  }

  collector(regionId: number): Collector | undefined {
    return this.#writers.get(regionId)?.collector
  }

  status(regionId: number): RaftNodeStatus | undefined {
    const writer = this.#writers.get(regionId)
    return writer && singleReplicaStatus(this.#options.storeId, writer.appliedIndex)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    const writers = [...this.#writers.values()]
    this.#writers.clear()
    await Promise.all(writers.map((writer) => writer.close()))
  }

  #requireWriter(regionId: number): RegionWriter {
    const writer = this.#writers.get(regionId)
    if (writer === undefined) throw replicaNotFound(regionId)
    return writer
  }
}

/** Keeps one replica of each region in the store's raw engine, without Raft. */
export class RocksEngine extends SingleReplicaEngine {
  readonly name = 'rocks'
  protected readonly limit = undefined
}

/**
 * Keeps one replica of each region in a raw engine in memory, which only this engine uses. The store saves the regions'
 * metadata like any other, so they exist after a restart, and are empty.
 */
export class MemEngine extends SingleReplicaEngine {
  readonly name = 'memory'
  protected readonly limit = new MemoryLimit(this.rawEngine)
}

/** Describes the only replica of a region as a leader that has applied `index` batches, because DingoDB's reports expect Raft. */
export function singleReplicaStatus(storeId: number, index: number): RaftNodeStatus {
  return {
    raftState: 'STATE_LEADER',
    peerId: storeId,
    leaderPeerId: storeId,
    readonly: false,
    term: ONLY_TERM,
    committedIndex: index,
    appliedIndex: index,
    pendingIndex: 0,
    pendingQueueSize: 0,
    applyingIndex: index,
    firstIndex: 0,
    lastIndex: index,
    savedIndex: index,
    stableFollowers: new Map(),
    unstableFollowers: new Map(),
  }
}
