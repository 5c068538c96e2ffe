import { MEBIBYTE } from '#base/budget'
import { compareBytes, smallerKey } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { VECTOR_ID_END, vectorIdOf, vectorIdRangeOf, vectorKeyIn } from '#database/model/keys/vector-key'
import { checkVectorRowValues, type VectorMatch, type ScalarCells, type VectorRow } from '#database/model/vector-row'
import { vectorRowMessage, vectorRowOf } from '#database/rpc/messages/vector-row'
import { text } from '#locales/database/text'
import { VectorFilter, VectorFilterType } from '#proto/dingodb/common_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { AdaptivePageSize } from '../calls/call-sizes'
import type { Deadline, OperationOptions } from '../calls/deadline'
import { missingRegionError, type ClientCore } from '../client-core'
import type { RegionRoute } from '../regions/region-route'
import type { ScanOptions } from '../regions/region-scan'
import type { VectorTable } from './vector-table'

/** The ids from `start` (included) to `end` (excluded). Default: all. */
export interface VectorIdBounds {
  readonly start?: bigint | undefined
  readonly end?: bigint | undefined
}

/** Options for a scan of vectors. `timeoutMs` applies to each page. */
export interface VectorListOptions extends OperationOptions, VectorIdBounds, Pick<ScanOptions, 'timestamp' | 'atMs'> {
  readonly limit?: number | undefined
  /** Whether to leave out the vector components and the scalar values. */
  readonly idsOnly?: boolean | undefined
}

/** Options for a nearest-neighbor search. */
export interface NearestOptions extends OperationOptions {
  /** The number of neighbors to find, at most {@link MAX_NEAREST}. The default is 10. */
  readonly count?: number | undefined
  /** Whether DingoDB searches by brute force instead of using the index. This program's stores always do. */
  readonly isExact?: boolean | undefined
  /** The scalar values that the results must have. */
  readonly where?: ScalarCells | undefined
  /** The id of a vector to exclude from the results, such as the query vector. */
  readonly except?: bigint | undefined
  /** Whether to leave out the vector components of the results. */
  readonly withoutValues?: boolean | undefined
}

/**
 * Whether the table is transactional, so its vectors have no `ttl`. A DingoDB 4.0.0 node crashes when it reads the scalar values or the
 * `table_data` of a vector that has a `ttl` but no such data.
 */
export const neverExpires = ({ partitions }: VectorTable): boolean =>
  partitions.every(({ range }) => isTransactionalKey(range.start))

/** Whether a DingoDB node survives reading the scalar values: see {@link neverExpires}. A schema can require a value. */
export const areScalarsSafe = (table: VectorTable): boolean =>
  table.index.scalarSchema.some(({ isSpedUp }) => isSpedUp) || neverExpires(table)

/** Returns the request fields that select which parts of a vector the store sends. */
export const omittedParts = (table: VectorTable, idsOnly: boolean) => ({
  withoutVectorData: idsOnly,
  withoutScalarData: idsOnly || table.withoutScalars === true,
  withoutTableData: idsOnly || table.withTableData !== true,
  // Without this flag, our stores refuse the reads that would crash a DingoDB node; see `neverExpires`.
  sandbox: true,
})

/** DingoDB's limit for the results of one search. */
export const MAX_NEAREST = 4_096

const MAX_CONCURRENT_REGIONS = 16

/** Returns how many of a table's vectors to send or request in one call. */
export const vectorsPerCall = ({ index }: VectorTable): number =>
  Math.max(1, Math.min(1_024, Math.floor(MEBIBYTE / index.dimension)))

/** Returns the key range of the ids within the bounds, for each partition that can have any. */
export function vectorRangesOf(
  { partitions }: VectorTable,
  { start = 0n, end = VECTOR_ID_END }: VectorIdBounds,
): KeyRange[] {
  return partitions.flatMap((partition) => {
    const { range } = partition
    const partitionIdRange = vectorIdRangeOf(range)
    if (start >= partitionIdRange.end || end <= partitionIdRange.start || end <= start) return []
    return {
      start: start > partitionIdRange.start ? vectorKeyIn(partition, start) : range.start,
      end: end < partitionIdRange.end ? vectorKeyIn(partition, end) : range.end,
    }
  })
}

/**
 * Visits the regions of the ranges concurrently. If a region has split meanwhile, the keys that it has lost are visited
 * afterwards.
 * @param visit calls the region that has the part's first key, and returns that region's route
 */
async function visitRegions(
  core: ClientCore,
  ranges: readonly KeyRange[],
  deadline: Deadline,
  visit: (part: KeyRange) => Promise<RegionRoute>,
): Promise<void> {
  const walk = async ({ start, end }: KeyRange, step: (part: KeyRange) => Promise<RegionRoute>) => {
    for (let key = start; compareBytes(key, end) < 0;) key = (await step({ start: key, end })).range.end
  }
  const parts: KeyRange[] = []
  for (const range of ranges) {
    await walk(range, async ({ start, end }) => {
      const route = await core.routeOf(start, deadline)
      parts.push({ start, end: smallerKey(end, route.range.end) })
      return route
    })
  }
  const semaphore = new Semaphore(MAX_CONCURRENT_REGIONS)
  const outcomes = await Promise.allSettled(parts.map((part) => semaphore.run(() => walk(part, visit))))
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
}

/** Counts the vectors within the bounds, summing over all regions. It implements `VectorClient.count`. */
export async function countVectors(
  core: ClientCore,
  table: VectorTable,
  options: Omit<VectorListOptions, 'limit' | 'idsOnly'>,
): Promise<number> {
  const { timestamp: ts = 0n, atMs = 0 } = options
  const deadline = core.deadline(options)
  let count = 0
  await visitRegions(core, vectorRangesOf(table, options), deadline, async ({ start, end }) => {
    const { response, route } = await core.caller.call(
      {
        method: IndexService.method.vectorCount,
        key: start,
        effect: 'read',
        request: (context, { range }) => {
          const ids = vectorIdRangeOf({ start, end: smallerKey(end, range.end) })
          return { context: { ...context, sandbox: BigInt(atMs) }, vectorIdStart: ids.start, vectorIdEnd: ids.end, ts }
        },
      },
      deadline,
    )
    count += Number(response.count)
    return route
  })
  return count
}

/** Searches all regions, and merges their nearest neighbors by distance; see `VectorClient.search`. */
export async function searchVectors(
  core: ClientCore,
  table: VectorTable,
  values: VectorRow['values'],
  options: NearestOptions,
): Promise<VectorMatch[]> {
  checkVectorRowValues(table, values)
  const { count = 10, except, where = {} } = options
  if (!Number.isInteger(count) || count < 1 || count > MAX_NEAREST) {
    throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.count', { most: MAX_NEAREST, given: count }))
  }
  const { type } = table.index
  const hasWhere = Object.keys(where).length > 0
  // A search takes only one filter, so `except` is handled by asking for one more result.
  const topN = except === undefined ? count : Math.min(count + 1, MAX_NEAREST)
  const parameter = {
    topN,
    withoutVectorData: options.withoutValues === true,
    withoutScalarData: table.withoutScalars === true,
    withoutTableData: true,
    sandbox: true,
    // A flat index is exact anyway, and a brute-force search of binary vectors would crash a DingoDB node.
    useBruteForce: options.isExact === true && type !== 'flat' && type !== 'binary-flat',
    ...(hasWhere && {
      vectorFilter: VectorFilter.SCALAR_FILTER,
      vectorFilterType: VectorFilterType.QUERY_PRE,
    }),
  }
  const vectorWithIds = [vectorRowMessage(table.index, { id: 0n, values, scalars: where })]
  const deadline = core.deadline(options)
  // Results are keyed by id, because a region that was merged from two responds twice.
  const matchesById = new Map<bigint, VectorMatch>()
  await visitRegions(core, vectorRangesOf(table, {}), deadline, async ({ start: key }) => {
    const { response, route } = await core.caller.call(
      {
        method: IndexService.method.vectorSearch,
        key,
        effect: 'read',
        request: (context) => ({ context, parameter, vectorWithIds }),
      },
      deadline,
    )
    for (const { vectorWithId, distance } of response.batchResults[0]?.vectorWithDistances.slice(0, topN) ?? []) {
      if (vectorWithId === undefined || vectorWithId.id === except) continue
      matchesById.set(vectorWithId.id, { ...vectorRowOf(vectorWithId), distance })
    }
    return route
  })
  const nearer = (left: VectorMatch, right: VectorMatch) => left.distance - right.distance || Number(left.id - right.id)
  return [...matchesById.values()].sort(nearer).slice(0, count)
}

/** Yields the vectors partition by partition, in id order within each. It implements `VectorClient.scan`. */
export async function* scanVectors(
  core: ClientCore,
  table: VectorTable,
  options: VectorListOptions,
): AsyncGenerator<VectorRow, void, undefined> {
  const { idsOnly = false, timestamp: ts = 0n } = options
  let left = options.limit ?? Infinity
  const perRead = new AdaptivePageSize(vectorsPerCall(table))
  for (const partition of table.partitions) {
    const [range] = vectorRangesOf({ ...table, partitions: [partition] }, options)
    for (let key = range?.start; range && key && left > 0 && compareBytes(key, range.end) < 0;) {
      const firstId = vectorIdOf(key) > 0n ? vectorIdOf(key) : 1n
      const { end } = vectorIdRangeOf(range)
      if (firstId >= end) break
      const page = { vectorIdStart: firstId, vectorIdEnd: end - 1n, ts, ...omittedParts(table, idsOnly) }
      const from: Uint8Array = key
      const { vectors, route, wanted } = await perRead.read(left, (count) => readPage(core, from, page, count, options))
      // Each page must make progress, even if a node answers other ids.
      const rows = vectors.filter(({ id }) => id >= firstId && id < end).slice(0, wanted)
      yield* rows.map(vectorRowOf)
      left -= rows.length
      const lastRow = rows.length < wanted ? undefined : rows.at(-1)
      key = lastRow === undefined ? route.range.end : vectorKeyIn(partition, lastRow.id + 1n)
    }
  }
}

async function readPage(core: ClientCore, key: Uint8Array, page: object, wanted: number, options: VectorListOptions) {
  const sandbox = BigInt(options.atMs ?? 0)
  const { response, route } = await core.caller
    .call(
      {
        method: IndexService.method.vectorScanQuery,
        key,
        effect: 'read',
        request: (context) => ({ context: { ...context, sandbox }, ...page, maxScanCount: BigInt(wanted) }),
      },
      core.deadline(options),
    )
    .catch((thrown: unknown) => {
      throw SandboxError.is(thrown, 'CLIENT_NO_REGION') ? missingRegionError(key) : thrown
    })
  return { vectors: response.vectors, route, wanted }
}
