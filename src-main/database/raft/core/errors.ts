/** The reason why a proposal was not appended. The proposal has had no effect. */
export type ProposalRefusal =
  | 'NOT_LEADER'
  | 'TRANSFER_IN_PROGRESS'
  /** Too many bytes are waiting to be committed and applied. */
  | 'UNCOMMITTED_LIMIT'
  /** The next index would not be a safe integer. */
  | 'INDEX_EXHAUSTED'
  /** An earlier change may still be in progress, or this one names no member or leaves no voter. */
  | 'MEMBERSHIP_CHANGE_REFUSED'

/** The reason why a message was dropped. Only the last one has an effect. */
export type MessageRefusal =
  | 'MALFORMED_MESSAGE'
  /** The message is for another member, or has a snapshot of a group that does not include this one. */
  | 'WRONG_RECEIVER'
  /** The message is a reply from a node outside the group. */
  | 'UNKNOWN_PEER'
  /** The request is from a second leader of the term. */
  | 'IMPOSSIBLE_REQUEST'
  /**
   * The leader lacks an entry that this member has committed, so a voter has forgotten it. The member is now a follower in
   * the leader's term, and its log is unchanged. The driver must give it no more messages or ticks.
   */
  | 'LOGS_DIVERGED'

type RaftErrorCode =
  /** The call has had no effect, and the core can still be used. */
  | 'INVALID_ARGUMENT'
  /** The log lacks entries that this member has acknowledged. */
  | 'ENTRIES_LOST'
  | 'INVARIANT_VIOLATED'

/** The core's only error. It is not a SandboxError, because the core imports nothing. */
export class RaftError extends Error {
  override readonly name = 'RaftError'
  readonly code: RaftErrorCode

  constructor(code: RaftErrorCode, message: string) {
    super(message)
    this.code = code
  }
}

/**
 * Asserts a safety rule, so that a broken member stops before it can do harm.
 * @throws RaftError INVARIANT_VIOLATED unless the condition holds
 */
export function invariant(condition: boolean, rule: string): asserts condition {
  if (!condition) throw new RaftError('INVARIANT_VIOLATED', `The invariant "${rule}" does not hold.`)
}
