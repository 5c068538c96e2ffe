import { assert } from '#base/errors/assert'
import { isVectorId, VECTOR_ID_END, vectorIdRangeOf } from '#database/model/keys/vector-key'
import type { Replica } from '#database/model/replica'
import { isBinaryIndex, type VectorIndexDefinition } from '#database/model/vector-index'
import { MAX_VECTOR_WRITE_BYTES } from '#database/model/vector-row'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { enumName } from '#database/rpc/messages/enums'
import { text } from '#locales/database/text'
import { ScalarFieldType, ValueType, type Vector, type VectorWithId } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { keyRequestChecks, type RequestCheck } from '../service/request-checks'
import type { VectorShape } from './stored-vector'

// Validates vector requests: the checks of DingoDB (index_service.cc), plus some that it makes only after it has
// written a vector, or never.

/** The maximum number of vectors or ids in a request, and of results for one query. */
export const MAX_VECTORS_PER_REQUEST = 4_096

const keyChecks = (...names: readonly string[]) => keyRequestChecks.filter(({ name }) => names.includes(name))

/** The checks of VectorAdd, as traces show them. Several have the same error, so `checkVectors` represents them all. */
export const vectorWriteChecks: readonly RequestCheck[] = [
  ...keyChecks('requireRegion', 'enter', 'checkEpoch'),
  {
    name: 'checkVectors',
    refusals: [
      Errno.EILLEGAL_PARAMTETERS,
      Errno.EVECTOR_INDEX_NOT_FOUND,
      Errno.EVECTOR_EMPTY,
      Errno.EVECTOR_INVALID,
      Errno.EVECTOR_ID_DUPLICATED,
      Errno.EVECTOR_EXCEED_MAX_BATCH_COUNT,
      Errno.EVECTOR_EXCEED_MAX_REQUEST_SIZE,
    ],
    question: 'Do the ids and vectors fit the table and the limits?',
  },
  ...keyChecks('checkWritable'),
  ...keyChecks('checkState'),
  { name: 'checkIdsInRegion', refusals: [Errno.EKEY_OUT_OF_RANGE], question: 'Do the ids belong to the region?' },
]

/** Returns the index definition of a region that `vectorHandler` has accepted. */
export function indexDefinitionOf({ id, vectorIndex }: Replica): VectorIndexDefinition {
  assert(vectorIndex !== undefined, 'the region has vectors', { regionId: id })
  return vectorIndex
}

/**
 * Checks that a list in a request is neither empty nor too long.
 * @throws SandboxError DINGODB_ERROR `errnoIfEmpty`, EVECTOR_EXCEED_MAX_BATCH_COUNT
 */
export function checkVectorList(field: string, { length }: readonly unknown[], errnoIfEmpty: Errno): void {
  if (length === 0) throw dingoError(errnoIfEmpty, text('vectorRequests.empty', { field }))
  checkVectorCount(field, length)
}

/**
 * Checks a count in a request against its limit.
 * @throws SandboxError DINGODB_ERROR EVECTOR_EXCEED_MAX_BATCH_COUNT
 */
export function checkVectorCount(field: string, count: number, max = MAX_VECTORS_PER_REQUEST): void {
  if (count <= max) return
  throw dingoError(Errno.EVECTOR_EXCEED_MAX_BATCH_COUNT, text('vectorRequests.tooMany', { field, count, most: max }))
}

/**
 * Checks the total size of the vectors in a write.
 * @throws SandboxError DINGODB_ERROR EVECTOR_EXCEED_MAX_REQUEST_SIZE
 */
export function checkVectorBytes(bytes: number): void {
  if (bytes <= MAX_VECTOR_WRITE_BYTES) return
  const message = text('vectorRequests.tooLarge', { bytes, most: MAX_VECTOR_WRITE_BYTES })
  throw dingoError(Errno.EVECTOR_EXCEED_MAX_REQUEST_SIZE, message)
}

/**
 * Checks that a field is within a range, both ends included.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkFieldWithin(field: string, value: bigint | number, min: number, max: bigint | number): void {
  if (value >= min && value <= max) return
  const message = text('vectorRequests.notWithin', { field, value: String(value), least: min, most: String(max) })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
}

/**
 * Checks that all vector ids belong to a region. The first region of a partition includes the id 0.
 * @throws SandboxError DINGODB_ERROR EKEY_OUT_OF_RANGE
 */
export function checkIdsInRegion(region: Replica, ids: readonly bigint[]): void {
  const { start, end } = vectorIdRangeOf(region.range)
  const outOfRangeId = ids.find((id) => id < start || id >= end)
  if (outOfRangeId === undefined) return
  const range = `[${start}, ${end})`
  throw dingoError(
    Errno.EKEY_OUT_OF_RANGE,
    text('storeErrors.otherRange', { keys: String(outOfRangeId), region: region.id, range }),
    { advice: text('advice.lookUp'), details: { regionId: region.id } },
  )
}

/**
 * Checks the id of a vector that is to be written, and the type and number of its values, which it returns.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, EVECTOR_EMPTY
 */
export function requireNewVector(index: VectorIndexDefinition, { id, vector }: VectorWithId): Vector {
  if (!isVectorId(id)) {
    const message = text('vectorRequests.wrongId', { id: String(id), most: String(VECTOR_ID_END - 1n) })
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
  }
  const isEmpty = vector === undefined || vector.floatValues.length + vector.binaryValues.length === 0
  if (isEmpty) throw dingoError(Errno.EVECTOR_EMPTY, text('vectorRequests.noValues', { id: String(id) }))
  checkVectorShape(index, vector)
  return vector
}

/**
 * Checks that the type and number of a vector's values match the index.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkVectorShape(index: VectorShape, vector: Vector | undefined): asserts vector is Vector {
  const { valueType = ValueType.FLOAT, floatValues = [], binaryValues = [] } = vector ?? {}
  const isBinary = isBinaryIndex(index)
  if (valueType !== (isBinary ? ValueType.UINT8 : ValueType.FLOAT)) {
    const types = { given: enumName(ValueType, valueType), needed: isBinary ? 'UINT8' : 'FLOAT' }
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.valueType', types))
  }
  const actualDimension = isBinary ? 8 * binaryValues.length : floatValues.length
  if (actualDimension !== index.dimension || vector === undefined) {
    throw dingoError(
      Errno.EILLEGAL_PARAMTETERS,
      text('vectorRequests.length', { count: actualDimension, needed: index.dimension }),
    )
  }
  const bytes = binaryValues.find(({ length }) => length !== 1)?.length
  if (isBinary && bytes !== undefined) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.notOneByte', { bytes }))
  }
}

/**
 * Checks a vector's `dimension` field, and that its values are finite. Call it last: DingoDB finds a wrong `dimension`
 * only after it has stored the vector, and accepts NaN.
 * @throws SandboxError DINGODB_ERROR EVECTOR_INVALID
 */
export function checkVectorValues({ dimension: needed }: VectorShape, vector: Vector | undefined): void {
  const { dimension: given = 0, floatValues = [] } = vector ?? {}
  if (given !== needed)
    throw dingoError(Errno.EVECTOR_INVALID, text('vectorRequests.dimensionField', { given, needed }))
  const nonFiniteValue = floatValues.find((component) => !Number.isFinite(component))
  if (nonFiniteValue === undefined) return
  throw dingoError(Errno.EVECTOR_INVALID, text('vectorRequests.notFinite', { value: String(nonFiniteValue) }))
}

/**
 * Checks a vector's scalar values against the index's schema. Values that the schema does not name are allowed.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function checkScalarData(region: Replica, { id: vectorId, scalarData }: VectorWithId): void {
  const id = String(vectorId)
  const valuesByName = new Map(Object.entries(scalarData?.scalarData ?? {}))
  for (const { key: name, type: needed, isSpedUp } of indexDefinitionOf(region).scalarSchema) {
    const value = valuesByName.get(name)
    if (value === undefined) {
      if (isSpedUp) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.missingScalar', { id, name }))
      continue
    }
    const given = enumName(ScalarFieldType, value.fieldType)
    if (given === needed) continue
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.scalarType', { id, name, given, needed }))
  }
}
