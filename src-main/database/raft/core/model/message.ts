import type { Entry } from './entry'
import { NO_BYTES, NO_ENTRIES } from './entry'
import type { NodeId } from './node-id'
import { NO_NODE } from './node-id'
import type { Snapshot } from './snapshot'

/** Every type of message. The names are those of the transcripts. */
export const messageTypes = [
  'MsgHup',
  'MsgBeat',
  'MsgProp',
  'MsgApp',
  'MsgAppResp',
  'MsgVote',
  'MsgVoteResp',
  'MsgSnap',
  'MsgHeartbeat',
  'MsgHeartbeatResp',
  'MsgUnreachable',
  'MsgSnapStatus',
  'MsgCheckQuorum',
  'MsgTransferLeader',
  'MsgTimeoutNow',
  'MsgReadIndex',
  'MsgReadIndexResp',
  'MsgPreVote',
  'MsgPreVoteResp',
  'MsgStorageAppend',
  'MsgStorageAppendResp',
  'MsgStorageApply',
  'MsgStorageApplyResp',
  'MsgForgetLeader',
] as const
export type MessageType = (typeof messageTypes)[number]

const knownTypes: ReadonlySet<string> = new Set(messageTypes)

const localTypes: ReadonlySet<MessageType> = new Set<MessageType>([
  'MsgHup',
  'MsgBeat',
  'MsgUnreachable',
  'MsgSnapStatus',
  'MsgCheckQuorum',
  'MsgForgetLeader',
  'MsgStorageAppend',
  'MsgStorageAppendResp',
  'MsgStorageApply',
  'MsgStorageApplyResp',
])

const responseTypes: ReadonlySet<MessageType> = new Set<MessageType>([
  'MsgAppResp',
  'MsgVoteResp',
  'MsgHeartbeatResp',
  'MsgReadIndexResp',
  'MsgPreVoteResp',
  'MsgStorageAppendResp',
  'MsgStorageApplyResp',
])

export function isMessageType(type: string): type is MessageType {
  return knownTypes.has(type)
}

/** Whether messages of the type never cross the network. */
export function isLocalMessage(type: MessageType): boolean {
  return localTypes.has(type)
}

/** Whether messages of the type answer a request, so that only members may send them. */
export function isResponseMessage(type: MessageType): boolean {
  return responseTypes.has(type)
}

/**
 * A message between members, or between a node and its storage threads. All types have the same fields, which keeps
 * handling fast; unused fields are zero or empty. Immutable once sent: a simulation may queue or duplicate the same
 * object.
 */
export interface Message {
  readonly type: MessageType
  readonly to: NodeId
  readonly from: NodeId
  /** The sender's term; 0 in proposals, reads and storage messages. MsgPreVote: the planned term. */
  readonly term: number
  /** The term at `index`. Rejected appends: at `rejectHint`. Votes with a commit index: there. */
  readonly logTerm: number
  /** MsgApp: the entry before the first. Responses: the entry acknowledged or rejected. Votes: the last entry. */
  readonly index: number
  readonly entries: readonly Entry[]
  /**
   * The sender's commit index, limited to what the receiver may commit. Votes: a candidate sends its own if its log
   * has a later membership change, and the voter responds with its own if that is higher.
   */
  readonly commit: number
  /** MsgStorageAppend only: the vote to store. */
  readonly vote: NodeId
  readonly snapshot: Snapshot | null
  readonly reject: boolean
  /** Rejected MsgAppResp: the highest index at which the logs may still agree. */
  readonly rejectHint: number
  /** MsgReadIndex(Resp): the read's token. MsgHeartbeat: the newest waiting one. MsgVote: marks a transfer. */
  readonly context: Uint8Array
  /** MsgHeartbeat: the leader's lease clock, 0 for none. MsgHeartbeatResp returns it: the lease starts then. */
  readonly leaseTime: number
  /** MsgStorageAppend and MsgStorageApply: messages to deliver, in order, when the work is done. */
  readonly responses: readonly Message[]
}

export type MessageDraft = { -readonly [Field in keyof Message]: Message[Field] }

const NO_MESSAGES: readonly Message[] = Object.freeze([])

/** An empty message of a type; the sender fills in what the type uses. */
export function draftMessage(type: MessageType, to: NodeId): MessageDraft {
  return {
    type,
    to,
    from: NO_NODE,
    term: 0,
    logTerm: 0,
    index: 0,
    entries: NO_ENTRIES,
    commit: 0,
    vote: NO_NODE,
    snapshot: null,
    reject: false,
    rejectHint: 0,
    context: NO_BYTES,
    leaseTime: 0,
    responses: NO_MESSAGES,
  }
}
