// The problems of regions have two sources. Each overview has the concerns that the map shows, and the last comparison
// has what only the stores know. These four checks join them in the same way.

import { groupBy, lowerBound } from '#base/collections'
import { indexConcerns, isIndexConcern } from '#database/model/region-choices'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/problem-text'
import { type RegionDifference } from '../../comparison/common/region-differences'
import { qualifiedTableNameOf } from '../../comparison/compare-replicas'
import { failureReason, type Coverage } from '../../coverage'
import { runningStoreIds } from '../../nodes/read-stores'
import { voterCountOf, type ClusterFacts, type RegionFacts } from '../../regions/region-facts'
import { wantedReplicasOf } from '../../regions/wanted-replicas'
import type { Check, Evidence } from '../check'
import { isStepOfChange } from '../common/changes'
import { createProblem, type Impact, type Problem } from '../common/problem'
import { adviceForRegions, type AdviceContext, type RegionProblemKind } from '../common/region-advice'

/** The time for which epochs may differ after a split or merge. DingoDB's stores report the new one by their third heartbeat. */
export const EPOCH_MISMATCH_GRACE_MS = 30_000
/** The number of places for which a problem has steps. */
const MAX_ADVISED_PLACES = 1_000

/** Finds regions without a leader, and replicas that their leader does not reach. */
export const regionsCheck: Check = {
  name: 'regions',
  judge(evidence) {
    const { reports, leaders } = evidence.known.maps
    const { regionsLeftOut: count = 0, takenAtMs } = evidence.overview
    const leftOut = { severity: 'error', isMissingEvidence: true, parameters: { count } } as const
    return {
      problems: [
        ...find(evidence, {
          'no-leader': 'fails',
          'engine-failed': 'fails',
          degraded: 'weakened',
          'replication-lag': 'weakened',
        }),
        ...(count > 0 ? [createProblem('regions-left-out', takenAtMs, leftOut)] : []),
      ],
      coverage: reports.tooLarge ? failureReason(reports.tooLarge) : (leaders?.coverage ?? 'complete'),
    }
  },
}

/** Finds tables with keys that no region has, or with too few replicas. */
export const tablesCheck: Check = {
  name: 'tables',
  judge(evidence) {
    const { sqlError, indexError, unreadableEntries: count } = evidence.known.maps.names
    const { comparison } = evidence
    const problems = find(evidence, { hole: 'fails', 'under-replicated': 'weakened' })
    if (comparison?.hasAllTables === false) {
      const details = [sqlError?.fullText ?? text('problem.tables-unreadable.entries', { count })]
      const fields = { severity: 'warning', isMissingEvidence: true, details } as const
      problems.push(createProblem('tables-unreadable', comparison.takenAtMs, fields))
    }
    const error = sqlError ?? indexError
    const coverage = error
      ? failureReason(error)
      : count > 0
        ? text('overview.checks.unreadableTables', {})
        : 'complete'
    return { problems, coverage }
  },
}

/** Finds replicas that disagree with the coordinators. */
export const replicasCheck: Check = {
  name: 'replicas',
  judge(evidence) {
    const { comparison, comparisonError } = evidence
    const failure: Coverage | undefined =
      comparisonError && text('overview.checks.failed', { error: comparisonError.message })
    const problems = find(evidence, {
      'region-on-no-store': 'fails',
      'region-replaced': 'fails',
      overlap: 'unknown',
      'other-range': 'unknown',
      'other-state': 'unknown',
      'missing-replica': 'weakened',
      'apply-lag': 'weakened',
      'other-epoch': 'weakened',
      'other-leader': 'weakened',
      'unknown-region': 'none',
      'extra-replica': 'none',
      'orphan-region': 'none',
    })
    return { problems, coverage: failure ?? comparison?.coverage.replicas ?? 'skipped' }
  },
}

/** Finds vector indexes that do not work, or lack vectors. */
export const indexesCheck: Check = {
  name: 'indexes',
  judge: (evidence) => ({
    problems: indexConcerns.flatMap((kind) => find(evidence, { [kind]: 'fails' })),
    coverage: evidence.comparison?.coverage.indexes ?? 'skipped',
  }),
}

type RegionImpact = Impact['state'] | 'none'

/** Returns the problems of some kinds, each of which is given with its impact on the affected regions. */
const find = (evidence: Evidence, impacts: Partial<Record<RegionProblemKind, RegionImpact>>): Problem[] =>
  (Object.entries(impacts) as Array<[RegionProblemKind, RegionImpact]>).flatMap(([kind, impact]) =>
    problemsOfKind(kind, impact, evidence),
  )

/** A region that has a problem, and the difference with which the comparison has found it, if it has. */
interface Place {
  readonly regionId: number | undefined
  readonly storeId?: number | undefined
  readonly difference?: RegionDifference
  readonly region?: RegionFacts
}

/** If both sources have a kind of problem, the overview says which regions have it, because it is newer. */
function problemsOfKind(kind: RegionProblemKind, impact: RegionImpact, evidence: Evidence): Problem[] {
  const { comparison, known, isComparisonNew = false } = evidence
  const groups = (comparison?.groups ?? []).filter(
    (each) => each.kind === kind && (kind !== 'no-leader' || isComparisonNew),
  )
  const differences = groups.length === 0 ? [] : (comparison?.differences ?? []).filter((each) => each.kind === kind)
  const placeOf = (difference: RegionDifference): Place => ({ ...difference, difference })
  const regions = regionsWithConcern(kind, evidence)
  const errorCount = groups.find(({ severity }) => severity === 'error')?.count ?? 0
  // The overview finds only empty indexes, but the comparison also those that lack some vectors.
  if (regions.length === 0 || (isIndexConcern(kind) && errorCount >= regions.length)) {
    return groups.map(({ severity, count, foundAtMs }) => {
      const places = differences.filter((each) => each.severity === severity).map(placeOf)
      // An index that could not be rebuilt still answers.
      const state = isIndexConcern(kind) && severity === 'warning' ? 'weakened' : impact
      return regionProblem(
        kind,
        { severity, count, atMs: foundAtMs, to: 'comparison', impact: state },
        places,
        evidence,
      )
    })
  }
  const differencesByRegion = groupBy(differences, ({ regionId }) => regionId)
  // A damaged map can have the same id many times.
  const distinct = regions.filter(({ entry }, index) => entry.id !== regions[index - 1]?.entry.id)
  const places = distinct.flatMap(
    (region) => differencesByRegion.get(region.entry.id)?.map(placeOf) ?? { regionId: region.entry.id, region },
  )
  const severity = impact === 'fails' || errorCount > 0 ? 'error' : 'warning'
  const summary = { severity, count: regions.length, atMs: known.maps.takenAtMs, to: 'regions', impact } as const
  const problem = regionProblem(kind, summary, places, evidence)
  // The sum is NaN unless all regions have reported their numbers.
  const keyCount = kind === 'no-leader' ? regions.reduce((sum, { stats }) => sum + (stats?.keyCount ?? NaN), 0) : 0
  const keys =
    keyCount > 0 ? [text('problem.no-leader.keys', { count: keyCount, keys: keyCount.toLocaleString('en') })] : []
  return [{ ...problem, effect: [...problem.effect, ...keys] }]
}

function regionsWithConcern(kind: RegionProblemKind, { known, changes, epochsDifferForMs = 0 }: Evidence) {
  const counts: Partial<Record<RegionProblemKind, number>> = known.concerns
  if (!counts[kind] || (kind === 'other-epoch' && epochsDifferForMs <= EPOCH_MISMATCH_GRACE_MS)) return []
  const runningIds = runningStoreIds(known.maps.stores)
  const unreachedIdsOf = ({ storeIds, stats }: RegionFacts) => [
    ...storeIds.filter((id) => !runningIds.has(id)),
    ...(stats?.raft?.followers.filter(({ isReached }) => !isReached) ?? []).map(({ storeId }) => storeId),
  ]
  const isChanging = (region: RegionFacts) => {
    // A move explains only that its own replica is not reached.
    const unreachedIds = kind === 'degraded' ? unreachedIdsOf(region) : []
    const storeIds = unreachedIds.length > 0 ? unreachedIds : [undefined]
    return storeIds.every((storeId) => isStepOfChange(changes, { kind, regionId: region.entry.id, storeId }))
  }
  const affected = known.facts.filter(({ concerns }) => concerns.some((concern) => concern === kind))
  return changes.length === 0 ? affected : affected.filter((region) => !isChanging(region))
}

interface Summary {
  readonly severity: Problem['severity']
  readonly count: number
  readonly atMs: number
  readonly to: 'regions' | 'comparison'
  readonly impact: RegionImpact
}

function regionProblem(
  kind: RegionProblemKind,
  summary: Summary,
  places: readonly Place[],
  evidence: Evidence,
): Problem {
  const { severity, count, atMs, to, impact } = summary
  const { overview, known, maxDetails = Infinity } = evidence
  const { leaderless } = overview
  const uniqueIds = (field: 'regionId' | 'storeId') => [...new Set(places.flatMap((place) => place[field] ?? []))]
  const regionIds = uniqueIds('regionId')
  // Only the voters of the first region without a leader were asked.
  const wasAsked = (kind === 'no-leader' || kind === 'region-replaced') && regionIds.includes(leaderless?.regionId ?? 0)
  const advised = wasAsked && leaderless ? [leaderless] : places.slice(0, Math.min(maxDetails, MAX_ADVISED_PLACES))
  // The region of a hole is only its neighbour.
  const where = kind === 'hole' ? { tableIds: tableIdsOf(places, known) } : { regionIds }
  return createProblem(kind, atMs, {
    severity,
    parameters: { count },
    details: places.slice(0, maxDetails).map((place) => lineOf(kind, place, evidence)),
    moreDetails: Math.max(0, places.length - maxDetails),
    hasSafeDetails: true,
    ...adviceForRegions(kind, advised, adviceContextOf(evidence)),
    hasUnlistedChange: kind === 'region-replaced' || kind === 'unknown-region',
    regionIds,
    storeIds: uniqueIds('storeId'),
    impacts: impact === 'none' ? [] : [{ state: impact, ...where }],
    link: { to, count },
  })
}

function tableIdsOf(places: readonly Place[], { maps: { names } }: ClusterFacts): number[] {
  const tableNames = new Set(places.map(({ difference }) => difference?.tableName))
  const vectorTables = names.vectorTables.flatMap(({ indexId }) => names.table(indexId) ?? [])
  return [...names.tables, ...vectorTables]
    .flatMap((table) => [table, ...table.indexes])
    .flatMap(({ schema, name, tableId }) => (tableNames.has(`${schema}.${name}`) ? tableId : []))
}

/** Describes a place in one line, such as `region 1055 (SHOP.ORDERS) on store 20001: 1-0, coordinators: 1-1`. */
function lineOf(
  kind: RegionProblemKind,
  { regionId, storeId, region, difference }: Place,
  evidence: Evidence,
): TextValue {
  const { names } = evidence.known.maps
  const table = difference?.tableName ?? (region && qualifiedTableNameOf(region.entry, names))
  const where =
    regionId === undefined
      ? (table ?? '')
      : text('repairs.line.region', { region: `${regionId}${table ? ` (${table})` : ''}` })
  const place = storeId === undefined ? where : text('repairs.line.onStore', { where, store: text.node(storeId) })
  const withState = (state: TextValue) => text('repairs.line.state', { place, state })
  if (region !== undefined && kind === 'under-replicated')
    return withState(
      text('repairs.line.replicas', {
        count: voterCountOf(region.entry),
        wanted: wantedReplicasOf(region.entry, evidence.known.maps),
      }),
    )
  if (difference === undefined) return place
  const { coordinators, store } = difference
  const storesIn = (ids: string) => text.node(ids.match(/\d+/g)?.map(Number) ?? [])
  switch (kind) {
    case 'apply-lag':
    case 'replication-lag':
      return withState(text('repairs.line.entries', { count: Number(store) }))
    case 'region-on-no-store':
      return withState(text('repairs.line.expectedOn', { stores: storesIn(coordinators) }))
    case 'region-replaced':
      return withState(text('repairs.line.replacedBy', { regions: store }))
    case 'no-leader':
      return coordinators === '' ? place : withState(text('repairs.line.lastLedBy', { store: storesIn(coordinators) }))
    case 'other-leader':
      return withState(
        text('repairs.line.differs', {
          store: storesIn(store),
          coordinators: coordinators ? storesIn(coordinators) : '–',
        }),
      )
    case 'hole':
    case 'overlap':
      return withState(text.key(coordinators))
    case 'other-range':
      return withState(text('repairs.line.differs', { store: text.key(store), coordinators: text.key(coordinators) }))
    case 'other-epoch':
    case 'other-state':
      return withState(text('repairs.line.differs', { store: store || '–', coordinators }))
    default: {
      if (!isIndexConcern(kind)) return place
      const { invalidIds } = difference
      return withState(
        invalidIds ? text('repairs.line.badDimension', { state: store, ids: text.key(invalidIds.join(', ')) }) : store,
      )
    }
  }
}

/** Returns what the rules for advice need of some evidence. */
export function adviceContextOf({ overview, known: { facts }, capabilities, comparison }: Evidence): AdviceContext {
  const advised = ({ entry, storeIds, concerns }: RegionFacts) => ({
    regionId: entry.id,
    state: entry.state,
    storeIds,
    concerns,
  })
  return {
    ownNodes: capabilities.ownNodes,
    stores: overview.stores,
    faults: overview.faults,
    region(regionId) {
      const region = facts[lowerBound(facts, ({ entry }) => entry.id < regionId)]
      return region?.entry.id === regionId ? advised(region) : undefined
    },
    regionsOn: (storeId) => facts.filter(({ storeIds }) => storeIds.includes(storeId)).map(advised),
    differences: comparison?.differences ?? [],
  }
}
