import Papa, { type ParseResult } from 'papaparse'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { Dialect } from './dialect'
import { checkRowLength, fileLines } from './file-lines'
import { encodingError } from './file-text'
import { isComment } from './infer-shape'

/** A record of a CSV file (RFC 4180). */
export interface CsvRecord {
  /** The line on which the record begins, from 1. */
  readonly line: number
  /** The fields. As in PostgreSQL, an empty field without quotes is null, and `""` is the empty text. */
  readonly fields: ReadonlyArray<string | null>
  /** The positions of the fields that have quotes. */
  readonly quotedPositions: readonly number[]
  /** The reason why the record has no fields: its quotes do not match, or it has bytes that are not text. */
  readonly error?: SandboxError
  /** Whether the file ends in this record, without a line break. */
  readonly mayBeCutOff?: boolean
}

/**
 * Strips up to two trailing CRs. On Windows, Python's `csv` ends each line with CR CR LF, unless the file was opened
 * with `newline=''`.
 */
const stripCarriageReturns = (source: string) =>
  source.endsWith('\r') ? source.slice(0, source.endsWith('\r\r') ? -2 : -1) : source

const endsWithinQuotes = ({ errors }: ParseResult<string[]>): boolean => errors[0]?.code === 'MissingQuotes'

/**
 * Yields the records of a CSV file, without titles and comments. It parses one at a time, because after a stray quote
 * the parser would take the following rows for part of that field.
 * @param onNote receives a note about the lines that are skipped, and about a last line without a line break
 * @throws SandboxError INVALID_ARGUMENT if a record is too long
 */
export async function* csvRecords(
  file: AsyncIterable<Uint8Array>,
  dialect: Dialect,
  onNote?: (note: Text) => void,
): AsyncGenerator<CsvRecord, void, undefined> {
  // `Papa.parse` would remove a byte order mark from each text, and takes longer to start than to parse a line.
  const parser = new Papa.Parser({ delimiter: dialect.delimiter, newline: dialect.newline })
  const parse = (source: string) => parser.parse(stripCarriageReturns(source), 0, false) as ParseResult<string[]>
  let unfinished: { readonly line: number; source: string } | undefined
  const comments = new LineTally('comments')
  if (dialect.skippedLines > 0) onNote?.(text('rowFiles.skippedLines', { count: dialect.skippedLines }))
  for await (const { line, source, hasLineBreak } of fileLines(file, dialect, onNote)) {
    if (line <= dialect.skippedLines) continue
    // The first line of the table may begin with #.
    const mayBeComment = dialect.minFieldsAfterHash > 0 && line > dialect.skippedLines + 1 && source.startsWith('#')
    if (
      unfinished === undefined &&
      mayBeComment &&
      isComment(source.split(dialect.delimiter), dialect.minFieldsAfterHash)
    ) {
      comments.add(line)
      continue
    }
    // Splitting a line without quotes directly is many times faster than parsing it.
    const hasQuotes = dialect.hasQuotes && source.includes('"')
    if (unfinished === undefined && !hasQuotes) {
      yield withEnding(unquotedRecord(line, stripCarriageReturns(source), dialect), hasLineBreak)
      continue
    }
    if (unfinished === undefined) {
      const parseResult = parse(source)
      if (endsWithinQuotes(parseResult)) unfinished = { line, source }
      else yield withEnding(recordOf(line, source, parseResult, dialect), hasLineBreak)
      continue
    }
    unfinished.source += dialect.newline + source
    checkRowLength(unfinished.line, unfinished.source.length)
    // This line begins within quotes. Parsing the whole record for each of its lines would take quadratic time.
    if (!hasQuotes || endsWithinQuotes(parse(`"${source}`))) continue
    yield withEnding(recordOf(unfinished.line, unfinished.source, parse(unfinished.source), dialect), hasLineBreak)
    unfinished = undefined
  }
  if (unfinished !== undefined) yield recordOf(unfinished.line, unfinished.source, parse(unfinished.source), dialect)
  comments.report(onNote)
}

const withEnding = (record: CsvRecord, hasLineBreak: boolean): CsvRecord =>
  hasLineBreak ? record : { ...record, mayBeCutOff: true }

/** Counts the lines about which an import has made one assumption, to report them in a single note. */
export class LineTally {
  readonly #subject: 'comments' | 'shortRows'
  #count = 0
  #firstLine: number | undefined

  constructor(subject: 'comments' | 'shortRows') {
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

function unquotedRecord(line: number, source: string, dialect: Dialect): CsvRecord {
  const error = encodingError(source, dialect.encoding)
  if (error !== undefined) return { line, fields: [], quotedPositions: [], error }
  return {
    line,
    fields: source.split(dialect.delimiter).map((field) => (field === '' ? null : field)),
    quotedPositions: [],
  }
}

function recordOf(line: number, source: string, { data, errors }: ParseResult<string[]>, dialect: Dialect): CsvRecord {
  const error =
    errors.length > 0
      ? new SandboxError('INVALID_ARGUMENT', wrongQuotesText(line, source.split(dialect.newline).length))
      : encodingError(source, dialect.encoding)
  if (error !== undefined) return { line, fields: [], quotedPositions: [], error }
  const quotedPositions: number[] = []
  // The parser does not say which fields had quotes, but their lengths show where each one begins.
  let start = 0
  const fields = (data[0] ?? ['']).map((field, position) => {
    const isQuoted = source[start] === '"'
    if (isQuoted) quotedPositions.push(position)
    const length = isQuoted ? field.replaceAll('"', '""').length + 2 : field.length
    start = source.indexOf(dialect.delimiter, start + length) + 1
    return field === '' && !isQuoted ? null : field
  })
  return { line, fields, quotedPositions }
}

function wrongQuotesText(first: number, lineCount: number): Text {
  const last = first + lineCount - 1
  return last === first ? text('tableErrors.wrongQuotes') : text('tableErrors.wrongQuotesInLines', { first, last })
}

/** Whether the record is an empty line, with which many programs end a file. */
export const isEmptyRecord = ({ fields }: CsvRecord): boolean => fields.length === 1 && fields[0] === null

/** Returns the fields of a row, with null for each word that means NULL and has no quotes. */
export const fieldsWithNulls = ({ fields, quotedPositions }: CsvRecord, { nullWords }: Dialect): CsvRecord['fields'] =>
  nullWords.length === 0
    ? fields
    : fields.map((field, at) =>
        field !== null && nullWords.includes(field) && !quotedPositions.includes(at) ? null : field,
      )

/**
 * Returns whether a record may lack its end. A NULL at the very end of a file may be a field that was cut off, and a key there
 * may have become that of another row.
 * @param endsWithKey whether the last expected field belongs to the row's key
 */
export function isShortRecord(record: CsvRecord, expected: number, dialect: Dialect, endsWithKey: boolean): boolean {
  if (record.error !== undefined) return false
  if (record.fields.length < expected) return true
  if (record.mayBeCutOff !== true) return false
  return (
    fieldsWithNulls(record, dialect).at(-1) === null || (endsWithKey && !record.quotedPositions.includes(expected - 1))
  )
}

/** Returns the error INVALID_ARGUMENT if a record is unreadable or has more fields than there are columns. */
export function recordError({ fields, error }: CsvRecord, expected: number): SandboxError | undefined {
  if (error !== undefined || fields.length <= expected) return error
  return new SandboxError('INVALID_ARGUMENT', text('tableErrors.valueCount', { count: fields.length, expected }))
}
