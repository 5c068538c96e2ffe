import type { ConfState } from '../model/conf-state'
import type { NodeId } from '../model/node-id'
import { hasId, sortedIds } from '../model/node-id'
import type { JointVoters, AckedIndexes, VoteResult } from '../quorum'
import { jointCommittedIndex, jointVoteResult } from '../quorum'
import type { Progress } from './progress'

/** The voters and learners of a group. Lists are sorted. Immutable. */
export interface Configuration {
  readonly voters: JointVoters
  readonly learners: readonly NodeId[]
  /**
   * Outgoing voters that become learners when the joint change ends. They cannot be learners earlier: a node that is
   * both voter and learner would make quorums ambiguous.
   */
  readonly learnersNext: readonly NodeId[]
  readonly autoLeave: boolean
}

export const EMPTY_CONFIGURATION: Configuration = Object.freeze({
  voters: Object.freeze({ incoming: Object.freeze([]), outgoing: Object.freeze([]) }),
  learners: Object.freeze([]),
  learnersNext: Object.freeze([]),
  autoLeave: false,
})

export function isJoint(configuration: Configuration): boolean {
  return configuration.voters.outgoing.length > 0
}

export function isVoter(configuration: Configuration, id: NodeId): boolean {
  return hasId(configuration.voters.incoming, id) || hasId(configuration.voters.outgoing, id)
}

export function voterIds(configuration: Configuration): readonly NodeId[] {
  const { incoming, outgoing } = configuration.voters
  return outgoing.length === 0 ? incoming : sortedIds([...incoming, ...outgoing])
}

export function confStateOf(configuration: Configuration): ConfState {
  return {
    voters: configuration.voters.incoming,
    votersOutgoing: configuration.voters.outgoing,
    learners: configuration.learners,
    learnersNext: configuration.learnersNext,
    autoLeave: configuration.autoLeave,
  }
}

export interface Membership {
  readonly configuration: Configuration
  readonly progress: ReadonlyMap<NodeId, Progress>
}

export interface VoteTally {
  readonly granted: number
  readonly rejected: number
  readonly result: VoteResult
}

/**
 * The members of the group as one node sees them: the configuration, the progress of each member, and the votes of the
 * current election. Iteration is in order of ids, so that runs are repeatable.
 */
export class ProgressTracker implements AckedIndexes, Membership {
  #configuration: Configuration = EMPTY_CONFIGURATION
  #progress: ReadonlyMap<NodeId, Progress> = new Map()
  #ids: readonly NodeId[] = []
  readonly #votes = new Map<NodeId, boolean>()
  readonly #leases: AckedIndexes = { ackedIndex: (id) => this.#progress.get(id)?.leaseTime }

  get configuration(): Configuration {
    return this.#configuration
  }

  get progress(): ReadonlyMap<NodeId, Progress> {
    return this.#progress
  }

  get ids(): readonly NodeId[] {
    return this.#ids
  }

  /** Replaces the membership but keeps the votes. */
  replace(membership: Membership): void {
    this.#configuration = membership.configuration
    this.#progress = membership.progress
    this.#ids = sortedIds(membership.progress.keys())
  }

  get(id: NodeId): Progress | undefined {
    return this.#progress.get(id)
  }

  /** The index up to which a voter is known to match the leader's log. */
  ackedIndex(voter: NodeId): number | undefined {
    return this.#progress.get(voter)?.match
  }

  committedIndex(): number {
    return jointCommittedIndex(this.#configuration.voters, this)
  }

  /** The latest lease time that a quorum has acknowledged, 0 if none. */
  quorumLeaseTime(): number {
    return jointCommittedIndex(this.#configuration.voters, this.#leases)
  }

  /** Whether there is only one voter, which commits alone. */
  get isSingleton(): boolean {
    const { incoming, outgoing } = this.#configuration.voters
    return incoming.length === 1 && outgoing.length === 0
  }

  /** Whether a quorum has responded since the last check. */
  quorumActive(): boolean {
    const active = new Map<NodeId, boolean>()
    for (const [id, progress] of this.#progress) {
      if (!progress.isLearner) active.set(id, progress.recentActive)
    }
    return jointVoteResult(this.#configuration.voters, active) === 'VoteWon'
  }

  /** Received in the current election. */
  get votes(): ReadonlyMap<NodeId, boolean> {
    return this.#votes
  }

  resetVotes(): void {
    this.#votes.clear()
  }

  /** Records a vote. Only the first one counts, because messages can be repeated. */
  recordVote(id: NodeId, granted: boolean): void {
    if (!this.#votes.has(id)) this.#votes.set(id, granted)
  }

  tallyVotes(): VoteTally {
    let granted = 0
    let rejected = 0
    for (const [id, progress] of this.#progress) {
      const vote = progress.isLearner ? undefined : this.#votes.get(id)
      if (vote === true) granted += 1
      else if (vote === false) rejected += 1
    }
    return { granted, rejected, result: jointVoteResult(this.#configuration.voters, this.#votes) }
  }
}
