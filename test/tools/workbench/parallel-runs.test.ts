import { describe, expect, it } from 'vitest'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError } from '#base/errors/sandbox-error'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { EngineTests } from '#tools/workbench/engine-tests'
import type { EngineWork } from '#tools/workbench/process/engine-runner'
import { runNames, type Finding, type TestedEngineView } from '#tools/workbench/run-events'
import { testedRawSupport } from '#tools/workbench/upper/test-store'

const raw: TestedEngineView = {
  name: 'mine',
  declared: { durable: true },
  observed: {},
  usesDisk: true,
  missingMethods: [],
  supports: testedRawSupport,
}
const upper = { ...raw, upper: { hasTransactions: false, hasCollector: true } }
const findingAt = (seed: number): Finding => ({ title: `wrong at ${seed}`, seed })

/** Tests an engine whose jobs end when `work` resolves. Returns the ended runs, and which jobs ran at the same time. */
async function testOn(
  processors: number,
  view: TestedEngineView,
  work: (job: EngineWork) => Promise<readonly Finding[]>,
  engine: RawEngineSpec = { module: '/mine.mjs' },
) {
  const ended: string[] = []
  const running = new Set<EngineWork>()
  const overlaps: string[][] = []
  const runner = {
    observeEngine: async () => view,
    async runEngine(job: EngineWork) {
      running.add(job)
      overlaps.push([...running].map(({ run }) => String(run)))
      const findings = await work(job).finally(() => running.delete(job))
      return { findings, checks: 12 / (job.share?.count ?? 1), notes: [], skipped: undefined, tookMs: 1 }
    },
  }
  await new EngineTests<Finding>(runner, {
    engine,
    runs: runNames,
    processors,
    keep: (_run, finding) => finding,
    onEvent(event) {
      if (event.kind !== 'ended') return
      const { findings, checks, waitsFor } = event.result
      ended.push(`${event.run}: ${String(waitsFor ?? findings[0]?.title ?? checks)}`)
    },
  }).run(undefined)
  expect(running.size).toBe(0)
  return { ended, overlaps, maxJobs: Math.max(...overlaps.map(({ length }) => length)) }
}

/** Lets earlier runs take longer, and fails `volume` at the seeds 7 and 8. */
async function slowFirst({ run, share = { index: 0, count: 1 } }: EngineWork): Promise<readonly Finding[]> {
  for (let ticks = 50 * (runNames.length - runNames.findIndex((name) => name === run)); ticks > 0; ticks -= 1)
    await Promise.resolve()
  const seeds = run === 'volume' ? [7, 8] : []
  return seeds.filter((seed) => seed % share.count === share.index).map(findingAt)
}

describe('a test on several processors', () => {
  it.each([3, 10, 20])('reports the same results in the same order on %i as on one', async (processors) => {
    const alone = await testOn(1, upper, slowFirst)
    const parallel = await testOn(processors, upper, slowFirst)
    expect(alone.ended).toContain('volume: wrong at 7')
    expect(parallel.ended).toEqual(alone.ended)
    expect(alone.maxJobs).toBe(1)
    expect(parallel.maxJobs).toBeGreaterThanOrEqual(processors)
  })

  it('cancels the later runs if a basic one fails', async () => {
    const { ended } = await testOn(3, upper, async ({ run, signal }) => {
      if (run === 'differential') return [findingAt(1)]
      await untilAborted(signal as AbortSignal)
      throw new SandboxError('CANCELLED', 'It was interrupted.')
    })
    expect(ended).toEqual(expect.arrayContaining(['differential: wrong at 1', 'volume: differential']))
  })

  it('runs `resources` of a raw engine alone', async () => {
    const { overlaps, maxJobs } = await testOn(4, raw, slowFirst)
    expect(maxJobs).toBe(4)
    expect(overlaps.at(-1)).toEqual(['resources'])
  })

  it.each([
    [{ command: ['./mine'] }, raw],
    [{ module: '/mine.mjs' }, { ...raw, usesDisk: false }],
    [{ module: '/mine.mjs', allowed: ['/shared'] }, upper],
  ])('runs one process at a time of an engine that could share a file (%#)', async (engine, view) => {
    expect((await testOn(4, view, slowFirst, engine)).maxJobs).toBe(1)
  })
})
