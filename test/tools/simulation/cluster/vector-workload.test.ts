import { expect, it } from 'vitest'
import { performInOrder } from './perform-in-order'

const answersTo = (...actions: readonly string[]) => performInOrder('vector-table v', ...actions)

it('refuses vectors beyond the last id, instead of writing fewer than its sentence says', async () => {
  expect(await answersTo('put-vector v/999 at 1 3', 'put-vector v/999 at 1 2', 'search v for 9 near 1')).toEqual([
    'INVALID_ARGUMENT',
    '999,1000',
  ])
})

it('creates a table again after it was dropped', async () => {
  const again = ['drop v', 'vector-table v', 'put-vector v/2 at 1', 'search v for 9 near 1']
  expect(await answersTo('put-vector v/1 at 1', ...again)).toEqual(['2'])
})
