import { expect, it } from 'vitest'
import { performInOrder } from './perform-in-order'

it.each([
  ['a compare-and-set replaces an empty value', ['put t/a ""', 'put t/a 1 if ""']],
  ['an insert keeps an empty value', ['put t/a ""', 'insert t/a 1']],
  ['a batch inserts a key twice', ['batch insert t/a 1 and t/a 2']],
  ['a batch compares a key twice', ['put t/a 1', 'batch put t/a 2 if 1 and t/a 3 if 1']],
])('raises no false alarm when %s', async (_case, actions) => {
  expect(await performInOrder('table t', ...actions, 'scan t/a to t/z')).toEqual(['a'])
})
