import { nodeOfMember } from '#database/model/member-id'
import type { NodeId } from '../core/model/node-id'
import type { FollowerStatus, RaftStatus } from '../core/model/status'

/** The state of a Raft node, named as in DingoDB's common.proto. */
export type RaftNodeState =
  | 'STATE_LEADER'
  | 'STATE_TRANSFERRING'
  | 'STATE_CANDIDATE'
  | 'STATE_FOLLOWER'
  | 'STATE_ERROR'
  | 'STATE_UNINITIALIZED'
  | 'STATE_SHUTTING'
  | 'STATE_SHUTDOWN'

/** The leader's view of a follower, RaftPeerStatus in common.proto. */
export interface RaftPeerStatus {
  /** Whether the follower has responded within the last election timeout. */
  readonly valid: boolean
  readonly installingSnapshot: boolean
  readonly nextIndex: number
  /** The wall time in ms of the last message to the follower, or 0 if there was none. */
  readonly lastRpcSendTimestamp: number
  readonly flyingAppendEntriesSize: number
  readonly readonlyIndex: number
  /** The number of election timeouts that have passed without a response. */
  readonly consecutiveErrorTimes: number
}

/** The status of a Raft node (`BRaftStatus` in common.proto). */
export interface RaftNodeStatus {
  readonly raftState: RaftNodeState
  readonly peerId: NodeId
  /** The member id of the leader, or 0 if it is unknown. */
  readonly leaderPeerId: NodeId
  readonly readonly: boolean
  readonly term: number
  readonly committedIndex: number
  readonly appliedIndex: number
  /** The leader's first uncommitted index, or 0 if there is none. */
  readonly pendingIndex: number
  /** The number of unanswered proposals. */
  readonly pendingQueueSize: number
  /** The last index that was passed to the state machine. */
  readonly applyingIndex: number
  readonly firstIndex: number
  readonly lastIndex: number
  /** The last entry on this node's disk, `disk_index` in BRaftStatus. */
  readonly savedIndex: number
  /** The followers that replicate normally; empty unless this node leads. */
  readonly stableFollowers: ReadonlyMap<NodeId, RaftPeerStatus>
  /** The followers that are being probed, receive a snapshot or do not respond. */
  readonly unstableFollowers: ReadonlyMap<NodeId, RaftPeerStatus>
}

export type Lifecycle = 'running' | 'stopping' | 'stopped' | 'failed'

export interface StatusSources {
  readonly lifecycle: Lifecycle
  /** Whether the member may not vote until a leader has sent it the data that it has lost. */
  readonly awaitsLostData: boolean
  readonly core: RaftStatus
  readonly electionTicks: number
  readonly pendingProposals: number
  readonly applyingIndex: number
  readonly savedIndex: number
  readonly contacts: PeerContacts
}

/** Converts a node's status to DingoDB's BRaftStatus. */
export function toRaftNodeStatus(sources: StatusSources): RaftNodeStatus {
  const { core } = sources
  const { log } = core
  const isLeader = core.role === 'leader'
  const stableFollowers = new Map<NodeId, RaftPeerStatus>()
  const unstableFollowers = new Map<NodeId, RaftPeerStatus>()
  for (const follower of core.followers) {
    const peer = toPeerStatus(follower, sources)
    const isStable = follower.isPipelined && peer.valid
    ;(isStable ? stableFollowers : unstableFollowers).set(follower.id, peer)
  }
  return {
    raftState: sources.awaitsLostData ? 'STATE_UNINITIALIZED' : toRaftState(sources.lifecycle, core),
    peerId: core.id,
    leaderPeerId: core.leader,
    // This program has no command for braft's read-only mode.
    readonly: false,
    term: core.term,
    committedIndex: log.committedIndex,
    appliedIndex: log.appliedIndex,
    pendingIndex: isLeader && log.lastIndex > log.committedIndex ? log.committedIndex + 1 : 0,
    pendingQueueSize: sources.pendingProposals,
    applyingIndex: sources.applyingIndex,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    savedIndex: sources.savedIndex,
    stableFollowers,
    unstableFollowers,
  }
}

function toRaftState(lifecycle: Lifecycle, core: RaftStatus): RaftNodeState {
  switch (lifecycle) {
    case 'stopping':
      return 'STATE_SHUTTING'
    case 'stopped':
      return 'STATE_SHUTDOWN'
    case 'failed':
      return 'STATE_ERROR'
    case 'running':
      return toRoleState(core)
  }
}

function toRoleState({ role, transferTarget, membership }: RaftStatus): RaftNodeState {
  switch (role) {
    case 'leader':
      return transferTarget === 0 ? 'STATE_LEADER' : 'STATE_TRANSFERRING'
    case 'candidate':
    case 'pre-candidate':
      return 'STATE_CANDIDATE'
    case 'follower':
      // The node does not know its group yet.
      return membership.voters.length === 0 ? 'STATE_UNINITIALIZED' : 'STATE_FOLLOWER'
  }
}

function toPeerStatus(follower: FollowerStatus, { contacts, electionTicks }: StatusSources): RaftPeerStatus {
  const silentTimeouts = Math.floor(contacts.silentTicks(follower.id) / electionTicks)
  return {
    valid: silentTimeouts === 0,
    installingSnapshot: follower.isReceivingSnapshot,
    nextIndex: follower.nextIndex,
    lastRpcSendTimestamp: contacts.sentAtMs(follower.id),
    flyingAppendEntriesSize: follower.inflightBytes,
    readonlyIndex: 0,
    consecutiveErrorTimes: silentTimeouts,
  }
}

export interface PeerContact {
  /** The wall time of the last message to the peer, or 0 if there was none. */
  sentAtMs: number
  receivedAtTick: number
}

/** Records when a node last exchanged messages with the nodes of other members. */
export class PeerContacts {
  readonly #contacts = new Map<NodeId, PeerContact>()
  #tick = 0

  tick(): void {
    this.#tick += 1
  }

  recordSent(to: NodeId, wallTimeMs: number): void {
    this.#contactOf(to).sentAtMs = wallTimeMs
  }

  recordReceived(from: NodeId): void {
    this.#contactOf(from).receivedAtTick = this.#tick
  }

  /** Resets the silence of all peers. A new leader needs that, because followers send no messages to each other. */
  restart(): void {
    for (const contact of this.#contacts.values()) contact.receivedAtTick = this.#tick
  }

  sentAtMs(id: NodeId): number {
    return this.#contacts.get(nodeOfMember(id))?.sentAtMs ?? 0
  }

  /** Returns the ticks since a peer's last message, or 0 if there has been no contact. */
  silentTicks(id: NodeId): number {
    const contact = this.#contacts.get(nodeOfMember(id))
    return contact === undefined ? 0 : this.#tick - contact.receivedAtTick
  }

  #contactOf(id: NodeId): PeerContact {
    const nodeId = nodeOfMember(id)
    let contact = this.#contacts.get(nodeId)
    if (contact === undefined) {
      contact = { sentAtMs: 0, receivedAtTick: this.#tick }
      this.#contacts.set(nodeId, contact)
    }
    return contact
  }
}
