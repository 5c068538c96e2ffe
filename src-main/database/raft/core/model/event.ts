import type { NodeId } from './node-id'

/**
 * The reason why a voter refuses a candidate. With `log-behind`, the candidate lacks entries that the voter has; with
 * `old-term`, the voter is in a later term.
 */
export type VoteRefusal = 'already-voted' | 'has-leader' | 'log-behind' | 'old-term'

/** The reason why a leader steps down. `removed` means that it is no longer a voter, and `asked` that its driver wants it to. */
export type StepDownReason = 'newer-term' | 'no-quorum' | 'removed' | 'asked'

/**
 * An election, a vote, or another change outside normal replication. These are rare, so a driver can report them for
 * all its groups. `term` is the one that the candidate wants to lead; with a pre-vote, it has not entered that term yet.
 */
export type RaftEvent =
  /** The node has not heard from a leader for an election timeout. */
  | { readonly kind: 'election-timeout' }
  /** The leader transfers its leadership to this node. */
  | { readonly kind: 'asked-to-lead'; readonly leader: NodeId }
  | { readonly kind: 'votes-requested'; readonly term: number; readonly isPreVote: boolean }
  | { readonly kind: 'vote-granted'; readonly candidate: NodeId; readonly term: number; readonly isPreVote: boolean }
  | {
      readonly kind: 'vote-refused'
      readonly candidate: NodeId
      readonly term: number
      readonly isPreVote: boolean
      readonly reason: VoteRefusal
    }
  /** A vote has arrived. This is also reported for the candidate's own vote. */
  | { readonly kind: 'vote-received'; readonly voter: NodeId; readonly isGranted: boolean; readonly isPreVote: boolean }
  /** The candidate cannot win, because too many voters have refused. */
  | { readonly kind: 'election-lost'; readonly isPreVote: boolean }
  | { readonly kind: 'elected' }
  | { readonly kind: 'stepped-down'; readonly reason: StepDownReason }
  /** Entries `from` to `to` were not committed, and the leader's entries have replaced them. */
  | { readonly kind: 'entries-replaced'; readonly from: number; readonly to: number }
  /** A snapshot replaced the log up to `index`. */
  | { readonly kind: 'snapshot-installed'; readonly index: number }

/**
 * A report that a rule for races or repairs has taken effect. Simulations count these events to show which cases they
 * have covered.
 */
export interface RareCaseEvent {
  readonly kind: 'rare-case'
  readonly name:
    | 'campaign-postponed'
    | 'commit-learned-in-election'
    | 'consistency-check-failed'
    | 'joint-consensus-ending'
    | 'promise-kept'
    | 'resumed-after-snapshot'
    | 'saved-in-later-term'
    | 'snapshot-needed'
    | 'transfer-timed-out'
}
