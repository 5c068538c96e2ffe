import type { Clock, Timer } from '#base/env'
import { nodeOfMember } from '#database/model/member-id'
import type { AppendEntries, Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import type { RaftCore } from '../core/raft-core'
import type { PeerMessage, RaftPeerMessage } from '../transport/peer-message'
import type { NodeContext } from './raft-node-options'
import { PeerContacts } from './raft-node-status'

type OutboxContext = Omit<NodeContext<never>, 'stateMachine'>

/** Sends the messages of one group to its other members. */
export class Outbox {
  readonly contacts = new PeerContacts()
  readonly #context: OutboxContext
  readonly #delayedCommits: DelayedCommits
  /** The members that this one has ever allowed to quiesce. */
  readonly #possiblyQuiescentMembers = new Set<NodeId>()

  constructor(context: OutboxContext) {
    this.#context = context
    this.#delayedCommits = new DelayedCommits(context.env.clock, this.#sendNow)
  }

  /** Sends a message of the core. It may delay one that carries only a commit index: see {@link DelayedCommits}. */
  sendRaft(message: Message): void {
    const { probe, regionId } = this.#context
    if (message.type === 'Heartbeat' && message.mayQuiesce) this.#possiblyQuiescentMembers.add(message.to)
    // The probe calls `#dispatch` at once, unless a breakpoint pauses the message.
    probe.send({ kind: 'raft', regionId, message }, this.#dispatch)
  }

  /** Sends a message that has passed the probe. A heartbeat that was paused there has missed its batch, and travels alone. */
  readonly #dispatch = (outgoing: RaftPeerMessage): void => {
    const { probe, heartbeats, env } = this.#context
    const { regionId, message } = outgoing
    if (heartbeats?.tryAdd(regionId, message) === true) this.contacts.recordSent(message.to, env.clock.wallTimeMs())
    // A pause would stop the timer of a delayed commit index, and the followers would not reach their next stage.
    else if (probe.mayPause || !this.#delayedCommits.tryDelay(message)) this.send(message.to, outgoing)
  }

  /** Sends a message to a member at once, unless the node has stopped. */
  send(to: NodeId, message: PeerMessage): void {
    const { env, loop, transport } = this.#context
    if (!loop.isRunning) return
    this.contacts.recordSent(to, env.clock.wallTimeMs())
    transport.send(nodeOfMember(to), message)
  }

  /** Drops the delayed commit indexes, which only a leader sends. */
  leadershipLost(): void {
    this.#delayedCommits.clear()
  }

  /**
   * Drops delayed messages and wakes the quiescent members. As long as this node is alive, they would not notice that
   * its member has stopped.
   */
  stop({ id: from, term }: RaftCore): void {
    this.#delayedCommits.clear()
    const { regionId, heartbeats } = this.#context
    for (const to of this.#possiblyQuiescentMembers) {
      // This reply confirms nothing, so waking is its only effect.
      const message: Message = { type: 'HeartbeatReply', from, to, term, round: 0, isQuiescent: false }
      heartbeats?.wake(nodeOfMember(to), { kind: 'raft', regionId, message })
    }
  }

  readonly #sendNow = (message: Message): void => {
    this.send(message.to, { kind: 'raft', regionId: this.#context.regionId, message })
  }
}

/** The longest time by which a commit index is delayed, which is about the time of a few syncs. */
const MAX_COMMIT_DELAY_MS = 5

/**
 * Delays messages that carry only a new commit index, because the next entries usually carry it along. Followers apply
 * slightly later, which delays no client. braft sends the index with the next entries or heartbeat, too.
 */
export class DelayedCommits {
  readonly #clock: Pick<Clock, 'setTimer'>
  readonly #send: (message: Message) => void
  readonly #delayedMessages = new Map<NodeId, AppendEntries>()
  /** The highest commit index that each follower was sent, in any message. */
  readonly #sentCommitIndexes = new Map<NodeId, number>()
  #timer: Timer | undefined

  constructor(clock: Pick<Clock, 'setTimer'>, send: (message: Message) => void) {
    this.#clock = clock
    this.#send = send
  }

  /** Delays a message that carries only a new commit index, and returns whether it did. A later message may replace it. */
  tryDelay(message: Message): boolean {
    if (message.type !== 'AppendEntries') return false
    const { to, leaderCommit: commitIndex } = message
    const isNewCommit = commitIndex > (this.#sentCommitIndexes.get(to) ?? 0)
    // An empty message without a new commit index probes the follower's log, and must not wait.
    if (message.entries.length > 0 || !isNewCommit) {
      this.#delayedMessages.delete(to)
      if (isNewCommit) this.#sentCommitIndexes.set(to, commitIndex)
      return false
    }
    this.#delayedMessages.set(to, message)
    this.#timer ??= this.#clock.setTimer(MAX_COMMIT_DELAY_MS, this.#sendDelayed)
    return true
  }

  clear(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#delayedMessages.clear()
    this.#sentCommitIndexes.clear()
  }

  readonly #sendDelayed = (): void => {
    this.#timer = undefined
    const dueMessages = [...this.#delayedMessages.values()]
    this.#delayedMessages.clear()
    for (const message of dueMessages) {
      this.#sentCommitIndexes.set(message.to, message.leaderCommit)
      this.#send(message)
    }
  }
}
