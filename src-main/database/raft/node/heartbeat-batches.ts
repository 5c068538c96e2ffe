import { draftMessage } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import { maxOf } from '../../../base/collections'
import { incarnationOf, memberIdOf, nodeOfMember } from '../../model/member-id'
import type { HeartbeatsMessage, PeerMessage, RaftPeerMessage } from '../transport/peer-message'
import { NUMBERS_PER_BEAT } from '../transport/peer-message'
import type { RaftTransport } from '../transport/raft-transport'
import type { TickSchedule } from './ticks'

export interface HeartbeatReceiver {
  /** The receiver's id as a member of its group. */
  readonly id: NodeId
  readonly isAsleep: boolean
  acceptHeartbeat(from: NodeId, term: number, commit: number, leaseTime: number, maySleep: boolean): number | undefined
  acceptHeartbeatAnswer(from: NodeId, term: number, leaseTime: number, isAsleep: boolean): boolean
  receive(from: NodeId, message: PeerMessage): void
  /**
   * Called if a node has restarted, or has been silent for almost an election timeout. Repeated at each tick of
   * silence.
   */
  doubt(nodeId: NodeId, hasRestarted: boolean): void
}

export interface HeartbeatBatchesOptions {
  readonly transport: Pick<RaftTransport, 'send'>
  /** A number that differs between runs of this node. */
  readonly run: number
  readonly electionTicks: number
  readonly ticks: Pick<TickSchedule, 'countedTicks' | 'isHeartbeatDue'>
  readonly find: (regionId: number) => HeartbeatReceiver | undefined
  readonly all: () => Iterable<HeartbeatReceiver>
}

interface WakeCall {
  readonly to: NodeId
  readonly message: RaftPeerMessage
  readonly untilTick: number
}

/**
 * Combines the heartbeats of all groups into one message per destination, with some numbers per group. Sleeping groups
 * need none: the message itself shows that this node is alive. So nodes with common groups always send it, also without
 * numbers.
 */
export class HeartbeatBatches {
  readonly #options: HeartbeatBatchesOptions
  /** When other nodes last sent heartbeats, in counted ticks. */
  readonly #heard = new Map<NodeId, { readonly run: number; readonly tick: number }>()
  /** The heartbeats that wait for each node. A node with only sleeping groups has an empty list. */
  readonly #waiting = new Map<NodeId, number[]>()
  #wakeCalls: WakeCall[] = []

  constructor(options: HeartbeatBatchesOptions) {
    this.#options = options
  }

  /** Adds a heartbeat for the next {@link flush}. */
  add(
    from: NodeId,
    to: NodeId,
    regionId: number,
    term: number,
    commit: number,
    leaseTime: number,
    maySleep: boolean,
  ): void {
    const nodeId = nodeOfMember(to)
    let beats = this.#waiting.get(nodeId)
    if (beats === undefined) {
      beats = []
      this.#waiting.set(nodeId, beats)
    }
    beats.push(regionId, term, commit, leaseTime, incarnationOf(from), incarnationOf(to), maySleep ? 1 : 0)
  }

  /**
   * Wakes a sleeping member with a message. Repeats it for an election timeout, in case it is lost: after a longer
   * interruption, the member wakes without it.
   */
  wake(to: NodeId, message: RaftPeerMessage): void {
    const { ticks, electionTicks } = this.#options
    this.#wakeCalls.push({ to, message, untilTick: ticks.countedTicks + electionTicks })
  }

  /** Call after ticking all groups. */
  flush(): void {
    const { transport, ticks, electionTicks } = this.#options
    for (const nodeId of this.#heard.keys()) {
      const silentTicks = this.silentTicks(nodeId)
      if (silentTicks >= electionTicks - 1) this.#doubt(nodeId, false)
      // By then, all groups that relied on it are awake.
      if (silentTicks >= 2 * electionTicks) this.#heard.delete(nodeId)
    }
    if (!ticks.isHeartbeatDue) return
    for (const { to, message } of this.#wakeCalls) transport.send(to, message)
    this.#wakeCalls = this.#wakeCalls.filter(({ untilTick }) => untilTick > ticks.countedTicks)
    for (const [to, beats] of this.#waiting) {
      // All groups that need a forgotten node are awake.
      if (beats.length === 0 && !this.#heard.has(to)) this.#waiting.delete(to)
      else {
        this.#send(to, beats, false)
        this.#waiting.set(to, [])
      }
    }
  }

  /** Ticks since that node last sent heartbeats; 0 for an unknown node. */
  silentTicks(nodeId: NodeId): number {
    const heard = this.#heard.get(nodeId)
    return heard === undefined ? 0 : this.#options.ticks.countedTicks - heard.tick
  }

  /** Ticks until {@link flush} must be called, at least 1; Infinity if no other node is known. */
  get ticksUntilDue(): number {
    const longestSilence = maxOf([...this.#heard.keys()].map((nodeId) => this.silentTicks(nodeId)))
    return Math.max(1, this.#options.electionTicks - 1 - longestSilence)
  }

  /** @param nodeId the sender */
  receive(nodeId: NodeId, { areAnswers, run, beats }: HeartbeatsMessage): void {
    if (!areAnswers) {
      const known = this.#heard.get(nodeId)
      if (known !== undefined && known.run !== run) this.#doubt(nodeId, true)
      this.#heard.set(nodeId, { run, tick: this.#options.ticks.countedTicks })
      // That node relies on this one, too.
      if (!this.#waiting.has(nodeId)) this.#waiting.set(nodeId, [])
    }
    const answers: number[] = []
    for (let at = 0; at < beats.length; at += NUMBERS_PER_BEAT) {
      const regionId = beats[at] as number
      const term = beats[at + 1] as number
      const commit = beats[at + 2] as number
      const leaseTime = beats[at + 3] as number
      const fromIncarnation = beats[at + 4] as number
      const toIncarnation = beats[at + 5] as number
      const isSleepy = beats[at + 6] === 1
      const node = this.#options.find(regionId)
      // A member that has not started yet, has stopped or was replaced does not answer.
      if (node === undefined || incarnationOf(node.id) !== toIncarnation) continue
      const from = memberIdOf(nodeId, fromIncarnation)
      if (areAnswers) {
        if (node.acceptHeartbeatAnswer(from, term, leaseTime, isSleepy)) continue
      } else {
        const lentTime = node.acceptHeartbeat(from, term, commit, leaseTime, isSleepy)
        if (lentTime !== undefined) {
          answers.push(regionId, term, 0, lentTime, toIncarnation, fromIncarnation, node.isAsleep ? 1 : 0)
          continue
        }
      }
      node.receive(nodeId, messageOf(areAnswers, from, node.id, regionId, term, commit, leaseTime))
    }
    if (answers.length > 0) this.#send(nodeId, answers, true)
  }

  #doubt(nodeId: NodeId, hasRestarted: boolean): void {
    for (const node of this.#options.all()) if (node.isAsleep) node.doubt(nodeId, hasRestarted)
  }

  #send(to: NodeId, beats: readonly number[], areAnswers: boolean): void {
    const { transport, run } = this.#options
    transport.send(to, { kind: 'heartbeats', areAnswers, regionId: 0, run, beats })
  }
}

/** Unpacks a batch that the node `from` has sent to the node `to` into single messages. */
export function* messagesOf(
  from: NodeId,
  to: NodeId,
  { areAnswers, beats }: HeartbeatsMessage,
): Iterable<RaftPeerMessage> {
  for (let at = 0; at < beats.length; at += NUMBERS_PER_BEAT) {
    const [regionId = 0, term = 0, commit = 0, leaseTime = 0, fromIncarnation = 0, toIncarnation = 0] = beats.slice(
      at,
      at + NUMBERS_PER_BEAT,
    )
    const sender = memberIdOf(from, fromIncarnation)
    const receiver = memberIdOf(to, toIncarnation)
    yield messageOf(areAnswers, sender, receiver, regionId, term, commit, leaseTime)
  }
}

function messageOf(
  isAnswer: boolean,
  from: NodeId,
  to: NodeId,
  regionId: number,
  term: number,
  commit: number,
  leaseTime: number,
): RaftPeerMessage {
  const message = draftMessage(isAnswer ? 'MsgHeartbeatResp' : 'MsgHeartbeat', to)
  message.from = from
  message.term = term
  message.commit = commit
  message.leaseTime = leaseTime
  return { kind: 'raft', regionId, message }
}
