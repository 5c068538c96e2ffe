import { noBytes } from '../shared/bytes'
import { bytesToHex } from '../shared/hex'
import { isTransactionalKey } from '../shared/store-key'
import type { Clock } from '../env'
import { inSlices } from '../env/in-slices'
import type { BRaftStatus } from '../rpc/generated/dingodb/common_pb'
import {
  RaftNodeState,
  RawEngine,
  RegionRaftStatus,
  RegionState,
  RegionType,
  StorageEngine,
} from '../rpc/generated/dingodb/common_pb'
import type { ClusterMaps } from './cluster-reader'
import type { TableNames } from './key-view'
import { keyViewOf } from './key-view'
import { numberOf } from './plain-message'
import { enumName } from '../rpc/messages/enums'
import type { RegionConcern, RegionGrouping, RegionSortField } from '../shared/region-choices'
import type { FactsOfMaps, MeasuredSize, RegionFacts, StoreIdOfPeer } from './region-facts'
import { factsOfMaps, storeIdLookup } from './region-facts'
import type { RegionKeys } from './region-keys'
import { regionKeys } from './region-keys'
import { sortInSlices } from './sort-in-slices'

/** A region as the API lists it: one row of the grid in Regions. Built by {@link regionRow}. */
export interface RegionRow extends MeasuredSize {
  readonly regionId: number
  readonly name: string
  /** The part of the epoch that grows when replicas are added or removed. */
  readonly confVersion: number
  /** The part of the epoch that grows when the key range changes, by a split or a merge. */
  readonly version: number
  /** The coordinators' `RegionState`, such as `REGION_NORMAL`. */
  readonly state: string
  /** A `RegionType`, such as `STORE_REGION`. */
  readonly regionType: string
  /** The coordinators' `RegionRaftStatus`, such as `REGION_RAFT_HEALTHY`. */
  readonly raftStatus: string
  /** Undefined unless the leader's store and a majority of the voters run. */
  readonly leaderStoreId: number | undefined
  /** The stores that have a replica, voters first. */
  readonly storeIds: number[]
  /** The region has the keys in `[startKey, endKey)`. */
  readonly startKey: RangeEnd
  readonly endKey: RangeEnd
  /** The same range in terms of the table's own keys. */
  readonly keys: RegionKeys
  readonly schemaId: number
  /** 0 if the region belongs to no table. */
  readonly tableId: number
  readonly tableName: string | undefined
  readonly partitionId: number
  /** A `StorageEngine`, such as `STORE_ENG_RAFT_STORE`. */
  readonly storeEngine: string
  /** A `RawEngine`, such as `RAW_ENG_ROCKSDB`. */
  readonly rawEngine: string
  /** Wall time; undefined if the coordinators do not report it. */
  readonly createdAtMs: number | undefined
  /** Wall time of the last update of the region's status; undefined if there was none. */
  readonly lastUpdateMs: number | undefined
  /** Undefined unless the leader has reported its Raft state. */
  readonly raft: ReportedRaft | undefined
  /** The log index at which the leader last measured the size. */
  readonly metricsIndex: number | undefined
  /** Whether the region holds keys of transactions, which DingoDB does not count. */
  readonly isTransactional: boolean
  /** The number of log entries that the slowest follower lacks; undefined without a report. */
  readonly lag: number | undefined
  /** Empty if the region is healthy, or younger than 10 seconds. */
  readonly concerns: readonly RegionConcern[]
}

/** The start or end key of a region. Much smaller than a `KeyView`, because a page has up to 2,000 of them. */
export interface RangeEnd {
  /** The decoded key, such as `users/user-42`. */
  readonly text: string
  readonly hex: string
}

/** The Raft state of a region's leader, from the last report of its store. */
export interface ReportedRaft {
  /** A `RaftNodeState`, such as `STATE_LEADER`. */
  readonly state: string
  /** The read-only flag of braft. */
  readonly readonly: boolean
  readonly term: number
  readonly appliedIndex: number
  readonly committedIndex: number
  /** The oldest entry that is still in the log. */
  readonly firstIndex: number
  readonly lastIndex: number
  /** Entries up to here are on the leader's disk. */
  readonly diskIndex: number
  /** The first entry that waits to be committed. */
  readonly pendingIndex: number
  /** The number of entries that wait to be committed. */
  readonly pendingQueueSize: number
  /** The stores of the followers that keep up with the leader. */
  readonly stableFollowers: number[]
  /** The stores of the followers that are catching up. */
  readonly unstableFollowers: number[]
}

/** One page of the regions that match a {@link RegionRowsQuery}, with totals. */
export interface RegionRowsPage {
  /** Wall time at which the region map was read. */
  readonly takenAtMs: number
  /** At most `limit` rows, beginning at `offset`. */
  readonly rows: readonly RegionRow[]
  /** The number of regions that match, on all pages. */
  readonly total: number
  /** The number of regions in the cluster. */
  readonly all: number
  /** How many regions of the whole cluster have each concern. */
  readonly concerns: Readonly<Record<RegionConcern, number>>
  /** The groups on all pages; empty unless the query groups the rows. */
  readonly groups: RegionGroup[]
}

export interface RegionRowsQuery {
  /** Part of the name, the table's name or the start key, or a region id. Empty for all. */
  readonly text: string
  /** Empty for all. */
  readonly concerns: readonly RegionConcern[]
  readonly tableId: number | undefined
  readonly storeId: number | undefined
  readonly sortBy: RegionSortField
  readonly descending: boolean
  /** Groups are sorted by name. */
  readonly groupBy: RegionGrouping
  readonly offset: number
  /** 1 to 1,000. */
  readonly limit: number
}

/** Consecutive rows with the same table or leader. `offset` is the index of the first one. */
export interface RegionGroup {
  readonly key: string
  readonly label: string
  readonly offset: number
  count: number
}

/** Caches the last selection, so that scrolling through 100,000 rows sorts them once. */
export class RegionRowsReader {
  readonly #clock: Pick<Clock, 'atEndOfTurn'>
  #selected:
    { readonly of: FactsOfMaps; readonly key: string; readonly selection: Promise<SelectedRegions> } | undefined

  constructor(clock: Pick<Clock, 'atEndOfTurn'>) {
    this.#clock = clock
  }

  /** Drops the cache. */
  forget(): void {
    this.#selected = undefined
  }

  async page(maps: ClusterMaps, { offset, limit, ...choice }: RegionRowsQuery): Promise<RegionRowsPage> {
    const of = await factsOfMaps(maps, this.#clock)
    const key = JSON.stringify(Object.entries(choice).sort())
    if (this.#selected?.of !== of || this.#selected.key !== key) {
      this.#selected = { of, key, selection: selectRegions(of, choice, this.#clock) }
    }
    const { regions, ...totals } = await this.#selected.selection
    const rows: readonly RegionRow[] = regions.slice(offset, offset + limit).map((facts) => regionRow(facts, maps))
    return {
      takenAtMs: maps.takenAtMs,
      rows,
      total: regions.length,
      all: of.facts.length,
      concerns: of.concerns,
      ...totals,
    }
  }
}

export function regionRow({ region, report, ...facts }: RegionFacts, { names, stores }: ClusterMaps): RegionRow {
  const { definition, status } = region
  return {
    regionId: facts.regionId,
    name: facts.name,
    confVersion: Number(definition?.epoch?.confVersion ?? 0n),
    version: Number(definition?.epoch?.version ?? 0n),
    state: enumName(RegionState, region.state),
    regionType: enumName(RegionType, region.regionType),
    raftStatus: enumName(RegionRaftStatus, status?.raftStatus ?? 0),
    leaderStoreId: facts.leaderStoreId,
    storeIds: facts.storeIds,
    startKey: rangeEnd(names, definition?.range?.startKey),
    endKey: rangeEnd(names, definition?.range?.endKey),
    keys: regionKeys(definition, names.table(facts.tableId)),
    schemaId: Number(definition?.schemaId ?? 0n),
    tableId: facts.tableId,
    tableName: facts.tableName,
    partitionId: Number(definition?.partId ?? 0n),
    storeEngine: enumName(StorageEngine, definition?.storeEngine ?? 0),
    rawEngine: enumName(RawEngine, definition?.rawEngine ?? 0),
    createdAtMs: timeOf(region.createTimestamp),
    lastUpdateMs: timeOf(status?.lastUpdateTimestamp ?? 0n),
    raft: report?.braftStatus && raftOf(report.braftStatus, storeIdLookup(stores)),
    metricsIndex: numberOf(report?.lastUpdateMetricsLogIndex),
    sizeBytes: facts.sizeBytes,
    keyCount: facts.keyCount,
    isTransactional: isTransactionalKey(definition?.range?.startKey),
    lag: facts.lag,
    concerns: facts.concerns,
  }
}

const rangeEnd = (names: TableNames, key: Uint8Array = noBytes): RangeEnd => ({
  text: keyViewOf(key, names).text,
  hex: bytesToHex(key),
})

const raftOf = (status: BRaftStatus, storeIdOf: StoreIdOfPeer): ReportedRaft => ({
  state: enumName(RaftNodeState, status.raftState),
  readonly: status.readonly,
  term: Number(status.term),
  appliedIndex: Number(status.knownAppliedIndex),
  committedIndex: Number(status.committedIndex),
  firstIndex: Number(status.firstIndex),
  lastIndex: Number(status.lastIndex),
  diskIndex: Number(status.diskIndex),
  pendingIndex: Number(status.pendingIndex),
  pendingQueueSize: Number(status.pendingQueueSize),
  stableFollowers: Object.keys(status.stableFollowers).flatMap((peer) => storeIdOf(peer) ?? []),
  unstableFollowers: Object.keys(status.unstableFollowers).flatMap((peer) => storeIdOf(peer) ?? []),
})

const timeOf = (ms: bigint): number | undefined => (ms > 0n ? Number(ms) : undefined)

/** A query without its page. */
type RegionChoice = Omit<RegionRowsQuery, 'offset' | 'limit'>

interface SelectedRegions {
  readonly regions: readonly RegionFacts[]
  readonly groups: RegionGroup[]
}

/** Filters, sorts and groups in slices, so that the thread can do other work in between. */
async function selectRegions(
  { facts, maps }: FactsOfMaps,
  choice: RegionChoice,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<SelectedRegions> {
  const isWanted = wantedBy(choice, maps.names)
  const valueOf = sortValues[choice.sortBy]
  const wanted: Sorted[] = []
  await inSlices(facts, clock, (region) => {
    if (isWanted(region)) wanted.push({ facts: region, value: valueOf(region) })
  })
  const isInOrder = choice.sortBy === 'regionId' && !choice.descending && choice.groupBy === 'none'
  const sorted = isInOrder ? wanted : await sortInSlices(wanted, clock, comparing(choice))
  const regions: RegionFacts[] = []
  const groups: RegionGroup[] = []
  await inSlices(sorted, clock, ({ facts: region }) => {
    if (choice.groupBy !== 'none') addToGroup(groups, groupOf(region, choice.groupBy), regions.length)
    regions.push(region)
  })
  return { regions, groups }
}

function wantedBy(choice: RegionChoice, names: TableNames): (facts: RegionFacts) => boolean {
  const { tableId, storeId } = choice
  const text = choice.text.trim().toLowerCase()
  const concerns = new Set(choice.concerns)
  return (facts) =>
    (tableId === undefined || facts.tableId === tableId) &&
    (storeId === undefined || facts.storeIds.includes(storeId)) &&
    (concerns.size === 0 || facts.concerns.some((concern) => concerns.has(concern))) &&
    (text === '' || hasText(facts, text, names))
}

/** Decoding the key is expensive, so check it last. */
function hasText({ regionId, name, tableName, region }: RegionFacts, text: string, names: TableNames): boolean {
  if (String(regionId) === text || name.toLowerCase().includes(text)) return true
  if (tableName?.toLowerCase().includes(text) === true) return true
  const startKey = region.definition?.range?.startKey
  return startKey !== undefined && keyViewOf(startKey, names).text.toLowerCase().includes(text)
}

type Sortable = number | string | undefined

const sortValues = {
  regionId: ({ regionId }) => regionId,
  name: ({ name }) => name,
  state: ({ region }) => enumName(RegionState, region.state),
  startKey: ({ region }) => bytesInOrder(region.definition?.range?.startKey),
  leaderStoreId: ({ leaderStoreId }) => leaderStoreId,
  tableName: ({ tableName }) => tableName,
  sizeBytes: ({ sizeBytes }) => sizeBytes,
  keyCount: ({ keyCount }) => keyCount,
  appliedIndex: ({ report }) => numberOf(report?.braftStatus?.knownAppliedIndex),
  lag: ({ lag }) => lag,
  term: ({ report }) => numberOf(report?.braftStatus?.term),
} satisfies Readonly<Record<RegionSortField, (facts: RegionFacts) => Sortable>>

/** Sorts like the bytes, but many times faster. */
function bytesInOrder(bytes: Uint8Array | undefined): string | undefined {
  return bytes && Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}

/** A region with its sort value, which is computed once instead of in each comparison. */
interface Sorted {
  readonly facts: RegionFacts
  readonly value: Sortable
}

/** The id makes the order stable. */
function comparing({ descending, groupBy }: RegionChoice): (left: Sorted, right: Sorted) => number {
  const direction = descending ? -1 : 1
  return (left, right) =>
    (groupBy === 'none' ? 0 : compareGroups(left.facts, right.facts, groupBy)) ||
    compareValues(left.value, right.value, direction) ||
    left.facts.regionId - right.facts.regionId
}

/** Unknown values come last in both directions. */
function compareValues(left: Sortable, right: Sortable, direction: number): number {
  if (left === undefined || right === undefined) {
    return left === right ? 0 : left === undefined ? 1 : -1
  }
  if (typeof left === 'number' && typeof right === 'number') return (left - right) * direction
  return left < right ? -direction : left > right ? direction : 0
}

type Grouping = Exclude<RegionChoice['groupBy'], 'none'>

/** Two schemas may have tables of the same name. */
function compareGroups(left: RegionFacts, right: RegionFacts, groupBy: Grouping): number {
  if (groupBy === 'leader') return compareValues(left.leaderStoreId, right.leaderStoreId, 1)
  return compareValues(left.tableName, right.tableName, 1) || left.tableId - right.tableId
}

const groupOf = ({ tableId, tableName = '', leaderStoreId }: RegionFacts, groupBy: Grouping) =>
  groupBy === 'leader'
    ? { key: String(leaderStoreId ?? 0), label: leaderStoreId?.toString() ?? '' }
    : { key: String(tableId), label: tableName }

function addToGroup(groups: RegionGroup[], group: Pick<RegionGroup, 'key' | 'label'>, offset: number): void {
  const last = groups.at(-1)
  if (last?.key === group.key) last.count += 1
  else groups.push({ ...group, offset, count: 1 })
}
