import type { RaftEvent } from '#database/raft/core/model/event'
import { decodeMessage } from '#database/rpc/messages/decode-message'
import { WatchReplicaResponseSchema, type ReplicaMoment as MomentMessage } from '#proto/sandbox/inspection_pb'
import type { TableNames } from '../keys/key-view'
import { summarizeLogEntry, type LogEntrySummary } from './log-entry'

/** An event in the Raft group of a region. The node ids in it are store ids. */
export type ReplicaEvent = RaftEvent

/** A replica's role in Raft. A `pre-candidate` runs a pre-vote, and has not entered a new term yet. */
export type ReplicaRole = 'leader' | 'candidate' | 'pre-candidate' | 'follower' | 'learner'

/** The state of a watched region's replica right after a change. */
export interface ReplicaMoment {
  readonly regionId: number
  readonly storeId: number
  /** The wall time of the change. */
  readonly atMs: number
  /** The Raft event, or undefined if only the state has changed. */
  readonly event: ReplicaEvent | undefined
  readonly role: ReplicaRole
  readonly term: number
  /** The store id of the leader, or 0 if it is unknown. */
  readonly leaderId: number
  /** The store that the replica voted for in this term, or 0 if it has not voted. */
  readonly votedFor: number
  /** The time since the replica last heard from a leader or began an election; 0 for a leader. */
  readonly silentMs: number
  /** The votes that a candidate has received, in the order of arrival, including its own. */
  readonly votes: ReadonlyArray<{ readonly storeId: number; readonly granted: boolean }>
  readonly firstIndex: number
  readonly lastIndex: number
  /** The index of the last entry that is on the replica's disk. */
  readonly savedIndex: number
  readonly committedIndex: number
  readonly appliedIndex: number
  /** The last entry that each follower has confirmed; empty unless this replica leads. */
  readonly followers: ReadonlyArray<{ readonly storeId: number; readonly savedIndex: number }>
  /** The number of heartbeats received since the replica was opened. The Lab does not record them. */
  readonly heartbeats?: number
  /** Whether the replica's group is idle, so that it expects no heartbeats. */
  readonly isQuiescent?: boolean
  /** The stores that have a vote, as this replica knows them. */
  readonly voterIds?: readonly number[]
  /** The last 16 entries of the replica's log. */
  readonly entries: readonly LogEntrySummary[]
}

/** Decodes the replica states in an encoded WatchReplicaResponse. */
export function decodeReplicaMoments(
  bytes: Uint8Array,
  regionId: number,
  storeId: number,
  tables: TableNames,
): readonly ReplicaMoment[] {
  return decodeMessage(WatchReplicaResponseSchema, bytes).moments.flatMap((moment) =>
    toReplicaMoment(moment, regionId, storeId, tables),
  )
}

function toReplicaMoment(
  message: MomentMessage,
  regionId: number,
  storeId: number,
  tables: TableNames,
): readonly ReplicaMoment[] {
  const { atMs, event, silentMs, state, entries } = message
  if (state === undefined) return []
  const moment = {
    regionId,
    storeId,
    atMs,
    // The cast is safe because the store runs the same version of this program.
    event: event === undefined ? undefined : (JSON.parse(event) as ReplicaEvent),
    role: state.role as ReplicaRole,
    term: state.term,
    leaderId: state.leaderId,
    votedFor: state.votedFor,
    silentMs,
    votes: state.votes.map((vote) => ({ storeId: vote.storeId, granted: vote.granted })),
    firstIndex: state.firstIndex,
    lastIndex: state.lastIndex,
    savedIndex: state.savedIndex,
    committedIndex: state.committedIndex,
    appliedIndex: state.appliedIndex,
    followers: state.followers.map((follower) => ({ storeId: follower.storeId, savedIndex: follower.savedIndex })),
    heartbeats: state.heartbeats,
    isQuiescent: state.isQuiescent,
    ...(state.voterIds.length > 0 && { voterIds: state.voterIds }),
    entries: entries.map((entry) => summarizeLogEntry(entry, tables)),
  }
  return [moment]
}
