import type { RaftState } from './raft-state'
import type { RaftConfig } from '../config'
import type { NodeId } from '../model/node-id'
import { sleepIfAllDo, sleepIfDone } from './sleep'

/**
 * A leader holds a lease while no quorum of its voters can have elected another leader. By responding to a heartbeat,
 * a voter promises to ignore candidates for one election timeout. The leader counts from the time when it sent the
 * heartbeat, which is earlier, so its lease ends first.
 *
 * Voters count in ticks. A suspended process counts none, which only makes its promise longer. A suspended leader must
 * not extend its lease, so its driver sets the time, see {@link leaseTimeIs}. Counting a lease in ticks is safe only
 * if no process can be suspended, as in a scenario.
 *
 * A promise survives a change of term. It also survives a restart, because a restarted voter waits first. Only a
 * leadership transfer breaks it, and the leader knows about that. (Thesis, section 6.4.1.)
 */

/** Ticks by which a promise may be too short: one may have been running at its start, and one may end early. */
export const TICKS_LOST_TO_ROUNDING = 2

/** Sets the lease clock in ms, from 1. Ignored if it goes back, or if leases are counted in ticks. */
export function leaseTimeIs(raft: RaftState, timeMs: number): void {
  if (raft.config.leaseMs !== undefined && timeMs > raft.leaseTime) raft.leaseTime = timeMs
}

/** Whether this leader may answer reads without asking a quorum. */
export function holdsLease(raft: RaftState): boolean {
  if (raft.role !== 'StateLeader' || !raft.config.checkQuorum || raft.leaseForfeited) return false
  if (raft.tracker.isSingleton && raft.tracker.get(raft.id)?.isLearner === false) return true
  return leaseTimeLeft(raft) > 0
}

/** How long the lease lasts without further responses, in ticks or ms; 0 without a lease. */
export function leaseTimeLeft(raft: RaftState): number {
  const since = raft.tracker.quorumLeaseTime()
  if (since === 0) return 0
  const { leaseMs, electionTicks, maxClockDriftTicks } = raft.config
  const length = leaseMs ?? electionTicks - maxClockDriftTicks - TICKS_LOST_TO_ROUNDING + 1
  return Math.max(0, since + length - raft.leaseTime)
}

/** Whether this voter lets leaders hold leases. It owes nothing that it has not granted. */
export function grantsLeases({ readMode, leaseMs }: Pick<RaftConfig, 'readMode' | 'leaseMs'>): boolean {
  return readMode === 'lease' && leaseMs !== 0
}

export function promiseLease(raft: RaftState): void {
  raft.lastLeaderTick = raft.tickCount
}

/** Whether a leader may rely on this voter's promise. checkQuorum has a similar but weaker rule. */
export function owesLease(raft: RaftState): boolean {
  return raft.lastLeaderTick > 0 && raft.tickCount - raft.lastLeaderTick < raft.config.electionTicks
}

// A plain heartbeat confirms no read and advances no commit index. Idle groups send little else, so a driver can
// combine those of many groups into one message. These functions have the same effect as `stepFollower` and
// `stepLeader`, and leave all other heartbeats to them.

/** Handles a heartbeat of the current leader. @returns false, and changes nothing, if it must be stepped as a message */
export function acceptHeartbeat(
  raft: RaftState,
  from: NodeId,
  term: number,
  commit: number,
  maySleep: boolean,
): boolean {
  const isPlain =
    raft.role === 'StateFollower' && raft.term === term && raft.leader === from && commit <= raft.log.committedIndex
  if (!isPlain) return false
  raft.electionElapsed = 0
  if (grantsLeases(raft.config)) promiseLease(raft)
  if (maySleep) sleepIfDone(raft, commit)
  return true
}

/** Handles a follower's answer. @returns false, and changes nothing, if it must be stepped as a message */
export function acceptHeartbeatAnswer(
  raft: RaftState,
  from: NodeId,
  term: number,
  leaseTime: number,
  isAsleep: boolean,
): boolean {
  if (raft.role !== 'StateLeader' || raft.term !== term) return false
  const progress = raft.tracker.get(from)
  // The leader must send entries to a member that is behind or being probed.
  if (progress === undefined || progress.state === 'StateProbe' || progress.match < raft.log.lastIndex()) return false
  progress.recentActive = true
  progress.renewLease(Math.min(leaseTime, raft.leaseTime))
  progress.resumeFlow()
  progress.isAsleep = isAsleep
  if (isAsleep) sleepIfAllDo(raft)
  return true
}
