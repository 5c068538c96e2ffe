import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { decodeText } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { isUnreadable } from '#database/model/rows/cells'
import { foldersOf } from '#tools/inspection/cluster-source'
import type { RegionFailure } from '#tools/inspection/regions/leader-circuit-breaker'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { shortName } from '#tools/operations/find-table'
import type { ExtraColumn } from '#tools/row-files/common/extra-columns'
import type { RowFileFormat } from '#tools/row-files/common/file-table'
import { hasHeaderLine, missingExtraColumns, createRowWriter } from '#tools/row-files/common/write-rows'
import { canRowsExpire, fileTableOf, rowOfPair } from '#tools/row-files/row-files'
import { incompleteResultError } from '../rows/pairs-by-region'
import type { ExportSource } from './export-file'

/** Reads all pairs of a table, and returns the regions that it could not read. */
export type TableScan = (
  onPair: (pair: ExpiringPair) => Promise<void>,
  keysOnly: boolean,
) => Promise<readonly RegionFailure[]>

/** Prepares the export of a table. After the export, `losses` returns a sentence for each thing that the file lacks. */
export async function createTableSource(
  client: ClusterClient,
  table: CatalogueTable,
  { format, isExact }: { readonly format: RowFileFormat; readonly isExact: boolean },
  scan: TableScan,
  signal: AbortSignal,
): Promise<Omit<ExportSource, 'ranges' | 'snapshot'> & { losses(): Iterable<string> }> {
  const fileTable = fileTableOf(table)
  const canExpire = canRowsExpire(client, table)
  const readsExpiry = canExpire && (foldersOf(client) !== undefined || (await client.inspection.isSandbox({ signal })))
  const hasColumns = table.rows !== undefined
  const counts = { skipped: 0, damaged: 0 }
  return {
    tableId: table.tableId,
    name: shortName(table),
    async read(addRow, addHead) {
      const extras =
        hasHeaderLine(format) && (readsExpiry || !hasColumns) ? await findExtraColumns(scan, hasColumns) : []
      const writer = createRowWriter(format, fileTable, extras, isExact)
      addHead(writer.head)
      let hasChanged = false
      const failures = await scan(async (pair) => {
        const cells = rowOfPair(table, pair)
        if (cells === undefined) counts.skipped += 1
        else if (hasHeaderLine(format) && missingExtraColumns(fileTable, cells, extras).length > 0) hasChanged = true
        else {
          if (cells.some(isUnreadable)) counts.damaged += 1
          await addRow(writer.parts(cells))
        }
      }, false)
      if (failures.length > 0) throw incompleteResultError(failures)
      if (hasChanged) throw missingExtraColumnsError()
    },
    *losses() {
      const { skipped, damaged } = counts
      // The user must know, because a text column would accept these bytes as text when the file is imported.
      if (damaged > 0) yield `Wrote the bytes of values that cannot be decoded in ${pluralize(damaged, 'row')}.`
      if (skipped > 0) yield `Skipped ${pluralize(skipped, 'pair')} without a valid row key.`
      if (canExpire && !readsExpiry)
        yield "DingoDB's scans do not return the time to live of rows. If they have one, their copies will not expire."
    },
  }
}

/** Scans the table for the extra columns that its export needs. This comes first, because a pipe cannot take back the header. */
async function findExtraColumns(scan: TableScan, hasColumns: boolean): Promise<readonly ExtraColumn[]> {
  const extras = new Set<ExtraColumn>()
  const isBinary = (bytes: Uint8Array) => decodeText(bytes) === undefined
  // Unreadable regions are ignored in this scan, because the export's own scan reports them.
  await scan(({ key, value, expiresAtMs }) => {
    if (expiresAtMs !== undefined) extras.add('expires_at')
    if (!hasColumns && !extras.has('hex') && [key.subarray(USER_KEY_OFFSET), value].some(isBinary)) extras.add('hex')
    return Promise.resolve()
  }, hasColumns)
  return [...extras]
}

const missingExtraColumnsError = () =>
  new SandboxError(
    'CLIENT_INCOMPLETE_READ',
    'Expiring or binary rows were added during the export, and the file has no column to mark them. Export again, or use --format json.',
  )
