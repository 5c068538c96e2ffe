import { describe, expect, it } from 'vitest'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { english } from '#locales/tools/text'
import { translateText } from '#renderer/services/messages/translate-text'
import { createTranslator } from '#test/support/translator'
import { explainFinding } from '#tools/workbench/common/finding-steps'
import type { RunName } from '#tools/workbench/run-events'
import { plantedDefects } from '../planted/defects'
import { lsmEngine } from '../planted/lsm-engine'
import { runOn, testedModule } from './run-on'

const chinese = createTranslator('zh-CN').global.t
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
/** Tried first, to save time. After a change of the random operations, others may show the defect. */
const firstSeeds: Partial<Readonly<Record<string, number>>> = {
  'the length of a value has 24 bits': 3,
  'a compaction skips a level when the data shrinks again': 2,
  'the length of a key has 16 bits': 20,
  'a batch is logged in parts of 128 operations': 2,
  'a batch of only deletes is not synced': 6,
  'getMany reads key by key': 10,
}

/**
 * Adds a test for each planted defect that one of these runs must find.
 *
 * @param tickMs of the clock: more give fewer attempts to shorten the operations
 * @returns how many operations each finding needs, when the tests have run
 */
export function refuseDefects(runs: readonly RunName[], tickMs: number): readonly number[] {
  const operationsLeft: number[] = []
  const defects = Object.entries(plantedDefects).filter(([, run]) => runs.includes(run))

  describe('a raw engine with a planted defect', () => {
    it.each(defects)('is refused: %s (%s)', async (defect, run) => {
      const engine = await testedModule(lsmEngine, { defect })
      const seeds = [firstSeeds[defect] ?? 1, ...SEEDS]
      const { findings } = await runOn(engine, run, seeds, { tickMs, measuresMemory: false })
      expect(findings).not.toEqual([])
      for (const finding of findings) {
        const { steps, expected, actual } = explainFinding(finding)
        expect([expected, actual]).not.toContain(undefined)
        // The operations alone do not show what a fault or many rounds have done.
        if (['power-loss', 'disk-faults', 'corruption', 'resources'].includes(run))
          expect(steps.length).toBeGreaterThan(1)
      }
      for (const { operations, seed = 0, title, rule } of findings) {
        const isOwnMessage = english(title).startsWith('“')
        if (rule === undefined && !isOwnMessage) expect(translateText(chinese, title)).toMatch(/\p{Script=Han}/u)
        if (operations === undefined) continue
        const list = parseOperations(operations)
        operationsLeft.push(list.operations.length)
        if (run === 'concurrency') {
          expect(operations).toContain(`\n${english(title).replace(/^.*?: /, '')}  # wrong answer\n`)
        }
        // As `engine replay` does with the saved file.
        expect((await runOn(engine, run, [seed], { operations: list })).findings).toMatchObject([{ title }])
      }
    })
  })
  return operationsLeft
}
