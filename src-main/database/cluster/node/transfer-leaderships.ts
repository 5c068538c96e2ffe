import type { Clock } from '#base/env'
import { endsWithin } from '#base/env/ends-within'
import { nodeOfMember } from '#database/model/member-id'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { ManagedNode } from '#database/raft/node/raft-node-manager'

/**
 * Transfers the leadership of all groups, so that clients need not wait for elections.
 * @param mayLead returns whether a node may take over. By default, all may.
 */
export async function transferLeaderships(
  groups: Iterable<ManagedNode>,
  clock: Clock,
  timeoutMs: number,
  mayLead: (nodeId: NodeId) => boolean = () => true,
): Promise<void> {
  await endsWithin(clock, timeoutMs, Promise.all([...groups].map((group) => transferToBestFollower(group, mayLead))))
}

async function transferToBestFollower(group: ManagedNode, mayLead: (nodeId: NodeId) => boolean): Promise<void> {
  const { raftState, stableFollowers } = group.status()
  if (raftState !== 'STATE_LEADER') return
  const voters = new Set(group.membership.voters.filter((id) => mayLead(nodeOfMember(id))))
  const candidates = [...stableFollowers].filter(([nodeId, { valid }]) => valid && voters.has(nodeId))
  candidates.sort(([, left], [, right]) => right.nextIndex - left.nextIndex)
  const target = candidates[0]?.[0]
  if (target !== undefined) await group.transferLeadership(target)
}
