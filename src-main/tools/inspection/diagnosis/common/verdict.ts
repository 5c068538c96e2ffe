import { groupBy } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { conditionSeverity, type ClusterCondition } from '#database/client/common/cluster-conditions'
import { namesCoordinators, outageOf, type CoordinatorOutage } from '#database/client/common/coordinator-outage'
import { isIndexConcern, regionConcerns, type RegionConcern } from '#database/model/region-choices'
import type { Text } from '#locales/text'
import { compareBySeverity, type ConditionKind, type NodeProblem, type RegionProblem } from '#locales/tools/problems'
import { text } from '#locales/tools/text'
import { isOnNoStore, type DifferenceGroup } from '#tools/inspection/comparison/common/region-differences'
import type { CheckName, ComparisonCheck, Coverage, CoverageOf, OverviewCheck } from './checks'

/** The facts about a cluster from which {@link verdictOf} derives its problems. */
export interface Evidence {
  readonly overview: OverviewEvidence
  /** The last comparison of the replicas; undefined if there was none. */
  readonly comparison?: ComparisonEvidence | undefined
  /** The error of the last attempt to compare. There is then no `comparison`. */
  readonly comparisonError?: { readonly message: string } | undefined
  /** Whether the comparison was made for this verdict. Otherwise it can be minutes old. */
  readonly isComparisonNew?: boolean
  /** Whether a store that refuses connections counts as stopped, because no later heartbeat was awaited. */
  readonly mayHaveJustStopped?: boolean
  /** Why the connection to the coordinators is lost; undefined if it is not. */
  readonly connectionError?: SerializedSandboxError | undefined
  /** The time for which some replicas have had another epoch, or Infinity if they cannot catch up by waiting. Default 0. */
  readonly epochsDifferForMs?: number
  /** The versions of the nodes; undefined if they were not read. */
  readonly versions?: NodeVersions | undefined
}

/** The version of each node that has reported one. */
export interface NodeVersions {
  readonly nodes: readonly NodeVersion[]
  readonly coverage: Coverage
}

/** The version that a node runs. */
export interface NodeVersion {
  /** The node's address, as `host:port`. */
  readonly address: string
  /** The product and its version, such as `DingoDB 4.0.0`. */
  readonly version: string
}

/** The part of `ClusterOverview` that the verdict needs. */
interface OverviewEvidence {
  readonly error: SerializedSandboxError | undefined
  readonly leaderWithoutMajority?: string | undefined
  readonly outage?: CoordinatorOutage | undefined
  readonly coordinators: ReadonlyArray<{
    readonly serverAddress: string
    readonly answers: boolean
    readonly isDown: boolean
    readonly isCutOff?: boolean
  }>
  readonly stores: readonly StoreEvidence[]
  readonly conditions: readonly ClusterCondition[]
  readonly concerns: Readonly<Record<RegionConcern, number>>
  readonly leaderless: { readonly regionId: number } | undefined
  readonly hasOwnNodes?: boolean
  readonly folders?: readonly object[] | undefined
  readonly regionsLeftOut?: number | undefined
  readonly coverage: CoverageOf<OverviewCheck>
}

interface StoreEvidence {
  readonly storeId: number
  readonly state: string
  readonly answers: boolean
  readonly silence?: string | undefined
  readonly isUnheard?: boolean
  readonly isOtherNode?: boolean
  readonly hasUnconfirmedLeaders?: boolean
  readonly lastAnswer: { readonly hasHeartbeats: boolean } | undefined
  readonly totalBytes: number | undefined
  readonly freeBytes: number | undefined
}

/** The part of `ComparisonView` that the verdict needs. */
interface ComparisonEvidence {
  readonly groups: readonly DifferenceGroup[]
  readonly differences: ReadonlyArray<Pick<DifferenceGroup, 'kind' | 'regionId'>>
  readonly unread: ReadonlyArray<{ readonly storeId: number; readonly error: { readonly code: string } }>
  readonly hasAllTables: boolean
  readonly oldLocks: readonly LockHolderEvidence[]
  readonly deadlocks?: ReadonlyArray<{ readonly startTs: bigint }>
  readonly coverage: CoverageOf<ComparisonCheck>
}

interface LockHolderEvidence {
  readonly holdsSafePoint: boolean
  readonly isRecent?: boolean
  readonly startedAtMs: number
  readonly rows: ReadonlyArray<{ readonly key: { readonly text: string } }>
}

/** The rows that the transactions of a problem have locked. */
export interface LockedRows {
  /** The names of the first three rows. */
  readonly names: readonly string[]
  readonly hasMore: boolean
  /** The wall time at which the oldest transaction began. */
  readonly sinceMs: number
}

/** The severity of a problem. An error means that requests fail, or may fail silently. */
export type ProblemSeverity = 'error' | 'warning'

/** A problem as plain data. The window and the command line add its messages. */
export type FoundProblem = {
  readonly severity: ProblemSeverity
  /** The number of affected nodes, regions or transactions; otherwise 1. */
  readonly count: number
} & (
  | { readonly about: 'condition'; readonly kind: ConditionKind; readonly condition: ClusterCondition }
  | { readonly about: 'stores'; readonly kind: NodeProblem; readonly storeIds: readonly number[] }
  | { readonly about: 'coordinators'; readonly kind: NodeProblem; readonly addresses: readonly string[] }
  /** The overview has found it, and the regions have it among their `concerns`. */
  | { readonly about: 'concern'; readonly kind: RegionConcern }
  /** A problem that only the comparison has found. */
  | { readonly about: 'difference'; readonly kind: RegionProblem; readonly group: DifferenceGroup }
  | { readonly about: 'cluster'; readonly kind: NodeProblem; readonly lockedRows?: LockedRows }
  | { readonly about: 'checks'; readonly kind: 'not-checked'; readonly checks: readonly UnfinishedCheck[] }
)

interface UnfinishedCheck {
  readonly name: CheckName
  readonly reason: Text
}

/** Names a check, and says why it is incomplete. */
export const describeUnfinishedCheck = ({ name, reason }: UnfinishedCheck): Text =>
  text('overview.checks.line', { name: text(`overview.checks.names.${name}`, {}), reason })

/** The result of one check. A check that has found a problem has a reason, too, if it may have missed others. */
export type CheckResult = { readonly name: CheckName } & (
  | { readonly result: 'clean' | 'unsupported'; readonly reason?: undefined }
  | { readonly result: 'problem'; readonly reason: Text | undefined }
  | { readonly result: 'not-checked'; readonly reason: Text }
)

/** The results of all checks of a cluster. */
export interface Verdict {
  /** The cluster is `healthy` only if every check that it supports is clean. */
  readonly outcome: 'healthy' | 'problems' | 'incomplete'
  readonly checks: readonly CheckResult[]
  /** The problems and the warnings about missing evidence. Errors come first, and causes before their effects. */
  readonly findings: readonly FoundProblem[]
  /** The number of findings that are problems of the cluster. */
  readonly problemCount: number
}

type FindingKind = FoundProblem['kind']

/** The findings that only say that evidence is missing. They make a verdict incomplete. */
const missingEvidenceKinds: ReadonlySet<FindingKind> = new Set([
  'stores-alone',
  'only-folders',
  'rows-not-in-folders',
  'store-not-read',
  'store-not-compared',
  'leaders-unconfirmed',
  'regions-left-out',
  'tables-unreadable',
] as const)

/** The used fraction at which a disk counts as full. DingoDB refuses writes soon afterwards. */
export const FULL_DISK_RATIO = 0.9
/** The free space below which a disk is too full for this program's stores, which preallocate log files. */
const LOW_SPACE_BYTES = 64 * 1024 * 1024
/** The time for which epochs may differ after a split or merge. DingoDB's stores report the new one by their third heartbeat. */
const EPOCH_MISMATCH_GRACE_MS = 30_000
const MAX_NAMED_ROWS = 3

/** Judges a cluster for the Overview screen, `doctor`, `status` and the assistant's tools. */
export function verdictOf(evidence: Evidence): Verdict {
  const findings = findProblems(evidence)
  const problems = findings.filter(({ kind }) => !missingEvidenceKinds.has(kind))
  const unexplained: UnfinishedCheck[] = []
  const checks = (Object.entries(coverageOf(evidence)) as Array<[CheckName, Coverage]>).map(([name, coverage]) => {
    const obstacle = findings.find(({ kind }) => NO_COORDINATORS.includes(kind) || obstacles[name]?.includes(kind))
    if (obstacle === undefined && typeof coverage === 'object') unexplained.push({ name, reason: coverage })
    const hasProblem = problems.some((problem) => checkOf(problem) === name)
    return resultOf(name, hasProblem, obstacle ? text('overview.checks.explained', { kind: obstacle.kind }) : coverage)
  })
  // During an outage many calls fail, and a warning about them would distract from the cause.
  if (unexplained.length > 0 && problems.every(({ severity }) => severity !== 'error')) {
    findings.push({
      about: 'checks',
      kind: 'not-checked',
      severity: 'warning',
      count: unexplained.length,
      checks: unexplained,
    })
  }
  const isClean = checks.every(({ result }) => result === 'clean' || result === 'unsupported')
  const outcome = problems.length > 0 ? 'problems' : isClean ? 'healthy' : 'incomplete'
  return { outcome, checks, findings, problemCount: problems.length }
}

function resultOf(name: CheckName, hasProblem: boolean, coverage: Coverage): CheckResult {
  const reason = coverage === 'skipped' ? text('overview.checks.skipped', {}) : coverage
  if (typeof reason === 'object') return { name, result: hasProblem ? 'problem' : 'not-checked', reason }
  if (hasProblem) return { name, result: 'problem', reason: undefined }
  return { name, result: reason === 'complete' ? 'clean' : reason }
}

const coverageOf = ({ overview, comparison, comparisonError, versions }: Evidence): CoverageOf<CheckName> => ({
  nodes: nodeCoverage(overview),
  ...overview.coverage,
  ...(comparison?.coverage ?? { replicas: 'skipped', indexes: 'skipped', locks: 'skipped', deadlocks: 'skipped' }),
  ...(comparisonError && { replicas: text('overview.checks.failed', { error: comparisonError.message }) }),
  versions: versions?.coverage ?? 'skipped',
})

/** Every node is probed, and a failed probe is a problem. But one reading does not show why a running store is OFFLINE. */
function nodeCoverage({ stores, conditions }: OverviewEvidence): Coverage {
  const explainedIds = storesWithFault(conditions, 'node-cut-off', 'node-disk-hangs')
  const unheard = stores.find(({ isUnheard, storeId }) => isUnheard === true && !explainedIds.includes(storeId))
  return unheard === undefined ? 'complete' : text('overview.checks.unheard', { store: text.node(unheard.storeId) })
}

/** Returns the ids of the stores that have one of these kinds of faults. */
export const storesWithFault = (
  conditions: readonly ClusterCondition[],
  ...kinds: readonly ConditionKind[]
): readonly number[] =>
  conditions
    .flatMap((each) => ('nodes' in each && kinds.includes(each.kind) ? each.nodes : []))
    .flatMap(({ storeId }) => storeId ?? [])

/** The findings with which no check is complete. */
const NO_COORDINATORS: readonly FindingKind[] = ['no-coordinator', 'coordinator-outage', 'stores-alone', 'only-folders']
const SILENT_STORES = ['store-offline', 'store-stopped', 'store-not-reached', 'other-node'] as const
const SILENT_NODES = [...SILENT_STORES, 'coordinator-offline', 'coordinator-not-reached'] as const

/** The other findings that keep a check from being complete, and that already explain why. */
const obstacles: Partial<Record<CheckName, readonly FindingKind[]>> = {
  regions: ['regions-left-out', 'leaders-unconfirmed', 'store-not-reached', 'other-node'],
  tables: ['regions-left-out', 'tables-unreadable'],
  replicas: ['regions-left-out', 'store-not-compared', ...SILENT_STORES],
  indexes: ['regions-left-out'],
  locks: ['regions-left-out'],
  deadlocks: ['regions-left-out'],
  switches: SILENT_NODES,
  versions: SILENT_NODES,
}

const checkByKind: Partial<Record<FindingKind, CheckName>> = {
  'read-only': 'writes',
  'forced-read-only': 'writes',
  'timestamps-ahead': 'timestamps',
  'timestamps-stalled': 'timestamps',
  'gc-stopped': 'gc',
  'safe-point-stuck': 'gc',
  'job-stuck': 'jobs',
  'switched-off': 'switches',
  'disk-full': 'disks',
  'files-damaged': 'disks',
  'no-leader': 'regions',
  hole: 'tables',
  'under-replicated': 'tables',
  'other-epoch': 'replicas',
  'rows-differ': 'replicas',
  'old-locks': 'locks',
  'blocking-locks': 'locks',
  'locks-hold-gc': 'locks',
  deadlock: 'deadlocks',
  'versions-differ': 'versions',
}

/** Returns the check that a problem belongs to. */
function checkOf({ kind, about }: FoundProblem): CheckName {
  if (isIndexConcern(kind)) return 'indexes'
  return checkByKind[kind] ?? (about === 'concern' ? 'regions' : about === 'difference' ? 'replicas' : 'nodes')
}

function findProblems(evidence: Evidence): FoundProblem[] {
  const error = evidence.connectionError ?? evidence.overview.error
  // All other evidence is older than the error, and says nothing about the present.
  if (error !== undefined) {
    const outage = outageOf(error)
    return outage === undefined ? clusterProblem('no-coordinator', 'error', 1) : [conditionToProblem(outage)]
  }
  // Stopped nodes have no leaders, heartbeats or locks that could be late.
  if (evidence.overview.folders !== undefined) return evidence.overview.conditions.map(conditionToProblem)
  const problems = [
    ...findConditionProblems(evidence),
    ...findCoordinatorProblems(evidence),
    ...findCutOffCoordinators(evidence),
    ...findStoreProblems(evidence),
    ...findFullDisks(evidence),
    ...findRegionProblems(evidence),
    ...findLockProblems(evidence),
    ...findVersionMismatch(evidence),
    ...findMissingEvidence(evidence),
  ]
  const rank = ({ severity }: FoundProblem) => (severity === 'error' ? 0 : 1)
  return problems.sort((left, right) => rank(left) - rank(right) || compareBySeverity(left.kind, right.kind))
}

/** Returns one problem of the whole cluster, or none if `count` is 0. */
const clusterProblem = (kind: NodeProblem, severity: ProblemSeverity, count: number): FoundProblem[] =>
  count === 0 ? [] : [{ about: 'cluster', kind, severity, count }]

function findConditionProblems({ overview, comparison }: Evidence): FoundProblem[] {
  const isHeldByLocks = comparison?.oldLocks.some(({ holdsSafePoint }) => holdsSafePoint) ?? false
  return overview.conditions.filter(({ kind }) => kind !== 'safe-point-stuck' || !isHeldByLocks).map(conditionToProblem)
}

function conditionToProblem(condition: ClusterCondition): FoundProblem {
  const { kind } = condition
  return { about: 'condition', kind, severity: conditionSeverity[kind], count: 1, condition }
}

function findCoordinatorProblems({ overview }: Evidence): FoundProblem[] {
  if (overview.outage !== undefined) {
    const outages = namesCoordinators(overview.outage) ? [conditionToProblem(overview.outage)] : []
    return [...outages, ...clusterProblem('stores-alone', 'warning', 1)]
  }
  if (overview.leaderWithoutMajority !== undefined)
    return [conditionToProblem(lostMajorityOutage(overview, overview.leaderWithoutMajority))]
  const silentCoordinators = overview.coordinators.filter(({ answers }) => !answers)
  if (silentCoordinators.length === 0) return []
  const kind = silentCoordinators.every(({ isDown }) => isDown) ? 'coordinator-offline' : 'coordinator-not-reached'
  const addresses = silentCoordinators.map(({ serverAddress }) => serverAddress)
  return [{ about: 'coordinators', kind, severity: 'warning', count: silentCoordinators.length, addresses }]
}

/** Finds the running coordinators that their leader does not reach, unless a fault of their own explains that. */
function findCutOffCoordinators({ overview: { coordinators, conditions } }: Evidence): FoundProblem[] {
  // While the others have a leader, a restored coordinator rejoins as soon as it reaches them.
  const faultyNodes = conditions.flatMap((each) =>
    'nodes' in each && conditionSeverity[each.kind] === 'error' && each.kind !== 'node-outdated' ? each.nodes : [],
  )
  const addresses = coordinators
    .flatMap(({ isCutOff, serverAddress }) => (isCutOff === true ? serverAddress : []))
    .filter((address) => faultyNodes.every((node) => node.address !== address))
  if (addresses.length === 0) return []
  return [
    { about: 'coordinators', kind: 'coordinator-cut-off', severity: 'warning', count: addresses.length, addresses },
  ]
}

/** Describes the outage in which `claimant` leads without a majority. The claimant always counts as responding. */
function lostMajorityOutage({ coordinators }: OverviewEvidence, claimant: string): CoordinatorOutage {
  const silent = coordinators.filter(({ answers, serverAddress }) => !answers && serverAddress !== claimant)
  return {
    kind: 'coordinator-outage',
    answering: coordinators.filter((each) => !silent.includes(each)).map(({ serverAddress }) => serverAddress),
    silent: silent.map((each) => each.serverAddress || `C${coordinators.indexOf(each) + 1}`),
    knowsAll: true,
    claimant,
  }
}

function findStoreProblems({ overview, comparison, mayHaveJustStopped = false }: Evidence): FoundProblem[] {
  const readErrorByStore = new Map(comparison?.unread.map(({ storeId, error }) => [storeId, error]))
  const problemOf = (store: StoreEvidence): NodeProblem | undefined => {
    const { storeId, state, answers, isOtherNode, lastAnswer } = store
    const error = readErrorByStore.get(storeId)
    // Only heartbeats show whether a store is down or out of reach.
    if (overview.outage !== undefined && !answers) return 'store-silent'
    if (overview.outage?.fromStores?.unreadStoreIds.includes(storeId) === true) return 'store-not-read'
    if (state === 'STORE_OFFLINE' || (state !== 'STORE_NORMAL' && !answers)) return 'store-offline'
    if (isOtherNode === true || error?.code === 'NODE_NOT_THE_SAME') return 'other-node'
    if (answers && error !== undefined) return 'store-not-compared'
    if (answers) return store.hasUnconfirmedLeaders === true ? 'leaders-unconfirmed' : undefined
    if (mayHaveJustStopped && store.silence === 'refused') return 'store-stopped'
    return lastAnswer?.hasHeartbeats === false ? 'store-stopped' : 'store-not-reached'
  }
  return [...groupBy(overview.stores, problemOf)].flatMap(([kind, stores]): FoundProblem[] => {
    if (kind === undefined) return []
    const severity = kind === 'store-not-compared' || kind === 'leaders-unconfirmed' ? 'warning' : 'error'
    return [{ about: 'stores', kind, severity, count: stores.length, storeIds: stores.map(({ storeId }) => storeId) }]
  })
}

/** Finds stores with full disks, except those that made the cluster read-only: that problem already names them. */
function findFullDisks({ overview }: Evidence): FoundProblem[] {
  const { hasOwnNodes = true } = overview
  const shortages = overview.conditions.flatMap((each) => (each.kind === 'read-only' ? each.shortages : []))
  const isFull = ({ storeId, freeBytes, totalBytes }: StoreEvidence) => {
    if (freeBytes === undefined || totalBytes === undefined) return false
    if (shortages.some((shortage) => shortage.storeId === storeId)) return false
    return hasOwnNodes ? freeBytes < LOW_SPACE_BYTES : 1 - freeBytes / totalBytes >= FULL_DISK_RATIO
  }
  const storeIds = overview.stores.filter(isFull).map(({ storeId }) => storeId)
  if (storeIds.length === 0) return []
  return [{ about: 'stores', kind: 'disk-full', severity: 'error', count: storeIds.length, storeIds }]
}

/** If the overview and the comparison report the same kind of problem, the overview's count wins: it is newer. */
function findRegionProblems(evidence: Evidence): FoundProblem[] {
  const { overview, comparison, isComparisonNew = false, epochsDifferForMs = 0 } = evidence
  const groups = (comparison?.groups ?? []).filter(({ kind }) => kind !== 'no-leader' || isComparisonNew)
  const concerns = regionConcerns.filter((kind) => {
    if (kind === 'other-epoch' && epochsDifferForMs <= EPOCH_MISMATCH_GRACE_MS) return false
    if (kind === 'no-leader' && areLeaderlessOnNoStore(evidence)) return false
    // The store's own report is the same problem, and also has the reason.
    if (kind === 'engine-failed' && overview.conditions.some((each) => each.kind === 'node-engine-failed')) return false
    // The comparison also counts stored vectors, and names a region for the advice.
    const comparisonGroup = groups.find((group) => group.kind === kind && group.severity === 'error')
    if (isIndexConcern(kind) && (comparisonGroup?.count ?? 0) >= overview.concerns[kind]) return false
    return overview.concerns[kind] > 0
  })
  const overviewProblems = concerns.map((kind): FoundProblem => {
    const isError =
      kind === 'no-leader' ||
      kind === 'engine-failed' ||
      isIndexConcern(kind) ||
      groups.some((group) => group.kind === kind && group.severity === 'error')
    return { about: 'concern', kind, severity: isError ? 'error' : 'warning', count: overview.concerns[kind] }
  })
  const comparisonProblems = groups
    .filter(({ kind }) => !concerns.some((concern) => concern === kind))
    .map((group): FoundProblem => {
      const { kind, severity, count } = group
      return { about: 'difference', kind, severity, count, group }
    })
  return [...overviewProblems, ...comparisonProblems]
}

/** Whether the only leaderless regions are ones that no store has, for which advice about elections would be wrong. */
function areLeaderlessOnNoStore({ overview, comparison }: Evidence): boolean {
  const lostRegions = (comparison?.differences ?? []).filter(isOnNoStore)
  const isFirstLost = lostRegions.some(({ regionId }) => regionId === overview.leaderless?.regionId)
  return isFirstLost && overview.concerns['no-leader'] <= lostRegions.length
}

/** Returns the transactions that a problem of this kind is about. There are none if it is not about old locks. */
export function holdersOf<Holder extends { readonly isRecent?: boolean }>(
  kind: NodeProblem,
  holders: readonly Holder[],
): readonly Holder[] {
  if (kind === 'blocking-locks') return holders.filter(({ isRecent }) => isRecent === true)
  return kind === 'old-locks' || kind === 'locks-hold-gc' ? holders.filter(({ isRecent }) => isRecent !== true) : []
}

function findLockProblems({ comparison }: Evidence): FoundProblem[] {
  const { oldLocks = [], deadlocks = [] } = comparison ?? {}
  const locksBlockingGc = oldLocks.filter(({ holdsSafePoint }) => holdsSafePoint)
  const lockProblem = (kind: NodeProblem, count: number): FoundProblem[] => {
    const holders = holdersOf(kind, oldLocks)
    const rows = holders.flatMap((holder) => holder.rows)
    const lockedRows = {
      names: rows.slice(0, MAX_NAMED_ROWS).map(({ key }) => key.text),
      hasMore: rows.length > MAX_NAMED_ROWS,
      sinceMs: holders[0]?.startedAtMs ?? 0,
    }
    return count === 0 ? [] : [{ about: 'cluster', kind, severity: 'warning', count, lockedRows }]
  }
  return [
    ...clusterProblem('deadlock', 'warning', new Set(deadlocks.map(({ startTs }) => startTs)).size),
    ...lockProblem('locks-hold-gc', locksBlockingGc.length),
    ...lockProblem('old-locks', locksBlockingGc.length > 0 ? 0 : holdersOf('old-locks', oldLocks).length),
    ...lockProblem('blocking-locks', deadlocks.length > 0 ? 0 : holdersOf('blocking-locks', oldLocks).length),
  ]
}

function findVersionMismatch({ versions }: Evidence): FoundProblem[] {
  const { size } = new Set(versions?.nodes.map(({ version }) => version))
  return size > 1 ? clusterProblem('versions-differ', 'warning', size) : []
}

/** Reports the parts of a cluster that could not be read, so that it does not look healthy by mistake. */
function findMissingEvidence({ overview, comparison }: Evidence): FoundProblem[] {
  return [
    ...clusterProblem('regions-left-out', 'error', overview.regionsLeftOut ?? 0),
    ...clusterProblem('tables-unreadable', 'warning', comparison?.hasAllTables === false ? 1 : 0),
  ]
}
