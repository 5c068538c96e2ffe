import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { foldersOf } from '#tools/inspection/cluster-source'
import type { TableFilter } from '#tools/inspection/filter/table-filter'
import type { RegionFailure } from '#tools/inspection/regions/leader-circuit-breaker'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { shortName } from '#tools/operations/find-table'
import type { ExtraColumn } from '#tools/row-files/common/extra-columns'
import { hasHeaderLine } from '#tools/row-files/common/write-rows'
import { canRowsExpire } from '#tools/row-files/row-files'
import { TableText, type ExportForm } from '#tools/row-files/table-text'
import { incompleteResultError } from '../rows/pairs-by-region'
import type { ExportSource } from './export-file'

/** A scan of the rows to export. It can be repeated. */
export interface TableScan {
  readonly filter: TableFilter | undefined
  /** Reads pages until `onPage` returns false, and returns the regions that it could not read. */
  read(onPage: (page: readonly ExpiringPair[]) => Promise<boolean>): Promise<readonly RegionFailure[]>
}

/**
 * Prepares the export of a table. The header of CSV has no extra column at first, and the export restarts at the first
 * row that needs one. Afterwards, `losses` returns a sentence for each thing that the file lacks.
 */
export async function createTableSource(
  client: ClusterClient,
  table: CatalogueTable,
  form: ExportForm,
  { filter, read }: TableScan,
  signal: AbortSignal,
): Promise<Omit<ExportSource, 'ranges' | 'snapshot'> & { losses(): Iterable<string> }> {
  const canExpire = canRowsExpire(client, table)
  const readsExpiry = canExpire && (foldersOf(client) !== undefined || (await client.inspection.isSandbox({ signal })))
  let file = new TableText(table, form)
  return {
    tableId: table.tableId,
    name: shortName(table),
    mayRestart: hasHeaderLine(form.format) && (readsExpiry || table.rows === undefined),
    counts: () => ({ rows: file.rows, done: filter?.rowsRead ?? file.rows }),
    async read(target) {
      for (;;) {
        let extras: readonly ExtraColumn[] | undefined
        await target.write([file.head])
        const failures = await read(async (page) => {
          extras = file.add(page)
          if (extras === undefined) await target.write(file.text.take())
          return extras === undefined
        })
        if (extras === undefined && failures.length > 0) throw incompleteResultError(failures)
        if (extras === undefined) return
        await target.restart()
        filter?.reset()
        file = new TableText(table, { ...form, extras })
      }
    },
    *losses() {
      const { skipped, damaged } = file
      // The user must know, because a text column would accept these bytes as text when the file is imported.
      if (damaged > 0) yield `Wrote the bytes of values that cannot be decoded in ${pluralize(damaged, 'row')}.`
      if (skipped > 0) yield `Skipped ${pluralize(skipped, 'pair')} without a valid row key.`
      if (canExpire && !readsExpiry)
        yield "DingoDB's scans do not return the time to live of rows. If they have one, their copies will not expire."
    },
  }
}
