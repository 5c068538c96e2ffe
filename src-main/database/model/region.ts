import type { DingoEnumName } from './dingo-enum-name'
import type { Epoch } from './epoch'
import { rangesOverlap, type KeyRange } from './key-range'
import type { Peer } from './peer'
import type { VectorIndexDefinition } from './vector-index'

/** The tenant id with which a request asks for the regions of all tenants. Without it, a region map has only those of tenant 0. */
export const ALL_TENANTS = -1

/**
 * A range of keys with its own Raft group. This is what coordinators, stores and clients agree on (`RegionDefinition` in
 * DingoDB's common.proto). The coordinators keep it in a {@link RegionEntry}, each store in a `Replica`.
 */
export interface Region {
  readonly id: number
  readonly name: string
  readonly epoch: Epoch
  /** The region's keys, in the form that clients use, not in the encoding of the engine. */
  readonly range: KeyRange
  readonly peers: readonly Peer[]
  readonly storeEngine: DingoEnumName<'STORE_ENG_RAFT_STORE' | 'STORE_ENG_MONO_STORE' | 'STORE_ENG_MEMORY'>
  /** The name of the user's own Engine, if one serves the region. DingoDB's `storeEngine` then says whether it is replicated. */
  readonly addedEngine?: string | undefined
  readonly rawEngine: DingoEnumName<'RAW_ENG_ROCKSDB' | 'RAW_ENG_BDB' | 'RAW_ENG_XDPROCKS'>
  readonly tenantId: number
  /** The id of the region's schema, or 0 if it has none. The same holds for `tableId`, `indexId` and `partitionId`. */
  readonly schemaId: number
  readonly tableId: number
  readonly indexId: number
  readonly partitionId: number
  /** DingoDB's encoded `IndexParameter`, if the region belongs to an index. */
  readonly indexParameter: Uint8Array | undefined
  /**
   * The decoded `indexParameter`, if the region has vectors. Only `indexParameter` is stored and sent: set both with
   * `indexFieldsOf`.
   */
  readonly vectorIndex?: VectorIndexDefinition | undefined
  /** The revision of DingoDB's metadata in which the region was defined; 0 if it is not recorded. */
  readonly revision: number
}

/** Returns whether the region's engine replicates it with Raft. RocksEngine and MemEngine have one replica and no log. */
export const usesRaft = ({ storeEngine }: Pick<Region, 'storeEngine'>): boolean =>
  storeEngine !== 'STORE_ENG_MONO_STORE' && storeEngine !== 'STORE_ENG_MEMORY'

const builtInEngineNames: Readonly<Record<string, string>> = {
  STORE_ENG_RAFT_STORE: 'raft',
  STORE_ENG_MONO_STORE: 'rocks',
  STORE_ENG_MEMORY: 'memory',
}

/** Returns the name of a region's engine: `raft`, `rocks`, `memory` or that of an added one. An unknown engine keeps its number. */
export const engineNameOf = (region: {
  readonly storeEngine: string
  readonly addedEngine?: string | undefined
}): string => region.addedEngine ?? builtInEngineNames[region.storeEngine] ?? region.storeEngine

/** A region in the coordinators' map: what they know about it beyond its definition. */
export interface RegionEntry extends Region {
  readonly type: RegionTypeName
  readonly state: RegionStateName
  /** How often the coordinators have changed this entry. DingoDB calls it `epoch`, but it is not the region's epoch. */
  readonly changeCount: number
  /** The wall time at which the region was created, or 0 if it is unknown. */
  readonly createdAtMs: number
  /** The wall time at which the region was deleted, or 0 while it exists. */
  readonly deletedAtMs: number
}

/** The type of a region, which decides the kind of node that holds it and the service that answers for it. */
export type RegionTypeName = DingoEnumName<'STORE_REGION' | 'INDEX_REGION' | 'DOCUMENT_REGION'>

/** The state of a region in the coordinators. The spelling is DingoDB's. */
export type RegionStateName = DingoEnumName<`REGION_${
  | 'NONE'
  | 'NEW'
  | 'NORMAL'
  | 'EXPAND'
  | 'EXPANDING'
  | 'EXPANDED'
  | 'SHRINK'
  | 'SHIRINKING'
  | 'SHRANK'
  | 'DELETE'
  | 'DELETING'
  | 'DELETED'
  | 'SPLIT'
  | 'SPLITTING'
  | 'SPLITED'
  | 'MERGE'
  | 'MERGING'
  | 'MERGED'
  | 'ILLEGAL'
  | 'STANDBY'
  | 'TOMBSTONE'}`>

/** Returns the ids of the stores that have a replica, in the order of the peers. */
export const storeIdsOf = ({ peers }: Pick<Region, 'peers'>): number[] => peers.map(({ storeId }) => storeId)

/** Returns the region's peer on a store, or undefined if the store has no replica. */
export const peerOn = ({ peers }: Pick<Region, 'peers'>, storeId: number): Peer | undefined =>
  peers.find((peer) => peer.storeId === storeId)

/** Whether a region has vectors, so that only IndexService may write its rows. */
export const isIndexRegion = ({ vectorIndex }: Region): boolean => vectorIndex !== undefined

/** Whether a region has got keys of another one through splits and merges, which raise the version and create greater ids. */
export const hasSucceeded = (successor: Region, region: Region): boolean =>
  successor.id > region.id &&
  successor.epoch.version > region.epoch.version &&
  rangesOverlap(successor.range, region.range)
