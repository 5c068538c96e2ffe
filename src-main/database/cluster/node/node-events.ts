import type { RaftEvent } from '#database/raft/core/model/event'
import type { StoredRow } from '#database/store/inspection/stored-row'
import type { AgentCommand, TracingEvent } from '#database/tracing/agent-messages'
import type { LogEvent } from '#database/tracing/events/event-log'
import type { CausedEvent, Causes } from '#database/tracing/events/event-source'
import type { EngineJobReport } from './engine-job-reporter'
import type { EntryMessage } from './inspection/raft-inspection'
import type { LeaderChange } from './leader-changes'

/** Everything that a node reports about its work; see docs/contributing/event-log.md. */
export type NodeEvent =
  | TracingEvent
  | ReplicaReport
  | RowReport
  | EngineJobReport
  | { readonly kind: 'leaders'; readonly changes: readonly LeaderChange[] }
  /** The node's thread has run again after it did nothing for at least this long. */
  | { readonly kind: 'stall'; readonly durationMs: number }
  | LogEvent

/** A message from a node to the program that follows it. */
export type NodeReport =
  | { readonly kind: 'events'; readonly key: number; readonly events: ReadonlyArray<CausedEvent<NodeEvent>> }
  /** Says whether any stage is paused on the node. This stops the other nodes' clocks, so it bypasses the log. */
  | { readonly kind: 'paused'; readonly hasPauses: boolean }

/** A message from that program to a node. */
export type NodeCommand =
  | AgentCommand
  /** Asks for an event `mark` with these causes. */
  | { readonly kind: 'mark'; readonly causes: Causes }
  /** Replaces the replicas and rows that are reported. */
  | ({ readonly kind: 'watch' } & Watched)

/** The regions whose replicas report each change, and the rows that they report, too. */
export interface Watched {
  readonly regionIds: readonly number[]
  readonly rows: readonly WatchedRow[]
}

/** A row of a region, with its store key in hex. */
export interface WatchedRow {
  readonly regionId: number
  readonly key: string
}

/** A watched row after a change, with the beginning of its value. `row` is undefined if it can no longer be read. */
export interface RowReport extends WatchedRow {
  readonly kind: 'row'
  readonly row: StoredRow | undefined
}

/** A watched replica right after a change. */
export interface ReplicaReport {
  readonly kind: 'replica'
  readonly regionId: number
  /** The Raft event, with store ids, or undefined if only the state has changed. */
  readonly event: RaftEvent | undefined
  /** The time since the replica last heard from a leader or began an election; 0 for a leader. */
  readonly silentMs: number
  readonly state: ReplicaState
  /** The last 16 entries of the replica's log, including those that it has not saved yet. */
  readonly entries: readonly EntryMessage[]
}

/** A replica's role in Raft. A `pre-candidate` runs a pre-vote, and has not entered a new term yet. */
export type ReplicaRole = 'leader' | 'candidate' | 'pre-candidate' | 'follower' | 'learner'

/** The Raft state of a replica, as users see it. */
export interface ReplicaState {
  readonly role: ReplicaRole
  readonly term: number
  /** The store id of the leader, or 0 if it is unknown. */
  readonly leaderId: number
  /** The store that the replica voted for in this term, or 0 if it has not voted. */
  readonly votedFor: number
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
  /** The stores of all members, including learners, as this replica knows them. */
  readonly memberIds?: readonly number[]
}
