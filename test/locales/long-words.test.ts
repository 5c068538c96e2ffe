import { expect, it } from 'vitest'
import { splitWords } from '#tools/simulation/common/statements'

const LONG = 'a'.repeat(12e6)

it('reads a quoted word of 12 MB in a run of the Lab', () => {
  expect(splitWords(`put "k \\" \\\\" "${LONG}"`).map(({ length }) => length)).toEqual([3, 5, LONG.length])
})
