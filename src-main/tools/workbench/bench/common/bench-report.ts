import type { TextValue } from '#locales/text'

/** The workloads in their order, named as in RocksDB's `db_bench`. `seekdeleted` is `seekrandom` after `deleteseq`. */
export const workloadNames = [
  'fillseq',
  'fillrandom',
  'overwrite',
  'fillsync',
  'reopen',
  'readrandom',
  'readmissing',
  'seekrandom',
  'deleteseq',
  'seekdeleted',
] as const
export type WorkloadName = (typeof workloadNames)[number]

/** The two sizes of the database. The large one has {@link SIZE_FACTOR} times as many rows. */
export const benchSizes = ['small', 'large'] as const
export type BenchSize = (typeof benchSizes)[number]
export const SIZE_FACTOR = 10

/**
 * The metrics of a workload; see docs/use/test-an-engine.md#measure-what-it-costs. `openMs` is the time of `reopen`, with
 * the start of an executable's process. `protocolShare` is an executable's requests times the round trip of an empty one,
 * as a share of the rate's time.
 */
export const metricNames = [
  'writeAmplification',
  'readAmplification',
  'spaceAmplification',
  'syncsPerWrite',
  'rowsPerSecond',
  'medianMs',
  'p99Ms',
  'openMs',
  'protocolShare',
] as const
export type MetricName = (typeof metricNames)[number]

/** The costs of one workload at one size. */
export interface Measurement {
  readonly workload: WorkloadName
  readonly size: BenchSize
  /** The rows in the database: after a fill, and before any other workload. */
  readonly rows: number
  /** The rows that were written or requested. They are fewer than `planned` if the time ran out. */
  readonly done: number
  readonly planned: number
  /** The metrics that apply to the workload and the engine. A metric that could not be counted is null. */
  readonly metrics: Readonly<Partial<Record<MetricName, number | null>>>
  /** The times in ms between which most calls took, without the fastest and the slowest tenth. Few calls give none. */
  readonly usualMs?: readonly [low: number, high: number] | undefined
}

/** The measurements of one engine. */
export interface BenchRun {
  readonly name: string
  /** The wall time at which the run began. */
  readonly atMs: number
  readonly measurements: readonly Measurement[]
}

/** A cost that grows with the database. */
export interface Growth {
  readonly workload: WorkloadName
  readonly metric: MetricName
  /** The cost in the large database divided by the cost in the small one, or null if that was 0. */
  readonly factor: number | null
  readonly sentence: TextValue
}

/** A wrong answer, an error or a crash. */
export interface BenchFailure {
  readonly title: TextValue
  readonly expected?: TextValue | undefined
  readonly actual?: TextValue | undefined
  readonly details?: readonly TextValue[] | undefined
}

/** The costs of an engine, beside those of RocksDB and of the engine's previous run. */
export interface BenchReport {
  /** The planned rows of the large database. */
  readonly rows: number
  readonly engine: BenchRun
  /** It is undefined if the engine is RocksDB or has failed, and if RocksDB does not load. */
  readonly rocksdb: BenchRun | undefined
  readonly previous: BenchRun | undefined
  readonly growth: readonly Growth[]
  /** Sentences about what was not measured, and why. */
  readonly notes: readonly TextValue[]
  /** The failure that has ended the engine's run. */
  readonly failure: BenchFailure | undefined
}

/** Returns the measurement of a workload, or undefined if it did not run. */
export const measurementOf = (
  run: BenchRun | undefined,
  workload: WorkloadName,
  size: BenchSize,
): Measurement | undefined => run?.measurements.find((each) => each.workload === workload && each.size === size)

/** Returns the planned rows of a database, given those of the large one. */
export const rowsOfSize = (rows: number, size: BenchSize): number =>
  size === 'large' ? rows : Math.round(rows / SIZE_FACTOR)
