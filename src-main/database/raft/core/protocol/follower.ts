import { describeId } from '../describe'
import type { Message } from '../model/message'
import { draftMessage } from '../model/message'
import { NO_NODE } from '../model/node-id'
import { tryToCampaign } from './election'
import { grantsLeases, promiseLease } from './lease'
import { send } from './raft-state'
import type { RaftState } from './raft-state'
import { forwardReadIndex, handleReadIndexResponse } from './read-index'
import { handleSnapshot } from './restore'

export function stepFollower(raft: RaftState, message: Message): void {
  switch (message.type) {
    case 'MsgApp':
    case 'MsgHeartbeat':
    case 'MsgSnap':
      raft.electionElapsed = 0
      raft.leader = message.from
      handleFromLeader(raft, message)
      break
    case 'MsgTransferLeader':
      forwardTransfer(raft, message)
      break
    case 'MsgTimeoutNow':
      raft.logger.info(
        `${describeId(raft.id)} [term ${raft.term}] received MsgTimeoutNow from ${describeId(message.from)} ` +
          'and starts an election to get leadership.',
      )
      raft.config.onEvent({ kind: 'asked-to-lead', leader: message.from })
      tryToCampaign(raft, 'transfer')
      break
    case 'MsgReadIndex':
      forwardReadIndex(raft, message)
      break
    case 'MsgReadIndexResp':
      handleReadIndexResponse(raft, message)
      break
    default:
      break
  }
}

export function handleFromLeader(raft: RaftState, message: Message): void {
  if (grantsLeases(raft.config)) promiseLease(raft)
  if (message.type === 'MsgApp') handleAppend(raft, message)
  else if (message.type === 'MsgHeartbeat') handleHeartbeat(raft, message)
  else handleSnapshot(raft, message)
}

/** Lets this node vote for another leader at once. Lease reads forbid that. */
export function forgetLeader(raft: RaftState): void {
  if (raft.role !== 'StateFollower') return
  if (raft.config.readMode === 'lease') {
    raft.logger.error('ignoring MsgForgetLeader due to ReadOnlyLeaseBased')
    return
  }
  if (raft.leader === NO_NODE) return
  raft.logger.info(`${describeId(raft.id)} forgetting leader ${describeId(raft.leader)} at term ${raft.term}`)
  raft.leader = NO_NODE
}

function handleAppend(raft: RaftState, message: Message): void {
  const { log } = raft
  const response = draftMessage('MsgAppResp', message.from)
  if (message.index < log.committedIndex) {
    // An outdated message. The committed entries are certain to match the leader's log.
    response.index = log.committedIndex
    send(raft, response)
    return
  }
  const previous = { term: message.logTerm, index: message.index }
  const lastNew = log.maybeAppend({ previous, entries: message.entries }, message.commit) // @stage raft.receive
  if (lastNew !== undefined) {
    response.index = lastNew
    send(raft, response)
    return
  }
  raft.logger.debug(
    `${describeId(raft.id)} [logterm: ${log.term(message.index) ?? 0}, index: ${message.index}] ` +
      `rejected MsgApp [logterm: ${message.logTerm}, index: ${message.index}] from ${describeId(message.from)}`,
  )
  // Suggest where the logs may still agree: skip all entries whose term is higher than the leader's at that position.
  const hint = log.findConflictByTerm(Math.min(message.index, log.lastIndex()), message.logTerm)
  response.index = message.index
  response.reject = true
  response.rejectHint = hint.index
  response.logTerm = hint.term
  send(raft, response)
}

function handleHeartbeat(raft: RaftState, message: Message): void {
  raft.log.commitTo(message.commit)
  const response = draftMessage('MsgHeartbeatResp', message.from)
  response.context = message.context
  // Without the leases of a quorum, the leader asks it.
  if (grantsLeases(raft.config)) response.leaseTime = message.leaseTime
  send(raft, response)
}

function forwardTransfer(raft: RaftState, message: Message): void {
  if (raft.leader === NO_NODE) {
    raft.logger.info(`${describeId(raft.id)} no leader at term ${raft.term}; dropping leader transfer msg`)
    return
  }
  const forwarded = draftMessage('MsgTransferLeader', raft.leader)
  // `from` is the target of the transfer, as in the original request.
  forwarded.from = message.from
  send(raft, forwarded)
}
