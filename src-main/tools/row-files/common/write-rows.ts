import { csvHeader, csvParts } from '#base/strings/csv'
import { slicesOf } from '#base/strings/slices'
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
  /** Yields the same text in short parts, which takes less memory for long values. */
  parts(cells: readonly Cell[]): Iterable<string>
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
  return { ...writer, row: (cells) => [...writer.parts(cells)].join('') }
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
  return {
    head: csvHeader(
      [
        ...columns.map(({ name }) => (isExact ? name : markText(name))),
        ...extras.map((extra) => extraColumnName(table.rows, extra)),
      ],
      delimiter,
    ),
    parts: (cells) =>
      csvParts(
        [
          ...columns.map(({ index, kind }) => {
            const cell = withZone(cells[index] ?? null, kind, timeZone)
            if (cell === null || cell instanceof Uint8Array) return cell
            const field = isList(cell) ? JSON.stringify(cellJson(cell)) : cellText(cell)
            return isExact || (kind !== 'text' && isDecimal(field)) ? field : markText(field)
          }),
          ...extras.map((extra) => extraField(table, cells, extra)),
        ],
        delimiter,
      ),
  }
}

function jsonWriter(table: FileTable): Omit<RowWriter, 'row'> {
  const columns = columnsOf(table)
  return {
    head: '',
    *parts(cells) {
      yield '{'
      for (const [at, { name, index, kind }] of columns.entries()) {
        yield `${at === 0 ? '' : ','}${JSON.stringify(name)}:`
        yield* jsonParts(withZone(cells[index] ?? null, kind, table.rows.timeZone))
      }
      const expiry = extraField(table, cells, 'expires_at')
      yield expiry === null ? '}\n' : `,"${extraColumnName(table.rows, 'expires_at')}":"${expiry}"}\n`
    },
  }
}

/** Yields the text of {@link cellJson} in short parts. */
function* jsonParts(cell: Cell): Iterable<string> {
  if (typeof cell === 'string') {
    yield '"'
    for (const slice of slicesOf(cell)) yield JSON.stringify(slice).slice(1, -1)
    yield '"'
  } else if (cell instanceof Uint8Array) {
    const decodedText = decodeText(cell)
    yield '{"hex":"'
    yield* slicesOf(cell)
    yield decodedText === undefined ? '"' : '","text":'
    if (decodedText !== undefined) yield* jsonParts(decodedText)
    yield '}'
  } else yield JSON.stringify(cellJson(cell))
}

const isList = (cell: Cell): cell is Extract<RowValue, readonly unknown[]> => Array.isArray(cell)

/** Adds the offset to times, because the reader may be in another time zone. */
export function withZone(cell: Cell, kind: ValueKind | undefined, timeZone: TimeZone): Cell {
  if (kind !== 'timestamp') return cell
  if (isList(cell)) return cell.map((element) => withOffset(String(element), timeZone))
  return typeof cell === 'string' ? withOffset(cell, timeZone) : cell
}
