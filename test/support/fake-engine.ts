import type { EngineTransactions, RegisteredEngine } from '#database/engine/engine'
import type { EngineContext } from '#database/engine/engine-context'
import type { EngineListener } from '#database/engine/engine-listener'
import type { EngineReader } from '#database/engine/engine-reader'
import type { Replication } from '#database/engine/replication'
import type { TransactionResponses, TransactionKind } from '#database/engine/transactions/transaction-request'
import type { WriteResult } from '#database/engine/write-data'
import type { Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { RaftNodeStatus } from '#database/raft/node/raft-node-status'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'

/** Survives a restart of the engine. */
export interface FakeEngineFiles {
  /** Regions with a log. */
  readonly logs: Set<number>
  /** Regions with data. */
  readonly data: Set<number>
}

export interface FakeEngineOptions {
  readonly storeId: number
  readonly rawEngine: RawEngine
  readonly listener?: EngineListener
  readonly files?: FakeEngineFiles
  /** Whether replicas win their elections at once. Default true. */
  readonly winsElections?: boolean
  /** Awaited before each operation; may reject. */
  readonly before?: (operation: string, regionId: number) => Promise<void> | void
}

interface FakeReplica {
  readonly region: Replica
  readonly peers: Members | undefined
  leader: number
}

/** Keeps no data, but records its calls, and wins every election. */
export class FakeEngine implements RegisteredEngine, Replication {
  readonly name = 'raft'
  readonly transactions: EngineTransactions = this
  readonly replication: Replication = this
  readonly rawEngine: RawEngine
  readonly files: FakeEngineFiles
  /** In order, such as `addRegion 7`. */
  readonly operations: string[] = []
  readonly replicas = new Map<number, FakeReplica>()
  /** Regions whose replica has failed, and may be added again. */
  readonly failed = new Set<number>()
  hasEnded = false
  readonly #options: FakeEngineOptions

  constructor(options: FakeEngineOptions) {
    this.#options = options
    this.rawEngine = options.rawEngine
    this.files = options.files ?? { logs: new Set(), data: new Set() }
  }

  async addRegion(region: Replica, peers: Members | undefined): Promise<void> {
    await this.#enter('addRegion', region.id)
    if (this.replicas.has(region.id) && !this.failed.delete(region.id))
      throw dingoError(Errno.EREGION_EXIST, `Region ${region.id} is up already.`)
    this.replicas.set(region.id, { region, peers, leader: 0 })
    this.files.logs.add(region.id)
    this.files.data.add(region.id)
  }

  async removeRegion(regionId: number): Promise<void> {
    await this.#enter('removeRegion', regionId)
    this.replicas.delete(regionId)
    this.files.logs.delete(regionId)
  }

  removeUnused(): Promise<void> {
    return Promise.resolve()
  }

  async deleteData(region: Replica): Promise<void> {
    await this.#enter('deleteData', region.id)
    this.files.data.delete(region.id)
  }

  collector(): undefined {
    return undefined
  }

  asyncWrite(): Promise<WriteResult> {
    return Promise.resolve({ ts: 0n, keyStates: [] })
  }

  transact<Kind extends TransactionKind>(): Promise<TransactionResponses[Kind]> {
    return Promise.resolve({} as TransactionResponses[Kind])
  }

  readTransactions(): Promise<never> {
    return Promise.reject(new Error('It has no transactions.'))
  }

  newReader(): Promise<EngineReader> {
    return Promise.resolve({
      kvGet: () => Promise.resolve(undefined),
      kvBatchGet: (keys) => Promise.resolve(keys.map(() => undefined)),
      scan: () => ({ next: () => Promise.resolve([]), close: () => Promise.resolve() }),
      readVectors: () => Promise.reject(new Error('It has no vectors.')),
      versions: () => Promise.resolve([]),
      measure: () =>
        Promise.resolve({ currentBytes: 0, keyCount: 3, minKey: Uint8Array.of(1), maxKey: Uint8Array.of(9) }),
      findSplitKey: () => Promise.resolve(Uint8Array.of(5)),
    })
  }

  status(regionId: number): RaftNodeStatus | undefined {
    const replica = this.replicas.get(regionId)
    if (replica === undefined) return undefined
    const { storeId } = this.#options
    return {
      raftState: replica.leader === storeId ? 'STATE_LEADER' : 'STATE_FOLLOWER',
      peerId: storeId,
      leaderPeerId: replica.leader,
      readonly: false,
      term: 1,
      committedIndex: 2,
      appliedIndex: 2,
      pendingIndex: 0,
      pendingQueueSize: 0,
      applyingIndex: 2,
      firstIndex: 2,
      lastIndex: 2,
      savedIndex: 2,
      stableFollowers: new Map(),
      unstableFollowers: new Map(),
    }
  }

  changeRegion({ regionId }: EngineContext): Promise<void> {
    return this.#enter('changeRegion', regionId)
  }

  beginConsistencyCheck(): Promise<number> {
    return Promise.reject(new Error('The fake engine has no log.'))
  }

  changePeers(regionId: number): Promise<void> {
    return this.#enter('changePeers', regionId)
  }

  async transferLeader(regionId: number, targetStoreId: number): Promise<void> {
    await this.#enter(`transferLeader to ${targetStoreId}`, regionId)
    this.elect(regionId, targetStoreId)
  }

  async saveSnapshot(regionId: number): Promise<number> {
    await this.#enter('saveSnapshot', regionId)
    return 2
  }

  campaign(regionId: number): void {
    this.operations.push(`campaign ${regionId}`)
    if (this.#options.winsElections !== false) this.elect(regionId, this.#options.storeId)
  }

  elect(regionId: number, leader: number): void {
    const replica = this.replicas.get(regionId)
    if (replica === undefined) return
    const { listener, storeId } = this.#options
    if (replica.leader === storeId && leader !== storeId) listener?.leaderStopped?.(regionId)
    replica.leader = leader
    listener?.leaderChanged?.(regionId, leader)
    if (leader === storeId) listener?.leaderStarted?.(regionId, 1)
  }

  fail(regionId: number, error: Error): void {
    this.failed.add(regionId)
    this.#options.listener?.failed?.(regionId, error)
  }

  close(): Promise<void> {
    this.hasEnded = true
    this.replicas.clear()
    return Promise.resolve()
  }

  async #enter(operation: string, regionId: number): Promise<void> {
    this.operations.push(`${operation} ${regionId}`)
    await this.#options.before?.(operation, regionId)
  }
}
