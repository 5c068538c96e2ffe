import { noBytes } from '#base/bytes/bytes'
import type { TransactionalRead } from '#database/engine/transactions/isolation'
import type { ReadScope } from '#database/engine/transactions/memory-locks'
import { lockedBy } from '#database/engine/transactions/outcomes'
import type { ScannedRows } from '#database/engine/transactions/scan-rows'
import type { TransactionReader } from '#database/engine/transactions/transaction-reader'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { CoprocessorV2Schema } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { Context } from '#proto/dingodb/store_pb'
import type { StreamRequestMeta } from '#proto/dingodb/stream_pb'
import { COUNTED_ROWS_PER_RESPONSE, rowFields } from './counted-rows'
import {
  regionHandler,
  type RegionRequestContext,
  type StoreServiceContext,
  checkRegionUnchanged,
} from './region-handler'
import {
  checkEpoch,
  checkKey,
  checkKeyInRange,
  checkNoCoprocessor,
  checkNotNegative,
  checkRange,
  checkRangeInRegion,
  checkState,
  plainRangeOf,
} from './request-checks'
import {
  checkCount,
  checkRangeOrder,
  checkRowLimit,
  checkRequired,
  MAX_RESPONSE_BYTES,
  readOptionsOf,
} from './transaction-checks'
import type { StreamPage, StreamPosition } from './transaction-streams'

interface RegionRequest {
  readonly context?: Context | undefined
  readonly streamMeta?: StreamRequestMeta | undefined
}

/**
 * Creates the handlers that read rows, locks and versions of transactions. A lock that blocks a read is returned as
 * `txn_result.locked`.
 */
export function transactionReadHandlers(context: StoreServiceContext) {
  const { storage, server, streams } = context

  function checkKeys({ region }: RegionRequestContext, keys: readonly Uint8Array[]): void {
    for (const key of keys) checkKey(key)
    checkState(region)
    for (const key of keys) checkKeyInRange(region, key)
  }

  /** Validates a range, and returns its part within the region, or undefined if there is none. */
  function checkAndClampRange({ region }: RegionRequestContext, range: KeyRange): KeyRange | undefined {
    if (!checkRange(range)) return undefined
    checkRangeInRegion(region, range)
    checkState(region)
    return intersectRanges(range, region.range)
  }

  async function readWithReader<Result>(
    call: RegionRequestContext,
    request: RegionRequest,
    scope: ReadScope,
    withReader: (reader: TransactionReader) => Promise<Result>,
  ): Promise<Result> {
    const { region } = call
    call.serviceTrace?.endValidation(region)
    const result = await storage.transactionsOf(region).readTransactions(call, scope, withReader)
    checkRegionUnchanged(context, call, request)
    return result
  }

  /** Reads the next page of a streamed scan, or its first page if the request names no stream. */
  function readStream<Page extends StreamPage>(
    call: RegionRequestContext,
    request: RegionRequest,
    { method, limit, ...scope }: ReadScope & { readonly range: KeyRange } & Pick<StreamPosition, 'method' | 'limit'>,
    readPage: (position: StreamPosition) => Promise<Page>,
  ) {
    const { region } = call
    call.serviceTrace?.endValidation(region)
    return storage.transactionsOf(region).readTransactions(call, scope, (reader) =>
      streams.read(
        region,
        { method, reader, remainingRange: scope.range, limit },
        request.streamMeta,
        async (position) => {
          const page = await readPage(position)
          // The stream must not advance past a page that the client does not get.
          checkRegionUnchanged(context, call, request)
          return page
        },
      ),
    )
  }

  /** Returns the timestamp for the scope of a read. Read committed has none, because it reads the latest data. */
  const snapshotScopeOf = ({ isolation, startTs }: TransactionalRead) => (isolation === 'snapshot' ? { startTs } : {})

  return {
    txnGet: regionHandler('txnGet', context, {
      kind: 'read',
      async execute(request, call) {
        const { key } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkKeys(call, [key])
        const readOptions = readOptionsOf(request.context, request.startTs)
        const result = await readWithReader(call, request, { keys: [key], ...snapshotScopeOf(readOptions) }, (reader) =>
          reader.get(key, readOptions),
        )
        if (result.lock !== undefined) return { txnResult: lockedBy(result.lock) }
        return result.value === undefined ? {} : { value: result.value }
      },
    }),

    txnBatchGet: regionHandler('txnBatchGet', context, {
      kind: 'read',
      async execute(request, call) {
        const { keys, startTs } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkCount(keys.length, 'keys')
        checkRequired({ start_ts: startTs })
        checkKeys(call, keys)
        const readOptions = readOptionsOf(request.context, startTs)
        return readWithReader(call, request, { keys, ...snapshotScopeOf(readOptions) }, async (reader) => {
          const kvs = []
          let bytes = 0
          for await (const [key, result] of reader.getMany(keys, readOptions)) {
            if (result.lock !== undefined) return { kvs, txnResult: lockedBy(result.lock) }
            // One entry for each key: DingoDB's Java client relies on their order.
            kvs.push(result.value === undefined ? { key } : { key, value: result.value })
            bytes += key.length + (result.value?.length ?? 0)
            if (bytes > MAX_RESPONSE_BYTES) break
          }
          return { kvs }
        })
      },
    }),

    txnScan: regionHandler('txnScan', context, {
      kind: 'read',
      async execute(request, call) {
        const { startTs, keyOnly: keysOnly, streamMeta: requestMeta } = request
        const limit = checkRowLimit(request.limit, requestMeta?.limit)
        checkNotNegative(startTs, 'start_ts')
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkNoCoprocessor(CoprocessorV2Schema, request.coprocessor)
        if (request.enableLockCollection) throw dingoError(Errno.ENOT_SUPPORT, text('storeRequests.lockCollection'))
        const range = checkAndClampRange(call, plainRangeOf(request.range))
        if (range === undefined) return {}
        const readOptions = readOptionsOf(request.context, startTs)
        const onlyCounts = keysOnly && request.range?.sandbox === true
        const limits = { bytes: MAX_RESPONSE_BYTES, keysOnly }
        const readPage = async ({
          reader,
          remainingRange,
          limit: rows,
          lock,
        }: StreamPosition): Promise<ScannedRows> => {
          if (lock !== undefined) return { rows: [], lock, hasMore: false, endKey: undefined }
          return reader.scan(remainingRange, readOptions, {
            ...limits,
            rows: onlyCounts ? COUNTED_ROWS_PER_RESPONSE : rows,
          })
        }
        const scope = { method: 'TxnScan', range, limit, ...snapshotScopeOf(readOptions) } as const
        const { page, streamMeta } = await readStream(call, request, scope, readPage)
        return {
          ...rowFields(page.rows, onlyCounts),
          hasMore: page.hasMore,
          endKey: page.endKey ?? noBytes,
          ...(page.lock && { txnResult: lockedBy(page.lock) }),
          streamMeta,
        }
      },
    }),

    txnScanLock: regionHandler('txnScanLock', context, {
      kind: 'read',
      async execute(request, call) {
        const { startKey: start, endKey: end, maxTs, streamMeta: requestMeta } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkRequired({ max_ts: maxTs })
        checkRangeOrder({ start, end }, Errno.EILLEGAL_PARAMTETERS)
        const limit = checkRowLimit(request.limit, requestMeta?.limit)
        const range = checkAndClampRange(call, { start, end })
        if (range === undefined) return {}
        const readPage = (position: StreamPosition) =>
          position.reader.scanLocks(position.remainingRange, maxTs, position.limit)
        const { page, streamMeta } = await readStream(call, request, { method: 'TxnScanLock', range, limit }, readPage)
        const { locks, hasMore, endKey = noBytes } = page
        return { locks: [...locks], hasMore, endKey, streamMeta }
      },
    }),

    txnDump: regionHandler('txnDump', context, {
      kind: 'read',
      async execute(request, call) {
        const { startKey: start, endKey: end, startTs, endTs } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkRequired({ end_ts: endTs })
        checkRangeOrder({ start, end }, Errno.EILLEGAL_PARAMTETERS)
        const range = checkAndClampRange(call, { start, end })
        if (range === undefined) return {}
        const records = await readWithReader(call, request, { range }, (reader) =>
          // As in DingoDB, the timestamps belong to the bounds: `end_ts` to the first key, and `start_ts` to the last.
          reader.scanRecords({ key: range.start, ts: endTs }, { key: range.end, ts: startTs }),
        )
        const { values, writes } = records
        return {
          dataKeys: values.map(({ key, startTs: ts }) => ({ key, startTs: ts })),
          dataValues: values.map(({ value }) => ({ value })),
          lockKeys: records.locks.map(({ key }) => ({ key })),
          lockValues: records.locks.map((lockInfo) => ({ lockInfo })),
          writeKeys: writes.map(({ key, commitTs }) => ({ key, commitTs })),
          writeValues: writes.map(({ info }) => ({ writeInfo: info })),
        }
      },
    }),
  }
}
