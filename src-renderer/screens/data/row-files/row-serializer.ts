import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import type { Cell } from '#database/model/rows/cells'
import { rowFormatOf } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import { isFullyLoaded, rawKey } from '#renderer/parts/tables/row-store'
import { useApiClient } from '#renderer/services/connection/api-client'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { RowTable } from '#tools/inspection/keys/row-view'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import { withExpiry } from '#tools/row-files/common/extra-columns'
import {
  cellsOfPair,
  pairFormat,
  rowFileExtensions,
  type FileTable,
  type RowFileFormat,
} from '#tools/row-files/common/file-table'
import { missingExtraColumns, createRowWriter } from '#tools/row-files/common/write-rows'
import { safeFileName } from '../file-name'

/** Describes a table for the writers of row files. `table` is undefined for a key-value table. */
export const fileTableOfNode = ({ schema, name }: TableNode, table: RowTable | undefined): FileTable => ({
  schema,
  name,
  rows: table === undefined ? pairFormat : rowFormatOf(table.columns, new TimeZone(table.timeZone)),
})

/** Returns the file name for an export of the table with this name. */
export const rowFileName = (name: string, format: RowFileFormat): string =>
  safeFileName(name, rowFileExtensions[format])

/** The MIME type of each file format. */
export const rowFileMimeTypes: Readonly<Record<RowFileFormat, string>> = {
  csv: 'text/csv',
  tsv: 'text/tab-separated-values',
  json: 'application/x-ndjson',
}

/** Returns a function that formats listed rows as the text of a file. It first loads long values that the list has truncated. */
export function useRowSerializer() {
  const client = useApiClient()

  /** Returns the full cells of a row, or undefined if it has been deleted or is not a row of the table. */
  async function cellsOf(pair: PairView, table: FileTable): Promise<readonly Cell[] | undefined> {
    const key = pair.key.bytes
    const { value, row } = isFullyLoaded(pair) ? pair : await client.keyspace.value.query({ key: rawKey(key) })
    if (table.rows !== pairFormat) return row?.cells
    return value && cellsOfPair({ key: key.subarray(USER_KEY_OFFSET), value })
  }

  return async (pairs: readonly PairView[], format: RowFileFormat, table: FileTable): Promise<string> => {
    const rows: Array<readonly Cell[]> = []
    for (const pair of pairs) {
      const cells = await cellsOf(pair, table)
      if (cells !== undefined) rows.push(withExpiry(cells, pair.expiresAtMs))
    }
    const writer = createRowWriter(
      format,
      table,
      rows.flatMap((cells) => missingExtraColumns(table, cells, [])),
    )
    return writer.head + rows.map((cells) => writer.row(cells)).join('')
  }
}
