import { expect, it } from 'vitest'
import { english } from '#locales/tools/workbench-text'
import { formatDifference } from '#tools/workbench/operations/content'

it('says that the other rows are still there when a long content has lost only its end', () => {
  const rows = Array.from({ length: 60 }, (_, at) => ({ key: Uint8Array.of(at), value: Uint8Array.of(1) }))
  const { details } = formatDifference(new Map([['default', rows]]), new Map([['default', rows.slice(0, 58)]]))
  expect(details.map(english)).toEqual([expect.stringContaining('58 at the beginning, and 0 at the end')])
})
