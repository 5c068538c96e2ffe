// `store_internal.Region` is DingoDB's format for a replica: on disk, and in the answers of NodeService and DebugService.
import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import { isPlaceholderRange, type KeyRange } from '#database/model/key-range'
import { newReplica, type Replica, type ReplicaStateName } from '#database/model/replica'
import { freezeOf } from '#database/rpc/messages/freeze'
import { messageOf, plainOf } from '#database/rpc/messages/plain'
import { definitionMessage, regionOf, wireRangeOf } from '#database/rpc/messages/region'
import { StoreRegionState } from '#proto/dingodb/common_pb'
import { RegionSchema, type Region as ReplicaMessage } from '#proto/dingodb/store_internal_pb'

/** Returns a replica's range with its keys encoded as they are in the raw engine. */
export const storedRangeOf = ({ range }: Replica): KeyRange => (isPlaceholderRange(range) ? range : encodeRange(range))

/** Converts a replica to its protobuf message. As in DingoDB, the history ends with the present state. */
export function replicaMessage(replica: Replica): ReplicaMessage {
  const { id, parentId, lastChangeJobId, isJoining, incarnation, frozen, recordEpoch } = replica
  const message = messageOf(RegionSchema, {
    id,
    parentId,
    lastChangeJobId,
    encodeRange: wireRangeOf(storedRangeOf(replica)),
    leaderId: replica.leaderStoreId,
    state: StoreRegionState[replica.state],
    historyStates: [...replica.earlierStates, replica.state].map((state) => StoreRegionState[state]),
    disableChange: replica.isChangeDisabled,
    sandbox: { isJoining, incarnation, frozen, recordEpoch },
  })
  message.definition = definitionMessage(replica)
  return message
}

export const encodeReplica = (replica: Replica): Uint8Array => toBinary(RegionSchema, replicaMessage(replica))

/**
 * Decodes the record of a replica. The result has no leader, because the stored one is outdated.
 * @param lostBeforeTerm the term that is stored in a separate record
 * @throws TypeError, SandboxError for an invalid record
 */
export function decodeReplica(bytes: Uint8Array, lostBeforeTerm: number | undefined): Replica {
  const { definition, id, parentId, lastChangeJobId, sandbox, ...message } = fromBinary(RegionSchema, bytes)
  if (definition?.epoch === undefined || definition.range === undefined) {
    throw new TypeError('it lacks the definition of the region, its epoch or its range')
  }
  return {
    ...newReplica(regionOf(definition)),
    ...plainOf({ id, parentId, lastChangeJobId }),
    state: stateOf(message.state),
    earlierStates: message.historyStates.slice(0, -1).map(stateOf),
    recordEpoch: sandbox?.recordEpoch ?? message.historyStates.length,
    incarnation: sandbox?.incarnation ?? 0,
    isJoining: sandbox?.isJoining === true,
    lostBeforeTerm,
    frozen: sandbox?.frozen && freezeOf(sandbox.frozen),
    isChangeDisabled: message.disableChange,
  }
}

function stateOf(state: StoreRegionState): ReplicaStateName {
  if (!(state in StoreRegionState)) throw new TypeError(`its state ${state} is unknown`)
  return StoreRegionState[state] as ReplicaStateName
}

/** Encodes the deletion record of a replica for which the store has no record to copy. */
export const encodeDeletion = (regionId: number, incarnation: number): Uint8Array =>
  toBinary(RegionSchema, messageOf(RegionSchema, { id: regionId, sandbox: { incarnation } }))

/** Reads the incarnation from the result of {@link encodeReplica} or {@link encodeDeletion}. */
export const decodeIncarnation = (bytes: Uint8Array): number =>
  fromBinary(RegionSchema, bytes).sandbox?.incarnation ?? 0
