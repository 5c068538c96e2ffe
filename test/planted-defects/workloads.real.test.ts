import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { assert, expect, it, onTestFinished } from 'vitest'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { needs } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { needsLinux } from '#test/support/skip'
import { runOn, testedModule } from '#test/tools/workbench/support/run-on'
import { planted } from './engine-search'
import { defects } from './engines/defects.mjs'
import { reportedDefects } from './engines/reported-defects.mjs'
import { thresholdDefects } from './engines/threshold-defects.mjs'

/** Writes or compiles the engine with this defect, and returns its path. */
async function writeEngine(name: string): Promise<string> {
  const folder = await temporaryDirectory()
  onTestFinished(() => rm(folder, { recursive: true, maxRetries: 5 }))
  const defect = [...defects, ...reportedDefects, ...thresholdDefects].find((each) => each[1] === name)
  assert(defect !== undefined)
  return join(folder, planted(defect, folder).replace('exec:', ''))
}

// Each of these defects needs one workload, which the first seed and the distance between the seeds select.
it.each([
  ['only-ranges-unsynced', 'power-loss', 9, 10],
  ['stale-automatic-sync', 'power-loss', 9, 10],
  ['family-mask', 'power-loss', 9, 10],
  ['hot-keys', 'differential', 12, 24],
  ['cached-end', 'differential', 2, 4],
] as const)('finds the defect %s by %s within ten lists', async (name, run, firstSeed, distance) => {
  const engine = await testedModule(await loadEngineModule(await writeEngine(name)))
  const seeds = Array.from({ length: 10 }, (_, index) => firstSeed + index * distance)
  expect((await runOn(engine, run, seeds, { tickMs: 10_000 })).findings).toHaveLength(1)
})

const needsCompiler = { timeout: 180_000, ...(await needs('c++')), ...needsLinux('g++ and POSIX files') }
it('damages the table files of an engine that writes them only when it opens', needsCompiler, async () => {
  const engine = { command: [await writeEngine('read-errors')] }
  const processes = await engineProcesses()
  for (const seed of [2, 10]) {
    // Shrinking would take most of the time.
    const failed = new AbortController()
    const run = processes.runEngine({
      engine,
      run: 'corruption',
      seed,
      signal: failed.signal,
      onEvent: ({ kind }) => {
        if (kind === 'attempt-failed') failed.abort()
      },
    })
    await expect(run, `seed ${seed}`).rejects.toMatchObject({ code: 'CANCELLED' })
  }
})

it('tries all power losses on a long saved list, even with the seed of a list of syncs', async () => {
  const engine = await testedModule(await loadEngineModule(await writeEngine('batch-in-frames')))
  const batch = Array.from({ length: 1_100 }, (_, key) => `put default '${key}' 'v'; `).join('')
  const operations = parseOperations(`# dingo-sandbox operations 1\n${'flush\n'.repeat(20)}${batch}sync\n`)
  expect((await runOn(engine, 'power-loss', [9], { operations })).findings).toHaveLength(1)
})
