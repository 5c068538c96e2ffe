import { expect, it } from 'vitest'
import { selectableColumnTypes, columnTypeProblem } from '#database/model/rows/column-types'
import { encodeRow } from '#database/model/rows/encode-row'
import { findColumnIndex } from '#database/model/rows/row-columns'
import { describedRowFormat } from '#database/model/rows/table-rows'

const formatOf = (...columns: ReadonlyArray<readonly [name: string, sqlType: string]>) =>
  describedRowFormat({ name: 't', columns: columns.map(([name, sqlType]) => ({ name, sqlType })) })

it.each(selectableColumnTypes)('accepts the offered type %s, and can write a row with it', (type) => {
  expect(columnTypeProblem(type, false)).toBeUndefined()
  const format = formatOf(['id', 'INT'], ['other', type])
  expect(format && encodeRow(format, [1, null], { codecVersion: 1, schemaVersion: 1 })).toBeDefined()
})

it('distinguishes columns of other clients whose names differ only in their case', () => {
  const columns = formatOf(['id', 'INT'], ['ID', 'INT'])?.columns ?? []
  expect(['id', 'ID', 'Id'].map((name) => findColumnIndex(columns, name))).toEqual([0, 1, 0])
})
