import { describeProgress, describeId } from '../describe'
import type { Message } from '../model/message'
import type { NodeId } from '../model/node-id'
import { NO_NODE } from '../model/node-id'
import type { Progress } from '../tracker/progress'
import type { RaftState } from './raft-state'
import { handleReadAck, handleReadIndex, releasePendingReads } from './read-index'
import { broadcastAppend, maybeCommit, maybeSendAppend, sendAppend } from './replication'
import { becomeFollower, sendPlain, abortLeaderTransfer } from './raft-state'

export function stepLeader(raft: RaftState, message: Message): void {
  switch (message.type) {
    case 'MsgReadIndex':
      handleReadIndex(raft, message)
      break
    case 'MsgAppResp':
    case 'MsgHeartbeatResp':
    case 'MsgTransferLeader':
      stepMember(raft, message)
      break
    default:
      break
  }
}

/** Steps down if no quorum has responded since the last check. */
export function checkQuorum(raft: RaftState): void {
  if (!raft.tracker.quorumActive()) {
    raft.config.markCovered('a leader steps down because no majority answers')
    raft.logger.warning(`${describeId(raft.id)} stepped down to follower since quorum is not active`)
    becomeFollower(raft, raft.term, NO_NODE)
  }
  for (const [id, progress] of raft.tracker.progress) {
    if (id !== raft.id) progress.recentActive = false
  }
}

/** Handles an unreachable member: messages in flight are probably lost, so probe before sending more. */
export function reportUnreachable(raft: RaftState, id: NodeId): void {
  const progress = progressOf(raft, id)
  if (progress === undefined) return
  if (progress.state === 'StateReplicate') progress.becomeProbe()
  raft.logger.debug(
    `${describeId(raft.id)} failed to send message to ${describeId(id)} because it is unreachable [${describeProgress(progress)}]`,
  )
}

export function reportSnapshot(raft: RaftState, id: NodeId, arrived: boolean): void {
  const progress = progressOf(raft, id)
  if (progress?.state !== 'StateSnapshot') return
  // Otherwise probing would start after the failed snapshot.
  if (!arrived) {
    raft.config.markCovered('a snapshot does not arrive')
    progress.snapshotFailed()
  }
  progress.becomeProbe()
  raft.logger.debug(
    `${describeId(raft.id)} snapshot ${arrived ? 'succeeded' : 'failed'}, resumed sending replication messages ` +
      `to ${describeId(id)} [${describeProgress(progress)}]`,
  )
  // If the snapshot arrived, the member's response resumes sending. If not, the next attempt waits for a heartbeat
  // response.
  progress.pauseFlow()
}

function stepMember(raft: RaftState, message: Message): void {
  const progress = progressOf(raft, message.from)
  if (progress === undefined) return
  if (message.type === 'MsgTransferLeader') startTransfer(raft, message.from, progress)
  else if (message.type === 'MsgHeartbeatResp') handleHeartbeatResponse(raft, message, progress)
  else {
    progress.recentActive = true
    if (message.reject) handleRejection(raft, message, progress)
    else handleAcknowledgement(raft, message, progress)
  }
}

function progressOf(raft: RaftState, id: NodeId): Progress | undefined {
  if (raft.role !== 'StateLeader') return undefined
  const progress = raft.tracker.get(id)
  if (progress === undefined) raft.logger.debug(`${describeId(raft.id)} no progress available for ${describeId(id)}`)
  return progress
}

/**
 * Handles a rejected append: the follower lacks the entry before those sent. Its hint is the highest index where the
 * logs may still agree. They cannot agree where the leader's term is higher than the hint's, because terms only
 * increase along a log. So the next probe goes to the highest remaining index. That takes at most one probe per term,
 * not one per entry:
 *
 *     index            1 2 3 4 5 6 7 8 9
 *     leader's terms   1 3 3 3 5 5 5 5 5     probed at 9, the follower hints (6, term 2);
 *     follower's       1 1 1 1 2 2           6 down to 2 have higher terms here, so probe at 1
 */
function handleRejection(raft: RaftState, message: Message, progress: Progress): void {
  const self = describeId(raft.id)
  const from = describeId(message.from)
  raft.logger.debug(
    `${self} received MsgAppResp(rejected, hint: (index ${message.rejectHint}, term ${message.logTerm})) ` +
      `from ${from} for index ${message.index}`,
  )
  const probe =
    message.logTerm > 0 ? raft.log.findConflictByTerm(message.rejectHint, message.logTerm).index : message.rejectHint
  if (!progress.maybeDecreaseTo(message.index, probe)) return
  raft.config.markCovered('a leader searches for the last entry that a follower shares')
  raft.logger.debug(`${self} decreased progress of ${from} to [${describeProgress(progress)}]`)
  if (progress.state === 'StateReplicate') progress.becomeProbe()
  sendAppend(raft, message.from)
}

function handleAcknowledgement(raft: RaftState, message: Message, progress: Progress): void {
  if (message.index > raft.log.lastIndex()) {
    raft.logger.warning(
      `${describeId(raft.id)} ignored an acknowledgement of index ${message.index} from ${describeId(message.from)}: ` +
        `the log ends at ${raft.log.lastIndex()}`,
    )
    return
  }
  const isNews =
    progress.maybeUpdate(message.index) ||
    // Not new, but it answers a probe, so replication can resume.
    (progress.match === message.index && progress.state === 'StateProbe')
  if (!isNews) return
  const { from } = message
  resumeReplication(raft, from, message.index, progress)
  if (maybeCommit(raft)) {
    releasePendingReads(raft)
    broadcastAppend(raft)
  } else if (from !== raft.id && progress.canBumpCommit(raft.log.committedIndex)) {
    // The next heartbeat would carry the commit index, but later.
    sendAppend(raft, from)
  }
  // The window may have room for several messages now.
  if (from !== raft.id) while (maybeSendAppend(raft, from, false));
  continueTransfer(raft, from, progress)
}

function resumeReplication(raft: RaftState, from: NodeId, acknowledged: number, progress: Progress): void {
  switch (progress.state) {
    case 'StateProbe':
      progress.becomeReplicate()
      break
    case 'StateSnapshot':
      // Replication can resume if the log continues from the member's snapshot, also if that is another one than
      // requested.
      if (progress.match + 1 < raft.log.firstIndex()) break
      raft.config.markCovered('a member gets entries again after a snapshot')
      raft.logger.debug(
        `${describeId(raft.id)} recovered from needing snapshot, resumed sending replication messages ` +
          `to ${describeId(from)} [${describeProgress(progress)}]`,
      )
      progress.becomeProbe()
      progress.becomeReplicate()
      break
    case 'StateReplicate':
      progress.freeInflightsUpTo(acknowledged)
      break
  }
}

function handleHeartbeatResponse(raft: RaftState, message: Message, progress: Progress): void {
  progress.recentActive = true
  progress.renewLease(Math.min(message.leaseTime, raft.leaseTime))
  progress.resumeFlow()
  // The last messages may be lost, so probe a member that is behind.
  if (progress.match < raft.log.lastIndex() || progress.state === 'StateProbe') sendAppend(raft, message.from)
  handleReadAck(raft, message)
}

/**
 * Starts to transfer leadership to a voter: refuses proposals, brings the voter up to date, then asks it to campaign.
 * If that takes longer than an election timeout, this node continues to lead. (Thesis, section 3.10.)
 */
export function startTransfer(raft: RaftState, target: NodeId, progress: Progress): void {
  const { logger } = raft
  const self = describeId(raft.id)
  const name = describeId(target)
  if (progress.isLearner) {
    logger.debug(`${self} is learner. Ignored transferring leadership`)
    return
  }
  if (raft.leadTransferee !== NO_NODE) {
    if (raft.leadTransferee === target) {
      logger.info(
        `${self} [term ${raft.term}] transfer leadership to ${name} is in progress, ignores request to same node ${name}`,
      )
      return
    }
    const previous = describeId(raft.leadTransferee)
    abortLeaderTransfer(raft)
    logger.info(`${self} [term ${raft.term}] abort previous transferring leadership to ${previous}`)
  }
  if (target === raft.id) {
    logger.debug(`${self} is already leader. Ignored transferring leadership to self`)
    return
  }
  logger.info(`${self} [term ${raft.term}] starts to transfer leadership to ${name}`)
  raft.electionElapsed = 0
  raft.leadTransferee = target
  if (progress.match === raft.log.lastIndex()) {
    sendTimeoutNow(raft, target)
    logger.info(`${self} sends MsgTimeoutNow to ${name} immediately as ${name} already has up-to-date log`)
  } else {
    sendAppend(raft, target)
  }
}

export function continueTransfer(raft: RaftState, from: NodeId, progress: Progress): void {
  if (from !== raft.leadTransferee || progress.match !== raft.log.lastIndex()) return
  raft.logger.info(`${describeId(raft.id)} sent MsgTimeoutNow to ${describeId(from)} after received MsgAppResp`)
  sendTimeoutNow(raft, from)
}

function sendTimeoutNow(raft: RaftState, to: NodeId): void {
  // The target's election ignores lease promises, and may start at any time from now on.
  raft.leaseForfeited = true
  sendPlain(raft, 'MsgTimeoutNow', to)
}
