import { pushAll } from '#base/collections'
import type { Clock, Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import type { TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import type { EngineRunner } from '../process/engine-runner'
import { rowsOfSize, type BenchFailure, type BenchReport, type BenchRun, type Measurement } from './common/bench-report'
import { partialChangesOf } from './common/bench-table'
import { findGrowingCosts } from './find-growing-costs'
import type { IoBytes } from './io-meter'
import { KeptRun } from './kept-run'

export const DEFAULT_BENCH_ROWS = 100_000
export const DEFAULT_BENCH_MS = 20_000
/** The usual share of the engine in the time of a benchmark, for the progress. RocksDB needs far less than its limit. */
const ENGINE_SHARE = 0.7
/** The time beyond its limit after which an engine is killed. It is above the 10 s after which a silent one has failed. */
const GRACE_MS = 12_000
/** Half of what the best compression leaves of a row, whose value has 100 random letters. */
const MIN_WRITE_AMPLIFICATION = 0.25

export interface BenchOptions {
  readonly runner: EngineRunner
  readonly clock: Pick<Clock, 'wallTimeMs' | 'setTimer'>
  /** The user's data folder, which keeps the previous run. */
  readonly userData: { readonly disk: Disk; readonly path: string }
  readonly engine: RawEngineSpec
  /** The rows of the large database. */
  readonly rows?: number | undefined
  /** The time limit for each of the two engines. */
  readonly timeMs?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** Receives the current workload, and the progress from 0 to 1. */
  readonly onProgress: (doing: TextValue, share: number) => void
}

interface EngineResult {
  readonly run: BenchRun
  readonly notes: readonly TextValue[]
  readonly failure: BenchFailure | undefined
}

/**
 * Measures the costs of a raw engine and then those of RocksDB, each in a process of its own, as `engine test` does.
 * It keeps the engine's run for the next comparison, unless the engine has failed.
 * @throws SandboxError CANCELLED; INVALID_ARGUMENT for an upper Engine; the error of an engine that does not load
 */
export async function runBench(options: BenchOptions): Promise<BenchReport> {
  const { engine, userData, rows = DEFAULT_BENCH_ROWS, timeMs = DEFAULT_BENCH_MS, onProgress } = options
  const measure = (spec: RawEngineSpec, from: number, share: number) =>
    measureEngine({
      ...options,
      engine: spec,
      rows,
      timeMs,
      onProgress: (doing, progress) => onProgress(doing, from + share * progress),
    })
  const { run, failure, notes: engineNotes } = await measure(engine, 0, engine === 'rocksdb' ? 1 : ENGINE_SHARE)
  const notes = [...engineNotes]
  if (failure !== undefined)
    return { rows, engine: run, rocksdb: undefined, previous: undefined, growth: [], notes, failure }
  let rocksdb: BenchRun | undefined
  try {
    const result = engine === 'rocksdb' ? undefined : await measure('rocksdb', ENGINE_SHARE, 1 - ENGINE_SHARE)
    if (result?.failure === undefined) rocksdb = result?.run
    else notes.push(text('bench.noRocksdb', { reason: result.failure.title }))
    pushAll(notes, result?.notes ?? [])
  } catch (thrown) {
    if (!SandboxError.is(thrown) || thrown.code === 'CANCELLED') throw thrown
    notes.push(text('bench.noRocksdb', { reason: thrown.fullText }))
  }
  const kept = new KeptRun(userData.disk, userData.path, engine, rows)
  const stored = await kept.read().catch(() => void notes.push(text('bench.previousUnreadable', { path: kept.path })))
  const previous = stored && { ...stored, measurements: withoutUncountedBytes(stored.measurements) }
  await kept.write(run).catch((thrown: unknown) => {
    notes.push(text('bench.notKept', { reason: SandboxError.from(thrown).fullText }))
  })
  const measurements = [run, previous, rocksdb].flatMap((each) => each?.measurements ?? [])
  if (measurements.some(({ done, planned }) => done < planned)) notes.push(text('bench.partial'))
  if ([run, previous, rocksdb].flatMap(partialChangesOf).length > 0) notes.push(text('bench.partialChanges'))
  pushAll(notes, describeFewerRows(run.name, run, rows))
  pushAll(notes, describeFewerRows(text('bench.previousRun'), previous, rows))
  pushAll(notes, describeFewerRows(rocksdb?.name ?? '', rocksdb, rows))
  const distinctNotes = [...new Map(notes.map((note) => [english(note), note])).values()]
  return { rows, engine: run, rocksdb, previous, growth: findGrowingCosts(run, rocksdb), notes: distinctNotes, failure }
}

/** Returns a note for each fill of a run that has ended early. */
function describeFewerRows(name: TextValue, run: BenchRun | undefined, largeRows: number): readonly TextValue[] {
  const fills = (run?.measurements ?? []).filter(({ workload }) => workload === 'fillseq' || workload === 'fillrandom')
  return fills.flatMap(({ workload, size, rows }) => {
    const planned = rowsOfSize(largeRows, size)
    const counts = { rows: rows.toLocaleString('en'), planned: planned.toLocaleString('en') }
    return rows < planned ? text('bench.fewerRows', { name, workload, ...counts }) : []
  })
}

/**
 * Makes the figures unknown that lack bytes which went through mapped files. A mapping can be too brief to be seen during
 * a workload, but then strace has shown it, or the engine seems to store its rows in fewer bytes than they need.
 * @returns the same array if all figures hold
 */
function withoutUncountedBytes(
  measurements: readonly Measurement[],
  mapped: Readonly<Record<keyof IoBytes, boolean>> = { read: false, written: false },
): readonly Measurement[] {
  const isPersistent = measurements.some(({ metrics }) => metrics.spaceAmplification !== undefined)
  const writesTooLittle = measurements.some(
    ({ workload, metrics }) =>
      workload.startsWith('fill') && (metrics.writeAmplification ?? 1) < MIN_WRITE_AMPLIFICATION,
  )
  const lacksWrites = mapped.written || (isPersistent && writesTooLittle)
  if (!lacksWrites && !mapped.read) return measurements
  return measurements.map(({ metrics, ...measurement }) => ({
    ...measurement,
    metrics: {
      ...metrics,
      ...('readAmplification' in metrics && { readAmplification: null }),
      ...(lacksWrites && 'writeAmplification' in metrics && { writeAmplification: null }),
    },
  }))
}

async function measureEngine(options: BenchOptions & { rows: number; timeMs: number }): Promise<EngineResult> {
  const { runner, clock, engine, rows, timeMs, signal, onProgress } = options
  const atMs = Math.floor(clock.wallTimeMs())
  const observed = await runner.observeEngine({ engine, signal, onEvent: () => undefined })
  if (observed.upper !== undefined) throw new SandboxError('INVALID_ARGUMENT', text('bench.onlyRaw'))
  const measurements: Measurement[] = []
  const notes: TextValue[] = []
  const mapped = { read: false, written: false }
  const resultOf = (failure?: BenchFailure): EngineResult => {
    const counted = withoutUncountedBytes(measurements, mapped)
    const allNotes = counted === measurements ? notes : [...notes, text('bench.mappedFiles')]
    return { run: { name: observed.name, atMs, measurements: counted }, notes: allNotes, failure }
  }
  const controller = new LinkedAbortController(signal)
  let isOverdue = false
  const timer = clock.setTimer(timeMs + GRACE_MS, () => {
    isOverdue = true
    controller.abort()
  })
  try {
    const { findings } = await runner.runEngine({
      engine,
      observed,
      run: { kind: 'bench', rows },
      timeMs,
      signal: controller.signal,
      onEvent(event) {
        if (event.kind === 'measured') measurements.push(event.measurement)
        if (event.kind === 'mapped') {
          mapped.read ||= event.read
          mapped.written ||= event.written
        }
        if (event.kind === 'note') notes.push(event.note)
        if (event.kind === 'progress' && event.total !== undefined)
          onProgress(text('engines.about', { what: observed.name, detail: event.doing }), event.done / event.total)
      },
    })
    const [finding] = findings
    const failure = finding && {
      title: finding.title,
      expected: finding.expected,
      actual: finding.actual,
      details: finding.details,
    }
    return resultOf(failure)
  } catch (thrown) {
    if (!isOverdue || signal?.aborted === true) throw thrown
    notes.push(text('bench.outOfTime'))
    return resultOf()
  } finally {
    timer.cancel()
    controller.unlink()
  }
}
