import { SlicedText } from './slices'
import { markText } from './spreadsheet-text'

/** Formats a CSV line (RFC 4180) with its line break. As in PostgreSQL, null is empty, and an empty string is `""`. */
export function csvLine(fields: ReadonlyArray<string | null>, delimiter = ','): string {
  const line = new SlicedText()
  csvLineWriter(delimiter, fields.length)(line, fields)
  return line.takeAll()
}

/** Formats a header. A single heading gets quotes, so that an import does not take the quotes of a row for stray ones. */
export const csvHeader = (names: readonly string[], delimiter: string): string =>
  names.length === 1 ? `"${names.join('').replaceAll('"', '""')}"\r\n` : csvLine(names, delimiter)

/** Returns a function that appends a {@link csvLine} of `width` fields to a text. It writes bytes as `0x` and hex. */
export function csvLineWriter(
  delimiter: string,
  width: number,
): (text: SlicedText, fields: ReadonlyArray<string | number | bigint | Uint8Array | null>) => void {
  const form = { delimiter, lineBreak: '\r\n', width }
  // In a single column, an import would take another delimiter for that of the file.
  const needsQuotes = new RegExp(`${NEEDS_QUOTES.source}|[${delimiter}${width === 1 ? ';|\\t' : ''}]`)
  const mayBeRows = (field: unknown) => typeof field === 'string' && field.includes('\n') && mayHoldRows(field, form)
  return (text, fields) => {
    // If every field has quotes, an import takes none of them for a stray one.
    const quotesAll = fields.some(mayBeRows)
    for (let at = 0; at < width; at += 1) {
      const field = fields[at] ?? null
      if (at > 0) text.add(delimiter)
      if (field === null) continue
      const isText = typeof field === 'string'
      const isQuoted = quotesAll || (isText && needsQuotes.test(field))
      if (isQuoted) text.add('"')
      if (typeof field === 'object') text.add('0x')
      text.addValue(isText || typeof field === 'object' ? field : String(field), isQuoted ? doubleQuotes : undefined)
      if (isQuoted) text.add('"')
    }
    text.add(form.lineBreak)
  }
}

const doubleQuotes = (text: string): string => text.replaceAll('"', '""')

/** Matches an empty field, special characters, outer whitespace that programs trim, and a formula after what a spreadsheet may take for a delimiter. */
const NEEDS_QUOTES = /^$|^\s|\s$|["\r\n\ufeff]|[,;\t]\s?[=+\-@]/

/** The form of the rows of a CSV file. */
interface RowForm {
  readonly delimiter: string
  readonly lineBreak: string
  /** The number of fields. */
  readonly width: number
  /** Whether a space follows each delimiter. Otherwise, a delimiter before a space may be punctuation. */
  readonly isSpaced?: boolean
}

/**
 * Returns whether a field could be rows between two stray quotes: it has their line breaks, and at least half of their
 * delimiters, or all of them if what may be punctuation counts, too. One tab is enough, because texts rarely have any.
 */
export function mayHoldRows(field: string, { delimiter, lineBreak, width, isSpaced = false }: RowForm): boolean {
  function count(part: string): number {
    let total = 0
    for (let at = field.indexOf(part); at >= 0; at = field.indexOf(part, at + 1)) total += 1
    return total
  }
  const lineBreaks = count(lineBreak) - count(lineBreak + lineBreak)
  if (delimiter === '\t' && lineBreaks > 0 && field.includes('\t')) return true
  // Programs wrap long lists and objects.
  if (lineBreaks === 0 || ['[]', '{}'].includes(field.slice(0, 1) + field.slice(-1))) return false
  const delimiters = count(delimiter) - (isSpaced ? 0 : count(`${delimiter} `))
  return Math.max(2 * delimiters, count(delimiter)) >= lineBreaks * (width - 1)
}

/** Formats rows as CSV (RFC 4180) with a header line. Cells are escaped, so that spreadsheets do not run them as formulas. */
export function csvText(
  headings: readonly string[],
  rows: ReadonlyArray<ReadonlyArray<string | number | undefined>>,
): string {
  const fieldOf = (cell: string | number | undefined) =>
    typeof cell === 'number' ? String(cell) : cell ? markText(cell) : null
  return [headings, ...rows].map((cells) => csvLine(cells.map(fieldOf))).join('')
}
