import { VECTOR_ID_END } from '#database/model/keys/vector-key'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService, type VectorScanQueryRequest } from '#proto/dingodb/index_pb'
import { checkRegionUnchanged, type RegionRequestContext, type StoreServiceContext } from '../service/region-handler'
import { checkEpoch, checkNotNegative, checkState, readTimestampOf } from '../service/request-checks'
import { scanVectors } from './scan-vectors'
import type { StoredVector } from './stored-vector'
import {
  checkFieldWithin,
  checkIdsInRegion,
  checkVectorList,
  indexDefinitionOf,
  MAX_VECTORS_PER_REQUEST,
} from './vector-checks'
import { equalScalarsFilter } from './vector-filters'
import { keysOfIds, vectorHandler } from './vector-handler'
import { createVectorConverter, readDetails } from './vector-responses'

/** Creates the handlers that read, list and count vectors. */
export function vectorReadHandlers(context: StoreServiceContext) {
  const { storage, server } = context
  const { method } = IndexService
  return {
    vectorBatchQuery: vectorHandler(method.vectorBatchQuery, context, {
      kind: 'read',
      usedKeys: (call, { vectorIds }) => keysOfIds(call, vectorIds),
      async execute(request, call) {
        const { region } = call
        const { vectorIds: ids, ts } = request
        checkEpoch(region, request.context?.regionEpoch, server)
        checkVectorList('vector_ids', ids, Errno.EILLEGAL_PARAMTETERS)
        checkNotNegative(ts, 'ts')
        checkState(region)
        checkIdsInRegion(region, ids)
        const reader = await storage.newReader(call)
        const values = await reader.kvBatchGet(keysOfIds(call, ids), readTimestampOf(ts))
        checkRegionUnchanged(context, call, request)
        const convert = createVectorConverter(indexDefinitionOf(region), request, call.rpc)
        // The SDKs need an empty message in the place of a missing vector.
        return { vectors: ids.map((id, i) => (values[i] === undefined ? {} : convert({ id, value: values[i] }))) }
      },
    }),

    vectorScanQuery: vectorHandler(method.vectorScanQuery, context, {
      kind: 'read',
      usedKeys: (call, _request, { vectors = [] }) =>
        keysOfIds(
          call,
          vectors.map(({ id = 0n }) => id),
        ),
      async execute(request, call) {
        checkEpoch(call.region, request.context?.regionEpoch, server)
        checkFieldWithin('vector_id_start', request.vectorIdStart, 1, VECTOR_ID_END)
        checkFieldWithin('max_scan_count', request.maxScanCount, 1, MAX_VECTORS_PER_REQUEST)
        return { vectors: await listVectors(context, call, request) }
      },
    }),

    vectorGetBorderId: vectorHandler(method.vectorGetBorderId, context, {
      kind: 'read',
      async execute(request, call) {
        checkEpoch(call.region, request.context?.regionEpoch, server)
        const pages = scanVectors(context, call, request)
        if (!request.getMin) return { id: (await summarize(pages)).maxId }
        for await (const [first] of pages) return { id: first?.id ?? 0n }
        return { id: 0n }
      },
    }),

    vectorCount: vectorHandler(method.vectorCount, context, {
      kind: 'read',
      async execute(request, call) {
        const { vectorIdStart: start, vectorIdEnd: end } = request
        checkEpoch(call.region, request.context?.regionEpoch, server)
        // As in DingoDB, this also refuses a start without an end.
        if (start > end) {
          const message = text('vectorRequests.reversed', { start: String(start), end: String(end) })
          throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
        }
        checkState(call.region)
        checkIdsInRegion(call.region, [...(start === 0n ? [] : [start]), ...(end === 0n ? [] : [end - 1n])])
        const { currentCount } = await summarize(scanVectors(context, call, request, { start, end: end || undefined }))
        return { count: currentCount }
      },
    }),

    vectorGetRegionMetrics: vectorHandler(method.vectorGetRegionMetrics, context, {
      kind: 'read',
      async execute(request, call) {
        checkEpoch(call.region, request.context?.regionEpoch, server)
        return { metrics: await summarize(scanVectors(context, call, request)) }
      },
    }),
  }
}

/** Returns the number of scanned vectors, and their lowest and highest id, which are 0 if there is none. */
async function summarize(pages: AsyncIterable<readonly StoredVector[]>) {
  const summary = { currentCount: 0n, minId: 0n, maxId: 0n }
  for await (const page of pages) {
    summary.currentCount += BigInt(page.length)
    summary.minId ||= page[0]?.id ?? 0n
    summary.maxId = page.at(-1)?.id ?? 0n
  }
  return summary
}

/** Returns the vectors of a VectorScanQuery. Its bounds are inclusive, and an end of 0 is open. */
async function listVectors(context: StoreServiceContext, call: RegionRequestContext, request: VectorScanQueryRequest) {
  const { vectorIdStart: firstId, isReverseScan } = request
  const lastId = request.vectorIdEnd || undefined
  const [start, maxId] = isReverseScan ? [lastId, firstId] : [firstId, lastId]
  const end = maxId === undefined || maxId === VECTOR_ID_END ? undefined : maxId + 1n
  const definition = indexDefinitionOf(call.region)
  const matches = equalScalarsFilter(request.scalarForFilter)
  const passes = (vector: StoredVector) =>
    !request.useScalarFilter || matches(readDetails(definition, vector, ['scalarData'], request).scalarData)
  const convert = createVectorConverter(definition, request, call.rpc)
  const maxCount = Number(request.maxScanCount)
  const pages = scanVectors(context, call, request, { start, end })
  if (isReverseScan) {
    // Engines only scan forward, so this reads the whole range and keeps its end.
    let last: StoredVector[] = []
    for await (const page of pages) last = [...last, ...page.filter(passes)].slice(-maxCount)
    return last.toReversed().map(convert)
  }
  // Each vector is converted at once, so that the size limit of the response also ends the scan.
  const vectors = []
  for await (const page of pages) {
    for (const vector of page) if (passes(vector) && vectors.push(convert(vector)) === maxCount) return vectors
  }
  return vectors
}
