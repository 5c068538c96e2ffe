import { isTransactionalKey } from '#database/model/keys/store-key'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../cluster-reader'
import type { Coverage } from '../coverage'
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
  readonly coverage: Readonly<Record<'locks' | 'deadlocks', Coverage>>
}

/** The lock problems of a comparison that reads no locks. */
const SKIPPED_LOCKS: LockProblems = { oldLocks: [], coverage: { locks: 'skipped', deadlocks: 'skipped' } }

/** A comparison with the problems of locks. `differences` may have only the most serious ones. */
export interface ComparisonResult extends Omit<ClusterComparison, 'replicaCoverage'>, LockProblems {
  readonly coverage: Readonly<Record<'replicas' | 'indexes' | 'locks' | 'deadlocks', Coverage>>
  /** The groups of all differences, the most serious first. */
  readonly groups: readonly DifferenceGroup[]
  /** The number of all differences, including those that `differences` leaves out. */
  readonly differenceCount: number
  /** Whether differences are left out because a user is changing their regions step by step. */
  readonly omitsStepped?: boolean
}

const RETRY_PAUSE_MS = 2_000

/**
 * Compares the coordinators' map with the stores; see {@link compareCluster}. A full comparison also reads the problems
 * of locks.
 * @throws the errors of the client; SandboxError CLIENT_NOT_FOUND for an unknown region
 */
export async function readComparison(
  reader: ClusterReader,
  { maxDifferences = Infinity, ...options }: ComparisonOptions & { readonly maxDifferences?: number },
): Promise<ComparisonResult> {
  const { onlyMap = false, withCounts = false, regionId, signal } = options
  /** Reads once more after a pause if the result has a gap, because a region may just have moved or changed its leader. */
  async function withRetry<Result>(read: () => Promise<Result>, hasGap: (result: Result) => boolean): Promise<Result> {
    const first = await read()
    if (!hasGap(first) || !reader.capabilities.live) return first
    await reader.clock.sleep(RETRY_PAUSE_MS, signal)
    reader.invalidateTables()
    return read()
  }
  const steppedIdsAtStart = reader.steppedRegionIds() ?? []
  const [{ replicaCoverage, ...comparison }, lockProblems] = await Promise.all([
    withRetry(
      () => compareCluster(reader, options),
      (result) => typeof result.replicaCoverage === 'object' && result.unread.length === 0,
    ),
    onlyMap || regionId !== undefined || reader.folders !== undefined
      ? SKIPPED_LOCKS
      : withRetry(
          () => readLockProblems(reader, withCounts),
          ({ coverage: { locks } }) => typeof locks === 'object' && locks.id === 'overview.checks.failed',
        ),
  ])
  const stepped = new Set([...steppedIdsAtStart, ...(reader.steppedRegionIds() ?? [])])
  const differences = comparison.differences.filter(
    (each) => each.regionId === undefined || !stepped.has(each.regionId),
  )
  const { uncountedIndexes: count = 0 } = comparison
  const uncounted = withCounts ? text('overview.checks.uncounted', { count }) : 'skipped'
  return {
    ...comparison,
    ...lockProblems,
    coverage: {
      replicas: onlyMap ? 'skipped' : replicaCoverage,
      indexes: onlyMap ? 'skipped' : count > 0 ? uncounted : 'complete',
      ...lockProblems.coverage,
    },
    groups: groupDifferences(differences, comparison.takenAtMs),
    differences: differences.slice(0, maxDifferences),
    differenceCount: differences.length,
    ...(differences.length < comparison.differences.length && { omitsStepped: true }),
  }
}

/**
 * Finds old locks and deadlocks.
 * @param isRequested whether the user has asked for it; see {@link readOldLocks}
 * @throws the errors of the client
 */
async function readLockProblems(reader: ClusterReader, isRequested: boolean): Promise<LockProblems> {
  const { regions, names } = await reader.maps()
  const transactionalRegions = regions.filter(({ entry }) => isTransactionalKey(entry.range.start))
  const budget = createLockWaitBudget()
  const [oldLocks, waits] = await Promise.all([
    readOldLocks(reader.client, regions, names, isRequested),
    readLockWaits(reader.client, transactionalRegions, names, budget),
  ])
  const deadlocks = [...(waits.byHolder ?? [])].flatMap(([holder, waiters]) =>
    waiters.filter(({ isDeadlock }) => isDeadlock).map(({ startTs, key }) => ({ startTs, holder, key })),
  )
  // DingoDB's stores do not know who waits, however the call fails.
  const isUnsupported =
    !reader.capabilities.ownNodes &&
    budget.error === undefined &&
    waits.byHolder === undefined &&
    transactionalRegions.length > 0
  return {
    oldLocks: oldLocks.holders,
    deadlocks,
    coverage: { locks: oldLocks.coverage, deadlocks: isUnsupported ? 'unsupported' : waits.coverage },
  }
}
