import { expect, it } from 'vitest'
import { offeredTypes, typeProblem } from '../../../../src-main/database/model/rows/column-types'
import { encodeRow } from '../../../../src-main/database/model/rows/encode-row'
import { columnNamed } from '../../../../src-main/tools/inspection/row-files/common/row-json'
import { describedRows } from '../../../../src-main/database/model/rows/table-rows'

const formatOf = (...columns: ReadonlyArray<readonly [name: string, sqlType: string]>) =>
  describedRows({ name: 't', columns: columns.map(([name, sqlType]) => ({ name, sqlType })) })

it.each(offeredTypes)('accepts the offered type %s, and can write a row with it', (type) => {
  expect(typeProblem(type, false)).toBeUndefined()
  const format = formatOf(['id', 'INT'], ['other', type])
  expect(format && encodeRow(format, [1, null], { codecVersion: 1, schemaVersion: 1 })).toBeDefined()
})

it('distinguishes columns of other clients whose names differ only in their case', () => {
  const columns = formatOf(['id', 'INT'], ['ID', 'INT'])?.columns ?? []
  expect(['id', 'ID', 'Id'].map((name) => columnNamed(columns, name))).toEqual([0, 1, 0])
})
