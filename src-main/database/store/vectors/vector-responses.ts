import type { MessageInitShape } from '@bufbuild/protobuf'
import { isBinaryIndex } from '#database/model/vector-index'
import type { CallContext } from '#database/rpc/call'
import { DEFAULT_MAX_MESSAGE_BYTES } from '#database/rpc/errors/call-errors'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { MAX_OBJECTS } from '#database/rpc/messages/decode-message'
import { cppScalarTypeOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import {
  ValueType,
  type ScalarField,
  type ScalarValue,
  type VectorWithId,
  type VectorWithIdSchema,
} from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { createValuesDecoder, decodeDetails, valuesLength, type StoredVector, type VectorShape } from './stored-vector'

// Converts stored vectors for responses. DingoDB's Python and C++ SDKs crash if a response has the wrong shape, so this
// code returns an error instead.

/** The request fields with which queries, scans and searches choose the parts of each vector to return. */
interface RequestedParts {
  readonly withoutVectorData: boolean
  readonly withoutScalarData: boolean
  readonly withoutTableData: boolean
  /** The keys of the wanted scalar values; empty for all. */
  readonly selectedKeys: readonly string[]
  /** Whether the request comes from our own client; see {@link readDetails}. */
  readonly sandbox?: boolean
}

type VectorResponse = Exclude<MessageInitShape<typeof VectorWithIdSchema>, VectorWithId>

/**
 * Decodes the fields of a stored vector besides its components. It refuses if a vector with a `ttl` lacks one of `parts`,
 * because DingoDB aborts there (mvcc/codec.cc, GetValueTTL). Our own client may read it, so that screens and exports
 * show every vector.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function readDetails(
  shape: VectorShape,
  { id, value }: StoredVector,
  parts: ReadonlyArray<'scalarData' | 'tableData'>,
  { sandbox }: RequestedParts,
): VectorWithId {
  const details = decodeDetails(shape, value)
  const { scalarData, tableData, sandbox: expiresAtMs } = details
  if (expiresAtMs === 0n || sandbox === true) return details
  const lacksScalars = parts.includes('scalarData') && Object.keys(scalarData?.scalarData ?? {}).length === 0
  const lacksTableData = parts.includes('tableData') && !tableData?.tableKey.length && !tableData?.tableValue.length
  if (!lacksScalars && !lacksTableData) return details
  const names = { id: String(id), field: lacksScalars ? 'scalar_data' : 'table_data' }
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('requestErrors.fatal.missingWithTtl', names))
}

/** Returns a Vector message without its components. */
export const vectorHeader = (shape: VectorShape) => ({
  dimension: shape.dimension,
  valueType: isBinaryIndex(shape) ? ValueType.UINT8 : ValueType.FLOAT,
})

/**
 * Returns a function that converts the stored vectors of one response, and decodes a repeated vector only once. It
 * throws the error of {@link readDetails}, and EVECTOR_EXCEED_MAX_REQUEST_SIZE as soon as the response is too large: a
 * small request can ask for the same large vector thousands of times.
 */
export function createVectorConverter(
  shape: VectorShape,
  request: RequestedParts,
  { isCppSdk = false }: Pick<CallContext, 'isCppSdk'>,
): (stored: StoredVector) => VectorResponse {
  const { withoutVectorData, withoutScalarData, withoutTableData } = request
  const parts = [
    ...(withoutScalarData ? [] : ['scalarData' as const]),
    ...(withoutTableData ? [] : ['tableData' as const]),
  ]
  const selectedKeys = new Set(request.selectedKeys)
  const decodeValues = createValuesDecoder(shape)

  function convert(stored: StoredVector) {
    const { scalarData, tableData, sandbox } = readDetails(shape, stored, parts, request)
    const message: VectorResponse = { id: stored.id, sandbox }
    const tableBytes = (tableData?.tableKey.length ?? 0) + (tableData?.tableValue.length ?? 0)
    // Objects have a limit of their own, because they take up to 75 times as much memory as their encoding.
    const size = { bytes: 0, objects: 0 }
    if (!withoutVectorData) {
      const values = [...decodeValues(stored.value)]
      message.vector = isBinaryIndex(shape)
        ? { ...vectorHeader(shape), binaryValues: values.map((byte) => Uint8Array.of(byte)) }
        : { ...vectorHeader(shape), floatValues: values }
      size.bytes += valuesLength(shape)
      if (isBinaryIndex(shape)) size.objects += values.length
    }
    if (!withoutScalarData) {
      const selected = Object.entries(scalarData?.scalarData ?? {}).filter(
        ([name]) => selectedKeys.size === 0 || selectedKeys.has(name),
      )
      message.scalarData = { scalarData: Object.fromEntries(isCppSdk ? selected.flatMap(convertForCppSdk) : selected) }
      size.bytes += stored.value.length - valuesLength(shape) - tableBytes
      // Each value is two objects, a map entry and a message, plus its fields.
      for (const [, { fields }] of selected) size.objects += 2 + fields.length
    }
    if (!withoutTableData) {
      message.tableData = tableData ?? {}
      size.bytes += tableBytes
    }
    return { message, size }
  }

  const convertedById = new Map<bigint, ReturnType<typeof convert>>()
  const total = { bytes: 0, objects: 0 }
  return (stored) => {
    const converted = convertedById.get(stored.id) ?? convert(stored)
    convertedById.set(stored.id, converted)
    total.bytes += converted.size.bytes
    total.objects += converted.size.objects
    if (total.bytes <= DEFAULT_MAX_MESSAGE_BYTES && total.objects <= MAX_OBJECTS) return converted.message
    const message = text('vectorRequests.largeAnswer', { most: DEFAULT_MAX_MESSAGE_BYTES, elements: MAX_OBJECTS })
    throw dingoError(Errno.EVECTOR_EXCEED_MAX_REQUEST_SIZE, message)
  }
}

/** Converts a scalar entry to a type that the C++ SDK can read. Returns an empty list if there is no such type. */
function convertForCppSdk([name, value]: readonly [string, ScalarValue]): Array<[string, ScalarValue]> {
  const fieldType = cppScalarTypeOf(value.fieldType)
  if (fieldType === undefined) return []
  const fields = value.fields.map((field) => ({ ...field, data: widenScalar(field.data) }))
  return [[name, { ...value, fieldType, fields }]]
}

function widenScalar(data: ScalarField['data']): ScalarField['data'] {
  if (data.case === 'intData') return { case: 'longData', value: BigInt(data.value) }
  if (data.case === 'floatData') return { case: 'doubleData', value: data.value }
  return data.case === 'datetimeData' ? { case: 'stringData', value: data.value } : data
}
