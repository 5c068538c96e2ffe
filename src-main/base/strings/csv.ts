import { slicesOf } from './slices'
import { markText } from './spreadsheet-text'

/** Formats a CSV line (RFC 4180) with its line break. As in PostgreSQL, null is empty, and an empty string is `""`. */
export const csvLine = (fields: ReadonlyArray<string | null>, delimiter = ','): string =>
  [...csvParts(fields, delimiter)].join('')

/** Formats a header. A single heading gets quotes, so that an import does not take the quotes of a row for stray ones. */
export const csvHeader = (names: readonly string[], delimiter: string): string =>
  names.length === 1 ? `"${names.join('').replaceAll('"', '""')}"\r\n` : csvLine(names, delimiter)

/** Yields a {@link csvLine} in short parts. It writes bytes as `0x` and hex. */
export function* csvParts(fields: ReadonlyArray<string | Uint8Array | null>, delimiter: string): Iterable<string> {
  const form = { delimiter, lineBreak: '\r\n', width: fields.length }
  // If every field has quotes, an import takes none of them for a stray one.
  const quotesAll = fields.some((field) => typeof field === 'string' && mayHoldRows(field, form))
  // In a single column, an import would take another delimiter for that of the file.
  const needsQuotes = (field: string) =>
    NEEDS_QUOTES.test(field) || field.includes(delimiter) || (form.width === 1 && /[;|\t]/.test(field))
  for (const [at, field] of fields.entries()) {
    if (at > 0) yield delimiter
    if (field === null) continue
    const quote = quotesAll || (typeof field === 'string' && needsQuotes(field)) ? '"' : ''
    yield typeof field === 'string' ? quote : `${quote}0x`
    for (const slice of slicesOf(field)) yield quote === '' ? slice : slice.replace(/"/g, '""')
    yield quote
  }
  yield form.lineBreak
}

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
