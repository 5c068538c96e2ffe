import type { Store } from '#database/model/store'
import { StoreInState, StoreState, StoreType, type Store as StoreMessage } from '#proto/dingodb/common_pb'
import { StoreEnginesSchema, type StoreEngines } from '#proto/sandbox/replica_report_pb'
import { enumName, enumValue } from './enums'
import { toNumber } from './int64'
import { locationMessage, locationOf } from './location'
import { messageOf, plainOf } from './plain'

/**
 * Converts a protobuf message to a store.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for an id above 2^53
 */
export function storeOf(message: StoreMessage): Store {
  const { maxKeyBytes = 0, maxValueBytes = 0, addedEngines = [] } = message.sandbox ?? {}
  return {
    id: toNumber(message.id, 'The id of a store'),
    type: enumName(StoreType, message.storeType),
    state: enumName(StoreState, message.state),
    inState: enumName(StoreInState, message.inState),
    serverLocation: locationOf(message.serverLocation),
    raftLocation: locationOf(message.raftLocation),
    resourceTag: message.resourceTag,
    keyring: message.keyring,
    leaderWeight: message.leaderNumWeight,
    changeCount: Number(message.epoch),
    createdAtMs: Number(message.createTimestamp),
    lastSeenAtMs: Number(message.lastSeenTimestamp),
    ...(maxKeyBytes > 0 && { limits: { maxKeyBytes, maxValueBytes } }),
    ...(addedEngines.length > 0 && { addedEngines: plainOf(addedEngines) }),
  }
}

/** Converts a store to its protobuf message. */
export function storeMessage(store: Store): StoreMessage {
  return {
    $typeName: 'dingodb.pb.common.Store',
    id: BigInt(store.id),
    storeType: enumValue(StoreType, store.type),
    state: enumValue(StoreState, store.state),
    inState: enumValue(StoreInState, store.inState),
    serverLocation: locationMessage(store.serverLocation),
    raftLocation: locationMessage(store.raftLocation),
    resourceTag: store.resourceTag,
    keyring: store.keyring,
    leaderNumWeight: store.leaderWeight,
    epoch: BigInt(store.changeCount),
    createTimestamp: BigInt(store.createdAtMs),
    lastSeenTimestamp: BigInt(store.lastSeenAtMs),
    sandbox: storeEnginesMessage(store),
  }
}

/** Returns the message that says how a store's engines differ from the usual ones, or undefined if they do not. */
export function storeEnginesMessage({
  limits,
  addedEngines = [],
}: Pick<Store, 'limits' | 'addedEngines'>): StoreEngines | undefined {
  if (limits === undefined && addedEngines.length === 0) return undefined
  return messageOf(StoreEnginesSchema, { ...limits, addedEngines: [...addedEngines] })
}
