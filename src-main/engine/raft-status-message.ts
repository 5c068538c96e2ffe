import type { MessageInitShape } from '@bufbuild/protobuf'
import { incarnationOf, nodeOfMember } from '../shared/member-id'
import type { RaftNodeStatus, RaftPeerStatus } from '../raft/node/raft-node-status'
import type { BRaftStatusSchema, RaftPeerStatusSchema } from '../rpc/generated/dingodb/common_pb'
import { RaftNodeState } from '../rpc/generated/dingodb/common_pb'

type RaftLocationOf = (nodeId: number) => { readonly host: string; readonly port: number } | undefined

/** The id that means "no peer" in braft's notation. */
const noPeer = '0.0.0.0:0:0'

/** Host, Raft port and incarnation, as in braft. */
function raftPeerName(memberId: number, locationOf: RaftLocationOf): string {
  const location = memberId === 0 ? undefined : locationOf(nodeOfMember(memberId))
  return location === undefined
    ? noPeer
    : `${location.host}:${String(location.port)}:${String(incarnationOf(memberId))}`
}

/** Converts a replica's status to protobuf. Followers with an unknown address appear under their id. */
export function raftStatusMessage(
  status: RaftNodeStatus,
  locationOf: RaftLocationOf,
): MessageInitShape<typeof BRaftStatusSchema> {
  return {
    raftState: RaftNodeState[status.raftState],
    peerId: raftPeerName(status.peerId, locationOf),
    leaderPeerId: raftPeerName(status.leaderPeerId, locationOf),
    readonly: status.readonly,
    term: BigInt(status.term),
    committedIndex: BigInt(status.committedIndex),
    knownAppliedIndex: BigInt(status.knownAppliedIndex),
    pendingIndex: BigInt(status.pendingIndex),
    pendingQueueSize: BigInt(status.pendingQueueSize),
    applyingIndex: BigInt(status.applyingIndex),
    firstIndex: BigInt(status.firstIndex),
    lastIndex: BigInt(status.lastIndex),
    diskIndex: BigInt(status.diskIndex),
    stableFollowers: followers(status.stableFollowers, locationOf),
    unstableFollowers: followers(status.unstableFollowers, locationOf),
  }
}

type PeerStatusMessage = MessageInitShape<typeof RaftPeerStatusSchema>

function followers(
  statuses: ReadonlyMap<number, RaftPeerStatus>,
  locationOf: RaftLocationOf,
): Record<string, PeerStatusMessage> {
  const messages: Record<string, PeerStatusMessage> = {}
  for (const [nodeId, status] of statuses) {
    // Followers with unknown addresses need distinct names.
    const name = locationOf(nodeOfMember(nodeId)) === undefined ? String(nodeId) : raftPeerName(nodeId, locationOf)
    messages[name] = {
      valid: status.valid,
      installingSnapshot: status.installingSnapshot,
      nextIndex: BigInt(status.nextIndex),
      lastRpcSendTimestamp: BigInt(Math.floor(status.lastRpcSendTimestamp)),
      flyingAppendEntriesSize: BigInt(status.flyingAppendEntriesSize),
      readonlyIndex: BigInt(status.readonlyIndex),
      consecutiveErrorTimes: status.consecutiveErrorTimes,
    }
  }
  return messages
}
