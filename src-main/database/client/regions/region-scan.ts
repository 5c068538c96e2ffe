import { keyAfter, smallerKey } from '#base/bytes/bytes'
import { markCovered } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Pages } from '#base/pages'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { StoreService, type KvScanReleaseResponseV2 } from '#proto/dingodb/store_pb'
import type { Deadline, OperationOptions } from '../calls/deadline'
import { retryActionFor } from '../calls/retry-policy'
import type { ClientCore, CoverageOptions } from '../client-core'
import { ScanProgress } from '../scan-progress'
import { asksToCount, pairsOf, type PairOptions, type ScannedPair } from '../scanned-pairs'
import { checkResponse } from './region-caller'
import { requestContextOf, type RegionRoute } from './region-route'

const MAX_INTERRUPTIONS_WITHOUT_PROGRESS = 5

/**
 * Yields the pairs of a range in key order, in pages that are not empty, region by region. If a region's cursor is lost, for example after an
 * election, a split or a restart, the scan resumes after the last pair.
 */
export async function* scanRegions(core: ClientCore, range: KeyRange, options: ScanOptions): Pages<ScannedPair> {
  let { start } = range
  let remainingPairs = options.limit ?? Infinity
  let interruptions = 0
  const progress = new ScanProgress()
  while (remainingPairs > 0) {
    const deadline = core.deadline(options)
    const required = progress.requiredRanges(options.required)
    const firstKey = await core.firstCoveredKey({ start, end: range.end }, deadline, { ...options, required })
    if (firstKey === undefined) return
    start = firstKey
    let cursor: RegionCursor
    try {
      const remainingRange = { start, end: range.end }
      cursor = await openRegionCursor(core, remainingRange, { ...options, limit: remainingPairs }, deadline)
    } catch (thrown) {
      // A cached region no longer exists; look up the next one.
      if (!SandboxError.is(thrown, 'CLIENT_NO_REGION') || ++interruptions > MAX_INTERRUPTIONS_WITHOUT_PROGRESS)
        throw thrown
      continue
    }
    const { address, route, endKey: end } = cursor
    try {
      for (let page = cursor.firstPage; page !== undefined; page = await cursor.nextPage(core.deadline(options))) {
        // With version 1, the first page of every region is empty.
        if (page === cursor.firstPage && page.length === 0) continue
        progress.advance({ address, route, range: { start, end }, items: page, hasMore: true })
        const lastPair = page.at(-1)
        if (lastPair === undefined) continue
        yield page.length > remainingPairs ? page.slice(0, remainingPairs) : page
        interruptions = 0
        start = keyAfter(lastPair.key)
        remainingPairs -= page.length
        if (remainingPairs <= 0) return
      }
      start = progress.advance({ address, route, range: { start, end }, items: [], hasMore: false })
      if (!rangeContains(range, start)) return
    } catch (thrown) {
      if (!isLostCursor(thrown) || ++interruptions > MAX_INTERRUPTIONS_WITHOUT_PROGRESS) throw thrown
      markCovered('a scan continues after a region has changed or moved')
    } finally {
      await releaseQuietly(cursor)
    }
  }
}

/** Whether an error means that the cursor is lost, and a new one on the current leader can resume the scan. */
function isLostCursor(thrown: unknown): boolean {
  const errno = errnoOf(thrown)
  if (errno === undefined) {
    return SandboxError.is(thrown, 'RPC_UNAVAILABLE') || SandboxError.is(thrown, 'RPC_DEADLINE_EXCEEDED')
  }
  return errno === Errno.ESCAN_NOTFOUND || retryActionFor(errno) !== 'fail'
}

async function releaseQuietly(cursor: RegionCursor): Promise<void> {
  try {
    await cursor.release()
  } catch {
    // The store closes unused scans.
  }
}

/** Options for a scan. `timeoutMs` applies to each step, not to the whole scan. */
export interface ScanOptions extends OperationOptions, CoverageOptions, PairOptions {
  /** The number of pairs per call, from 1 to 1,000. The default is 1,000. */
  readonly pageSize?: number | undefined
  /** The TSO timestamp to read at. By default the newest versions are read. To read one moment, use `ClusterSnapshot`. */
  readonly timestamp?: bigint | undefined
  /** The wall time in ms at which our stores judge expiry. The default is now. */
  readonly atMs?: number | undefined
}

/** A scan of one region, kept open by its leader. */
export interface RegionCursor {
  readonly address: string
  readonly route: RegionRoute
  readonly endKey: Uint8Array
  readonly firstPage: readonly ScannedPair[] | undefined
  /** Returns the next page, or undefined at the end of the scan. */
  nextPage(deadline: Deadline): Promise<readonly ScannedPair[] | undefined>
  release(): Promise<void>
}

/** The maximum number of pairs that stores return in one page. */
const MAX_PAGE_SIZE = 1_000
/** The timeout is short, because stores close unused scans anyway. */
const releaseOptions = { timeoutMs: 1_000 }

/** Opens a cursor on the region in which the range starts, with version 2 of the scan protocol if the store has it. */
export async function openRegionCursor(
  core: ClientCore,
  range: KeyRange,
  options: ScanOptions,
  deadline: Deadline,
): Promise<RegionCursor> {
  if (core.learned.scanVersion === 1) return openCursorV1(core, range, options, deadline)
  try {
    return await openCursorV2(core, range, options, deadline)
  } catch (thrown) {
    if (errnoOf(thrown) !== Errno.ENOT_SUPPORT) throw thrown
    core.learned.scanVersion = 1
    return openCursorV1(core, range, options, deadline)
  }
}

async function openCursorV2(
  core: ClientCore,
  range: KeyRange,
  options: ScanOptions,
  deadline: Deadline,
): Promise<RegionCursor> {
  const service = StoreService.method
  const maxFetchCnt = pageSizeOf(options)
  let scanId = 0n
  const { response, route, address } = await core.caller.call(
    {
      method: service.kvScanBeginV2,
      key: range.start,
      effect: 'read',
      request: (context, currentRoute) => ({
        // Each attempt takes a new id, because one whose response was lost may have left its scan open.
        scanId: (scanId = newScanId(core)),
        context: { ...context, sandbox: BigInt(options.atMs ?? 0) },
        range: { ...clampRangeToRegion(range, currentRoute), sandbox: asksToCount(options) },
        maxFetchCnt,
        keyOnly: options.keysOnly ?? false,
        disableAutoRelease: false,
        sandbox: true,
        ts: options.timestamp ?? 0n,
      }),
    },
    deadline,
  )
  const channel = core.channels.to(address)
  const context = requestContextOf(route)
  let isOpen = response.kvs.length > 0
  let isReleased = false
  return {
    address,
    route,
    endKey: smallerKey(range.end, route.range.end),
    firstPage: isOpen ? pairsOf(response) : undefined,
    async nextPage(pageDeadline) {
      if (!isOpen) return undefined
      const request = { context, scanId, maxFetchCnt, sandbox: true }
      const page = checkResponse(await channel.unary(service.kvScanContinueV2, request, pageDeadline.callOptions()))
      isOpen = page.hasMore
      return page.kvs.length > 0 || isOpen ? pairsOf(page) : undefined
    },
    async release() {
      // DingoDB keeps the iterator for 300 s unless it is released, even after the last pair (scan/scan.cc).
      if (isReleased) return
      isReleased = true
      const response = releaseAtAnyEpoch(context, (current) =>
        channel.unary(service.kvScanReleaseV2, { context: current, scanId }, releaseOptions),
      )
      // Only our stores get `atMs`. They have freed the iterator of a finished scan, so the next region need not wait.
      if (!isOpen && options.atMs !== undefined) response.catch(() => undefined)
      else await response
    },
  }
}

async function openCursorV1(
  core: ClientCore,
  range: KeyRange,
  options: ScanOptions,
  deadline: Deadline,
): Promise<RegionCursor> {
  const service = StoreService.method
  const maxFetchCnt = pageSizeOf(options)
  const { response, route, address } = await core.caller.call(
    {
      method: service.kvScanBegin,
      key: range.start,
      effect: 'read',
      request: (context, currentRoute) => ({
        context,
        range: clampRangeToRegion(range, currentRoute),
        // Ask for no pairs yet, because some stores never return any with the first response.
        maxFetchCnt: 0n,
        keyOnly: options.keysOnly ?? false,
        disableAutoRelease: true,
        disableCoprocessor: true,
        ts: options.timestamp ?? 0n,
      }),
    },
    deadline,
  )
  const { scanId } = response
  const channel = core.channels.to(address)
  const context = requestContextOf(route)
  let isReleased = false
  return {
    address,
    route,
    endKey: smallerKey(range.end, route.range.end),
    firstPage: response.kvs,
    async nextPage(pageDeadline) {
      const request = { context, scanId, maxFetchCnt }
      const page = checkResponse(await channel.unary(service.kvScanContinue, request, pageDeadline.callOptions()))
      return page.kvs.length > 0 ? page.kvs : undefined
    },
    async release() {
      if (isReleased) return
      isReleased = true
      await releaseAtAnyEpoch(context, (current) =>
        channel.unary(service.kvScanRelease, { context: current, scanId }, releaseOptions),
      )
    },
  }
}

type RequestContext = ReturnType<typeof requestContextOf>

/** DingoDB refuses a release with the epoch from before a split, and names the new one (ValidateKvScanReleaseRequestV2). */
async function releaseAtAnyEpoch(
  context: RequestContext,
  release: (context: RequestContext) => Promise<Pick<KvScanReleaseResponseV2, 'error'>>,
): Promise<void> {
  const { error } = await release(context)
  const epoch = error?.errcode === Errno.EREGION_VERSION ? error.storeRegionInfo?.currentRegionEpoch : undefined
  if (epoch !== undefined) await release({ ...context, regionEpoch: epoch })
}

const pageSizeOf = ({ pageSize, limit }: ScanOptions): bigint =>
  BigInt(Math.max(1, Math.min(pageSize ?? MAX_PAGE_SIZE, MAX_PAGE_SIZE, limit ?? Infinity)))

const clampRangeToRegion = (range: KeyRange, route: RegionRoute) => ({
  range: { startKey: range.start, endKey: smallerKey(range.end, route.range.end) },
  withStart: true,
  withEnd: false,
})

/** Returns a random 63-bit scan id, so that the ids of different clients do not collide. */
const newScanId = ({ random }: ClientCore): bigint => (BigInt(random.uint32() >>> 1) << 32n) | BigInt(random.uint32())
