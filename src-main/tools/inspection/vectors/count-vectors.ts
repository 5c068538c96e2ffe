import { MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { NodeInspection } from '#database/client/inspection-client'
import { formatLocation } from '#database/client/regions/region-route'
import type { IndexSummary } from '#database/model/index-summary'
import { vectorIdRangeOf } from '#database/model/keys/vector-key'
import type { Region } from '#database/model/region'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import type { ClusterMaps } from '../cluster-reader'
import { ignoreCallFailure } from '../coverage'
import type { RegionFacts } from '../regions/region-facts'
import { queryIndexStates, mergeIndexSummaries } from './query-index-states'

/** The limit per store, which must read all keys of a region to count its vectors. */
const MAX_COUNTED_REGIONS = 200
const MAX_COUNTED_VECTORS = 2_000_000
/** The page limit of the search for invalid vectors. A page has up to a million numbers. */
const MAX_SCANNED_PAGES = 100
const MAX_INVALID_IDS = 5
/** The number of attempts to find a moment without writes. */
const COUNT_ATTEMPTS = 3
const INDEX_STATE_TIMEOUT_MS = 2_000
const CALL_TIMEOUT_MS = 30_000

/** Compares the indexes of one store with its stored vectors, within limits for its load. Use it only if the user has asked. */
export class VectorCounter {
  readonly #node: NodeInspection
  readonly #options: OperationOptions
  #regionsLeft = MAX_COUNTED_REGIONS
  #vectorsLeft = MAX_COUNTED_VECTORS
  #pagesLeft = MAX_SCANNED_PAGES

  constructor(node: NodeInspection, options: OperationOptions) {
    this.#node = node
    this.#options = options
  }

  /**
   * Compares a region's index with its stored vectors. Returns `ready`, or `incomplete` with the vectors that may be
   * the cause, or undefined if they could not be counted.
   * @throws SandboxError CANCELLED, CLIENT_CLOSED
   */
  async check(region: Region, expectedCount: number): Promise<IndexSummary | undefined> {
    const counts = await this.count(region, expectedCount)
    if (counts === undefined) return undefined
    const { stored, indexed } = counts
    // More indexed than stored vectors is normal: expired vectors stay in DingoDB's index.
    if (stored <= indexed) return { state: 'ready', count: indexed }
    const invalidIds = await this.#findInvalidIds(region)
    return { state: 'incomplete', count: indexed, stored, ...(invalidIds.length > 0 && { invalidIds }) }
  }

  /**
   * Counts the stored and the indexed vectors. Returns undefined if the region is busy, the limits are reached, or the
   * store does not answer.
   * @param expectedCount the number of vectors in the index
   * @throws SandboxError CANCELLED, CLIENT_CLOSED
   */
  async count(region: Region, expectedCount: number) {
    if (this.#regionsLeft === 0 || expectedCount > this.#vectorsLeft) return undefined
    this.#regionsLeft -= 1
    try {
      const counts = await this.#countWhileIdle(region)
      this.#vectorsLeft -= counts?.stored ?? 0
      return counts
    } catch (thrown) {
      ignoreCallFailure(thrown)
      // A store that did not answer in time gets no more of these calls.
      if (errnoOf(thrown) === undefined && !SandboxError.is(thrown, 'NOT_SAVED')) this.#regionsLeft = 0
      return undefined
    }
  }

  /** Counts the indexed and the stored vectors during a period in which the region applies no entry. */
  async #countWhileIdle(region: Region) {
    const node = this.#node
    const options = this.#options
    const readRaftStatus = async () => (await node.raftStatus([region.id], options))[0]?.raftStatus
    for (let attempt = 0; attempt < COUNT_ATTEMPTS; attempt++) {
      const statusBefore = await readRaftStatus()
      if (statusBefore === undefined) return undefined
      if (statusBefore.knownAppliedIndex < statusBefore.lastIndex) continue
      // Count the index first, so that a vector that expires in between does not seem to be missing from it.
      const { count: indexed } = await node.indexedVectors(region, options)
      const stored = await node.storedVectors(region, { ...options, isRequested: true })
      // If the region was written meanwhile, give up rather than read all its keys again.
      return (await readRaftStatus())?.lastIndex === statusBefore.lastIndex ? { stored, indexed } : undefined
    }
    return undefined
  }

  /** Returns the ids of up to five vectors with a wrong dimension. It stops at a failed call: the counts stay valid. */
  async #findInvalidIds(region: Region): Promise<readonly string[]> {
    const limit = Math.max(1, Math.min(1_024, Math.floor(MEBIBYTE / (region.vectorIndex?.dimension ?? 1))))
    const { start, end } = vectorIdRangeOf(region.range)
    const invalidIds: string[] = []
    let nextId = start > 0n ? start : 1n
    while (this.#pagesLeft > 0 && nextId < end && invalidIds.length < MAX_INVALID_IDS) {
      this.#pagesLeft -= 1
      const rows = (await this.#node.scanVectors(region, nextId, limit, this.#options).catch(ignoreCallFailure)) ?? []
      for (const { id, hasBadDimension } of rows) if (hasBadDimension === true) invalidIds.push(String(id))
      const lastRow = rows.at(-1)
      if (lastRow === undefined || rows.length < limit) break
      nextId = lastRow.id + 1n
    }
    return invalidIds.slice(0, MAX_INVALID_IDS)
  }
}

/** Returns a connection to the store that leads a region, or undefined if there is no leader. */
export function leaderNodeOf(
  { inspection }: Pick<ClusterClient, 'inspection'>,
  { leaderStoreId }: RegionFacts,
  { stores }: Pick<ClusterMaps, 'stores'>,
): NodeInspection | undefined {
  const store = stores.find(({ id }) => id === leaderStoreId)
  return store && inspection.node(formatLocation(store.serverLocation))
}

/**
 * Queries a region's leader about its index, and has it count its stored vectors. Use it only at a user's request.
 * @returns the index, with `isUncounted` set if it is ready but may lack vectors
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function examineIndex(
  client: Pick<ClusterClient, 'inspection'>,
  facts: RegionFacts,
  maps: Pick<ClusterMaps, 'stores'>,
  signal: AbortSignal | undefined,
): Promise<{ readonly index: IndexSummary | undefined; readonly isUncounted: boolean }> {
  const { entry } = facts
  const node = leaderNodeOf(client, facts, maps)
  if (node === undefined || facts.index === undefined) {
    return { index: facts.index, isUncounted: false }
  }
  const options = { signal, timeoutMs: CALL_TIMEOUT_MS }
  const asked = (
    await queryIndexStates(node, [entry], { signal, timeoutMs: INDEX_STATE_TIMEOUT_MS }).catch(ignoreCallFailure)
  )?.get(entry.id)
  const index = asked?.state === 'absent' ? { state: 'unreported' as const } : mergeIndexSummaries(asked, facts.index)
  if (asked === undefined) return { index, isUncounted: index?.state === 'ready' }
  if (index?.count === undefined || entry.vectorIndex?.type === 'bruteforce') return { index, isUncounted: false }
  const checkedIndex = await new VectorCounter(node, options).check(entry, index.count)
  return { index: checkedIndex ?? index, isUncounted: checkedIndex === undefined && index.state === 'ready' }
}
