import type { Dialect } from './dialect'
import { checkRowLength } from './file-lines'

/** The text of a record of a CSV file (RFC 4180), split into fields. */
export interface ScannedRecord {
  /** The line on which the record begins, from 1. */
  readonly line: number
  readonly lastLine: number
  /** The fields. As in PostgreSQL, an empty field without quotes is null, and `""` is the empty text. */
  readonly fields: ReadonlyArray<string | null>
  /** The positions of the fields that have quotes. */
  readonly quotedPositions: readonly number[]
  /** Whether a quote is never closed, or text follows a closing quote. */
  readonly hasWrongQuotes: boolean
  /** Whether it has CR or LF outside quotes, although the lines of the file end with the other one. */
  readonly hasStrayLineBreak: boolean
  /** The characters that end the record. It is empty if the file ends without a line break. */
  readonly lineBreak: string
}

type Syntax = Pick<Dialect, 'delimiter' | 'newline' | 'hasQuotes' | 'isSpaced' | 'skippedLines' | 'skipsComments'>

const UP_TO_CLOSING_QUOTE = /[^"]*(?:""[^"]*)*/y
/** The memory that a field takes besides its text, in characters. */
const FIELD_OVERHEAD = 16
const CARRIAGE_RETURN = 13

const emptyRecord = (line: number) => ({
  line,
  fields: [] as Array<string | null>,
  quotedPositions: [] as number[],
  hasWrongQuotes: false,
  hasStrayLineBreak: false,
})

/**
 * Creates a function that takes the text of a CSV file in chunks, and then undefined, and returns the records that
 * each call completes. Papa Parse does not say which fields had quotes, and parses a long record again for each chunk.
 */
export function createCsvScanner({ delimiter, newline, hasQuotes, isSpaced, skippedLines, skipsComments }: Syntax) {
  let line = 1
  let record = emptyRecord(line)
  let length = 0
  let state: 'betweenLines' | 'skipping' | 'outsideQuotes' | 'inQuotes' = 'betweenLines'
  /** The text within the quotes of the current field, and the text after them or without them. */
  let quoted: string | undefined
  let plain = ''
  /** Whether `plain` has a character that may be CR or LF. */
  let hasControls = false
  const delimiterCode = delimiter.charCodeAt(0)
  const newlineCode = newline.charCodeAt(0)

  /** Adds the text up to the next delimiter or line break to `plain`, and returns where it ends. */
  function readPlain(chunk: string, start: number): number {
    let end = start
    for (; end < chunk.length; end += 1) {
      const code = chunk.charCodeAt(end)
      if (code === delimiterCode || code === newlineCode) break
      if (code <= CARRIAGE_RETURN) hasControls = true
    }
    plain += chunk.slice(start, end)
    return end
  }

  function endField(): void {
    if (quoted !== undefined) record.quotedPositions.push(record.fields.length)
    if (quoted !== undefined && plain.trim() !== '') record.hasWrongQuotes = true
    record.hasStrayLineBreak ||= hasControls && /[\r\n]/.test(plain)
    record.fields.push(quoted ?? (plain || null))
    length += FIELD_OVERHEAD
    quoted = undefined
    plain = ''
    hasControls = false
  }

  function endRecord(end: string): ScannedRecord {
    // On Windows, Python's `csv` ends each line with CR CR LF, unless the file was opened with `newline=''`.
    const returns = !hasControls || !plain.endsWith('\r') ? '' : plain.endsWith('\r\r') ? '\r\r' : '\r'
    plain = plain.slice(0, plain.length - returns.length)
    endField()
    const hasWrongQuotes = record.hasWrongQuotes || state === 'inQuotes'
    const { fields, quotedPositions, hasStrayLineBreak } = record
    state = 'betweenLines'
    return {
      line: record.line,
      lastLine: line,
      fields,
      quotedPositions,
      hasWrongQuotes,
      hasStrayLineBreak,
      lineBreak: end && returns + end,
    }
  }

  return function* scan(chunk: string | undefined): Generator<ScannedRecord, void, undefined> {
    if (chunk === undefined) {
      if (state === 'inQuotes' && quoted?.endsWith(newline) === true) line -= 1
      if (state === 'inQuotes' || state === 'outsideQuotes') yield endRecord('')
      return
    }
    for (let at = 0; at < chunk.length; at++) {
      const start = at
      if (state === 'betweenLines') {
        state = line <= skippedLines || (skipsComments === true && chunk[at] === '#') ? 'skipping' : 'outsideQuotes'
        record = emptyRecord(line)
        length = 0
      }
      if (state === 'skipping') {
        if (chunk[at] !== newline) continue
        state = 'betweenLines'
        line += 1
      } else if (state === 'inQuotes') {
        UP_TO_CLOSING_QUOTE.lastIndex = at
        const part = UP_TO_CLOSING_QUOTE.exec(chunk)?.[0] ?? ''
        // The result of `replace` would keep an object for each quote.
        quoted += part.split('""').join('"')
        for (let found = part.indexOf(newline); found >= 0; found = part.indexOf(newline, found + 1)) line += 1
        at += part.length
        if (at < chunk.length) state = 'outsideQuotes'
      } else if (chunk[at] === '"' && plain === '' && hasQuotes !== false && !record.hasWrongQuotes) {
        // The end of a chunk can separate the two quotes that mean one.
        quoted = quoted === undefined ? '' : `${quoted}"`
        state = 'inQuotes'
      } else if (!(isSpaced && chunk[at] === ' ' && plain === '' && quoted === undefined)) {
        at = readPlain(chunk, at)
        if (chunk[at] === delimiter) endField()
        else if (chunk[at] === newline) {
          yield endRecord(newline)
          line += 1
        }
      }
      length += at - start
      checkRowLength(record.line, length)
    }
  }
}
