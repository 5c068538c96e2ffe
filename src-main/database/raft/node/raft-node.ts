import { SandboxError } from '#base/errors/sandbox-error'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { RaftError, type MessageRefusal } from '../core/errors'
import type { EntryId } from '../core/model/entry'
import type { Membership } from '../core/model/membership'
import type { MembershipChange } from '../core/model/membership-change'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import type { RaftStatus } from '../core/model/status'
import type { SaveRequest } from '../core/model/storage'
import type { RaftCore } from '../core/raft-core'
import { MAX_PAYLOAD_BYTES } from '../log/log-record'
import type { LogReader } from '../log/raft-log-store'
import type { PeerMessage } from '../transport/peer-message'
import { Inbox } from './inbox'
import { createNodeParts, type NodeParts } from './node-parts'
import { hasNeverRun, recoverNode } from './node-recovery'
import {
  nodeStopped,
  notLeading,
  refusalOfProposal,
  toNodeError,
  type ProposalResult,
  type ReadResult,
  type Refused,
  type TransferResult,
} from './outcome'
import { RaftLoop } from './raft-loop'
import { resolveSettings, type NodeContext, type RaftNodeOptions } from './raft-node-options'
import { toRaftNodeStatus, type Lifecycle, type RaftNodeStatus } from './raft-node-status'
import { ReplicaProbe } from './replica-probe'
import { SnapshotStore } from './snapshot/snapshot-store'
import type { AppliedState } from './state-machine'

/**
 * One member of a Raft group. Answers each request exactly once. The first error of log, state machine or core stops
 * it; it must then be opened again.
 *
 * Messages and ticks change the core at once, while commands and reads wait. {@link RaftLoop} then does the work.
 */
export class RaftNode<Result> {
  readonly regionId: number
  readonly #context: NodeContext<Result>
  readonly #parts: NodeParts<Result>
  readonly #core: RaftCore
  readonly #loop: RaftLoop<Result>
  #heartbeatCount = 0
  #warnedInTerm: number | undefined
  #lifecycle: Lifecycle = 'running'
  #closePromise: Promise<void> | undefined

  private constructor(options: RaftNodeOptions<Result>, snapshotStore: SnapshotStore, appliedState: AppliedState) {
    const { regionId, env, transport, ticks } = options
    this.regionId = regionId
    this.#context = {
      ...options,
      settings: resolveSettings(options.settings),
      probe: new ReplicaProbe(transport.nodeId, env.clock, options),
      inbox: new Inbox(() => this.#loop.run()),
      tickSoon: () => ticks.wake(this),
      fail: (thrown) => this.fail(thrown),
    }
    this.#context.probe.report({ kind: 'started', applied: appliedState })
    this.#parts = createNodeParts(this.#context, snapshotStore, appliedState)
    this.#core = this.#parts.core
    this.#loop = new RaftLoop(this.#context, this.#parts)
    this.#context.inbox.runSoon()
  }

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

  /** Whether this node believes that it leads. A newer leader may exist, so reads need {@link readBarrier}. */
  get isLeader(): boolean {
    return this.#lifecycle === 'running' && this.#core.isLeader
  }

  get hasFailed(): boolean {
    return this.#lifecycle === 'failed'
  }

  get term(): number {
    return this.#core.term
  }

  get applied(): EntryId {
    return this.#parts.applyQueue.applied
  }

  /** The members as of the last entry passed to the state machine. */
  get membership(): Membership {
    return this.#parts.applyQueue.membership
  }

  /** The number of heartbeats that this member has received from its leaders. */
  get heartbeats(): number {
    return this.#heartbeatCount
  }

  /** Whether this member has stopped its timers because its group is idle. */
  get isQuiescent(): boolean {
    return this.#lifecycle === 'running' && this.#core.isQuiescent
  }

  get sendsHeartbeats(): boolean {
    return this.isLeader && !this.isQuiescent
  }

  /** Wakes this quiescent member if it relies on a node that is silent or has restarted; see {@link MemberTicker.suspectNode}. */
  suspectNode(nodeId: NodeId, hasRestarted: boolean): void {
    this.#parts.ticker.suspectNode(nodeId, hasRestarted)
  }

  /** Wakes a quiescent member, so that the group exchanges heartbeats for a while. */
  wake(): void {
    if (this.isQuiescent) this.#parts.ticker.wake()
  }

  /** Processes the ticks up to the schedule's current one. Never throws. */
  tick(): void {
    this.#parts.requests.transfer.tick(this.leader)
    if (this.isQuiescent) this.#parts.snapshots.discardUnneeded()
    else this.#parts.ticker.catchUp()
    this.workNow()
  }

  /** Does the waiting work now instead of in a microtask, so that heartbeats and their replies join a batch. */
  workNow(): void {
    this.#context.inbox.runIfDue()
  }

  /** Starts to count ticks from now, so that earlier ones do not apply to this node. */
  startTicking(): void {
    this.#parts.ticker.begin()
  }

  /** The ticks until this node needs a punctual tick; see {@link MemberTicker.ticksUntilUrgent}. */
  get ticksUntilUrgent(): number {
    return this.#parts.ticker.ticksUntilUrgent
  }

  /** Handles a message from another member. Never throws. */
  receive(from: NodeId, message: PeerMessage): void {
    if (this.#lifecycle !== 'running') return
    const { probe, catchUpTicks } = this.#context
    this.#parts.outbox.contacts.recordReceived(from)
    if (message.kind === 'raft') {
      probe.receive(from, message, () => {
        // A breakpoint may have delayed the message.
        catchUpTicks?.()
        this.#deliverToCore(from, message.message)
      })
    } else if (message.kind !== 'heartbeats') this.#parts.snapshots.receive(from, message)
  }

  /** Returns when this leader committed a recent entry; undefined if that is unknown. */
  commitTimeOf(index: number): number | undefined {
    return this.#parts.commits.timeOf(index)
  }

  #deliverToCore(from: NodeId, message: Message): void {
    const { inbox } = this.#context
    const { core, ticker, dataLoss, snapshots } = this.#parts
    // A repeated agreement to quiesce must not wake the leader.
    if (core.isQuiescent && message.type === 'HeartbeatReply' && message.isQuiescent) return
    ticker.wake()
    if (inbox.isClosed || dataLoss.ignores(message.type)) return
    if (message.type === 'InstallSnapshot' && !snapshots.mayDeliver(message, () => this.#deliverToCore(from, message)))
      return
    try {
      const refusal = core.receive(message) // @stage raft.receive:message raft.receive:receiveSnapshot raft.receive:campaign
      if (message.type === 'Heartbeat' && message.from === core.leader) this.#heartbeatCount++
      if (refusal !== undefined) this.#warnOfDropped(from, message, refusal)
      if (message.type === 'InstallSnapshot') {
        // Run the loop at once, because the state machine must not get the entries that the snapshot replaces.
        this.#loop.run()
        snapshots.delivered()
      } else inbox.runSoon()
    } catch (error) {
      this.fail(error)
    }
  }

  /** Warns about a dropped message, once per term. A message for a former member, or a reply from one, is normal. */
  #warnOfDropped(from: NodeId, { type }: Message, reason: MessageRefusal): void {
    if (reason === 'WRONG_RECEIVER' || reason === 'UNKNOWN_PEER' || this.#warnedInTerm === this.term) return
    this.#warnedInTerm = this.term
    const details = { regionId: this.regionId, reason }
    const parameters = { region: this.regionId, type, node: from }
    this.#context.onWarning(
      new SandboxError('RAFT_INVARIANT_VIOLATED', text('dataErrors.droppedMessage', parameters), { details }),
    )
  }

  /**
   * Proposes a command, and resolves when this replica has applied it. Only the leader accepts commands.
   *
   * The chain of calls ends here, in a queue. {@link RaftLoop.run} then makes a log entry of the command, sends it to the
   * followers and saves it. Once a majority has saved it, every replica passes it to its state machine. To follow a put,
   * continue at `RegionStateMachine.onApply` in engine/raft-kv/region-state-machine.ts.
   *
   * @param data must not change afterwards
   * @param onAppended called when the command has a log entry
   * @throws SandboxError INVALID_ARGUMENT if the command is too long for the log or the transport
   */
  async propose(data: Uint8Array, onAppended?: (entry: EntryId) => void): Promise<ProposalResult<Result>> {
    const maxBytes = Math.min(MAX_PAYLOAD_BYTES, this.#context.transport.maxCommandBytes ?? MAX_PAYLOAD_BYTES)
    if (data.length > maxBytes) {
      throw new SandboxError(
        'INVALID_ARGUMENT',
        text('dataErrors.longCommand', { bytes: data.length, most: maxBytes }),
        {
          details: { regionId: this.regionId },
        },
      )
    }
    const refusal = this.#refusalUnlessLeader()
    if (refusal !== undefined) return refusal
    if (!this.#parts.requests.proposals.hasRoomFor(data.length))
      return refusalOfProposal('UNCOMMITTED_LIMIT', this.leader)
    const result = this.#parts.requests.proposals.add(data, onAppended) // @stage raftNode.propose
    this.#loop.runAtEndOfTurn()
    return result
  }

  /**
   * Resolves when the state machine has everything that was acknowledged before. The caller must then read at once. The
   * proof `quorum` ignores a valid lease.
   */
  async readBarrier(proof: 'as-configured' | 'quorum' = 'as-configured'): Promise<ReadResult> {
    const refusal = this.#refusalUnlessLeader()
    if (refusal !== undefined) return refusal
    const { reads } = this.#parts.requests
    const index = proof === 'quorum' ? undefined : this.#core.readOnLease(this.#parts.ticker.leaseTimeMs())
    if (index === undefined) {
      const result = reads.add()
      this.#loop.runAtEndOfTurn()
      return result
    }
    return index <= this.applied.index ? { kind: 'readable', index, proof: 'lease' } : reads.addLeased(index)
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
    const refusal = this.#refusalUnlessLeader()
    if (refusal !== undefined) return refusal
    this.#parts.ticker.wake()
    let outcome
    try {
      outcome = this.#core.proposeMembershipChange(change)
    } catch (error) {
      if (error instanceof RaftError && error.code === 'INVALID_ARGUMENT') {
        throw SandboxError.from(error, 'INVALID_ARGUMENT')
      }
      this.fail(error)
      return nodeStopped(this.leader)
    }
    this.#context.inbox.runSoon()
    if (typeof outcome === 'string') return refusalOfProposal(outcome, this.leader)
    onAppended?.(outcome)
    return this.#parts.requests.proposals.recordMembershipChange(outcome)
  }

  /**
   * Transfers leadership to a voter. Proposals are refused meanwhile, for at most one election timeout. `onBegin`
   * receives the entry that will begin the new leader's term.
   */
  async transferLeadership(target: NodeId, onBegin?: (entry: EntryId) => void): Promise<TransferResult> {
    const refusal = this.#refusalUnlessLeader()
    if (refusal !== undefined) return refusal
    if (target === this.id) return { kind: 'transferred', leader: target }
    if (!this.membership.voters.includes(target)) {
      const message = `Node ${target} cannot lead, because it is not a voter of the group.`
      return { kind: 'refused', code: 'NOT_A_MEMBER', message, leader: this.id }
    }
    onBegin?.({ index: this.coreStatus().log.lastIndex + 1, term: this.term + 1 })
    const result = this.#parts.requests.transfer.begin(target, this.#context.settings.electionTicks, this.id)
    this.#changeCore(() => this.#core.transferLeadership(target)) // @stage raft.handOver
    return result
  }

  /**
   * Answers the requests that a former leader has kept until it applies their entries, which a hanging disk prevents.
   * Reads are refused, and the outcome of writes is unknown.
   */
  abandonRequests(): void {
    if (!this.isLeader) this.#parts.requests.end(notLeading(this.leader))
  }

  /** Traces the snapshots for new members and the end of joint configurations from now on; undefined ends that. */
  traceMembership(trace: RequestTrace | undefined): void {
    this.#context.probe.membershipTrace = trace
  }

  /** Starts an election without waiting for the election timeout, unless this member must stay out of elections. */
  campaign(): void {
    if (!this.#parts.dataLoss.isActive) this.#changeCore(() => this.#core.campaign())
  }

  #changeCore(change: () => void): void {
    this.#parts.ticker.wake()
    if (this.#lifecycle !== 'running') return
    try {
      change()
      this.#context.inbox.runSoon()
    } catch (error) {
      this.fail(error)
    }
  }

  /**
   * Saves a snapshot and compacts the log.
   * @returns the last entry in the newest snapshot; undefined if there was nothing to save, or saving failed with a
   * warning
   * @throws SandboxError RAFT_NODE_STOPPED
   */
  async saveSnapshot(): Promise<EntryId | undefined> {
    if (this.#lifecycle === 'running') return this.#parts.snapshots.save()
    throw new SandboxError('RAFT_NODE_STOPPED', text('dataErrors.stopped'), { details: { regionId: this.regionId } })
  }

  /** Compacts the applied entries up to this index in the background, even if the log is short. */
  compactLogUpTo(index: number): void {
    if (this.#lifecycle === 'running') this.#parts.snapshots.compactLogUpTo(index)
  }

  /** Returns the node's status in DingoDB's terms. */
  status(): RaftNodeStatus {
    return toRaftNodeStatus({
      core: this.coreStatus(),
      lifecycle: this.#lifecycle,
      electionTicks: this.#context.settings.electionTicks,
      pendingProposals: this.#parts.requests.proposals.count,
      applyingIndex: this.#parts.applyQueue.applyingIndex,
      savedIndex: this.#context.log.savedIndex,
      contacts: this.#parts.outbox.contacts,
    })
  }

  /** The writes that a breakpoint keeps from {@link log}, oldest first. */
  get waitingSaves(): readonly SaveRequest[] {
    return this.#parts.logWriter.waitingSaves
  }

  get log(): LogReader {
    return this.#context.log
  }

  /** The core's status without processing overdue ticks. Unlike {@link coreStatus}, reading it has no effect. */
  get lastStatus(): RaftStatus {
    return this.#core.status()
  }

  /** Processes overdue ticks, and returns the core's status. */
  coreStatus(): RaftStatus {
    this.#parts.ticker.catchUp()
    return this.#core.status()
  }

  /**
   * Answers all requests and closes the files. It can be called more than once.
   * @throws SandboxError the errors of the log
   */
  stop(): Promise<void> {
    if (this.#lifecycle === 'running') {
      this.#lifecycle = 'stopping'
      this.#closePromise = this.#close().finally(() => {
        this.#lifecycle = 'stopped'
      })
    }
    return this.#closePromise ?? Promise.resolve()
  }

  #refusalUnlessLeader(): Refused | undefined {
    if (this.#lifecycle !== 'running') return nodeStopped(this.leader)
    return this.#core.isLeader ? undefined : notLeading(this.leader)
  }

  /** Stops the node with this error, unless it has stopped already. */
  fail(thrown: unknown): void {
    if (this.#lifecycle !== 'running') return
    this.#lifecycle = 'failed'
    const error = toNodeError(thrown, this.regionId)
    this.#closePromise = this.#close().catch((_consequence: unknown) => {
      // The original failure is reported.
    })
    this.#context.probe.report({ kind: 'failed', error })
    this.#context.onFailure(error)
  }

  async #close(): Promise<void> {
    const { inbox, probe, log } = this.#context
    const { core, requests, outbox, applyQueue, snapshots, catchUpReader } = this.#parts
    inbox.close()
    requests.end(nodeStopped(this.leader))
    outbox.stop(core)
    // Paused stages would block the shutdown.
    probe.end()
    catchUpReader.clear()
    await Promise.all([snapshots.stop(), applyQueue.stop()])
    await log.close()
  }
}
