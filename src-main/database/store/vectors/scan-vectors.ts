import { endOfTurn } from '#base/env/time/end-of-turn'
import { SandboxError } from '#base/errors/sandbox-error'
import { intersectRanges } from '#database/model/key-range'
import { vectorIdOf, vectorKeyIn } from '#database/model/keys/vector-key'
import { text } from '#locales/database/text'
import type { Context } from '#proto/dingodb/store_pb'
import { checkRegionUnchanged, type RegionRequestContext, type StoreServiceContext } from '../service/region-handler'
import { checkNotNegative, checkState, scanMomentOf } from '../service/request-checks'
import type { StoredVector } from './stored-vector'

// The limits of a page keep the work between two turns of the event loop at a few ms.
const MAX_PAGE_ROWS = 512
const MAX_PAGE_BYTES = 512 * 1024
const MAX_PAGE_COST = 1_000_000

/** The fields that all reads of vectors have. Without `ts`, they read the newest versions. */
export interface VectorRead {
  readonly context?: Context | undefined
  readonly ts?: bigint
}

interface ScanOptions {
  /** The lowest id. Default: the start of the region. */
  readonly start?: bigint | undefined
  /** The id before which the scan ends. Default: the end of the region. */
  readonly end?: bigint | undefined
  /** The number of arithmetic steps that the caller spends on each row. */
  readonly costPerRow?: number
}

/**
 * Yields the vectors of a region page by page, in the order of their ids, from one snapshot. Between two pages, the
 * store does its other work, such as sending heartbeats.
 * @throws SandboxError CANCELLED if the call is cancelled; the errors of `Storage.newReader` and `checkRegionUnchanged`
 */
export async function* scanVectors(
  context: StoreServiceContext,
  call: RegionRequestContext,
  request: VectorRead,
  { start, end, costPerRow = 1 }: ScanOptions = {},
): AsyncGenerator<readonly StoredVector[], void> {
  const { region, rpc } = call
  checkNotNegative(request.ts ?? 0n, 'ts')
  checkState(region)
  const reader = await context.storage.newReader(call)
  const range = intersectRanges(region.range, {
    start: start === undefined ? region.range.start : vectorKeyIn(region, start),
    end: end === undefined ? region.range.end : vectorKeyIn(region, end),
  })
  if (range === undefined) return
  const pageRows = Math.min(MAX_PAGE_ROWS, Math.ceil(MAX_PAGE_COST / costPerRow))
  const scan = reader.scan({ range, ...scanMomentOf(request) })
  try {
    for (;;) {
      const rows = await scan.next(pageRows, MAX_PAGE_BYTES)
      checkRegionUnchanged(context, call, request)
      if (rows.length === 0) return
      yield rows.map(({ key, value }) => ({ id: vectorIdOf(key), value }))
      await endOfTurn(context.clock)
      if (rpc.aborted) throw new SandboxError('CANCELLED', text('storeRequests.vectorReadCancelled'))
    }
  } finally {
    await scan.close()
  }
}
