import { describeId } from '../describe'
import { violated } from '../errors'
import type { EntryId } from '../model/entry'
import { NO_BYTES } from '../model/entry'
import type { VoteRefusal } from '../model/event'
import type { Message, MessageType } from '../model/message'
import { draftMessage } from '../model/message'
import { NO_NODE } from '../model/node-id'
import { voterIds } from '../tracker/progress-tracker'
import { owesLease } from './lease'
import { send, isPromotable, becomeCandidate, becomeFollower, becomePreCandidate, enterLeaderRole } from './raft-state'
import { appendToOwnLog, hasRoomInLog } from './proposal'
import type { RaftState } from './raft-state'
import { broadcastAppend } from './replication'

/** The kinds of election: pre-vote, vote, or vote after a leadership transfer. */
export type CampaignKind = 'pre-election' | 'election' | 'transfer'

/** Voters grant marked requests even if they hear from the leader, because the leader wants the election. */
const TRANSFER_MARK = new TextEncoder().encode('CampaignTransfer')

/** Starts an election, with pre-vote if configured, if this node may campaign. */
export function startElection(raft: RaftState): void {
  tryToCampaign(raft, raft.config.preVote ? 'pre-election' : 'election')
}

/** Starts an election if this node may campaign. A transfer needs no pre-vote, because the old leader agrees. */
export function tryToCampaign(raft: RaftState, kind: CampaignKind): void {
  const { logger } = raft
  const self = describeId(raft.id)
  if (raft.role === 'StateLeader') {
    logger.debug(`${self} ignoring MsgHup because already leader`)
    return
  }
  if (!isPromotable(raft)) {
    logger.warning(`${self} is unpromotable and can not campaign`)
    return
  }
  // An unapplied membership change may change this node's voters.
  if (hasUnappliedConfChange(raft)) {
    logger.warning(
      `${self} cannot campaign at term ${raft.term} since there are still pending configuration changes to apply`,
    )
    return
  }
  if (raft.term >= Number.MAX_SAFE_INTEGER) {
    logger.error(`${self} cannot campaign at term ${raft.term} since there is no higher term`)
    return
  }
  if (!hasRoomInLog(raft, 1)) {
    logger.error(`${self} cannot campaign at term ${raft.term} since its log has no room for an entry of its own`)
    return
  }
  logger.info(`${self} is starting a new election at term ${raft.term}`)
  campaign(raft, kind)
}

function campaign(raft: RaftState, kind: CampaignKind): void {
  const isPreVote = kind === 'pre-election'
  if (isPreVote) becomePreCandidate(raft)
  else becomeCandidate(raft)
  const type: MessageType = isPreVote ? 'MsgPreVote' : 'MsgVote'
  const term = isPreVote ? raft.term + 1 : raft.term
  raft.config.onEvent({ kind: 'votes-requested', term, isPreVote })
  const last = raft.log.lastEntryId()
  const asksForCommit = hasConfChangeBehind(raft, raft.log.committedIndex, last.index)
  for (const id of voterIds(raft.tracker.configuration)) {
    if (id === raft.id) {
      // This node's own vote counts only when it is durable, like any other.
      const ownVote = draftMessage(responseType(type), id)
      ownVote.term = term
      send(raft, ownVote)
      continue
    }
    raft.logger.info(
      `${describeId(raft.id)} [logterm: ${last.term}, index: ${last.index}] ` +
        `sent ${type} request to ${describeId(id)} at term ${raft.term}`,
    )
    const request = draftMessage(type, id)
    request.term = term
    request.index = last.index
    request.logTerm = last.term
    request.context = kind === 'transfer' ? TRANSFER_MARK : NO_BYTES
    if (asksForCommit) request.commit = raft.log.committedIndex
    send(raft, request)
  }
}

/** Counts a response to the current vote or pre-vote. */
export function handleVoteResponse(raft: RaftState, response: Message): void {
  const { logger, tracker } = raft
  const self = describeId(raft.id)
  logger.info(
    `${self} received ${response.type}${response.reject ? ' rejection' : ''} ` +
      `from ${describeId(response.from)} at term ${raft.term}`,
  )
  learnCommit(raft, response)
  if (hasUnappliedConfChange(raft)) {
    raft.config.markCovered('a candidate waits for a change of members in its log')
    // The current voters may be others. This node campaigns again after applying the change.
    becomeFollower(raft, raft.term, NO_NODE)
    return
  }
  tracker.recordVote(response.from, !response.reject)
  const isPreVote = raft.role === 'StatePreCandidate'
  raft.config.onEvent({ kind: 'vote-received', voter: response.from, isGranted: !response.reject, isPreVote })
  const { granted, rejected, result } = tracker.tallyVotes()
  logger.info(`${self} has received ${granted} ${response.type} votes and ${rejected} vote rejections`)
  if (result === 'VoteLost') {
    // A pre-vote response has a term that this node has not entered, so keep the current term.
    becomeFollower(raft, raft.term, NO_NODE)
    raft.config.onEvent({ kind: 'election-lost', isPreVote })
  } else if (result === 'VoteWon') {
    if (isPreVote) campaign(raft, 'election')
    else {
      becomeLeader(raft)
      broadcastAppend(raft)
    }
  }
}

/**
 * Learns from a voter that an entry of this log is committed. Voters report that to a candidate whose log has a
 * membership change of unknown state. Such a candidate may be asking the old voters, while those who know the change
 * is committed are no longer members, or have a shorter log and cannot win. Without this, there could be no leader.
 */
function learnCommit(raft: RaftState, { commit, logTerm }: Message): void {
  const { log } = raft
  if (commit > log.committedIndex && commit <= log.lastIndex() && log.term(commit) === logTerm) {
    raft.config.markCovered('a candidate learns from a voter that an entry is committed')
    log.commitTo(commit)
  }
}

function becomeLeader(raft: RaftState): void {
  enterLeaderRole(raft)
  const own = raft.tracker.get(raft.id)
  own?.becomeReplicate()
  if (own !== undefined) own.recentActive = true
  // The inherited entries may include a membership change. Instead of searching for it, wait until all are applied.
  raft.pendingConfIndex = raft.log.lastIndex()
  // A leader learns how far earlier leaders committed only by committing an entry of its own term.
  const refusal = appendToOwnLog(raft, [{ term: 0, index: 0, type: 'EntryNormal', data: NO_BYTES }])
  if (refusal !== undefined) violated(raft.logger, `empty entry was dropped: ${refusal.message}`)
  raft.logger.info(`${describeId(raft.id)} became leader at term ${raft.term}`)
  raft.config.onEvent({ kind: 'elected' })
}

function isTransfer(request: Message): boolean {
  return (
    request.context.length === TRANSFER_MARK.length &&
    request.context.every((byte, position) => byte === TRANSFER_MARK[position])
  )
}

/**
 * Whether to ignore a vote request, without responding or entering its term, because this voter heard from a leader
 * within the last election timeout. This stops removed or disconnected members from deposing a healthy leader, and
 * leases depend on it.
 */
export function ignoresCandidate(raft: RaftState, request: Message): boolean {
  if (isTransfer(request)) return false
  const { electionTicks, checkQuorum } = raft.config
  const hearsLeader = request.term > raft.term && raft.leader !== NO_NODE && raft.electionElapsed < electionTicks
  const ticksLeft =
    checkQuorum && hearsLeader
      ? electionTicks - raft.electionElapsed
      : owesLease(raft)
        ? electionTicks - (raft.tickCount - raft.lastLeaderTick)
        : 0
  if (ticksLeft === 0) return false
  raft.config.markCovered('a voter keeps its promise to the leader, and ignores a candidate')
  raft.logger.info(
    `${describeVoter(raft, raft.log.lastEntryId())} ignored ${describeRequest(request)} ` +
      `at term ${raft.term}: lease is not expired (remaining ticks: ${ticksLeft})`,
  )
  reportRefusal(raft, request, 'has-leader')
  return true
}

/** Responds to a vote request of the current term, or a pre-vote for a later one. */
export function handleVoteRequest(raft: RaftState, request: Message): void {
  const own = raft.log.lastEntryId()
  const mayVote =
    raft.vote === request.from ||
    (raft.vote === NO_NODE && raft.leader === NO_NODE) ||
    (request.type === 'MsgPreVote' && request.term > raft.term)
  const granted = mayVote && raft.log.isUpToDate({ term: request.logTerm, index: request.index })
  // Learners vote, too: the candidate may already know that they were promoted. Otherwise a group that has just
  // promoted them might not be able to elect a leader.
  const verb = granted ? 'cast' : 'rejected'
  raft.logger.info(
    `${describeVoter(raft, own)} ${verb} ${describeRequest(request, granted ? 'for' : 'from')} at term ${raft.term}`,
  )
  const response = draftMessage(responseType(request.type), request.from)
  // A granted pre-vote has the candidate's next term; with the current one, the candidate would ignore it as outdated.
  response.term = granted ? request.term : raft.term
  response.reject = !granted
  if (request.commit > 0 && request.commit < raft.log.committedIndex) {
    response.commit = raft.log.committedIndex
    response.logTerm = raft.log.term(raft.log.committedIndex) ?? 0
  }
  send(raft, response)
  if (granted && request.type === 'MsgVote') {
    raft.electionElapsed = 0
    raft.vote = request.from
  }
  const { from: candidate, term } = request
  if (granted) {
    raft.config.onEvent({ kind: 'vote-granted', candidate, term, isPreVote: request.type === 'MsgPreVote' })
  } else if (mayVote) reportRefusal(raft, request, 'log-behind')
  else reportRefusal(raft, request, raft.vote === NO_NODE ? 'has-leader' : 'already-voted')
}

function reportRefusal(raft: RaftState, { type, from: candidate, term }: Message, reason: VoteRefusal): void {
  raft.config.onEvent({ kind: 'vote-refused', candidate, term, isPreVote: type === 'MsgPreVote', reason })
}

/** Rejects a pre-vote of an earlier term. The response has the current term, so that the sender can catch up. */
export function rejectOutdatedPreVote(raft: RaftState, request: Message): void {
  raft.logger.info(
    `${describeVoter(raft, raft.log.lastEntryId())} rejected ${describeRequest(request)} at term ${raft.term}`,
  )
  const response = draftMessage('MsgPreVoteResp', request.from)
  response.term = raft.term
  response.reject = true
  send(raft, response)
  reportRefusal(raft, request, 'old-term')
}

function hasUnappliedConfChange(raft: RaftState): boolean {
  return hasConfChangeBehind(raft, raft.log.appliedIndex, raft.log.committedIndex)
}

function hasConfChangeBehind({ log, config }: RaftState, from: number, to: number): boolean {
  if (from >= to) return false
  return log.scan(from + 1, to + 1, config.maxApplyingBytes, (entry) => entry.type !== 'EntryNormal')
}

function responseType(request: MessageType): MessageType {
  return request === 'MsgPreVote' ? 'MsgPreVoteResp' : 'MsgVoteResp'
}

function describeVoter(raft: RaftState, own: EntryId): string {
  return `${describeId(raft.id)} [logterm: ${own.term}, index: ${own.index}, vote: ${describeId(raft.vote)}]`
}

function describeRequest(request: Message, preposition = 'from'): string {
  return `${request.type} ${preposition} ${describeId(request.from)} [logterm: ${request.logTerm}, index: ${request.index}]`
}
