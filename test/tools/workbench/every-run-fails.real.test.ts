import { rm } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { needs } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { needsLinux } from '#test/support/skip'
import { isThorough } from '#test/support/thorough'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import { runNames, type RunName, type TestedEngineView } from '#tools/workbench/run-events'
import { buildWithDefects, defectOfRun, plantedExamples } from './planted/example-with-defects'

const TIMEOUT_MS = 300_000
const strace = await needs('strace')
const needsOfExecutables: Partial<Record<RunName, object>> = {
  'power-loss': strace,
  'disk-faults': strace,
  resources: needsLinux('/proc'),
}
const onEvent = () => undefined

// One module and one executable take every path of the runs. The nightly run adds the templates in the other languages.
const examples = plantedExamples.filter(({ language }) => isThorough || ['TypeScript', 'Python'].includes(language))

for (const example of examples) {
  const { language, tool } = example
  describe(`the example in ${language}`, { timeout: TIMEOUT_MS, ...(tool && (await needs(tool))) }, () => {
    let folder: string
    let processes: EngineRunner
    let engine: UserEngine
    let observed: TestedEngineView
    beforeAll(async () => {
      folder = await temporaryDirectory()
      processes = await engineProcesses()
      engine = await buildWithDefects(example, folder)
      observed = await processes.observeEngine({ engine, onEvent })
    }, TIMEOUT_MS)
    afterAll(() => rm(folder, { recursive: true, force: true }))

    /** Stops at the first failure, because shrinking all of them would take minutes. */
    async function verdictWithDefect(run: RunName) {
      const failed = new AbortController()
      try {
        const result = await processes.runEngine({
          engine: { ...engine, settings: { defect: run } },
          observed,
          run,
          timeMs: 30_000,
          signal: failed.signal,
          onEvent: ({ kind }) => {
            if (kind === 'attempt-failed' || kind === 'finding') failed.abort()
          },
        })
        return result.findings.some(({ crash }) => crash) ? 'crashed' : runVerdict(result)
      } catch (thrown) {
        if (failed.signal.aborted) return 'failed'
        throw thrown
      }
    }

    for (const run of runNames) {
      it(`fails ${run} if it ${defectOfRun[run]}`, { ...(tool && needsOfExecutables[run]) }, async () => {
        expect(await verdictWithDefect(run)).toBe('failed')
      })
    }

    it('passes concurrency without a defect, once calls have overlapped', async () => {
      // The system decides when threads run, so one seed may have too few overlaps.
      let verdict = 'incomplete'
      for (let seed = 1; seed <= 20 && verdict === 'incomplete'; seed += 1) {
        verdict = runVerdict(await processes.runEngine({ engine, observed, run: 'concurrency', seed, onEvent }))
      }
      expect(verdict).toBe('passed')
    })
  })
}
