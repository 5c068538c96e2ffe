import { csvLine } from '#base/strings/csv'
import { cellText, type Cell, type RowValue } from '#database/model/rows/cells'
import { withOffset } from '#database/model/rows/date-time'
import { isVisibleColumn, type RowColumn, type ValueKind } from '#database/model/rows/row-columns'
import type { TimeZone } from '#database/model/rows/time-zone'
import { cellJson } from './cell-json'
import { extraColumns, extraColumnName, extraColumnIndex, type ExtraColumn } from './extra-columns'
import { pairFormat, type FileTable, type RowFileFormat } from './file-table'

/** Converts rows to text. Columns that cannot be decoded are written as bytes. */
export interface RowWriter {
  /** The text before the first row. */
  readonly head: string
  /** Formats a row from its cells, as `decodeRow` returns them, followed by the expiry. */
  row(cells: readonly Cell[]): string
}

/** Returns whether the first line of a format names all columns, so that the extra ones must be known before the first row. */
export const hasHeaderLine = (format: RowFileFormat): boolean => format !== 'json'

/** Returns the extra columns that a row needs in a format with headings, and that are not among `known`. */
export const missingExtraColumns = (
  table: FileTable,
  cells: readonly Cell[],
  known: readonly ExtraColumn[],
): ExtraColumn[] => extraColumns.filter((extra) => !known.includes(extra) && extraField(table, cells, extra) !== null)

function extraField({ rows }: FileTable, cells: readonly Cell[], extra: ExtraColumn): string | null {
  if (extra === 'expires_at') return (cells[extraColumnIndex(rows, extra)] as string | undefined) ?? null
  if (rows !== pairFormat) return null
  return ['key', 'value'].filter((_, index) => cells[index] instanceof Uint8Array).join(' ') || null
}

/** Creates a format's writer. `extras` are the {@link missingExtraColumns} of all rows. */
export function createRowWriter(
  format: RowFileFormat,
  table: FileTable,
  extras: readonly ExtraColumn[] = [],
): RowWriter {
  if (format === 'json') return jsonWriter(table)
  const orderedExtras = extraColumns.filter((extra) => extras.includes(extra))
  return csvWriter(table, orderedExtras, format === 'tsv' ? '\t' : ',')
}

interface WrittenColumn extends RowColumn {
  /** The column's position among all columns of the table, including those that are not written. */
  readonly index: number
  readonly kind: ValueKind | undefined
}

const columnsOf = ({ rows: { columns, types } }: FileTable): readonly WrittenColumn[] =>
  columns.map((column, index) => ({ ...column, index, kind: types[index]?.kind })).filter(isVisibleColumn)

function csvWriter(table: FileTable, extras: readonly ExtraColumn[], delimiter: string): RowWriter {
  const columns = columnsOf(table)
  const { timeZone } = table.rows
  return {
    head: csvLine(
      [...columns.map(({ name }) => name), ...extras.map((extra) => extraColumnName(table.rows, extra))],
      delimiter,
    ),
    row: (cells) =>
      csvLine(
        [
          ...columns.map(({ index, kind }) => {
            const cell = withZone(cells[index] ?? null, kind, timeZone)
            if (cell === null) return null
            return isList(cell) ? JSON.stringify(cellJson(cell)) : cellText(cell)
          }),
          ...extras.map((extra) => extraField(table, cells, extra)),
        ],
        delimiter,
      ),
  }
}

function jsonWriter(table: FileTable): RowWriter {
  const columns = columnsOf(table)
  const { timeZone } = table.rows
  const valueOf = (cell: Cell, kind: ValueKind | undefined) => cellJson(withZone(cell, kind, timeZone))
  return {
    head: '',
    row: (cells) => {
      const row = columns.map(({ name, index, kind }) => [name, valueOf(cells[index] ?? null, kind)] as const)
      const expiry = extraField(table, cells, 'expires_at')
      if (expiry !== null) row.push([extraColumnName(table.rows, 'expires_at'), expiry])
      return `${JSON.stringify(Object.fromEntries(row))}\n`
    },
  }
}

const isList = (cell: Cell): cell is Extract<RowValue, readonly unknown[]> => Array.isArray(cell)

/** Adds the offset to times, because the file may be read in another time zone. */
function withZone(cell: Cell, kind: ValueKind | undefined, timeZone: TimeZone): Cell {
  if (kind !== 'timestamp') return cell
  if (isList(cell)) return cell.map((element) => withOffset(String(element), timeZone))
  return typeof cell === 'string' ? withOffset(cell, timeZone) : cell
}
