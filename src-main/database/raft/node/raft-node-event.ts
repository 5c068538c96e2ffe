import type { SandboxError } from '#base/errors/sandbox-error'
import type { Entry, EntryId } from '../core/model/entry'
import type { RaftEvent } from '../core/model/event'
import type { Membership } from '../core/model/membership'
import type { NodeId } from '../core/model/node-id'
import type { RaftStatus, Role } from '../core/model/status'
import type { SaveRequest } from '../core/model/storage'
import type { AppliedState } from './state-machine'

/** A member's role, and the leader that it knows, or 0. */
export interface RoleState {
  readonly role: Role
  readonly leader: NodeId
}

/** An event of a Raft node. Only the manager reports `opened`, `closed` and `removed`, to its own listeners. */
export type RaftNodeEvent =
  /** The node has recovered this state from its disk. This is its first event. */
  | { readonly kind: 'started'; readonly applied: AppliedState }
  /** The manager lists the node from now on. */
  | { readonly kind: 'opened' }
  /** The core has reported a vote, an election or another rare event. `status` is its state right afterwards. */
  | { readonly kind: 'raft'; readonly event: RaftEvent; readonly status: RaftStatus }
  /** The state may have changed. Each round of the loop reports this before it sends its messages and writes `save`. */
  | { readonly kind: 'changed'; readonly save?: SaveRequest | undefined }
  | ({ readonly kind: 'role-changed'; readonly term: number } & RoleState)
  /** A new leader has applied the entries of its predecessors, and accepts writes. */
  | { readonly kind: 'leader-ready'; readonly term: number }
  /** An applied entry, or a snapshot that is about to be installed, has changed the members. */
  | { readonly kind: 'membership-changed'; readonly membership: Membership }
  | { readonly kind: 'applied'; readonly entries: readonly Entry[]; readonly results: readonly unknown[] }
  | { readonly kind: 'snapshot-saved'; readonly last: EntryId }
  /** A snapshot from the leader is durable, but not installed yet. */
  | { readonly kind: 'snapshot-received'; readonly last: EntryId }
  | { readonly kind: 'snapshot-installed'; readonly last: EntryId }
  /** This error has stopped the node. */
  | { readonly kind: 'failed'; readonly error: SandboxError }
  /** The node has stopped, and the manager no longer lists it. */
  | { readonly kind: 'closed' }
  /** The log and the snapshots of the closed node are deleted. */
  | { readonly kind: 'removed' }

/** Receives the events of a node in the middle of its work. It must be cheap, and must not change the node. */
export type RaftNodeListener = (event: RaftNodeEvent) => void
