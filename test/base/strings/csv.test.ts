import { expect, it } from 'vitest'
import { csvText } from '#base/strings/csv'

const cells = (...row: Array<string | number | undefined>) => csvText([], [row]).slice(2)

it('quotes cells with separators', () => {
  expect(csvText(['name', 'size'], [['a "b", c', undefined]])).toBe('name,size\r\n"a ""b"", c",\r\n')
})

it('keeps spreadsheets from running cells as formulas', () => {
  expect(cells('=1+1', '+A1', '-A1', '@SUM(A1)', '\t=1')).toBe(`'=1+1,'+A1,'-A1,'@SUM(A1),"'\t=1"\r\n`)
  expect(cells('\r=1,2', '-5+cmd|x')).toBe(`"'\r=1,2",'-5+cmd|x\r\n`)
})

it('leaves numbers as they are', () => {
  expect(cells(-5, '-5', 1.5, -1e-7)).toBe('-5,-5,1.5,-1e-7\r\n')
})
