// Finds the table in the first lines of a CSV file: its delimiter, and the titles and comments above it.
//
// The table has the width that most lines have, and begins at the first line of that width. No rule fits every file,
// so the import reports the lines that it skips, and the user can choose another header.
import Papa, { type ParseResult } from 'papaparse'
import { minOf } from '#base/collections'
import { beginsWithData, beginsWithHeader } from './infer-header'

/** The place and form of the table in a CSV file. */
export interface CsvShape {
  readonly delimiter: string
  /** The number of lines above the table. */
  readonly skippedLines: number
  /**
   * The number of fields that a line needs to be a row although it begins with `#`. It is 0 if no comment is above the
   * table, and then no line is a comment.
   */
  readonly minFieldsAfterHash: number
}

interface ShapeHints {
  /** The delimiters to try. The first one wins a tie. */
  readonly delimiters: readonly string[]
  readonly hasQuotes: boolean
  /** Without a header, a title looks like a short row, so only comments are skipped. */
  readonly hasHeader: boolean
  /** The user's choice of the table's first line. */
  readonly skippedLines: number | undefined
  /** The names that the header is expected to have. */
  readonly names: readonly string[]
}

/** A row near the top of a file, which may also be a title or a comment. */
interface SampleRow {
  readonly linesAbove: number
  readonly hasHash: boolean
  readonly fields: readonly string[]
}

/** Returns whether a line that begins with `#` is a comment: it is narrower than the table, or is spaced like a sentence. */
export const isComment = ([first = '', ...others]: readonly string[], width: number): boolean =>
  others.length + 1 < width || (/^#+(?:\s|$)/.test(first) && others.every((field) => field.startsWith(' ')))

/**
 * Picks the delimiter that yields the most known column names, then splits the most rows, then gives the most rows the
 * length of the first. Ties go to a tab or a delimiter between numbers, and then to the one with the most fields.
 */
export function inferShape(lines: readonly string[], hints: ShapeHints): CsvShape {
  const [best] = hints.delimiters
    .map((delimiter) => rateDelimiter(lines, delimiter, hints))
    .filter(({ shape, fields }) => fields > 1 || shape.delimiter === ',' || hints.delimiters.length === 1)
    .sort(
      (left, right) =>
        right.names - left.names ||
        right.split - left.split ||
        right.regular - left.regular ||
        right.certain - left.certain ||
        right.fields - left.fields,
    )
  return best?.shape ?? { delimiter: ',', skippedLines: 0, minFieldsAfterHash: 0 }
}

function rateDelimiter(lines: readonly string[], delimiter: string, hints: ShapeHints) {
  const rows = parseSample(lines, delimiter, hints.hasQuotes, hints.skippedLines)
  const plainRows = rows.filter(({ hasHash }) => !hasHash)
  const body = plainRows.length > 0 ? plainRows : rows
  const width = tableWidth(body)
  const start = hints.skippedLines === undefined ? findStart(rows, width, hints) : 0
  const { fields = [], linesAbove = 0 } = rows[start] ?? {}
  const skippedLines = hints.skippedLines ?? (start === 0 ? 0 : linesAbove)
  const hasComments = lines.slice(0, skippedLines).some((line) => line.startsWith('#'))
  const lengths = body.filter((row) => row.linesAbove >= linesAbove).map((row) => row.fields.length)
  const share = (counts: (length: number) => boolean) =>
    fields.length > 1 ? lengths.filter(counts).length / body.length : 0
  return {
    shape: { delimiter, skippedLines, minFieldsAfterHash: hasComments ? width : 0 },
    names: countNames(fields, hints),
    split: share((length) => length > 1),
    regular: share((length) => length === fields.length),
    // Commas can outnumber the delimiter, as in `1,5;2,5`.
    certain: Number(delimiter === '\t' || fields.every((field) => /^-?[\d,]+$/.test(field))),
    fields: fields.length,
  }
}

/** Splits the first lines of a file into rows, without the empty lines. */
export function parseSample(lines: readonly string[], delimiter: string, hasQuotes: boolean, skippedLines = 0) {
  const sample = lines.slice(skippedLines).join('\n')
  // An open quote in a leading comment would swallow the table.
  const source = sample.replace(/^(?:# .*\n|#?\n)+/, (comments) => comments.replaceAll('"', ''))
  const parser = new Papa.Parser({ delimiter, newline: '\n', fastMode: !hasQuotes })
  const rows: SampleRow[] = []
  let linesAbove = skippedLines
  for (const fields of (parser.parse(source, 0, false) as ParseResult<string[]>).data) {
    const line = lines[linesAbove] ?? ''
    if (line !== '') rows.push({ linesAbove, hasHash: line.startsWith('#'), fields })
    linesAbove += fields.join('').split('\n').length
  }
  return rows
}

/** Returns the width that most rows have, or that of a narrower row between them. Empty fields at the end do not count. */
function tableWidth(rows: readonly SampleRow[]): number {
  const widths = rows.map(({ fields }) => fields.findLastIndex((field) => field !== '') + 1)
  const count = (width: number) => widths.filter((other) => other === width).length
  const [usual = 1] = [...new Set(widths)]
    .filter((width) => width > 0)
    .sort((left, right) => count(right) - count(left) || right - left)
  const table = rows.slice(widths.indexOf(usual), widths.lastIndexOf(usual))
  return minOf([usual, ...table.map(({ fields }) => fields.length)])
}

const countNames = (fields: readonly string[], { names }: ShapeHints): number =>
  fields.filter((field) => names.some((name) => name.toLowerCase() === field.toLowerCase())).length

/** Returns the index of the table's first row. */
function findStart(rows: readonly SampleRow[], width: number, hints: ShapeHints): number {
  const named = rows.find(({ fields }) => countNames(fields, hints) > 0)
  if (named !== undefined && countNames(named.fields, hints) === named.fields.length) return rows.indexOf(named)
  const firstPlain = rows.findIndex(({ hasHash }) => !hasHash)
  const top = rows.slice(0, Math.max(0, firstPlain)).findLastIndex(({ fields }) => isComment(fields, width)) + 1
  if (!hints.hasHeader) return top
  const findFirst = (fits: (fields: readonly string[]) => boolean) =>
    Math.max(
      top,
      rows.findIndex(
        ({ fields, hasHash }, index) => index >= top && !(hasHash && isComment(fields, width)) && fits(fields),
      ),
    )
  // Spreadsheets pad a title with empty fields, while pandas gives only the first column no name.
  const start = findFirst((fields) => fields.length >= width && 1 + fields.slice(1).filter(Boolean).length > width / 2)
  const table = rows.slice(start).map(({ fields }) => fields.map((field) => field || null))
  // A line of another width is the header of short or long rows, unless they have a header of their own.
  if (beginsWithData(table)) return findFirst((fields) => fields.length > width / 2)
  const [first = [], ...below] = table
  // A word above numbers can also be a value such as `unknown`, so a title must read like a sentence, too.
  const isTitle = isSpaced(first) && below.every((fields) => fields.length < first.length && !isSpaced(fields))
  return isTitle && beginsWithHeader(below) ? start + 1 : start
}

const isSpaced = (fields: ReadonlyArray<string | null>) => fields.slice(1).some((field) => field?.startsWith(' '))
