import type { NodeId } from './model/node-id'

/** The state of an election. `VoteLost`: it can no longer be won. */
export type VoteResult = 'VotePending' | 'VoteLost' | 'VoteWon'

export interface AckedIndexes {
  ackedIndex(voter: NodeId): number | undefined
}

/**
 * The highest index that a majority of the voters has acknowledged. Unknown indexes count as 0. Without voters it is
 * infinite, so the empty half of a joint configuration has no effect.
 *
 * For each voter's index, it counts the voters that reach it. That is quadratic, but groups are small, and it needs no
 * allocation.
 */
export function majorityCommittedIndex(voters: readonly NodeId[], acked: AckedIndexes): number {
  if (voters.length === 0) return Number.POSITIVE_INFINITY
  const quorum = quorumSize(voters.length)
  let committed = 0
  for (const candidate of voters) {
    const index = acked.ackedIndex(candidate) ?? 0
    if (index <= committed) continue
    let reached = 0
    for (const voter of voters) {
      if ((acked.ackedIndex(voter) ?? 0) >= index) reached += 1
    }
    if (reached >= quorum) committed = index
  }
  return committed
}

/** The outcome of an election, given the votes so far. Without voters, it is won. */
export function majorityVoteResult(voters: readonly NodeId[], votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  if (voters.length === 0) return 'VoteWon'
  let granted = 0
  let missing = 0
  for (const voter of voters) {
    const vote = votes.get(voter)
    if (vote === undefined) missing += 1
    else if (vote) granted += 1
  }
  const quorum = quorumSize(voters.length)
  if (granted >= quorum) return 'VoteWon'
  return granted + missing >= quorum ? 'VotePending' : 'VoteLost'
}

export function quorumSize(voters: number): number {
  return Math.floor(voters / 2) + 1
}

/** Two sets of voters that must both agree. Without a joint change the outgoing set is empty and always agrees. */
export interface JointVoters {
  readonly incoming: readonly NodeId[]
  readonly outgoing: readonly NodeId[]
}

export function jointCommittedIndex(voters: JointVoters, acked: AckedIndexes): number {
  const incoming = majorityCommittedIndex(voters.incoming, acked)
  if (voters.outgoing.length === 0) return incoming
  return Math.min(incoming, majorityCommittedIndex(voters.outgoing, acked))
}

/** An election is won if both halves are won, and lost if one half is lost. */
export function jointVoteResult(voters: JointVoters, votes: ReadonlyMap<NodeId, boolean>): VoteResult {
  const incoming = majorityVoteResult(voters.incoming, votes)
  const outgoing = majorityVoteResult(voters.outgoing, votes)
  if (incoming === outgoing) return incoming
  if (incoming === 'VoteLost' || outgoing === 'VoteLost') return 'VoteLost'
  return 'VotePending'
}
