import { maxOf } from '#base/collections'
import { incarnationOf, memberIdOf, nodeOfMember } from '#database/model/member-id'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import {
  NUMBERS_PER_BEAT,
  type HeartbeatsMessage,
  type PeerMessage,
  type RaftPeerMessage,
} from '../transport/peer-message'
import type { RaftTransport } from '../transport/raft-transport'
import type { TickSchedule } from './ticks'

/** The part of a Raft node that batched heartbeats are delivered to. */
export interface HeartbeatReceiver {
  /** The receiver's id as a member of its group. */
  readonly id: NodeId
  readonly isQuiescent: boolean
  receive(from: NodeId, message: PeerMessage): void
  /** Does the work that is waiting, such as sending a reply, before it returns. */
  runIfDue(): void
  /**
   * Reports that another node has restarted, or has been silent for almost an election timeout. It is repeated at each
   * tick of silence.
   */
  suspectNode(nodeId: NodeId, hasRestarted: boolean): void
}

export interface HeartbeatBatcherOptions {
  readonly transport: Pick<RaftTransport, 'nodeId' | 'send'>
  /** A number that differs between runs of this node. */
  readonly run: number
  readonly electionTicks: number
  readonly ticks: Pick<TickSchedule, 'countedTicks' | 'isHeartbeatDue'>
  readonly findReceiver: (regionId: number) => HeartbeatReceiver | undefined
  readonly allReceivers: () => Iterable<HeartbeatReceiver>
}

interface WakeCall {
  readonly to: NodeId
  readonly message: RaftPeerMessage
  readonly untilTick: number
}

/**
 * Coalesces the heartbeats of all groups into one message per destination, with a few numbers per group. Quiescent
 * groups need none, because the message itself shows that this node is alive. Nodes with common groups therefore always
 * send it, even if it is empty.
 */
export class HeartbeatBatcher {
  readonly #options: HeartbeatBatcherOptions
  /** For each other node, the `run` of its last heartbeat batch and the tick at which that arrived. */
  readonly #lastHeartbeats = new Map<NodeId, { readonly run: number; readonly tick: number }>()
  /** The heartbeats that wait for each node. A node with only quiescent groups has an empty list. */
  readonly #pendingBeats = new Map<NodeId, number[]>()
  #wakeCalls: WakeCall[] = []
  #isCollecting = false
  /** The replies to the batch that is being received. */
  #replyBatch: { readonly to: NodeId; readonly beats: number[] } | undefined

  constructor(options: HeartbeatBatcherOptions) {
    this.#options = options
  }

  /**
   * Adds a heartbeat or a reply to the batch that is being built. Returns false if there is no such batch, because
   * heartbeats for a read must not wait for the next tick.
   */
  tryAdd(regionId: number, message: Message): boolean {
    if (message.type !== 'Heartbeat' && message.type !== 'HeartbeatReply') return false
    const { from, to, term, round } = message
    const nodeId = nodeOfMember(to)
    if (message.type === 'HeartbeatReply') {
      if (this.#replyBatch?.to !== nodeId) return false
      this.#replyBatch.beats.push(
        regionId,
        term,
        0,
        round,
        incarnationOf(from),
        incarnationOf(to),
        Number(message.isQuiescent),
      )
    } else {
      if (!this.#isCollecting || !this.#options.ticks.isHeartbeatDue) return false
      const { leaderCommit, mayQuiesce } = message
      this.#pendingBeatsFor(nodeId).push(
        regionId,
        term,
        leaderCommit,
        round,
        incarnationOf(from),
        incarnationOf(to),
        Number(mayQuiesce),
      )
    }
    return true
  }

  #pendingBeatsFor(nodeId: NodeId): number[] {
    const beats = this.#pendingBeats.get(nodeId) ?? []
    this.#pendingBeats.set(nodeId, beats)
    return beats
  }

  /**
   * Wakes a quiescent member with a message. Repeats it for an election timeout, in case it is lost: after a longer
   * interruption, the member wakes without it.
   */
  wake(to: NodeId, message: RaftPeerMessage): void {
    const { ticks, electionTicks } = this.#options
    this.#wakeCalls.push({ to, message, untilTick: ticks.countedTicks + electionTicks })
  }

  /** Ticks all groups with the given function, and sends the heartbeats that they produce meanwhile. */
  collect(tickGroups: () => void): void {
    this.#isCollecting = true
    tickGroups()
    this.#isCollecting = false
    this.#flush()
  }

  #flush(): void {
    const { transport, ticks, electionTicks } = this.#options
    for (const nodeId of this.#lastHeartbeats.keys()) {
      const silentTicks = this.silentTicks(nodeId)
      if (silentTicks >= electionTicks - 1) this.#suspectNode(nodeId, false)
      // By then, all groups that relied on the silent node are awake, so it can be forgotten.
      if (silentTicks >= 2 * electionTicks) this.#lastHeartbeats.delete(nodeId)
    }
    if (!ticks.isHeartbeatDue) return
    for (const { to, message } of this.#wakeCalls) transport.send(to, message)
    this.#wakeCalls = this.#wakeCalls.filter(({ untilTick }) => untilTick > ticks.countedTicks)
    for (const [to, beats] of this.#pendingBeats) {
      // A forgotten node needs no empty batches, because all groups that it shares with this node are awake.
      if (beats.length === 0 && !this.#lastHeartbeats.has(to)) this.#pendingBeats.delete(to)
      else {
        this.#send(to, beats, false)
        this.#pendingBeats.set(to, [])
      }
    }
  }

  /** Returns the ticks since a node last sent heartbeats, or 0 for an unknown node. */
  silentTicks(nodeId: NodeId): number {
    const lastHeartbeat = this.#lastHeartbeats.get(nodeId)
    return lastHeartbeat === undefined ? 0 : this.#options.ticks.countedTicks - lastHeartbeat.tick
  }

  /** The ticks until {@link collect} must be called: at least 1, and Infinity if no other node is known. */
  get ticksUntilDue(): number {
    const maxSilentTicks = maxOf([...this.#lastHeartbeats.keys()].map((nodeId) => this.silentTicks(nodeId)))
    return Math.max(1, this.#options.electionTicks - 1 - maxSilentTicks)
  }

  /** Delivers a batch from the node `nodeId` to the groups, and sends their replies back as one batch. */
  receive(nodeId: NodeId, batch: HeartbeatsMessage): void {
    const { areReplies, run } = batch
    if (!areReplies) {
      const lastHeartbeat = this.#lastHeartbeats.get(nodeId)
      if (lastHeartbeat !== undefined && lastHeartbeat.run !== run) this.#suspectNode(nodeId, true)
      this.#lastHeartbeats.set(nodeId, { run, tick: this.#options.ticks.countedTicks })
      // The sender relies on signs of life from this node, too.
      if (!this.#pendingBeats.has(nodeId)) this.#pendingBeats.set(nodeId, [])
    }
    const replies: number[] = []
    this.#replyBatch = { to: nodeId, beats: replies }
    for (const peerMessage of unpackHeartbeats(nodeId, this.#options.transport.nodeId, batch)) {
      const receiver = this.#options.findReceiver(peerMessage.regionId)
      // A member that has not started yet, has stopped or was replaced does not answer.
      if (receiver?.id !== peerMessage.message.to) continue
      receiver.receive(nodeId, peerMessage)
      receiver.runIfDue()
    }
    this.#replyBatch = undefined
    if (replies.length > 0) this.#send(nodeId, replies, true)
  }

  #suspectNode(nodeId: NodeId, hasRestarted: boolean): void {
    for (const node of this.#options.allReceivers()) if (node.isQuiescent) node.suspectNode(nodeId, hasRestarted)
  }

  #send(to: NodeId, beats: readonly number[], areReplies: boolean): void {
    const { transport, run } = this.#options
    transport.send(to, { kind: 'heartbeats', areReplies, regionId: 0, run, beats })
  }
}

/** Unpacks a batch that one node has sent to another into single messages. */
export function* unpackHeartbeats(
  sender: NodeId,
  receiver: NodeId,
  { areReplies, beats }: HeartbeatsMessage,
): Iterable<RaftPeerMessage> {
  for (let offset = 0; offset < beats.length; offset += NUMBERS_PER_BEAT) {
    const beat = beats.slice(offset, offset + NUMBERS_PER_BEAT)
    const [regionId = 0, term = 0, leaderCommit = 0, round = 0, fromIncarnation = 0, toIncarnation = 0, quiesces] = beat
    const from = memberIdOf(sender, fromIncarnation)
    const to = memberIdOf(receiver, toIncarnation)
    const message: Message = areReplies
      ? { type: 'HeartbeatReply', from, to, term, round, isQuiescent: quiesces === 1 }
      : { type: 'Heartbeat', from, to, term, round, leaderCommit, mayQuiesce: quiesces === 1 }
    yield { kind: 'raft', regionId, message }
  }
}
