import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import RocksDB from 'rocksdb-native'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { realEnv } from '#base/env/real'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { parseCounters } from '#database/raw-engines/rocks/rocks-inspection'
import { english } from '#locales/tools/workbench-text'
import { needs, projectDirectory } from '#test/support/capabilities'
import { engineProcesses } from '#test/support/engine-processes'
import { needsLinux } from '#test/support/skip'
import { BenchRows } from '#tools/workbench/bench/bench-rows'
import type { Measurement, MetricName, WorkloadName } from '#tools/workbench/bench/common/bench-report'
import { findGrowingCosts } from '#tools/workbench/bench/find-growing-costs'
import { ProcessMeter } from '#tools/workbench/bench/io-meter'
import { measureCalls } from '#tools/workbench/bench/measure-workload'
import type { RunContext } from '#tools/workbench/runs/run'

const ROWS = 2_000
/** The bytes of a record of plain-engine.mjs, for each byte of a row. */
const RECORD = 117 / 116
const plain = (settings: Readonly<Record<string, string>>): RawEngineSpec => ({
  module: join(import.meta.dirname, 'plain-engine.mjs'),
  settings,
})

async function bench(engine: RawEngineSpec) {
  const processes = await engineProcesses()
  const observed = await processes.observeEngine({ engine, onEvent: () => undefined })
  const measurements: Measurement[] = []
  const { findings, notes } = await processes.runEngine({
    engine,
    observed,
    run: { kind: 'bench', rows: ROWS },
    timeMs: 1e6,
    onEvent: (event) => event.kind === 'measured' && measurements.push(event.measurement),
  })
  const metric = (workload: WorkloadName, name: MetricName) =>
    measurements.find((each) => each.workload === workload && each.size === 'large')?.metrics[name]
  const growth = findGrowingCosts({ name: '', atMs: 0, measurements }, undefined)
  return { metric, findings, notes: notes.map(english), growth: growth.map(({ sentence }) => english(sentence)) }
}

/** Matches a number within 2 % of the calculation. */
const about = (calculated: number): unknown =>
  expect.toSatisfy((value: number) => Math.abs(value - calculated) <= 0.02 * calculated, `about ${calculated}`)

describe.each([
  ['disk', {}],
  ['node', { ...needsLinux('/proc'), ...(await needs('strace')) }],
])('an engine whose files go through %s', (files, options) => {
  it('has the calculated costs of an append-only log, and gets a note if its scan reads all', options, async () => {
    const { metric, growth, findings } = await bench(plain({ files, scan: 'file' }))
    expect(findings).toEqual([])
    for (const workload of ['fillseq', 'fillrandom', 'overwrite', 'fillsync'] as const)
      expect(metric(workload, 'writeAmplification'), workload).toEqual(about(RECORD))
    expect(metric('deleteseq', 'writeAmplification')).toEqual(about(117 / 16))
    expect(metric('overwrite', 'spaceAmplification')).toEqual(about(2 * RECORD))
    expect(metric('fillsync', 'syncsPerWrite')).toBe(1)
    expect(metric('readrandom', 'readAmplification')).toBeLessThan(0.1)
    // The log has the fill, the overwrites and 100 synced writes.
    expect(metric('seekrandom', 'readAmplification')).toEqual(about((2 * ROWS + 100) * RECORD))
    expect(growth).toContainEqual(
      expect.stringMatching(
        /^A scan of one row reads [78]\.\d+ times as much from a database that is 10 times as large/,
      ),
    )
  })

  it('has the calculated costs of rewriting the whole file', options, async () => {
    const { metric, growth } = await bench(plain({ files, write: 'rewrite' }))
    const batches = ROWS / 100
    expect(metric('fillrandom', 'writeAmplification')).toEqual(about((RECORD * (batches + 1)) / 2))
    expect(metric('overwrite', 'writeAmplification')).toEqual(about(RECORD * batches))
    expect(metric('fillsync', 'writeAmplification')).toEqual(about(RECORD * ROWS))
    expect(metric('overwrite', 'spaceAmplification')).toEqual(about(RECORD))
    expect(growth).toContain(
      'A synced write of one row writes 10 times as much to a database that is 10 times as large.',
    )
    expect(growth.join()).not.toContain(' reads ')
  })
})

it('does not count the pipes of an executable', { ...needsLinux('/proc'), ...(await needs('python')) }, async () => {
  // The engine starts many times, and a launcher such as pyenv's is slow.
  const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).trim()
  const { metric } = await bench({
    command: [python, '-B', join(projectDirectory, 'resources/engines/my-engine.py')],
  })
  // The example keeps its rows in memory. Its log has a family and two lengths for each row.
  expect(metric('fillrandom', 'writeAmplification')).toEqual(about((116 + 8 + 2 * 5) / 116))
  expect(metric('readrandom', 'readAmplification')).toBe(0)
  expect(metric('readrandom', 'protocolShare')).toBeGreaterThan(0)
})

it('shows the reads of LevelDB as unknown, because it maps its files', needsLinux('/proc'), async () => {
  const { metric, notes } = await bench('level')
  expect(metric('readrandom', 'readAmplification')).toBeNull()
  expect(metric('fillrandom', 'writeAmplification')).toBeGreaterThan(1)
  expect(notes).toContainEqual(expect.stringContaining('mmap'))
})

it(
  'closes the engine after counting its syncs, so that the next opening is no recovery',
  await needs('strace'),
  async () => {
    const { findings, metric } = await bench(plain({ files: 'node', lock: 'file' }))
    expect(findings).toEqual([])
    expect(metric('fillsync', 'syncsPerWrite')).toBe(1)
  },
)

it('ends at a wrong answer, and names the workload', async () => {
  const [stale] = (await bench(plain({ get: 'stale' }))).findings
  expect([stale?.title, ...(stale?.details ?? [])].map((each) => english(each ?? ''))).toEqual([
    expect.stringMatching(/^A wrong answer to: get '\d{16}'$/),
    'The workload was readrandom with 200 rows.',
  ])
})

it("counts as many written bytes as RocksDB's own statistics", needsLinux('/proc'), async () => {
  const directory = await mkdtemp(join(tmpdir(), 'dingo-bench-'))
  const ready = vi.spyOn(RocksDB.prototype, 'ready')
  const env = realEnv()
  const engine = await RawRocksEngine.open({ disk: env.disk, directory })
  const database = ready.mock.contexts[0] as RocksDB
  ready.mockRestore()
  onTestFinished(() => engine.close().then(() => rm(directory, { recursive: true })))
  await database.setStatsLevel(1)
  const rows = new BenchRows(10_000)
  const context = { env, stopwatch: env.clock, note: () => undefined } as unknown as RunContext
  const { written } = await measureCalls(
    { context, meter: new ProcessMeter(), directory, executable: undefined },
    {
      planned: 50_000,
      rowsPerCall: 10_000,
      prepare: () => async () => {
        const pairs = Array.from({ length: 10_000 }, (_, row) => rows.put(row))
        await engine.write(pairs.reduce((batch, { key, value }) => batch.put(key, value), new RawWriteBatch()))
        await engine.flush()
      },
      finish: () => engine.compact(),
    },
    Infinity,
  )
  const counters = parseCounters((await database.getProperty('rocksdb.options-statistics')) ?? '')
  const parts = ['wal.bytes', 'flush.write.bytes', 'compact.write.bytes'].map(
    (name) => counters[`rocksdb.${name}`] ?? 0,
  )
  expect(Math.min(...parts)).toBeGreaterThan(1e6)
  expect(written).toEqual(about(parts.reduce((sum, bytes) => sum + bytes)))
})
