import Papa from 'papaparse'

/** Formats a CSV line (RFC 4180) with its line break. As in PostgreSQL, null is empty, and an empty string is `""`. */
export function csvLine(fields: ReadonlyArray<string | null>, delimiter = ','): string {
  const form = { delimiter, lineBreak: '\r\n', width: fields.length }
  // Quotes around every field tell an import that none of them is a stray one.
  const quotesAll = fields.some((field) => field !== null && mayHoldRows(field, form))
  // In a single column, an import would take another delimiter for that of the file.
  const quotes = (field: string) => quotesAll || NEEDS_QUOTES.test(field) || (form.width === 1 && /[;|\t]/.test(field))
  return `${Papa.unparse([fields], { quotes, delimiter })}\r\n`
}

/** Matches a field that is empty or has outer whitespace, which some programs trim unless the field is quoted. */
const NEEDS_QUOTES = /^$|^\s|\s$/

/** The form of the rows of a CSV file. */
interface RowForm {
  readonly delimiter: string
  readonly lineBreak: string
  /** The number of fields. */
  readonly width: number
  /** Whether a space follows each delimiter. Otherwise, a delimiter before a space is punctuation. */
  readonly isSpaced?: boolean
}

/** Returns whether a field could be rows between two stray quotes: it has their line breaks, and at least half of their delimiters. */
export function mayHoldRows(field: string, { delimiter, lineBreak, width, isSpaced = false }: RowForm): boolean {
  function count(part: string): number {
    let total = 0
    for (let at = field.indexOf(part); at >= 0; at = field.indexOf(part, at + 1)) total += 1
    return total
  }
  const lineBreaks = count(lineBreak)
  // Programs wrap long lists and objects.
  if (lineBreaks === 0 || ['[]', '{}'].includes(field.slice(0, 1) + field.slice(-1))) return false
  const delimiters = count(delimiter) - (isSpaced || delimiter === '\t' ? 0 : count(`${delimiter} `))
  return 2 * delimiters >= lineBreaks * (width - 1)
}

/** The cells that OWASP recommends escaping (CSV Injection), except signed numbers, which would no longer be numbers. */
const FORMULA = /^(?![+-]\d+(?:\.\d+)?(?:e[+-]?\d+)?$)[=+\-@\t\r\n]/i

/** Formats rows as CSV (RFC 4180) with a header line. Cells are escaped, so that spreadsheets do not run them as formulas. */
export function csvText(
  headings: readonly string[],
  rows: ReadonlyArray<ReadonlyArray<string | number | undefined>>,
): string {
  return `${Papa.unparse([headings, ...rows], { escapeFormulae: FORMULA })}\r\n`
}
