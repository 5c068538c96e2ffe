import { compareBytes } from '#base/bytes/bytes'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import {
  ScalarFieldType,
  Schema_Type,
  VectorFilter,
  VectorFilterType,
  type CoprocessorV2,
  type ScalarField,
  type ScalarValue,
  type VectorScalardata,
  type VectorSearchParameter,
} from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { compileExpression, invalidExpression, type Operand } from './filter-expression'

/** A predicate on the scalar values of a vector. */
type ScalarFilter = (data: VectorScalardata | undefined) => boolean

/** The filter that decides which vectors a search may return. One filter serves all queries of a request. */
interface SearchFilter {
  readonly allowsId: (id: bigint) => boolean
  /** The condition on scalar values, or undefined if there is none. */
  readonly matches: ScalarFilter | undefined
}

/**
 * Compiles the filter of a search (`VectorReader::SearchVector` in dingo-store). A post-filter works like a pre-filter,
 * because the search sees all vectors anyway. A filter that cannot be applied is refused.
 * @param firstQueryScalars the scalar data of the first query, which results must match unless there is another filter
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, EVECTOR_NOT_SUPPORT
 */
export function searchFilterOf(
  parameter: VectorSearchParameter,
  firstQueryScalars: VectorScalardata | undefined,
): SearchFilter {
  const { vectorFilter, vectorCoprocessor: expression, vectorIds, isNegation } = parameter
  if (parameter.isScalarSpeedUpWithDocument || parameter.queryString !== '') {
    throw dingoError(Errno.EVECTOR_NOT_SUPPORT, text('vectorTables.noDocuments'))
  }
  if (vectorFilter !== VectorFilter.SCALAR_FILTER && vectorFilter !== VectorFilter.VECTOR_ID_FILTER) {
    throw dingoError(Errno.EVECTOR_NOT_SUPPORT, text('vectorRequests.tableFilter'))
  }
  const matches = expression && scalarExpressionFilter(expression)
  if (vectorFilter === VectorFilter.VECTOR_ID_FILTER) {
    const ids = new Set(vectorIds)
    return { allowsId: (id) => ids.has(id) !== isNegation, matches }
  }
  if (vectorIds.length > 0) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('vectorRequests.unusedIds'))
  const allowsId = () => true
  if (matches !== undefined) return { allowsId, matches }
  if (Object.keys(firstQueryScalars?.scalarData ?? {}).length > 0) {
    return { allowsId, matches: equalScalarsFilter(firstQueryScalars) }
  }
  if (parameter.vectorFilterType !== VectorFilterType.QUERY_PRE) return { allowsId, matches: undefined }
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.noScalarData'))
}

/** Returns a filter for the vectors that have each of the given scalar values, with the same type. */
export function equalScalarsFilter(requiredScalars: VectorScalardata | undefined): ScalarFilter {
  const entries = Object.entries(requiredScalars?.scalarData ?? {})
  return (data) => entries.every(([name, value]) => isSameScalar(value, findScalar(data, name)))
}

/** Looks up a scalar value among the own properties only, because a client may send a name such as `toString`. */
const findScalar = (data: VectorScalardata | undefined, name: string): ScalarValue | undefined =>
  data !== undefined && Object.hasOwn(data.scalarData, name) ? data.scalarData[name] : undefined

function isSameScalar({ fieldType, fields }: ScalarValue, actualScalar: ScalarValue | undefined): boolean {
  if (actualScalar?.fieldType !== fieldType || actualScalar.fields.length !== fields.length) return false
  return fields.every(({ data: { value: left } }, position) => {
    const right = actualScalar.fields[position]?.data.value
    return left instanceof Uint8Array && right instanceof Uint8Array ? compareBytes(left, right) === 0 : left === right
  })
}

/** The scalar type and the protobuf field that correspond to each column type. */
const scalarTypes: Readonly<Partial<Record<Schema_Type, readonly [ScalarFieldType, ScalarField['data']['case']]>>> = {
  [Schema_Type.BOOL]: [ScalarFieldType.BOOL, 'boolData'],
  [Schema_Type.INTEGER]: [ScalarFieldType.INT32, 'intData'],
  [Schema_Type.LONG]: [ScalarFieldType.INT64, 'longData'],
  [Schema_Type.FLOAT]: [ScalarFieldType.FLOAT32, 'floatData'],
  [Schema_Type.DOUBLE]: [ScalarFieldType.DOUBLE, 'doubleData'],
  [Schema_Type.STRING]: [ScalarFieldType.STRING, 'stringData'],
}

const encoder = new TextEncoder()
/** The limit for `selection_columns`, which a search reads for each row. */
const MAX_COLUMNS = 1_024

/**
 * Compiles an expression whose columns are scalar values, matched by name. A vector that lacks a selected column, or
 * has it with another type, does not pass, not even under NOT or OR (coprocessor_scalar.cc in dingo-store).
 */
function scalarExpressionFilter({ originalSchema, selectionColumns, relExpr }: CoprocessorV2): ScalarFilter {
  if (selectionColumns.length > MAX_COLUMNS)
    throw invalidExpression(text('vectorRequests.invalidFilter.manyColumns', { max: MAX_COLUMNS }))
  const columnsByIndex = new Map(originalSchema?.schema.map((column) => [column.index, column]))
  const columns = selectionColumns.map((index) => {
    const column = columnsByIndex.get(index)
    if (column?.name) return column
    throw invalidExpression(text('vectorRequests.invalidFilter.unnamedColumn', { index }))
  })
  // Each column would get a copy of the value, which can have megabytes.
  if (new Set(columns.map(({ name }) => name)).size < columns.length)
    throw invalidExpression(text('vectorRequests.invalidFilter.nameTwice'))
  const passes = compileExpression(
    relExpr,
    columns.map(({ type }) => type),
  )
  return (data) => {
    const row: Operand[] = []
    for (const { name, type } of columns) {
      const [fieldType, fieldName] = scalarTypes[type] ?? []
      const scalar = findScalar(data, name)
      const field = scalar?.fields[0]?.data
      if (field?.case === undefined || field.case !== fieldName || scalar?.fieldType !== fieldType) return false
      row.push(typeof field.value === 'string' ? encoder.encode(field.value) : field.value)
    }
    return passes(row)
  }
}
