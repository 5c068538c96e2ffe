// Raft, for one member of one group. "§" refers to the extended paper by Ongaro and Ousterhout (2014), and "thesis" to
// Ongaro's dissertation. The paper calls members servers.
//
// The members keep the same log of commands, so that their state machines reach the same state. Time is divided into
// numbered terms. Each message carries its sender's term: a member adopts a later one, and rejects an earlier one.
//
// A member starts as a follower. If it hears from no leader for a random time, it becomes a candidate in the next term,
// and asks for votes. By the VOTING RULE, a member votes once in a term, and only for a candidate whose log is at least as
// up to date as its own. A majority of the votes makes a leader, so a term has at most one.
//
// The leader appends each command to its log and sends it to the followers, with the index and term of the entry before
// it. By the CONSISTENCY CHECK, a follower accepts it only if it has that entry, too. Otherwise the leader goes back until
// the logs agree, and the follower replaces the rest. So two logs that share an entry also share all earlier ones.
//
// By the COMMIT RULE, an entry of the leader's own term is committed once a majority has saved it, and all earlier entries
// with it. Every later leader needs the vote of at least one member of that majority, and therefore has the entry (§5.4.3).
// Each member applies the committed entries in order.
//
// Figure 2 of the paper                            File                        Name
// State
//   currentTerm, votedFor                          state/server-state.ts       ServerState
//   log[], commitIndex, lastApplied                state/replicated-log.ts     ReplicatedLog
//   saved before any response                      state/durability.ts         sendWhenSaved
//   nextIndex[], matchIndex[]                      roles/replication.ts        Replication
// AppendEntries RPC                                model/message.ts            AppendEntries
//   1. reject an earlier term                      raft-core.ts                rejectOldLeader
//   2. the CONSISTENCY CHECK                       roles/follower.ts           passesConsistencyCheck
//   3. delete conflicting entries                  roles/follower.ts           storeEntries
//   4. append new entries                          roles/follower.ts           storeEntries
//   5. follow leaderCommit                         roles/follower.ts           onAppendEntries
// RequestVote RPC                                  model/message.ts            RequestVote
//   1. reject an earlier term                      roles/voter.ts              votingRule
//   2. the VOTING RULE                             roles/voter.ts              votingRule
// All servers
//   apply committed entries                        state/server-state.ts       takeApplyRequest
//   adopt a later term, and follow                 raft-core.ts                receive
// Followers
//   respond to candidates and leaders              raft-core.ts                dispatch
//   campaign after the election timeout            raft-core.ts                onElectionTimeout
// Candidates
//   raise the term, vote, reset the timer, ask     roles/candidate.ts          startElection
//   lead with a majority of the votes              raft-core.ts                concludeElection
//   follow a new leader                            raft-core.ts                onLeaderRequest
//   try again after the election timeout           raft-core.ts                onElectionTimeout
// Leaders
//   send heartbeats                                roles/leader.ts             sendHeartbeats
//   append a client's command                      roles/leader.ts             propose
//   respond when it is applied                     ../node/raft-loop.ts        answer
//   send entries from nextIndex on                 roles/replication.ts        sendWhatIsMissing
//   after a success, update both indexes           roles/replication.ts        onSuccess
//   after a failure, lower nextIndex               roles/replication.ts        onFailure
//   the COMMIT RULE                                roles/leader.ts             advanceCommitIndex
// Beyond figure 2
//   membership changes (§6)                        model/membership.ts         Membership
//   snapshots (§7)                                 roles/follower.ts           onInstallSnapshot
//   reads and leases (§8, thesis 6.4)              roles/heartbeat-rounds.ts   HeartbeatRounds
//   leadership transfer (thesis 3.10)              roles/leader.ts             transferTo
//   pre-vote (thesis 9.6)                          roles/candidate.ts          Candidate
//   idle groups                                    roles/quiescence.ts         Quiescence
//
// The core has no disk, network or clock. Its driver, in `../node`, reports what has happened, and does the work that
// `takeWork` returns. A leader's inputs only record facts, and `Leader.act` acts on them when the driver asks for work,
// so inputs that arrive together share messages. The core holds back votes and acknowledgements until they are saved, so
// the driver may send every message that it gets. The driver must
//
//   - answer saves in order, and answer a request to apply even if a snapshot has replaced its entries;
//   - compact only entries that it has reported as applied, and keep all later ones readable without waiting;
//   - call `snapshotEnded` after each transfer of a snapshot, whether or not it has succeeded;
//   - pass times from a clock that keeps running while the process is suspended, because leases rely on them;
//   - pass no more messages or ticks once `receive` has returned LOGS_DIVERGED.
//
// The core differs from the paper in these ways:
//
//   - A heartbeat is a message of its own. Its reply need not wait for the disk, and a store combines those of all groups.
//   - A reply names the index or round that it answers, because messages travel one way.
//   - InstallSnapshot only names a file, which the driver moves.
//   - `commitIndex` is saved, so that a restarted member can apply its log before there is a leader.
//   - A membership counts once it is applied, so it is stored with the region's data, and never has to be undone. The
//     price: a member that leaves a group of two is needed until the other knows that the change is committed.
//   - A leader without a quorum waits for its own random election timeout, so a short stall does not depose all leaders.
//
// Some terms are not in the paper. A TICK is one step of the driver's clock. To CAMPAIGN is to start an election. The
// MEMBERSHIP is the paper's configuration: a VOTER counts towards majorities, and a LEARNER only gets the log. A member that
// hears from a leader PROMISES to ignore candidates for a while (§6). A QUIESCENT group is idle, and has stopped its timers.
// A comment with "@stage" marks a line that the window can show while it steps through a request.

import { invariant, RaftError, type MessageRefusal, type ProposalRefusal } from './errors'
import { checkMessage, lacksCommittedEntry } from './message-check'
import type { EntryId } from './model/entry'
import type { StepDownReason } from './model/event'
import type { Membership } from './model/membership'
import { isMemberChange, type MembershipChange } from './model/membership-change'
import type { LeaderRequest, Message, RequestVoteReply, VoteRequest } from './model/message'
import { NO_NODE, type NodeId } from './model/node-id'
import type { RaftStatus, Role } from './model/status'
import type { ApplyRequest, SaveRequest } from './model/storage'
import { checkCoreOptions, type CoreOptions } from './options'
import { Candidate, type ElectionKind } from './roles/candidate'
import { Follower } from './roles/follower'
import { Leader, type PendingRead } from './roles/leader'
import { learnCommit, onRequestVote, reportVote } from './roles/voter'
import { ServerState } from './state/server-state'

/** The work that the core has for its driver. The three parts can run at the same time. */
export interface CoreWork {
  readonly messages: readonly Message[]
  readonly save: SaveRequest | undefined
  readonly apply: ApplyRequest | undefined
}

/** One step of the driver's clock. */
export interface Tick {
  /**
   * The tick's sequence number. Leaders send heartbeats at multiples of `heartbeatTicks`, so all groups of a node send
   * theirs together.
   */
  readonly number: number
  /** The time for leases, which never decreases and is not negative. Only a leader looks at it. */
  readonly nowMs: number
  /** Whether an idle group may quiesce. The driver must then wake its members if one of their nodes falls silent. */
  readonly mayQuiesce: boolean
}

/**
 * One member of a Raft group. It implements the rules for all servers, and the role changes in the paper's figure 4.
 *
 * Any call may throw a RaftError with the code INVARIANT_VIOLATED or ENTRIES_LOST. The core must not be used after that.
 */
export class RaftCore {
  readonly #server: ServerState
  #role: Follower | Candidate | Leader

  /**
   * Starts the member as a follower (§5.2).
   * @throws RaftError INVALID_ARGUMENT for invalid settings
   */
  constructor(options: CoreOptions) {
    checkCoreOptions(options)
    this.#server = new ServerState(options)
    this.#role = new Follower(this.#server)
  }

  // Messages

  /** Handles a message from another member. Returns a code if the message is invalid and was dropped. */
  receive(message: Message): MessageRefusal | undefined {
    const server = this.#server
    const refusal = checkMessage(message, server, this.leader)
    if (refusal !== undefined) return refusal
    this.wake()
    if ((message.type === 'RequestVote' || message.type === 'PreVote') && this.#mustIgnore(message)) {
      server.report({ kind: 'rare-case', name: 'promise-kept' })
      reportVote(server, message, 'has-leader')
      return undefined
    }
    // §5.1: in any role, a member that sees a later term becomes a follower.
    if (message.term > server.currentTerm) {
      server.enterTerm(message.term)
      this.#convertToFollower('newer-term')
    }
    if (message.term === server.currentTerm && lacksCommittedEntry(message, server.log)) {
      this.#convertToFollower()
      return 'LOGS_DIVERGED'
    }
    this.#dispatch(message)
    return undefined
  }

  /**
   * Whether to ignore a candidate and its term. With `checkQuorum`, a leader and the members that have recently heard
   * from one do so (§6), except in a leadership transfer (thesis 4.2.3).
   */
  #mustIgnore(request: VoteRequest): boolean {
    const { currentTerm, settings, timer } = this.#server
    if (request.term < currentTerm || (request.type === 'RequestVote' && request.isTransfer)) return false
    return timer.isBoundByPromise || (this.isLeader && settings.checkQuorum)
  }

  #dispatch(message: Message): void {
    const isCurrent = message.term === this.#server.currentTerm
    switch (message.type) {
      case 'RequestVote':
      case 'PreVote':
        if (!this.isLeader) learnCommit(this.#server, { index: message.commitIndex, term: message.commitTerm })
        onRequestVote(this.#server, message, this.leader)
        break
      case 'RequestVoteReply':
      case 'PreVoteReply':
        if (isCurrent) this.#onRequestVoteReply(message)
        break
      case 'AppendEntries':
      case 'InstallSnapshot':
      case 'Heartbeat':
      case 'TimeoutNow':
        if (isCurrent) this.#onLeaderRequest(message)
        else this.#rejectOldLeader(message)
        break
      case 'AppendEntriesReply':
      case 'HeartbeatReply':
        if (isCurrent) this.#asLeader?.onReply(message)
    }
  }

  /** Handles a request from the leader of the current term. A candidate that gets one has lost, and becomes a follower (§5.2). */
  #onLeaderRequest(request: LeaderRequest): void {
    invariant(!this.isLeader, 'a term has at most one leader')
    const follower = this.#role.name === 'follower' ? this.#role : this.#convertToFollower()
    follower.heardFrom(request.from)
    if (request.type === 'AppendEntries') follower.onAppendEntries(request)
    else if (request.type === 'Heartbeat') follower.onHeartbeat(request)
    else if (request.type === 'InstallSnapshot') follower.onInstallSnapshot(request)
    else if (this.#server.prepareCampaign()) {
      this.#server.report({ kind: 'asked-to-lead', leader: request.from })
      this.#convertToCandidate('transfer')
    }
  }

  /**
   * Rejects the leader of an earlier term, which steps down when it sees our term (§5.1). The reply refers to no request,
   * because its receiver may lead the current term by the time it arrives.
   */
  #rejectOldLeader({ type, from: to }: LeaderRequest): void {
    const { id: from, currentTerm: term, durability } = this.#server
    durability.sendWhenSaved(
      type === 'Heartbeat'
        ? { type: 'HeartbeatReply', from, to, term, round: 0, isQuiescent: false }
        : { type: 'AppendEntriesReply', from, to, term, success: false, prevLogIndex: 0, retryIndex: 0 },
    )
  }

  #onRequestVoteReply(reply: RequestVoteReply): void {
    if (!this.isLeader) learnCommit(this.#server, { index: reply.changeIndex, term: reply.changeTerm })
    this.#asCandidate?.onRequestVoteReply(reply)
    this.#concludeElection()
  }

  // Time and elections

  /** Lets one tick pass. Returns whether there may be new work or a new role. A quiescent member ignores ticks. */
  tick({ number, nowMs, mayQuiesce }: Tick): boolean {
    const { timer, settings, isQuiescent } = this.#server
    if (isQuiescent) return false
    timer.advance(1)
    const leader = this.#asLeader
    if (leader === undefined) {
      if (timer.ticksLeft > 0) return false
      this.#onElectionTimeout()
      return true
    }
    leader.tick()
    if (settings.checkQuorum && !leader.hearsFromMajority) this.#convertToFollower('no-quorum')
    else if (number % settings.heartbeatTicks === 0) leader.sendHeartbeats(nowMs, mayQuiesce)
    return true
  }

  /** Campaigns, because a follower has not heard from a leader, or a candidate's election has had no result (§5.2). */
  #onElectionTimeout(): void {
    const server = this.#server
    if (server.isVoter) server.report({ kind: 'election-timeout' })
    server.timer.restart()
    this.campaign()
  }

  /** Starts an election now, unless this member leads, may not campaign, or has promised a leader to wait. */
  campaign(): void {
    const server = this.#server
    this.wake()
    if (this.isLeader || server.timer.isBoundByPromise || !server.prepareCampaign()) return
    this.#convertToCandidate(server.settings.preVote ? 'pre-vote' : 'election')
  }

  #convertToCandidate(kind: ElectionKind): void {
    const candidate = new Candidate(this.#server, kind)
    this.#role = candidate
    candidate.startElection()
    this.#concludeElection()
  }

  /** Changes a candidate's role if the votes so far decide its election (§5.2). */
  #concludeElection(): void {
    const candidate = this.#asCandidate
    if (candidate === undefined) return
    const { isPreVote, hasWon, hasLost } = candidate
    if (hasWon && isPreVote) this.#convertToCandidate('election')
    else if (hasWon) {
      this.#role = new Leader(this.#server)
      this.#server.report({ kind: 'elected' })
    } else if (hasLost) {
      this.#convertToFollower()
      this.#server.report({ kind: 'election-lost', isPreVote })
    }
  }

  /** Makes this member a follower that knows no leader. Its term and vote stay, so this is safe at any time. */
  stepDown(): void {
    this.#convertToFollower('asked')
  }

  /** Makes this member a follower. If it was the leader, it reports `reason` for stepping down. */
  #convertToFollower(reason?: StepDownReason): Follower {
    const wasLeader = this.isLeader
    const follower = new Follower(this.#server)
    this.#role = follower
    if (wasLeader) {
      invariant(reason !== undefined, 'a leader steps down for a reason')
      this.#server.timer.restart()
      this.#server.report({ kind: 'stepped-down', reason })
    }
    return follower
  }

  /** Restarts the timers of a quiescent member. Messages, and requests that need a timer, wake it automatically. */
  wake(): void {
    if (!this.#server.isQuiescent) return
    this.#server.isQuiescent = false
    this.#asLeader?.quiescence.postpone()
  }

  /**
   * Lets ticks pass for a quiescent member. A sign of life from another member's node counts as a heartbeat or its reply.
   *
   * @param silentTicksOf returns the ticks since the last such sign
   */
  skipTicks(ticks: number, silentTicksOf: (member: NodeId) => number): void {
    const leader = this.#asLeader
    this.#server.timer.advance(ticks, leader === undefined ? silentTicksOf(this.leader) : Infinity)
    leader?.skipTicks(ticks, silentTicksOf)
  }

  // Client requests

  /**
   * Appends all commands or none. Returns the first entry, or the reason for refusing them.
   *
   * @throws RaftError INVALID_ARGUMENT if there is no command
   */
  propose(commands: readonly Uint8Array[]): EntryId | ProposalRefusal {
    if (commands.length === 0) throw new RaftError('INVALID_ARGUMENT', 'A proposal needs at least one command.')
    this.wake()
    return this.#asLeader?.propose(commands) ?? 'NOT_LEADER'
  }

  /**
   * Appends a membership change (§6). Returns its entry, or the reason for refusing it.
   *
   * @throws RaftError INVALID_ARGUMENT for an invalid id or an unknown value of `becomes`
   */
  proposeMembershipChange(change: MembershipChange): EntryId | ProposalRefusal {
    if (!change.members.every(isMemberChange)) {
      const message =
        'Each member of a change needs a positive integer as its id, and becomes voter, learner or removed.'
      throw new RaftError('INVALID_ARGUMENT', message)
    }
    this.wake()
    return this.#asLeader?.proposeMembershipChange(change) ?? 'NOT_LEADER'
  }

  /** Makes a leader hand over to another voter (thesis 3.10). It refuses proposals for at most an election timeout. */
  transferLeadership(target: NodeId): void {
    this.wake()
    this.#asLeader?.transferTo(target)
  }

  /**
   * Asks a majority whether this member still leads (thesis 6.4); see {@link isConfirmed}. Returns undefined unless it is
   * a leader that has committed an entry of its term.
   */
  beginRead(nowMs: number): PendingRead | undefined {
    this.wake()
    return this.#asLeader?.beginRead(nowMs)
  }

  /** Returns whether a majority has confirmed the read. That is false once this member has stopped leading. */
  isConfirmed(read: PendingRead): boolean {
    return this.#asLeader?.isConfirmed(read) ?? false
  }

  /** Returns the index that a read must wait for if this member holds a lease, and undefined if not (thesis 6.4.1). */
  readOnLease(nowMs: number): number | undefined {
    const leader = this.#asLeader
    if (leader === undefined || nowMs >= leader.leaseEndMs) return undefined
    leader.quiescence.postpone()
    return this.commitIndex
  }

  // Work for the driver, and its answers

  /** Returns the work that follows from all calls so far, or undefined if there is none. Each piece is returned once. */
  takeWork(): CoreWork | undefined {
    const server = this.#server
    this.#asLeader?.act()
    const save = server.takeSaveRequest()
    const apply = server.takeApplyRequest()
    const messages = server.takeMessages()
    return messages.length > 0 || save !== undefined || apply !== undefined ? { messages, save, apply } : undefined
  }

  /** Reports that a request with `needsSync` is durable, and that the state machine has its snapshot, if any. */
  saved(request: SaveRequest): void {
    const { durability, log, currentTerm, report } = this.#server
    durability.saved(request)
    if (request.snapshot !== undefined) log.markApplied(request.snapshot)
    if (durability.savedTerm < currentTerm) report({ kind: 'rare-case', name: 'saved-in-later-term' })
    this.#asCandidate?.onSaved()
    this.#concludeElection()
  }

  /** Reports that the state machine has applied the request's entries. */
  applied(request: ApplyRequest): void {
    const server = this.#server
    const before = server.membership
    server.applied(request)
    if (server.membership === before || this.#role.name === 'follower') return
    // Thesis 4.2.2: a leader that removes itself leads until the change has taken effect.
    if (!server.isVoter) this.#convertToFollower('removed')
    this.#asLeader?.onMembershipChanged()
    this.#concludeElection()
  }

  /** Reports that the transfer for an InstallSnapshot is over, successful or not. Until then, `to` gets no entries. */
  snapshotEnded(to: NodeId): void {
    this.#asLeader?.onSnapshotEnded(to)
  }

  // State

  get #asLeader(): Leader | undefined {
    return this.#role instanceof Leader ? this.#role : undefined
  }

  get #asCandidate(): Candidate | undefined {
    return this.#role instanceof Candidate ? this.#role : undefined
  }

  get id(): NodeId {
    return this.#server.id
  }

  get role(): Role {
    return this.#role.name
  }

  /** Whether this member believes that it leads. A later term may have another leader already. */
  get isLeader(): boolean {
    return this.#asLeader !== undefined
  }

  /** Whether this member is asking for votes or pre-votes. */
  get isCandidate(): boolean {
    return this.#asCandidate !== undefined
  }

  /** Whether this member needs no ticks, because its group is idle. */
  get isQuiescent(): boolean {
    return this.#server.isQuiescent
  }

  /** The leader of the current term, or 0 if this member knows none. */
  get leader(): NodeId {
    return this.#role.leader
  }

  get term(): number {
    return this.#server.currentTerm
  }

  /** The membership by which this member counts majorities. It is the same object until it changes. */
  get membership(): Membership {
    return this.#server.membership
  }

  get commitIndex(): number {
    return this.#server.log.commitIndex
  }

  get lastApplied(): number {
    return this.#server.log.lastApplied
  }

  /** Whether this member leads, and a majority keeps answering its heartbeats only after seconds. */
  get hasSlowMajority(): boolean {
    return this.#role.name === 'leader' && this.#role.hasSlowMajority
  }

  /** The bytes of data in the entries that are not applied yet. */
  get unappliedBytes(): number {
    return this.#server.log.unappliedBytes
  }

  /** The index up to which the log survives a power loss. */
  get savedIndex(): number {
    return this.#server.durability.savedIndex
  }

  /** The ticks until the election timeout, at least 1. It is Infinity for a leader. */
  get ticksUntilElection(): number {
    return this.isLeader ? Infinity : Math.max(1, this.#server.timer.ticksLeft)
  }

  /** Returns a copy of the state. Reading it has no effect. */
  status(): RaftStatus {
    const { id, role, term, leader, membership, isQuiescent, savedIndex } = this
    const { log, timer, votedFor, isVoter } = this.#server
    const { firstIndex, lastIndex, commitIndex, lastApplied } = log
    return {
      id,
      role,
      term,
      vote: votedFor,
      leader,
      membership,
      isLearner: !isVoter && membership.learners.includes(id),
      isQuiescent,
      waitedTicks: this.isLeader ? 0 : timer.waitedTicks,
      log: { firstIndex, lastIndex, savedIndex, committedIndex: commitIndex, appliedIndex: lastApplied },
      votes: this.#asCandidate?.votes ?? [],
      followers: this.#asLeader?.followers ?? [],
      transferTarget: this.#asLeader?.transferTarget ?? NO_NODE,
      leaseEndMs: this.#asLeader?.leaseEndMs ?? 0,
    }
  }
}
