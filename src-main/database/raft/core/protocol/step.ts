import { describeId } from '../describe'
import type { Message } from '../model/message'
import { draftMessage } from '../model/message'
import { NO_NODE } from '../model/node-id'
import type { Refusal } from '../errors'
import { handleVoteRequest, ignoresCandidate, rejectOutdatedPreVote, handleVoteResponse } from './election'
import { stepFollower, handleFromLeader } from './follower'
import { stepLeader } from './leader'
import { send, becomeFollower } from './raft-state'
import { propose } from './proposal'
import type { RaftState } from './raft-state'
import { handleOutdatedStorageAppended, handleStorageApplied, handleStorageAppended } from './storage-messages'

/** Handles a message: first its term, then its content by role. Returns the refusal of a proposal. */
export function step(raft: RaftState, message: Message): Refusal | undefined {
  const isVoteRequest = message.type === 'MsgVote' || message.type === 'MsgPreVote'
  if (message.term !== 0) {
    if (message.term < raft.term) {
      handleOutdated(raft, message)
      return undefined
    }
    if (isVoteRequest && ignoresCandidate(raft, message)) return undefined
    if (message.term > raft.term) enterTerm(raft, message)
  }
  switch (message.type) {
    case 'MsgVote':
    case 'MsgPreVote':
      handleVoteRequest(raft, message)
      return undefined
    case 'MsgStorageAppendResp':
      handleStorageAppended(raft, message)
      return undefined
    case 'MsgStorageApplyResp':
      handleStorageApplied(raft, message)
      return undefined
    case 'MsgProp':
      return propose(raft, message.entries, message.from)
    default:
      stepRole(raft, message)
      return undefined
  }
}

function stepRole(raft: RaftState, message: Message): void {
  switch (raft.role) {
    case 'StateLeader':
      stepLeader(raft, message)
      break
    case 'StateFollower':
      stepFollower(raft, message)
      break
    case 'StateCandidate':
    case 'StatePreCandidate':
      stepCandidate(raft, message)
      break
  }
}

function enterTerm(raft: RaftState, message: Message): void {
  // A pre-vote and its positive response have a future term, which only the candidate enters, after winning. A
  // rejection has the responder's current term.
  if (message.type === 'MsgPreVote' || (message.type === 'MsgPreVoteResp' && !message.reject)) return
  raft.logger.info(
    `${describeId(raft.id)} [term: ${raft.term}] received a ${message.type} message with higher term ` +
      `from ${describeId(message.from)} [term: ${message.term}]`,
  )
  const fromLeader = message.type === 'MsgApp' || message.type === 'MsgHeartbeat' || message.type === 'MsgSnap'
  becomeFollower(raft, message.term, fromLeader ? message.from : NO_NODE)
}

function handleOutdated(raft: RaftState, message: Message): void {
  const { checkQuorum, preVote } = raft.config
  if ((checkQuorum || preVote) && (message.type === 'MsgHeartbeat' || message.type === 'MsgApp')) {
    // A message from an earlier leader. It may just be late. But this node may also have entered its term alone while
    // disconnected, and cannot return because the others ignore its campaigns. The response makes that leader step
    // down, and a new election reunites the group.
    send(raft, draftMessage('MsgAppResp', message.from))
  } else if (message.type === 'MsgPreVote') {
    rejectOutdatedPreVote(raft, message)
  } else if (message.type === 'MsgStorageAppendResp') {
    handleOutdatedStorageAppended(raft, message)
  } else {
    raft.logger.info(
      `${describeId(raft.id)} [term: ${raft.term}] ignored a ${message.type} message with lower term ` +
        `from ${describeId(message.from)} [term: ${message.term}]`,
    )
  }
}

export function stepCandidate(raft: RaftState, message: Message): void {
  switch (message.type) {
    case 'MsgApp':
    case 'MsgHeartbeat':
    case 'MsgSnap':
      // Another candidate has won this term.
      becomeFollower(raft, raft.term, message.from)
      handleFromLeader(raft, message)
      break
    case 'MsgPreVoteResp':
    case 'MsgVoteResp':
      // A candidate may still receive responses to its pre-vote.
      if ((message.type === 'MsgPreVoteResp') === (raft.role === 'StatePreCandidate')) handleVoteResponse(raft, message)
      break
    case 'MsgTimeoutNow':
      raft.logger.debug(
        `${describeId(raft.id)} [term ${raft.term} state ${raft.role}] ignored MsgTimeoutNow from ${describeId(message.from)}`,
      )
      break
    default:
      break
  }
}
