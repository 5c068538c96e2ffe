import type { MessageRefusal } from '#database/raft/core/errors'
import { reachedByMajority } from '#database/raft/core/model/membership'
import type { Message } from '#database/raft/core/model/message'
import type { ApplyRequest } from '#database/raft/core/model/storage'
import type { CoreOptions } from '#database/raft/core/options'
import { RaftCore, type CoreWork, type Tick } from '#database/raft/core/raft-core'
import type { PendingRead } from '#database/raft/core/roles/leader'
import type { FaultMix } from '../group/fault-mix'
import { withDeposedLeaders, withFaults, withLeases, type Mutant } from './mutant'

function mapMessages(work: CoreWork | undefined, map: (message: Message) => Message): CoreWork | undefined {
  return work && { ...work, messages: work.messages.map(map) }
}

class GrantsEveryVote extends RaftCore {
  override takeWork(): CoreWork | undefined {
    return mapMessages(super.takeWork(), (message) =>
      message.type === 'RequestVoteReply' ? { ...message, voteGranted: true } : message,
    )
  }
}

class VotesForShorterLogs extends RaftCore {
  override receive(message: Message): MessageRefusal | undefined {
    const asksForVote = message.type === 'RequestVote' || message.type === 'PreVote'
    return super.receive(asksForVote ? { ...message, lastLogIndex: 2 ** 50, lastLogTerm: 2 ** 50 } : message)
  }
}

class AcceptsWhatDoesNotFit extends RaftCore {
  override takeWork(): CoreWork | undefined {
    return mapMessages(super.takeWork(), (message) =>
      message.type === 'AppendEntriesReply' && !message.success
        ? { ...message, success: true, matchIndex: message.prevLogIndex }
        : message,
    )
  }
}

/** Figure 8 of the Raft paper: commits an entry of an earlier term as soon as a majority has it. */
class CommitsEarlierTermsByCount extends RaftCore {
  override takeWork(): CoreWork | undefined {
    const work = super.takeWork()
    if (!this.isLeader) return work
    const { followers } = this.status()
    const matchIndexOf = (voter: number): number =>
      voter === this.id ? this.savedIndex : (followers.find(({ id }) => id === voter)?.matchIndex ?? 0)
    const leaderCommit = Math.max(this.commitIndex, reachedByMajority(this.membership, matchIndexOf))
    return mapMessages(work, (message) => (message.type === 'AppendEntries' ? { ...message, leaderCommit } : message))
  }
}

/** A leader applies its entries as soon as it writes them. */
class AppliesBeforeCommit extends RaftCore {
  override takeWork(): CoreWork | undefined {
    const work = super.takeWork()
    const entries = work?.save?.entries ?? []
    const isNext = entries[0]?.index === this.lastApplied + 1 && entries.every(({ type }) => type === 'command')
    return work && this.isLeader && isNext ? { ...work, apply: { entries, membership: this.membership } } : work
  }
}

/** A leader answers reads without confirming its leadership. */
class ReadsWithoutAsking extends RaftCore {
  override isConfirmed({ term }: PendingRead): boolean {
    return this.isLeader && term === this.term
  }
}

/** A leader's clock runs four times slower, so that its lease outlasts the others' promises. */
class CountsLeaseSlowly extends RaftCore {
  constructor(options: CoreOptions) {
    super({ ...options, settings: { ...options.settings, leaseMs: 4 * options.settings.leaseMs } })
  }
}

/** A leader measures its lease by its last tick, and ticks do not advance while the process is paused. */
class CountsLeaseInTicks extends RaftCore {
  #lastTickMs = 0

  override tick(tick: Tick): boolean {
    this.#lastTickMs = tick.nowMs
    return super.tick(tick)
  }

  override readOnLease(): number | undefined {
    return super.readOnLease(this.#lastTickMs)
  }
}

/** Reports a new membership as applied, but continues with the initial one. */
class KeepsOldMembership extends RaftCore {
  override applied(request: ApplyRequest): void {
    super.applied(Object.assign(request, { membership: this.membership }))
  }
}

class NeverAsksForVotes extends RaftCore {
  override takeWork(): CoreWork | undefined {
    const work = super.takeWork()
    return (
      work && { ...work, messages: work.messages.filter(({ type }) => type !== 'RequestVote' && type !== 'PreVote') }
    )
  }
}

const withCore = (
  name: string,
  caughtBy: readonly string[],
  core: new (config: CoreOptions) => RaftCore,
  mix: (mix: FaultMix) => FaultMix = (drawn) => drawn,
): Mutant => ({ name, caughtBy, seams: () => ({ core: (config) => new core(config), mix }) })

export const coreMutants: readonly Mutant[] = [
  withCore('a node grants every vote', ['durable-promises', 'election-safety'], GrantsEveryVote),
  withCore(
    'a node votes for candidates whose log is behind its own',
    ['leader-completeness', 'committed-for-good', 'node-failed'],
    VotesForShorterLogs,
  ),
  withCore('a follower accepts entries that do not fit its log', ['durable-promises'], AcceptsWhatDoesNotFit),
  withCore(
    'a leader commits entries of earlier terms by counting replicas',
    ['committed-on-quorum'],
    CommitsEarlierTermsByCount,
  ),
  // An assertion of the loop stops the node before a checker can see the entries.
  withCore('a leader applies entries that are not committed', ['node-failed'], AppliesBeforeCommit),
  withCore(
    'a leader answers reads without confirming its leadership',
    ['linearizability'],
    ReadsWithoutAsking,
    (mix) => ({
      ...withDeposedLeaders(mix),
      settings: { ...mix.settings, electionTicks: 10, checkQuorum: false, preVote: false, readMode: 'read-index' },
    }),
  ),
  withCore("a leader's clock is too slow for its lease", ['linearizability'], CountsLeaseSlowly, (mix) =>
    withLeases(withDeposedLeaders(mix)),
  ),
  withCore('a leader keeps its lease after a pause', ['linearizability'], CountsLeaseInTicks, (mix) =>
    withLeases({
      ...withDeposedLeaders(mix),
      faults: new Map([['pause', 100]]),
    }),
  ),
  withCore(
    'a node continues with the old membership',
    ['committed-on-quorum', 'leader-completeness', 'election-safety', 'liveness', 'node-failed'],
    KeepsOldMembership,
    (mix) => withFaults(mix, { membership: 200 }),
  ),
  withCore('no node asks for votes', ['liveness'], NeverAsksForVotes),
]
