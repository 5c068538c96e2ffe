import type { MessageInitShape } from '@bufbuild/protobuf'
import type { VectorIndexDefinition } from '../../shared/model/vector-index'
import { isBinaryIndex } from '../../shared/model/vector-index'
import type { ScalarCells, ScalarItem, VectorRow } from '../../shared/model/vector-row'
import { SandboxError } from '../../shared/sandbox-error'
import { text } from '../../shared/words/text'
import type { ScalarField, VectorWithId, VectorWithIdSchema } from '../generated/dingodb/common_pb'
import { ScalarFieldType, ValueType } from '../generated/dingodb/common_pb'
import { enumName, enumValue } from './enums'

/** A scalar value with one item is that item; any other is a list. */
export function vectorRowOf({ id, vector, scalarData, tableData }: VectorWithId): VectorRow {
  const values =
    vector?.valueType === ValueType.UINT8
      ? Uint8Array.from(vector.binaryValues, (bytes) => bytes[0] ?? 0)
      : Float32Array.from(vector?.floatValues ?? [])
  const cells = Object.entries(scalarData?.scalarData ?? {}).map(([key, { fields }]) => {
    const items = fields.flatMap(({ data }) => (data.case === 'intData' ? BigInt(data.value) : (data.value ?? [])))
    return [key, (items.length === 1 ? items[0] : undefined) ?? items] as const
  })
  const row = { id, values, scalars: Object.fromEntries(cells) }
  if (tableData === undefined || tableData.tableKey.length + tableData.tableValue.length === 0) return row
  return {
    ...row,
    tableData: { tableKey: Uint8Array.from(tableData.tableKey), tableValue: Uint8Array.from(tableData.tableValue) },
  }
}

/**
 * The reverse of {@link vectorRowOf}. Scalar values get the types of the index's schema, or else BOOL, INT64, DOUBLE, STRING or BYTES.
 *
 * @throws SandboxError INVALID_ARGUMENT for a scalar value that does not fit its type
 */
export function vectorRowMessage(
  index: VectorIndexDefinition,
  { id, values, scalars, tableData }: VectorRow,
): MessageInitShape<typeof VectorWithIdSchema> {
  const { dimension } = index
  const vector = isBinaryIndex(index)
    ? { dimension, valueType: ValueType.UINT8, binaryValues: Array.from(values, (byte) => Uint8Array.of(byte)) }
    : { dimension, floatValues: Array.from(values) }
  return { id, vector, scalarData: scalarDataMessage(index, scalars), ...(tableData && { tableData }) }
}

/** @throws as {@link vectorRowMessage} */
export function scalarDataMessage(index: VectorIndexDefinition, scalars: ScalarCells = {}) {
  const cells = Object.entries(scalars).map(([key, cell]) => [key, cellMessage(index, key, cell)] as const)
  return { scalarData: Object.fromEntries(cells) }
}

function cellMessage({ scalarSchema }: VectorIndexDefinition, key: string, cell: ScalarCells[string]) {
  const items = typeof cell === 'object' && !(cell instanceof Uint8Array) ? cell : [cell]
  const declared = scalarSchema.find((column) => column.key === key)?.type
  const fieldType = declared === undefined ? typeOfItems(items) : enumValue(ScalarFieldType, declared)
  const fields = items.map((item) => {
    const data = dataOf(fieldType, item)
    if (data !== undefined) return { data }
    const type = enumName(ScalarFieldType, fieldType)
    throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.scalarValue', { key, type }))
  })
  return { fieldType, fields }
}

function typeOfItems(items: readonly ScalarItem[]): ScalarFieldType {
  const [first] = items
  if (items.some((item) => typeof item === 'number')) return ScalarFieldType.DOUBLE
  if (typeof first === 'boolean') return ScalarFieldType.BOOL
  if (typeof first === 'bigint') return ScalarFieldType.INT64
  return first instanceof Uint8Array ? ScalarFieldType.BYTES : ScalarFieldType.STRING
}

const SMALL_INTEGER_BITS: ReadonlyMap<ScalarFieldType, number> = new Map([
  [ScalarFieldType.INT8, 8],
  [ScalarFieldType.INT16, 16],
  [ScalarFieldType.INT32, 32],
])

/** Undefined if the item cannot have the type. */
function dataOf(type: ScalarFieldType, value: ScalarItem): ScalarField['data'] | undefined {
  if (typeof value === 'boolean') return type === ScalarFieldType.BOOL ? { case: 'boolData', value } : undefined
  if (value instanceof Uint8Array) return type === ScalarFieldType.BYTES ? { case: 'bytesData', value } : undefined
  if (typeof value === 'string') {
    if (type === ScalarFieldType.DATETIME) return { case: 'datetimeData', value }
    return type === ScalarFieldType.STRING ? { case: 'stringData', value } : undefined
  }
  if (type === ScalarFieldType.DOUBLE) return { case: 'doubleData', value: Number(value) }
  if (type === ScalarFieldType.FLOAT32) return { case: 'floatData', value: Math.fround(Number(value)) }
  const bits = type === ScalarFieldType.INT64 ? 64 : SMALL_INTEGER_BITS.get(type)
  if (typeof value !== 'bigint' || bits === undefined || BigInt.asIntN(bits, value) !== value) return undefined
  return bits === 64 ? { case: 'longData', value } : { case: 'intData', value: Number(value) }
}
