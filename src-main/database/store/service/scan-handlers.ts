import { intersectRanges, type KeyRange } from '#database/model/key-range'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { CoprocessorV2Schema, type RangeWithOptions } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { CoprocessorSchema, type Context } from '#proto/dingodb/store_pb'
import { rowFields } from './counted-rows'
import { regionHandler, type RegionRequestContext, type StoreServiceContext } from './region-handler'
import {
  checkRange,
  checkRangeInRegion,
  plainRangeOf,
  scanMomentOf,
  checkEpoch,
  checkNoCoprocessor,
  checkNotNegative,
  checkState,
} from './request-checks'
import type { ScanPage, ScanSession, ScanId } from './scan-sessions'

interface ScanBeginRequest {
  readonly context?: Context | undefined
  readonly range?: RangeWithOptions | undefined
  readonly maxFetchCnt: bigint
  readonly keyOnly: boolean
  readonly disableAutoRelease: boolean
  readonly ts: bigint
}

/** Creates the handlers of scans. All pages come from the first request's snapshot, until the region is split or merged. */
export function scanHandlers(context: StoreServiceContext) {
  const { storage, server, scans } = context

  /** Validates the first request of a scan. Returns the part of its range within the region, or undefined if that is empty. */
  function checkBeginRequest({ region }: RegionRequestContext, request: ScanBeginRequest): KeyRange | undefined {
    const requestedRange = plainRangeOf(request.range)
    checkEpoch(region, request.context?.regionEpoch, server)
    checkNotNegative(request.ts, 'ts')
    if (!checkRange(requestedRange)) return undefined
    checkRangeInRegion(region, requestedRange)
    checkState(region)
    return intersectRanges(requestedRange, region.range)
  }

  async function fetchPage(call: RegionRequestContext, session: ScanSession, id: ScanId, maxRows: bigint) {
    const page = await session.fetch(maxRows < 0n ? Infinity : Number(maxRows))
    // A cancelled call never delivers these rows. End the scan, because continuing it would skip them.
    if (call.rpc.aborted) scans.discard(id, session)
    return page
  }

  async function beginScan(
    call: RegionRequestContext,
    request: ScanBeginRequest,
    id: ScanId,
    range: KeyRange,
    onlyCounts = false,
  ): Promise<ScanPage> {
    const { regionId, epoch } = call
    const session = scans.open(id, {
      regionId,
      version: epoch.version,
      autoRelease: !request.disableAutoRelease,
      onlyCounts,
    })
    try {
      const reader = await storage.newReader(call)
      await session.attach(reader.scan({ range, ...scanMomentOf(request), keysOnly: request.keyOnly }))
      return await fetchPage(call, session, id, request.maxFetchCnt > 0n ? request.maxFetchCnt : 0n)
    } catch (thrown) {
      scans.discard(id, session)
      throw thrown
    }
  }

  function findSessionToContinue(
    { region }: RegionRequestContext,
    request: { readonly context?: Context | undefined; readonly maxFetchCnt: bigint },
    id: ScanId,
  ): ScanSession {
    checkEpoch(region, request.context?.regionEpoch, server)
    checkScanId(id)
    checkFetchCount(request.maxFetchCnt)
    checkState(region)
    return scans.find(region, id)
  }

  function releaseScan(
    { region }: RegionRequestContext,
    request: { readonly context?: Context | undefined },
    id: ScanId,
  ): void {
    checkEpoch(region, request.context?.regionEpoch, server)
    checkScanId(id)
    scans.release(region.id, id)
  }

  return {
    kvScanBegin: regionHandler('kvScanBegin', context, {
      kind: 'read',
      async execute(request, call) {
        const range = checkBeginRequest(call, request)
        if (!request.disableCoprocessor) checkNoCoprocessor(CoprocessorSchema, request.coprocessor)
        if (range === undefined) return {}
        const scanId = scans.makeId()
        const { kvs } = await beginScan(call, request, scanId, range)
        return { scanId, kvs: [...kvs] }
      },
    }),

    kvScanContinue: regionHandler('kvScanContinue', context, {
      kind: 'read',
      async execute(request, call) {
        const session = findSessionToContinue(call, request, request.scanId)
        const { kvs } = await fetchPage(call, session, request.scanId, request.maxFetchCnt)
        return { kvs: [...kvs] }
      },
    }),

    kvScanRelease: regionHandler('kvScanRelease', context, {
      kind: 'read',
      execute(request, call) {
        releaseScan(call, request, request.scanId)
        return Promise.resolve({})
      },
    }),

    kvScanBeginV2: regionHandler('kvScanBeginV2', context, {
      kind: 'read',
      async execute(request, call) {
        const { scanId } = request
        const range = checkBeginRequest(call, request)
        checkNoCoprocessor(CoprocessorV2Schema, request.coprocessor)
        if (range === undefined) return {}
        const onlyCounts = request.keyOnly && request.range?.sandbox === true
        const fields = rowFields((await beginScan(call, request, scanId, range, onlyCounts)).kvs, onlyCounts)
        return { scanId, ...fields, sandbox: request.sandbox ? expiriesOf(fields.kvs) : [] }
      },
    }),

    kvScanContinueV2: regionHandler('kvScanContinueV2', context, {
      kind: 'read',
      async execute(request, call) {
        const session = findSessionToContinue(call, request, request.scanId)
        const { kvs, hasMore } = await fetchPage(call, session, request.scanId, request.maxFetchCnt)
        const fields = rowFields(kvs, session.onlyCounts)
        return { ...fields, hasMore, sandbox: request.sandbox ? expiriesOf(fields.kvs) : [] }
      },
    }),

    kvScanReleaseV2: regionHandler('kvScanReleaseV2', context, {
      kind: 'read',
      execute(request, call) {
        releaseScan(call, request, request.scanId)
        return Promise.resolve({})
      },
    }),
  }
}

/**
 * Checks that a request has a scan id.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
function checkScanId(id: ScanId): void {
  if (typeof id === 'bigint' || id.length > 0) return
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.noScanId'))
}

/**
 * Refuses a request for 0 rows.
 * @throws SandboxError DINGODB_ERROR EKEY_EMPTY, as DingoDB does
 */
function checkFetchCount(count: bigint): void {
  if (count === 0n) throw dingoError(Errno.EKEY_EMPTY, text('storeRequests.noFetchCount'))
}

const expiriesOf = (kvs: ScanPage['kvs']): bigint[] =>
  kvs.some(({ expiresAtMs }) => expiresAtMs !== undefined) ? kvs.map(({ expiresAtMs = 0 }) => BigInt(expiresAtMs)) : []
