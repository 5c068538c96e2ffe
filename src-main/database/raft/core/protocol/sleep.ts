import { NO_NODE } from '../model/node-id'
import type { Progress } from '../tracker/progress'
import { isJoint } from '../tracker/progress-tracker'
import type { RaftState } from './raft-state'

/**
 * The members of an idle group sleep: they do not tick, and send no heartbeats. The leader proposes that with its
 * heartbeats, and sleeps when all others do. The driver wakes a member before each request and message, and when the
 * node on which it relies is silent or has restarted.
 *
 * Safety does not depend on it. A sleeping leader renews no lease, so its first read asks a quorum. For the promises of
 * voters, time passes as if they were awake.
 */

/** Whether the members of this leader may sleep: they have all entries and respond, and no request waits. */
export function isIdle(raft: RaftState): boolean {
  const { log, tracker, config } = raft
  if (raft.idleHeartbeats < config.sleepAfterHeartbeats) return false
  const last = log.lastIndex()
  const isWaiting = log.appliedIndex < last || raft.readQueue.size > 0 || raft.leadTransferee !== NO_NODE
  if (isWaiting || isJoint(tracker.configuration)) return false
  return everyOther(
    raft,
    ({ state, match, recentActive }) => state === 'StateReplicate' && match === last && recentActive,
  )
}

/** Call when the members may have agreed. */
export function sleepIfAllDo(raft: RaftState): void {
  if (isIdle(raft) && everyOther(raft, ({ isAsleep }) => isAsleep)) raft.isAsleep = true
}

/** Follows the leader's proposal, unless this member lacks entries or has not applied them. */
export function sleepIfDone(raft: RaftState, commit: number): void {
  if (raft.log.lastIndex() === commit && raft.log.appliedIndex === commit) raft.isAsleep = true
}

/** @param silentTicks see {@link RawNode.sleepOn} */
export function sleepThroughTicks(raft: RaftState, ticks: number, silentTicks: number): void {
  raft.tickCount += ticks
  if (raft.config.leaseMs === undefined) raft.leaseTime += ticks
  if (raft.role !== 'StateLeader') raft.electionElapsed = silentTicks
}

export function wake(raft: RaftState): void {
  raft.isAsleep = false
  if (raft.role !== 'StateLeader') return
  // Another leader may have been elected. If no quorum responds now, this one must step down in time.
  raft.electionElapsed = 0
  for (const [id, progress] of raft.tracker.progress) if (id !== raft.id) progress.recentActive = false
}

function everyOther(raft: RaftState, holds: (progress: Progress) => boolean): boolean {
  for (const [id, progress] of raft.tracker.progress) if (id !== raft.id && !holds(progress)) return false
  return true
}
