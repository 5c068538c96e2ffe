import { csvHeader, csvLineWriter } from '#base/strings/csv'
import { SlicedText } from '#base/strings/slices'
import { markText } from '#base/strings/spreadsheet-text'
import { decodeText } from '#base/strings/visible-text'
import { cellText, type Cell, type RowValue } from '#database/model/rows/cells'
import { withOffset } from '#database/model/rows/date-time'
import { isDecimal } from '#database/model/rows/decimals'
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
  /** Appends the same to a text, which takes less time for many rows, and less memory for long values. */
  add(text: SlicedText, cells: readonly Cell[]): void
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
  const isValueHex = cells[1] instanceof Uint8Array
  if (cells[0] instanceof Uint8Array) return isValueHex ? 'key value' : 'key'
  return isValueHex ? 'value' : null
}

/**
 * Creates a format's writer. `extras` are the {@link missingExtraColumns} of all rows.
 * @param isExact whether CSV has the texts unchanged, and not marked for spreadsheets
 */
export function createRowWriter(
  format: RowFileFormat,
  table: FileTable,
  extras: readonly ExtraColumn[] = [],
  isExact = false,
): RowWriter {
  const orderedExtras = extraColumns.filter((extra) => extras.includes(extra))
  const writer =
    format === 'json' ? jsonWriter(table) : csvWriter(table, orderedExtras, format === 'tsv' ? '\t' : ',', isExact)
  const row = (cells: readonly Cell[]) => {
    const text = new SlicedText()
    writer.add(text, cells)
    return text.takeAll()
  }
  return { ...writer, row }
}

interface WrittenColumn extends RowColumn {
  /** The column's position among all columns of the table, including those that are not written. */
  readonly index: number
  readonly kind: ValueKind | undefined
}

const columnsOf = ({ rows: { columns, types } }: FileTable): readonly WrittenColumn[] =>
  columns.map((column, index) => ({ ...column, index, kind: types[index]?.kind })).filter(isVisibleColumn)

function csvWriter(
  table: FileTable,
  extras: readonly ExtraColumn[],
  delimiter: string,
  isExact: boolean,
): Omit<RowWriter, 'row'> {
  const columns = columnsOf(table)
  const { timeZone } = table.rows
  const addLine = csvLineWriter(delimiter, columns.length + extras.length)
  const fieldOf = (given: Cell, kind: ValueKind | undefined) => {
    const cell = withZone(given, kind, timeZone)
    if (cell === null || cell instanceof Uint8Array) return cell
    // Whole numbers need neither a mark nor quotes.
    if (typeof cell === 'bigint' || (typeof cell === 'number' && kind === 'int')) return cell
    const field = isList(cell) ? JSON.stringify(cellJson(cell)) : cellText(cell)
    const markedField = isExact ? field : markText(field)
    return markedField !== field && kind !== 'text' && isDecimal(field) ? field : markedField
  }
  return {
    head: csvHeader(
      [
        ...columns.map(({ name }) => (isExact ? name : markText(name))),
        ...extras.map((extra) => extraColumnName(table.rows, extra)),
      ],
      delimiter,
    ),
    add(text, cells) {
      const fields = columns.map(({ index, kind }) => fieldOf(cells[index] ?? null, kind))
      for (const extra of extras) fields.push(extraField(table, cells, extra))
      addLine(text, fields)
    },
  }
}

function jsonWriter(table: FileTable): Omit<RowWriter, 'row'> {
  const members = columnsOf(table).map(({ name, index, kind }, at) => ({
    start: `${at === 0 ? '' : ','}${JSON.stringify(name)}:`,
    index,
    kind,
  }))
  const expiryName = extraColumnName(table.rows, 'expires_at')
  return {
    head: '',
    add(text, cells) {
      text.add('{')
      for (const { start, index, kind } of members) {
        text.add(start)
        addJson(text, withZone(cells[index] ?? null, kind, table.rows.timeZone))
      }
      const expiry = extraField(table, cells, 'expires_at')
      text.add(expiry === null ? '}\n' : `,"${expiryName}":"${expiry}"}\n`)
    },
  }
}

const escapeForJson = (slice: string): string => JSON.stringify(slice).slice(1, -1)

/** Appends the text of {@link cellJson}. */
function addJson(text: SlicedText, cell: Cell): void {
  if (typeof cell === 'string') {
    text.add('"')
    text.addValue(cell, escapeForJson)
    text.add('"')
  } else if (cell instanceof Uint8Array) {
    const decodedText = decodeText(cell)
    text.add('{"hex":"')
    text.addValue(cell)
    text.add(decodedText === undefined ? '"' : '","text":')
    if (decodedText !== undefined) addJson(text, decodedText)
    text.add('}')
  } else text.add(JSON.stringify(cellJson(cell)))
}

const isList = (cell: Cell): cell is Extract<RowValue, readonly unknown[]> => Array.isArray(cell)

/** Adds the offset to times, because the reader may be in another time zone. */
export function withZone(cell: Cell, kind: ValueKind | undefined, timeZone: TimeZone): Cell {
  if (kind !== 'timestamp') return cell
  if (isList(cell)) return cell.map((element) => withOffset(String(element), timeZone))
  return typeof cell === 'string' ? withOffset(cell, timeZone) : cell
}
