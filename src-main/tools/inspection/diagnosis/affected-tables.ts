// Adds up the impacts of all problems for each table. "Works" needs evidence: without it, a table's state is unknown.

import { getOrInsert } from '#base/collections'
import type { RegionFacts } from '../regions/region-facts'
import type { RegionKeys } from '../regions/region-keys'
import { ownTableIdOf } from '../regions/region-map'
import { keysOfRegion } from '../regions/region-row'
import { labelOfTable } from '../tables/catalogue'
import type { Evidence } from './check'
import { tableStates, type Impact, type Problem, type TableState } from './common/problem'

/** A table or an index that a problem affects. */
export interface AffectedTable {
  readonly name: string
  /** The state of its worst region. */
  readonly state: TableState
  /** If requests fail: the keys of the first such regions, or `all`. Otherwise none. */
  readonly keys: 'all' | ReadonlyArray<NonNullable<RegionKeys>>
  /** Whether `keys` leaves out some of these regions. */
  readonly hasOtherKeys: boolean
}

const MAX_LISTED_REGIONS = 12

const worse = (left: TableState, right: TableState): TableState =>
  tableStates.indexOf(right) < tableStates.indexOf(left) ? right : left

const concernsAllTables = ({ regionIds, tableIds, storeIds }: Impact): boolean =>
  (regionIds ?? tableIds ?? storeIds) === undefined

/** Returns the tables that some problems affect, the worst first, and then the largest. */
export function findAffectedTables(problems: readonly Problem[], evidence: Evidence): AffectedTable[] {
  const impacts = problems.flatMap((problem) => problem.impacts)
  if (impacts.length === 0) return []
  const { facts, maps } = evidence.known
  const stateOf = regionJudge(impacts, evidence)
  const tables = new Map<number, { name: string; state: TableState; isAffected: boolean; regions: RegionFacts[] }>()
  const tableOf = (id: number, name: string) =>
    getOrInsert(tables, id, () => ({ name, state: 'works' as const, isAffected: false, regions: [] }))
  for (const region of facts) {
    if (region.ownTableName === undefined) continue
    const table = tableOf(ownTableIdOf(region.entry), region.ownTableName)
    const { state, isAffected } = stateOf(region)
    table.regions.push(region)
    table.state = worse(table.state, state)
    table.isAffected ||= isAffected
  }
  // Keys that have no region belong to a table, too.
  for (const { state, tableIds = [] } of impacts) {
    for (const id of tableIds) {
      const name = tables.get(id)?.name ?? labelOfTable(maps.names, id)
      if (name === undefined || state === 'weakened') continue
      const table = tableOf(id, name)
      Object.assign(table, { isAffected: true, state: worse(table.state, state) })
    }
  }
  // A problem of all tables also concerns those of which no region was found.
  if (impacts.some(concernsAllTables)) {
    const { tables: listed, vectorTables } = maps.names
    for (const id of [...listed.map(({ tableId }) => tableId), ...vectorTables.map(({ indexId }) => indexId)]) {
      const name = labelOfTable(maps.names, id)
      if (name !== undefined && !tables.has(id))
        tables.set(id, { name, state: 'unknown', isAffected: true, regions: [] })
    }
  }
  return [...tables.values()]
    .filter(({ isAffected }) => isAffected)
    .sort(
      (left, right) =>
        tableStates.indexOf(left.state) - tableStates.indexOf(right.state) ||
        right.regions.length - left.regions.length,
    )
    .map(({ name, state, regions }): AffectedTable => {
      const worst = state === 'fails' ? regions.filter((region) => stateOf(region).state === state) : []
      if (state === 'fails' && worst.length === regions.length) return { name, state, keys: 'all', hasOtherKeys: false }
      const keys = worst.slice(0, MAX_LISTED_REGIONS).flatMap(({ entry }) => keysOfRegion(entry, maps.names) ?? [])
      return { name, state, keys, hasOtherKeys: keys.length < worst.length }
    })
}

/** Returns a function that gives the state of a region, and whether any of these impacts concerns it. */
function regionJudge(impacts: readonly Impact[], evidence: Evidence) {
  const unreliableIds = new Set(impacts.flatMap(({ storeIds = [] }) => storeIds))
  const isProven = proofOfService(evidence, unreliableIds)
  const stateByRegion = new Map<number, TableState>()
  let stateOfAll: TableState | undefined
  for (const impact of impacts) {
    const { state: claimed, regionIds } = impact
    const state = claimed === 'weakened' ? 'works' : claimed
    if (concernsAllTables(impact)) stateOfAll = worse(stateOfAll ?? state, state)
    for (const id of regionIds ?? []) stateByRegion.set(id, worse(stateByRegion.get(id) ?? state, state))
  }
  return (region: RegionFacts) => {
    const ownState = stateByRegion.get(region.entry.id)
    return {
      state: worse(worse(ownState ?? 'works', stateOfAll ?? 'works'), isProven(region) ? 'works' : 'unknown'),
      isAffected: (ownState ?? stateOfAll) !== undefined || region.storeIds.some((id) => unreliableIds.has(id)),
    }
  }
}

/**
 * Returns a function that says whether a region is known to serve requests. Its leader must just have said that it reaches
 * a majority, and that majority must be on stores without a fault. An Engine that has failed has its own impact. Writes also need the coordinators.
 */
function proofOfService(evidence: Evidence, unreliableIds: ReadonlySet<number>) {
  const { leaders, probed, comparison, overview, known, lastFaultAtMs = -Infinity } = evidence
  // A store that a fault has cut off from the coordinators looks healthy until its heartbeat is late.
  const heardIds = new Set(
    known.maps.stores.flatMap(({ id, lastSeenAtMs }) => (lastSeenAtMs > lastFaultAtMs ? id : [])),
  )
  const hasAnswered = (name: string) =>
    [...probed].some(([check, { coverage = 'complete' }]) => check.name === name && typeof coverage !== 'object')
  const lacksRegions =
    overview.regionsLeftOut !== undefined || comparison?.differenceCount !== comparison?.differences.length
  if (lacksRegions || leaders?.coverage !== 'complete' || !hasAnswered('writes') || !hasAnswered('timestamps'))
    return () => false
  return ({ entry, leaderStoreId, storeIds, learnerStoreIds, isStepped }: RegionFacts): boolean => {
    if (entry.state !== 'REGION_NORMAL' || isStepped === true || leaderStoreId === undefined) return false
    if (leaders.leaderless.has(entry.id) || leaders.unconfirmed.has(entry.id)) return false
    const voterIds = storeIds.filter((id) => !learnerStoreIds.includes(id))
    const reliableCount = voterIds.filter((id) => !unreliableIds.has(id)).length
    const leaderId = leaders.elected.get(entry.id) ?? leaderStoreId
    return heardIds.has(leaderId) && !unreliableIds.has(leaderId) && 2 * reliableCount > voterIds.length
  }
}
