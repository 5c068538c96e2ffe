import { Budget } from '#base/budget'
import { lowerBound } from '#base/collections'
import type { NodeInspection } from '#database/client/cluster-client'
import { readRaftStatuses } from '#database/client/regions/read-raft-statuses'
import type { Epoch } from '#database/model/epoch'
import type { KeyRange } from '#database/model/key-range'
import { peerOn, usesRaft } from '#database/model/region'
import { DebugType } from '#proto/dingodb/debug_pb'
import { ignoreCallFailure } from '../coverage'
import { keyViewOf } from '../keys/key-view'
import { tableNameFromRegionName } from '../regions/region-facts'
import type { RegionKeys } from '../regions/region-keys'
import { lacksKeys, ownTableIdOf } from '../regions/region-map'
import { keysOfRegion } from '../regions/region-row'
import { earlierStatesOf, replicaInfoOf, type ReplicaInfo } from '../regions/replica-info'
import { storeIdLookup } from '../regions/replica-raft'
import { labelOfTable } from '../tables/catalogue'
import type { RecordCounts } from './common/store-views'
import { contactSource, readRecordIds, type StoreSource } from './store-source'

/** A store's record of one region (an entry of StoreRegionMeta), with the state of its log. */
export interface StoreRecord {
  readonly regionId: number
  readonly name: string
  readonly tableName: string | undefined
  /** The key range, or undefined if it is empty, as after a merge or before a split. */
  readonly range: KeyRange | undefined
  readonly keys: RegionKeys
  /** Both ends of the range as stored keys, for a region whose table is unknown. */
  readonly bounds: readonly [start: string, end: string]
  /** A `StoreRegionState`, such as `TOMBSTONE`. */
  readonly state: string
  /** The last 20 earlier states, oldest first. */
  readonly earlierStates: readonly string[]
  readonly epoch: Epoch
  /** The role in Raft. It is `alone` if the engine has no Raft, and `none` if no Raft node runs. */
  readonly role: 'leader' | 'follower' | 'learner' | 'candidate' | 'failed' | 'stopped' | 'alone' | 'none'
  readonly appliedIndex: number | undefined
  readonly firstIndex: number | undefined
  readonly lastIndex: number | undefined
  /** Whether the coordinators list this replica, the region only on other stores, or not the region at all. */
  readonly listing: 'listed' | 'elsewhere' | 'absent' | 'unknown'
}

/** Selects a part of a store's records, which are sorted by region id. */
export interface RecordQuery {
  /** Digits that the region id must contain. */
  readonly text?: string | undefined
  readonly onlyUnlisted?: boolean | undefined
  readonly offset: number
  readonly limit: number
}

/** The selected records of a store, and the counts of all. */
export interface StoreRecords extends RecordCounts {
  readonly takenAtMs: number
  /** The number of records that pass the filters. */
  readonly matchCount: number
  readonly offset: number
  readonly records: readonly StoreRecord[]
}

const RECORDS_PER_CALL = 1_000

/**
 * Reads the ids of all records of a store, and the details of only the selected ones.
 * @throws SandboxError CLIENT_TOO_LARGE; the errors of `contactStore`
 */
export async function readStoreRecords(source: StoreSource, query: RecordQuery): Promise<StoreRecords> {
  const { text = '', onlyUnlisted = false, offset, limit } = query
  const node = await contactSource(source)
  const { ids, leaderIds } = await readRecordIds(node, source.options)
  const unlistedIds = ids.filter((id) => ['elsewhere', 'absent'].includes(listingOf(source, id)))
  const isCompared = source.hasCoordinators && (source.maps.regionsLeftOut ?? 0) === 0
  const matchingIds = (onlyUnlisted && isCompared ? unlistedIds : ids).filter((id) => String(id).includes(text))
  const wantedIds = matchingIds.slice(offset, offset + limit)
  const options = { ...source.options, budget: new Budget('replicas') }
  const pages: StoreRecord[][] = []
  for (let start = 0; start < wantedIds.length; start += RECORDS_PER_CALL) {
    pages.push(await readPage({ ...source, options }, node, wantedIds.slice(start, start + RECORDS_PER_CALL)))
  }
  return {
    takenAtMs: source.reader.nowMs,
    recordCount: ids.length,
    leaderCount: source.reader.folders ? undefined : leaderIds.length,
    unlistedCount: isCompared ? unlistedIds.length : undefined,
    matchCount: matchingIds.length,
    offset,
    records: pages.flat(),
  }
}

function listingOf({ maps, store, hasCoordinators }: StoreSource, regionId: number): StoreRecord['listing'] {
  if (!hasCoordinators) return 'unknown'
  const { regions, regionsLeftOut = 0 } = maps
  const region = regions[lowerBound(regions, ({ entry }) => entry.id < regionId)]?.entry
  if (region?.id !== regionId) return regionsLeftOut > 0 ? 'unknown' : 'absent'
  return peerOn(region, store.id) === undefined ? 'elsewhere' : 'listed'
}

async function readPage(source: StoreSource, node: NodeInspection, ids: readonly number[]): Promise<StoreRecord[]> {
  const { store, options } = source
  const { names, stores } = source.maps
  const { regionMetaDetails } = await node.debug(DebugType.STORE_REGION_META_DETAILS, ids, options)
  const recordsById = new Map(regionMetaDetails?.regions.map((record) => [Number(record.id), record]))
  // The store may have removed a record since it listed them.
  const records = ids.flatMap((id) => recordsById.get(id) ?? [])
  const statuses = byRegion(await readRaftStatuses(node, records, options))
  // These saved indexes lag behind those of a running Raft node, so they only stand in for it.
  const stoppedIds = records.filter(({ id }) => !statuses.has(id)).map(({ id }) => Number(id))
  const ask = async (type: DebugType) =>
    stoppedIds.length === 0 ? undefined : node.debug(type, stoppedIds, options).catch(ignoreCallFailure)
  const applied = byRegion((await ask(DebugType.STORE_RAFT_META))?.raftMeta?.raftMetas)
  const logs = byRegion((await ask(DebugType.RAFT_LOG_META))?.raftLogMetas)
  const storeIdOf = storeIdLookup(stores)
  return records.map((record) => {
    const replica = replicaInfoOf(record, statuses.get(record.id)?.raftStatus, storeIdOf)
    const { region, state, raft } = replica
    const log = raft ?? logs.get(record.id)
    const indexOf = (index: number | bigint | undefined) =>
      index !== undefined && usesRaft(region) ? Number(index) : undefined
    return {
      regionId: region.id,
      name: region.name,
      tableName: labelOfTable(names, ownTableIdOf(region)) ?? tableNameFromRegionName(region.name),
      range: lacksKeys(region) ? undefined : region.range,
      keys: lacksKeys(region) ? undefined : keysOfRegion(region, names),
      bounds: [keyViewOf(region.range.start, names).text, keyViewOf(region.range.end, names).text],
      state,
      earlierStates: earlierStatesOf(record),
      epoch: region.epoch,
      role: roleOf(replica, store.id),
      appliedIndex: indexOf((raft ?? applied.get(record.id))?.appliedIndex),
      firstIndex: indexOf(log?.firstIndex),
      lastIndex: indexOf(log?.lastIndex),
      listing: listingOf(source, region.id),
    }
  })
}

const byRegion = <Item extends { readonly regionId: bigint }>(items: readonly Item[] = []) =>
  new Map(items.map((item) => [item.regionId, item]))

function roleOf({ region, raft }: ReplicaInfo, storeId: number): StoreRecord['role'] {
  if (!usesRaft(region)) return 'alone'
  const state = raft?.state
  if (state === 'STATE_LEADER' || state === 'STATE_TRANSFERRING') return 'leader'
  if (state === 'STATE_FOLLOWER') return peerOn(region, storeId)?.role === 'learner' ? 'learner' : 'follower'
  if (state === 'STATE_CANDIDATE') return 'candidate'
  if (state === 'STATE_SHUTDOWN') return 'stopped'
  return state === 'STATE_ERROR' ? 'failed' : 'none'
}
