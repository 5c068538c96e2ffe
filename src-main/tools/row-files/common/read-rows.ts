import { SandboxError } from '#base/errors/sandbox-error'
import { exactJsonText, valueCountError } from '#base/strings/exact-json'
import type { Cell } from '#database/model/rows/cells'
import type { RowFormat } from '#database/model/rows/row-columns'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { uniqueColumnNames, rowNumberColumn } from './column-names'
import { csvPages, valuesOf, headingsOf, isShortRecord, LineTally, recordError, type CsvRecord } from './csv-records'
import { needsDateOrder, withIsoDate } from './day-and-month'
import type { Dialect } from './dialect'
import { pairFormat, type FileTable } from './file-table'
import { errorInLine } from './file-text'
import { withDecimalPoint } from './infer-type'
import { jsonRecords } from './json-records'
import { LossyValueReporter } from './lossy-value-reporter'
import { cellsOfJson, listOfJson, findCellIndex } from './row-json'
import { truncateForQuote } from './truncate-for-quote'

/** A row of a file, or the reason why it is invalid. A short row lacks its last fields, whose cells are null. */
export type FileRow =
  | {
      readonly line: number
      readonly cells: readonly Cell[]
      readonly isShort?: boolean | undefined
      /** The column within whose value the file ends, so that the value may be cut off. */
      readonly openColumn?: number | undefined
      readonly error?: undefined
    }
  | {
      readonly line: number
      readonly cells?: undefined
      readonly isShort?: undefined
      readonly openColumn?: undefined
      readonly error: SandboxError
    }

export interface ReadRowsOptions {
  /** The number of the first row, if the table has a row number and the file has none. Default 1. */
  readonly firstId?: bigint | undefined
  /** Receives a note, once, for each kind of change to values that the user should know about. */
  readonly onNote?: (note: Text) => void
}

/**
 * Parses rows while the file is being read. Does not check their values: `encodeRow` does.
 *
 * @throws SandboxError INVALID_ARGUMENT if its first line does not fit the table, a row is too long, or a JSON array is
 *   incomplete; the errors of the file
 */
export function readRows(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  table: FileTable,
  { firstId = 1n, onNote }: ReadRowsOptions = {},
): AsyncGenerator<FileRow, void, undefined> {
  const lossReporter = onNote && new LossyValueReporter(onNote)
  const numberColumn = rowNumberColumn(table.rows)
  let rowCount = 0
  /** Fills in a missing row number. Invalid rows count too, so that correcting one does not renumber the others. */
  const finish = (row: FileRow): FileRow => {
    rowCount += 1
    if (row.cells === undefined) return row
    lossReporter?.checkRow(table.rows, row.cells)
    if (numberColumn < 0 || row.cells[numberColumn] !== null) return row
    return { ...row, cells: row.cells.with(numberColumn, firstId + BigInt(rowCount - 1)) }
  }
  return (dialect.format === 'csv' ? csvRows : jsonRows)(file, dialect, table, finish, onNote)
}

const fullNameOf = ({ schema, name }: FileTable): string => `${schema}.${name}`

async function* csvRows(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  table: FileTable,
  finish: (row: FileRow) => FileRow,
  onNote: ReadRowsOptions['onNote'],
) {
  const tableName = fullNameOf(table)
  let columnIndexes: readonly number[] | undefined
  const shortRows = new LineTally('shortRows')
  for await (const page of csvPages(file, dialect, onNote))
    for (const record of page) {
      const isHeader = columnIndexes === undefined && dialect.hasHeader
      columnIndexes ??= isHeader
        ? columnIndexesOfHeader(record, dialect, table, tableName)
        : defaultColumnIndexes(table)
      if (isHeader) continue
      if (record.error === undefined && record.fields.length < columnIndexes.length) shortRows.add(record.line)
      let row: FileRow
      try {
        row = rowOfRecord(record, dialect, columnIndexes, table)
      } catch (thrown) {
        if (!SandboxError.is(thrown, 'INVALID_ARGUMENT')) throw thrown
        row = { line: record.line, error: thrown }
      }
      yield finish(row)
    }
  shortRows.report(onNote)
}

const defaultColumnIndexes = ({ rows }: FileTable): readonly number[] =>
  [...rows.columns.keys()].filter((columnIndex) => columnIndex !== rowNumberColumn(rows))

/** Maps each field of a CSV header to the index of its column in the table. */
function columnIndexesOfHeader(
  header: CsvRecord,
  dialect: Dialect,
  { rows }: FileTable,
  table: string,
): readonly number[] {
  if (header.error !== undefined) throw errorInLine(header.line, header.error)
  const fields = headingsOf(header, dialect)
  const columnIndexes = uniqueColumnNames(fields).map((name, fieldIndex) => {
    const field = fields[fieldIndex]
    // A table that was created from this file has other names for empty and repeated headings.
    const indexByUniqueName = findCellIndex(rows, name)
    const columnIndex = indexByUniqueName >= 0 ? indexByUniqueName : findCellIndex(rows, field ?? '')
    if (columnIndex >= 0) return columnIndex
    const columns = rows.columns.map(({ name }) => name).join(', ')
    const message = text('tableErrors.noColumn', { table, column: truncateForQuote(field ?? '""') })
    throw invalidArgument(message, text('advice.nameColumns', { columns }))
  })
  const duplicateIndex = columnIndexes.find((columnIndex, index) => columnIndexes.indexOf(columnIndex) !== index)
  if (duplicateIndex !== undefined)
    throw invalidArgument(
      text('tableErrors.columnTwice', {
        column: rows.columns[duplicateIndex]?.name ?? fields[columnIndexes.indexOf(duplicateIndex)] ?? '',
      }),
    )
  // A table that was created from this file has numbered columns for the fields beyond the header.
  for (const name of uniqueColumnNames([...fields, ...rows.columns.map(() => null)]).slice(fields.length)) {
    const columnIndex = findCellIndex(rows, name)
    if (columnIndex < 0) break
    columnIndexes.push(columnIndex)
  }
  const missing = rows.columns.find(
    ({ nullable }, columnIndex) =>
      !nullable && !columnIndexes.includes(columnIndex) && columnIndex !== rowNumberColumn(rows),
  )
  if (missing !== undefined) throw invalidArgument(text('rowFiles.missingColumn', { column: missing.name, table }))
  return columnIndexes
}

function rowOfRecord(
  record: CsvRecord,
  dialect: Dialect,
  columnIndexes: readonly number[],
  { rows }: FileTable,
): FileRow {
  const { line } = record
  const error = recordError(record, columnIndexes.length)
  if (error !== undefined) return { line, error }
  const fields = valuesOf(record, dialect)
  const cells = rows.columns.map((): Cell => null)
  for (let index = 0; index < columnIndexes.length; index += 1) {
    const columnIndex = columnIndexes[index] as number
    const type = rows.types[columnIndex]
    const field = standardSpelling(fields[index] ?? null, type, dialect, index)
    const isList = field !== null && type?.isList === true
    const listError = isList ? valueCountError(field) : undefined
    if (listError !== undefined) return { line, error: listError }
    cells[columnIndex] =
      (isList ? listOfJson(field, rows.columns[columnIndex]?.name ?? '', type.kind) : undefined) ?? field
  }
  const lastColumn = columnIndexes.at(-1) ?? -1
  // A row that consists of its key has no values to lose. Only exports have extra columns, and they end with a line break.
  const needsLineBreak = rows.valueColumns.length > 0 && !rows.valueColumns.includes(lastColumn)
  if (isShortRecord(record, columnIndexes.length, dialect, needsLineBreak)) return { line, cells, isShort: true }
  // A closing quote proves nothing, because it may be the first of a doubled pair.
  return record.lineBreak === '' ? { line, cells, openColumn: lastColumn } : { line, cells }
}

/**
 * Rewrites a text as its column's type reads it. A blank one is NULL, unless the column can store it.
 * @param column the key of the column in `dialect.dayFirstByColumn`
 * @throws SandboxError INVALID_ARGUMENT for a date whose order of day and month is unknown
 */
function standardSpelling(
  field: string | null,
  type: RowFormat['types'][number],
  dialect: Dialect,
  column: number | string,
): string | null {
  if (field === null || type === undefined) return field
  const { kind, isList } = type
  if (!isList && (kind === 'text' || kind === 'bytes')) return field
  if (field.trim() === '') return null
  if (kind === 'date' || kind === 'timestamp') {
    const isDayFirst = dialect.isDayFirst ?? dialect.dayFirstByColumn.get(column)
    if (isDayFirst === undefined && needsDateOrder(field)) throw invalidArgument(text('rowFiles.dateOrder'))
    return withIsoDate(field, isDayFirst)
  }
  return kind === 'float' || kind === 'double' || kind === 'decimal' ? withDecimalPoint(field, dialect) : field
}

async function* jsonRows(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  table: FileTable,
  finish: (row: FileRow) => FileRow,
  onNote: ReadRowsOptions['onNote'],
) {
  const tableName = fullNameOf(table)
  const convert = jsonConverter(dialect, table, onNote)
  for await (const { line, source, error } of jsonRecords(file, dialect, onNote)) {
    let row: FileRow
    try {
      row = error === undefined ? { line, cells: cellsOfJson(table.rows, tableName, source, convert) } : { line, error }
    } catch (thrown) {
      row = { line, error: SandboxError.from(thrown) }
    }
    yield finish(row)
  }
}

/**
 * Creates a converter of JSON values that applies the dialect's null words. A text column stores any non-string value
 * as its JSON, because files mix types and nest objects.
 */
function jsonConverter(dialect: Dialect, { rows }: FileTable, onNote: ReadRowsOptions['onNote']) {
  const notedColumns = new Set<number>()
  return (value: unknown, column: number): unknown => {
    const type = rows.types[column]
    if (typeof value === 'string')
      return dialect.nullWords.includes(value)
        ? null
        : standardSpelling(value, type, dialect, rows.columns[column]?.name.toLowerCase() ?? '')
    if (value === null || rows === pairFormat || type?.kind !== 'text' || type.isList) return value
    // An export writes this for a value that it could not decode.
    if (typeof value === 'object' && 'problem' in value && 'hex' in value) return value
    if (!notedColumns.has(column)) onNote?.(text('rowFiles.storedAsJson', { column: rows.columns[column]?.name ?? '' }))
    notedColumns.add(column)
    return exactJsonText(value)
  }
}

const invalidArgument = (message: Text, advice?: Text) => new SandboxError('INVALID_ARGUMENT', message, { advice })
