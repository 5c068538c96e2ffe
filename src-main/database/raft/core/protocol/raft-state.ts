import type { ResolvedConfig } from '../config'
import { RaftLog } from '../log/raft-log'
import type { RaftLogger } from '../errors'
import type { HardState } from '../log/storage'
import type { Message, MessageDraft, MessageType } from '../model/message'
import type { NodeId } from '../model/node-id'
import { NO_NODE } from '../model/node-id'
import type { Role, ReadState } from '../ready'
import { ProgressTracker } from '../tracker/progress-tracker'
import { ReadQueue } from './read-queue'
import { describeId } from '../describe'
import { violated } from '../errors'
import { draftMessage } from '../model/message'

/** The whole state of one node. The modules in this folder are functions on it. */
export interface RaftState {
  readonly id: NodeId
  readonly config: ResolvedConfig
  readonly logger: RaftLogger
  readonly log: RaftLog
  readonly tracker: ProgressTracker

  /** Changed only by the transitions below. */
  role: Role
  term: number
  /** The candidate that this node voted for in its term. Changed by the transitions below and when a vote is granted. */
  vote: NodeId
  leader: NodeId
  /** Whether this node is a member without a vote. Changed by membership-change. */
  isLearner: boolean

  /** Ticks since the start, from 1, so that 0 can mean never. Voters count their promises in it. */
  tickCount: number
  /** Leader: its lease clock, from 1, in ticks or in ms set by the driver. Changed by tick and lease. */
  leaseTime: number
  /** Ticks since the last quorum check (leader), or since the last campaign or message from the leader. */
  electionElapsed: number
  heartbeatElapsed: number
  /** Leader: heartbeats since the last request. */
  idleHeartbeats: number
  /** Changed only by sleep.ts and by a change of role. */
  isAsleep: boolean
  /** Ticks after which this node campaigns; random, new with every change of role. */
  randomizedElectionTimeout: number
  /** The tick of the last message from any leader; 0 if none. Lease promises count from it. */
  lastLeaderTick: number

  /** Leader: the target of a leadership transfer, 0 if none. */
  leadTransferee: NodeId
  /** Leader: whether it told another node to campaign in this term, so that it can hold no lease. */
  leaseForfeited: boolean
  /** The last entry included in the current configuration. Changed by membership-change. */
  configurationIndex: number
  /** Leader: the next membership change may be proposed when this index is applied. */
  pendingConfIndex: number
  /** Leader: payload bytes appended in this term and not applied yet; never overestimated. */
  uncommittedBytes: number

  /** Leader: reads that wait for a quorum. */
  readonly readQueue: ReadQueue
  /** Leader: reads that wait for the first commit of the term. */
  pendingReads: Message[]
  /** Reads that may be served, for the next Ready. */
  readStates: ReadState[]

  /** Messages to send at once, never to this node itself. */
  messages: Message[]
  /**
   * Messages that promise something, including this node's own votes and acknowledgements. They may be sent only after
   * the current log, term and vote are durable. So every promise survives a crash.
   */
  messagesAfterAppend: Message[]
}

/** Creates the state of a new node; startRaft() restores the rest from storage. */
export function newRaftState(config: ResolvedConfig): RaftState {
  return {
    id: config.id,
    config,
    logger: config.logger,
    log: new RaftLog(config.storage, config.logger, config.maxApplyingBytes, (from, to) => {
      config.onEvent({ kind: 'entries-replaced', from, to })
    }),
    tracker: new ProgressTracker(),
    role: 'StateFollower',
    term: 0,
    vote: NO_NODE,
    leader: NO_NODE,
    isLearner: false,
    tickCount: 1,
    leaseTime: 1,
    electionElapsed: 0,
    heartbeatElapsed: 0,
    idleHeartbeats: 0,
    isAsleep: false,
    randomizedElectionTimeout: 0,
    lastLeaderTick: 0,
    leadTransferee: NO_NODE,
    leaseForfeited: false,
    configurationIndex: 0,
    pendingConfIndex: 0,
    uncommittedBytes: 0,
    readQueue: new ReadQueue(),
    pendingReads: [],
    readStates: [],
    messages: [],
    messagesAfterAppend: [],
  }
}

export function hardStateOf(raft: RaftState): HardState {
  return { term: raft.term, vote: raft.vote, commit: raft.log.committedIndex }
}

/** Whether this node may become leader: it must be a voter and not wait for a snapshot to be stored. */
export function isPromotable(raft: RaftState): boolean {
  const own = raft.tracker.get(raft.id)
  return own !== undefined && !own.isLearner && raft.log.unstable.snapshot === undefined
}

/**
 * Whether an entry of the current term is committed. Before that, a leader does not know everything that is committed.
 */
export function hasCommittedInTerm(raft: RaftState): boolean {
  return raft.log.term(raft.log.committedIndex) === raft.term
}

/** Becomes a follower in a term; `leader` is 0 if unknown. */
export function becomeFollower(raft: RaftState, term: number, leader: NodeId): void {
  const hasLed = raft.role === 'StateLeader'
  const isNewTerm = term !== raft.term
  reset(raft, term)
  raft.leader = leader
  raft.role = 'StateFollower'
  raft.logger.info(`${describeId(raft.id)} became follower at term ${raft.term}`)
  if (!hasLed) return
  const reason = isNewTerm ? 'newer-term' : isPromotable(raft) ? 'no-quorum' : 'removed'
  raft.config.onEvent({ kind: 'stepped-down', reason })
}

export function becomeCandidate(raft: RaftState): void {
  if (raft.role === 'StateLeader') violated(raft.logger, 'invalid transition [leader -> candidate]')
  reset(raft, raft.term + 1)
  raft.vote = raft.id
  raft.role = 'StateCandidate'
  raft.logger.info(`${describeId(raft.id)} became candidate at term ${raft.term}`)
}

/** Becomes a pre-candidate. Keeps term and vote, so that a node that cannot win has no effect on others. */
export function becomePreCandidate(raft: RaftState): void {
  if (raft.role === 'StateLeader') violated(raft.logger, 'invalid transition [leader -> pre-candidate]')
  raft.tracker.resetVotes()
  raft.leader = NO_NODE
  raft.role = 'StatePreCandidate'
  raft.logger.info(`${describeId(raft.id)} became pre-candidate at term ${raft.term}`)
}

/** Becomes the leader of its term. The leader's first entry is in election.ts. */
export function enterLeaderRole(raft: RaftState): void {
  if (raft.role === 'StateFollower') violated(raft.logger, 'invalid transition [follower -> leader]')
  reset(raft, raft.term)
  raft.leader = raft.id
  raft.role = 'StateLeader'
}

export function abortLeaderTransfer(raft: RaftState): void {
  raft.leadTransferee = NO_NODE
}

function reset(raft: RaftState, term: number): void {
  if (raft.term !== term) {
    raft.term = term
    raft.vote = NO_NODE
  }
  raft.leader = NO_NODE

  raft.electionElapsed = 0
  raft.heartbeatElapsed = 0
  raft.idleHeartbeats = 0
  raft.isAsleep = false
  const { electionTicks, random } = raft.config
  raft.randomizedElectionTimeout = random.integer(electionTicks, 2 * electionTicks - 1)

  abortLeaderTransfer(raft)
  raft.leaseForfeited = false
  raft.pendingConfIndex = 0
  raft.uncommittedBytes = 0
  raft.readQueue.clear()
  raft.pendingReads = []

  raft.tracker.resetVotes()
  const lastIndex = raft.log.lastIndex()
  for (const [id, progress] of raft.tracker.progress) {
    progress.reset(id === raft.id ? lastIndex : 0, lastIndex + 1)
  }
}

/**
 * Queues a message. Messages that promise something wait until the promise is durable; others can be sent at once.
 *
 * Rejections wait, too: they may depend on a vote or entries that are not durable yet, and sending them early has not
 * been proven safe.
 */
export function send(raft: RaftState, message: MessageDraft): void {
  if (message.from === NO_NODE) message.from = raft.id
  switch (message.type) {
    case 'MsgVote':
    case 'MsgVoteResp':
    case 'MsgPreVote':
    case 'MsgPreVoteResp':
      // Election messages can have a term other than the sender's.
      if (message.term === 0) violated(raft.logger, `term should be set when sending ${message.type}`)
      break
    case 'MsgProp':
    case 'MsgReadIndex':
      // Forwarded requests are for the leader of any term.
      assertNoTerm(raft, message)
      break
    default:
      assertNoTerm(raft, message)
      message.term = raft.term
  }
  if (waitsForStorage(message.type)) {
    raft.messagesAfterAppend.push(message)
    return
  }
  if (message.to === raft.id) {
    violated(raft.logger, `message should not be self-addressed when sending ${message.type}`)
  }
  raft.messages.push(message)
}

export function sendPlain(raft: RaftState, type: MessageType, to: NodeId): void {
  send(raft, draftMessage(type, to))
}

function waitsForStorage(type: MessageType): boolean {
  return type === 'MsgAppResp' || type === 'MsgVoteResp' || type === 'MsgPreVoteResp'
}

function assertNoTerm(raft: RaftState, message: MessageDraft): void {
  if (message.term !== 0) {
    violated(raft.logger, `term should not be set when sending ${message.type} (was ${message.term})`)
  }
}
