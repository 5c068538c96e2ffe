import type { Cell } from '../../../../database/model/rows/cells'
import { SandboxError } from '../../../../base/errors/sandbox-error'
import type { Text } from '../../../../words/text'
import { text } from '../../../../words/tools/text'
import type { CsvRecord } from './csv-records'
import { csvRecords, isEmptyRecord } from './csv-records'
import { fileLines } from './file-lines'
import type { FileTable, RowFileFormat } from './file-table'
import { cellsOfJson, columnNamed, listOfJson, shortWords } from './row-json'

/** A row of a file, or the reason why it is invalid. */
export type FileRow =
  | { readonly line: number; readonly cells: readonly Cell[]; readonly error?: undefined }
  | { readonly line: number; readonly cells?: undefined; readonly error: SandboxError }

/**
 * Parses rows while the file is being read. Does not check their values: `encodeRow` does.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file is not UTF-8 or its first line does not name columns of the table;
 *   the errors of the file
 */
export function readRows(
  file: AsyncIterable<Uint8Array>,
  format: Exclude<RowFileFormat, 'sql'>,
  table: FileTable,
): AsyncGenerator<FileRow, void, undefined> {
  const name = `${table.schema}.${table.name}`
  return format === 'csv' ? csvRows(file, table, name) : jsonRows(file, table, name)
}

async function* csvRows(file: AsyncIterable<Uint8Array>, table: FileTable, name: string) {
  let places: readonly number[] | undefined
  for await (const record of csvRecords(file)) {
    if (places === undefined) places = placesOf(record, table, name)
    else if (!isEmptyRecord(record) || places.length === 1) yield rowOfRecord(record, places, table)
  }
}

/** The column of each field. */
function placesOf({ fields, wrongQuotes }: CsvRecord, { rows }: FileTable, table: string): readonly number[] {
  if (wrongQuotes !== undefined) throw refused(wrongQuotes, text('advice.fixFirstLine'))
  const places = fields.map((field) => {
    const place = columnNamed(rows.columns, field ?? '')
    if (place >= 0) return place
    const columns = rows.columns.map(({ name }) => name).join(', ')
    const wrong = text('tableErrors.noColumn', { table, column: shortWords(field ?? '""') })
    throw refused(wrong, text('advice.nameColumns', { columns }))
  })
  const twice = places.find((place, index) => places.indexOf(place) !== index)
  if (twice === undefined) return places
  throw refused(text('tableErrors.columnTwice', { column: rows.columns[twice]?.name ?? '' }))
}

function rowOfRecord(
  { line, fields, wrongQuotes }: CsvRecord,
  places: readonly number[],
  { rows }: FileTable,
): FileRow {
  if (wrongQuotes !== undefined) return { line, error: refused(wrongQuotes) }
  if (fields.length !== places.length) {
    const counts = { count: fields.length, expected: places.length }
    return { line, error: refused(text('tableErrors.valueCount', counts)) }
  }
  const cells = rows.columns.map((): Cell => null)
  for (const [index, place] of places.entries()) {
    const field = fields[index] ?? null
    const type = rows.types[place]
    const isList = field !== null && type?.isList === true
    cells[place] = (isList ? listOfJson(field, rows.columns[place]?.name ?? '', type.kind) : undefined) ?? field
  }
  return { line, cells }
}

async function* jsonRows(file: AsyncIterable<Uint8Array>, table: FileTable, name: string) {
  for await (const { line, words } of fileLines(file)) {
    if (words.trim() === '') continue
    let row: FileRow
    try {
      row = { line, cells: cellsOfJson(table.rows, name, words) }
    } catch (thrown) {
      row = { line, error: SandboxError.from(thrown) }
    }
    yield row
  }
}

const refused = (words: Text, advice?: Text) => new SandboxError('INVALID_ARGUMENT', words, { advice })
