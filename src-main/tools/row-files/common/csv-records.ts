import { SandboxError } from '#base/errors/sandbox-error'
import { mayHoldRows } from '#base/strings/csv'
import { unmarkText } from '#base/strings/spreadsheet-text'
import { printableLine } from '#base/strings/visible-text'
import { isWellFormed } from '#base/strings/well-formed-text'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { ambiguityError, isComment, usedWidth } from './ambiguity'
import { createCsvScanner, type ScannedRecord } from './csv-scanner'
import { DateOrderInference } from './day-and-month'
import type { Dialect } from './dialect'
import { decodeChunks, encodingError } from './file-text'
import { truncateForQuote } from './truncate-for-quote'

/** A record of a CSV file. */
export interface CsvRecord extends ScannedRecord {
  /** The reason why the record has no fields: its quotes do not match, or it has bytes that are not text. */
  readonly error?: SandboxError
}

/** Works like {@link csvPages}, but yields single records, which takes an `await` for each. */
export async function* csvRecords(...args: Parameters<typeof csvPages>): AsyncGenerator<CsvRecord, void, undefined> {
  for await (const page of csvPages(...args)) yield* page
}

/**
 * Yields the records of a CSV file, without titles and blank lines, in a page for each chunk of the file. A page is
 * parsed while it is read, so read it to its end before the next one.
 * @param onNote receives a note about the lines that are skipped, and about a last line without a line break
 * @throws SandboxError INVALID_ARGUMENT if a record is too long, or can be read in two ways that the dialect leaves open
 */
export async function* csvPages(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  onNote?: (note: Text) => void,
): AsyncGenerator<Iterable<CsvRecord>, void, undefined> {
  const scan = createCsvScanner(dialect)
  const markedRows = new LineTally('markedRows')
  let first: ScannedRecord | undefined
  /** Whether the file has had bytes that are not text. Until then, no field needs to be checked for them. */
  let hasInvalidBytes = false
  function* recordsOf(chunk: string | undefined) {
    hasInvalidBytes ||= !isWellFormed(chunk ?? '')
    for (const record of scan(chunk)) {
      if (isBlank(record, first)) continue
      if (record.hasStrayLineBreak) throw strayLineBreakError(record, dialect)
      if (record.lineBreak === '') onNote?.(text('rowFiles.noLineBreak', { line: record.lastLine }))
      let error = record.hasWrongQuotes ? wrongQuotesError(record) : undefined
      if (hasInvalidBytes) error ??= encodingError(record.fields, dialect.encoding)
      if (error === undefined) expectOneReading(record, first ?? record, dialect)
      if (!dialect.isExact && record.fields.some((field) => field !== null && unmarkText(field) !== field))
        markedRows.add(record.line)
      first ??= record
      yield error === undefined ? record : { ...record, fields: [], error }
    }
  }
  if (dialect.skippedLines > 0) onNote?.(text('rowFiles.skippedLines', { count: dialect.skippedLines }))
  for await (const chunk of decodeChunks(file, dialect.encoding)) yield recordsOf(chunk)
  yield recordsOf(undefined)
  markedRows.report(onNote)
}

/** Whether a record has only delimiters and spaces. `""` is a value, unless the file has several headings, all in quotes. */
const isBlank = ({ fields, quotedPositions, hasWrongQuotes }: ScannedRecord, first: ScannedRecord | undefined) =>
  usedWidth(fields) === 0 &&
  !hasWrongQuotes &&
  (quotedPositions.length === 0 ||
    (!fields.some(Boolean) && first?.fields.length !== 1 && first?.quotedPositions.length === first?.fields.length))

const isAllQuoted = ({ fields, quotedPositions }: ScannedRecord) =>
  fields.every((field, at) => field === null || quotedPositions.includes(at))

/** Checks that a record is no comment, and that its quotes have not joined rows. `first` shows the form of a row. */
function expectOneReading(record: ScannedRecord, first: ScannedRecord, dialect: Dialect): void {
  const { line, lastLine, fields, quotedPositions } = record
  const { delimiter, newline } = dialect
  if (dialect.skipsComments === undefined && record !== first && fields[0]?.startsWith('#') === true) {
    const isText = fields.length === 1 ? quotedPositions.length === 0 : isComment(record) && usedWidth(fields) > 1
    if (isText && first.fields.length > 1) throw ambiguityError('comments', delimiter, record)
  }
  if (lastLine === line || dialect.hasQuotes !== undefined) return
  // A program that quotes every field leaves no stray quotes. Our exports, which have CR LF, do so only in such rows.
  const mayBeExport = fields.length > 1 && first.lineBreak === '\r\n' && record.lineBreak === '\r\n'
  if (isAllQuoted(record) && (mayBeExport || (record !== first && isAllQuoted(first)))) return
  // Spreadsheets end rows with CR LF, and lines within a cell with LF. Rows that were added later may have LF, too.
  const lineBreak = record.lineBreak === newline ? newline : first.lineBreak || newline
  const form = { ...dialect, lineBreak, width: first.fields.length }
  if (fields.length <= form.width && !fields.some((field) => field !== null && mayHoldRows(field, form))) return
  const source = fields.map((field, at) => (quotedPositions.includes(at) ? `"${field ?? ''}"` : field)).join(delimiter)
  const opening = { line, fields: [source.slice(0, source.indexOf(newline)).trimEnd()] }
  const closing = { line: lastLine, fields: [source.slice(source.lastIndexOf(newline) + 1)] }
  throw ambiguityError('quotes', delimiter, opening, closing)
}

/**
 * Reads a whole CSV file, so that an import writes no row of a file that raises a question further down.
 * @returns the dialect, with the order of day and month that each column shows
 * @throws SandboxError the errors of {@link csvPages}
 */
export async function completeDialect(file: AsyncIterable<Uint8Array>, dialect: Dialect): Promise<Dialect> {
  if (dialect.format !== 'csv') return dialect
  const dateOrders: DateOrderInference[] = []
  for await (const page of csvPages(file, dialect))
    for (const { fields } of page)
      fields.forEach((field, at) => (dateOrders[at] ??= new DateOrderInference()).add(field ?? ''))
  return { ...dialect, dayFirstByColumn: new Map(dateOrders.map(({ isDayFirst }, at) => [at, isDayFirst])) }
}

/** Counts the lines about which an import has made one assumption, to report them in a single note. */
export class LineTally {
  readonly #subject: 'markedRows' | 'shortRows'
  #count = 0
  #firstLine: number | undefined

  constructor(subject: 'markedRows' | 'shortRows') {
    this.#subject = subject
  }

  add(line: number): void {
    this.#count += 1
    this.#firstLine ??= line
  }

  report(onNote: ((note: Text) => void) | undefined): void {
    if (this.#firstLine !== undefined)
      onNote?.(text(`rowFiles.${this.#subject}`, { count: this.#count, line: this.#firstLine }))
  }
}

function strayLineBreakError({ line, fields }: ScannedRecord, { delimiter }: Dialect): SandboxError {
  const words = printableLine(truncateForQuote(fields.join(delimiter)))
  return new SandboxError('INVALID_ARGUMENT', text('rowFiles.strayLineBreak', { line, words }), { details: { line } })
}

const wrongQuotesError = ({ line: first, lastLine: last }: ScannedRecord) =>
  new SandboxError(
    'INVALID_ARGUMENT',
    last === first ? text('tableErrors.wrongQuotes') : text('tableErrors.wrongQuotesInLines', { first, last }),
  )

/** Returns the names in a header, without the empty ones at its end. Spaces around a name count only within quotes. */
export const headingsOf = ({ fields, quotedPositions }: CsvRecord, dialect: Dialect): CsvRecord['fields'] =>
  fields
    .slice(0, usedWidth(fields))
    .map((field, at) => unmarked(quotedPositions.includes(at) ? field : field?.trim() || null, dialect))

const unmarked = (field: string | null, { isExact }: Dialect) => (field === null || isExact ? field : unmarkText(field))

/** Returns the values of a row: null for each word that means NULL and has no quotes, and texts without their marks. */
export const valuesOf = ({ fields, quotedPositions }: CsvRecord, dialect: Dialect): CsvRecord['fields'] =>
  fields.map((field, at) =>
    field !== null && dialect.nullWords.includes(field) && !quotedPositions.includes(at)
      ? null
      : unmarked(field, dialect),
  )

/**
 * Returns whether a record may lack its end. A NULL at the very end of a file may be a field that was cut off, and a key there
 * may have become that of another row.
 * @param needsLineBreak whether no last value is trusted without its line break, as when it is part of the key
 */
export function isShortRecord(record: CsvRecord, expected: number, dialect: Dialect, needsLineBreak: boolean): boolean {
  if (record.error !== undefined) return false
  if (record.fields.length < expected) return true
  if (record.lineBreak !== '') return false
  return valuesOf(record, dialect).at(-1) === null || (needsLineBreak && !record.quotedPositions.includes(expected - 1))
}

/** Returns the error INVALID_ARGUMENT if a record is unreadable or has more values than there are columns. */
export function recordError({ fields, error }: CsvRecord, expected: number): SandboxError | undefined {
  if (error !== undefined || usedWidth(fields) <= expected) return error
  return new SandboxError('INVALID_ARGUMENT', text('tableErrors.valueCount', { count: fields.length, expected }))
}
