import type { EntryId } from '../core/model/entry'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'

/** The identity of a snapshot file in transit. A receiver resumes only from data with the same id. */
export interface SnapshotTransferId {
  readonly snapshot: EntryId
  /** The checksum of the file's header, which is needed because several snapshots can end at the same entry. */
  readonly checksum: number
}

/** Marks an entry as part of a trace for a message's receiver. Raft treats the entry like any other. */
export interface TracedEntryMark {
  readonly index: number
  readonly term: number
  readonly traceId: string
  readonly operation: string
  readonly key: Uint8Array | undefined
}

/** A message of the Raft core, addressed to the group of one region. */
export interface RaftPeerMessage {
  readonly kind: 'raft'
  readonly regionId: number
  readonly message: Message
  /** The marks of the traced entries that the message is about. */
  readonly traceMarks?: readonly TracedEntryMark[]
  /** The id that links the sending of a traced message to its arrival. */
  readonly messageId?: string
}

/** A piece of a snapshot file. An empty one asks the receiver where to continue. */
export interface SnapshotChunkMessage {
  readonly kind: 'snapshot-chunk'
  readonly regionId: number
  readonly transfer: SnapshotTransferId
  readonly totalBytes: number
  readonly offset: number
  readonly bytes: Uint8Array
}

/** A receiver's reply to a {@link SnapshotChunkMessage}. */
export interface SnapshotProgressMessage {
  readonly kind: 'snapshot-progress'
  readonly regionId: number
  readonly transfer: SnapshotTransferId
  /** The offset of the next chunk. It equals the total only when the snapshot is durable. */
  readonly receivedBytes: number
  /** Whether the receiver cannot accept the snapshot now, so that the sender should cancel the transfer. */
  readonly refused: boolean
}

/** The count of numbers that each group takes in {@link HeartbeatsMessage.beats}. */
export const NUMBERS_PER_BEAT = 7

/** The coalesced heartbeats of all awake groups that one node leads, or the replies to them. */
export interface HeartbeatsMessage {
  readonly kind: 'heartbeats'
  /** Whether the message carries the replies to heartbeats. */
  readonly areReplies: boolean
  /** Always 0, because the message belongs to no single region. */
  readonly regionId: 0
  /** A number that changes whenever the sending node restarts. */
  readonly run: number
  /**
   * The heartbeats, as {@link NUMBERS_PER_BEAT} numbers per group: region id, term, commit index (0 in replies), round,
   * the incarnations of sender and receiver, and 1 or 0 for `mayQuiesce` (in replies, `isQuiescent`). The list is flat
   * because there can be thousands of groups.
   */
  readonly beats: readonly number[]
}

/** Any message between two nodes. It must not be changed after it is sent. */
export type PeerMessage = (RaftPeerMessage | SnapshotChunkMessage | SnapshotProgressMessage | HeartbeatsMessage) & {
  /** The events that happened before this message; see causal-transport.ts. */
  readonly causes?: readonly number[]
}

/** Handles a message from a peer. It must not throw. */
export type PeerMessageHandler = (from: NodeId, message: PeerMessage) => void
