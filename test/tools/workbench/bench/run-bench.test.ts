import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError } from '#base/errors/sandbox-error'
import { english } from '#locales/tools/workbench-text'
import { runBench } from '#tools/workbench/bench/run-bench'
import type { TestedEngineView } from '#tools/workbench/run-events'

it('kills an engine that answers long after its time, and reports what it has measured', async () => {
  const measurement = { workload: 'fillseq', size: 'small', rows: 1, done: 1, planned: 1, metrics: {} } as const
  let fireTimer = (): void => undefined
  const report = await runBench({
    engine: 'rocksdb',
    userData: { disk: new SimulatedDisk({ random: new SeededRandom(1) }), path: '/data' },
    clock: {
      wallTimeMs: () => 0,
      setTimer(_delayMs, callback) {
        fireTimer = callback
        return { cancel: () => undefined }
      },
    },
    runner: {
      observeEngine: () => Promise.resolve({ name: 'slow' } as TestedEngineView),
      async runEngine({ onEvent, signal = new AbortController().signal }) {
        onEvent({ kind: 'measured', measurement })
        fireTimer()
        await untilAborted(signal)
        throw new SandboxError('CANCELLED', 'It was interrupted.')
      },
    },
    onProgress: () => undefined,
  })
  expect(report).toMatchObject({ engine: { measurements: [measurement] }, failure: undefined })
  expect(report.notes.map(english)).toEqual([expect.stringContaining('The time ran out')])
})
