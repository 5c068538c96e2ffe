import { expect, it } from 'vitest'
import { textTable } from '#app/cli/output/format'

it('shows control characters of a name as escapes, and stays aligned', () => {
  const table = textTable(
    ['NAME', 'ROWS'],
    [
      ['EV\u001b[31mIL\n', '1'],
      ['people', '12'],
    ],
    undefined,
  )
  expect(table.split('\n')).toEqual(['NAME              ROWS', 'EV\\u001b[31mIL\\n     1', 'people              12'])
})

it('aligns columns with Chinese characters, which are two columns wide', () => {
  const table = textTable(
    ['NAME', 'ROWS'],
    [
      ['人名', '1'],
      ['people', '12'],
    ],
    undefined,
  )
  expect(table.split('\n')).toEqual(['NAME    ROWS', '人名       1', 'people    12'])
})

it('gives a Korean syllable two columns, also if it is stored as its letters', () => {
  const name = '한'.normalize('NFD')
  expect(textTable(['NAME', 'ROWS'], [[name, '1']], undefined).split('\n')[1]).toBe(`${name}       1`)
})

it('prints a row for each of 200,000 regions', () => {
  const rows = Array.from({ length: 200_000 }, (_, id) => [String(id)])
  const lines = textTable(['ID'], rows, undefined).split('\n')
  expect(lines).toHaveLength(200_001)
  expect(lines[1]).toBe('     0')
})

it('puts the columns that do not fit below their row, with their headings', () => {
  const table = textTable(
    ['ID', 'NAME', 'START', 'END', 'INDEX'],
    [['1', 'a long name of a region', 'start of t', 't/m', '']],
    36,
  )
  expect(table.split('\n')).toEqual(['ID  NAME', ' 1  a long name of a region', '    START: start of t  END: t/m'])
})

it('wraps the last column below its own heading if it has room', () => {
  const table = textTable(['NAME', 'ERROR'], [['split', 'The store does not  answer any more.']], 32)
  expect(table.split('\n')).toEqual(['NAME   ERROR', 'split  The store does not', '       answer any more.'])
})
