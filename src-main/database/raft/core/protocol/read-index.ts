import type { ReadOnlyOption } from '../config'
import { describeId } from '../describe'
import type { Message } from '../model/message'
import { draftMessage } from '../model/message'
import { NO_NODE } from '../model/node-id'
import { jointVoteResult } from '../quorum'
import { holdsLease } from './lease'
import { send, hasCommittedInTerm } from './raft-state'
import type { RaftState } from './raft-state'
import { broadcastHeartbeat } from './replication'

/**
 * Handles a read request on the leader. Answers at once if it is the only voter or holds a lease, otherwise after a
 * quorum has confirmed its leadership. (Thesis, section 6.4.)
 *
 * @param proof `safe` asks the quorum despite a lease
 */
export function handleReadIndex(raft: RaftState, request: Message, proof: ReadOnlyOption = raft.config.readMode): void {
  // A new leader does not know everything that earlier leaders committed. Neither does the only voter after a crash:
  // its stored commit index may be outdated.
  if (!hasCommittedInTerm(raft)) {
    raft.pendingReads.push(request)
    return
  }
  confirmAndAnswer(raft, request, proof)
}

/** Undefined without a lease, or if earlier leaders may have committed more than this one knows. */
export function leasedReadIndex(raft: RaftState): number | undefined {
  if (raft.config.readMode !== 'lease' || !holdsLease(raft) || !hasCommittedInTerm(raft)) return undefined
  return raft.log.committedIndex
}

/**
 * Starts the reads that waited for the first commit of the term. They ask the quorum, because the lease clock was set
 * before they waited.
 */
export function releasePendingReads(raft: RaftState): void {
  if (raft.pendingReads.length === 0) return
  if (!hasCommittedInTerm(raft)) {
    raft.logger.error('pending MsgReadIndex should be released only after first commit in current term')
    return
  }
  const requests = raft.pendingReads
  raft.pendingReads = []
  for (const request of requests) confirmAndAnswer(raft, request, 'safe')
}

/** Counts a heartbeat response as confirmation that this node led when it sent the heartbeat. */
export function handleReadAck(raft: RaftState, response: Message): void {
  if (response.context.length === 0) return
  const acks = raft.readQueue.acknowledge(response.from, response.context)
  if (acks === undefined) return
  if (jointVoteResult(raft.tracker.configuration.voters, acks) !== 'VoteWon') return
  for (const read of raft.readQueue.release(response.context)) answer(raft, read.request, read.index)
}

/** Forwards a read to the leader, or drops it: the reader asks again after a change of leader. */
export function forwardReadIndex(raft: RaftState, request: Message): void {
  if (raft.leader === NO_NODE) {
    raft.logger.info(`${describeId(raft.id)} no leader at term ${raft.term}; dropping index reading msg`)
    return
  }
  const message = draftMessage('MsgReadIndex', raft.leader)
  message.from = request.from
  message.context = request.context
  send(raft, message)
}

export function handleReadIndexResponse(raft: RaftState, response: Message): void {
  raft.readStates.push({ index: response.index, context: response.context })
}

function confirmAndAnswer(raft: RaftState, request: Message, proof: ReadOnlyOption): void {
  if (raft.tracker.isSingleton && raft.tracker.configuration.voters.incoming[0] === raft.id) {
    answer(raft, request, raft.log.committedIndex)
    return
  }
  if (proof === 'lease' && holdsLease(raft)) {
    answer(raft, request, raft.log.committedIndex)
    return
  }
  raft.config.markCovered('a leader without a lease asks its followers before a read')
  raft.readQueue.add(request, raft.log.committedIndex)
  raft.readQueue.acknowledge(raft.id, request.context)
  broadcastHeartbeat(raft, request.context)
}

function answer(raft: RaftState, request: Message, index: number): void {
  if (request.from === NO_NODE || request.from === raft.id) {
    raft.readStates.push({ index, context: request.context })
    return
  }
  const response = draftMessage('MsgReadIndexResp', request.from)
  response.index = index
  response.context = request.context
  send(raft, response)
}
