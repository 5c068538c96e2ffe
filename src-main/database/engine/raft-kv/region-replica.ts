import { maxBigInt } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import type { Env } from '#base/env'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { isSameRange, type KeyRange } from '#database/model/key-range'
import { nodeOfMember } from '#database/model/member-id'
import { membersOf, type Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { Applied, ProposalResult } from '#database/raft/node/outcome'
import type { StampedCommand } from '#database/raft/node/raft-loop'
import type { RaftNode } from '#database/raft/node/raft-node'
import type { RaftNodeEvent } from '#database/raft/node/raft-node-event'
import type { OnNodeStep, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { stage, stageOfEntry, type OnAppended } from '#database/tracing/stage'
import type { RequestTrace, TraceProbe } from '#database/tracing/trace-probe'
import { Errno } from '#proto/dingodb/error_pb'
import type { ApplyResult } from '../apply/apply-commands'
import { encodeCommand, encodeConsistencyCheck } from '../command/command-codec'
import { encodeRegionChange } from '../command/region-change-codec'
import { createCollector } from '../create-collector'
import type { TimestampProvider } from '../engine'
import type { EngineContext, ReadMode } from '../engine-context'
import {
  changeRefused,
  notLeader,
  outcomeUnknown,
  refusalError,
  replicaStopped,
  requestCancelled,
} from '../engine-errors'
import type { EngineListener } from '../engine-listener'
import type { MvccStore } from '../mvcc/mvcc-store'
import type { Collector } from '../mvcc/region-collector'
import type { RegionChange } from '../region-change'
import type { ReplicaRecords } from '../replica-records'
import type { PeerChangeOptions } from '../replication'
import type { TransactionResponse } from '../transactions/decide-transaction'
import { RegionTransactions } from '../transactions/region-transactions'
import type { WriteDatum, WriteResult } from '../write-data'
import { confirmMembers, MEMBERSHIP_POLL_MS, PeerChange } from './peer-change'
import { peersOf, samePeers, toMembership } from './peers'
import { RegionStateMachine } from './region-state-machine'

/** The dependencies and settings of a `RaftKvEngine`. The owner closes the dependencies after the engine. */
export interface RaftKvEngineOptions {
  readonly env: Pick<Env, 'clock'>
  /** The store's raw engine. It must have the column family `meta` and DingoDB's data column families. */
  readonly rawEngine: RawEngine
  readonly raftManager: RaftNodeManager
  readonly records: ReplicaRecords
  readonly timestamps: TimestampProvider
  /** The default read mode, `read-index` unless set. Lease reads work only if this is `lease`; otherwise they use ReadIndex. */
  readonly readMode?: ReadMode
  readonly listener?: EngineListener
  readonly probe?: TraceProbe
}

export interface RegionReplicaOptions extends RaftKvEngineOptions {
  readonly region: Replica
  /** The founding members of a new group, or undefined when the replica joins an existing one. */
  readonly peers: Members | undefined
  readonly onStep: OnNodeStep | undefined
  readonly store: MvccStore
}

/** One replica of a region. It turns requests into commands for its Raft node, and their outcomes into results or errors. */
export class RegionReplica {
  readonly regionId: number
  readonly transactions: RegionTransactions
  readonly machine: RegionStateMachine
  readonly #options: RegionReplicaOptions
  /** The Raft node, which already reports events while it is being opened. */
  #node: RaftNode<ApplyResult> | undefined
  #failure: SandboxError | undefined
  /** The leadership as the listener knows it. */
  readonly #reported = { leaderStoreId: 0, isLeading: false }
  #isChanging = false
  #isConfirmingRemoval = false
  /** The trace of the change of peers that is in flight. */
  #changeTrace: RequestTrace | undefined
  #cachedCollector: { readonly range: KeyRange; readonly collector: Collector } | undefined

  private constructor(options: RegionReplicaOptions, machine: RegionStateMachine) {
    this.regionId = options.region.id
    this.machine = machine
    this.#options = options
    this.transactions = new RegionTransactions({
      timestamps: options.timestamps,
      term: (context) => this.#termOfReadyLeader(context),
      propose: (context, command) => this.#proposeTransaction(context, command),
    })
  }

  /**
   * Opens the state machine and the Raft node of a replica.
   * @throws SandboxError the errors of the raw engine and of {@link RaftNodeManager.open}
   */
  static async open(options: RegionReplicaOptions): Promise<RegionReplica> {
    const { region, peers, raftManager, timestamps, readMode, onStep } = options
    const machine = await RegionStateMachine.open({ ...options, clock: options.env.clock })
    const replica = new RegionReplica(options, machine)
    replica.#node = await raftManager.open<ApplyResult>({
      regionId: region.id,
      incarnation: region.incarnation,
      stateMachine: machine,
      nextTimestamp: (after) => timestamps.next(maxBigInt(after, machine.maxAppliedTs)),
      onStep,
      ...(peers !== undefined && { initialMembers: toMembership(peers) }),
      lostBeforeTerm: region.lostBeforeTerm,
      settings: { readMode: readMode === 'lease' ? 'lease' : 'read-index' },
      onEvent: (event) => replica.#onNodeEvent(event),
    })
    void replica.#confirmRemoval()
    return replica
  }

  /**
   * Has the Raft node stamp and propose a write, and returns its result. It implements `Engine.asyncWrite`. For an untraced
   * request, `stage` and all helpers whose names begin with it only run or await their last argument.
   */
  async write(context: EngineContext, datum: WriteDatum): Promise<WriteResult> {
    const { regionId, epoch, trace, rpc, timer } = context
    const encode = (ts: bigint) => {
      if (rpc?.aborted === true) throw requestCancelled(regionId)
      // The command of a put has the bytes that the raw engine will store: each key ends with the timestamp.
      return encodeCommand({ regionId, epoch, ts, datum }) // @stage engine.asyncWrite
    }
    const command = await stage(trace, 'engine.asyncWrite', { regionId, datum }, async () => {
      this.#redirectIfFailed()
      const stamped = await this.node.stamp(encode, timer)
      if (stamped.kind === 'refused') throw refusalError(regionId, stamped, this.failure)
      return stamped
    })
    const { result, index, term } = await this.#propose(context, command)
    assert(result.kind === 'applied', 'a write that is not refused is applied')
    return { ts: result.ts, keyStates: result.keyStates, entry: { index, term } }
  }

  /** Hands a command to the Raft node, and waits until it is applied. raft/node/raft-loop.ts has the steps in between. */
  async #propose({ regionId, trace, rpc, times, timer }: EngineContext, command: Uint8Array | StampedCommand) {
    const node = await stage(trace, 'raftManager.route', { regionId }, () => this.#requireCurrentNode())
    const data = 'ts' in command ? command.data : command
    let proposedMs = 0
    const outcome = await stageOfEntry(trace, 'raftNode.propose', { regionId, command: data }, (onAppended) => {
      if (rpc?.aborted === true) throw requestCancelled(regionId)
      proposedMs = this.#options.env.clock.monotonicMs()
      return node.propose(command, onAppended, timer)
    }).catch((thrown: unknown) => {
      throw proposalError(regionId, thrown)
    })
    const applied = this.#requireApplied(outcome)
    const { result, committedMs } = applied
    const applyTimings = 'timings' in result ? result.timings : undefined
    if (times !== undefined) times.write = applyTimings && { proposedMs, committedMs, ...applyTimings }
    return stage(trace, 'closure.run', {}, () => requireEffect(applied))
  }

  /** Sends clients to the new leader after this replica has failed. DingoDB's clients would otherwise keep calling this store. */
  #redirectIfFailed(): void {
    const leaderId = this.#options.raftManager.successorOf(this.regionId)
    if (leaderId !== undefined) throw notLeader(this.regionId, leaderId)
  }

  #requireCurrentNode(): RaftNode<ApplyResult> {
    const { regionId, node } = this
    this.#redirectIfFailed()
    // A failed node may have been replaced.
    if (this.#options.raftManager.find(regionId) !== node) throw replicaStopped(regionId, this.failure) // @stage raftManager.route
    return node
  }

  /** @throws SandboxError DINGODB_ERROR if the Raft node has refused the command, or its outcome is unknown */
  #requireApplied(outcome: ProposalResult<ApplyResult>): Applied<ApplyResult> {
    if (outcome.kind === 'applied') return outcome
    if (outcome.kind === 'refused') throw refusalError(this.regionId, outcome, this.failure)
    markCovered('a leader does not learn whether its entry was committed')
    throw outcomeUnknown(this.regionId, this.failure)
  }

  async #proposeTransaction(context: EngineContext, command: Uint8Array): Promise<TransactionResponse> {
    const { result } = await this.#propose(context, command)
    assert(result.kind === 'answered', 'a transaction has an answer')
    return result.answer
  }

  async #termOfReadyLeader({ timer }: EngineContext): Promise<number> {
    await this.node.untilReady(timer)
    if (!this.node.isReady) throw this.notLeaderError()
    return this.node.term
  }

  /** Proposes a consistency check, and returns its index. It implements `Replication.beginConsistencyCheck`. */
  async beginConsistencyCheck({ regionId, epoch }: EngineContext): Promise<number> {
    const outcome = await this.node.propose(encodeConsistencyCheck(regionId, epoch))
    return requireEffect(this.#requireApplied(outcome)).index
  }

  /** Proposes a split or a step of a merge. It implements `Replication.changeRegion`. */
  async changeRegion({ regionId, epoch, trace }: EngineContext, change: RegionChange): Promise<void> {
    await this.#runExclusiveChange(async () => {
      const command = encodeRegionChange(regionId, epoch, change)
      const propose = (onAppended?: OnAppended) => this.node.propose(command, onAppended)
      const outcome = await stageOfEntry(trace, 'raftNode.propose', { regionId, command }, propose)
      requireEffect(this.#requireApplied(outcome))
    })
  }

  /** Changes the group's members to `peers`. It implements `Replication.changePeers`. */
  async changePeers(peers: Members, options: PeerChangeOptions): Promise<void> {
    await this.#runExclusiveChange(async () => {
      this.#changeTrace = options.trace
      const change = new PeerChange(this, this.#options.env.clock, peers, options)
      await change.run().finally(() => (this.#changeTrace = undefined))
    })
  }

  /** Runs a change of the region, alone and only on a ready leader, because it must see the results of all earlier changes. */
  async #runExclusiveChange(work: () => Promise<void>): Promise<void> {
    if (!this.node.isReady) throw this.notLeaderError()
    if (this.#isChanging) throw changeRefused(this.regionId)
    this.#isChanging = true
    try {
      await work()
    } finally {
      this.#isChanging = false
    }
  }

  /** Repeats {@link confirmMembers} while this replica leads and its record lists removed members. It never rejects. */
  async #confirmRemoval(): Promise<void> {
    if (this.#isConfirmingRemoval) return
    this.#isConfirmingRemoval = true
    while (this.#node?.isReady === true && !this.hasRecordedMembers) {
      const { kind } = await confirmMembers(this.node, this.#changeTrace)
      // Another change may be pending.
      if (kind !== 'applied') await this.#options.env.clock.sleep(MEMBERSHIP_POLL_MS)
    }
    this.#isConfirmingRemoval = false
  }

  #onNodeEvent(event: RaftNodeEvent): void {
    const { listener } = this.#options
    if (event.kind === 'role-changed') {
      this.#reportNotLeading()
      const leaderStoreId = nodeOfMember(event.leader)
      if (leaderStoreId === this.#reported.leaderStoreId) return
      this.#reported.leaderStoreId = leaderStoreId
      listener?.leaderChanged?.(this.regionId, leaderStoreId)
    } else if (event.kind === 'leader-ready') {
      this.#reported.isLeading = true
      listener?.leaderStarted?.(this.regionId, event.term)
      void this.#confirmRemoval()
    } else if (event.kind === 'applied') {
      if (event.entries[0]?.type === 'membership') void this.#confirmRemoval()
    } else if (event.kind === 'failed') {
      this.#failure = event.error
      this.#reportNotLeading()
      listener?.failed?.(this.regionId, event.error)
    }
  }

  #reportNotLeading(): void {
    if (!this.#reported.isLeading) return
    this.#reported.isLeading = false
    this.#options.listener?.leaderStopped?.(this.regionId)
  }

  /** Creates the error ERAFT_NOTLEADER. A stopped node may have been the leader itself, so it names only a later leader. */
  notLeaderError(): SandboxError {
    const { regionId, node } = this
    return notLeader(regionId, node.isRunning ? node.leader : (this.#options.raftManager.successorOf(regionId) ?? 0))
  }

  get node(): RaftNode<ApplyResult> {
    assert(this.#node !== undefined, 'a replica is used only after it was opened')
    return this.#node
  }

  /** The error that has stopped the replica, if any. */
  get failure(): SandboxError | undefined {
    return this.#failure
  }

  /** Whether the region's record has exactly the group's members. */
  get hasRecordedMembers(): boolean {
    return samePeers(membersOf(this.#options.region), peersOf(this.node.membership))
  }

  get lastChangeJobId(): number {
    return this.#options.region.lastChangeJobId
  }

  /**
   * The garbage collector of the current range. It is replaced when the range changes: a joining replica learns its
   * range late, and a merge brings keys with old versions.
   */
  get collector(): Collector {
    const { range } = this.#options.region
    if (this.#cachedCollector === undefined || !isSameRange(this.#cachedCollector.range, range)) {
      const collector = createCollector(this.#options.store.rawEngine, range, {
        bounds: () => this.machine.bounds,
        wallTimeMs: () => this.#options.env.clock.wallTimeMs(),
        appliedIndex: () => this.machine.applied.last.index,
        write: (context, datum) => this.write(context, datum),
        transactions: this.transactions,
      })
      this.#cachedCollector = { range, collector }
    }
    return this.#cachedCollector.collector
  }

  /**
   * Stops the replica, which answers its waiting writes. With `deleteFiles`, it also deletes the log and snapshots.
   * @throws SandboxError the errors of {@link RaftNodeManager.remove}
   */
  async stop(options: { readonly deleteFiles: boolean; readonly onStep?: OnNodeStep | undefined }): Promise<void> {
    const { raftManager } = this.#options
    this.#reportNotLeading()
    // A failed replica may already have been replaced.
    if (raftManager.find(this.regionId) === this.node) {
      // The node can still win an election while a debugger pauses its removal.
      await raftManager.remove(this.regionId, options).finally(() => this.#reportNotLeading())
    } else if (options.deleteFiles) {
      await options.onStep?.('raft.closePeer')
      await raftManager.removeFiles(this.regionId)
    }
  }
}

/** @throws SandboxError DINGODB_ERROR if the state machine has refused the entry, for example after a split */
function requireEffect(applied: Applied<ApplyResult>): Applied<ApplyResult> {
  if (applied.result.kind === 'refused') throw applied.result.error
  return applied
}

/** Converts an error of `RaftNode.propose`: a command that is too long is EILLEGAL_PARAMTETERS. */
export function proposalError(regionId: number, thrown: unknown): SandboxError {
  const error = SandboxError.from(thrown)
  if (error.code !== 'INVALID_ARGUMENT') return error
  return dingoError(Errno.EILLEGAL_PARAMTETERS, error.fullText, { details: { regionId }, cause: error })
}
