import { create } from '@bufbuild/protobuf'
import type { Region } from '#database/model/region'
import { enumName } from '#database/rpc/messages/enums'
import { lenient } from '#database/rpc/messages/lenient'
import { regionOf } from '#database/rpc/messages/region'
import { RegionDefinitionSchema, StoreRegionState, type BRaftStatus } from '#proto/dingodb/common_pb'
import type { Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import { replicaRaftOf, type ReplicaRaftStatus, type StoreIdOfPeer } from './replica-raft'

/** A replica of a region, as its store reports it. */
export interface ReplicaInfo {
  /** The region as the replica has applied it. */
  readonly region: Region
  /** A `StoreRegionState`, such as `NORMAL`. */
  readonly state: string
  /** The leader in the store's record. The Raft state can be more recent. */
  readonly recordedLeaderId: number | undefined
  /** Whether the Raft node, if any, names a leader. DingoDB's followers sometimes name none although they follow. */
  readonly namesLeader: boolean
  /** The replica's Raft status, or undefined for a region without Raft. */
  readonly raft: ReplicaRaftStatus | undefined
}

const lenientRegionOf = lenient(regionOf)
const NO_DEFINITION = create(RegionDefinitionSchema)
/** Matches the peer id that means "no leader": an empty one, or braft's address of zeros. */
const NO_LEADER_PATTERN = /^(?:0\.0\.0\.0:0.*)?$/

/** Combines a store's responses to GetRegionInfo and GetRaftStatus. */
export const replicaInfoOf = (
  { id, definition = NO_DEFINITION, state, leaderId }: ReplicaRecord,
  status: BRaftStatus | undefined,
  storeIdOf: StoreIdOfPeer,
): ReplicaInfo => ({
  region: lenientRegionOf({ ...definition, id }),
  state: enumName(StoreRegionState, state),
  recordedLeaderId: leaderId > 0n ? Number(leaderId) : undefined,
  namesLeader: status === undefined || !NO_LEADER_PATTERN.test(status.leaderPeerId),
  raft: status && replicaRaftOf(status, storeIdOf),
})

/** Each split adds two states to a replica's history. */
const MAX_EARLIER_STATES = 20

/** Returns a replica's past states. Its history usually ends with the present one. */
export function earlierStatesOf({ historyStates, state }: ReplicaRecord): readonly string[] {
  const earlierStates = historyStates.at(-1) === state ? historyStates.slice(0, -1) : historyStates
  return earlierStates.slice(-MAX_EARLIER_STATES).map((each) => enumName(StoreRegionState, each))
}

/** Whether a replica in this state is being removed by its store, or has been. */
export const isRemovedState = (state: string): boolean =>
  state === 'DELETING' || state === 'DELETED' || state === 'TOMBSTONE'
