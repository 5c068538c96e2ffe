import { SandboxError } from '#base/errors/sandbox-error'
import { isOtherClusterError } from '#database/rpc/cluster-identity'
import { addressOfPeer } from '#database/rpc/messages/peer-name'
import type { Plain } from '#database/rpc/messages/plain'
import { RaftNodeState, type BRaftStatus } from '#proto/dingodb/common_pb'

/** The way in which a node is unreachable: its machine has `refused` the connection, the call ended in a `timeout`, or another cluster has its address. */
export type UnreachableReason = 'refused' | 'timeout' | 'other-cluster'

/** Classifies the error of a call to an unreachable node. Returns undefined for any other error. */
export function unreachableReasonOf(thrown: unknown): UnreachableReason | undefined {
  const { code, details } = SandboxError.from(thrown)
  if (code === 'RPC_DEADLINE_EXCEEDED') return 'timeout'
  if (isOtherClusterError(thrown)) return 'other-cluster'
  return code === 'RPC_UNAVAILABLE' && details['failure'] === 'refused' ? 'refused' : undefined
}

/**
 * Whether the coordinators that do not respond are down, and not only out of this machine's reach. Their leader knows
 * them only by their Raft addresses, so this compares counts.
 * @param statuses the Raft statuses of the coordinators that respond
 */
export function areAllDown(
  statuses: ReadonlyArray<BRaftStatus | Plain<BRaftStatus> | undefined>,
  silentCount: number,
): boolean {
  const leader = statuses.find((status) => status?.raftState === RaftNodeState.STATE_LEADER)
  return leader !== undefined && failingFollowers(leader).length >= silentCount
}

/** Returns the Raft addresses of the followers that a leader does not reach. */
export function failingFollowers({
  stableFollowers,
  unstableFollowers,
}: BRaftStatus | Plain<BRaftStatus>): readonly string[] {
  const followers = Object.entries({ ...stableFollowers, ...unstableFollowers })
  return followers.flatMap(([peer, { valid, consecutiveErrorTimes }]) =>
    !valid || consecutiveErrorTimes > 0 ? addressOfPeer(peer) : [],
  )
}

/** The number of nodes that can be called at once, a little below the connection limit. */
const NODES_PER_ROUND = 100
const MAX_ROUNDS = 5

/** Scales a timeout by up to five for calling many nodes at once, because such calls wait for connections. */
export const fanOutTimeoutMs = (timeoutMs: number, nodeCount: number): number =>
  timeoutMs * Math.min(MAX_ROUNDS, Math.max(1, Math.ceil(nodeCount / NODES_PER_ROUND)))
