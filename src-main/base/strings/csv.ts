import Papa from 'papaparse'

/** One line of CSV (RFC 4180), with its line break. As in PostgreSQL, null is an empty field, and the empty text is `""`. */
export const csvLine = (fields: ReadonlyArray<string | null>, delimiter = ','): string =>
  `${Papa.unparse([fields], { quotes: needsQuotes, delimiter })}\r\n`

/** Some programs remove blanks around a field without quotes. */
const needsQuotes = (field: string): boolean => /^$|^\s|\s$/.test(field)

/** The cells that OWASP recommends to escape (CSV Injection), except signed numbers, which would no longer be numbers. */
const FORMULA = /^(?![+-]\d+(?:\.\d+)?(?:e[+-]?\d+)?$)[=+\-@\t\r\n]/i

/** Comma-separated values (RFC 4180) with a line of headings. Spreadsheets run no cell as a formula. */
export function csvText(
  headings: readonly string[],
  rows: ReadonlyArray<ReadonlyArray<string | number | undefined>>,
): string {
  return `${Papa.unparse([headings, ...rows], { escapeFormulae: FORMULA })}\r\n`
}
