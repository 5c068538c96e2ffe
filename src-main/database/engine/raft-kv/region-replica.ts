import type { Clock, Env } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import { isSameRange, type KeyRange } from '#database/model/key-range'
import { membersOf, type Members } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { RaftNode } from '#database/raft/node/raft-node'
import type { OnNodeStep, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { stageOfEntry, type OnAppended } from '#database/tracing/stage'
import type { RequestTrace, TraceProbe } from '#database/tracing/trace-probe'
import type { ApplyResult } from '../apply/apply-commands'
import { encodeRegionChange } from '../command/region-change-codec'
import { createCollector } from '../create-collector'
import type { TimestampProvider } from '../engine'
import type { EngineContext, ReadMode } from '../engine-context'
import { requestCancelled, notLeader, replicaStopped } from '../engine-errors'
import type { EngineListener } from '../engine-listener'
import type { MvccStore } from '../mvcc/mvcc-store'
import type { Collector } from '../mvcc/region-collector'
import type { RegionChange } from '../region-change'
import type { ReplicaRecords } from '../replica-records'
import type { PeerChangeOptions } from '../replication'
import type { TransactionResponse } from '../transactions/decide-transaction'
import { RegionTransactions } from '../transactions/region-transactions'
import { confirmMembers, MEMBERSHIP_POLL_MS, PeerChange } from './peer-change'
import { peersOf, samePeers, toMembership } from './peers'
import { changeRefused, toTransactionResponse, toWriteResult } from './proposal-outcome'
import { RegionLeadership } from './region-leadership'
import { RegionStateMachine } from './region-state-machine'
import { WriteQueue } from './write-queue'

const DEFAULT_LEADER_WAIT_MS = 3000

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
  /** How long a write waits for a new leader to become ready. Default: 3000. */
  readonly leaderWaitMs?: number
}

export interface RegionReplicaOptions extends RaftKvEngineOptions {
  readonly region: Replica
  /** The founding members of a new group, or undefined when the replica joins an existing one. */
  readonly peers: Members | undefined
  readonly onStep: OnNodeStep | undefined
  readonly store: MvccStore
}

/** One replica of a region: its Raft node, state machine and write queue. */
export class RegionReplica {
  readonly regionId: number
  readonly leadership: RegionLeadership
  readonly writes: WriteQueue
  readonly transactions: RegionTransactions
  readonly node: RaftNode<ApplyResult>
  readonly machine: RegionStateMachine
  readonly #raftManager: RaftNodeManager
  readonly #failure: ReplicaFailure
  readonly #region: Replica
  readonly #rawEngine: RawEngine
  readonly #clock: Clock
  #isChanging = false
  #isConfirmingRemoval = false
  /** The trace of the change of peers that is in flight. */
  #changeTrace: RequestTrace | undefined
  #cachedCollector: { readonly range: KeyRange; readonly collector: Collector } | undefined

  private constructor(
    options: RegionReplicaOptions,
    machine: RegionStateMachine,
    leadership: RegionLeadership,
    node: RaftNode<ApplyResult>,
    failure: ReplicaFailure,
  ) {
    const { region, env, store, raftManager, timestamps, leaderWaitMs = DEFAULT_LEADER_WAIT_MS } = options
    this.regionId = region.id
    this.leadership = leadership
    this.node = node
    this.#raftManager = raftManager
    this.machine = machine
    this.#failure = failure
    this.#region = region
    this.#rawEngine = store.rawEngine
    this.#clock = env.clock
    this.writes = new WriteQueue({
      regionId: region.id,
      clock: env.clock,
      route: () => this.#requireNode(),
      leadership,
      timestamps,
      machine,
      failure: () => this.failure,
      leaderWaitMs,
    })
    this.transactions = new RegionTransactions({
      timestamps,
      term: () => this.#termOfReadyLeader(leaderWaitMs),
      propose: (context, command) => this.#proposeTransaction(context, command),
    })
    failure.onFailure = () => {
      this.#closeWriteQueue()
    }
    // The node may have failed right after opening.
    if (failure.error !== undefined) this.#closeWriteQueue()
  }

  /**
   * The garbage collector of the current range. It is replaced when the range changes: a joining replica learns its
   * range late, and a merge brings keys with old versions.
   */
  get collector(): Collector {
    const { range } = this.#region
    if (this.#cachedCollector === undefined || !isSameRange(this.#cachedCollector.range, range)) {
      this.#cachedCollector = { range, collector: this.#newCollector(range) }
    }
    return this.#cachedCollector.collector
  }

  #newCollector(range: KeyRange): Collector {
    const { machine, transactions } = this
    return createCollector(this.#rawEngine, range, {
      bounds: () => machine.bounds,
      appliedIndex: () => machine.applied.last.index,
      write: (context, datums) => this.writes.write(context, datums),
      transactions,
    })
  }

  /**
   * Opens the state machine and the Raft node of a replica.
   * @throws SandboxError the errors of the raw engine and of {@link RaftNodeManager.open}
   */
  static async open(options: RegionReplicaOptions): Promise<RegionReplica> {
    const { region, peers, store, raftManager, records, listener = {}, probe, readMode, onStep } = options
    const { clock } = options.env
    const machine = await RegionStateMachine.open({ region, store, records, listener, probe, clock })
    const leadership = new RegionLeadership(region.id, clock, listener)
    const failure: ReplicaFailure = { error: undefined, onFailure: undefined }
    /** A holder for the replica, which the node's listener needs but which is created after the node. */
    const opened: { replica?: RegionReplica } = {}
    const node = await raftManager.open<ApplyResult>({
      regionId: region.id,
      incarnation: region.incarnation,
      stateMachine: machine,
      onStep,
      ...(peers !== undefined && { initialMembers: toMembership(peers) }),
      lostBeforeTerm: region.lostBeforeTerm,
      settings: { readMode: readMode === 'lease' ? 'lease' : 'safe' },
      onEvent: (event) => {
        if (event.kind === 'role-changed') leadership.roleChanged(event, event.term)
        else if (event.kind === 'applied') {
          const { entries } = event
          const wasReady = leadership.isReady
          leadership.applied(entries)
          if (leadership.isReady && (!wasReady || entries[0]?.type !== 'command')) void opened.replica?.confirmRemoval()
        } else if (event.kind === 'failed') {
          failure.error = event.error
          leadership.end()
          failure.onFailure?.()
          listener.failed?.(region.id, event.error)
        }
      },
    })
    const replica = new RegionReplica(options, machine, leadership, node, failure)
    opened.replica = replica
    void replica.confirmRemoval()
    return replica
  }

  /**
   * Proposes a change of regions. Changes run one at a time, because each must see the result of the previous one.
   * @throws SandboxError the errors of `Replication.changeRegion`
   */
  async changeRegion({ epoch, trace }: EngineContext, change: RegionChange): Promise<void> {
    await this.#runExclusiveChange(async () => {
      const command = encodeRegionChange(this.regionId, epoch, change)
      const propose = (onAppended?: OnAppended) => this.node.propose(command, onAppended)
      const outcome = await stageOfEntry(trace, 'raftNode.propose', { regionId: this.regionId, command }, propose)
      toWriteResult(this.regionId, outcome, this.failure)
    })
  }

  async #termOfReadyLeader(waitMs: number): Promise<number> {
    const { leadership } = this
    const waitResult = await leadership.untilReady(waitMs)
    const { term, leader } = leadership
    // The leadership may have ended right after the wait.
    if (waitResult !== 'ready' || term === 0) throw notLeader(this.regionId, leader)
    return term
  }

  async #proposeTransaction({ trace, rpc, times }: EngineContext, command: Uint8Array): Promise<TransactionResponse> {
    const throwIfCancelled = () => {
      if (rpc?.aborted === true) throw requestCancelled(this.regionId)
    }
    return this.writes.proposeCommand(trace, command, throwIfCancelled, (outcome, timings) => {
      if (times !== undefined) times.write = timings
      return toTransactionResponse(this.regionId, outcome, this.failure)
    })
  }

  #requireNode(): RaftNode<ApplyResult> {
    // A failed node may have been replaced.
    if (this.#raftManager.find(this.regionId) !== this.node) throw replicaStopped(this.regionId, this.failure) // @stage raftManager.route
    return this.node
  }

  /** Changes the group's members to `peers`. @throws SandboxError the errors of `Replication.changePeers` */
  async changePeers(peers: Members, options: PeerChangeOptions): Promise<void> {
    await this.#runExclusiveChange(async () => {
      this.#changeTrace = options.trace
      await new PeerChange(this, this.#clock, peers, options).run().finally(() => (this.#changeTrace = undefined))
    })
  }

  /** Repeats {@link confirmMembers} while this replica leads and its record lists removed members. Never rejects. */
  async confirmRemoval(): Promise<void> {
    if (this.#isConfirmingRemoval) return
    this.#isConfirmingRemoval = true
    while (this.leadership.isReady && !this.hasRecordedMembers) {
      const { kind } = await confirmMembers(this.node, this.#changeTrace)
      // Another change may be pending.
      if (kind !== 'applied') await this.#clock.sleep(MEMBERSHIP_POLL_MS)
    }
    this.#isConfirmingRemoval = false
  }

  /**
   * Runs a change of the region, unless another is running or this replica is not a ready leader. A ready leader has
   * applied all changes of its predecessors.
   */
  async #runExclusiveChange(work: () => Promise<void>): Promise<void> {
    const { isReady, leader } = this.leadership
    if (!isReady) throw notLeader(this.regionId, leader)
    if (this.#isChanging) throw changeRefused(this.regionId)
    this.#isChanging = true
    try {
      await work()
    } finally {
      this.#isChanging = false
    }
  }

  /** Whether the region's record has exactly the group's members. */
  get hasRecordedMembers(): boolean {
    return samePeers(membersOf(this.#region), peersOf(this.node.membership))
  }

  get lastChangeJobId(): number {
    return this.#region.lastChangeJobId
  }

  get failure(): SandboxError | undefined {
    return this.#failure.error
  }

  /**
   * Stops the replica and refuses its waiting writes. With `deleteFiles`, it also deletes the log and snapshots.
   * @throws SandboxError the errors of {@link RaftNodeManager.remove}
   */
  async stop({
    deleteFiles,
    onStep,
  }: {
    readonly deleteFiles: boolean
    readonly onStep?: OnNodeStep | undefined
  }): Promise<void> {
    this.leadership.end()
    this.#closeWriteQueue()
    // A failed replica may already have been replaced.
    if (this.#raftManager.find(this.regionId) === this.node) {
      await this.#raftManager.remove(this.regionId, { deleteFiles, onStep })
    } else if (deleteFiles) {
      await onStep?.('raft.closePeer')
      await this.#raftManager.removeFiles(this.regionId)
    }
  }

  #closeWriteQueue(): void {
    this.writes.close(() => replicaStopped(this.regionId, this.failure))
  }
}

/** The failure state that a replica shares with its node's listener, which is created first. */
interface ReplicaFailure {
  error: SandboxError | undefined
  onFailure: (() => void) | undefined
}
