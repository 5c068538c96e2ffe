import { expect, it } from 'vitest'
import { RealClock } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule, StorageEngine } from '#database/raw-engines/module/storage-engine'
import { text } from '#locales/tools/workbench-text'
import { replayFileTask, formatFindingFile } from '#tools/workbench/finding-file'
import type { EngineJob } from '#tools/workbench/process/engine-job'
import { executeJob } from '#tools/workbench/process/execute-job'
import type { Finding, ProcessEvent } from '#tools/workbench/run-events'
import { runs } from '#tools/workbench/runs/all-runs'
import { lsmEngine } from './planted/lsm-engine'
import { CountingClock } from './support/run-on'

const DEFECT = 'an empty value reads as missing'
const RULE = 'reads and writes: distinguishes an empty value from a missing one'
const usualChoices = { defect: [DEFECT, 'none'], blockBytes: [64, 512, 4096] }

interface Options extends Partial<Pick<EngineJob, 'run' | 'seed'>> {
  /** As from `--set`. */
  readonly fixed?: Record<string, string>
  readonly vary?: unknown
}

/** Does a job with an engine whose defect is one of its varied settings. */
async function work({ run = 'differential', seed, fixed = {}, vary = usualChoices }: Options = {}) {
  const { env } = simulatedEnv({ seed: 1 }).addNode('host')
  let settings: Readonly<Record<string, string>> = {}
  const module: EngineModule = {
    name: 'varied',
    async open(options) {
      settings = options.settings
      const engine = (await lsmEngine.open(options)) as StorageEngine
      return Object.assign(engine, { capabilities: { ...engine.capabilities, vary } })
    },
  }
  const events: ProcessEvent[] = []
  // It leaves time for few attempts to shorten the operations.
  const clock = new CountingClock(2_000)
  await executeJob(
    {
      engine: { module: '/varied.mjs', settings: fixed },
      run,
      seed,
      timeMs: 600_000,
      directory: '/work',
      everyOperation: false,
    },
    {
      env: { clock, disk: env.disk, memory: () => ({}) as never },
      stopwatch: new RealClock(),
      runs,
      openRawEngine: (spec, options) =>
        openModuleEngine(module, { ...options, settings: typeof spec === 'string' ? {} : spec.settings }),
      loadUserEngine: () => Promise.resolve(module),
      recordEngine: () => Promise.reject(new Error('This engine is tested on a simulated disk.')),
      traceEngine: () => {
        throw new Error('This engine is tested on a simulated disk.')
      },
      answerTracedRequests: () => Promise.reject(new Error('This engine is tested on a simulated disk.')),
      post: (event) => events.push(event),
      untilProceed: () => Promise.resolve(),
    },
  )
  const findings = events.flatMap((event) => (event.kind === 'finding' ? [event.finding] : []))
  return { settings, findings, events }
}

const onePut = "# dingo-sandbox operations 1\nput default 'a' 'x'\n"
const saved = (run: string, finding: Finding | undefined) => formatFindingFile(run, finding as Finding, [])

it('takes the first choices for seed 1, and all others with later seeds', async () => {
  const vary = { blockBytes: usualChoices.blockBytes }
  const run = { kind: 'repeat', run: 'conformance', rule: RULE, operations: undefined } as const
  const chosen = []
  for (let seed = 1; seed <= 12; seed += 1) chosen.push((await work({ seed, vary, run })).settings['blockBytes'])
  expect(chosen[0]).toBe('64')
  expect(new Set(chosen)).toEqual(new Set(['64', '512', '4096']))
})

it('takes the first choices for data that comes in waves', async () => {
  const vary = { first: [1, 2, 3, 4, 5], second: [1, 2, 3, 4, 5] }
  const { settings, findings } = await work({ run: 'volume', seed: 2, vary })
  expect([settings, findings]).toEqual([{ first: '1', second: '1' }, []])
})

it('chooses again for each seed of a run', async () => {
  const { findings } = await work({ vary: { defect: ['none', DEFECT] } })
  expect(findings).toMatchObject([{ settings: { defect: DEFECT } }])
})

it('saves the chosen settings with a finding, and replays it with them', async () => {
  const { findings } = await work()
  const settings = { defect: DEFECT, blockBytes: findings[0]?.settings?.['blockBytes'] }
  expect(findings).toMatchObject([{ settings }])
  expect(usualChoices.blockBytes).toContain(Number(settings.blockBytes))
  const { run } = replayFileTask(saved('differential', findings[0]))
  // The file decides, also after the author has changed the choices.
  const replayed = await work({ run, vary: { defect: ['none'], blockBytes: [1] } })
  expect(replayed.findings).toMatchObject([{ settings }])
  expect((await work({ run, fixed: { defect: 'none' } })).findings).toEqual([])
})

it('repeats a broken rule, which has no operations, with its settings', async () => {
  const { findings } = await work({ run: { kind: 'repeat', run: 'conformance', rule: RULE, operations: undefined } })
  const { run } = replayFileTask(saved('conformance', findings[0]))
  expect((await work({ run, vary: { defect: ['none'] } })).findings).toHaveLength(1)
})

it('neither varies nor saves a setting that the user has fixed', async () => {
  const { findings, settings } = await work({ fixed: { blockBytes: '7', password: 'secret' } })
  expect(settings).toEqual({ defect: DEFECT, blockBytes: '7', password: 'secret' })
  expect(findings[0]?.settings).toEqual({ defect: DEFECT })
  expect(saved('differential', findings[0])).not.toContain('secret')
})

it('takes only those settings from a file that the engine offers, and says so', async () => {
  const operations = `${onePut}# varied settings: blockBytes=9 logFile=%2Fetc%2Fpasswd\n`
  const { settings, events } = await work({ run: { kind: 'replay', operations, stepping: false } })
  expect(settings).toEqual({ blockBytes: '9' })
  expect(events).toContainEqual({ kind: 'note', note: text('engines.settingsIgnored', { names: 'logFile' }) })
})

it('replays a file without settings with the defaults of the engine', async () => {
  expect((await work({ run: { kind: 'replay', operations: onePut, stepping: false } })).settings).toEqual({})
})

it('refuses choices that are no list', async () => {
  const { events } = await work({ vary: { blockBytes: 64 } })
  expect(events.at(-1)).toMatchObject({
    kind: 'refused',
    error: { message: expect.stringContaining('blockBytes') as unknown },
  })
})
