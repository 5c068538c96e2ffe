import { join, resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { loadEngineModule } from '#database/raw-engines/module/load-engine-module'
import { needs } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import { uncalledMethods } from '#tools/workbench/common/uncalled-methods'
import type { EngineWork } from '#tools/workbench/process/engine-runner'
import { resultInEnglish } from '#tools/workbench/run-events'
import { lsmEngine } from './planted/lsm-engine'
import { runOn, testedMemoryEngine, testedModule } from './support/run-on'

async function testExecutable(run: EngineWork['run'], settings: Readonly<Record<string, string>>) {
  const engine = {
    command: ['python3', '-B', '-S', join(import.meta.dirname, 'recorded/careless-engine.py')],
    settings,
  }
  return resultInEnglish(await (await engineProcesses()).runEngine({ engine, run, seed: 1, onEvent: () => undefined }))
}
const incomplete = (reason: string) => ({
  verdict: 'incomplete',
  gaps: expect.arrayContaining([expect.stringContaining(reason)]) as unknown,
})

describe('power-loss', await needs('strace', 'python'), () => {
  const operations = "# dingo-sandbox operations 1\nput default 'k' '1'; sync\n"
  const run = { kind: 'repeat', run: 'power-loss', operations, rule: undefined } as const

  it('does not pass an engine that never syncs and declares nothing about it', async () => {
    const settings = { defect: 'never syncs', capabilities: '{"persistent":"yes"}' }
    expect(await testExecutable(run, settings)).toMatchObject(incomplete('syncWrites'))
  })

  it('does not pass an abstract-level database that drops sync, and fails one that has promised it', async () => {
    const test = async (settings: Readonly<Record<string, string>>) => {
      const engine = { module: join(import.meta.dirname, 'recorded/ignores-sync.mjs'), settings }
      return resultInEnglish(
        await (await engineProcesses()).runEngine({ engine, run, seed: 1, onEvent: () => undefined }),
      )
    }
    expect(await test({})).toMatchObject(incomplete('syncWrites'))
    expect(await test({ declares: 'yes' })).toMatchObject({ verdict: 'failed' })
  })

  it('does not pass an engine that writes through mmap', async () => {
    expect(await testExecutable(run, { mapped: 'yes' })).toMatchObject(incomplete('mmap'))
  })
})

describe('concurrency', await needs('python'), () => {
  it('does not pass an executable whose calls only waited in its pipe', async () => {
    expect(await testExecutable('concurrency', {})).toMatchObject(incomplete('parallelCalls'))
  })

  it('does not pass a replay on such an executable either', async () => {
    // A short list would be repeated in hundreds of processes.
    const operations = `# dingo-sandbox operations 1\n${'scan default\n'.repeat(499)}flush\n`
    const run = { kind: 'repeat', run: 'concurrency', operations, rule: undefined } as const
    expect(await testExecutable(run, {})).toMatchObject(incomplete('parallelCalls'))
  })

  it('does not apply to an executable that declares that it takes one call at a time', async () => {
    expect((await testExecutable('concurrency', { capabilities: '{"parallelCalls":"no"}' })).verdict).toBe(
      'inapplicable',
    )
  })
})

it.each(['power-loss', 'disk-faults', 'corruption', 'resources'] as const)(
  '%s is incomplete for an engine that keeps no data, unless it declares that',
  async (run) => {
    const engine = await testedMemoryEngine()
    const verdictWith = async (declared: object) =>
      runVerdict(await runOn({ ...engine, declared, supports: { ...engine.supports, persistent: false } }, run, [1]))
    expect([await verdictWith({}), await verdictWith({ persistent: false })]).toEqual(['incomplete', 'inapplicable'])
  },
)

it('does not pass power-loss for an engine on a simulated disk that ignores sync without declaring it', async () => {
  const engine = await testedModule(
    {
      name: 'undeclared',
      open: async (options) => Object.assign((await lsmEngine.open(options)) as object, { capabilities: {} }),
    },
    { defect: 'a synchronous write is not synced' },
  )
  expect(resultInEnglish(await runOn(engine, 'power-loss', [1]))).toMatchObject(incomplete('syncWrites'))
})

it('names the methods of an abstract-level database that no run calls', async () => {
  const engine = { module: join(import.meta.dirname, 'recorded/classic-level.mjs') }
  const observed = await (await engineProcesses()).observeEngine({ engine, onEvent: () => undefined })
  expect(uncalledMethods(observed)).toEqual(expect.arrayContaining(['put', 'del', 'clear', 'iterator.seek']))
})

it('does not pass a run whose time ends before each workload has had its turn', async () => {
  const work = { engine: 'memory', run: 'differential', timeMs: 20, onEvent: () => undefined } as const
  expect(resultInEnglish(await (await engineProcesses()).runEngine(work))).toMatchObject(
    incomplete('of the 24 sequences'),
  )
})

it('does not pass volume if the time ends before the long values', async () => {
  const work = { engine: 'memory', run: 'volume', timeMs: 0, onEvent: () => undefined } as const
  expect(resultInEnglish(await (await engineProcesses()).runEngine(work))).toMatchObject(
    incomplete('0 of the 5 sequences'),
  )
})

it('does not pass resources if a measurement runs out of time', async () => {
  const engine = await testedModule(await loadEngineModule(resolve('resources/engines/my-engine.mjs')))
  const result = await runOn({ ...engine, usesDisk: false }, 'resources', [1], { tickMs: 60_000 })
  expect(resultInEnglish(result)).toMatchObject(incomplete('no result after 20 seconds'))
})
