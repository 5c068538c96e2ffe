import { Budget } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { RegionRoute } from '#database/client/regions/region-route'
import { countRows, type ScannedPair } from '#database/client/scanned-pairs'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import type { TableFilter } from '#tools/inspection/filter/table-filter'
import { scanPages, type PairScanOptions } from '#tools/inspection/keys/scan-pairs'
import { LeaderCircuitBreaker, type RegionFailure } from '#tools/inspection/regions/leader-circuit-breaker'
import { splitByRegion } from '#tools/inspection/regions/split-by-region'
import type { Catalogue } from '#tools/inspection/tables/catalogue'

interface ReadingOptions extends Pick<PairScanOptions, 'keysOnly' | 'onlyCounts' | 'pace'> {
  /** The snapshot to read from. By default, the newest pairs are read. */
  readonly snapshot?: ClusterSnapshot
  /** The ranges that must have regions. By default, these are the ranges that have one when the read begins. */
  readonly required?: readonly KeyRange[]
  /** The filter that selects the pairs. A page can then be empty. */
  readonly filter?: TableFilter | undefined
  /** The maximum number of pairs to return. Default: no limit. */
  readonly limit?: number
  readonly signal: AbortSignal
  onRegion(regionId: number): Promise<void> | void
  /** Receives each region of index nodes or document nodes. Without this callback, such a region fails the read. */
  readonly onIndexRegion?: (route: RegionRoute) => void
}

/**
 * Reads pages of the pairs in the ranges, region by region. If one does not answer, the others are still read.
 *
 * @param onPage ends the read if it returns false
 * @returns the regions that could not be read; see {@link incompleteResultError}
 * @throws the errors of `ClusterSnapshot`
 */
export async function readByRegion(
  client: ClusterClient,
  catalogue: Catalogue,
  ranges: readonly KeyRange[],
  { limit = Infinity, required = [], filter, onRegion, ...options }: ReadingOptions,
  onPage: (page: readonly ScannedPair[]) => Promise<unknown>,
): Promise<readonly RegionFailure[]> {
  const { signal, snapshot } = options
  const circuitBreaker = new LeaderCircuitBreaker()
  const failures: RegionFailure[] = []
  const budget = new Budget('regions')
  let pairCount = 0
  let isStopped = false
  const readRange = async (range: KeyRange, requiredRanges: readonly KeyRange[]) => {
    const remainingPairs = limit - pairCount
    const scanOptions = { ...options, required: requiredRanges, limit: filter ? Infinity : remainingPairs }
    const pages = scanPages(client, catalogue, range, scanOptions)
    for await (const page of filter?.selectPages(pages, remainingPairs) ?? pages) {
      pairCount += countRows(page)
      isStopped = (await onPage(page)) === false
      if (isStopped) return
    }
  }
  let missingRegionError: SandboxError | undefined
  for (const { regionId, leader, range } of await splitByRegion(client, ranges, { signal, budget })) {
    if (pairCount >= limit || isStopped) break
    if (regionId === undefined) {
      if (missingRegionError !== undefined || !required.some((other) => intersectRanges(other, range))) continue
      try {
        // These keys had no region, but the coordinators may know one by now.
        await readRange(range, required)
      } catch (thrown) {
        if (!SandboxError.is(thrown, 'CLIENT_INCOMPLETE_READ')) throw thrown
        missingRegionError = thrown
      }
      continue
    }
    await onRegion(regionId)
    const failure = await circuitBreaker.read(regionId, leader, () => readRange(range, [range]))
    if (failure === undefined) continue
    budget.take(failure.message.length)
    failures.push({ regionId, error: failure })
  }
  if (missingRegionError !== undefined) throw missingRegionError
  if (failures.length === 0) await snapshot?.verify({ signal })
  return failures
}

/** Creates the error for a result that lacks the rows of some regions. */
export function incompleteResultError(failures: readonly RegionFailure[]): SandboxError {
  const [{ code, message } = { code: 'INTERNAL', message: '' } as const] = failures.map(({ error }) => error)
  const regionIds = failures.map(({ regionId }) => regionId)
  const regions = `${regionIds.length === 1 ? 'region' : 'the regions'} ${regionIds.join(', ')}`
  const description = [`The result is incomplete, because ${regions} could not be read.`, message]
  return new SandboxError(code, description, { details: { regionIds } })
}
