import { expect, it } from 'vitest'
import { rowValues } from '#app/api/procedures/inputs'

it('lets the window import a value of 40 MB in hex', () => {
  expect(rowValues.safeParse(['k', `0x${'ff'.repeat(40_000_000)}`, null, 'value']).success).toBe(true)
})
