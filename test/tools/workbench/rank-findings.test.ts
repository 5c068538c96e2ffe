import { expect, it } from 'vitest'
import { text } from '#locales/tools/workbench-text'
import { rankFindings, effortToRead } from '#tools/workbench/rank-findings'
import type { RunName } from '#tools/workbench/run-events'

const outside = (title: string, key: string) => ({
  title,
  expected: 'no error',
  actual: `scan returned the key ${key}, which is outside of the range`,
})

it('joins rules that an engine breaks in the same way, and begins with the shortest example', () => {
  const deletes = { title: 'deletes keys', expected: 'a', actual: 'a,b' }
  const findings = rankFindings('conformance', [outside('scans', "'a'"), deletes, outside('scans back', '0x01')])
  expect(findings).toEqual([
    deletes,
    { ...outside('scans', "'a'"), details: [text('engines.similar', { count: 1 }), '  scans back'] },
  ])
})

it('does not join the findings of other runs', () => {
  const leaks = [{ title: 'leaves files open' }, { title: 'gets slow' }]
  expect(rankFindings('resources', leaks)).toHaveLength(2)
})

it('names a defect once that a run has found twice', () => {
  expect(rankFindings('resources', [{ title: 'leaves files open' }, { title: 'leaves files open' }])).toHaveLength(1)
})

it('recommends the defect that is easiest to understand', () => {
  const effort = (run: RunName, lines: number) =>
    effortToRead(run, { title: 'wrong', operations: "put default 'a' ''\n".repeat(lines) })
  expect(effort('differential', 3)).toBeLessThan(effort('power-loss', 1))
  expect(effort('power-loss', 1)).toBeLessThan(effort('differential', 40))
  expect(effortToRead('conformance', { title: 'wrong' })).toBeLessThan(effort('concurrency', 10))
  const batch = { title: 'wrong', operations: "put default 'a' ''; delete default 'b'; sync" }
  expect(effortToRead('differential', batch)).toBe(2)
})
