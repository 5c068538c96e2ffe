import { create, type MessageInitShape } from '@bufbuild/protobuf'
import { describe, expect, it } from 'vitest'
import { equalScalarsFilter, searchFilterOf } from '#database/store/vectors/vector-filters'
import {
  ScalarFieldType as Type,
  Schema_Type,
  VectorFilter,
  VectorFilterType,
  VectorScalardataSchema,
  VectorSearchParameterSchema,
  type ScalarValueSchema,
  type VectorScalardata,
} from '#proto/dingodb/common_pb'
import { hex } from '#test/database/model/rows/support'

const { BOOL, LONG, DOUBLE, STRING } = Schema_Type
type Value = boolean | bigint | number | string | Uint8Array

function scalarOf(value: Value): MessageInitShape<typeof ScalarValueSchema> {
  if (typeof value === 'boolean') return { fieldType: Type.BOOL, fields: [{ data: { case: 'boolData', value } }] }
  if (typeof value === 'bigint') return { fieldType: Type.INT64, fields: [{ data: { case: 'longData', value } }] }
  if (typeof value === 'number') return { fieldType: Type.DOUBLE, fields: [{ data: { case: 'doubleData', value } }] }
  if (typeof value === 'string') return { fieldType: Type.STRING, fields: [{ data: { case: 'stringData', value } }] }
  return { fieldType: Type.BYTES, fields: [{ data: { case: 'bytesData', value } }] }
}

const scalars = (values: Readonly<Record<string, Value>>): VectorScalardata =>
  create(VectorScalardataSchema, {
    scalarData: Object.fromEntries(Object.entries(values).map(([name, value]) => [name, scalarOf(value)])),
  })

const filterOf = (parameter: MessageInitShape<typeof VectorSearchParameterSchema>, query?: VectorScalardata) =>
  searchFilterOf(create(VectorSearchParameterSchema, parameter), query)

/** As the SDKs send it. The columns are named `a`, `b`. */
function expression(code: string, ...types: readonly Schema_Type[]) {
  const schema = types.map((type, index) => ({ type, index, name: 'ab'.charAt(index) }))
  const vectorCoprocessor = { originalSchema: { schema }, selectionColumns: [...types.keys()], relExpr: hex(code) }
  const filter = filterOf({ vectorCoprocessor }, scalars({ ignored: true }))
  return (values: Readonly<Record<string, Value>>) => filter.matches?.(scalars(values))
}

describe('an expression over scalar values', () => {
  it.each<[string, string, Schema_Type, Value, Value]>([
    ['a > 50', '7132001232930200', LONG, 51n, 50n],
    ['a > 50.0', '713500154049000000000000930500', DOUBLE, 50.5, 50],
    ['a == "b4"', '71370017026234910700', STRING, 'b4', 'b5'],
    ['a >= -3 and a != 0', '71 3200 2203 9202 3200 1200 9602 52 00', LONG, -3n, 0n],
    ['not (a == true)', '7133001391035100', BOOL, false, true],
  ])("computes %s, as DingoDB's SDK encodes it", (_, code, type, passing, failing) => {
    const passes = expression(code, type)
    expect([passes({ a: passing }), passes({ a: failing })]).toEqual([true, false])
  })

  it.each([
    ['it selects more than 1024 columns', Array<number>(1_025).fill(0), '711300'],
    ['it selects a name twice', [0, 0], '711300'],
    ['a STRING can only be compared with a constant', [0], '71 3700 3700 9107 00'],
  ])('is refused if a short request could cause endless work: %s', (reason, selectionColumns, code) => {
    const originalSchema = { schema: [{ type: STRING, index: 0, name: 'a' }] }
    expect(() => filterOf({ vectorCoprocessor: { originalSchema, selectionColumns, relExpr: hex(code) } })).toThrow(
      reason,
    )
  })

  it('passes no vector that lacks a value or has another type, not even under NOT and OR', () => {
    const either = expression('713300139103350115401870A3D70A3D7195055300', BOOL, DOUBLE)
    const rows = [{ a: true, b: 7 }, { a: false, b: 6 }, { a: false, b: 7 }, { a: true }, { a: true, b: 6n }]
    expect(rows.map((row) => either(row))).toEqual([true, true, false, false, false])
    expect(expression('7133001391035100', BOOL)({})).toBe(false)
  })

  it('refuses code that is damaged, or does more than compare', () => {
    expect(() => expression('713200', LONG)).toThrow('rel_expr ends too early')
    expect(() => expression('74 01 10', LONG)).toThrow('only a filter is supported')
    // a + 1 > 50
    expect(() => expression('71 3200 1201 8302 1232 9302 00', LONG)).toThrow(
      'instruction 131 is not supported, at byte 5',
    )
    expect(() => expression('71 3200 1232 9305 00', LONG)).toThrow('lacks an operand of the type DOUBLE')
    expect(() => expression('71 3201 1232 9302 00', LONG)).toThrow('no column 1')
    expect(() => expression('71 3300 3300 00', BOOL)).toThrow('one condition')
    expect(() => expression('71 3300 00 72 3300 00', BOOL)).toThrow('one condition')
  })
})

describe('a filter of equal values', () => {
  it('needs each given value with the same type, and ignores others', () => {
    const passes = equalScalarsFilter(scalars({ n: 4n, key: Uint8Array.of(1) }))
    const key = Uint8Array.of(1)
    const rows = [{ n: 4n, key, other: 1 }, { n: 4n }, { n: 4, key }, { n: 4n, key: Uint8Array.of(2) }]
    expect(rows.map((row) => passes(scalars(row)))).toEqual([true, false, false, false])
    expect(passes(undefined)).toBe(false)
    expect(equalScalarsFilter(undefined)(undefined)).toBe(true)
  })
})

describe('the filter of a search', () => {
  it('takes the scalar values of the first query, which a pre-filter needs', () => {
    const pre = { vectorFilterType: VectorFilterType.QUERY_PRE }
    const query = scalars({ a: 1n })
    const filters = [filterOf({}, scalars({})), filterOf({}, query), filterOf(pre, query)]
    expect(filters.map(({ matches }) => matches?.(scalars({ a: 2n })))).toEqual([undefined, false, false])
    expect(() => filterOf(pre)).toThrow('scalar_data() empty')
  })

  it.each([false, true])('allows the given ids, or all others (negated: %s)', (isNegation) => {
    const filter = filterOf({ vectorFilter: VectorFilter.VECTOR_ID_FILTER, vectorIds: [7n, 3n], isNegation })
    expect([3n, 4n].map((id) => filter.allowsId(id))).toEqual([!isNegation, isNegation])
  })

  it('applies an expression beside the ids', () => {
    const schema = [{ type: BOOL, index: 0, name: 'a' }]
    const vectorCoprocessor = { originalSchema: { schema }, selectionColumns: [0], relExpr: hex('71 3300 00') }
    const filter = filterOf({ vectorFilter: VectorFilter.VECTOR_ID_FILTER, vectorIds: [7n], vectorCoprocessor })
    expect([filter.allowsId(3n), filter.matches?.(scalars({ a: false }))]).toEqual([false, false])
  })

  it('refuses a table filter, a full-text query, and ids without an id filter', () => {
    expect(() => filterOf({ vectorFilter: VectorFilter.TABLE_FILTER })).toThrow('does not filter by table_data')
    expect(() => filterOf({ queryString: 'n:>=5' })).toThrow('no full-text search')
    expect(() => filterOf({ vectorIds: [7n] })).toThrow('Set vector_filter to VECTOR_ID_FILTER')
  })
})
