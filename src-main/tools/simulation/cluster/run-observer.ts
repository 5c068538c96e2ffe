import type { OpenNode } from '#database/cluster/node/node-platform'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { LogUpdate, RaftLogStore } from '#database/raft/log/raft-log-store'
import type { PeerMessage } from '#database/raft/transport/peer-message'
import type { Action } from './actions'

/** A listener for the events of a run. It must have no effect on the run. */
export interface RunObserver {
  /** Called each time a node opens, before it starts, and before the reads of its raw engine get their delays. */
  opened(nodeId: NodeId, node: OpenNode): void
  /** Called when a node has stopped or was killed. */
  ended(nodeId: NodeId): void
  /** Called for a node that has lost its disk, after it has ended. */
  diskLost(nodeId: NodeId): void
  /** Called when a replica appends to its log. `log` knows what is really on disk, even if a planted bug claims more. */
  appended(nodeId: NodeId, regionId: number, update: LogUpdate, log: Pick<RaftLogStore, 'savedIndex'>): void
  /** Called when a message is sent. It may still get lost. */
  sent(from: NodeId, to: NodeId, message: PeerMessage): void
  /** Called when a message reaches its receiver. */
  received(from: NodeId, to: NodeId, message: PeerMessage): void
  /**
   * Called when an action has ended.
   * @param response the response to a client's request; undefined for other actions; a SandboxError if the action had no
   * effect, or its client got no response
   */
  performed(action: Action, response: unknown): void
  /** Called after each event, once its immediate effects have happened. Can be called again for the same event. */
  settled(): void
}
