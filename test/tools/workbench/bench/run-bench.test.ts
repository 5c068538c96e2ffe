import { expect, it } from 'vitest'
import { SeededRandom } from '#base/env'
import { SimulatedClock, SimulatedDisk } from '#base/env/simulated'
import { untilAborted } from '#base/env/until-aborted'
import { SandboxError } from '#base/errors/sandbox-error'
import { english } from '#locales/tools/workbench-text'
import type { Measurement } from '#tools/workbench/bench/common/bench-report'
import { benchTables, formatCell } from '#tools/workbench/bench/common/bench-table'
import { findGrowingCosts } from '#tools/workbench/bench/find-growing-costs'
import { runBench } from '#tools/workbench/bench/run-bench'
import { countSyncs } from '#tools/workbench/bench/traced-calls'
import { parseTrace, straceHexOf } from '#tools/workbench/recording/system-calls'
import type { ProcessEvent, TestedEngineView } from '#tools/workbench/run-events'

it('kills an engine that answers long after its time, and reports what it has measured', async () => {
  const measurement = { workload: 'fillseq', size: 'small', rows: 10_000, done: 1, planned: 1, metrics: {} } as const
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

it('marks the figures of a database that is smaller than planned, in the new run and later in the previous one', async () => {
  const userData = { disk: new SimulatedDisk({ random: new SeededRandom(1) }), path: '/data' }
  const benchWith = (rows: number) =>
    runBench({
      engine: 'rocksdb',
      userData,
      clock: { wallTimeMs: () => 0, setTimer: () => ({ cancel: () => undefined }) },
      runner: {
        observeEngine: () => Promise.resolve({ name: 'slow' } as TestedEngineView),
        runEngine({ onEvent }) {
          const large = { size: 'large', rows, done: 1, planned: 1, metrics: { writeAmplification: 3 } } as const
          for (const workload of ['fillrandom', 'fillsync'] as const)
            onEvent({ kind: 'measured', measurement: { workload, ...large } })
          return Promise.resolve({ findings: [], checks: 0, notes: [], skipped: undefined, tookMs: 0 })
        },
      },
      onProgress: () => undefined,
    })
  expect((await benchWith(12_000)).notes.map(english)).toEqual([
    expect.stringContaining('slow: fillrandom wrote only 12,000 of 100,000 rows'),
  ])
  const report = await benchWith(100_000)
  expect(report.notes.map(english)).toEqual([expect.stringContaining('Previous result: fillrandom wrote only 12,000')])
  const { cells } = benchTables(report)[0]!.rows.at(-1)!
  expect(cells.map(([, large]) => formatCell('writeAmplification', large!, 'en', '?'))).toEqual(['3.00', '3.00†'])
})

it('marks the reads after an overwrite that ended early, since the database then has another shape', () => {
  const measurements = [
    { workload: 'fillrandom', done: 1000, planned: 1000, metrics: { rowsPerSecond: 1 } },
    { workload: 'overwrite', done: 300, planned: 1000, metrics: { rowsPerSecond: 2 } },
    { workload: 'readrandom', done: 50, planned: 50, metrics: { rowsPerSecond: 3 } },
  ] as const
  const engine = {
    name: 'slow',
    atMs: 0,
    measurements: measurements.map((each) => ({ ...each, size: 'large' as const, rows: 1000 })),
  }
  const others = { rocksdb: undefined, previous: undefined, growth: [], notes: [], failure: undefined }
  const cells = benchTables({ rows: 1000, engine, ...others })[0]!.rows.map((row) => row.cells[0]![1]!)
  expect(cells.map((cell) => formatCell('rowsPerSecond', cell, 'en', '?'))).toEqual(['1.00', '2.00*', '3.00†'])
})

it.each<[string, number, ProcessEvent[], Array<number | null>]>([
  ['it writes enough for its rows', 1.1, [], [1.1, 2, 0]],
  ['it writes too little for its rows', 0.02, [], [null, null, null]],
  [
    'strace has seen it write through a mapping',
    1.1,
    [{ kind: 'mapped', read: true, written: true }],
    [null, null, null],
  ],
  ['strace has seen it only read through one', 1.1, [{ kind: 'mapped', read: true, written: false }], [1.1, 2, null]],
])('shows only the bytes that were counted if %s', async (_name, writeAmplification, events, shown) => {
  const measured = (workload: Measurement['workload'], metrics: Measurement['metrics']): ProcessEvent => ({
    kind: 'measured',
    measurement: { workload, size: 'small', rows: 10_000, done: 1, planned: 1, metrics },
  })
  const { engine } = await runBench({
    engine: 'rocksdb',
    userData: { disk: new SimulatedDisk({ random: new SeededRandom(1) }), path: '/data' },
    clock: new SimulatedClock(),
    runner: {
      observeEngine: () => Promise.resolve({ name: 'mapping' } as TestedEngineView),
      async runEngine({ onEvent }) {
        onEvent(measured('fillseq', { writeAmplification, spaceAmplification: 1 }))
        onEvent(measured('overwrite', { writeAmplification: 2 }))
        for (const event of events) onEvent(event as never)
        onEvent(measured('readrandom', { readAmplification: 0 }))
        return { findings: [] } as never
      },
    },
    onProgress: () => undefined,
  })
  expect(engine.measurements.map(({ metrics }) => Object.values(metrics)[0])).toEqual(shown)
})

it.each<[string, Measurement['usualMs'], number]>([
  ['are steady', [9, 11], 1],
  ['vary as much as they differ', [1, 30], 0],
  ['are too few', undefined, 0],
])('judges a time that grows tenfold by its calls, which %s', (_name, usualMs, count) => {
  const common = { workload: 'seekrandom', done: 50, planned: 50 } as const
  const measurements: Measurement[] = [
    { ...common, size: 'small', rows: 100, metrics: { medianMs: 1 }, usualMs: [0.9, 1.2] },
    { ...common, size: 'large', rows: 1_000, metrics: { medianMs: 10 }, usualMs },
  ]
  expect(findGrowingCosts({ name: '', atMs: 0, measurements }, undefined)).toHaveLength(count)
})

it('counts a write through a descriptor with O_DSYNC as a sync, as LMDB makes them', () => {
  const file = `<${straceHexOf('/data/db')}>`
  const trace = [
    `openat(AT_FDCWD, "", O_RDWR|O_CREAT, 0664) = 7${file}`,
    `openat(AT_FDCWD, "", O_WRONLY|O_DSYNC) = 8${file}`,
    `pwrite64(7${file}, ""..., 4096, 8192) = 4096`,
    `fdatasync(7${file}) = 0`,
    `pwrite64(8${file}, ""..., 128, 40) = 128`,
    `close(8${file}) = 0`,
    `openat(AT_FDCWD, "", O_WRONLY) = 8${file}`,
    `pwrite64(8${file}, ""..., 128, 40) = 128`,
  ]
  expect(countSyncs(parseTrace(trace.map((line) => `12 ${line}`).join('\n'), '('))).toBe(2)
})
