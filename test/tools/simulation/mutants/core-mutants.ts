import type { RaftConfig } from '../../../../src-main/database/raft/core/config'
import type { ConfChange } from '../../../../src-main/database/raft/core/model/conf-change'
import type { ConfState } from '../../../../src-main/database/raft/core/model/conf-state'
import type { Entry } from '../../../../src-main/database/raft/core/model/entry'
import type { Message } from '../../../../src-main/database/raft/core/model/message'
import { APPEND_THREAD, APPLY_THREAD } from '../../../../src-main/database/raft/core/model/node-id'
import { RawNode } from '../../../../src-main/database/raft/core/raw-node'
import type { ReadState, Ready } from '../../../../src-main/database/raft/core/ready'
import type { Refusal } from '../../../../src-main/database/raft/core/errors'
import type { FaultMix } from '../group/fault-mix'
import type { Mutant } from './mutant'
import { withDeposedLeaders, withFaults, withLeases } from './mutant'

/** Replaces the messages of a Ready, including those that wait for storage. */
function mapMessages(ready: Ready, map: (message: Message) => Message): Ready {
  const messages = ready.messages.map((message) =>
    message.to === APPEND_THREAD ? { ...message, responses: message.responses.map(map) } : map(message),
  )
  return { ...ready, messages }
}

class GrantsEveryVote extends RawNode {
  override ready(): Ready {
    return mapMessages(super.ready(), (message) =>
      message.type === 'MsgVoteResp' ? { ...message, reject: false } : message,
    )
  }
}

class VotesForShorterLogs extends RawNode {
  override step(message: Message): Refusal | undefined {
    const asksForVote = message.type === 'MsgVote' || message.type === 'MsgPreVote'
    return super.step(asksForVote ? { ...message, index: 2 ** 50, logTerm: 2 ** 50 } : message)
  }
}

class AcceptsWhatDoesNotFit extends RawNode {
  override ready(): Ready {
    return mapMessages(super.ready(), (message) =>
      message.type === 'MsgAppResp' && message.reject ? { ...message, reject: false } : message,
    )
  }
}

/** Figure 8 of the Raft paper: commits an entry of an earlier term as soon as a majority has it. */
class CommitsEarlierTermsByCount extends RawNode {
  override ready(): Ready {
    const ready = super.ready()
    if (!this.isLeader) return ready
    const matches = [...this.memberProgress().values()].map(({ match }) => match).sort((left, right) => right - left)
    const onMajority = matches[Math.floor(matches.length / 2)] ?? 0
    return mapMessages(ready, (message) =>
      message.type === 'MsgApp' ? { ...message, commit: Math.max(message.commit, onMajority) } : message,
    )
  }
}

/** A leader applies its entries as soon as it writes them. */
class AppliesBeforeCommit extends RawNode {
  #handedOut: number

  constructor(config: RaftConfig) {
    super(config)
    this.#handedOut = config.appliedIndex ?? 0
  }

  override ready(): Ready {
    const ready = super.ready()
    const messages = ready.messages.map((message) =>
      message.to === APPLY_THREAD ? this.#withoutEarlier(message) : message,
    )
    const { entries } = ready
    const order = ready.messages.find(({ to }) => to === APPEND_THREAD)
    const isNext = entries[0]?.index === this.#handedOut + 1 && entries.every(({ type }) => type === 'EntryNormal')
    if (!this.isLeader || !isNext || order === undefined) return { ...ready, messages }
    this.#handedOut = entries.at(-1)?.index ?? this.#handedOut
    return { ...ready, messages: [...messages, { ...order, type: 'MsgStorageApply', to: APPLY_THREAD, responses: [] }] }
  }

  #withoutEarlier(message: Message): Message {
    const entries = message.entries.filter((entry: Entry) => entry.index > this.#handedOut)
    this.#handedOut = entries.at(-1)?.index ?? this.#handedOut
    return { ...message, entries }
  }
}

/** A leader answers reads without confirming its leadership. */
class ReadsWithoutAsking extends RawNode {
  #readStates: ReadState[] = []

  override readIndex(context: Uint8Array): void {
    if (this.isLeader) this.#readStates.push({ context, index: this.status().log.committedIndex })
    else super.readIndex(context)
  }

  override hasReady(): boolean {
    return this.#readStates.length > 0 || super.hasReady()
  }

  override ready(): Ready {
    const ready = super.ready()
    const readStates = [...ready.readStates, ...this.#readStates]
    this.#readStates = []
    return { ...ready, readStates }
  }
}

/** A leader's clock runs four times slower, so that its lease outlasts the others' promises. */
class CountsLeaseSlowly extends RawNode {
  override leaseTimeIs(timeMs: number): void {
    super.leaseTimeIs(Math.ceil(timeMs / 4))
  }
}

/** A leader measures its lease in ticks, which do not advance while the process is paused. */
class CountsLeaseInTicks extends RawNode {
  constructor(config: RaftConfig) {
    super({ ...config, leaseMs: undefined })
  }
}

/** Reports a new membership as applied, but continues with the initial one. */
class KeepsOldMembership extends RawNode {
  readonly #informed: RawNode

  constructor(config: RaftConfig) {
    super(config)
    this.#informed = new RawNode(config)
  }

  override applyConfChange(change: ConfChange, index: number): ConfState | undefined {
    return this.#informed.applyConfChange(change, index)
  }
}

class NeverAsksForVotes extends RawNode {
  override ready(): Ready {
    const ready = super.ready()
    return { ...ready, messages: ready.messages.filter(({ type }) => type !== 'MsgVote' && type !== 'MsgPreVote') }
  }
}

const withCore = (
  name: string,
  caughtBy: readonly string[],
  core: new (config: RaftConfig) => RawNode,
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
  withCore('a leader applies entries that are not committed', ['monotone-positions'], AppliesBeforeCommit),
  withCore(
    'a leader answers reads without confirming its leadership',
    ['linearizability'],
    ReadsWithoutAsking,
    (mix) => ({
      ...withDeposedLeaders(mix),
      settings: { ...mix.settings, electionTicks: 10, checkQuorum: false, preVote: false, readMode: 'safe' },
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
