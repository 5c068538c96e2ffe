import { describeProgress, describeId } from '../describe'
import { violated } from '../errors'
import { NO_BYTES, NO_ENTRIES, payloadSize } from '../model/entry'
import { draftMessage } from '../model/message'
import type { NodeId } from '../model/node-id'
import { isEmptySnapshot } from '../model/snapshot'
import type { Progress } from '../tracker/progress'
import { send } from './raft-state'
import type { RaftState } from './raft-state'

/** Sends a member its missing entries, or at least the commit index. */
export function sendAppend(raft: RaftState, to: NodeId): void {
  maybeSendAppend(raft, to, true)
}

/** Sends one append message, or a snapshot if the log no longer has the next entry. Returns whether it did. */
export function maybeSendAppend(raft: RaftState, to: NodeId, sendIfEmpty: boolean): boolean {
  const progress = raft.tracker.get(to)
  if (progress === undefined || progress.paused) return false

  const previousIndex = progress.next - 1
  const previousTerm = raft.log.term(previousIndex)
  if (previousTerm === undefined) return maybeSendSnapshot(raft, to, progress)

  // If the window is full, send only empty messages. If everything in the window was lost, the response to one,
  // triggered by a heartbeat, frees the window; otherwise replication would stop.
  const entries =
    progress.state === 'StateReplicate' && progress.inflightFull
      ? NO_ENTRIES
      : raft.log.entries(progress.next, raft.config.maxMessageBytes)
  if (entries === undefined) return maybeSendSnapshot(raft, to, progress)
  if (entries.length === 0 && !sendIfEmpty) return false

  const message = draftMessage('MsgApp', to)
  message.index = previousIndex
  message.logTerm = previousTerm
  message.entries = entries
  message.commit = raft.log.committedIndex
  send(raft, message) // @stage raft.send
  progress.sentEntries(entries.length, payloadSize(entries))
  progress.sentCommit(raft.log.committedIndex)
  return true
}

function maybeSendSnapshot(raft: RaftState, to: NodeId, progress: Progress): boolean {
  const { logger } = raft
  if (!progress.recentActive) {
    logger.debug(`ignore sending snapshot to ${describeId(to)} since it is not recently active`)
    return false
  }
  const snapshot = raft.log.snapshot()
  const from = describeId(raft.id)
  const target = describeId(to)
  if (snapshot === undefined) {
    logger.debug(`${from} failed to send snapshot to ${target} because snapshot is temporarily unavailable`)
    return false
  }
  if (isEmptySnapshot(snapshot)) violated(logger, 'need non-empty snapshot')
  const { index, term } = snapshot
  logger.debug(
    `${from} [firstindex: ${raft.log.firstIndex()}, commit: ${raft.log.committedIndex}] ` +
      `sent snapshot[index: ${index}, term: ${term}] to ${target} [${describeProgress(progress)}]`,
  )
  raft.config.markCovered('a leader has cut the entries that a member needs')
  progress.becomeSnapshot(index)
  logger.debug(`${from} paused sending replication messages to ${target} [${describeProgress(progress)}]`)
  const message = draftMessage('MsgSnap', to)
  message.snapshot = snapshot
  send(raft, message)
  return true
}

/** Sends every other member its missing entries, or at least the commit index. */
export function broadcastAppend(raft: RaftState): void {
  for (const id of raft.tracker.ids) {
    if (id !== raft.id) sendAppend(raft, id)
  }
}

export function broadcastMissingEntries(raft: RaftState): void {
  for (const id of raft.tracker.ids) {
    if (id !== raft.id) maybeSendAppend(raft, id, false)
  }
}

/** Sends a plain heartbeat to another member without a message of its own. */
export type SendHeartbeat = (to: NodeId, term: number, commit: number, leaseTime: number, maySleep: boolean) => void

/**
 * Heartbeats also confirm the leadership for waiting reads.
 *
 * @param sendPlain sends those without reads
 * @param maySleep whether plain heartbeats propose to sleep
 */
export function broadcastHeartbeat(
  raft: RaftState,
  context = raft.readQueue.newestContext ?? NO_BYTES,
  sendPlain?: SendHeartbeat,
  maySleep = false,
): void {
  for (const id of raft.tracker.ids) {
    const progress = raft.tracker.get(id)
    if (progress === undefined) continue
    if (id === raft.id) progress.renewLease(raft.leaseTime)
    else sendHeartbeat(raft, id, progress, context, context.length === 0 ? sendPlain : undefined, maySleep)
  }
}

function sendHeartbeat(
  raft: RaftState,
  to: NodeId,
  progress: Progress,
  context: Uint8Array,
  sendPlain: SendHeartbeat | undefined,
  maySleep: boolean,
): void {
  // Limit the commit index to entries that the member is known to share, or it could commit others.
  const commit = Math.min(progress.match, raft.log.committedIndex)
  if (sendPlain !== undefined) sendPlain(to, raft.term, commit, raft.leaseTime, maySleep)
  else {
    const message = draftMessage('MsgHeartbeat', to)
    message.commit = commit
    message.context = context
    message.leaseTime = raft.leaseTime
    send(raft, message)
  }
  progress.sentCommit(commit)
  progress.isAsleep = false
}

/** Commits entries that a quorum has. If it returns true, inform the other members. */
export function maybeCommit(raft: RaftState): boolean {
  return raft.log.maybeCommit(raft.tracker.committedIndex(), raft.term) // @stage raftNode.commit
}
