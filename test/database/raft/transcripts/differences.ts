import type { Message } from '../../../../src-main/database/raft/core/model/message'

// This core adds rules to those of etcd's library, whose transcripts do not have them. Each rule is here, with the way in
// which transcripts are compared nevertheless.

/**
 * With lease reads, a voter keeps its promise to a leader even if it has forgotten the leader since. Transcripts have no
 * clock for leases, and so nothing is promised.
 */
export const leasesOfTranscripts = { leaseMs: 0 } as const

/**
 * A candidate asks for the commit index if a membership change in its log may be committed. Voters answer a request
 * without the question as etcd's do.
 */
export function withoutQuestions(message: Message): Message {
  return message.type === 'MsgVote' || message.type === 'MsgPreVote' ? { ...message, commit: 0 } : message
}

/** A membership change that a snapshot has brought is not applied again. This one seems newer than any snapshot. */
export const afterSnapshots = (index: number): number => index + 2 ** 40

/**
 * A leader whose transfer of leadership fails proposes at once to leave a joint configuration. etcd's waits until it
 * applies another entry. From here on, the logs differ, and the rest of the transcript cannot be compared.
 */
export class LogsDiffer extends Error {
  override readonly name = 'LogsDiffer'

  constructor() {
    super('after a failed transfer, our leader leaves the joint configuration at once')
  }
}
