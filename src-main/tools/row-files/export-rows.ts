import { noBytes } from '#base/bytes/bytes'
import { missingRegionError } from '#database/client/client-core'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterSnapshot, type SnapshotState } from '#database/client/cluster-snapshot'
import { rangeContains } from '#database/model/key-range'
import { checkRead, type ReadCheck, type ReadCheckOptions } from '../inspection/comparison/check-read'
import { parseConditions } from '../inspection/filter/common/conditions'
import { TableFilter } from '../inspection/filter/table-filter'
import { scanPages, type PairScanOptions } from '../inspection/keys/scan-pairs'
import { expectDefinition, rangesOfTables, type Catalogue, type CatalogueTable } from '../inspection/tables/catalogue'
import type { ExtraColumn } from './common/extra-columns'
import type { RowFileFormat } from './common/file-table'
import { canRowsExpire } from './row-files'
import { TableText } from './table-text'

/** The size of the pairs after which a part ends, so that no request runs without bound. */
const PART_BYTES = 1024 * 1024

/** The place at which an export continues, and the snapshot of its first part. */
export interface ExportPosition extends SnapshotState {
  readonly key: Uint8Array
}

export interface ExportOptions extends ReadCheckOptions {
  /** The conditions that the rows must meet. By default, all rows are exported. */
  readonly where?: string | undefined
  /** The pace of the scan. By default, it reads ahead. */
  readonly pace?: PairScanOptions['pace']
  /** Whether CSV has the texts unchanged, and not marked for spreadsheets. */
  readonly isExact?: boolean | undefined
}

/** One chunk of a table's export file. */
export interface RowFilePart {
  readonly text: string
  /** The number of rows in this part of the file. */
  readonly rows: number
  /** The number of pairs that were skipped because they are not rows. */
  readonly skipped: number
  /** The number of rows with values that cannot be decoded, which are written as bytes. */
  readonly damaged: number
  /** The number of rows that were left out, because a condition is about a value that cannot be decoded. */
  readonly undecided: number
  /** Whether rows of the table can have a time to live. */
  readonly canExpire: boolean
  /** The `extras` with which the export must restart, because a row needs a column that the header lacks. */
  readonly restartWith?: readonly ExtraColumn[]
  /** The comparison of DingoDB's replicas, which only the last part has. */
  readonly check?: ReadCheck | undefined
  /** The start of the next part, or undefined at the end of the table. */
  readonly next: ExportPosition | undefined
}

/**
 * Exports about 1 MiB of a table's rows, or the rest of a partition.
 * @param from the `next` of the previous part, or undefined for the beginning of the file
 * @throws the errors of `TableFilter`, `ClusterSnapshot` and {@link checkRead}
 */
export async function exportRows(
  client: ClusterClient,
  names: Catalogue,
  table: CatalogueTable,
  format: RowFileFormat,
  from: ExportPosition | undefined,
  extras: readonly ExtraColumn[] = [],
  { isExact, where, pace = 'ahead', ...checkOptions }: ExportOptions = {},
): Promise<RowFilePart> {
  const file = new TableText(table, { format, extras, isExact })
  const filter = where === undefined ? undefined : new TableFilter(table, parseConditions(where))
  const partitions = filter?.ranges(client) ?? client.tables.keys(table).ranges(noBytes, undefined)
  const part = () => ({
    text: (from === undefined ? file.head : '') + file.text.takeAll(),
    rows: file.rows,
    skipped: file.skipped,
    damaged: file.damaged,
    undecided: filter?.undecidedRows ?? 0,
    canExpire: canRowsExpire(client, table),
  })
  if (partitions.length === 0) return { ...part(), next: undefined }
  const partitionIndex = from === undefined ? 0 : partitions.findIndex((range) => rangeContains(range, from.key))
  const partition = partitions[partitionIndex]
  if (partition === undefined) throw missingRegionError(from?.key ?? noBytes)
  const remainingRange = { start: from?.key ?? partition.start, end: partition.end }
  const required = rangesOfTables([table])
  const snapshot = client.open(ClusterSnapshot, 'copy', { ...from, ranges: partitions, required })
  expectDefinition(client, table)
  const endPartBefore = async (key: Uint8Array | undefined) => {
    await snapshot.verify()
    const check =
      key === undefined ? await checkRead(client, snapshot, partitions, { ...checkOptions, names }) : undefined
    return { ...part(), check, next: key && { key, ...snapshot.state } }
  }
  let bytes = 0
  let nextKey: Uint8Array | undefined
  for await (const page of scanPages(client, names, remainingRange, { snapshot, required, pace })) {
    const excess = page.findIndex(({ key, value }) => {
      const isExcess = bytes >= PART_BYTES
      bytes += key.length + value.length
      return isExcess
    })
    const pairs = excess < 0 ? page : page.slice(0, excess)
    const restartWith = file.add(filter?.select(pairs) ?? pairs)
    if (restartWith !== undefined) return { ...part(), restartWith, next: undefined }
    nextKey = page[excess]?.key
    if (nextKey !== undefined) break
  }
  return endPartBefore(nextKey ?? partitions[partitionIndex + 1]?.start)
}
