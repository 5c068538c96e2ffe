import type { ReadScope } from '../../engine/transactions/memory-locks'
import { lockedBy } from '../../engine/transactions/outcomes'
import type { TransactionalRead } from '../../engine/transactions/read-rule'
import type { TransactionReader } from '../../engine/transactions/transaction-reader'
import type { Context } from '../../rpc/generated/dingodb/store_pb'
import { noBytes } from '../../../base/bytes/bytes'
import { intersectRanges } from '../../model/key-range'
import type { KeyRange } from '../../model/key-range'
import { openCoprocessor } from '../coprocessor/coprocessor'
import type { RegionRequestContext, StoreServiceContext } from './region-handler'
import { regionHandler } from './region-handler'
import {
  checkEpoch,
  checkRequestKey,
  checkKeyInRange,
  checkNotNegative,
  checkRequestRange,
  checkRangeInRegion,
  checkState,
  plainRangeOf,
} from './request-checks'
import { checkCount, checkRowLimit, checkSet, MAX_RESPONSE_BYTES, MAX_ROWS, readOf } from './transaction-checks'

interface RegionRequest {
  readonly context?: Context | undefined
}

/** Reads rows, locks and versions of transactions. Answers a lock that prevents a read as `txn_result.locked`. */
export function transactionReadHandlers(context: StoreServiceContext) {
  const { storage, server, streams } = context

  function checkKeys({ region }: RegionRequestContext, keys: readonly Uint8Array[]): void {
    for (const key of keys) checkRequestKey(key)
    checkState(region)
    for (const key of keys) checkKeyInRange(region, key)
  }

  /** @returns the part of the range in the region; undefined if there is none */
  function checkWithin({ region }: RegionRequestContext, range: KeyRange): KeyRange | undefined {
    if (!checkRequestRange(range)) return undefined
    checkRangeInRegion(region, range)
    checkState(region)
    return intersectRanges(range, region.range)
  }

  async function read<Result>(
    call: RegionRequestContext,
    request: RegionRequest,
    scope: ReadScope,
    work: (reader: TransactionReader) => Promise<Result>,
  ): Promise<Result> {
    const { region } = call
    call.serviceTrace?.validated(region)
    const result = await storage.engineOf(region).readTransactions(call, scope, work)
    // The data of a region that was split, moved or deleted meanwhile may be gone.
    checkEpoch(region, request.context?.regionEpoch, server)
    checkState(region)
    return result
  }

  /** Reads of the latest data do not depend on a timestamp. */
  const timeOf = ({ isolation, startTs }: TransactionalRead) => (isolation === 'snapshot' ? { startTs } : {})

  return {
    txnGet: regionHandler('txnGet', context, {
      kind: 'read',
      async answer(request, call) {
        const { key } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        const asked = readOf(request.context, request.startTs)
        checkKeys(call, [key])
        const found = await read(call, request, { keys: [key], ...timeOf(asked) }, (reader) => reader.get(key, asked))
        if (found.lock !== undefined) return { txnResult: lockedBy(found.lock) }
        return found.value === undefined ? {} : { value: found.value }
      },
    }),

    txnBatchGet: regionHandler('txnBatchGet', context, {
      kind: 'read',
      async answer(request, call) {
        const { keys, startTs } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        const asked = readOf(request.context, startTs)
        checkCount(keys.length, 'keys')
        checkSet({ start_ts: startTs })
        checkKeys(call, keys)
        return read(call, request, { keys, ...timeOf(asked) }, async (reader) => {
          const kvs = []
          let bytes = 0
          for await (const [key, found] of reader.getMany(keys, asked)) {
            if (found.lock !== undefined) return { kvs, txnResult: lockedBy(found.lock) }
            // One entry for each key: DingoDB's Java client relies on their order.
            kvs.push(found.value === undefined ? { key } : { key, value: found.value })
            bytes += key.length + (found.value?.length ?? 0)
            if (bytes > MAX_RESPONSE_BYTES) break
          }
          return { kvs }
        })
      },
    }),

    txnScan: regionHandler('txnScan', context, {
      kind: 'read',
      async answer(request, call) {
        const { startTs, keyOnly: keysOnly, streamMeta: meta } = request
        const rows = checkRowLimit(request.limit, meta?.limit)
        checkNotNegative(startTs, 'start_ts')
        checkEpoch(call.region, request.context?.regionEpoch, server)
        const asked = readOf(request.context, startTs)
        const range = checkWithin(call, plainRangeOf(request.range))
        if (range === undefined) return {}
        const coprocessor = request.coprocessor && openCoprocessor(request.coprocessor)
        const needsValues = !keysOnly || coprocessor !== undefined
        const limits = { rows, read: MAX_ROWS, bytes: MAX_RESPONSE_BYTES, keysOnly: !needsValues }
        const { page, streamMeta } = await streams.read(call.region, range, meta, (rest) =>
          read(call, request, { range: rest, ...timeOf(asked) }, (reader) =>
            reader.scan(rest, asked, limits, coprocessor?.put),
          ),
        )
        // Without aggregates if a lock was met: the client repeats the scan.
        const aggregates = page.lock === undefined ? coprocessor?.finish() : undefined
        return {
          kvs: [...page.rows, ...(aggregates ?? [])],
          hasMore: page.hasMore,
          endKey: page.endKey ?? noBytes,
          ...(page.lock && { txnResult: lockedBy(page.lock) }),
          ...(streamMeta && { streamMeta }),
        }
      },
    }),

    txnScanLock: regionHandler('txnScanLock', context, {
      kind: 'read',
      async answer(request, call) {
        const { startKey: start, endKey: end, maxTs, streamMeta: meta } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkSet({ max_ts: maxTs, start_key: start, end_key: end })
        const limit = checkRowLimit(request.limit, meta?.limit)
        const range = checkWithin(call, { start, end })
        if (range === undefined) return {}
        const { page, streamMeta } = await streams.read(call.region, range, meta, async (rest) => {
          const { locks, hasMore } = await read(call, request, { range: rest }, (reader) =>
            reader.locks(rest, maxTs, limit),
          )
          return { locks, hasMore, endKey: locks.at(-1)?.key }
        })
        const { locks, hasMore, endKey = noBytes } = page
        return { locks: [...locks], hasMore, endKey, ...(streamMeta && { streamMeta }) }
      },
    }),

    txnDump: regionHandler('txnDump', context, {
      kind: 'read',
      async answer(request, call) {
        const { startKey: start, endKey: end, startTs, endTs } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkSet({ start_key: start, end_key: end, end_ts: endTs })
        const range = checkWithin(call, { start, end })
        if (range === undefined) return {}
        const found = await read(call, request, { range }, (reader) =>
          // As in DingoDB, the timestamps belong to the bounds: start with the greatest for all versions of the first key.
          reader.records({ key: range.start, ts: startTs }, { key: range.end, ts: endTs }),
        )
        const { values, writes } = found
        return {
          dataKeys: values.map(({ key, startTs: ts }) => ({ key, startTs: ts })),
          dataValues: values.map(({ value }) => ({ value })),
          lockKeys: found.locks.map(({ key }) => ({ key })),
          lockValues: found.locks.map((lockInfo) => ({ lockInfo })),
          writeKeys: writes.map(({ key, commitTs }) => ({ key, commitTs })),
          writeValues: writes.map(({ info }) => ({ writeInfo: info })),
        }
      },
    }),
  }
}
