import type { OperationOptions } from '#database/client/cluster-client'
import type { NodeInspection } from '#database/client/inspection-client'
import type { IndexSummary } from '#database/model/index-summary'
import type { MappedRegion } from '#database/model/mapped-region'
import type { ClusterMaps } from '../cluster-reader'
import { ignoreCallFailure } from '../coverage'
import { VectorCounter } from '../vectors/count-vectors'
import {
  queryIndexStates,
  mergeIndexSummaries,
  reportedIndex,
  type IndexSummaries,
} from '../vectors/query-index-states'
import type { DifferenceKind, RegionDifference } from './common/region-differences'
import { createDifference } from './compare-replicas'

const REGIONS_PER_CALL = 100

export interface IndexComparison {
  readonly differences: readonly RegionDifference[]
  /** The number of regions whose stored vectors were not compared with their index. */
  readonly uncounted: number
}

/**
 * Checks the indexes of the vector regions that one store leads, one call at a time. Changes nothing.
 *
 * @param withCounts whether the user has asked for it, so that the store may count its vectors
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function compareIndexes(
  node: NodeInspection,
  ledRegions: readonly MappedRegion[],
  { names, reports }: Pick<ClusterMaps, 'names' | 'reports'>,
  { withCounts, ...options }: OperationOptions & { readonly withCounts: boolean },
): Promise<IndexComparison> {
  const states = await fetchIndexStates(node, ledRegions, options)
  const differences: RegionDifference[] = []
  const counter = withCounts ? new VectorCounter(node, options) : undefined
  let uncounted = 0
  for (const region of ledRegions) {
    const { entry, status } = region
    const add = (kind: DifferenceKind, store: string, overrides: Partial<RegionDifference> = {}) =>
      differences.push(createDifference(kind, entry, names, { storeId: status.lastLeaderId, store, ...overrides }))
    const { state, count } = mergeIndexSummaries(states.get(entry.id), reportedIndex(region, reports)) ?? UNREPORTED
    if (state === 'failed' || state === 'rebuild-failed') {
      add('index-failed', 'is_rebuild_error', { severity: state === 'failed' ? 'error' : 'warning' })
    } else if (!states.has(entry.id)) {
      // Without a direct response there is only the report, which can be a minute old and proves no problem.
      uncounted += 1
    } else if (state === 'not-ready') {
      add('index-not-ready', 'EVECTOR_INDEX_NOT_READY')
    } else if (count === undefined) {
      // These types keep no vectors in memory, so there is nothing to count.
      const hasNoCount = entry.vectorIndex?.type === 'bruteforce' || entry.vectorIndex?.type === 'diskann'
      if (!hasNoCount || state === 'absent') uncounted += 1
    } else if (entry.vectorIndex?.type !== 'bruteforce') {
      const countResult = await counter?.check(entry, count)
      if (countResult === undefined) uncounted += 1
      if ((countResult?.state ?? state) !== 'incomplete') continue
      const { stored, count: indexedCount = 0, invalidIds } = countResult ?? {}
      const storedCountText = stored === undefined ? 'min_id > 0' : `VectorCount ${stored}`
      add('index-incomplete', `${storedCountText}, index ${indexedCount}`, invalidIds && { invalidIds })
    }
  }
  return { differences, uncounted }
}

const UNREPORTED: IndexSummary = { state: 'unreported' }

/** Asks a store for the states of its indexes, page by page. Stops at the first call that fails. */
async function fetchIndexStates(
  node: NodeInspection,
  ledRegions: readonly MappedRegion[],
  options: OperationOptions,
): Promise<IndexSummaries> {
  const states = new Map<number, IndexSummary>()
  for (let pageStart = 0; pageStart < ledRegions.length; pageStart += REGIONS_PER_CALL) {
    const regions = ledRegions.slice(pageStart, pageStart + REGIONS_PER_CALL).map(({ entry }) => entry)
    const page = await queryIndexStates(node, regions, options).catch(ignoreCallFailure)
    if (page === undefined) break
    for (const [regionId, index] of page) states.set(regionId, index)
  }
  return states
}
