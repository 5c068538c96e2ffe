import type { DifferenceGroup } from '../shared/region-differences'
import { groupDifferences } from '../shared/region-differences'
import type { ClusterReader } from './cluster-reader'
import type { ClusterComparison, ComparisonOptions } from './compare-cluster'
import { compareCluster } from './compare-cluster'
import type { OldLockHolder } from './old-locks'
import { readOldLocks } from './old-locks'

/** A comparison for the page: `differences` has only the 10,000 most serious ones. */
export interface ComparisonView extends ClusterComparison {
  /** Transactions that have locked rows for more than ten minutes. */
  readonly oldLocks: readonly OldLockHolder[]
  /** Of all differences, the most serious first. */
  readonly groups: readonly DifferenceGroup[]
  /** Including those that `differences` leaves out. */
  readonly differenceCount: number
}

/** More would take long to send to a page. */
const MOST_DIFFERENCES = 10_000

/**
 * Compares the coordinators' map with what each store says. Differences are checked again after ten seconds.
 *
 * @param options.regionId compares only this region, and only once
 * @throws the errors of the client; SandboxError CLIENT_NOT_FOUND for an unknown region
 */
export async function readComparison(
  reader: ClusterReader,
  options: Pick<ComparisonOptions, 'regionId' | 'onlyMap' | 'withCounts'>,
): Promise<ComparisonView> {
  const [{ differences, ...rest }, oldLocks] = await Promise.all([
    compareCluster(reader, options),
    options.onlyMap === true || options.regionId !== undefined
      ? []
      : reader.maps().then(({ regions, names }) => readOldLocks(reader.client(), regions, names)),
  ])
  return {
    ...rest,
    oldLocks,
    groups: groupDifferences(differences).map(({ differences: _, ...group }): DifferenceGroup => group),
    differences: differences.slice(0, MOST_DIFFERENCES),
    differenceCount: differences.length,
  }
}
