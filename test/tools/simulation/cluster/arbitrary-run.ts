import fc from 'fast-check'
import {
  actionForms,
  messageFates,
  transactionShapes,
  type Action,
  finalAccidents,
} from '#tools/simulation/cluster/actions'
import { pauseCalls, pauseMoments } from '#tools/simulation/cluster/clients/client-process'
import { messageKinds } from '#tools/simulation/cluster/message-kind'
import type { Branch, SimulationRun, RunAction } from '#tools/simulation/cluster/run-file'
import { runEngines } from '#tools/simulation/cluster/run-settings'

const anyText = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.constantFrom('', '"', '\\', '{"a":1}', '#0123456789abcdef', 'leader', 'a\n@1 kill store-1', '\ud800', '\u202e'),
)
const table = fc.constantFrom('users', '账户', 'isolate', '"a', '#b')
const key = fc.tuple(table, anyText).map(([name, rest]) => `${name}/${rest}-`)
const count = fc.integer({ min: 1, max: 1_000 }).map(String)
const ms = fc.double({ min: 0, max: 1e6, noNaN: true })
const range = fc.tuple(ms, ms).map(([a, b]) => [Math.min(a, b), Math.max(a, b)] as const)
const probability = fc.double({ min: 0, max: 1, noNaN: true })
const hash = fc.constantFrom('7d150073f896ca8d', '0123456789012345')

const values: Readonly<Record<string, fc.Arbitrary<string>>> = {
  KEY: key,
  NODE: fc.oneof(
    fc.constantFrom('store-1', 'store-3', 'coordinator-2'),
    key.map((of) => `leader of ${of}`),
  ),
  NAME: fc.constantFrom('users', '账户'),
  // All tables of a run have a limit together.
  REGIONS: fc.integer({ min: 1, max: 100 }).map(String),
  REGION: count,
  SURVIVAL: fc.constantFrom('none', 'all', 'prefix', 'subset', 'random'),
  ACCIDENT: fc.constantFrom(...finalAccidents),
  MESSAGE: fc.constantFrom(...messageKinds),
  FATE: fc.constantFrom(...Object.keys(messageFates)),
  SETTING: fc.constantFrom('loss=0.1', 'delay=1..5ms', 'delay=1ms', 'reorder=0'),
  SHAPE: fc.constantFrom(...Object.keys(transactionShapes)),
  MOMENT: fc.constantFrom(...pauseMoments),
  CALL: fc.constantFrom(...Object.keys(pauseCalls)),
  PAGING: fc.constantFrom('page=1', 'limit=25', 'pause=100'),
  ARGUMENTS: fc.array(anyText).map((texts) => JSON.stringify(texts)),
  MS: ms.map(String),
  COUNT: count,
  VECTORS: count,
  POINT: count,
  RATE: fc.constantFrom('1', '0.99', '1.01'),
}

const action: fc.Arbitrary<Action> = fc.constantFrom(...actionForms).chain((form) => {
  const names = form.split(' ').filter((part) => /^[A-Z]+\??$/.test(part))
  const least = names.filter((name) => !name.endsWith('?')).length
  return fc
    .tuple(
      fc.integer({ min: least, max: names.length }),
      fc.tuple(...names.map((name) => values[name.replace('?', '')] ?? anyText)),
    )
    .map(([length, all]) => ({ form, values: all.slice(0, length) }))
})

const position = fc.record({ event: fc.nat(1_000_000), atMs: ms }, { requiredKeys: ['event'] })

function actionsFrom(first: number): fc.Arbitrary<readonly RunAction[]> {
  const step = fc.record(
    { action, event: fc.nat(1_000), atMs: fc.nat(1_000), traceHash: hash },
    { requiredKeys: ['action', 'event'] },
  )
  return fc.array(step, { maxLength: 12 }).map((steps) => {
    let event = first
    let time = 1e6
    return steps.map((each) => {
      event += each.event
      time += (each.atMs ?? 0) / 8
      return { ...each, event, ...(each.atMs !== undefined && { atMs: time }) }
    })
  })
}

const timelineFrom = (first: number) =>
  actionsFrom(first).chain((actions) =>
    fc.record(
      {
        actions: fc.constant(actions),
        notes: fc
          .array(
            fc.record({
              afterActions: fc.nat(actions.length),
              language: fc.constantFrom('en' as const, 'zh' as const),
              text: fc.constantFrom('', 'The leader waits.', '"No," it says: @5 kill store-1', '旧 leader'),
            }),
            { maxLength: 4 },
          )
          .map((notes) => notes.sort((a, b) => a.afterActions - b.afterActions)),
        end: fc.tuple(position, hash).map(([at, traceHash]) => ({ ...at, traceHash })),
        violation: fc.tuple(position, anyText).map(([at, message]) => ({ ...at, check: 'election-safety', message })),
      },
      { requiredKeys: ['actions', 'notes'] },
    ),
  )

const branches = fc
  .array(
    position.chain((from) => fc.record({ from: fc.constant(from), timeline: timelineFrom(from.event) })),
    { maxLength: 3 },
  )
  .map((all) =>
    all.map(({ from, timeline }, index): Branch => {
      const of = index === 0 ? {} : { of: `branch ${index - 1}` }
      return { name: `branch ${index}`, from, ...of, ...timeline }
    }),
  )

export const arbitraryRun: fc.Arbitrary<SimulationRun> = fc
  .record({
    settings: fc.record({
      seed: anyText,
      coordinators: fc.integer({ min: 3, max: 5 }),
      stores: fc.integer({ min: 3, max: 9 }),
      network: fc.record({ delay: range, loss: probability, duplicate: probability, reorder: probability }),
      disk: fc.record({ sync: range }),
      messageBytes: fc.option(fc.integer({ min: 1, max: 9_999_999 }), { nil: undefined }),
      engine: fc.constantFrom(...runEngines, undefined),
      startGapMs: fc.option(fc.integer({ min: 1, max: 1_000 }), { nil: undefined }),
      estimateBytes: fc.option(fc.integer({ min: 1, max: 9_999_999 }), { nil: undefined }),
      segmentBytes: fc.option(fc.integer({ min: 1, max: 9_999_999 }), { nil: undefined }),
      overrides: fc.constantFrom(undefined, { replicas: '2' }, { readMode: 'read-index', 'raft.tickMs': '100' }),
      bug: fc.option(fc.constantFrom('early-answers', 'long-leases'), { nil: undefined }),
      program: fc.option(fc.constantFrom('0.1.0', 'a b'), { nil: undefined }),
    }),
    main: timelineFrom(0),
    branches,
  })
  .map(({ settings, main, branches: all }) => ({ settings, ...main, branches: all }))
