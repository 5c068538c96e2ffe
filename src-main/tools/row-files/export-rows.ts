import { noBytes } from '#base/bytes/bytes'
import { missingRegionError } from '#database/client/client-core'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterSnapshot, type SnapshotState } from '#database/client/cluster-snapshot'
import { rangeContains } from '#database/model/key-range'
import { isUnreadable } from '#database/model/rows/cells'
import { checkRead, type ReadCheck, type ReadCheckOptions } from '../inspection/comparison/check-read'
import { scanPairs } from '../inspection/keys/scan-pairs'
import { expectDefinition, rangesOfTables, type Catalogue, type CatalogueTable } from '../inspection/tables/catalogue'
import type { ExtraColumn } from './common/extra-columns'
import type { RowFileFormat } from './common/file-table'
import { hasHeaderLine, missingExtraColumns, createRowWriter } from './common/write-rows'
import { canRowsExpire, fileTableOf, rowOfPair } from './row-files'

const PART_CHARACTERS = 1024 * 1024
/** The maximum number of pairs skipped in one part of an export, so that no request runs without bound. */
const MAX_SKIPPED_PAIRS = 100_000
/** The number of pairs in each read. */
const PAGE_SIZE = 1_000

/** The place at which an export continues, and the snapshot of its first part. */
export interface ExportPosition extends SnapshotState {
  readonly key: Uint8Array
}

export interface ExportOptions extends ReadCheckOptions {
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
 * @throws the errors of `ClusterSnapshot` and {@link checkRead}
 */
export async function exportRows(
  client: ClusterClient,
  names: Catalogue,
  table: CatalogueTable,
  format: RowFileFormat,
  from: ExportPosition | undefined,
  extras: readonly ExtraColumn[] = [],
  { isExact, ...checkOptions }: ExportOptions = {},
): Promise<RowFilePart> {
  const fileTable = fileTableOf(table)
  const writer = createRowWriter(format, fileTable, extras, isExact)
  const canExpire = canRowsExpire(client, table)
  const part = { text: from === undefined ? writer.head : '', rows: 0, skipped: 0, damaged: 0, canExpire }
  const partitions = client.tables.keys(table).ranges(noBytes, undefined)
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
    return { ...part, check, next: key && { key, ...snapshot.state } }
  }
  for await (const pair of scanPairs(client, names, remainingRange, { snapshot, required, pageSize: PAGE_SIZE })) {
    if (part.text.length >= PART_CHARACTERS || part.skipped >= MAX_SKIPPED_PAIRS) return endPartBefore(pair.key)
    const cells = rowOfPair(table, pair)
    if (cells === undefined) {
      part.skipped += 1
      continue
    }
    const missingExtras = hasHeaderLine(format) ? missingExtraColumns(fileTable, cells, extras) : []
    if (missingExtras.length > 0) return { ...part, restartWith: [...extras, ...missingExtras], next: undefined }
    part.text += writer.row(cells)
    part.rows += 1
    if (cells.some(isUnreadable)) part.damaged += 1
  }
  return endPartBefore(partitions[partitionIndex + 1]?.start)
}
