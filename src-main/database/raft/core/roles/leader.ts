// A leader appends the clients' commands, copies its log to the followers, and decides what is committed (§5.3).
//
// Figure 2 gives most of its rules as conditions that can become true at any time. So proposals and replies only record
// facts here, and `act` checks the conditions.

import type { ProposalRefusal } from '../errors'
import { NO_BYTES, type EntryId, type EntryType } from '../model/entry'
import { allMembers, hasVote, isJoint, isMajority, reachedByMajority } from '../model/membership'
import { encodeMembershipChange, membershipAfter, type MembershipChange } from '../model/membership-change'
import type { AppendEntriesReply, HeartbeatReply } from '../model/message'
import { NO_NODE, type NodeId } from '../model/node-id'
import type { FollowerStatus } from '../model/status'
import type { ServerState } from '../state/server-state'
import { HeartbeatRounds } from './heartbeat-rounds'
import { Quiescence } from './quiescence'
import { Replication } from './replication'

/** A read that waits for a round of heartbeats (thesis 6.4). */
export interface PendingRead {
  readonly term: number
  readonly round: number
  /** The index that the state machine must have applied before it serves the confirmed read. */
  readonly readIndex: number
}

interface Transfer {
  readonly target: Replication
  ticksLeft: number
  /** Whether the target was asked to campaign since the last regular heartbeat. */
  isTimeoutNowSent: boolean
}

/** The state and the rules of a leader during one term. */
export class Leader {
  readonly name = 'leader'
  readonly quiescence: Quiescence
  readonly #server: ServerState
  readonly #followers = new Map<NodeId, Replication>()
  readonly #rounds: HeartbeatRounds
  /** The index of the no-op entry that begins this term. */
  readonly #noOpIndex: number
  /** An index after which no entry changes the membership. */
  #lastChangeIndex: number
  #transfer: Transfer | undefined

  /** Begins the term with a no-op entry (§8). Committing it also commits the entries of earlier terms (§5.4.2). */
  constructor(server: ServerState) {
    this.#server = server
    this.#rounds = new HeartbeatRounds(server)
    this.quiescence = new Quiescence(server.settings.quiesceAfterHeartbeats)
    this.onMembershipChanged()
    this.#noOpIndex = this.#append('command', [NO_BYTES]).index
    this.#lastChangeIndex = this.#noOpIndex
  }

  get leader(): NodeId {
    return this.#server.id
  }

  /** Commits, ends joint consensus, sends missing entries and continues a transfer, where that is possible. */
  act(): void {
    this.#advanceCommitIndex()
    this.#endJointConsensus()
    for (const follower of this.#followers.values()) follower.sendWhatIsMissing()
    this.#transferIfCaughtUp()
  }

  /**
   * The commit rule (§5.3, §5.4.2): an entry is committed when a majority has saved it and it is of the current term.
   * That commits all entries before it, too. Figure 8 shows why a majority alone is not enough.
   */
  #advanceCommitIndex(): void {
    const { log, membership, currentTerm } = this.#server
    if (log.commitIndex === log.lastIndex) return
    const n = reachedByMajority(membership, this.#matchIndexOf)
    if (n <= log.commitIndex || log.termAt(n) !== currentTerm) return
    log.commitUpTo(n) // @stage raftNode.commit
    for (const follower of this.#followers.values()) follower.announceCommit() // @stage raft.announceCommit
  }

  /**
   * Returns the index up to which a member has saved the log. The leader saves while it sends, and counts its own copy
   * only when that is durable (thesis 10.2.1).
   */
  readonly #matchIndexOf = (id: NodeId): number =>
    id === this.#server.id ? this.#server.durability.savedIndex : (this.#followers.get(id)?.matchIndex ?? 0)

  /** Appends all commands or none, and returns the first entry (§5.3). */
  propose(commands: readonly Uint8Array[]): EntryId | ProposalRefusal {
    const { log, settings } = this.#server
    const bytes = commands.reduce((sum, { length }) => sum + length, log.unappliedBytes)
    if (log.unappliedBytes > 0 && bytes > settings.maxUnappliedBytes) return 'UNCOMMITTED_LIMIT'
    return this.#refusalToAppend(commands.length) ?? this.#append('command', commands)
  }

  #refusalToAppend(count: number): ProposalRefusal | undefined {
    // The target could never catch up with a log that keeps growing (thesis 3.10).
    if (this.#transfer !== undefined) return 'TRANSFER_IN_PROGRESS'
    return count > Number.MAX_SAFE_INTEGER - this.#server.log.lastIndex ? 'INDEX_EXHAUSTED' : undefined
  }

  #append(type: EntryType, contents: readonly Uint8Array[]): EntryId {
    const { log, currentTerm: term } = this.#server
    const first = { index: log.lastIndex + 1, term }
    for (const data of contents) log.append({ term, index: log.lastIndex + 1, type, data })
    if (type === 'membership') this.#lastChangeIndex = log.lastIndex
    this.quiescence.postpone()
    return first
  }

  /** Records a follower's reply of the current term. */
  onReply(reply: AppendEntriesReply | HeartbeatReply): void {
    const follower = this.#followers.get(reply.from)
    if (follower === undefined) return
    follower.silentTicks = 0
    if (reply.type === 'HeartbeatReply') {
      follower.retryIfOverdue()
      this.#rounds.recordReply(reply.from, reply.round)
      this.quiescence.onReply(reply)
      this.#server.isQuiescent = this.quiescence.isAgreed
    } else if (reply.success) follower.onSuccess(reply)
    else follower.onFailure(reply)
  }

  /** Notes that the driver has stopped sending a snapshot to this follower. */
  onSnapshotEnded(id: NodeId): void {
    this.#followers.get(id)?.onSnapshotEnded()
  }

  get hasSlowMajority(): boolean {
    return this.#rounds.areSlow
  }

  get followers(): FollowerStatus[] {
    return [...this.#followers.values()].map((follower) => follower.status())
  }

  // Time and heartbeats (§5.2, thesis 6.2)

  /** Counts the ticks since each follower's last reply, and gives up a transfer that takes too long (thesis 3.10). */
  tick(): void {
    for (const follower of this.#followers.values()) follower.silentTicks += 1
    if (this.#transfer === undefined || --this.#transfer.ticksLeft > 0) return
    this.#transfer = undefined
    this.#server.report({ kind: 'rare-case', name: 'transfer-timed-out' })
  }

  /** Counts the ticks since each follower's last sign of life; see {@link RaftCore.skipTicks}. */
  skipTicks(ticks: number, silentTicksOf: (member: NodeId) => number): void {
    for (const follower of this.#followers.values())
      follower.silentTicks = Math.min(follower.silentTicks + ticks, silentTicksOf(follower.id))
  }

  /** Whether a majority has replied within this member's election timeout (thesis 6.2). */
  get hearsFromMajority(): boolean {
    const { membership, timer } = this.#server
    return isMajority(membership, (voter) => (this.#followers.get(voter)?.silentTicks ?? 0) < timer.timeoutTicks)
  }

  /** Sends the regular heartbeats, which keep the followers from starting an election (§5.2). */
  sendHeartbeats(nowMs: number, mayQuiesce: boolean): void {
    const round = this.#rounds.begin(nowMs)
    if (mayQuiesce && this.#isIdle) this.quiescence.countIdleRound(round, this.#followers.keys())
    else this.quiescence.postpone()
    for (const follower of this.#followers.values()) follower.expectProgress()
    // A TimeoutNow can be lost, or reach the target before it may campaign.
    if (this.#transfer !== undefined) this.#transfer.isTimeoutNowSent = false
    this.#sendRound(round)
    this.#server.isQuiescent = this.quiescence.isAgreed
  }

  get #isIdle(): boolean {
    const { lastIndex, lastApplied } = this.#server.log
    if (lastApplied < lastIndex || this.#transfer !== undefined || isJoint(this.#server.membership)) return false
    return [...this.#followers.values()].every(
      ({ matchIndex, isResponsive }) => matchIndex === lastIndex && isResponsive,
    )
  }

  #sendRound(round: number): void {
    const { id: from, currentTerm: term, log } = this.#server
    const mayQuiesce = this.quiescence.isOffered
    for (const { id: to, matchIndex } of this.#followers.values()) {
      const leaderCommit = Math.min(log.commitIndex, matchIndex)
      this.#server.send({ type: 'Heartbeat', from, to, term, round, leaderCommit, mayQuiesce })
    }
  }

  // Reads (§8, thesis 6.4)

  /**
   * Whether the commit index is current. A new leader has all committed entries, but learns which they are only when it
   * commits one of its own (§8).
   */
  get #knowsCommitIndex(): boolean {
    return this.#server.log.commitIndex >= this.#noOpIndex
  }

  /** Notes the commit index and sends a round of heartbeats. Returns undefined before the term's first commit. */
  beginRead(nowMs: number): PendingRead | undefined {
    if (!this.#knowsCommitIndex) return undefined
    this.quiescence.postpone()
    const round = this.#rounds.begin(nowMs)
    this.#sendRound(round)
    return { term: this.#server.currentTerm, round, readIndex: this.#server.log.commitIndex }
  }

  /** Returns whether a majority has followed this leader after the read began. */
  isConfirmed({ term, round }: PendingRead): boolean {
    return term === this.#server.currentTerm && round <= this.#rounds.confirmedRound
  }

  /** The time until which the leader may answer reads on its own (thesis 6.4.1), or 0 without a lease. */
  get leaseEndMs(): number {
    return this.#knowsCommitIndex ? this.#rounds.leaseEndMs : 0
  }

  // Membership changes (§6, thesis 4)

  /**
   * Appends a valid change once the earlier ones are applied (thesis 4.1). The term's first entry must be applied, too:
   * Ongaro added this rule in 2015 (raft-dev, "bug in single-server membership changes").
   */
  proposeMembershipChange(change: MembershipChange): EntryId | ProposalRefusal {
    const { membership } = this.#server
    const isValid = !isJoint(membership) && membershipAfter(membership, change) !== undefined
    if (!isValid || !this.#hasAppliedAllChanges) return 'MEMBERSHIP_CHANGE_REFUSED'
    return this.#refusalToAppend(1) ?? this.#append('membership', [encodeMembershipChange(change)])
  }

  get #hasAppliedAllChanges(): boolean {
    return this.#server.log.lastApplied >= this.#lastChangeIndex
  }

  /** Appends the entry after which only the new voters count, even if another leader began the change (§6). */
  #endJointConsensus(): void {
    const { membership, report } = this.#server
    if (!isJoint(membership) || !this.#hasAppliedAllChanges || this.#refusalToAppend(1) !== undefined) return
    this.#append('membership', [NO_BYTES]) // @stage raft.leaveJoint
    report({ kind: 'rare-case', name: 'joint-consensus-ending' })
  }

  /** Begins to replicate to new members, and forgets removed ones. */
  onMembershipChanged(): void {
    const server = this.#server
    const others = allMembers(server.membership).filter((id) => id !== server.id)
    for (const id of this.#followers.keys()) if (!others.includes(id)) this.#followers.delete(id)
    for (const id of others) if (!this.#followers.has(id)) this.#followers.set(id, new Replication(server, id))
    if (!hasVote(server.membership, this.transferTarget)) this.#transfer = undefined
  }

  // Leadership transfer (thesis 3.10)

  /** The member that is to take over, or 0. */
  get transferTarget(): NodeId {
    return this.#transfer?.target.id ?? NO_NODE
  }

  /** Begins a transfer, and cancels any to another target. It does nothing unless the target is another voter. */
  transferTo(id: NodeId): void {
    const { membership, settings } = this.#server
    const target = this.#followers.get(id)
    if (target === undefined || !hasVote(membership, id) || id === this.transferTarget) return
    this.#transfer = { target, ticksLeft: settings.electionTicks, isTimeoutNowSent: false }
    this.quiescence.postpone()
  }

  /** Asks the target to campaign once it has the whole log, so that no voter finds its log out of date (§5.4.1). */
  #transferIfCaughtUp(): void {
    const server = this.#server
    const transfer = this.#transfer
    if (transfer === undefined || transfer.isTimeoutNowSent || transfer.target.matchIndex < server.log.lastIndex) return
    transfer.isTimeoutNowSent = true
    this.#rounds.giveUpLease()
    server.send({ type: 'TimeoutNow', from: server.id, to: transfer.target.id, term: server.currentTerm })
  }
}
