import type { Clock } from '#base/env'
import { sortInSlices, forEachInSlices } from '#base/env/time/in-slices'
import type { RegionConcern, RegionGrouping, RegionSortField } from '#database/model/region-choices'
import type { ClusterMaps } from '../cluster-reader'
import { keyViewOf, type TableNames } from '../keys/key-view'
import { clusterFactsOf, type ClusterFacts, type RegionFacts } from './region-facts'
import { listedTableIdOf } from './region-map'
import { regionRow, type RegionRow } from './region-row'
import { lagOf } from './replica-raft'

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
  /** Whether the cluster has a vector index. */
  readonly hasIndexes?: true
  /** The groups on all pages; empty unless the query groups the rows. */
  readonly groups: RegionGroup[]
}

/** The filter, order, grouping and page of a list of regions. */
export interface RegionRowsQuery {
  /** The search text: a region id, or part of the name, table name or start key. Empty matches all regions. */
  readonly text: string
  /** The concerns to filter by. An empty list selects all regions. */
  readonly concerns: readonly RegionConcern[]
  readonly tableId: number | undefined
  readonly storeId: number | undefined
  readonly sortBy: RegionSortField
  readonly descending: boolean
  /** The field by which rows are grouped. Groups are sorted by name. */
  readonly groupBy: RegionGrouping
  readonly offset: number
  /** The maximum number of rows to return, from 1 to 1,000. */
  readonly limit: number
}

/** Consecutive rows with the same table or leader. `offset` is the index of the first one. */
export interface RegionGroup {
  readonly key: string
  readonly label: string
  readonly offset: number
  count: number
}

/** Serves pages of the region list. It caches the last selection, so that scrolling through 100,000 rows sorts them once. */
export class RegionRowsReader {
  readonly #clock: Pick<Clock, 'atEndOfTurn'>
  #cachedSelection:
    | { readonly clusterFacts: ClusterFacts; readonly key: string; readonly selection: Promise<SelectedRegions> }
    | undefined

  constructor(clock: Pick<Clock, 'atEndOfTurn'>) {
    this.#clock = clock
  }

  /** Returns one page of the regions that match a query. */
  async page(maps: ClusterMaps, { offset, limit, ...criteria }: RegionRowsQuery): Promise<RegionRowsPage> {
    const clusterFacts = await clusterFactsOf(maps, this.#clock)
    const key = JSON.stringify(Object.entries(criteria).sort())
    if (this.#cachedSelection?.clusterFacts !== clusterFacts || this.#cachedSelection.key !== key) {
      this.#cachedSelection = { clusterFacts, key, selection: selectRegions(clusterFacts, criteria, this.#clock) }
    }
    const { regions, ...totals } = await this.#cachedSelection.selection
    const rows: readonly RegionRow[] = regions
      .slice(offset, offset + limit)
      .map((facts) => regionRow(facts, maps.names))
    return {
      takenAtMs: maps.takenAtMs,
      rows,
      total: regions.length,
      all: clusterFacts.facts.length,
      concerns: clusterFacts.concerns,
      ...(clusterFacts.facts.some(({ index }) => index !== undefined) && { hasIndexes: true }),
      ...totals,
    }
  }
}

type RegionCriteria = Omit<RegionRowsQuery, 'offset' | 'limit'>

interface SelectedRegions {
  readonly regions: readonly RegionFacts[]
  readonly groups: RegionGroup[]
}

/** Filters, sorts and groups in slices, so that the thread can do other work in between. */
async function selectRegions(
  { facts, maps }: ClusterFacts,
  criteria: RegionCriteria,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<SelectedRegions> {
  const matchesFilter = createFilter(criteria, maps.names)
  const sortValueOf = sortValueGetters[criteria.sortBy]
  const matchingEntries: SortEntry[] = []
  await forEachInSlices(facts, clock, (region) => {
    if (matchesFilter(region)) matchingEntries.push({ facts: region, value: sortValueOf(region) })
  })
  const isInOrder = criteria.sortBy === 'regionId' && !criteria.descending && criteria.groupBy === 'none'
  const sorted = isInOrder ? matchingEntries : await sortInSlices(matchingEntries, clock, createComparator(criteria))
  const regions: RegionFacts[] = []
  const groups: RegionGroup[] = []
  await forEachInSlices(sorted, clock, ({ facts: region }) => {
    if (criteria.groupBy !== 'none') addToGroup(groups, groupOf(region, criteria.groupBy), regions.length)
    regions.push(region)
  })
  return { regions, groups }
}

function createFilter(criteria: RegionCriteria, names: TableNames): (facts: RegionFacts) => boolean {
  const { tableId, storeId } = criteria
  const searchText = criteria.text.trim().toLowerCase()
  const concerns = new Set(criteria.concerns)
  return (facts) =>
    (tableId === undefined || listedTableIdOf(facts.entry) === tableId) &&
    (storeId === undefined || facts.storeIds.includes(storeId)) &&
    (concerns.size === 0 || facts.concerns.some((concern) => concerns.has(concern))) &&
    (searchText === '' || matchesText(facts, searchText, names))
}

/** Returns whether a region matches the search text. The key comes last, because decoding it is expensive. */
function matchesText({ entry, tableName }: RegionFacts, searchText: string, names: TableNames): boolean {
  if (String(entry.id) === searchText || entry.name.toLowerCase().includes(searchText)) return true
  if (tableName?.toLowerCase().includes(searchText) === true) return true
  return keyViewOf(entry.range.start, names).text.toLowerCase().includes(searchText)
}

type Sortable = number | string | undefined

/** The sort value of each field. It comes from the facts, because rows are only built for one page. */
const sortValueGetters = {
  regionId: ({ entry }) => entry.id,
  name: ({ entry }) => entry.name,
  state: ({ entry }) => entry.state,
  startKey: ({ entry }) => toSortableString(entry.range.start),
  leaderStoreId: ({ leaderStoreId }) => leaderStoreId,
  tableName: ({ tableName }) => tableName,
  sizeBytes: ({ stats }) => stats?.sizeBytes,
  keyCount: ({ stats }) => stats?.keyCount,
  appliedIndex: ({ stats }) => stats?.raft?.appliedIndex,
  lag: ({ stats }) => lagOf(stats?.raft),
  term: ({ stats }) => stats?.raft?.term,
} satisfies Readonly<Record<RegionSortField, (facts: RegionFacts) => Sortable>>

/** Converts bytes to a string that sorts in the same order, but many times faster. */
function toSortableString(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
}

/** A region with its sort value, which is computed once instead of in each comparison. */
interface SortEntry {
  readonly facts: RegionFacts
  readonly value: Sortable
}

/** Creates a comparator that orders by group, then by sort value, then by region id. */
function createComparator({ descending, groupBy }: RegionCriteria): (left: SortEntry, right: SortEntry) => number {
  const direction = descending ? -1 : 1
  return (left, right) =>
    (groupBy === 'none' ? 0 : compareGroups(left.facts, right.facts, groupBy)) ||
    compareValues(left.value, right.value, direction) ||
    left.facts.entry.id - right.facts.entry.id
}

/** Compares two sort values. Unknown values come last in both directions. */
function compareValues(left: Sortable, right: Sortable, direction: number): number {
  if (left === undefined || right === undefined) {
    return left === right ? 0 : left === undefined ? 1 : -1
  }
  if (typeof left === 'number' && typeof right === 'number') return (left - right) * direction
  return left < right ? -direction : left > right ? direction : 0
}

type Grouping = Exclude<RegionCriteria['groupBy'], 'none'>

/** Compares regions by group. The table id breaks ties, because schemas may have tables of the same name. */
function compareGroups(left: RegionFacts, right: RegionFacts, groupBy: Grouping): number {
  if (groupBy === 'leader') return compareValues(left.leaderStoreId, right.leaderStoreId, 1)
  return compareValues(left.tableName, right.tableName, 1) || listedTableIdOf(left.entry) - listedTableIdOf(right.entry)
}

const groupOf = ({ entry, tableName = '', leaderStoreId }: RegionFacts, groupBy: Grouping) =>
  groupBy === 'leader'
    ? { key: String(leaderStoreId ?? 0), label: leaderStoreId?.toString() ?? '' }
    : { key: String(listedTableIdOf(entry)), label: tableName }

function addToGroup(groups: RegionGroup[], group: Pick<RegionGroup, 'key' | 'label'>, offset: number): void {
  const lastGroup = groups.at(-1)
  if (lastGroup?.key === group.key) lastGroup.count += 1
  else groups.push({ ...group, offset, count: 1 })
}
