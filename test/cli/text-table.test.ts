import { expect, it } from 'vitest'
import { textTable } from '../../src-main/cli/shapes'

it('shows control characters of a name as escapes, and stays aligned', () => {
  const table = textTable(
    ['NAME', 'ROWS'],
    [
      ['EV\u001b[31mIL\n', '1'],
      ['people', '12'],
    ],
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
  )
  expect(table.split('\n')).toEqual(['NAME    ROWS', '人名       1', 'people    12'])
})

it('gives a Korean syllable two columns, also if it is stored as its letters', () => {
  const name = '한'.normalize('NFD')
  expect(textTable(['NAME', 'ROWS'], [[name, '1']]).split('\n')[1]).toBe(`${name}       1`)
})
