// Who belongs to a group, and what counts as a majority (§6, thesis 4).
//
// Members learn of a change at different times, so the majorities before and after it must overlap. They do if one
// voter comes or goes (thesis 4.1). Larger changes pass through joint consensus, in which a decision needs a majority
// of the old voters and a majority of the new ones (§6).
//
// In the paper, a membership counts as soon as it is in the log. Here it counts when it is applied. Two rules ensure
// that a leader and a candidate who could win are still at most one change apart:
// - A leader appends a change only after it has applied all earlier ones: `Leader.proposeMembershipChange`.
// - A member campaigns only after it has applied all changes that it knows to be committed: `ServerState.prepareCampaign`.

import type { NodeId } from './node-id'

/** The members of a group, which the paper calls its configuration. Each list is in ascending order. */
export interface Membership {
  /** The members that elect leaders and commit entries. During joint consensus, these are the new voters. */
  readonly voters: readonly NodeId[]
  /** The voters from before the change. The list is empty except during joint consensus. */
  readonly oldVoters: readonly NodeId[]
  /** The members that get the log but are not among `voters` (thesis 4.2.1). */
  readonly learners: readonly NodeId[]
}

/** The empty membership, which a joining node has until it gets a snapshot. */
export const NO_MEMBERS: Membership = { voters: [], oldVoters: [], learners: [] }

/** Returns whether the group is in joint consensus. */
export function isJoint({ oldVoters }: Membership): boolean {
  return oldVoters.length > 0
}

/** Returns whether a member counts towards a majority, as an old or a new voter. */
export function hasVote({ voters, oldVoters }: Membership, id: NodeId): boolean {
  return voters.includes(id) || oldVoters.includes(id)
}

/** Returns whether a node is a voter or a learner. */
export function isInGroup(membership: Membership, id: NodeId): boolean {
  return hasVote(membership, id) || membership.learners.includes(id)
}

/** Returns each voter and learner once, in ascending order. */
export function allMembers({ voters, oldVoters, learners }: Membership): NodeId[] {
  return [...new Set([...voters, ...oldVoters, ...learners])].sort((one, other) => one - other)
}

/** Returns how many of `voterCount` voters are a majority. */
export function quorumSize(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1
}

/** Returns whether something is true of a majority. In joint consensus, it must be true of both majorities (§6). */
export function isMajority(membership: Membership, isTrueOf: (voter: NodeId) => boolean): boolean {
  if (isJoint(membership) && !isMajorityOf(membership.oldVoters, isTrueOf)) return false
  return isMajorityOf(membership.voters, isTrueOf)
}

function isMajorityOf(voters: readonly NodeId[], isTrueOf: (voter: NodeId) => boolean): boolean {
  let count = 0
  for (const voter of voters) if (isTrueOf(voter)) count += 1
  return count >= quorumSize(voters.length)
}

/** Returns the highest N for which a majority has `valueOf(voter) >= N`, or 0. Values must not be negative. */
export function reachedByMajority(membership: Membership, valueOf: (voter: NodeId) => number): number {
  let highest = 0
  for (const id of [...membership.voters, ...membership.oldVoters]) {
    const n = valueOf(id)
    if (n > highest && isMajority(membership, (voter) => valueOf(voter) >= n)) highest = n
  }
  return highest
}
