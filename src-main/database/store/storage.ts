import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { EngineTransactions, RegisteredEngine } from '../engine/engine'
import type { EngineContext, ReadMode } from '../engine/engine-context'
import { replicaNotFound } from '../engine/engine-errors'
import type { EngineReader } from '../engine/engine-reader'
import type { Collector } from '../engine/mvcc/region-collector'
import type { Replication } from '../engine/replication'
import type {
  TransactionRequestOf,
  TransactionResponses,
  TransactionKind,
} from '../engine/transactions/transaction-request'
import type { WriteDatum, WriteResult } from '../engine/write-data'
import { rangesOverlap, type KeyRange } from '../model/key-range'
import { engineNameOf, usesRaft, type Region } from '../model/region'
import type { HistoryRaise, Replica } from '../model/replica'
import type { RaftNodeStatus } from '../raft/node/raft-node-status'
import type { RawEngine } from '../raw-engines/raw-engine'
import { dingoError } from '../rpc/errors/dingo-error'
import { stage, stageAfter } from '../tracing/stage'

type RegionOfEngine = Pick<Region, 'id' | 'storeEngine' | 'addedEngine'>
type CreateStandIn = (name: string, hasRaft: boolean) => RegisteredEngine

export interface StorageContext extends EngineContext {
  readonly region: Replica
}

/** A scan that outlasts more merges than this may fail, and must be repeated. */
const MAX_HISTORY_RAISES = 256

/** Creates the context for a call at a region's current epoch. Without `readMode`, the engine's setting applies. */
export function storageContext(region: Replica, readMode?: ReadMode): StorageContext {
  return { region, regionId: region.id, epoch: region.epoch, readMode }
}

/** Passes requests to the engine of their region. Calls throw the engine's errors and EENGINE_NOT_FOUND. */
export class Storage {
  /** The engines by name: `raft`, `rocks`, `memory`, and those that the user has added. */
  readonly #engines = new Map<string, RegisteredEngine>()
  readonly #standInFor: CreateStandIn | undefined
  readonly #changed = new Set<number>()
  /** The number of range deletions by region of an added engine. It resolves when they have ended. */
  readonly #rangeDeletions = new Map<number, Promise<number>>()
  #historyRaises: readonly HistoryRaise[] = []

  /**
   * Creates the storage over a store's engines, whose names must differ.
   * @param standInFor creates the entry for an added engine that a region needs, but that the store has not loaded
   */
  constructor(engines: readonly RegisteredEngine[], standInFor?: CreateStandIn) {
    for (const engine of engines) this.#engines.set(engine.name, engine)
    assert(this.#engines.size === engines.length, 'each engine has its own name')
    this.#standInFor = standInFor
  }

  /** Passes a put, a delete or a conditional write to the region's engine. See {@link Engine.asyncWrite} for the errors. */
  async write(context: StorageContext, datum: WriteDatum): Promise<WriteResult> {
    const { region, trace } = context
    this.#changed.add(region.id)
    const engine = this.engineOf(region) // @stage storage.kvPut
    if (trace !== undefined) await stage(trace, 'storage.kvPut', { engine, datum })
    const pendingWrite = engine.asyncWrite(context, datum)
    if (datum.kind === 'delete-range' && region.addedEngine !== undefined)
      this.#noteRangeDeletion(region.id, pendingWrite)
    return await stageAfter(trace, 'storage.writeCallback', pendingWrite) // @stage storage.writeCallback
  }

  /**
   * Returns a reader of the region's engine, which first proves that its replica is up to date. Gets and scans
   * begin here; for a get, this is the stage `storage.kvGet`.
   *
   * @throws SandboxError the errors of {@link Engine.newReader}; DINGODB_ERROR EREGION_VERSION after a split or merge
   */
  async newReader(context: StorageContext): Promise<EngineReader> {
    const { region, epoch, trace } = context
    const engine = this.engineOf(region) // @stage storage.kvGet
    if (trace !== undefined) await stage(trace, 'storage.kvGet', { engine })
    const reader = await engine.newReader(context)
    // After a split, the key may belong to another group, whose data may be outdated on this store.
    if (region.epoch.version !== epoch.version) {
      throw dingoError(Errno.EREGION_VERSION, text('storeRequests.changedDuringRead', { regionId: region.id }), {
        details: { regionId: region.id },
      })
    }
    return reader
  }

  /** Passes a request of a transaction to the region's engine. See {@link EngineTransactions.transact} for the errors. */
  transact<Kind extends TransactionKind>(
    context: StorageContext,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]> {
    this.#changed.add(context.region.id)
    return this.transactionsOf(context.region).transact(context, request)
  }

  /**
   * Returns the engine that serves a region.
   * @throws SandboxError DINGODB_ERROR EENGINE_NOT_FOUND
   */
  engineOf(region: RegionOfEngine): RegisteredEngine {
    const engine = this.#findEngine(region)
    if (engine !== undefined) return engine
    const name = engineNameOf(region)
    const names = [...this.#engines.keys()].join(', ')
    throw dingoError(Errno.EENGINE_NOT_FOUND, text('storeRequests.noEngine', { regionId: region.id, name, names }), {
      details: { regionId: region.id, storeEngine: region.storeEngine },
    })
  }

  /**
   * Returns the Raft operations of a region's engine.
   *
   * @throws SandboxError DINGODB_ERROR with the code `refusal` if the region runs without Raft; ERAFT_NOT_FOUND, EENGINE_NOT_FOUND
   */
  replicationOf(region: RegionOfEngine, refusal = Errno.ENOT_SUPPORT): Replication {
    const { replication } = this.engineOf(region)
    if (replication !== undefined) return replication
    if (!this.leadsAlone(region)) throw replicaNotFound(region.id)
    throw dingoError(refusal, text('storeErrors.withoutRaft', { region: region.id }), {
      details: { regionId: region.id },
    })
  }

  /**
   * Returns the transactions of a region's engine.
   * @throws SandboxError DINGODB_ERROR EENGINE_NOT_FOUND, also if the engine has none
   */
  transactionsOf(region: RegionOfEngine): EngineTransactions {
    const { name, transactions } = this.engineOf(region)
    if (transactions !== undefined) return transactions
    // After ENOT_SUPPORT, a reader would fall back to a raw scan, and show the table as empty.
    throw dingoError(Errno.EENGINE_NOT_FOUND, text('addedEngines.noTransactions', { name }))
  }

  /** Returns the raw engine that has the rows of a region. @throws SandboxError DINGODB_ERROR EENGINE_NOT_FOUND */
  rawEngineOf(region: RegionOfEngine): RawEngine {
    return this.engineOf(region).rawEngine
  }

  /** Returns the raw engines of all engines, each once. */
  rawEngines(): readonly RawEngine[] {
    return [...new Set([...this.#engines.values()].map(({ rawEngine }) => rawEngine))]
  }

  /** Returns the Raft status of a replica, or undefined if the replica or its engine is not on this store. */
  statusOf(region: RegionOfEngine): RaftNodeStatus | undefined {
    return this.#findEngine(region)?.status(region.id)
  }

  /** Returns the garbage collector of a region, or undefined unless this store leads the region. */
  collectorOf(region: RegionOfEngine): Collector | undefined {
    return this.#findEngine(region)?.collector?.(region.id)
  }

  /** Whether the region runs here without Raft. Then this store leads it. */
  leadsAlone(region: RegionOfEngine): boolean {
    const engine = this.#findEngine(region)
    return engine?.replication === undefined && engine?.status(region.id) !== undefined
  }

  /** Returns how many range deletions a region of an added engine has had since the start, once none is in flight. */
  async countRangeDeletions(regionId: number): Promise<number> {
    return (await this.#rangeDeletions.get(regionId)) ?? 0
  }

  #noteRangeDeletion(regionId: number, write: Promise<unknown>): void {
    const count = this.countRangeDeletions(regionId)
    this.#rangeDeletions.set(
      regionId,
      Promise.allSettled([write]).then(async () => (await count) + 1),
    )
  }

  /** Remembers what a merge has done to `historyStartTs`, so that open scans do not take it for a range deletion. */
  noteHistoryRaise(raise: HistoryRaise): void {
    this.#historyRaises = [...this.#historyRaises, raise].slice(-MAX_HISTORY_RAISES)
  }

  /** Returns the remembered raises of keys in a range, the oldest first. A restart forgets them. */
  historyRaisesIn(range: KeyRange): readonly HistoryRaise[] {
    return this.#historyRaises.filter((raise) => rangesOverlap(raise.range, range))
  }

  /** Marks a region as changed, for {@link takeChanged}. Call it after a split or merge. */
  noteChange(regionId: number): void {
    this.#changed.add(regionId)
  }

  /** Returns the regions that were written through this store or passed to {@link noteChange} since the last call. */
  takeChanged(): readonly number[] {
    const changedRegionIds = [...this.#changed]
    this.#changed.clear()
    return changedRegionIds
  }

  /** Deletes the unused Raft files of regions that are not in `regionIds`; see `Replication.removeUnused`. */
  async removeUnused(regionIds: ReadonlySet<number>): Promise<void> {
    const replications = new Set([...this.#engines.values()].map(({ replication }) => replication))
    for (const replication of replications) await replication?.removeUnused(regionIds)
  }

  /** Closes all engines. @throws SandboxError of the first one that fails */
  async close(): Promise<void> {
    const outcomes = await Promise.allSettled([...this.#engines.values()].map((engine) => engine.close()))
    const rejection = outcomes.find((outcome) => outcome.status === 'rejected')
    if (rejection !== undefined) throw SandboxError.from(rejection.reason)
  }

  #findEngine(region: RegionOfEngine): RegisteredEngine | undefined {
    const { addedEngine } = region
    const engine = this.#engines.get(engineNameOf(region))
    if (addedEngine === undefined || this.#standInFor === undefined) return engine
    // The author may have changed `replicated` since the region was created.
    const hasRaft = usesRaft(region)
    if (engine !== undefined && (engine.replication !== undefined) === hasRaft) return engine
    const standInName = `${addedEngine} (not loaded, ${hasRaft ? 'with' : 'without'} Raft)`
    if (!this.#engines.has(standInName)) this.#engines.set(standInName, this.#standInFor(addedEngine, hasRaft))
    return this.#engines.get(standInName)
  }
}
