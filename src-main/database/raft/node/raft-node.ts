import { markCovered } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RequestTrace } from '#database/tracing/trace-probe'
import type { WaitTimer } from '#database/tracing/wait-timer'
import { text } from '#locales/database/text'
import { RaftError, type MessageRefusal } from '../core/errors'
import type { EntryId } from '../core/model/entry'
import type { Membership } from '../core/model/membership'
import type { MembershipChange } from '../core/model/membership-change'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import type { RaftStatus } from '../core/model/status'
import type { SaveRequest } from '../core/model/storage'
import type { LogReader } from '../log/raft-log-store'
import type { PeerMessage } from '../transport/peer-message'
import { waitForEntry } from './group-requests'
import { hasNeverRun, recoverNode } from './node-recovery'
import { refused, toNodeError, type ProposalResult, type ReadResult, type TransferResult } from './outcome'
import { RaftLoop } from './raft-loop'
import type { RaftNodeOptions } from './raft-node-options'
import { toRaftNodeStatus, type Lifecycle, type RaftNodeStatus } from './raft-node-status'
import { SnapshotStore } from './snapshot/snapshot-store'

/**
 * One member of a Raft group. {@link RaftLoop} handles its writes, and this class everything else. The first error of the log,
 * the state machine or the core stops it; it must then be opened again.
 */
export class RaftNode<Result> extends RaftLoop<Result> {
  readonly regionId = this.parts.regionId
  readonly #core = this.parts.core
  #heartbeatCount = 0
  /** The monotonic time at which this node last led with followers that answered slowly. */
  hadSlowMajorityAtMs = -Infinity
  #warnedInTerm: number | undefined
  #lifecycle: Lifecycle = 'running'
  #closePromise: Promise<void> | undefined

  /**
   * Starts a stored member, or creates the group on a new founding member. The node owns the log, even if opening
   * fails.
   * @throws SandboxError RAFT_SNAPSHOT_MISSING, RAFT_SNAPSHOT_DAMAGED, RAFT_STATE_AHEAD_OF_LOG,
   * RAFT_INVARIANT_VIOLATED, INVALID_ARGUMENT, and errors of log, state machine and disk
   */
  static async open<Result>(options: RaftNodeOptions<Result>): Promise<RaftNode<Result>> {
    const { regionId, env, log, stateMachine, snapshotDirectory } = options
    try {
      const snapshots = await SnapshotStore.open({ disk: env.disk, directory: snapshotDirectory, regionId })
      if (snapshots.damage !== undefined) options.onWarning(snapshots.damage)
      // Only a new founder cannot owe a lease: it writes to its log before it promises anything, whereas a joining
      // member can answer a heartbeat before its first sync. Check this before recovery, which writes to the log.
      const isNewFounder = options.initialMembers !== undefined && hasNeverRun({ log, stateMachine })
      const mayOweLease = (options.settings?.mayOweLease ?? true) && !isNewFounder
      const appliedState = await recoverNode({ ...options, snapshots })
      log.releaseUpTo(appliedState.last.index)
      const settings = { ...options.settings, mayOweLease }
      return new RaftNode({ ...options, settings }, snapshots, appliedState)
    } catch (error) {
      await log.close().catch((_consequence: unknown) => {
        // The error that stopped opening matters more.
      })
      throw toNodeError(error, regionId)
    }
  }

  get id(): NodeId {
    return this.#core.id
  }

  /** The current leader, or 0 if it is unknown. */
  get leader(): NodeId {
    return this.#core.leader
  }

  get isRunning(): boolean {
    return this.#lifecycle === 'running'
  }

  get hasFailed(): boolean {
    return this.#lifecycle === 'failed'
  }

  get term(): number {
    return this.#core.term
  }

  /** The number of heartbeats that this member has received from its leaders. */
  get heartbeats(): number {
    return this.#heartbeatCount
  }

  /** Whether this member has stopped its timers because its group is idle. */
  get isQuiescent(): boolean {
    return this.isRunning && this.#core.isQuiescent
  }

  get sendsHeartbeats(): boolean {
    return this.isLeader && !this.isQuiescent
  }

  /** Wakes this quiescent member if it relies on a node that is silent or has restarted; see {@link MemberTicker.suspectNode}. */
  suspectNode(nodeId: NodeId, hasRestarted: boolean): void {
    this.parts.ticker.suspectNode(nodeId, hasRestarted)
  }

  /** Wakes a quiescent member, so that the group exchanges heartbeats for a while. */
  wake(): void {
    if (this.isQuiescent) this.parts.ticker.wake()
  }

  /** Processes the ticks up to the schedule's current one. Never throws. */
  tick(): void {
    this.parts.transfer.tick(this.leader)
    if (!this.isQuiescent) this.parts.ticker.catchUp()
    // A group with one member quiesces during a tick, and gets no further one.
    if (this.isQuiescent) this.parts.snapshots.discardUnneeded()
    this.runIfDue()
  }

  tickSoon(): void {
    this.parts.ticks.wake(this)
  }

  /** Starts to count ticks from now, so that earlier ones do not apply to this node. */
  startTicking(): void {
    this.parts.ticker.begin()
  }

  /** The ticks until this node needs a punctual tick; see {@link MemberTicker.ticksUntilUrgent}. */
  get ticksUntilUrgent(): number {
    return this.parts.ticker.ticksUntilUrgent
  }

  /** Handles a message from another member. Never throws. */
  receive(from: NodeId, message: PeerMessage): void {
    if (!this.isRunning || this.parts.dataLoss.hasDiverged) return
    const { probe, catchUpTicks } = this.parts
    this.parts.outbox.contacts.recordReceived(from)
    if (message.kind === 'raft') {
      probe.receive(from, message, () => {
        // A breakpoint may have delayed the message.
        catchUpTicks?.()
        this.#deliverToCore(from, message.message)
      })
    } else if (message.kind !== 'heartbeats') this.parts.snapshots.receive(from, message)
  }

  #deliverToCore(from: NodeId, message: Message): void {
    const { core, ticker, dataLoss, snapshots } = this.parts
    // A repeated agreement to quiesce must not wake the leader.
    if (core.isQuiescent && message.type === 'HeartbeatReply' && message.isQuiescent) return
    ticker.wake()
    if (!this.isRunning || dataLoss.ignores(message.type)) return
    // The leader sends the entries again, as if the network had lost them.
    if (message.type === 'AppendEntries' && this.isOverloaded) return
    if (message.type === 'InstallSnapshot' && !snapshots.mayDeliver(message, () => this.#deliverToCore(from, message)))
      return
    try {
      const refusal = core.receive(message) // @stage raft.receive:message raft.receive:receiveSnapshot raft.receive:campaign
      if (message.type === 'Heartbeat' && message.from === core.leader) this.#heartbeatCount++
      if (core.hasSlowMajority) this.hadSlowMajorityAtMs = this.parts.env.clock.monotonicMs()
      if (refusal === 'LOGS_DIVERGED') this.markDiverged()
      else if (refusal !== undefined) this.#warnOfDropped(from, message, refusal)
      if (message.type === 'InstallSnapshot') {
        // Run the loop at once, because the state machine must not get the entries that the snapshot replaces.
        this.run()
        snapshots.delivered()
      } else this.runSoon()
    } catch (error) {
      this.fail(error)
    }
  }

  /** Takes this member out of its group, because its committed data differs from that of the others and must survive. */
  markDiverged(): void {
    const { core, dataLoss, diverged, outbox } = this.parts
    if (dataLoss.hasDiverged) return
    dataLoss.hasDiverged = true
    this.changeCore(() => core.stepDown())
    outbox.stop(core)
    diverged?.add(this.regionId)
  }

  /** Warns about a dropped message, once per term. A message for a former member, or a reply from one, is normal. */
  #warnOfDropped(from: NodeId, { type }: Message, reason: MessageRefusal): void {
    if (reason === 'WRONG_RECEIVER' || reason === 'UNKNOWN_PEER' || this.#warnedInTerm === this.term) return
    this.#warnedInTerm = this.term
    const details = { regionId: this.regionId, reason }
    const parameters = { region: this.regionId, type, node: text.node(from) }
    this.parts.onWarning(
      new SandboxError('RAFT_INVARIANT_VIOLATED', text('dataErrors.droppedMessage', parameters), { details }),
    )
  }

  /**
   * Resolves when the state machine has everything that was acknowledged before. The caller must then read at once. The
   * proof `quorum` ignores a valid lease.
   */
  async readBarrier(proof: 'as-configured' | 'quorum' = 'as-configured', timer?: WaitTimer): Promise<ReadResult> {
    if (!this.isLeader) return this.refusal()
    const { reads } = this.parts
    const index = proof === 'quorum' ? undefined : this.#core.readOnLease(this.parts.ticker.leaseTimeMs())
    if (index === undefined) {
      timer?.begin(this.isReady ? 'majority' : 'leader')
      const result = reads.add(timer)
      this.runAtEndOfTurn()
      return result
    }
    if (index <= this.applied.index) return { kind: 'readable', index, proof: 'lease' }
    timer?.begin(waitForEntry(this.#core, index))
    return reads.addLeased(index)
  }

  /** Releases the reads that a majority has confirmed, and begins a new round of heartbeats for those that have arrived since. */
  protected serveReads(): void {
    const { core, ticker, reads } = this.parts
    reads.releaseConfirmed(core, this.applied.index)
    const read = reads.wantsRound ? core.beginRead(ticker.leaseTimeMs()) : undefined
    if (read === undefined) return
    markCovered('a leader without a lease asks its followers before a read')
    reads.beginRound(read)
    // A sole voter is a majority on its own.
    reads.releaseConfirmed(core, this.applied.index)
  }

  /**
   * Proposes a membership change, and resolves when this node has applied it. A joint change is then in its joint
   * phase.
   * @param onAppended called when the change has a log entry
   * @throws SandboxError INVALID_ARGUMENT for an invalid member id or an unknown value of `becomes`
   */
  async proposeMembershipChange(
    change: MembershipChange,
    onAppended?: (entry: EntryId) => void,
  ): Promise<ProposalResult<Membership>> {
    if (!this.isLeader) return this.refusal()
    this.parts.ticker.wake()
    let outcome
    try {
      outcome = this.#core.proposeMembershipChange(change)
    } catch (error) {
      if (error instanceof RaftError && error.code === 'INVALID_ARGUMENT') {
        throw SandboxError.from(error, 'INVALID_ARGUMENT')
      }
      this.fail(error)
      return this.refusal()
    }
    this.runSoon()
    if (typeof outcome === 'string') return refused(outcome, this.leader)
    onAppended?.(outcome)
    return new Promise((resolve) => {
      this.answerWhenApplied(outcome, (end) =>
        resolve(end.kind === 'applied' ? { ...end, result: this.membership } : end),
      )
    })
  }

  /**
   * Transfers leadership to a voter. Proposals are refused meanwhile, for at most one election timeout. `onBegin`
   * receives the entry that will begin the new leader's term.
   */
  async transferLeadership(target: NodeId, onBegin?: (entry: EntryId) => void): Promise<TransferResult> {
    if (!this.isLeader) return this.refusal()
    if (target === this.id) return { kind: 'transferred', leader: target }
    if (!this.membership.voters.includes(target)) return refused('NOT_A_MEMBER', this.id)
    onBegin?.({ index: this.coreStatus().log.lastIndex + 1, term: this.term + 1 })
    const result = this.parts.transfer.begin(target, this.parts.settings.electionTicks, this.id)
    this.changeCore(() => this.#core.transferLeadership(target)) // @stage raft.handOver
    return result
  }

  /** Traces the snapshots for new members and the end of joint configurations from now on; undefined ends that. */
  traceMembership(trace: RequestTrace | undefined): void {
    this.parts.probe.membershipTrace = trace
  }

  /** Starts an election without waiting for the election timeout, unless this member must stay out of elections. */
  campaign(): void {
    if (!this.parts.dataLoss.isActive) this.changeCore(() => this.#core.campaign())
  }

  /**
   * Saves a snapshot and compacts the log.
   * @returns the last entry in the newest snapshot; undefined if there was nothing to save, or saving failed with a
   * warning
   * @throws SandboxError RAFT_NODE_STOPPED
   */
  async saveSnapshot(): Promise<EntryId | undefined> {
    if (this.isRunning) return this.parts.snapshots.save()
    throw new SandboxError('RAFT_NODE_STOPPED', text('dataErrors.stopped'), { details: { regionId: this.regionId } })
  }

  /** Compacts the applied entries up to this index in the background, even if the log is short. */
  compactLogUpTo(index: number): void {
    if (this.isRunning) this.parts.snapshots.compactLogUpTo(index)
  }

  /** Returns the node's status in DingoDB's terms. */
  status(): RaftNodeStatus {
    return toRaftNodeStatus({
      core: this.coreStatus(),
      lifecycle: this.parts.dataLoss.hasDiverged ? 'failed' : this.#lifecycle,
      awaitsLostData: this.isRunning && this.parts.dataLoss.isActive && !this.parts.dataLoss.hasDiverged,
      electionTicks: this.parts.settings.electionTicks,
      pendingProposals: this.unansweredCount,
      applyingIndex: this.applyingIndex,
      savedIndex: this.parts.log.savedIndex,
      contacts: this.parts.outbox.contacts,
    })
  }

  /** The writes that a breakpoint keeps from {@link log}, oldest first. */
  get waitingSaves(): readonly SaveRequest[] {
    return this.parts.probe.waitingSaves
  }

  get log(): LogReader {
    return this.parts.log
  }

  /** The core's status without processing overdue ticks. Unlike {@link coreStatus}, reading it has no effect. */
  get lastStatus(): RaftStatus {
    return this.#core.status()
  }

  /** Processes overdue ticks, and returns the core's status. */
  coreStatus(): RaftStatus {
    this.parts.ticker.catchUp()
    return this.#core.status()
  }

  /**
   * Answers all requests and closes the files. It can be called more than once.
   * @param options.shortensLog whether to compact a long log first, so that the next start is quicker
   * @throws SandboxError the errors of the log
   */
  stop({ shortensLog = false } = {}): Promise<void> {
    if (this.isRunning) {
      this.#lifecycle = 'stopping'
      this.#closePromise = this.#close(shortensLog).finally(() => {
        this.#lifecycle = 'stopped'
      })
    }
    return this.#closePromise ?? Promise.resolve()
  }

  fail(thrown: unknown): void {
    if (!this.isRunning) return
    this.#lifecycle = 'failed'
    const error = toNodeError(thrown, this.regionId)
    this.#closePromise = this.#close(false).catch((_consequence: unknown) => {
      // The original failure is reported.
    })
    this.parts.probe.report({ kind: 'failed', error })
    this.parts.onFailure(error)
  }

  async #close(shortensLog: boolean): Promise<void> {
    const { core, probe, log, outbox, snapshots, catchUpReader } = this.parts
    this.abandonRequests()
    outbox.stop(core)
    // Paused stages would block the shutdown.
    probe.end()
    catchUpReader.clear()
    await Promise.all([snapshots.stop(), this.stateMachineIdle])
    if (shortensLog) await snapshots.compactAfterStop()
    await log.close()
  }
}
