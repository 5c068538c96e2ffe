import type { RaftConfig, ReadOnlyOption } from './config'
import { resolveConfig } from './config'
import { RaftError } from './errors'
import { findMessageFault } from './message-check'
import type { ConfChange } from './model/conf-change'
import { confChangeEntryType, encodeConfChange } from './model/conf-change'
import type { ConfState } from './model/conf-state'
import type { Entry } from './model/entry'
import type { Message } from './model/message'
import { draftMessage } from './model/message'
import type { NodeId } from './model/node-id'
import { isMemberId } from './model/node-id'
import type { Ready } from './ready'
import { ReadySource } from './ready-source'
import { startElection } from './protocol/election'
import { forgetLeader } from './protocol/follower'
import { reportSnapshot, reportUnreachable } from './protocol/leader'
import { leaseTimeIs, owesLease, acceptHeartbeat, acceptHeartbeatAnswer } from './protocol/lease'
import { applyConfChange } from './protocol/membership-change'
import { propose } from './protocol/proposal'
import type { RaftState } from './protocol/raft-state'
import { handleReadIndex, leasedReadIndex } from './protocol/read-index'
import type { SendHeartbeat } from './protocol/replication'
import { startRaft } from './protocol/restore'
import { sleepThroughTicks, wake } from './protocol/sleep'
import { step } from './protocol/step'
import { tick } from './protocol/tick'
import type { Refusal } from './errors'
import type { RaftStatus } from './status'
import { statusOf } from './status'
import type { Progress } from './tracker/progress'

export type ProposalOutcome =
  /** The proposal is in this leader's log, but not committed yet. */
  | { readonly kind: 'appended'; readonly term: number; readonly firstIndex: number; readonly lastIndex: number }
  /** The membership change is not allowed now; an empty entry replaced it. */
  | { readonly kind: 'ignored'; readonly term: number; readonly firstIndex: number; readonly lastIndex: number }
  /** The proposal was forwarded to the leader. Its outcome will not be reported. */
  | { readonly kind: 'forwarded'; readonly leader: NodeId }
  | { readonly kind: 'refused'; readonly refusal: Refusal }

/**
 * One member of a Raft group as a pure state machine: calls and messages go in, and {@link ready} returns what to
 * store, send and apply. It does no I/O, measures time only in ticks, and every call is synchronous.
 *
 * After a RaftInvariantError, or an error of the storage, the node must not be used any more.
 */
export class RawNode {
  readonly #raft: RaftState
  readonly #readies: ReadySource

  /**
   * @throws RaftError INVALID_CONFIG, or INVALID_CONF_STATE if the stored membership is inconsistent
   * @throws RaftInvariantError if hard state or applied index do not match the stored log
   */
  constructor(config: RaftConfig) {
    this.#raft = startRaft(resolveConfig(config))
    this.#readies = new ReadySource(this.#raft)
  }

  get id(): NodeId {
    return this.#raft.id
  }

  /**
   * Advances time by one tick.
   *
   * @param tickNumber the driver's tick count, the same for all its groups. A leader sends heartbeats when
   * heartbeatTicks divides it, so those of all groups are sent together. Default: count from the election.
   * @param sendPlain sends plain heartbeats, to combine those of many groups. Default: they become messages
   */
  tick(tickNumber?: number, sendPlain?: SendHeartbeat): void {
    tick(this.#raft, tickNumber, sendPlain)
  }

  /**
   * Handles a plain heartbeat that did not arrive as a message. The caller responds with the heartbeat's lease time if
   * the group uses lease reads, otherwise with 0, and with {@link isAsleep}.
   *
   * @param maySleep whether the leader proposes to sleep
   * @returns false, without any effect, if it must be stepped as a MsgHeartbeat
   */
  acceptHeartbeat(from: NodeId, term: number, commit: number, maySleep: boolean): boolean {
    return acceptHeartbeat(this.#raft, from, term, commit, maySleep)
  }

  /** Returns false, without any effect, if the response must be stepped as a MsgHeartbeatResp. */
  acceptHeartbeatAnswer(from: NodeId, term: number, leaseTime: number, isAsleep: boolean): boolean {
    return acceptHeartbeatAnswer(this.#raft, from, term, leaseTime, isAsleep)
  }

  /** While it is true, call only {@link sleepThroughTicks}, {@link wake}, {@link leasedReadIndex} and getters. */
  get isAsleep(): boolean {
    return this.#raft.isAsleep
  }

  /**
   * Lets time pass for a sleeping member. Call it before {@link wake} and {@link status}.
   *
   * @param ticks since the last call or tick
   * @param silentTicks since the last sign of life from the leader's node. It replaces the leader's heartbeats
   */
  sleepOn(ticks: number, silentTicks: number): void {
    sleepThroughTicks(this.#raft, ticks, silentTicks)
  }

  wake(): void {
    wake(this.#raft)
  }

  /**
   * Campaigns now instead of after the election timeout. Only possible for a voter that does not lead and has no
   * unapplied membership changes; with lease reads, also only if no leader may rely on this node's promise.
   */
  campaign(): void {
    const raft = this.#raft
    if (raft.role !== 'StateLeader' && owesLease(raft)) {
      raft.logger.warning(`${raft.id.toString(16)} cannot campaign at term ${raft.term} since a lease is not expired`)
      return
    }
    startElection(raft)
  }

  /**
   * Handles a message from another member or from one of this node's storage threads. Malformed messages, unknown
   * types, messages for other nodes and responses from non-members have no effect.
   *
   * @returns why the message was refused, or undefined
   */
  step(message: Message): Refusal | undefined {
    const raft = this.#raft
    const fault = findMessageFault(message, raft.id, this.#isMember)
    if (fault !== undefined) return { ...fault, leader: raft.leader }
    if (message.type !== 'MsgHeartbeatResp') raft.idleHeartbeats = 0
    return step(raft, message)
  }

  readonly #isMember = (id: NodeId): boolean => this.#raft.tracker.get(id) !== undefined

  /** Proposes one command. The bytes must not change afterwards. */
  propose(data: Uint8Array): ProposalOutcome {
    return this.#propose([{ term: 0, index: 0, type: 'EntryNormal', data }])
  }

  /** Proposes either all or none, with consecutive entries. @throws RaftError INVALID_ARGUMENT if there are none */
  proposeAll(commands: readonly Uint8Array[]): ProposalOutcome {
    if (commands.length === 0) throw new RaftError('INVALID_ARGUMENT', 'At least one command is needed.')
    return this.#propose(commands.map((data) => ({ term: 0, index: 0, type: 'EntryNormal', data })))
  }

  /** Takes effect when applied; until then, others are refused. @throws RaftError INVALID_ARGUMENT */
  proposeConfChange(change: ConfChange): ProposalOutcome {
    return this.#propose([{ term: 0, index: 0, type: confChangeEntryType(change), data: encodeConfChange(change) }])
  }

  #propose(entries: readonly Entry[]): ProposalOutcome {
    const raft = this.#raft
    raft.idleHeartbeats = 0
    const refusal = propose(raft, entries)
    if (refusal !== undefined) return { kind: 'refused', refusal }
    if (raft.role !== 'StateLeader') return { kind: 'forwarded', leader: raft.leader }
    const lastIndex = raft.log.lastIndex()
    const isIgnored = entries[0]?.type !== 'EntryNormal' && raft.pendingConfIndex !== lastIndex
    return {
      kind: isIgnored ? 'ignored' : 'appended',
      term: raft.term,
      firstIndex: lastIndex - entries.length + 1,
      lastIndex,
    }
  }

  /**
   * Applies a committed membership change. Call it when applying the entry, unless the state machine cancels the
   * change. Skips a change that a snapshot already includes; see {@link awaitsSnapshot}.
   *
   * @param index of the entry in the log
   * @returns the new membership, to be stored with the next snapshot; undefined if the change was skipped
   * @throws RaftError CONF_CHANGE_REFUSED, without any change, if it is not allowed in the current configuration
   */
  applyConfChange(change: ConfChange, index: number): ConfState | undefined {
    return applyConfChange(this.#raft, change, index)
  }

  /**
   * Requests the index at which a read is current. The answer is a read state in a later Ready. If leadership changes,
   * there is none, and the caller must ask again.
   *
   * @param context a non-empty token, unique in this group
   * @param proof `safe` asks the quorum despite a lease. Default: as configured
   * @throws RaftError INVALID_ARGUMENT if the token is empty
   */
  readIndex(context: Uint8Array, proof: ReadOnlyOption = this.#raft.config.readMode): void {
    if (context.length === 0) throw new RaftError('INVALID_ARGUMENT', 'A read needs a token of at least one byte.')
    this.#raft.idleHeartbeats = 0
    const request = draftMessage('MsgReadIndex', this.#raft.id)
    request.from = this.#raft.id
    request.context = context
    if (this.isLeader) handleReadIndex(this.#raft, request, proof)
    else step(this.#raft, request)
  }

  /** Undefined if this node must ask a quorum. Call {@link leaseTimeIs} first. */
  leasedReadIndex(): number | undefined {
    this.#raft.idleHeartbeats = 0
    return leasedReadIndex(this.#raft)
  }

  /**
   * Sets the lease clock, if leases are counted in ms (`leaseMs`). Call it right before each tick, read and {@link
   * leasedReadIndex}. Ignored if the time goes back.
   *
   * @param timeMs ms from any origin, at least 1, by a clock that continues while the process or the machine sleeps
   */
  leaseTimeIs(timeMs: number): void {
    leaseTimeIs(this.#raft, timeMs)
  }

  /** The result shows in who leads. @throws RaftError INVALID_ARGUMENT for an invalid member id */
  transferLeader(target: NodeId): void {
    if (!isMemberId(target)) throw new RaftError('INVALID_ARGUMENT', `${target} cannot be the id of a member.`)
    const request = draftMessage('MsgTransferLeader', this.#raft.id)
    request.from = target
    step(this.#raft, request)
  }

  /** Forgets the leader, so that this node may vote for another one at once. Has no effect with lease reads. */
  forgetLeader(): void {
    forgetLeader(this.#raft)
  }

  /** Reports that the last message to a member could not be delivered. Only relevant on a leader. */
  reportUnreachable(id: NodeId): void {
    reportUnreachable(this.#raft, id)
  }

  /** Must follow every snapshot, because a leader sends nothing else to that member until then. */
  reportSnapshot(id: NodeId, arrived: boolean): void {
    reportSnapshot(this.#raft, id, arrived)
  }

  hasReady(): boolean {
    return this.#readies.hasNext()
  }

  /**
   * Returns the work to do now, once. With synchronous storage, call {@link advance} before the next call. With
   * asynchronous storage, step the responses of each storage thread in order.
   *
   * @throws RaftError OUT_OF_ORDER if the last Ready was not advanced
   */
  ready(): Ready {
    return this.#readies.next()
  }

  /** Completes the last Ready. @throws RaftError OUT_OF_ORDER with asynchronous storage, or without a Ready */
  advance(): void {
    this.#readies.advance()
  }

  /** The node's current status, for display and tests. Allocates; drivers should use the getters. */
  status(): RaftStatus {
    return statusOf(this.#raft)
  }

  /** The leader's view of each member, for display; empty unless this node leads. */
  memberProgress(): ReadonlyMap<NodeId, Progress> {
    const copies = new Map<NodeId, Progress>()
    if (this.#raft.role !== 'StateLeader') return copies
    for (const [id, progress] of this.#raft.tracker.progress) copies.set(id, progress.clone())
    return copies
  }

  /**
   * Whether a snapshot from the leader waits to be stored. Its membership already applies, but not to the entries
   * being applied now, so no snapshot may be taken of them.
   */
  get awaitsSnapshot(): boolean {
    return this.#raft.log.unstable.snapshot !== undefined
  }

  /** The leader as far as this node knows, 0 if unknown. */
  get leader(): NodeId {
    return this.#raft.leader
  }

  get term(): number {
    return this.#raft.term
  }

  /** The last entry that this node knows to be committed. */
  get committedIndex(): number {
    return this.#raft.log.committedIndex
  }

  /** The last entry acknowledged as applied. The core may still read all later ones. */
  get appliedIndex(): number {
    return this.#raft.log.appliedIndex
  }

  /** Ticks, at least 1, until this node campaigns if it hears from no leader; Infinity if it leads. */
  get ticksUntilElection(): number {
    const { role, randomizedElectionTimeout, electionElapsed } = this.#raft
    return role === 'StateLeader' ? Infinity : Math.max(1, randomizedElectionTimeout - electionElapsed)
  }

  /** Whether this node leads its term. A newer leader may already exist. */
  get isLeader(): boolean {
    return this.#raft.role === 'StateLeader'
  }

  /** Whether this node asks for votes, or would like to. */
  get isCandidate(): boolean {
    return this.#raft.role === 'StateCandidate' || this.#raft.role === 'StatePreCandidate'
  }

  /**
   * Sets the election timeout until the next change of role. Scenarios use this.
   * @throws RaftError INVALID_ARGUMENT unless from 1
   */
  setElectionTimeout(ticks: number): void {
    if (!Number.isSafeInteger(ticks) || ticks < 1) {
      throw new RaftError(
        'INVALID_ARGUMENT',
        `The election timeout must be a whole number of ticks from 1, not ${ticks}.`,
      )
    }
    this.#raft.randomizedElectionTimeout = ticks
  }
}
