import { memoize } from '#base/collections'
import { printableLine } from '#base/strings/visible-text'
import type { DefinedTable } from '#database/client/cluster-client'
import { codecForNewRows, PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import { cellText, type Cell } from '#database/model/rows/cells'
import { decodeRow, decodeRowKey } from '#database/model/rows/decode-row'
import { isVisibleColumn, isSortedAsText, type RowFormat } from '#database/model/rows/row-columns'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { fullName } from '#tools/operations/find-table'
import { cellJson } from '#tools/row-files/common/cell-json'
import type { Output } from '../command'
import { previewText } from '../rows/byte-arguments'

/** The cells of a row that users see, with the names of their columns. */
export type NamedCells = ReadonlyArray<readonly [column: string, cell: Cell]>

/** Returns a warning if the table's numeric keys are sorted as text, or undefined if they are sorted by value. */
export const textOrderNote = (table: DefinedTable, rowFormat: RowFormat | undefined): string | undefined =>
  isSortedAsText(rowFormat, codecForNewRows(table.definition))
    ? `DingoDB sorts the keys of ${fullName(table)} as text, so 10.00 comes before 5.00.`
    : undefined

/** Says why rows are not decoded if only the regions of their table are known. */
export function noteUnknownColumns(table: CatalogueTable | undefined, output: Pick<Output, 'note'>): void {
  if (table?.source !== 'regions') return
  output.note(
    `The columns of ${printableLine(table.name)} are unknown. A value is printed in hex unless all of it is text.`,
  )
}

/** Decodes a pair into its visible cells, or without `value` into its key columns. Returns undefined if it is not a row. */
export function decodeNamedCells(
  table: CatalogueTable,
  key: Uint8Array,
  value: Uint8Array | undefined,
): NamedCells | undefined {
  const { rows } = table
  if (rows === undefined) return undefined
  if (value === undefined) {
    const cells = decodeRowKey(rows, key.subarray(PARTITION_PREFIX_LENGTH))
    return cells && rows.keyColumns.map((index, place) => [rows.columns[index]?.name ?? '', cells[place] ?? null])
  }
  const cells = decodeRow(rows, key.subarray(PARTITION_PREFIX_LENGTH), value)?.cells
  return cells && visibleColumnsOf(rows).map(({ name, index }) => [name, cells[index] ?? null])
}

const visibleColumnsOf = memoize(
  ({ columns }: RowFormat) => columns.map((column, index) => ({ ...column, index })).filter(isVisibleColumn),
  new WeakMap(),
)

/** Formats a cell as a short text on one line. */
export const shortCell = (cell: Cell): string => previewText(cellText(cell))

export const rowJson = (row: NamedCells) => Object.fromEntries(row.map(([name, cell]) => [name, cellJson(cell)]))
