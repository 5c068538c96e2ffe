import { formatLocation } from '#database/client/regions/region-route'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../cluster-reader'
import type { ComparisonCheck, CoverageOf } from '../health/common/checks'
import type { NodeVersions } from '../health/common/verdict'
import { readVersions } from '../health/node-versions'
import type { KeyView } from '../keys/key-view'
import { createLockWaitBudget, readLockWaits } from '../transactions/lock-waits'
import { readOldLocks, type OldLockHolder } from '../transactions/old-locks'
import { groupDifferences, type DifferenceGroup } from './common/region-differences'
import { compareCluster, type ClusterComparison, type ComparisonOptions } from './compare-cluster'

interface LockProblems {
  /** Transactions that have locked rows for more than ten minutes. */
  readonly oldLocks: readonly OldLockHolder[]
  /** Transactions in a deadlock: each waits for `holder`, which has locked `key`. */
  readonly deadlocks?: ReadonlyArray<{ readonly startTs: bigint; readonly holder: bigint; readonly key: KeyView }>
  readonly coverage: CoverageOf<'locks' | 'deadlocks'>
}

/** The lock problems of a comparison that reads no locks. */
export const SKIPPED_LOCKS: LockProblems = { oldLocks: [], coverage: { locks: 'skipped', deadlocks: 'skipped' } }

/** A comparison for the page: `differences` has only the 10,000 most serious ones. */
export interface ComparisonView extends Omit<ClusterComparison, 'replicaCoverage'>, LockProblems {
  readonly coverage: CoverageOf<ComparisonCheck>
  /** The version of each node. It is set only if all replicas were compared for the page. */
  readonly versions?: NodeVersions | undefined
  /** The groups of all differences, the most serious first. */
  readonly groups: readonly DifferenceGroup[]
  /** The number of all differences, including those that `differences` leaves out. */
  readonly differenceCount: number
  /** Whether differences are left out because a user is changing their regions step by step. */
  readonly omitsStepped?: boolean
}

/** Sending more to the page would take too long. */
const MAX_DIFFERENCES = 10_000

/**
 * Compares the coordinators' map with the stores for the page; see {@link compareCluster}. A full comparison also reads
 * lock problems and the nodes' versions.
 * @throws the errors of the client; SandboxError CLIENT_NOT_FOUND for an unknown region
 */
export async function readComparison(
  reader: ClusterReader,
  options: Pick<ComparisonOptions, 'regionId' | 'onlyMap' | 'withCounts'>,
): Promise<ComparisonView> {
  const isPartial = options.onlyMap === true || options.regionId !== undefined
  const steppedIdsAtStart = reader.steppedRegionIds() ?? []
  const [comparison, lockProblems, versions] = await Promise.all([
    compareCluster(reader, options),
    isPartial ? SKIPPED_LOCKS : readLockProblems(reader, options.withCounts === true),
    isPartial ? undefined : readAllVersions(reader),
  ])
  const stepped = new Set([...steppedIdsAtStart, ...(reader.steppedRegionIds() ?? [])])
  const differences = comparison.differences.filter(({ regionId }) => regionId === undefined || !stepped.has(regionId))
  const view = comparisonViewOf({ ...comparison, differences }, lockProblems, options.withCounts === true)
  return {
    ...view,
    ...(differences.length < comparison.differences.length && { omitsStepped: true }),
    versions,
    differences: view.differences.slice(0, MAX_DIFFERENCES),
  }
}

async function readAllVersions(reader: ClusterReader): Promise<NodeVersions> {
  const { coordinators, stores } = await reader.maps()
  const running = stores.filter(({ state }) => state === 'STORE_NORMAL')
  const nodes = running.map(({ serverLocation, type }) => ({ serverAddress: formatLocation(serverLocation), type }))
  return readVersions(reader.client(), coordinators.addresses, nodes)
}

/** Builds the view of a comparison. It groups the differences, without limiting their number. */
export function comparisonViewOf(
  { replicaCoverage, ...comparison }: ClusterComparison,
  lockProblems: LockProblems,
  withCounts = true,
): ComparisonView {
  const { differences, onlyMap, uncountedIndexes: count = 0 } = comparison
  const uncounted = withCounts ? text('overview.checks.uncounted', { count }) : 'skipped'
  return {
    ...comparison,
    ...lockProblems,
    coverage: {
      replicas: onlyMap ? 'skipped' : replicaCoverage,
      indexes: onlyMap ? 'skipped' : count > 0 ? uncounted : 'complete',
      ...lockProblems.coverage,
    },
    groups: groupDifferences(differences).map(({ differences: _, ...group }): DifferenceGroup => group),
    differenceCount: differences.length,
  }
}

/**
 * Finds old locks and deadlocks.
 * @param isRequested whether the user has asked for it; see {@link readOldLocks}
 * @throws the errors of the client
 */
export async function readLockProblems(reader: ClusterReader, isRequested = true): Promise<LockProblems> {
  const { regions, names } = await reader.maps()
  const transactionalRegions = regions.filter(({ entry }) => isTransactionalKey(entry.range.start))
  const budget = createLockWaitBudget()
  const [oldLocks, waits] = await Promise.all([
    readOldLocks(reader.client(), regions, names, isRequested),
    readLockWaits(reader.client(), transactionalRegions, names, budget),
  ])
  const deadlocks = [...(waits.byHolder ?? [])].flatMap(([holder, waiters]) =>
    waiters.filter(({ isDeadlock }) => isDeadlock).map(({ startTs, key }) => ({ startTs, holder, key })),
  )
  // DingoDB's stores do not know who waits, however the call fails.
  const isUnsupported =
    !reader.hasOwnNodes && budget.error === undefined && waits.byHolder === undefined && transactionalRegions.length > 0
  return {
    oldLocks: oldLocks.holders,
    deadlocks,
    coverage: { locks: oldLocks.coverage, deadlocks: isUnsupported ? 'unsupported' : waits.coverage },
  }
}
