import type { Store } from '#database/model/store'
import { enumName } from '#database/rpc/messages/enums'
import { lenient } from '#database/rpc/messages/lenient'
import { addressOfPeer } from '#database/rpc/messages/peer-name'
import { plainOf } from '#database/rpc/messages/plain'
import { RaftNodeState, type BRaftStatus } from '#proto/dingodb/common_pb'

/** The Raft state of a replica (`BRaftStatus` in DingoDB's common.proto), with store ids instead of addresses. */
export interface ReplicaRaftStatus {
  /** A `RaftNodeState`, such as `STATE_FOLLOWER`. */
  readonly state: string
  /** The leader's store, or undefined if the replica knows no leader or no store has the leader's address. */
  readonly leaderStoreId: number | undefined
  readonly term: number
  /** The oldest entry that is still in the log. */
  readonly firstIndex: number
  readonly lastIndex: number
  /** The index of the last entry that is on the replica's disk. */
  readonly savedIndex: number
  readonly committedIndex: number
  readonly appliedIndex: number
  /** The first entry that waits to be committed. */
  readonly pendingIndex: number
  /** The number of entries that wait to be committed. */
  readonly pendingQueueSize: number
  /** The read-only flag of braft. */
  readonly readonly: boolean
  /** The followers, in the order of store ids; empty unless this replica leads. */
  readonly followers: readonly FollowerView[]
}

/** A follower, as its leader sees it. */
export interface FollowerView {
  /** The follower's store, or undefined if no store has its address. */
  readonly storeId: number | undefined
  /** Whether the follower has caught up, and so is not among braft's `unstable_followers`. */
  readonly isStable: boolean
  /** Whether the leader is connected to the follower, and its last call succeeded. */
  readonly isReached: boolean
  /** The index of the next log entry that the leader sends to the follower. */
  readonly nextIndex: number
  readonly installingSnapshot: boolean
  readonly consecutiveErrorTimes: number
}

const toPlainStatus = lenient(plainOf<BRaftStatus>)

/** Converts braft's status message, replacing peer addresses with store ids. */
export function replicaRaftOf(message: BRaftStatus, storeIdOf: StoreIdOfPeer): ReplicaRaftStatus {
  const status = toPlainStatus(message)
  const followersOf = (peers: typeof status.stableFollowers, isStable: boolean) =>
    Object.entries(peers).map(([peer, { valid, nextIndex, installingSnapshot, consecutiveErrorTimes }]) => {
      const isReached = valid && consecutiveErrorTimes <= 0
      return { storeId: storeIdOf(peer), isStable, isReached, nextIndex, installingSnapshot, consecutiveErrorTimes }
    })
  return {
    state: enumName(RaftNodeState, status.raftState),
    leaderStoreId: storeIdOf(status.leaderPeerId),
    term: status.term,
    firstIndex: status.firstIndex,
    lastIndex: status.lastIndex,
    savedIndex: status.diskIndex,
    committedIndex: status.committedIndex,
    appliedIndex: status.knownAppliedIndex,
    pendingIndex: status.pendingIndex,
    pendingQueueSize: status.pendingQueueSize,
    readonly: status.readonly,
    followers: followersOf(status.stableFollowers, true)
      .concat(followersOf(status.unstableFollowers, false))
      .sort((left, right) => (left.storeId ?? 0) - (right.storeId ?? 0)),
  }
}

/** Returns the number of log entries that the slowest follower lacks, or undefined without a Raft status. */
export const lagOf = (leader: ReplicaRaftStatus | undefined): number | undefined =>
  leader?.followers.reduce((lag, { nextIndex }) => Math.max(lag, leader.lastIndex - nextIndex + 1), 0)

/** Returns the store id of a peer in a Raft status; undefined for unknown stores. */
export type StoreIdOfPeer = (peer: string) => number | undefined

/** Creates a function that maps a Raft peer's name to its store id. */
export function storeIdLookup(stores: readonly Store[]): StoreIdOfPeer {
  const storeIdByAddress = new Map(stores.map(({ id, raftLocation: { host, port } }) => [`${host}:${port}`, id]))
  return (peer) => (/^\d+$/.test(peer) ? Number(peer) : storeIdByAddress.get(addressOfPeer(peer)))
}
