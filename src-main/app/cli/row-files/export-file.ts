import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import type { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { KeyRange } from '#database/model/key-range'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'
import { readTableRegions, sizeOfRegions } from '#tools/inspection/tables/tables'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { printResult, type CommandContext } from '../command'
import { checkCommandRead, readCheckJson, reportReadCheck } from '../rows/read-check'
import { ExportTarget } from './export-target'
import type { ExportOptions } from './file-options'
import { showProgressBar } from './progress-bar'

/** The rows of a table as text. */
export interface ExportSource {
  readonly tableId: number
  readonly name: string
  /** The key ranges that `read` covers. */
  readonly ranges: readonly KeyRange[]
  /** The snapshot that `read` uses and verifies. */
  readonly snapshot: ClusterSnapshot
  /** Whether `read` may restart its target. */
  readonly mayRestart: boolean
  /** Returns the number of rows that were written so far, and the number that were read to find them. */
  counts(): { readonly rows: number; readonly done: number }
  /** Writes all rows. */
  read(target: ExportTarget): Promise<void>
}

/** The delay before the first estimate of the row count. Long exports repeat it, because the stores' counts lag. */
const FIRST_ESTIMATE_DELAY_MS = 500
const ESTIMATE_INTERVAL_MS = 5_000

/** Returns the file of `--output`, or undefined for standard output. */
export const exportPath = (options: ExportOptions): string | undefined =>
  options.output === '-' ? undefined : options.output

/** Writes rows to the file of `--output` or to standard output, shows the progress, and returns the exit status. */
export async function exportFile(
  reader: OperatedCluster,
  source: ExportSource,
  options: ExportOptions,
  context: CommandContext,
): Promise<number> {
  const path = exportPath(options)
  const target = await ExportTarget.open(context, path, source.mayRestart)
  let total: number | undefined
  const updateEstimate = () => {
    timer = context.clock.setTimer(ESTIMATE_INTERVAL_MS, updateEstimate)
    readReportedRowCount(reader, source.tableId).then(
      (count) => (total = count),
      // Only the progress bar needs the estimate. If the cluster has failed, the export reports that.
      () => undefined,
    )
  }
  let timer = context.clock.setTimer(FIRST_ESTIMATE_DELAY_MS, updateEstimate)
  const removeBar = showProgressBar(context, options, () => ({ ...source.counts(), total }))
  let check: ReadCheck | undefined
  const { signal } = context
  try {
    await source.read(target)
    await target.flush()
    check = await checkCommandRead(reader, source.snapshot, source.ranges, options, signal)
    await target.finish()
  } catch (thrown) {
    const partialPath = await target.abandon()
    if (partialPath !== undefined) context.output.note(`The rows so far are in ${partialPath}.`)
    throw thrown
  } finally {
    timer.cancel()
    removeBar()
  }
  if (path === undefined) return reportReadCheck(check, context.output)
  const { rows: rowCount } = source.counts()
  const json = { table: source.name, rows: rowCount, file: path, ...readCheckJson(check) }
  await printResult(context, options, json, () => `Saved ${pluralize(rowCount, 'row')} to ${printableLine(path)}.`)
  return reportReadCheck(check, context.output)
}

/** Returns the number of rows that the stores have last reported, or undefined if they have not counted them. */
async function readReportedRowCount(reader: OperatedCluster, tableId: number): Promise<number | undefined> {
  const table = (await reader.catalogue()).table(tableId)
  return table && sizeOfRegions(await readTableRegions(reader.client, table)).keyCount
}
