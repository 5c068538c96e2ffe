import { fromBinary } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { Epoch } from '#database/model/epoch'
import type { KeyRange } from '#database/model/key-range'
import type { Peer } from '#database/model/peer'
import type { Region, RegionEntry } from '#database/model/region'
import {
  IndexParameterSchema,
  PeerRole,
  RawEngine,
  RegionState,
  RegionType,
  StorageEngine,
  type Peer as PeerMessage,
  type Range,
  type Region as RegionMessage,
  type RegionDefinition,
  type RegionEpoch,
} from '#proto/dingodb/common_pb'
import { enumName, enumValue } from './enums'
import { toNumber } from './int64'
import { locationMessage, locationOf } from './location'
import { indexFieldsOf } from './vector-index'

/** Converts a protobuf message to a key range. A missing message gives an empty range. */
export const keyRangeOf = (message: Pick<Range, 'startKey' | 'endKey'> | undefined): KeyRange => ({
  start: message?.startKey ?? noBytes,
  end: message?.endKey ?? noBytes,
})

/** Converts a {@link KeyRange} to the fields of DingoDB's Range message. */
export const wireRangeOf = ({ start, end }: KeyRange) => ({ startKey: start, endKey: end })

/**
 * Converts a protobuf message to an epoch. A missing message gives 0-0, which no region has.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for a number above 2^53
 */
export const epochOf = (message: Pick<RegionEpoch, 'confVersion' | 'version'> | undefined): Epoch => ({
  confVersion: toNumber(message?.confVersion ?? 0n, 'The conf_version of the region epoch'),
  version: toNumber(message?.version ?? 0n, 'The version of the region epoch'),
})

/** Converts an epoch to the fields of its protobuf message. */
export const epochMessage = ({ confVersion, version }: Epoch) => ({
  confVersion: BigInt(confVersion),
  version: BigInt(version),
})

/**
 * Converts a protobuf message to a peer.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for an id above 2^53
 */
export const peerOf = (message: PeerMessage): Peer => ({
  storeId: toNumber(message.storeId, 'The id of a store'),
  role: message.role === PeerRole.VOTER ? 'voter' : 'learner',
  serverLocation: locationOf(message.serverLocation),
  raftLocation: locationOf(message.raftLocation),
  incarnation: message.raftLocation?.index ?? 0,
})

/** Converts a peer to its protobuf message. The incarnation becomes the `index` of the Raft location. */
export const peerMessage = (peer: Peer): PeerMessage => ({
  $typeName: 'dingodb.pb.common.Peer',
  storeId: BigInt(peer.storeId),
  role: peer.role === 'voter' ? PeerRole.VOTER : PeerRole.LEARNER,
  serverLocation: locationMessage(peer.serverLocation),
  raftLocation: locationMessage(peer.raftLocation, peer.incarnation),
})

/**
 * Converts a protobuf definition to a region, whose keys share their memory with the message.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for an id above 2^53
 */
export function regionOf(message: RegionDefinition): Region {
  const region: Region = {
    id: toNumber(message.id, 'The id of a region'),
    name: message.name,
    epoch: epochOf(message.epoch),
    range: keyRangeOf(message.range),
    peers: message.peers.map(peerOf),
    storeEngine: enumName(StorageEngine, message.storeEngine),
    rawEngine: enumName(RawEngine, message.rawEngine),
    tenantId: toNumber(message.tenantId, 'The id of a tenant'),
    schemaId: toNumber(message.schemaId, 'The id of a schema'),
    tableId: toNumber(message.tableId, 'The id of a table'),
    indexId: toNumber(message.indexId, 'The id of an index'),
    partitionId: toNumber(message.partId, 'The id of a partition'),
    indexParameter: undefined,
    revision: toNumber(message.revision, 'The revision of a region'),
    ...(message.sandbox !== undefined && { addedEngine: message.sandbox }),
  }
  return message.indexParameter === undefined ? region : { ...region, ...indexFieldsOf(message.indexParameter) }
}

/** Converts a region to its protobuf definition. */
export function definitionMessage(region: Region): RegionDefinition {
  return {
    $typeName: 'dingodb.pb.common.RegionDefinition',
    id: BigInt(region.id),
    name: region.name,
    epoch: { $typeName: 'dingodb.pb.common.RegionEpoch', ...epochMessage(region.epoch) },
    range: { $typeName: 'dingodb.pb.common.Range', ...wireRangeOf(region.range) },
    peers: region.peers.map(peerMessage),
    storeEngine: enumValue(StorageEngine, region.storeEngine),
    rawEngine: enumValue(RawEngine, region.rawEngine),
    tenantId: BigInt(region.tenantId),
    schemaId: BigInt(region.schemaId),
    tableId: BigInt(region.tableId),
    indexId: BigInt(region.indexId),
    partId: BigInt(region.partitionId),
    indexParameter: region.indexParameter && fromBinary(IndexParameterSchema, region.indexParameter),
    revision: BigInt(region.revision),
    sandbox: region.addedEngine,
  }
}

/** The fields that `common.Region` on the wire and `RegionInternal` on the coordinators' disk have in common. */
type EntryFields = Pick<
  RegionMessage,
  'id' | 'epoch' | 'regionType' | 'definition' | 'state' | 'createTimestamp' | 'deletedTimestamp'
>

/** A placeholder for a missing definition: it has no keys and no peers. */
export const NO_DEFINITION: Region = {
  id: 0,
  name: '',
  epoch: { confVersion: 0, version: 0 },
  range: keyRangeOf(undefined),
  peers: [],
  storeEngine: 'STORE_ENG_RAFT_STORE',
  rawEngine: 'RAW_ENG_ROCKSDB',
  tenantId: 0,
  schemaId: 0,
  tableId: 0,
  indexId: 0,
  partitionId: 0,
  indexParameter: undefined,
  revision: 0,
}

/**
 * Converts a protobuf message to an entry of the region map. Without a definition, it has no keys and no peers.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for an id above 2^53
 */
export function regionEntryOf(message: EntryFields): RegionEntry {
  const region = message.definition === undefined ? { ...NO_DEFINITION } : regionOf(message.definition)
  // In Node 20, adding fields after a spread takes several times as long as all the rest.
  return Object.assign(region, {
    id: toNumber(message.id, 'The id of a region'),
    type: enumName(RegionType, message.regionType),
    state: enumName(RegionState, message.state),
    changeCount: Number(message.epoch),
    createdAtMs: Number(message.createTimestamp),
    deletedAtMs: Number(message.deletedTimestamp),
  })
}

/** Converts an entry of the region map to the fields of its protobuf message. */
export function regionEntryMessage(entry: RegionEntry): EntryFields {
  const isDefined = entry.peers.length > 0 || entry.range.end.length > 0
  return {
    id: BigInt(entry.id),
    epoch: BigInt(entry.changeCount),
    regionType: enumValue(RegionType, entry.type),
    definition: isDefined ? definitionMessage(entry) : undefined,
    state: enumValue(RegionState, entry.state),
    createTimestamp: BigInt(entry.createdAtMs),
    deletedTimestamp: BigInt(entry.deletedAtMs),
  }
}
