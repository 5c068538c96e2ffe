import type { EntryId } from '../core/model/entry'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'

/** Data of another transfer cannot be reused. */
export interface SnapshotTransferId {
  readonly snapshot: EntryId
  /** Several snapshots can end at the same entry. */
  readonly checksum: number
}

/** Raft treats traced entries like any other. */
export interface TracedEntryMark {
  readonly index: number
  readonly term: number
  readonly traceId: string
  readonly operation: string
  readonly key: Uint8Array | undefined
}

export interface RaftPeerMessage {
  readonly kind: 'raft'
  readonly regionId: number
  readonly message: Message
  readonly followed?: readonly TracedEntryMark[]
  /** Identifies a traced message on arrival. */
  readonly messageId?: string
}

/** The first chunk may be empty; it asks the receiver where to continue. */
export interface SnapshotChunkMessage {
  readonly kind: 'snapshot-chunk'
  readonly regionId: number
  readonly transfer: SnapshotTransferId
  readonly totalBytes: number
  readonly offset: number
  readonly bytes: Uint8Array
}

export interface SnapshotProgressMessage {
  readonly kind: 'snapshot-progress'
  readonly regionId: number
  readonly transfer: SnapshotTransferId
  /**
   * The number of bytes received, which is also the offset of the next chunk. It equals the total only when the
   * snapshot is durable.
   */
  readonly receivedBytes: number
  /** The sender should cancel the transfer. */
  readonly refused: boolean
}

export const NUMBERS_PER_BEAT = 7

/** The heartbeats of all groups that one node leads and that are awake, or the answers to them. */
export interface HeartbeatsMessage {
  readonly kind: 'heartbeats'
  readonly areAnswers: boolean
  /** The message belongs to no single region. */
  readonly regionId: 0
  /** A number that differs between runs of the sender. */
  readonly run: number
  /**
   * {@link NUMBERS_PER_BEAT} per group: region id, term, commit index (0 in answers), round, the incarnations of
   * sender and receiver, and 1 or 0 for `mayQuiesce` (in answers, `isQuiescent`). The list is flat
   * because there can be thousands of groups.
   */
  readonly beats: readonly number[]
}

/** Do not change messages after sending. */
export type PeerMessage = RaftPeerMessage | SnapshotChunkMessage | SnapshotProgressMessage | HeartbeatsMessage

/** Handles a message from a peer. It must not throw. */
export type PeerMessageHandler = (from: NodeId, message: PeerMessage) => void
