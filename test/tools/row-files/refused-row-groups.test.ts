import { expect, it } from 'vitest'
import { SandboxError } from '#base/errors/sandbox-error'
import { RefusedRowGroups } from '#tools/row-files/common/refused-row-groups'

it('groups errors without a translation by their message', () => {
  const refusals = new RefusedRowGroups()
  for (const [at, message] of ['The key is long.', 'The key is long.', 'The value is long.'].entries())
    refusals.add(at + 1, new SandboxError('INVALID_ARGUMENT', message).serialize())
  expect(refusals.list.map(({ ranges }) => ranges)).toEqual([[[1, 2]], [[3, 3]]])
})
