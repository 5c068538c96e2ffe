import { SandboxError } from '#base/errors/sandbox-error'
import { nodeOfMember } from '#database/model/member-id'
import type { Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { OnNodeStep } from '#database/raft/node/raft-node-manager'
import type { RaftNodeStatus } from '#database/raft/node/raft-node-status'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { stage } from '#database/tracing/stage'
import type { RequestTrace } from '#database/tracing/trace-probe'
import type { WaitTimer } from '#database/tracing/wait-timer'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { deleteRegionData } from '../apply/raft-record'
import type { EngineTransactions, RegisteredEngine } from '../engine'
import type { EngineContext, ReadMode } from '../engine-context'
import { engineClosed, refusalError, regionExists, replicaNotFound } from '../engine-errors'
import type { EngineReader } from '../engine-reader'
import { MvccReader } from '../mvcc/mvcc-reader'
import { MvccStore } from '../mvcc/mvcc-store'
import type { Collector } from '../mvcc/region-collector'
import type { RegionChange } from '../region-change'
import type { PeerChangeOptions, Replication } from '../replication'
import type { ReadScope } from '../transactions/memory-locks'
import { readSnapshot } from '../transactions/read-snapshot'
import type { TransactionReader } from '../transactions/transaction-reader'
import type { TransactionRequestOf, TransactionResponses, TransactionKind } from '../transactions/transaction-request'
import type { WriteDatum, WriteResult } from '../write-data'
import { transferLeadershipTraced } from './peer-change'
import { RegionReplica, type RaftKvEngineOptions } from './region-replica'

/** The replicated engine (RaftStoreEngine in dingo-store): one Raft group per region, all on one raw engine. */
export class RaftKvEngine implements RegisteredEngine, Replication, EngineTransactions {
  readonly name = 'raft'
  readonly replication: Replication = this
  readonly transactions: EngineTransactions = this
  readonly #options: RaftKvEngineOptions
  readonly #store: MvccStore
  readonly #readMode: ReadMode
  readonly #replicas = new Map<number, RegionReplica>()
  readonly #busyRegionIds = new Set<number>()
  #closePromise: Promise<void> | undefined

  constructor(options: RaftKvEngineOptions) {
    this.#options = options
    this.#store = new MvccStore(options.rawEngine)
    this.#readMode = options.readMode ?? 'read-index'
  }

  get rawEngine(): RawEngine {
    return this.#store.rawEngine
  }

  async addRegion(region: Replica, peers: Members | undefined, onStep?: OnNodeStep): Promise<void> {
    const existingReplica = this.#replicas.get(region.id)
    if (existingReplica !== undefined && existingReplica.failure === undefined) throw regionExists(region.id)
    await this.#runExclusively(region.id, async () => {
      // Until the new replica runs, requests get the error of the failed one.
      await existingReplica?.stop({ deleteFiles: false })
      const replica = await this.#createReplica(region, peers, onStep)
      if (this.#closePromise !== undefined) {
        await replica.stop({ deleteFiles: false })
        throw engineClosed()
      }
      this.#replicas.set(region.id, replica)
    })
  }

  async removeRegion(regionId: number, onStep?: OnNodeStep): Promise<void> {
    await this.#runExclusively(regionId, async () => {
      const replica = this.#replicas.get(regionId)
      this.#replicas.delete(regionId)
      if (replica === undefined) {
        await onStep?.('raft.closePeer')
        await this.#options.raftManager.removeFiles(regionId)
      } else await replica.stop({ deleteFiles: true, onStep })
    })
  }

  removeUnused(regionIds: ReadonlySet<number>): Promise<void> {
    return this.#options.raftManager.removeUnused(regionIds)
  }

  async deleteData(region: Replica): Promise<void> {
    if (this.#replicas.has(region.id)) throw regionExists(region.id)
    await this.#runExclusively(region.id, () => deleteRegionData(this.#store, region))
  }

  asyncWrite(context: EngineContext, datum: WriteDatum): Promise<WriteResult> {
    return this.#requireReplica(context.regionId).write(context, datum)
  }

  transact<Kind extends TransactionKind>(
    context: EngineContext,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]> {
    return this.#requireReplica(context.regionId).transactions.run(context, request)
  }

  async readTransactions<Result>(
    context: EngineContext,
    scope: ReadScope,
    read: (reader: TransactionReader) => Promise<Result>,
  ): Promise<Result> {
    // Check the memory locks first: a write whose lock has just ended is applied, so the read barrier covers it.
    this.#requireReplica(context.regionId).transactions.locks.checkReadable(scope)
    const { machine } = await this.#readableReplica(context)
    return readSnapshot(this.#store.rawEngine, scope, () => machine.bounds.safePoint, read, context.trace)
  }

  async newReader(context: EngineContext): Promise<EngineReader> {
    const { machine } = await this.#readableReplica(context)
    return new MvccReader(
      this.#store,
      () => this.#options.env.clock.wallTimeMs(),
      () => machine.safePoint,
      context.trace,
    )
  }

  /** Returns the region's replica once it is as current as the read mode requires. */
  async #readableReplica({ regionId, readMode = this.#readMode, trace, timer }: EngineContext): Promise<RegionReplica> {
    const replica = this.#requireReplica(regionId)
    await stage(trace, 'engine.newReader', { readMode }, () => this.#proveReadable(replica, readMode, timer))
    timer?.begin('engine')
    // The replica may have been removed or replaced meanwhile.
    if (this.#replicas.get(regionId) !== replica) throw replicaNotFound(regionId)
    return replica
  }

  collector(regionId: number): Collector | undefined {
    const replica = this.#replicas.get(regionId)
    return replica?.node.isReady === true ? replica.collector : undefined
  }

  status(regionId: number): RaftNodeStatus | undefined {
    return this.#replicas.get(regionId)?.node.status()
  }

  async changeRegion(context: EngineContext, change: RegionChange): Promise<void> {
    await this.#requireReplica(context.regionId).changeRegion(context, change)
  }

  async changePeers(regionId: number, peers: Members, options: PeerChangeOptions): Promise<void> {
    await this.#requireReplica(regionId).changePeers(peers, options)
  }

  async beginConsistencyCheck(context: EngineContext): Promise<number> {
    return this.#requireReplica(context.regionId).beginConsistencyCheck(context)
  }

  async transferLeader(regionId: number, targetStoreId: number, trace?: RequestTrace): Promise<void> {
    const { node } = this.#requireReplica(regionId)
    const target = node.membership.voters.find((id) => nodeOfMember(id) === targetStoreId)
    const result = await transferLeadershipTraced(trace, node, target ?? targetStoreId)
    if (result.kind === 'transferred') return
    const { code } = result
    if (code === 'NOT_A_MEMBER' || code === 'TRANSFER_FAILED') {
      throw dingoError(
        Errno.ERAFT_TRANSFER_LEADER,
        text('storeErrors.notTransferred', { store: text.node(targetStoreId), region: regionId }),
        { advice: text('advice.soon'), details: { regionId, targetStoreId } },
      )
    }
    throw refusalError(regionId, result, undefined)
  }

  async saveSnapshot(regionId: number): Promise<number> {
    const { node } = this.#requireReplica(regionId)
    if (node.applied.index === 0) {
      throw dingoError(Errno.ERAFT_NOT_NEED_SNAPSHOT, text('storeErrors.noEntries', { region: regionId }), {
        details: { regionId },
      })
    }
    let savedSnapshot
    try {
      savedSnapshot = await node.saveSnapshot()
    } catch (error) {
      if (SandboxError.is(error, 'RAFT_NODE_STOPPED')) throw replicaNotFound(regionId)
      throw error
    }
    if (savedSnapshot !== undefined) return savedSnapshot.index
    throw dingoError(Errno.ERAFT_SAVE_SNAPSHOT, text('storeErrors.notSaved', { region: regionId }), {
      details: { regionId },
    })
  }

  campaign(regionId: number): void {
    this.#replicas.get(regionId)?.node.campaign()
  }

  close(): Promise<void> {
    this.#closePromise ??= this.#stopAllReplicas()
    return this.#closePromise
  }

  async #createReplica(
    region: Replica,
    peers: Members | undefined,
    onStep: OnNodeStep | undefined,
  ): Promise<RegionReplica> {
    try {
      return await RegionReplica.open({ ...this.#options, region, peers, onStep, store: this.#store })
    } catch (thrown) {
      const cause = SandboxError.from(thrown)
      if (cause.code === 'RAFT_NODE_EXISTS') throw regionExists(region.id)
      throw dingoError(
        Errno.ERAFT_INIT,
        text('storeErrors.notStarted', { region: region.id, reason: cause.fullText }),
        {
          details: { regionId: region.id, code: cause.code },
          cause,
        },
      )
    }
  }

  /** Confirms that the replica may serve a read. Returns how leadership was proven, or undefined if the mode needs no proof. */
  async #proveReadable(
    replica: RegionReplica,
    mode: ReadMode,
    timer: WaitTimer | undefined,
  ): Promise<'lease' | 'quorum' | undefined> {
    const { regionId, node } = replica
    if (mode === 'local') {
      if (!replica.machine.isBeingReplaced) return undefined // @stage engine.newReader:local
      throw dingoError(Errno.ERAFT_NOT_CONSISTENT_READ, text('storeErrors.receiving', { region: regionId }), {
        advice: text('advice.soonOrOther'),
        details: { regionId },
      })
    }
    if (!node.isLeader) throw replica.notLeaderError()
    if (mode === 'leader') {
      if (node.isReady) return undefined // @stage engine.newReader:leader
      throw dingoError(Errno.ERAFT_NOT_CONSISTENT_READ, text('storeErrors.applying', { region: regionId }), {
        advice: text('advice.soon'),
        details: { regionId },
      })
    }
    const barrier = await node.readBarrier(mode === 'read-index' ? 'quorum' : 'as-configured', timer) // @stage engine.newReader
    if (barrier.kind === 'refused') throw refusalError(regionId, barrier, replica.failure)
    return barrier.proof
  }

  #requireReplica(regionId: number): RegionReplica {
    const replica = this.#replicas.get(regionId)
    if (replica === undefined || this.#closePromise !== undefined) throw replicaNotFound(regionId)
    return replica
  }

  async #runExclusively(regionId: number, work: () => Promise<void>): Promise<void> {
    if (this.#closePromise !== undefined) throw engineClosed()
    if (this.#busyRegionIds.has(regionId)) throw regionExists(regionId)
    this.#busyRegionIds.add(regionId)
    try {
      await work()
    } finally {
      this.#busyRegionIds.delete(regionId)
    }
  }

  async #stopAllReplicas(): Promise<void> {
    const replicas = [...this.#replicas.values()]
    this.#replicas.clear()
    const stopResults = await Promise.allSettled(replicas.map((replica) => replica.stop({ deleteFiles: false })))
    const failedStop = stopResults.find((end) => end.status === 'rejected')
    if (failedStop !== undefined) throw SandboxError.from(failedStop.reason)
  }
}
