import type { NodeId } from '../core/model/node-id'
import type { PeerMessage, PeerMessageHandler } from './peer-message'

/** Messages may be lost, delayed, duplicated or reordered. Never blocks or throws for an unreachable receiver. */
export interface RaftTransport {
  readonly nodeId: NodeId
  /** A leader refuses longer commands, because they would block replication forever. */
  readonly maxCommandBytes?: number | undefined
  /** Messages of the same event-loop turn may be sent together. */
  send(to: NodeId, message: PeerMessage): void
  /** Messages that arrive earlier are dropped. */
  listen(handler: PeerMessageHandler): void
  close(): Promise<void>
}
