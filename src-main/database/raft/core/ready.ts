import type { NodeId } from './model/node-id'
import type { Entry } from './model/entry'
import type { HardState } from './log/storage'
import type { Message } from './model/message'
import type { Snapshot } from './model/snapshot'

export type Role = 'StateFollower' | 'StatePreCandidate' | 'StateCandidate' | 'StateLeader'

/** State of a node that is not stored. */
export interface SoftState {
  /** The leader as far as this node knows, 0 if unknown. */
  readonly leader: NodeId
  readonly role: Role
}

/** A read that may be served when everything up to the index is applied. */
export interface ReadState {
  readonly index: number
  readonly context: Uint8Array
}

/**
 * The work for a node's driver. With synchronous storage: first store hard state, entries and snapshot, durably if
 * `mustSync`; then send the messages; then apply the committed entries; then call advance(). With asynchronous
 * storage, messages to the storage threads describe that work, the other fields are informative, and there is no
 * advance(). Immutable, and remains valid after the next Ready.
 */
export interface Ready {
  /** The new leader and role, if one of them has changed. */
  readonly softState: SoftState | undefined
  /** Set if term, vote or commit index changed. */
  readonly hardState: HardState | undefined
  readonly readStates: readonly ReadState[]
  /** Entries to store, replacing stored ones from the same index on. */
  readonly entries: readonly Entry[]
  /** A snapshot to store and apply, replacing everything before it. Never together with committed entries. */
  readonly snapshot: Snapshot | undefined
  /** Entries to apply, in order. With synchronous storage they may be among `entries`: store first. */
  readonly committedEntries: readonly Entry[]
  /** Messages to send. With synchronous storage, only after the writes of this Ready are durable. */
  readonly messages: readonly Message[]
  /** Whether the writes must be durable. Not necessary if only the commit index changed. */
  readonly mustSync: boolean
}
