import { expect, it } from 'vitest'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { text } from '#locales/tools/workbench-text'
import { formatFindingFile } from '#tools/workbench/finding-file'
import { formatComparedValues } from '#tools/workbench/runs/compared-values'
import type { PlantedDefect } from '../planted/defects'
import { lsmEngine } from '../planted/lsm-engine'
import { runOn, testedMemoryEngine, testedModule } from '../support/run-on'

/** Loses all writes but the first one when it closes. */
const forgetful: EngineModule = {
  name: 'forgetful',
  async open(options) {
    const engine = (await lsmEngine.open(options)) as StorageEngine
    const write = engine.write.bind(engine)
    let writes = 0
    engine.write = async (...batch) => {
      writes += 1
      if (writes === 1) await write(...batch)
    }
    return engine
  },
}

it('says what a rule counts', async () => {
  const rule = 'closing and reopening: completes running calls before the engine closes'
  const { findings } = await runOn(await testedModule(forgetful), 'conformance', [], { rule })
  expect(findings).toMatchObject([{ title: rule, expected: text('engines.keysAfterOpening', { count: 100 }) }])
  expect(formatFindingFile('conformance', findings[0] as (typeof findings)[0], [])).toContain(
    '# No list of operations: ',
  )
})

it('writes the keys and values of a broken rule as in a list of operations', async () => {
  const broken = async (defect: PlantedDefect, rule: string) =>
    (await runOn(await testedModule(lsmEngine, { defect }), 'conformance', [], { rule })).findings
  expect(
    await broken('delete range includes its end', 'delete range: deletes the start of a delete range, but not its end'),
  ).toMatchObject([{ expected: "'a' 'd'", actual: "'a'" }])
  expect(
    await broken('a batch applies its deletes last', 'batches: applies operations on one key in order'),
  ).toMatchObject([{ expected: "'a'='2'", actual: 'nothing' }])
  expect(
    await broken(
      'keys are ordered by signed bytes',
      'iteration: iterates in order of unsigned bytes, with prefixes first',
    ),
  ).toMatchObject([{ expected: '0x00 0x0000 0x0001 0x01 0x7f 0x7fff …' }])
})

it('begins long lists with the first difference', () => {
  const letters = [...'abcdefghij']
  expect(formatComparedValues(letters, letters.toSpliced(2, 1))).toEqual({
    expected: "… 'c' 'd' 'e' 'f' 'g' 'h' …",
    actual: "… 'd' 'e' 'f' 'g' 'h' 'i' …",
  })
  expect(formatComparedValues(letters, letters.slice(0, 9))).toEqual({ expected: "… 'j'", actual: '…' })
})

it('says how many rules were not tested in the given time', async () => {
  const { checks, gaps } = await runOn(await testedMemoryEngine(), 'conformance', [], { limitMs: 1_000 })
  expect(checks).toBeGreaterThan(0)
  expect(gaps).toMatchObject([{ id: 'engines.rulesLeft' }])
})

it('does not count a rule as checked if it does not apply to the engine', async () => {
  const engine = await testedMemoryEngine()
  const checksOf = async (rule: string) =>
    (await runOn(engine, 'conformance', [], { rule: `closing and reopening: ${rule}` })).checks
  expect(await checksOf('keeps flushed data after a close without flush')).toBe(1)
  expect(await checksOf('starts empty after a restart if the engine is not persistent')).toBe(0)
})
