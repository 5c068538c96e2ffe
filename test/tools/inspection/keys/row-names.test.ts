import { describe, expect, it } from 'vitest'
import { encodeKeyPrefix, encodeRow } from '#database/model/rows/encode-row'
import type { RowFormat } from '#database/model/rows/row-columns'
import { describedRowFormat } from '#database/model/rows/table-rows'
import { text } from '#locales/database/text'
import { keyNameOf } from '#tools/inspection/keys/key-view'
import { formatRowValue, formatUserKey } from '#tools/inspection/keys/row-names'

const columns = Object.entries({ id: 'BIGINT', city: 'VARCHAR', age: 'INTEGER', notes: 'VARCHAR' }).map(
  ([name, sqlType]) => ({ name, sqlType }),
)
const keyedBy = (...keyColumns: string[]) => describedRowFormat({ name: 'people', columns, keyColumns }) as RowFormat
const byId = keyedBy('id')
const byBoth = keyedBy('id', 'city')

describe.each([1, 2] as const)('the names of rows in codec %i', (codecVersion) => {
  const rowOf = (rows: RowFormat, ...cells: Array<string | null>) =>
    encodeRow(rows, cells, { codecVersion, schemaVersion: 1 })

  it.each(['1', '2', '-5', '6025'])('are the same for the row %s and for the boundary before it', (id) => {
    expect(formatUserKey(rowOf(byId, id, '', '0', '').key, byId)).toBe(id)
    expect(formatUserKey(encodeKeyPrefix(byId, [id], codecVersion), byId)).toBe(id)
    expect(formatUserKey(encodeKeyPrefix(byBoth, [id], codecVersion), byBoth)).toBe(id)
  })

  it('begin like the whole value, wherever it was cut', () => {
    const { key, value } = rowOf(byId, '7', '北京', null, 'two\nlines')
    const whole = String.raw`北京, NULL, two\nlines`
    expect(formatRowValue({ key, value }, byId, false)).toBe(whole)
    for (let end = 5; end < value.length; end++) {
      const name = formatRowValue({ key, value: value.subarray(0, end) }, byId, true)
      expect(name).toBe(`${whole.slice(0, name.length - 1)}…`)
    }
    expect(formatRowValue({ key, value: value.subarray(0, -1) }, byId, true)).toBe(`${whole.slice(0, -1)}…`)
  })

  it('replace the keys in error messages, also long ones', () => {
    const tables = { tableOfPartition: () => ({ tableId: 1, name: 'people', rows: byBoth }) }
    const said = (city: string) => {
      const key = Uint8Array.of(0x72, 0, 0, 0, 0, 0, 0, 0, 9, ...rowOf(byBoth, '7', city, '0', '').key)
      return keyNameOf(text.key(key), tables)
    }
    expect(said('北京')).toBe('people/7, "北京"')
    expect(said('北京'.repeat(20))).toMatch(/^people\/7, "[北京]{13,14}"…$/)
  })
})

it('names a sampled key that was cut inside a Chinese character', () => {
  const key = new TextEncoder().encode(`a${'京'.repeat(40)}`)
  expect(formatUserKey(key.subarray(0, 87), undefined)).toBe(`a${'京'.repeat(28)}…`)
})

it('names the key of a vector in an error message by its id', () => {
  const table = {
    tableId: 1,
    name: 'colours',
    index: { type: 'flat', metric: 'l2', dimension: 3, scalarSchema: [] },
  } as const
  const tables = { tableOfPartition: () => table, vectorTableOfPartition: () => table }
  const key = Uint8Array.of(0x72, 0, 0, 0, 0, 0, 0, 0, 9, 0x80, 0, 0, 0, 0, 0, 0, 7)
  expect(keyNameOf(text.key(key), tables)).toBe('colours/7')
})
