import { assert } from '#base/errors/assert'
import { SerialQueue } from '#base/queues'
import { applyCommands, type ApplyResult } from '#database/engine/apply/apply-commands'
import {
  encodeRaftRecord,
  META_FAMILY,
  readRaftRecord,
  raftRecordKey,
  type RaftRecord,
  deleteRegionData,
} from '#database/engine/apply/raft-record'
import { decodeCommand, encodeCommand } from '#database/engine/command/command-codec'
import { createCollector } from '#database/engine/create-collector'
import type { Engine } from '#database/engine/engine'
import type { EngineContext } from '#database/engine/engine-context'
import { requestCancelled, replicaNotFound, regionExists } from '#database/engine/engine-errors'
import type { EngineReader } from '#database/engine/engine-reader'
import { MvccReader } from '#database/engine/mvcc/mvcc-reader'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import type { Collector } from '#database/engine/mvcc/region-collector'
import {
  singleReplicaStatus,
  type SingleReplicaEngineOptions,
} from '#database/engine/single-replica/single-replica-engine'
import type { ReadScope } from '#database/engine/transactions/memory-locks'
import { readSnapshot } from '#database/engine/transactions/read-snapshot'
import { RegionTransactions } from '#database/engine/transactions/region-transactions'
import type { TransactionReader } from '#database/engine/transactions/transaction-reader'
import type { TransactionRequestOf, TransactionKind } from '#database/engine/transactions/transaction-request'
import type { WriteDatum, WriteResult } from '#database/engine/write-data'
import type { Replica } from '#database/model/replica'
import type { RaftNodeStatus } from '#database/raft/node/raft-node-status'
import type { RawEngine } from '#database/raw-engines/raw-engine'

interface OpenRegion {
  readonly replica: Replica
  readonly transactions: RegionTransactions
  readonly collector: Collector
  /** The applied index, the newest timestamp and the safe point. */
  record: RaftRecord
}

/** Keeps one replica of each region, and applies one command at a time. */
export class SmallEngine implements Engine {
  readonly kind = 'rocks'
  readonly rawEngine: RawEngine
  readonly #options: SingleReplicaEngineOptions
  readonly #store: MvccStore
  readonly #regions = new Map<number, OpenRegion>()
  // The queue takes the place of the Raft log: it puts all changes into one order.
  readonly #queue = new SerialQueue()

  constructor(options: SingleReplicaEngineOptions) {
    this.#options = options
    this.rawEngine = options.rawEngine
    this.#store = new MvccStore(options.rawEngine)
  }

  asyncWrite({ regionId, epoch, rpc }: EngineContext, datum: WriteDatum): Promise<WriteResult> {
    return this.#queue.run(async () => {
      if (rpc?.aborted === true) throw requestCancelled(regionId)
      const ts = await this.#options.timestamps.next(this.#region(regionId).record.maxAppliedTs)
      const result = await this.#apply(regionId, encodeCommand({ regionId, epoch, ts, datum }))
      assert(result?.kind === 'applied', 'a write is applied or refused')
      return { ts, keyStates: result.keyStates }
    })
  }

  async #apply(regionId: number, command: Uint8Array): Promise<ApplyResult | undefined> {
    const region = this.#region(regionId)
    const { replica, record } = region
    const { batch, results, bounds } = await applyCommands([decodeCommand(command)], replica, this.#store, record)
    if (results[0]?.kind === 'refused') throw results[0].error
    const last = { index: record.applied.last.index + 1, term: 1 }
    // Readers must see a new safe point before the versions below it disappear.
    region.record = { ...bounds, applied: { ...record.applied, last } }
    batch.put(raftRecordKey(regionId), encodeRaftRecord(regionId, region.record), META_FAMILY)
    await this.#store.write(batch)
    return results[0]
  }

  async newReader({ regionId }: EngineContext): Promise<EngineReader> {
    const region = this.#region(regionId)
    const nowMs = () => this.#options.env.clock.wallTimeMs()
    return new MvccReader(this.#store, nowMs, () => region.record.safePoint)
  }

  transact<Kind extends TransactionKind>(context: EngineContext, request: TransactionRequestOf<Kind>) {
    return this.#region(context.regionId).transactions.run(context, request)
  }

  async readTransactions<T>(context: EngineContext, scope: ReadScope, read: (reader: TransactionReader) => Promise<T>) {
    const region = this.#region(context.regionId)
    region.transactions.locks.checkReadable(scope)
    return readSnapshot(this.rawEngine, scope, () => region.record.safePoint, read)
  }

  async addRegion(replica: Replica): Promise<void> {
    const { id, range } = replica
    const { timestamps, listener, storeId } = this.#options
    const record = await readRaftRecord(this.rawEngine, id)
    if (this.#regions.has(id)) throw regionExists(id)
    const transactions = new RegionTransactions({
      timestamps,
      term: async () => 0,
      propose: async (_context, command) => {
        const result = await this.#queue.run(() => this.#apply(id, command))
        assert(result?.kind === 'answered', 'a transaction has an answer')
        return result.answer
      },
    })
    const collector = createCollector(this.rawEngine, range, {
      transactions,
      bounds: () => this.#region(id).record,
      appliedIndex: () => this.#region(id).record.applied.last.index,
      write: (context, datum) => this.asyncWrite(context, datum),
    })
    this.#regions.set(id, { replica, record, transactions, collector })
    listener?.leaderChanged?.(id, storeId)
    listener?.leaderStarted?.(id, 1)
  }

  async removeRegion(regionId: number): Promise<void> {
    const wasHere = await this.#queue.run(async () => this.#regions.delete(regionId))
    if (wasHere) this.#options.listener?.leaderStopped?.(regionId)
  }

  async deleteData(replica: Replica): Promise<void> {
    if (this.#regions.has(replica.id)) throw regionExists(replica.id)
    await deleteRegionData(this.#store, replica)
  }

  collector(regionId: number): Collector | undefined {
    return this.#regions.get(regionId)?.collector
  }

  status(regionId: number): RaftNodeStatus | undefined {
    const region = this.#regions.get(regionId)
    return region && singleReplicaStatus(this.#options.storeId, region.record.applied.last.index)
  }

  close(): Promise<void> {
    return this.#queue.run(async () => this.#regions.clear())
  }

  #region(regionId: number): OpenRegion {
    const region = this.#regions.get(regionId)
    if (region === undefined) throw replicaNotFound(regionId)
    return region
  }
}
