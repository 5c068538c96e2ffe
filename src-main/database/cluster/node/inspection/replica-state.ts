import { nodeOfMember } from '../../../model/member-id'
import type { RaftStatus } from '../../../raft/core/status'

/** A replica as users see it, with stores instead of members. */
export function replicaState(status: RaftStatus) {
  const { id, term, leader, vote, log, votes, members } = status
  return {
    role: roleOf(status),
    term,
    leaderId: nodeOfMember(leader),
    votedFor: nodeOfMember(vote),
    votes: votes.map(({ voter, isGranted }) => ({ storeId: nodeOfMember(voter), granted: isGranted })),
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    savedIndex: log.savedIndex,
    committedIndex: log.committedIndex,
    appliedIndex: log.appliedIndex,
    followers: members
      .filter((member) => member.id !== id)
      .map((member) => ({ storeId: nodeOfMember(member.id), savedIndex: member.match })),
  }
}

function roleOf({ role, isLearner }: RaftStatus): 'leader' | 'candidate' | 'pre-candidate' | 'follower' | 'learner' {
  switch (role) {
    case 'StateLeader':
      return 'leader'
    case 'StateCandidate':
      return 'candidate'
    case 'StatePreCandidate':
      return 'pre-candidate'
    case 'StateFollower':
      return isLearner ? 'learner' : 'follower'
  }
}

/** The members that an event names. */
const memberFields: ReadonlySet<string> = new Set(['candidate', 'leader', 'voter'])

/** A replacer for `JSON.stringify` that turns the member ids in a RaftEvent into store ids. */
export const storesInEvent = (field: string, value: unknown): unknown =>
  typeof value === 'number' && memberFields.has(field) ? nodeOfMember(value) : value
