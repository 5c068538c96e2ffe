import type { ParseResult } from 'papaparse'
import Papa from 'papaparse'
import type { Text } from '../../../../words/text'
import { text } from '../../../../words/tools/text'
import { checkRowLength, fileLines } from './file-lines'

/** A record of a CSV file (RFC 4180). */
export interface CsvRecord {
  /** The line on which the record begins, from 1. */
  readonly line: number
  /** Null for an empty field without quotes. As in PostgreSQL, `""` is the empty text. */
  readonly fields: ReadonlyArray<string | null>
  /** The positions of the fields that have quotes. */
  readonly quoted: readonly number[]
  /** What to report if the file ends within quotes, or something follows a closing quote. Such a record has no fields. */
  readonly wrongQuotes?: Text
}

/** `Papa.parse` would remove a byte order mark from each text, and takes longer to start than to parse a line. */
const parser = new Papa.Parser({ delimiter: ',', newline: '\n' })

const withoutReturn = (words: string) => (words.endsWith('\r') ? words.slice(0, -1) : words)

const parse = (words: string) => parser.parse(withoutReturn(words), 0, false) as ParseResult<string[]>

const endsWithinQuotes = ({ errors }: ParseResult<string[]>): boolean => errors[0]?.code === 'MissingQuotes'

/**
 * Reads the records of a file. The parser gets one at a time, because after a wrong quote it would take the following rows for a
 * part of that field.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file is not UTF-8, or a record is too long
 */
export async function* csvRecords(file: AsyncIterable<Uint8Array>): AsyncGenerator<CsvRecord, void, undefined> {
  let open: { readonly line: number; words: string } | undefined
  for await (const { line, words } of fileLines(file)) {
    // The parser would take many times longer for a line without quotes.
    const hasQuotes = words.includes('"')
    if (open === undefined && !hasQuotes) {
      const fields = withoutReturn(words)
        .split(',')
        .map((field) => (field === '' ? null : field))
      yield { line, fields, quoted: [] }
      continue
    }
    if (open === undefined) {
      const parsed = parse(words)
      if (endsWithinQuotes(parsed)) open = { line, words }
      else yield recordOf(line, words, parsed)
      continue
    }
    open.words += `\n${words}`
    checkRowLength(open.line, open.words.length)
    // This line begins within quotes. Parsing the whole record for each of its lines would take quadratic time.
    if (!hasQuotes || endsWithinQuotes(parse(`"${words}`))) continue
    yield recordOf(open.line, open.words, parse(open.words))
    open = undefined
  }
  if (open !== undefined) yield recordOf(open.line, open.words, parse(open.words))
}

function recordOf(line: number, words: string, { data, errors }: ParseResult<string[]>): CsvRecord {
  if (errors.length > 0) return { line, fields: [], quoted: [], wrongQuotes: wrongQuotesText(line, words) }
  const quoted: number[] = []
  // The parser does not say which fields had quotes, but their lengths show where each one begins.
  let start = 0
  const fields = (data[0] ?? ['']).map((field, position) => {
    const isQuoted = words[start] === '"'
    if (isQuoted) quoted.push(position)
    const length = isQuoted ? field.replaceAll('"', '""').length + 2 : field.length
    start = words.indexOf(',', start + length) + 1
    return field === '' && !isQuoted ? null : field
  })
  return { line, fields, quoted }
}

function wrongQuotesText(first: number, words: string): Text {
  const last = first + words.split('\n').length - 1
  return last === first ? text('tableErrors.wrongQuotes') : text('tableErrors.wrongQuotesInLines', { first, last })
}

/** Whether the record is an empty line, with which many programs end a file. */
export const isEmptyRecord = ({ fields }: CsvRecord): boolean => fields.length === 1 && fields[0] === null
