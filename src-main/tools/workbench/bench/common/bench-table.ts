import { formatCount, formatMeasurement } from '#base/strings/number-format'
import {
  benchSizes,
  measurementOf,
  metricNames,
  rowsOfSize,
  workloadNames,
  type BenchReport,
  type BenchRun,
  type Measurement,
  type MetricName,
  type WorkloadName,
} from './bench-report'

/** One metric of one workload in one run. */
export interface BenchCell {
  /** It is null if it is unknown, and undefined if the workload did not run or lacks this metric. */
  readonly value: number | null | undefined
  /** Whether the workload ran out of time. */
  readonly isPartial: boolean
  /** The rows that the database had. */
  readonly rows: number | undefined
  /** Whether they were fewer than planned, because its fill ran out of time. It cannot be compared with other runs then. */
  readonly hasFewerRows: boolean
  /** Whether an earlier `overwrite` or `deleteseq` ran out of time, which leaves the database with other files. */
  readonly followsPartialChange: boolean
}

/** The table of one metric. Each row has, for each of `runs`, the cells of the small and the large database. */
export interface BenchTable {
  readonly metric: MetricName
  readonly rows: ReadonlyArray<{
    readonly workload: WorkloadName
    readonly cells: ReadonlyArray<readonly BenchCell[]>
  }>
}

/** Returns the runs that a report has, in the order in which they are shown. */
export const shownRuns = (report: BenchReport): ReadonlyArray<'engine' | 'previous' | 'rocksdb'> =>
  (['engine', 'previous', 'rocksdb'] as const).filter((run) => report[run] !== undefined)

/** Returns the overwrites and deletions of a run that ran out of time. */
export const partialChangesOf = (run: BenchRun | undefined): readonly Measurement[] =>
  (run?.measurements ?? []).filter(
    ({ workload, done, planned }) => (workload === 'overwrite' || workload === 'deleteseq') && done < planned,
  )

/** Arranges a report for the terminal and the screen. The median is left out, because the rate says much the same. */
export function benchTables(report: BenchReport): readonly BenchTable[] {
  const rowOf = (metric: MetricName, workload: WorkloadName) => ({
    workload,
    cells: shownRuns(report).map((run) =>
      benchSizes.map((size): BenchCell => {
        const { metrics, rows, done = 0, planned = 0 } = measurementOf(report[run], workload, size) ?? {}
        const hasFewerRows = rows !== undefined && rows < rowsOfSize(report.rows, size)
        const followsPartialChange = partialChangesOf(report[run]).some(
          (change) => change.size === size && workloadNames.indexOf(change.workload) < workloadNames.indexOf(workload),
        )
        return { value: metrics?.[metric], isPartial: done < planned, rows, hasFewerRows, followsPartialChange }
      }),
    ),
  })
  return metricNames
    .filter((metric) => metric !== 'medianMs')
    .map((metric) => ({
      metric,
      rows: workloadNames
        .map((workload) => rowOf(metric, workload))
        .filter(({ cells }) => cells.flat().some(({ value }) => value !== undefined)),
    }))
    .filter(({ rows }) => rows.length > 0)
}

/** Formats a cell without its unit. A star marks a workload that ran out of time, and a dagger a database that lacks some writes. */
export function formatCell(metric: MetricName, cell: BenchCell, locale: string, unknown: string): string {
  const { value, isPartial, hasFewerRows, followsPartialChange } = cell
  if (value === undefined) return '–'
  if (value === null) return unknown
  const number = metric === 'protocolShare' ? formatCount(100 * value, locale) : formatMeasurement(value, locale)
  return `${number}${isPartial ? '*' : ''}${hasFewerRows || followsPartialChange ? '†' : ''}`
}
