import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { batchesOf } from '#database/raw-engines/operations/bulk-operations'
import { makesDurable } from '#database/raw-engines/operations/operation'
import { formatOperations, parseOperations } from '#database/raw-engines/operations/operation-text'
import { generateAllKinds } from '#tools/workbench/operations/generate-operations'
import { itemOfSeed } from '#tools/workbench/operations/swarm'
import { faultWorkloads } from '#tools/workbench/operations/workloads'
import { generateWrites } from '#tools/workbench/runs/faults/crash-point'

it("rarely opens an engine on the machine's own disk, which takes long", () => {
  const engine = { limits: rawEngineLimits, persistent: true, survivesProcessDeath: true }
  const operationsPerOpening = (usesDisk: boolean) => {
    let operations = 0
    let openings = 0
    for (let seed = 1; seed <= 20; seed += 1) {
      const list = generateAllKinds(new SeededRandom(seed), { ...engine, usesDisk })
      operations += list.operations.length
      openings += 1 + list.operations.filter(({ kind }) => kind === 'reopen' || kind === 'kill').length
    }
    return operations / openings
  }
  expect(operationsPerOpening(true)).toBeLessThan(30)
  expect(operationsPerOpening(false)).toBeGreaterThan(200)
})

it('reaches all large sizes and syncs each kind of change alone, from any first seed', () => {
  for (const firstSeed of [1, 4_711, 2 ** 31]) {
    const batches = faultWorkloads
      .map((_, index) => firstSeed + index)
      .flatMap(
        (seed) => generateWrites(new SeededRandom(seed), itemOfSeed(faultWorkloads, seed), rawEngineLimits).operations,
      )
      .filter(makesDurable)
      .flatMap((each) => ('batch' in each ? [...batchesOf(each)] : each.kind === 'write' ? [each.changes] : []))
    const puts = batches.flat().filter((change) => change.kind === 'put')
    expect(batches.some(({ length }) => length > 4_096)).toBe(true)
    expect(puts.some(({ key }) => key.length > 2 ** 15)).toBe(true)
    expect(puts.some(({ value }) => value.length > 2 ** 20)).toBe(true)
    const kinds = batches.map((changes) => [...new Set(changes.map(({ kind }) => kind))].join())
    expect(kinds).toEqual(expect.arrayContaining(['put', 'delete', 'delete-range']))
  }
})

it('generates lists that keep to low limits, and that a file can hold', () => {
  const limits = { maxKeyBytes: 100, maxValueBytes: 50 }
  for (let seed = 1; seed <= 40; seed += 1) {
    const list = generateWrites(new SeededRandom(seed), itemOfSeed(faultWorkloads, seed), limits)
    const source = formatOperations(list)
    expect(formatOperations(parseOperations(source)), `seed ${seed}`).toBe(source)
    const tooLong = list.operations
      .flatMap((each) => (each.kind === 'write' ? each.changes : []))
      .filter((change) => change.kind === 'put' && (change.key.length > 100 || change.value.length > 50))
    expect(tooLong, `seed ${seed}`).toEqual([])
  }
})
