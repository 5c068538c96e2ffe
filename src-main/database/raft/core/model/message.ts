// The RPCs of the paper's figures 2 and 13, and those that the thesis adds. A request and its reply travel as separate
// messages, so a reply says what it refers to.

import type { Entry } from './entry'
import type { NodeId } from './node-id'
import type { Snapshot } from './snapshot'

interface Envelope {
  /** The sender, which the paper calls `candidateId` or `leaderId`. */
  readonly from: NodeId
  readonly to: NodeId
  /** The sender's current term. */
  readonly term: number
}

interface Candidacy extends Envelope {
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  /** The candidate's last committed entry. This and `changeIndex` are not in the paper; see `learnCommit`. */
  readonly commitIndex: number
  readonly commitTerm: number
  /** The last membership change that the candidate has not applied, or 0. The reply says whether it is committed. */
  readonly changeIndex: number
}

/** Asks for a vote (§5.2). */
export interface RequestVote extends Candidacy {
  readonly type: 'RequestVote'
  /** Whether the leader has asked for this election, so that voters answer although they still hear from it (thesis 4.2.3). */
  readonly isTransfer: boolean
}

/** Asks whether the sender would get a vote in the next term (thesis 9.6). */
export interface PreVote extends Candidacy {
  readonly type: 'PreVote'
}

/** Answers a {@link RequestVote} or a {@link PreVote}. */
export interface RequestVoteReply extends Envelope {
  readonly type: 'RequestVoteReply' | 'PreVoteReply'
  readonly voteGranted: boolean
  /** The request's `changeIndex`, or the voter's last compacted index if it has compacted that entry. */
  readonly changeIndex: number
  /** The term of the committed entry at `changeIndex`, or 0 if the voter knows none. */
  readonly changeTerm: number
}

/** The `prevLogTerm` with which a leader says that it does not have the follower's entry at `prevLogIndex`. It is not in the paper. */
export const NO_SUCH_ENTRY = 0

/** Replicates entries (§5.3). Without any, it checks the follower's log and passes on the commit index. */
export interface AppendEntries extends Envelope {
  readonly type: 'AppendEntries'
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly entries: readonly Entry[]
  readonly leaderCommit: number
}

/** Acknowledges an {@link AppendEntries} or an {@link InstallSnapshot}. */
export interface AppendSuccess extends Envelope {
  readonly type: 'AppendEntriesReply'
  readonly success: true
  /**
   * The index up to which the follower's log is durable and matches the leader's. The paper's reply lacks this, because
   * its leader knows which request is answered.
   */
  readonly matchIndex: number
}

/** Reports that the consistency check has failed, or that the leader's term is over. */
export interface AppendFailure extends Envelope {
  readonly type: 'AppendEntriesReply'
  readonly success: false
  /** The request's `prevLogIndex`, or 0 in the reply to a request of an earlier term. */
  readonly prevLogIndex: number
  /** The `nextIndex` that the leader should try instead (end of §5.3). */
  readonly retryIndex: number
}

/** Answers an {@link AppendEntries} or an {@link InstallSnapshot}. */
export type AppendEntriesReply = AppendSuccess | AppendFailure

/** Replaces the log of a follower that needs entries which the leader has compacted (§7). */
export interface InstallSnapshot extends Envelope {
  readonly type: 'InstallSnapshot'
  readonly snapshot: Snapshot
}

/** Shows that the leader is alive. The paper uses an empty AppendEntries (§5.2), whose reply would wait for the disk. */
export interface Heartbeat extends Envelope {
  readonly type: 'Heartbeat'
  /** The number of the leader's round of heartbeats, from 1 on. */
  readonly round: number
  /** The leader's commit index, capped at the follower's `matchIndex` because a heartbeat has no consistency check. */
  readonly leaderCommit: number
  /** Whether the group is idle, in which case the follower may stop its election timer. */
  readonly mayQuiesce: boolean
}

/** Answers a {@link Heartbeat}. */
export interface HeartbeatReply extends Envelope {
  readonly type: 'HeartbeatReply'
  /** The round of the heartbeat that is answered, or 0 if the reply confirms nothing. */
  readonly round: number
  /** Whether the follower has stopped its election timer. */
  readonly isQuiescent: boolean
}

/** Asks a follower to start an election at once, to take over the leadership (thesis 3.10). */
export interface TimeoutNow extends Envelope {
  readonly type: 'TimeoutNow'
}

/** A message that only a leader sends. */
export type LeaderRequest = AppendEntries | InstallSnapshot | Heartbeat | TimeoutNow

/** A message that only a candidate sends. */
export type VoteRequest = RequestVote | PreVote

/** A message between two members of a group. */
export type Message = LeaderRequest | VoteRequest | RequestVoteReply | AppendEntriesReply | HeartbeatReply

/** The name of a message, such as `AppendEntries`. */
export type MessageType = Message['type']
