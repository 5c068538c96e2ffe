import type { IndexSummary } from '../shared/index-summary'
import type { MappedRegion } from '../shared/model/mapped-region'
import type { Region } from '../shared/model/region'
import type { DifferenceKind, RegionDifference } from '../shared/region-differences'
import type { OperationOptions } from '../client/cluster-client'
import type { NodeInspection } from '../client/inspection-client'
import { errnoOf } from '../rpc/dingo-error'
import type { IndexSummaries } from './ask-indexes'
import { askIndexes, newestIndex, reportedIndex } from './ask-indexes'
import type { ClusterMaps } from './cluster-reader'
import { difference } from './compare-replicas'
import { unanswered } from './read-conditions'

const REGIONS_PER_CALL = 100
/** To count, a store reads all keys of the region. These limits are for each store. */
const MOST_COUNTED_REGIONS = 200
const MOST_COUNTED_VECTORS = 2_000_000
/** To find a moment without writes. */
const COUNT_ATTEMPTS = 3

export interface IndexComparison {
  readonly differences: readonly RegionDifference[]
  /** Regions whose stored vectors were not compared with their index, although it is ready. */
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
  led: readonly MappedRegion[],
  { names, reports }: Pick<ClusterMaps, 'names' | 'reports'>,
  { withCounts, ...options }: OperationOptions & { readonly withCounts: boolean },
): Promise<IndexComparison> {
  const asked = await askInPages(node, led, options)
  const differences: RegionDifference[] = []
  const left = { regions: withCounts ? MOST_COUNTED_REGIONS : 0, vectors: MOST_COUNTED_VECTORS }
  let uncounted = 0
  for (const region of led) {
    const { entry, status } = region
    const add = (kind: DifferenceKind, store: string, more: Partial<RegionDifference> = {}) =>
      differences.push(difference(kind, entry, names, { storeId: status.lastLeaderId, store, ...more }))
    const reported = reportedIndex(region, reports)
    const { state, count, failure, build } = newestIndex(asked.get(entry.id), reported) ?? UNREPORTED
    // The comparison itself has opened a closed region.
    if (reported?.state === 'closed') continue
    if (state === 'failed' || state === 'rebuild-failed') {
      add('index-failed', failure ?? 'is_rebuild_error', { severity: state === 'failed' ? 'error' : 'warning' })
    } else if (!asked.has(entry.id)) {
      // A report can be a minute old.
      if (state === 'ready') uncounted += 1
    } else if (state === 'not-ready' || state === 'building') {
      const progress = build?.total === undefined ? '' : ` (${String(build.done)} / ${String(build.total)})`
      add('index-not-ready', `EVECTOR_INDEX_NOT_READY${progress}`)
    } else if (count !== undefined && entry.vectorIndex?.type !== 'bruteforce') {
      const mayCount = left.regions > 0 && count <= left.vectors
      const counts = mayCount ? await countAtRest(node, entry, options) : undefined
      if (mayCount) left.regions -= 1
      // A store that did not answer in time gets no more of these calls.
      if (counts === 'silent') left.regions = 0
      if (typeof counts !== 'object') {
        uncounted += 1
        continue
      }
      const { stored, indexed } = counts
      left.vectors -= stored
      // The opposite is normal: expired vectors stay in DingoDB's index.
      if (stored > indexed) add('index-incomplete', `VectorCount ${String(stored)}, index ${String(indexed)}`)
    }
  }
  return { differences, uncounted }
}

const UNREPORTED: IndexSummary = { state: 'unreported' }

/** Stops at the first call that fails. */
async function askInPages(
  node: NodeInspection,
  led: readonly MappedRegion[],
  options: OperationOptions,
): Promise<IndexSummaries> {
  const asked = new Map<number, IndexSummary>()
  for (let from = 0; from < led.length; from += REGIONS_PER_CALL) {
    const regions = led.slice(from, from + REGIONS_PER_CALL).map(({ entry }) => entry)
    const page = await askIndexes(node, regions, options).catch(unanswered)
    if (page === undefined) break
    for (const [regionId, index] of page) asked.set(regionId, index)
  }
  return asked
}

/** Both counts, from a period in which the region applied no entry. Undefined if there was none, or the store has refused a call. */
async function countAtRest(node: NodeInspection, region: Region, options: OperationOptions) {
  const position = async () => (await node.raftStatus([region.id], options))[0]?.raftStatus
  try {
    for (let attempt = 0; attempt < COUNT_ATTEMPTS; attempt++) {
      const before = await position()
      if (before === undefined) return undefined
      if (before.knownAppliedIndex < before.lastIndex) continue
      // In this order, a vector that expires in between is not missed.
      const indexed = await node.indexedVectors(region, options)
      const stored = await node.storedVectors(region, { ...options, isRequested: true })
      // A busy region is not read again.
      return (await position())?.lastIndex === before.lastIndex ? { stored, indexed } : undefined
    }
    return undefined
  } catch (thrown) {
    unanswered(thrown)
    return errnoOf(thrown) === undefined ? 'silent' : undefined
  }
}
