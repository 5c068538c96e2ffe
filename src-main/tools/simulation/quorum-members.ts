import type { ConfState } from '../../database/raft/core/model/conf-state'
import type { NodeId } from '../../database/raft/core/model/node-id'

/** Whether the nodes for which `holds` is true are a quorum. In a joint membership, both halves need a majority. */
export function isQuorum(confState: ConfState, holds: (id: NodeId) => boolean): boolean {
  return hasMajority(confState.voters, holds) && hasMajority(confState.votersOutgoing, holds)
}

/** The outgoing half is empty outside joint memberships. */
function hasMajority(voters: readonly NodeId[], holds: (id: NodeId) => boolean): boolean {
  let count = 0
  for (const id of voters) if (holds(id)) count += 1
  return voters.length === 0 || count > voters.length / 2
}
