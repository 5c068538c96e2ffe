import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { SeededRandom } from '#base/env/seeded-random'
import { SimulatedDisk } from '#base/env/simulated'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import { describeAllRules } from '#test/database/raw-engines/support/all-rules'
import { runNames } from '#tools/workbench/run-events'
import { lsmEngine } from './planted/lsm-engine'
import { runOn, testedMemoryEngine, testedModule } from './support/run-on'

/** Each makes thousands of checks. */
const SEEDS = [1]

const engines = {
  'the LSM tree of the tests': () => testedModule(lsmEngine),
  'the memory engine': () => testedMemoryEngine(),
  'the memory engine with a write-ahead log': () => testedMemoryEngine(true),
  'the example for users': async () => testedModule(await loadEngineModule(resolve('resources/engines/my-engine.mjs'))),
}

describe.each(Object.entries(engines))('%s', (_, engine) => {
  it.each(runNames.filter((run) => run !== 'conformance'))('has no defect that the run %s finds', async (run) => {
    const { findings, checks } = await runOn(await engine(), run, SEEDS, { fileSystem: 'strict' })
    expect(findings).toEqual([])
    expect(checks).toBeGreaterThan(0)
  })
})

describe('the LSM tree of the tests', () => {
  // The run `volume` gives it large values.
  describeAllRules(async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) })
    return {
      open: (options) => openModuleEngine(lsmEngine, { ...options, directory: '/engine', disk }),
      dispose: async () => undefined,
    }
  })
})
