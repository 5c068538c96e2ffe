import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { groupBy } from '#base/collections'
import { pluralize } from '#base/strings/pluralize'
import { formatWallTime } from '#database/model/keys/timestamp'
import type { NodeNames } from '#database/model/node-names'
import { roleOfStore, storeRoleNouns } from '#database/model/store'
import type { NodeProblem } from '#locales/tools/problems'
import { english, text } from '#locales/tools/text'
import { withNamedStores } from '../comparison/common/region-differences'
import { qualifiedTableNameOf } from '../comparison/compare-replicas'
import type { ComparisonView } from '../comparison/comparison-view'
import type { ClusterOverview, StoreView } from '../overview/overview'
import { voterCountOf, wantedReplicasOf, type ClusterFacts } from '../regions/region-facts'
import { describeUnfinishedCheck, holdersOf, type FoundProblem, type NodeVersion } from './common/verdict'
import {
  conditionFinding,
  describeRegionDifference,
  createFinding,
  formatList,
  type DoctorFinding,
  type FindingFacts,
} from './findings'
import { formatChecks } from './verdict-text'

/** The evidence that a command has read. The details of its findings come from here. */
export interface ClusterEvidence {
  readonly overview: ClusterOverview
  readonly known: ClusterFacts
  readonly nodes: NodeNames
  readonly versions: readonly NodeVersion[]
  /** The comparison of the replicas with all differences, or undefined after a quick check. */
  readonly comparison: ComparisonView | undefined
}

type ProblemAbout<About> = Extract<FoundProblem, { readonly about: About }>

/** The maximum number of nodes that a finding's first sentence names. */
const MAX_NAMED_NODES = 3

/** Returns the finding that describes a problem. Only `verdictOf` decides what is a problem, and how serious it is. */
export function findingOf(problem: FoundProblem, evidence: ClusterEvidence): DoctorFinding {
  const { overview, known, comparison, nodes } = evidence
  const { stores, conditions, hasOwnNodes = true } = overview
  if (problem.about === 'condition') return conditionFinding(problem.condition, overview.takenAtMs, hasOwnNodes, nodes)
  return createFinding(problem, factsOf(problem, evidence), {
    hasOwnNodes,
    stores,
    conditions,
    regions: new Map(
      known.facts.map(({ entry: { id, state }, storeIds, concerns }) => [
        id,
        { regionId: id, state, storeIds, concerns },
      ]),
    ),
    differences: comparison?.differences ?? [],
    names: nodes,
    list: formatList,
  })
}

function factsOf(problem: Exclude<FoundProblem, ProblemAbout<'condition'>>, evidence: ClusterEvidence): FindingFacts {
  switch (problem.about) {
    case 'stores':
      return storeFacts(problem, evidence)
    case 'coordinators':
      return coordinatorFacts(problem, evidence)
    case 'concern':
    case 'difference':
      return regionFacts(problem, evidence)
    case 'checks':
      return {
        named: formatChecks(problem.checks),
        details: problem.checks.map((check) => evidence.nodes.english(describeUnfinishedCheck(check))),
      }
    case 'cluster':
      return clusterFacts(problem.kind, evidence)
  }
}

/** Returns the short name of a store, or the role and id of another kind of node. */
function nameOf(store: StoreView, nodes: NodeNames): string {
  const role = roleOfStore(store)
  return role === 'store' ? nodes.short(store.storeId) : `${storeRoleNouns[role]} ${store.storeId}`
}

function storeFacts(problem: ProblemAbout<'stores'>, { overview, comparison, nodes }: ClusterEvidence): FindingFacts {
  const { kind, storeIds } = problem
  const stores = overview.stores.filter(({ storeId }) => storeIds.includes(storeId))
  // Only a comparison waits for further heartbeats.
  const mayBeDown = kind === 'store-not-reached' && comparison === undefined
  const describeState = ({ storeId, heartbeatAgeMs, freeBytes = 0, totalBytes = 1 }: StoreView) => {
    if (kind === 'disk-full') return `${Math.floor(100 * (1 - freeBytes / totalBytes))} % full`
    const unread = comparison?.unread.find((each) => each.storeId === storeId)
    if (kind === 'store-not-compared') return unread && nodes.messageOf(unread.error)
    if (overview.outage !== undefined) return 'heartbeats unknown'
    // The list of stores is older than the calls that timed out, so the age would seem too high.
    if (kind === 'store-not-reached') return mayBeDown ? 'not yet reported as offline' : 'sends heartbeats'
    if (heartbeatAgeMs === undefined) return 'never sent a heartbeat'
    return `last heartbeat ${pluralize(Math.round(heartbeatAgeMs / 1_000), 'second')} ago`
  }
  const silence = kind === 'store-offline' && stores.length === 1 ? stores[0]?.silence : undefined
  const how = silence === undefined ? '' : ` (${english(text(`overview.silent.${silence}`, {}))})`
  const timeoutAdvice = silence === 'timeout' ? english(text('overview.silent.timeoutAdvice', {})) : undefined
  return {
    named: stores.length > MAX_NAMED_NODES ? undefined : formatList(stores.map((store) => nameOf(store, nodes))) + how,
    details: stores.map(
      (store) => `${nameOf(store, nodes)} at ${store.serverAddress || 'no address'}: ${describeState(store) ?? ''}`,
    ),
    storeIds,
    places: storeIds.map((storeId) => ({ storeId, mayBeDown })),
    usualAdvice: timeoutAdvice,
  }
}

function coordinatorFacts(problem: ProblemAbout<'coordinators'>, { overview, nodes }: ClusterEvidence): FindingFacts {
  const { addresses } = problem
  const { coordinators } = overview
  const address = coordinators.find(({ isLeader }) => isLeader)?.serverAddress
  const counts = { answering: coordinators.length - addresses.length, count: coordinators.length }
  const leaderLines = address === undefined ? [] : [english(text('overview.silent.leader', { address, ...counts }))]
  const coordinatorNames = addresses.map((address) => {
    if (address === '') return english(text('overview.silent.noAddress', {}))
    const name = nodes.short(coordinators.find(({ serverAddress }) => serverAddress === address)?.nodeId ?? 0)
    return name.startsWith('C') ? `${name} at ${address}` : address
  })
  return {
    named: addresses.length > MAX_NAMED_NODES ? undefined : formatList(coordinatorNames),
    details: [...coordinatorNames, ...leaderLines],
    places: addresses.map((address) => ({ address })),
  }
}

const uniqueIds = (ids: ReadonlyArray<number | undefined>): readonly number[] => [
  ...new Set(ids.filter((id) => id !== undefined)),
]

function regionFacts(problem: ProblemAbout<'concern' | 'difference'>, evidence: ClusterEvidence): FindingFacts {
  const { leaderless } = evidence.overview
  const lines = regionLines(problem, evidence)
  const isReplaced =
    problem.kind === 'region-replaced' && lines.some(({ regionId }) => regionId === leaderless?.regionId)
  return {
    details: lines.map(({ detail }) => detail),
    regionIds: uniqueIds(lines.map(({ regionId }) => regionId)),
    storeIds: uniqueIds(lines.map(({ storeId }) => storeId)),
    places: leaderless !== undefined && (problem.kind === 'no-leader' || isReplaced) ? [leaderless] : lines,
  }
}

interface RegionLine {
  readonly regionId: number | undefined
  readonly storeId: number | undefined
  readonly detail: string
}

/** Returns the detail lines of the affected regions. It prefers those of the comparison, which knows more than the overview. */
function regionLines(
  problem: ProblemAbout<'concern' | 'difference'>,
  { known, comparison, nodes }: ClusterEvidence,
): RegionLine[] {
  const comparisonLines = (comparison?.differences ?? [])
    .filter(
      ({ kind, severity }) => kind === problem.kind && (problem.about === 'concern' || severity === problem.severity),
    )
    .map((difference) => ({
      regionId: difference.regionId,
      storeId: difference.storeId,
      detail: describeRegionDifference(withNamedStores(difference, nodes), nodes),
    }))
  if (problem.about === 'difference') return comparisonLines
  const linesByRegion = groupBy(comparisonLines, ({ regionId }) => regionId)
  // The overview finds only empty indexes, but the comparison also those that lack some vectors.
  const isFoundByComparison = (regionId: number) => problem.kind === 'index-incomplete' && linesByRegion.has(regionId)
  const affected = known.facts.filter(
    ({ entry, concerns }) => concerns.includes(problem.kind) || isFoundByComparison(entry.id),
  )
  // A damaged map can have the same id many times.
  const entries = new Map(affected.map(({ entry }) => [entry.id, entry]))
  return [...entries].flatMap(([regionId, entry]): readonly RegionLine[] => {
    const { names } = known.maps
    const tableName = qualifiedTableNameOf(entry, names)
    const replicas =
      problem.kind === 'under-replicated'
        ? `: ${voterCountOf(entry)} of ${wantedReplicasOf(entry, names)} replicas`
        : ''
    const detail = `region ${regionId}${tableName ? ` (${tableName})` : ''}${replicas}`
    return linesByRegion.get(regionId) ?? [{ regionId, storeId: undefined, detail }]
  })
}

function clusterFacts(kind: NodeProblem, { overview, known, versions, comparison }: ClusterEvidence): FindingFacts {
  const { names } = known.maps
  const { deadlocks = [] } = comparison ?? {}
  const oldLocks = holdersOf(kind, comparison?.oldLocks ?? [])
  if (oldLocks.length > 0) {
    const lockToResolve = oldLocks.find(({ holdsSafePoint }) => holdsSafePoint) ?? oldLocks[0]
    return {
      details: oldLocks.flatMap(({ startTs, startedAtMs, rows }) =>
        rows.map(({ key }) => `${key.text}, by transaction ${startTs} since ${formatWallTime(startedAtMs)} (UTC)`),
      ),
      regionIds: uniqueIds(oldLocks.flatMap(({ rows }) => rows.map(({ regionId }) => regionId))),
      places: [{ keyHex: bytesToHex(lockToResolve?.rows[0]?.key.bytes ?? noBytes) }],
    }
  }
  if (kind === 'deadlock') {
    return {
      details: deadlocks.map(
        ({ startTs, holder, key }) => `transaction ${startTs} waits for ${holder}, which has locked ${key.text}`,
      ),
      places: [{ keyHex: bytesToHex(deadlocks[0]?.key.bytes ?? noBytes) }],
    }
  }
  if (kind === 'versions-differ') {
    const same = [...groupBy(versions, ({ version }) => version)]
    return { details: same.map(([version, nodes]) => `${version}: ${nodes.map(({ address }) => address).join(', ')}`) }
  }
  if (kind === 'tables-unreadable') {
    const unreadableText = pluralize(names.unreadableEntries, 'unreadable entry', 'unreadable entries')
    return { details: [names.sqlError?.message ?? unreadableText] }
  }
  return { details: kind === 'no-coordinator' && overview.error ? [overview.error.message] : [] }
}
