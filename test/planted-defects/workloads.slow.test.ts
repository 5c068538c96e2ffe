import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { runOn, testedModule } from '#test/tools/workbench/support/run-on'
import { planted } from './engine-search'
import { defects } from './engines/defects.mjs'
import { reportedDefects } from './engines/reported-defects.mjs'
import { thresholdDefects } from './engines/threshold-defects.mjs'

// Each of these defects needs one workload, which the first seed and the distance between the seeds select.
it.each([
  ['only-ranges-unsynced', 'power-loss', 9, 10],
  ['stale-automatic-sync', 'power-loss', 9, 10],
  ['family-mask', 'power-loss', 9, 10],
  ['hot-keys', 'differential', 12, 24],
  ['cached-end', 'differential', 2, 4],
] as const)('finds the defect %s by %s within ten lists', async (name, run, firstSeed, distance) => {
  const folder = await temporaryDirectory()
  onTestFinished(() => rm(folder, { recursive: true }))
  const [file = ''] = [...defects, ...reportedDefects, ...thresholdDefects]
    .filter((each) => each[1] === name)
    .map((each) => planted(each, folder))
  const engine = await testedModule(await loadEngineModule(join(folder, file)))
  const seeds = Array.from({ length: 10 }, (_, index) => firstSeed + index * distance)
  expect((await runOn(engine, run, seeds, { tickMs: 10_000 })).findings).toHaveLength(1)
})
