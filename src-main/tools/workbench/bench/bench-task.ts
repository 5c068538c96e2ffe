// This file runs in the engine's process. run-bench.ts is the host's side.

import type { KeyValue } from '#base/bytes/bytes'
import { SeededRandom } from '#base/env'
import { directoryBytes } from '#database/raw-engines/core/raw-driver'
import type { WatchedProcess } from '#database/raw-engines/module/engine-watcher'
import type { OperationResult } from '#database/raw-engines/operations/operation'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { text } from '#locales/tools/workbench-text'
import { hasStep } from '../common/tested-steps'
import { describeEngineError, isEngineError } from '../operations/engine-error'
import { formatAnswers } from '../operations/format-answers'
import { isSameAnswer } from '../operations/same-answer'
import { shuffled } from '../operations/shuffled'
import { straceProblem } from '../recording/strace-problem'
import type { Finding } from '../run-events'
import type { Task, TaskContext } from '../task'
import { BenchRows, KEY_BYTES, keyOf, missingKeyOf, ROW_BYTES } from './bench-rows'
import {
  benchSizes,
  rowsOfSize,
  workloadNames,
  type BenchSize,
  type Measurement,
  type WorkloadName,
} from './common/bench-report'
import { DiskMeter, ProcessMeter } from './io-meter'
import {
  measureCalls,
  MIN_TIMED_CALLS,
  settle,
  usualRangeOf,
  type Calls,
  type MeasuredCalls,
  type MeteredEngine,
} from './measure-workload'
import { traceSyncedWrites } from './traced-calls'

const BATCH_ROWS = 100
const SYNCED_WRITES = 100
const TRACED_WRITES = 20
/** The rows for each read. Reads grow with the database, so that a cache helps as much at both sizes. */
const ROWS_PER_READ = 20
/** The rows for each scan over deleted rows, which is slow even in RocksDB. */
const ROWS_PER_DELETED_SCAN = 1_000
/** The rows that are read back after `fillseq`. */
const CHECKED_ROWS = 20

/** The shares of the time. A workload leaves what it does not use to the later ones. */
const weights: Readonly<Record<WorkloadName, number>> = {
  fillseq: 2,
  fillrandom: 8,
  overwrite: 3,
  fillsync: 1,
  reopen: 1,
  readrandom: 1,
  readmissing: 1,
  seekrandom: 2,
  deleteseq: 2,
  seekdeleted: 1,
}
/** The share that a workload gets even if slow calls have used up the time. The host kills an engine that is far too late. */
const MIN_SHARE = 0.02
const sizeWeights: Readonly<Record<BenchSize, number>> = { small: 1, large: 2 }

/** Ends a benchmark, because the costs of a wrong engine mean nothing. */
class WrongAnswer extends Error {
  readonly finding: Finding

  constructor(operation: string, expected: OperationResult, actual: OperationResult) {
    super(operation)
    this.finding = { title: text('engines.wrongAnswer', { operation }), ...formatAnswers(expected, actual) }
  }
}

/**
 * Returns the task that runs all workloads at both sizes, and posts each measurement.
 * @param rows the rows of the large database
 */
export const benchTask =
  (rows: number): Task =>
  async (context) => {
    const weightOf = (size: BenchSize, workload: WorkloadName) => sizeWeights[size] * weights[workload]
    const plan = benchSizes.flatMap((size) => workloadNames.map((workload) => weightOf(size, workload)))
    let step = 0
    for (const size of benchSizes) {
      const capacity = rowsOfSize(rows, size)
      const database = new BenchDatabase(context, capacity)
      for (const workload of workloadNames) {
        const doing = text('bench.doing', { workload, rows: capacity.toLocaleString('en') })
        context.progress(step, plan.length)
        context.doing(() => doing)
        const remainingWeight = plan.slice(step).reduce((sum, weight) => sum + weight)
        const shareMs = (context.remainingMs() * weightOf(size, workload)) / remainingWeight
        const limitMs = Math.max(shareMs, MIN_SHARE * (context.limitMs ?? 0))
        step += 1
        try {
          const measured = await database.run(workload, limitMs)
          if (measured !== undefined) context.post({ kind: 'measured', measurement: { workload, size, ...measured } })
        } catch (thrown) {
          if (!(thrown instanceof WrongAnswer) && !isEngineError(thrown)) throw thrown
          const finding = thrown instanceof WrongAnswer ? thrown.finding : { title: describeEngineError(thrown) }
          context.report({ ...finding, details: [text('bench.during', { doing })] })
          return { checks: 0 }
        }
      }
      await database.close()
    }
    return { checks: 0 }
  }

type Measured = Omit<Measurement, 'workload' | 'size'>

/** A database of one size, on which the workloads run in their order. */
class BenchDatabase implements MeteredEngine {
  readonly context: TaskContext
  readonly meter: DiskMeter | ProcessMeter
  directory = ''
  executable: WatchedProcess | undefined
  readonly #capacity: number
  readonly #random = new SeededRandom(1)
  #rows: BenchRows
  /** The rows that the fill has written, in ascending order. */
  #filled: readonly number[] = []
  #deletedCount = 0
  #engine: RawEngine | undefined
  #limitMs = 0

  constructor(context: TaskContext, capacity: number) {
    this.context = context
    this.#capacity = capacity
    this.#rows = new BenchRows(capacity)
    this.meter = context.engine.usesDisk ? new DiskMeter(context.env.disk) : new ProcessMeter()
  }

  /** Runs a workload for about `limitMs` at most. Returns undefined if the engine lacks what it needs. @throws WrongAnswer */
  async run(workload: WorkloadName, limitMs: number): Promise<Measured | undefined> {
    const { engine } = this.context
    const filled = this.#filled
    this.#limitMs = limitMs
    if (workload.startsWith('seek') && !hasStep(engine, 'scans')) return undefined
    switch (workload) {
      case 'fillseq': {
        const measured = await this.#fill([...Array(this.#capacity).keys()])
        for (let index = 0; index < CHECKED_ROWS && this.context.remainingMs() > 0; index += 1)
          await this.#prepareGet(spreadOver(this.#filled, index))()
        return measured
      }
      case 'fillrandom':
        return this.#fill(shuffled([...Array(this.#capacity).keys()], this.#random))
      case 'overwrite':
        return this.#change(filled.length, ROW_BYTES, (batch) => this.#put(batch, this.#random.pick(filled)))
      case 'fillsync':
        return hasStep(engine, 'durable') ? this.#writeSynced() : undefined
      case 'reopen':
        return engine.supports.persistent ? this.#timeOpenings() : undefined
      case 'readrandom':
        return this.#read(ROWS_PER_READ, () => this.#prepareGet(this.#random.pick(filled)))
      case 'readmissing':
        return this.#read(ROWS_PER_READ, () => this.#prepareGet(this.#random.pick(filled), true))
      case 'seekrandom':
        return this.#read(ROWS_PER_READ, (index) => this.#prepareScan(spreadOver(filled, index)))
      case 'deleteseq':
        return this.#change(Math.ceil(filled.length / 2), KEY_BYTES, (batch) => {
          batch.delete(this.#rows.delete(filled[this.#deletedCount++] ?? 0))
        })
      case 'seekdeleted': {
        const deleted = filled.slice(0, this.#deletedCount)
        return this.#read(ROWS_PER_DELETED_SCAN, (index) => this.#prepareScan(spreadOver(deleted, index)))
      }
    }
  }

  async close(): Promise<void> {
    await this.#engine?.close()
    this.#engine = undefined
  }

  /** Returns the open engine, and opens it first if it is closed. */
  async #open(): Promise<RawEngine> {
    const { meter, directory } = this
    this.#engine ??= await this.context.engine.open({
      directory,
      disk: meter instanceof DiskMeter ? meter.disk : undefined,
      onProcess: (executable) => {
        this.executable = executable
        if (meter instanceof ProcessMeter) meter.executable = executable
      },
    })
    return this.#engine
  }

  /** Closes and opens the engine, and returns the time of the opening in ms. */
  async #reopen(): Promise<number> {
    const { stopwatch } = this.context
    await this.close()
    this.context.heartbeat?.()
    const startedMs = stopwatch.monotonicMs()
    await this.#open()
    const openMs = stopwatch.monotonicMs() - startedMs
    await settle(this.context, await this.meter.start())
    return openMs
  }

  async #timeOpenings(): Promise<Measured> {
    const { stopwatch } = this.context
    const deadlineMs = stopwatch.monotonicMs() + this.#limitMs
    const openMs = await this.#reopen()
    const timesMs = [openMs]
    while (timesMs.length < MIN_TIMED_CALLS && stopwatch.monotonicMs() < deadlineMs) timesMs.push(await this.#reopen())
    return { rows: this.#filled.length, done: 1, planned: 1, metrics: { openMs }, usualMs: usualRangeOf(timesMs) }
  }

  #measure(calls: Calls): Promise<MeasuredCalls> {
    return measureCalls(this, calls, this.context.stopwatch.monotonicMs() + this.#limitMs)
  }

  #put(batch: RawWriteBatch, row: number): RawWriteBatch {
    const { key, value } = this.#rows.put(row)
    return batch.put(key, value)
  }

  /** Writes the rows into a new database. */
  async #fill(order: readonly number[]): Promise<Measured> {
    await this.close()
    this.directory = await this.context.directory()
    this.#rows = new BenchRows(this.#capacity)
    const measured = await this.#write(order.length, ROW_BYTES, (batch, index) => this.#put(batch, order[index] ?? 0))
    this.#filled = this.#rows.existing()
    return { ...measured, rows: this.#filled.length }
  }

  /** Writes batches without a sync, and flushes at the end, so that no engine keeps a part of the cost in its memory. */
  async #write(planned: number, rowBytes: number, add: (batch: RawWriteBatch, index: number) => void) {
    const engine = await this.#open()
    const { done, written, metrics, usualMs } = await this.#measure({
      planned,
      rowsPerCall: Math.min(BATCH_ROWS, engine.supports.limits.maxBatchOperations ?? Infinity),
      prepare(from, to) {
        const batch = new RawWriteBatch()
        for (let index = from; index < to; index += 1) add(batch, index)
        return () => engine.write(batch)
      },
      finish: () => engine.flush(),
    })
    const liveBytes = this.#rows.existing().length * ROW_BYTES
    const space = this.context.engine.supports.persistent &&
      liveBytes > 0 && {
        spaceAmplification: ratio(await directoryBytes(this.context.env.disk, this.directory), liveBytes),
      }
    const writeAmplification = ratio(written, done * rowBytes)
    return { rows: this.#filled.length, done, planned, usualMs, metrics: { writeAmplification, ...space, ...metrics } }
  }

  /** Changes existing rows. If time runs out, the final flush of the whole database would count for too few of them. */
  async #change(planned: number, rowBytes: number, add: (batch: RawWriteBatch) => void): Promise<Measured> {
    const measured = await this.#write(planned, rowBytes, add)
    if (measured.done === planned) return measured
    return { ...measured, metrics: { ...measured.metrics, writeAmplification: null } }
  }

  /** Overwrites single rows, each durably. */
  async #writeSynced(): Promise<Measured> {
    const { meter } = this
    const engine = await this.#open()
    const nextBatch = () => this.#put(new RawWriteBatch(), this.#random.pick(this.#filled))
    const syncsBefore = meter instanceof DiskMeter ? meter.syncs : 0
    const { done, planned, written, metrics } = await this.#measure({
      planned: SYNCED_WRITES,
      rowsPerCall: 1,
      prepare() {
        const batch = nextBatch()
        if (engine.supports.syncWrites) return () => engine.write(batch, { sync: true })
        return () => engine.write(batch).then(() => engine.sync())
      },
    })
    let syncsPerWrite: number | null
    if (meter instanceof DiskMeter) syncsPerWrite = (meter.syncs - syncsBefore) / done
    else {
      await this.close()
      const batches = Array.from({ length: Math.min(done, TRACED_WRITES) }, nextBatch)
      syncsPerWrite = await this.#traceSyncs(batches)
      // The later reads expect these rows, even if they could not be written under strace.
      if (syncsPerWrite === null) for (const batch of batches) await (await this.#open()).write(batch)
    }
    const writeAmplification = ratio(written, done * ROW_BYTES)
    return { rows: this.#filled.length, done, planned, metrics: { writeAmplification, syncsPerWrite, ...metrics } }
  }

  /** Returns the syncs for each synced write of an engine that does not use `disk`, or null after a note that says why not. */
  async #traceSyncs(batches: readonly RawWriteBatch[]): Promise<number | null> {
    const { context } = this
    const traced = (await straceProblem()) ? undefined : await traceSyncedWrites(context, this.directory, batches)
    if (traced === undefined || 'error' in traced) {
      context.note(traced ? text('bench.syncsFailed', { reason: traced.error }) : text('bench.syncsNeedStrace'))
      return null
    }
    context.post({ kind: 'mapped', ...traced.isMapped })
    return traced.syncsPerWrite
  }

  /** Reads one row at a time, after an opening that has emptied the engine's caches. */
  async #read(rowsPerRead: number, prepare: Calls['prepare']): Promise<Measured> {
    if (this.context.engine.supports.persistent) await this.#reopen()
    const rows = this.#filled.length
    const calls = { planned: Math.ceil(rows / rowsPerRead), rowsPerCall: 1, prepare }
    const { done, planned, read, metrics, usualMs } = await this.#measure(calls)
    return { rows, done, planned, usualMs, metrics: { readAmplification: ratio(read, done * ROW_BYTES), ...metrics } }
  }

  #prepareGet(row: number, isMissing = false): () => Promise<void> {
    const key = isMissing ? missingKeyOf(row) : keyOf(row)
    const expected = [isMissing ? undefined : this.#rows.pairOf(row).value]
    return async () => {
      const actual = [await (await this.#open()).get(key)]
      if (!isSameAnswer(expected, actual)) throw new WrongAnswer(`get ${quoted(key)}`, expected, actual)
    }
  }

  /** Prepares a scan of the first row at or after this one. */
  #prepareScan(row: number): () => Promise<void> {
    const start = keyOf(row)
    const firstLive = this.#filled[this.#deletedCount]
    const expected = firstLive === undefined ? [] : [this.#rows.pairOf(Math.max(row, firstLive))]
    return async () => {
      const actual: KeyValue[] = []
      for await (const pair of (await this.#open()).iterate({ range: { start }, limit: 1 })) actual.push(pair)
      if (!isSameAnswer(expected, actual)) throw new WrongAnswer(`scan from ${quoted(start)} limit 1`, expected, actual)
    }
  }
}

const quoted = (key: Uint8Array): string => `'${new TextDecoder().decode(key)}'`

/** Returns the row of the `index`th read. Steps of the golden ratio spread even a few reads evenly over the rows. */
const spreadOver = (rows: readonly number[], index: number): number =>
  rows[Math.floor(rows.length * ((0.5 + index * 0.618_033_988_75) % 1))] ?? 0

/** Divides bytes, to two decimals. That hides the few bytes with which a runtime wakes its threads. */
const ratio = (bytes: number | null, userBytes: number): number | null =>
  bytes === null ? null : Math.round((100 * bytes) / userBytes) / 100
