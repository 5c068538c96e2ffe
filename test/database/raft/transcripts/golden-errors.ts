import type { Refusal } from '../../../../src-main/database/raft/core/errors'

/** Returns a refusal in the words of the transcripts; the core's own messages are longer. */
export function describeRefusal(refusal: Refusal): string {
  switch (refusal.code) {
    case 'NO_LEADER':
    case 'NOT_LEADER':
    case 'NOT_A_MEMBER':
    case 'TRANSFER_IN_PROGRESS':
    case 'UNCOMMITTED_LIMIT':
    case 'INDEX_EXHAUSTED':
      return 'raft proposal dropped'
    case 'LOCAL_MESSAGE':
      return 'raft: cannot step raft local message'
    case 'UNKNOWN_PEER':
      return 'raft: cannot step as peer not found'
    default:
      return refusal.message
  }
}
