import { expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import { parseOperations } from '#database/raw-engines/operations/operation-text'
import { text } from '#locales/tools/workbench-text'
import { replay } from '#tools/workbench/replay/replay'
import type { ComparedRows, ProcessEvent } from '#tools/workbench/run-events'
import { lsmEngine } from './planted/lsm-engine'
import { testedModule } from './support/run-on'

async function replayed(module: EngineModule, operations: readonly string[]) {
  const { env } = simulatedEnv({ seed: 1 }).addNode('host')
  const engine = await testedModule(module, { defect: 'delete range includes its end' })
  const events: ProcessEvent[] = []
  const nothing = () => undefined
  const outcome = await replay(
    parseOperations(['# dingo-sandbox operations 1', ...operations].join('\n')),
    true,
  )({
    engine: { ...engine, open: (options) => engine.open({ ...options, disk: env.disk }) },
    isExecutable: false,
    fileSystem: 'ext4',
    env: { clock: env.clock, disk: env.disk, memory: () => ({}) as never },
    seeds: () => [],
    remainingMs: () => Infinity,
    doing: nothing,
    progress: nothing,
    report: nothing,
    stopwatch: env.clock,
    note: nothing,
    reportGap: () => undefined,
    record: () => Promise.reject(new Error()),
    trace: () => {
      throw new Error()
    },
    directory: () => Promise.resolve('/engine'),
    post: (event) => events.push(event),
    pause: () => Promise.resolve(),
  })
  return { events, outcome }
}

/** @returns the rows after each operation */
async function rowsAfter(...operations: readonly string[]): Promise<readonly ComparedRows[]> {
  const { events } = await replayed(lsmEngine, operations)
  return events.flatMap((event) => (event.kind === 'step' && event.step.rows ? [event.step.rows] : []))
}

it('compares what the engine contains after each operation with a correct one', async () => {
  const [, cleared, read] = await rowsAfter("put default 'b' 'x'", "delete-range default 'a'..'b'", "get default 'b'")
  const lost = { family: 'default', key: "'b'", actual: undefined, expected: "'x'" }
  expect(cleared).toEqual({ isReadable: true, shown: [lost], more: 0, isMoreEqual: true })
  expect(read?.shown).toEqual([lost])
})

it('shows the rows that differ, and counts the equal ones that have no room', async () => {
  const puts = Array.from('abcdefgh', (key) => `put default '${key}' 'x'`)
  const rows = (await rowsAfter(...puts, "delete-range default 'g'..'h'")).at(-1)
  expect(rows?.shown.map(({ key }) => key)).toEqual(["'a'", "'b'", "'c'", "'d'", "'e'", "'h'"])
  expect([rows?.more, rows?.isMoreEqual]).toEqual([1, true])
})

it('says that an engine without the method was not compacted', async () => {
  const withoutCompact: EngineModule = {
    name: 'plain',
    open: async (options) => Object.assign((await lsmEngine.open(options)) as object, { compact: undefined }),
  }
  const note = text('engines.compactMissing')
  const { events, outcome } = await replayed(withoutCompact, ['compact', 'compact'])
  expect(outcome).toMatchObject({ notes: [note] })
  expect(events[0]).toMatchObject({ step: { answer: note } })
  expect((await replayed(lsmEngine, ['compact'])).outcome).toMatchObject({ notes: [] })
})

it('shows the defect of an engine that returns its own array, as the run that finds it does', async () => {
  const stored = new TextEncoder().encode('x')
  const sharing: EngineModule = {
    name: 'sharing',
    open: async (options) => Object.assign((await lsmEngine.open(options)) as object, { get: () => stored }),
  }
  const { events } = await replayed(sharing, ["put default 'a' 'x'", "get default 'a'", "get default 'a'"])
  expect(events.slice(1)).toMatchObject([{ step: { answer: "'x'" } }, { step: { answer: '0xee', expected: "'x'" } }])
})
