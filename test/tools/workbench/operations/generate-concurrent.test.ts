import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { generateConcurrent, isWholeGroup } from '#tools/workbench/operations/generate-concurrent'

it('cannot judge parallel operations after a simplification of their keys', () => {
  const { operations } = generateConcurrent(new SeededRandom(1), 100, rawEngineLimits)
  expect(operations.filter((operation) => !isWholeGroup(operation))).toEqual([])
  const write = (keys: readonly string[]) => {
    const changes = ['default', 'a'].flatMap((family) => keys.map((key) => `put ${family} '${key}' 'x'`))
    return parseOperations(`# dingo-sandbox operations 1\n${changes.join('; ')}`).operations.every(isWholeGroup)
  }
  expect([write(['a0', 'a1', 'a2']), write(['a', 'b', 'c'])]).toEqual([true, false])
})

it('writes long values, but none that the engine refuses', () => {
  const limits = { maxKeyBytes: 100, maxValueBytes: 64 * 1024 }
  const lengths = Array.from(
    { length: 20 },
    (_, seed) => generateConcurrent(new SeededRandom(seed), 50, limits, 'long-values').operations,
  )
    .flat()
    .flatMap((operation) => (operation.kind === 'write' ? operation.changes : []))
    .map((change) => (change.kind === 'put' ? change.value.length : 0))
  expect(Math.max(...lengths)).toBeGreaterThan(60_000)
  expect(Math.max(...lengths)).toBeLessThanOrEqual(limits.maxValueBytes)
})
