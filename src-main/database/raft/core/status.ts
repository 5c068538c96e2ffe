import type { NodeId } from './model/node-id'
import type { Role } from './ready'
import { leaseTimeLeft } from './protocol/lease'
import type { RaftState } from './protocol/raft-state'
import type { Configuration } from './tracker/progress-tracker'
import type { Progress, ProgressState } from './tracker/progress'

export interface MemberStatus {
  readonly id: NodeId
  readonly state: ProgressState
  readonly match: number
  readonly next: number
  readonly isLearner: boolean
  readonly paused: boolean
  readonly recentActive: boolean
  /** The index of the snapshot being sent, 0 if none. */
  readonly pendingSnapshot: number
  readonly inflightMessages: number
  readonly inflightBytes: number
  readonly inflightFull: boolean
}

/** Progress of the log. Each index includes all earlier entries. */
export interface LogStatus {
  readonly firstIndex: number
  readonly lastIndex: number
  /** The last index that was passed to the storage. */
  readonly writtenIndex: number
  /** The last index that is on this node's disk. */
  readonly savedIndex: number
  readonly committedIndex: number
  /** The last index that was passed to the state machine. */
  readonly applyingIndex: number
  readonly appliedIndex: number
}

export interface RaftStatus {
  readonly id: NodeId
  readonly role: Role
  readonly term: number
  readonly vote: NodeId
  readonly leader: NodeId
  readonly isLearner: boolean
  readonly log: LogStatus
  readonly configuration: Configuration
  /** No membership change is accepted before this index is applied. */
  readonly pendingConfIndex: number
  /** The target of a leadership transfer, 0 if none. */
  readonly leadTransferee: NodeId
  readonly uncommittedBytes: number
  /** Reads that wait for a quorum or for the first commit of the term. */
  readonly waitingReads: number
  readonly tickCount: number
  readonly electionElapsed: number
  readonly randomizedElectionTimeout: number
  readonly heartbeatElapsed: number
  /** Whether the group is idle, so that its members neither tick nor send heartbeats. */
  readonly isAsleep: boolean
  /**
   * Leader with checkQuorum: how long it may answer reads without asking a quorum, in ticks or, with leaseMs, in ms;
   * otherwise 0.
   */
  readonly leaseTimeLeft: number
  /** Leader: every member in order of ids, itself included. Others: empty. */
  readonly members: readonly MemberStatus[]
  /** Candidate: the votes that it has received, its own included. Others: empty. */
  readonly votes: ReadonlyArray<{ readonly voter: NodeId; readonly isGranted: boolean }>
}

export function statusOf(raft: RaftState): RaftStatus {
  const { log, tracker } = raft
  const leads = raft.role === 'StateLeader'
  return {
    id: raft.id,
    role: raft.role,
    term: raft.term,
    vote: raft.vote,
    leader: raft.leader,
    isLearner: raft.isLearner,
    log: {
      firstIndex: log.firstIndex(),
      lastIndex: log.lastIndex(),
      writtenIndex: log.unstable.offsetInProgress - 1,
      savedIndex: log.unstable.offset - 1,
      committedIndex: log.committedIndex,
      applyingIndex: log.applyingIndex,
      appliedIndex: log.appliedIndex,
    },
    configuration: tracker.configuration,
    pendingConfIndex: raft.pendingConfIndex,
    leadTransferee: raft.leadTransferee,
    uncommittedBytes: raft.uncommittedBytes,
    waitingReads: raft.readQueue.size + raft.pendingReads.length,
    tickCount: raft.tickCount,
    electionElapsed: raft.electionElapsed,
    randomizedElectionTimeout: raft.randomizedElectionTimeout,
    heartbeatElapsed: raft.heartbeatElapsed,
    isAsleep: raft.isAsleep,
    leaseTimeLeft: leads && raft.config.checkQuorum && !raft.leaseForfeited ? leaseTimeLeft(raft) : 0,
    members: leads ? tracker.ids.flatMap((id) => memberStatus(id, tracker.get(id))) : [],
    votes: [...tracker.votes].map(([voter, isGranted]) => ({ voter, isGranted })),
  }
}

function memberStatus(id: NodeId, progress: Progress | undefined): readonly MemberStatus[] {
  if (progress === undefined) return []
  const { state, match, next, isLearner, paused, recentActive, pendingSnapshot } = progress
  return [
    {
      id,
      state,
      match,
      next,
      isLearner,
      paused,
      recentActive,
      pendingSnapshot,
      inflightMessages: progress.inflightCount,
      inflightBytes: progress.inflightBytes,
      inflightFull: progress.inflightFull,
    },
  ]
}
