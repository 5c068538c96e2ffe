import { expect, it } from 'vitest'
import { batchesOf } from '#database/raw-engines/operations/bulk-operations'
import { formatOperation, OPERATIONS_HEADER, parseOperations } from '#database/raw-engines/operations/operation-text'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { shrinkOperations } from '#tools/workbench/operations/shrink-operations'

it.each<[string, string, (batch: readonly RawWriteOperation[]) => boolean, string]>([
  [
    'batch',
    `${"put default 'k' 'v'; ".repeat(5_000)}sync`,
    (batch) => batch.length > 1_024,
    'put-many default 0..1025 batch 1025 bytes 0..0 seed 0',
  ],
  [
    'key',
    "delete default 'k'*60000",
    ([first]) => first?.kind === 'delete' && first.key.length > 255,
    "delete default 'k'*256",
  ],
  [
    'value',
    "put default 'a' 'v'*999999",
    ([first]) => first?.kind === 'put' && first.value.length > 65_535,
    "put default 'a' 'v'*65536",
  ],
])('finds the size of a %s at which a defect begins, in few attempts', async (_, line, fails, expected) => {
  const { list, attempts } = await shrinkOperations(
    parseOperations(`${OPERATIONS_HEADER}\n${line}`),
    async ({ operations }) =>
      operations.some((each) =>
        'batch' in each ? [...batchesOf(each)].some(fails) : each.kind === 'write' && fails(each.changes),
      ),
    () => true,
  )
  expect(list.operations.map(formatOperation)).toEqual([expected])
  expect(attempts).toBeLessThan(50)
})
