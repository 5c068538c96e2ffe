import { create, type MessageInitShape } from '@bufbuild/protobuf'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { metricTypeOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import { VectorSearchParameterSchema, type VectorSearchParameter, type VectorWithId } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService, type VectorWithDistanceResultSchema } from '#proto/dingodb/index_pb'
import type { RegionRequestContext, StoreServiceContext } from '../service/region-handler'
import { checkEpoch } from '../service/request-checks'
import { distanceBetween } from './distance'
import { scanVectors, type VectorRead } from './scan-vectors'
import { createValuesDecoder, valuesOf, type StoredVector } from './stored-vector'
import {
  checkFieldWithin,
  checkIdsInRegion,
  checkVectorCount,
  checkVectorShape,
  checkVectorValues,
  indexDefinitionOf,
  MAX_VECTORS_PER_REQUEST,
} from './vector-checks'
import { searchFilterOf } from './vector-filters'
import { vectorHandler } from './vector-handler'
import { createVectorConverter, readDetails, vectorHeader } from './vector-responses'

/** The limit for `top_n` times the number of queries. */
const MAX_RESULTS = 10 * MAX_VECTORS_PER_REQUEST
/** The limit for all queries of a range search together. DingoDB has none, but more would exhaust a store's memory. */
const MAX_RANGE_RESULTS = 1_000_000
const MAX_EF_SEARCH = 1_024

interface SearchRequest extends VectorRead {
  readonly parameter?: VectorSearchParameter | undefined
  readonly vectorWithIds: readonly VectorWithId[]
}

/** Creates the handlers of VectorSearch and VectorSearchDebug. The latter reports no timings. */
export function vectorSearchHandlers(context: StoreServiceContext) {
  const options = {
    kind: 'read',
    usedKeys: () => [undefined],
    execute: async (request: SearchRequest, call: RegionRequestContext) => ({
      batchResults: await search(context, call, request),
    }),
  } as const
  return {
    vectorSearch: vectorHandler(IndexService.method.vectorSearch, context, options),
    vectorSearchDebug: vectorHandler(IndexService.method.vectorSearchDebug, context, options),
  }
}

/** Compares every vector of the region with each query, whichever index type the table declares. */
async function search(
  context: StoreServiceContext,
  call: RegionRequestContext,
  request: SearchRequest,
): Promise<Array<MessageInitShape<typeof VectorWithDistanceResultSchema>>> {
  const { parameter = create(VectorSearchParameterSchema), vectorWithIds } = request
  const definition = indexDefinitionOf(call.region)
  checkEpoch(call.region, request.context?.regionEpoch, context.server)
  const queries = checkSearch(call, parameter, vectorWithIds).map((values) => ({
    values,
    nearest: new NearestVectors(parameter, vectorWithIds.length),
  }))
  if (parameter.topN === 0) return []
  const { allowsId, matches } = searchFilterOf(parameter, vectorWithIds[0]?.scalarData)
  const decodeValues = createValuesDecoder(definition)
  const costPerRow = queries.length * definition.dimension + (parameter.vectorCoprocessor?.relExpr.length ?? 0)
  for await (const page of scanVectors(context, call, request, { costPerRow })) {
    for (const { id, value } of page) {
      if (!allowsId(id)) continue
      const values = decodeValues(value)
      let candidate: StoredVector | undefined
      for (const query of queries) {
        const distance = distanceBetween(definition.metric, query.values, values)
        if (!query.nearest.wants(distance)) continue
        if (candidate === undefined) {
          // The filter comes last, because decoding scalar values costs more than a distance.
          if (matches?.(readDetails(definition, { id, value }, ['scalarData'], parameter).scalarData) === false) break
          // Without a copy, the row would keep its whole page in memory.
          candidate = { id, value: new Uint8Array(value) }
        }
        query.nearest.add(candidate, distance)
      }
    }
  }
  const convert = createVectorConverter(definition, parameter, call.rpc)
  const metricType = metricTypeOf(definition.metric)
  return queries.map(({ nearest }) => ({
    vectorWithDistances: nearest.results().map(({ vector, distance }) => ({
      vectorWithId: { vector: vectorHeader(definition), ...convert(vector) },
      distance,
      metricType,
    })),
  }))
}

/** Checks a search request, and returns the components of its queries. */
function checkSearch(
  { region }: RegionRequestContext,
  { topN, search: ofIndexType }: VectorSearchParameter,
  queries: readonly VectorWithId[],
) {
  const definition = indexDefinitionOf(region)
  checkVectorCount('top_n', topN)
  checkVectorCount('top_n × vector_with_ids', topN * queries.length, MAX_RESULTS)
  if (queries.length === 0) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.empty', { field: 'vector_with_ids' }))
  }
  // `efSearch` has no effect here, but a program that passes should pass on DingoDB, too.
  if (definition.type === 'hnsw' && ofIndexType.case === 'hnsw') {
    checkFieldWithin('efSearch', ofIndexType.value.efSearch, 0, MAX_EF_SEARCH)
  }
  return queries.map(({ id, vector }) => {
    checkVectorShape(definition, vector)
    if (id > 0n) checkIdsInRegion(region, [id])
    checkVectorValues(definition, vector)
    return valuesOf(vector)
  })
}

interface Hit {
  readonly vector: StoredVector
  readonly distance: number
}

/** Keeps the `top_n` nearest vectors for one query, or all within the radius. Of equally near ones, it keeps the first. */
class NearestVectors {
  readonly #hits: Hit[] = []
  readonly #isRangeSearch: boolean
  readonly #maxCount: number
  /** The distance that a vector must stay below, or undefined while there are too few. */
  #bound: number | undefined

  constructor({ topN, enableRangeSearch, radius }: VectorSearchParameter, queryCount: number) {
    this.#isRangeSearch = enableRangeSearch
    this.#maxCount = enableRangeSearch ? Math.floor(MAX_RANGE_RESULTS / queryCount) : topN
    this.#bound = enableRangeSearch ? radius : undefined
  }

  wants(distance: number): boolean {
    return this.#bound === undefined || distance < this.#bound
  }

  /** Adds a vector that is wanted. @throws SandboxError DINGODB_ERROR EVECTOR_EXCEED_MAX_BATCH_COUNT */
  add(vector: StoredVector, distance: number): void {
    const count = this.#hits.push({ vector, distance })
    if (this.#isRangeSearch && count > this.#maxCount) {
      const message = text('vectorRequests.manyResults', { most: this.#maxCount })
      throw dingoError(Errno.EVECTOR_EXCEED_MAX_BATCH_COUNT, message)
    }
    // Sorting only when the list has doubled costs as little as a heap.
    if (count >= 2 * this.#maxCount) this.#bound = this.results().at(-1)?.distance
  }

  /** Drops all but the nearest vectors, and returns these, the nearest first. As in DingoDB, a range search is not sorted. */
  results(): readonly Hit[] {
    if (this.#isRangeSearch) return this.#hits
    // Two infinite distances give NaN, which counts as equal.
    this.#hits.sort((left, right) => left.distance - right.distance).splice(this.#maxCount)
    return this.#hits
  }
}
