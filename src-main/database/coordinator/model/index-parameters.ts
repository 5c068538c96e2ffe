import { clone } from '@bufbuild/protobuf'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey, partitionIdOf, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { isVectorBoundary, vectorIdOf } from '#database/model/keys/vector-key'
import { isBinaryIndex, MAX_VECTOR_DIMENSION } from '#database/model/vector-index'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { vectorIndexKindOf, vectorIndexOf, vectorMetricOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import {
  IndexParameterSchema,
  IndexType,
  ScalarFieldType,
  type CreateHnswParam,
  type IndexParameter,
  type ScalarSchemaItem,
} from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'

const MAX_LINKS = 4_096
/** The memory that DingoDB's shipped settings allow for the graph of one region. */
const MAX_GRAPH_BYTES = 2 ** 31

export const illegalParameters = (reason: Text) => dingoError(Errno.EILLEGAL_PARAMTETERS, reason)

/** Creates the ENOT_SUPPORT error for a full-text index. */
export const documentsNotSupported = (): SandboxError =>
  dingoError(Errno.ENOT_SUPPORT, text('vectorTables.noDocuments'))

/**
 * Checks the parameters of a vector index as DingoDB does.
 *
 * @returns a copy with the limits and defaults that DingoDB's coordinators set
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS; ENOT_SUPPORT for DISKANN and for full-text search
 */
export function requireIndexParameter(requestedParameter: IndexParameter | undefined): IndexParameter {
  if (requestedParameter?.indexType === IndexType.DOCUMENT) throw documentsNotSupported()
  const parameter = requestedParameter && clone(IndexParameterSchema, requestedParameter)
  const vectorParameter = parameter?.vectorIndexParameter
  const type = vectorParameter && vectorIndexKindOf(vectorParameter.vectorIndexType)
  if (parameter?.indexType !== IndexType.VECTOR || vectorParameter === undefined || type === undefined) {
    throw illegalParameters(text('coordinatorRequests.noIndexType'))
  }
  if (type === 'diskann') throw dingoError(Errno.ENOT_SUPPORT, text('vectorTables.noDiskAnn'))
  if (vectorParameter.enableScalarSpeedUpWithDocument) throw documentsNotSupported()
  const variant = vectorParameter.vectorIndexParameter
  if (variant.case !== undefined) {
    requireVectors(variant.value.dimension, vectorMetricOf(variant.value.metricType), isBinaryIndex({ type }))
  }
  if (vectorIndexOf(parameter) === undefined)
    throw illegalParameters(text('coordinatorRequests.noIndexParameters', { type }))
  if (variant.case === 'hnswParameter') completeHnswParameters(variant.value)
  requireScalarSchema(vectorParameter.scalarSchema?.fields ?? [])
  return parameter
}

function requireVectors(dimension: number, metric: string | undefined, isBinary: boolean): void {
  if (dimension < 1 || dimension > MAX_VECTOR_DIMENSION) {
    throw illegalParameters(text('vectorTables.dimension', { most: MAX_VECTOR_DIMENSION, dimension }))
  }
  if (isBinary && dimension % 8 !== 0) throw illegalParameters(text('vectorTables.binaryDimension', { dimension }))
  if (metric !== undefined && (metric === 'hamming') === isBinary) return
  throw illegalParameters(text(isBinary ? 'vectorTables.binaryMetric' : 'vectorTables.metric'))
}

function completeHnswParameters(graph: CreateHnswParam): void {
  if (graph.efConstruction === 0) throw illegalParameters(text('vectorTables.efConstruction'))
  if (graph.nlinks < 2) throw illegalParameters(text('vectorTables.nlinks', { nlinks: graph.nlinks }))
  graph.nlinks = Math.min(graph.nlinks, MAX_LINKS)
  graph.maxElements ||= Math.floor(MAX_GRAPH_BYTES / (2 * graph.nlinks + 32 + 4 * graph.dimension))
}

function requireScalarSchema(fields: readonly ScalarSchemaItem[]): void {
  const keys = new Set([''])
  for (const { key, fieldType } of fields) {
    if (keys.has(key)) throw illegalParameters(text('vectorTables.scalarKey', { key }))
    keys.add(key)
    const isKnownType = fieldType >= ScalarFieldType.BOOL && fieldType <= ScalarFieldType.DATETIME
    if (!isKnownType) throw illegalParameters(text('vectorTables.scalarType', { key }))
  }
}

/**
 * Checks that a vector region's range agrees with its partition id. Stores build vector keys from the id, but read the
 * region's vector ids from its range.
 * @throws SandboxError DINGODB_ERROR EREGION_UNAVAILABLE, as in DingoDB; ENOT_SUPPORT for keys of transactions
 */
export function requireVectorRange({ start, end }: KeyRange, partitionId: number): void {
  if (isTransactionalKey(start)) throw dingoError(Errno.ENOT_SUPPORT, text('vectorTables.noTransactions'))
  const endPartitionId = partitionId + (end.length === USER_KEY_OFFSET ? 1 : 0)
  const isOfPartition = partitionId > 0 && partitionIdOf(start) === partitionId && partitionIdOf(end) === endPartitionId
  if (isVectorBoundary(start) && isVectorBoundary(end) && isOfPartition && vectorIdOf(start) >= 0n) return
  throw dingoError(Errno.EREGION_UNAVAILABLE, text('coordinatorRequests.vectorRange', { partitionId }))
}
