// The shape of a region in the API. To add a column to the Regions screen, see docs/contributing/add-a-screen.md.

import { bytesToHex } from '#base/bytes/hex'
import type { Epoch } from '#database/model/epoch'
import type { IndexSummary } from '#database/model/index-summary'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { MeasuredSize } from '#database/model/mapped-region'
import { usesRaft, type Region } from '#database/model/region'
import type { RegionConcern } from '#database/model/region-choices'
import { keyViewOf } from '../keys/key-view'
import type { Catalogue } from '../tables/catalogue'
import { mapRegionFields, type RegionFieldValues } from './common/region-fields'
import type { RegionFacts } from './region-facts'
import { regionKeys, type RegionKeys } from './region-keys'
import { listedTableIdOf, ownTableIdOf } from './region-map'
import { lagOf, type ReplicaRaftStatus } from './replica-raft'

/** A region as the API lists it: one row of the grid on the Regions screen. */
export interface RegionRow extends MeasuredSize, RegionFieldValues {
  readonly regionId: number
  readonly name: string
  readonly epoch: Epoch
  /** The coordinators' `RegionState`, such as `REGION_NORMAL`. */
  readonly state: string
  /** A `RegionType`, such as `STORE_REGION`. */
  readonly type: string
  /** The region's health problems. A region younger than 10 seconds has none. */
  readonly concerns: readonly RegionConcern[]
  /** Whether a user is changing the region step by step. Its replicas are then expected to differ. */
  readonly isStepped?: boolean

  /** The start of the region's range `[startKey, endKey)`. */
  readonly startKey: RangeEnd
  readonly endKey: RangeEnd
  /** The region's range in terms of the table's own keys. */
  readonly keys: RegionKeys
  /** Whether the region holds keys of transactions, which DingoDB does not count. */
  readonly isTransactional: boolean
  /** The region's table, if it has one. For a region of an index, this is the indexed table. */
  readonly tableId: number | undefined
  readonly tableName: string | undefined
  readonly hasVectors?: true
  /** The state of the leader's index, only for a region with vectors in DingoDB. */
  readonly index?: IndexSummary | undefined

  /** The leader's store, or undefined unless it and a majority of the voters are running. */
  readonly leaderStoreId: number | undefined
  /** The stores that have a replica, voters first. */
  readonly storeIds: number[]
  readonly learnerStoreIds: number[]
  /** A `StorageEngine`, such as `STORE_ENG_RAFT_STORE`. */
  readonly storeEngine: string
  /** The name of the user's own Engine, if one serves the region. */
  readonly addedEngine?: string | undefined
  /** A `RawEngine`, such as `RAW_ENG_ROCKSDB`. */
  readonly rawEngine: string
  /** Whether the region uses Raft. Without Raft, it has one replica and no log. */
  readonly hasRaft: boolean
  /** Whether the region uses MemEngine. Other regions leave it out, because tiles are sent often. */
  readonly isInMemory?: boolean

  /** The coordinators' `RegionRaftStatus`, such as `REGION_RAFT_HEALTHY`. */
  readonly raftStatus: string
  /** The Raft state of the leader, from the last report of its store; undefined without one. */
  readonly raft: ReplicaRaftStatus | undefined
  /** The leader's term. Tiles carry only this part of `raft`, because the rest changes with each write. */
  readonly term: number | undefined
  /** The number of log entries that the slowest follower lacks; undefined without a report. */
  readonly lag: number | undefined
  /** The log index at which the leader last measured the size. */
  readonly metricsIndex: number | undefined
}

/** The start or end key of a region. Much smaller than a `KeyView`, because a page has up to 2,000 of them. */
export interface RangeEnd {
  /** The decoded key, such as `users/user-42`. */
  readonly text: string
  readonly hex: string
}

/** The part of a row that diagrams need. An overview has up to 400 tiles, and is sent up to once a second. */
export type RegionTile = Pick<
  RegionRow,
  | 'regionId'
  | 'name'
  | 'state'
  | 'concerns'
  | 'isStepped'
  | 'keys'
  | 'tableId'
  | 'tableName'
  | 'leaderStoreId'
  | 'storeIds'
  | 'learnerStoreIds'
  | 'hasRaft'
  | 'isInMemory'
  | 'addedEngine'
  | 'term'
  | 'hasVectors'
  | 'index'
  | 'createdAtMs'
>

/** Converts a region's facts to a row of the Regions grid. */
export function regionRow(facts: RegionFacts, names: Catalogue): RegionRow {
  const { entry, status, stats } = facts
  const rangeEnd = (key: Uint8Array): RangeEnd => ({ text: keyViewOf(key, names).text, hex: bytesToHex(key) })
  return {
    ...regionTile(facts, names),
    ...mapRegionFields(facts, (value) => value),
    epoch: entry.epoch,
    type: entry.type,
    startKey: rangeEnd(entry.range.start),
    endKey: rangeEnd(entry.range.end),
    isTransactional: isTransactionalKey(entry.range.start),
    storeEngine: entry.storeEngine,
    rawEngine: entry.rawEngine,
    raftStatus: status.raftStatus,
    raft: stats?.raft,
    lag: lagOf(stats?.raft),
    sizeBytes: stats?.sizeBytes,
    keyCount: stats?.keyCount,
    metricsIndex: stats?.metricsIndex,
  }
}

/** Converts a region's facts to the few fields that diagrams need. */
export function regionTile(facts: RegionFacts, names: Catalogue): RegionTile {
  const { entry, index } = facts
  return {
    regionId: entry.id,
    name: entry.name,
    state: entry.state,
    concerns: facts.concerns,
    keys: keysOfRegion(entry, names),
    tableId: listedTableIdOf(entry) || undefined,
    tableName: facts.tableName,
    leaderStoreId: facts.leaderStoreId,
    storeIds: facts.storeIds,
    learnerStoreIds: facts.learnerStoreIds,
    hasRaft: usesRaft(entry),
    term: facts.stats?.raft?.term,
    ...(entry.createdAtMs > 0 && { createdAtMs: entry.createdAtMs }),
    ...(entry.storeEngine === 'STORE_ENG_MEMORY' && { isInMemory: true }),
    ...(entry.addedEngine !== undefined && { addedEngine: entry.addedEngine }),
    ...(facts.isStepped === true && { isStepped: true }),
    ...(entry.vectorIndex && { hasVectors: true }),
    ...(index && { index }),
  }
}

/** Returns the range of a region in terms of its table's own keys. */
export const keysOfRegion = (region: Region, names: Catalogue): RegionKeys =>
  regionKeys(region, names.table(region.vectorIndex ? ownTableIdOf(region) : region.tableId))
