import { Budget } from '#base/budget'
import { groupBy } from '#base/collections'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { NodeInspection } from '#database/client/inspection-client'
import { formatLocation } from '#database/client/regions/region-route'
import { isIndexSearchable, indexProblemOf, type IndexSummary } from '#database/model/index-summary'
import type { MappedRegion } from '#database/model/mapped-region'
import type { Region, RegionEntry } from '#database/model/region'
import { roleOfReplicas, type Store } from '#database/model/store'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { DebugType, type DebugResponse_VectorIndexMetricsEntry } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { StoreReport } from '../metrics/report-reducer'

/** The states of vector indexes, by region id. */
export type IndexSummaries = ReadonlyMap<number, IndexSummary>

/** The maximum number of regions whose index is queried each time the maps are read. */
const MAX_REFRESHED_REGIONS = 16
/** The timeout is short, because every screen waits for the result. */
const TIMEOUT_MS = 1_000

/** Whether a region has a vector index. Only DingoDB's index nodes build one; this program's stores scan their rows. */
export const hasVectorIndex = (region: RegionEntry, stores: readonly Store[]): boolean =>
  region.vectorIndex !== undefined && roleOfReplicas(region, stores) === 'index'

/** Returns a region's index from the last report of the store that the coordinators name as its leader. */
export const reportedIndex = (
  { entry, status }: MappedRegion,
  reports: ReadonlyMap<number, StoreReport>,
): IndexSummary | undefined => reports.get(status.lastLeaderId ?? 0)?.regions.get(entry.id)?.leaderStats?.index

/**
 * Asks an index node about its indexes. That reads no vectors, and starts no build. Regions that it does not report are left out.
 *
 * @throws the errors of `NodeInspection`
 */
export async function queryIndexStates(
  node: NodeInspection,
  regions: readonly Region[],
  callOptions: OperationOptions,
): Promise<IndexSummaries> {
  const options = { ...callOptions, budget: new Budget('replicas') }
  const regionIds = regions.map(({ id }) => id)
  const { vectorIndexMetrics } = await node.debug(DebugType.INDEX_VECTOR_INDEX_METRICS, regionIds, options)
  const readyIndexesById = new Map(vectorIndexMetrics?.entries.map((entry) => [Number(entry.id), entry]))
  const indexes = new Map<number, IndexSummary>()
  for (const region of regions) {
    const entry = readyIndexesById.get(region.id)
    const index = entry === undefined ? await probeUnlistedIndex(node, region, options) : listedIndex(entry, region)
    if (index === undefined) continue
    const isMissingAllVectors = index.count === 0 && (await lacksAllVectors(node, region, options))
    indexes.set(region.id, isMissingAllVectors ? { state: 'incomplete', count: 0 } : index)
  }
  return indexes
}

/**
 * Summarizes an index that a DingoDB store lists. After a split or merge, the store serves from the index of another
 * region or epoch, whose count would be wrong, so the state is `rebuilding`.
 */
function listedIndex(entry: DebugResponse_VectorIndexMetricsEntry, { epoch, vectorIndex }: Region): IndexSummary {
  // `comment` is empty in a cluster that was saved with its keys hidden.
  const isOutdated = entry.entries.some(
    (part) => !['own index', ''].includes(part.comment) || Number(part.epoch?.version ?? 0n) < epoch.version,
  )
  if (isOutdated || entry.entries.length > 1) return { state: 'rebuilding' }
  // These index types keep no vectors in memory, so they have no count.
  const hasCount = vectorIndex?.type !== 'bruteforce' && vectorIndex?.type !== 'diskann'
  return { state: 'ready', count: hasCount ? Number(entry.keyCount - entry.deletedKeyCount) : undefined }
}

/**
 * Returns whether an index is empty although its region stores vectors. Asks twice, because a region's first vector
 * reaches the disk a moment before it reaches the index.
 */
async function lacksAllVectors(node: NodeInspection, region: Region, options: OperationOptions): Promise<boolean> {
  const isEmptyDespiteData = async () => {
    const { count, hasStored } = await node.indexedVectors(region, options)
    return count === 0 && hasStored
  }
  try {
    return (await isEmptyDespiteData()) && (await isEmptyDespiteData())
  } catch (thrown) {
    // The store no longer leads, or the region has changed.
    if (errnoOf(thrown) !== undefined) return false
    throw thrown
  }
}

/** Infers the state of an index that a DingoDB store does not list, from the outcome of a request for its count. */
async function probeUnlistedIndex(
  node: NodeInspection,
  region: Region,
  options: OperationOptions,
): Promise<IndexSummary | undefined> {
  try {
    await node.indexedVectors(region, options)
    return { state: 'ready' }
  } catch (thrown) {
    const errno = errnoOf(thrown)
    if (errno === undefined) throw thrown
    if (errno === Errno.EVECTOR_INDEX_NOT_READY) return { state: 'not-ready' }
    return errno === Errno.ERAFT_NOTLEADER ? { state: 'absent' } : undefined
  }
}

/**
 * Combines a leader's response with its older report. The response wins, except that a DingoDB store mentions a failed
 * build only in its report.
 */
export function mergeIndexSummaries(response: IndexSummary | undefined, report: IndexSummary | undefined) {
  if (response === undefined) return report
  const hasFailed = report?.state.endsWith('failed') === true
  if (!hasFailed || response.state === 'absent' || response.state === 'incomplete') return response
  return { state: isIndexSearchable(response) ? 'rebuild-failed' : 'failed' } satisfies IndexSummary
}

/**
 * Queries the index state of up to 16 vector regions, because reports lag by up to a
 * minute. With more regions, it picks those not reported as ready, then those without a count. Never
 * rejects.
 */
export async function refreshIndexes(
  { inspection }: Pick<ClusterClient, 'inspection'>,
  maps: {
    readonly stores: readonly Store[]
    readonly regions: readonly MappedRegion[]
    readonly reports: ReadonlyMap<number, StoreReport>
  },
): Promise<IndexSummaries> {
  const all = maps.regions.filter(({ entry }) => hasVectorIndex(entry, maps.stores) && entry.state === 'REGION_NORMAL')
  const reported = (region: MappedRegion) => reportedIndex(region, maps.reports)
  const unready = all.filter((region) => reported(region)?.state !== 'ready')
  const uncounted = all.filter((region) => reported(region)?.state === 'ready' && reported(region)?.count === undefined)
  const wanted = all.length > MAX_REFRESHED_REGIONS ? [...unready, ...uncounted].slice(0, MAX_REFRESHED_REGIONS) : all
  const options = { timeoutMs: TIMEOUT_MS }
  const indexes = new Map<number, IndexSummary>()
  await Promise.allSettled(
    [...groupBy(wanted, ({ status }) => status.lastLeaderId)].map(async ([leaderId, ledRegions]) => {
      const store = maps.stores.find(({ id, state }) => id === leaderId && state === 'STORE_NORMAL')
      if (store === undefined) return
      const regions = ledRegions.map(({ entry }) => entry)
      const queried = await queryIndexStates(inspection.node(formatLocation(store.serverLocation)), regions, options)
      for (const [regionId, index] of queried) indexes.set(regionId, index)
    }),
  )
  return indexes
}

/** Returns whether each index in `now` has the same problem, or lack of one, as in `previousIndexes`. */
export function haveSameIndexProblems(previousIndexes: IndexSummaries | undefined, now: IndexSummaries): boolean {
  return [...now].every(([regionId, index]) => {
    const previousIndex = previousIndexes?.get(regionId)
    return indexProblemOf(index) === (previousIndex && indexProblemOf(previousIndex))
  })
}
