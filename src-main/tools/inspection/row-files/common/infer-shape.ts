// Finds the table in the first lines of a CSV file: its delimiter, and the titles and comments above it.
//
// When in doubt, a line belongs to the table, because a row too many is easier to notice than a missing one.
import Papa, { type ParseResult } from 'papaparse'
import { minOf } from '#base/collections'
import { looksLikeNumberOrDate, mayMeanNull } from './infer-type'

/** The place and form of the table in a CSV file. */
export interface CsvShape {
  readonly delimiter: string
  /** The number of lines above the table. */
  readonly skippedLines: number
  /**
   * The number of fields that a line needs to be a row although it begins with `#`. It is 0 if the file does not begin
   * with comments, and then no line is a comment.
   */
  readonly minFieldsAfterHash: number
}

interface ShapeHints {
  /** The delimiters to try. The first one wins a tie. */
  readonly delimiters: readonly string[]
  readonly hasQuotes: boolean
  /** Without a header, a title looks like a short row, so only comments are skipped. */
  readonly hasHeader: boolean
  /** The user's choice, which turns the detection of titles and comments off. */
  readonly skippedLines: number | undefined
  /** The names that the header is expected to have. */
  readonly names: readonly string[]
}

interface SampleRow {
  readonly linesAbove: number
  readonly followsEmptyLine: boolean
  readonly fields: readonly string[]
  /** The number of fields without the empty ones at the end, with which spreadsheets pad a title. */
  readonly filledCount: number
  readonly knownNameCount: number
  readonly hasHash: boolean
  /** Whether a space follows each delimiter, as in a sentence. */
  readonly isProse: boolean
}

const PLAIN_COMMENT = /^#+(?: |\r?$)/

/** Returns whether a line below the start of the table is a comment. */
export const isComment = (line: string, { delimiter, minFieldsAfterHash }: CsvShape): boolean =>
  minFieldsAfterHash > 0 &&
  line.startsWith('#') &&
  (PLAIN_COMMENT.test(line) || line.split(delimiter).length < minFieldsAfterHash)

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
  const rows = parseSample(lines.slice(hints.skippedLines), delimiter, hints)
  const plainRows = rows.filter(({ hasHash }) => !hasHash)
  const body = plainRows.length > 0 ? plainRows : rows
  const start = hints.skippedLines === undefined ? findStart(rows, body, hints) : 0
  const { fields = [], linesAbove = 0, knownNameCount = 0 } = rows[start] ?? {}
  const lengths = body.filter((row) => row.linesAbove >= linesAbove).map((row) => row.fields.length)
  const share = (counts: (length: number) => boolean) =>
    fields.length > 1 ? lengths.filter(counts).length / body.length : 0
  const hasComments = rows.slice(0, start).some(({ hasHash }) => hasHash)
  return {
    shape: {
      delimiter,
      skippedLines: hints.skippedLines ?? (start === 0 ? 0 : linesAbove),
      minFieldsAfterHash: hasComments ? minOf([fields.length, ...lengths]) : 0,
    },
    names: knownNameCount,
    split: share((length) => length > 1),
    regular: share((length) => length === fields.length),
    // Commas can outnumber the delimiter, as in `1,5;2,5`.
    certain: Number(delimiter === '\t' || fields.every((field) => /^-?[\d,]+$/.test(field))),
    fields: fields.length,
  }
}

function parseSample(lines: readonly string[], delimiter: string, { hasQuotes, names }: ShapeHints): SampleRow[] {
  const knownNames = new Set(names.map((name) => name.toLowerCase()))
  // An open quote in a leading comment would swallow the table.
  const source = lines.join('\n').replace(/^(?:# .*\n|#?\n)+/, (comments) => comments.replaceAll('"', ''))
  const parser = new Papa.Parser({ delimiter, newline: '\n', fastMode: !hasQuotes })
  const rows: SampleRow[] = []
  let linesAbove = 0
  for (const fields of (parser.parse(source, 0, false) as ParseResult<string[]>).data) {
    if (lines[linesAbove] !== '')
      rows.push({
        linesAbove,
        followsEmptyLine: lines[linesAbove - 1]?.replaceAll(delimiter, '') === '',
        fields,
        filledCount: fields.findLastIndex((field) => field !== '') + 1,
        knownNameCount: fields.filter((field) => knownNames.has(field.toLowerCase())).length,
        hasHash: lines[linesAbove]?.startsWith('#') === true,
        isProse: fields.length > 1 && fields.slice(1).every((field) => field.startsWith(' ')),
      })
    linesAbove += fields.join('').split('\n').length
  }
  return rows
}

/** Returns the index of the table's first row. `body` has the rows that cannot be comments. */
function findStart(rows: readonly SampleRow[], body: readonly SampleRow[], { hasHeader }: ShapeHints): number {
  const namedHeader = rows.findIndex((row) => row.knownNameCount === row.fields.length)
  if (namedHeader === 0) return 0
  // The second half is below any title.
  const lastRows = body.slice(Math.floor(body.length / 2))
  const lengths = lastRows.map(({ fields }) => fields.length).sort((left, right) => left - right)
  const usualLength = lengths[Math.floor((lengths.length - 1) / 2)] ?? 1
  if (rows[namedHeader]?.fields.length === usualLength && rows[0]?.knownNameCount === 0) return namedHeader
  const isSentence = (row: SampleRow) => row.isProse && !lastRows.every(({ isProse }) => isProse)
  const beginsWithWord = ({ fields: [first = ''] }: SampleRow) => !looksLikeNumberOrDate(first)

  // Above an evident header, any shorter line is a title.
  const header = rows.findIndex(
    (row, index) =>
      hasHeader &&
      !row.hasHash &&
      !isSentence(row) &&
      beginsWithWord(row) &&
      row.fields.length >= usualLength &&
      row.filledCount > usualLength / 2 &&
      (row.followsEmptyLine || namesNumbers(row, rows.slice(index + 1))),
  )
  const headerLength = rows[header]?.filledCount ?? 0
  const isTitle = (row: SampleRow) => isSentence(row) || (beginsWithWord(row) && row.filledCount < headerLength)
  if (header >= 0 && usualLength > 1 && rows.slice(0, header).every((row) => row.hasHash || isTitle(row))) return header

  // If single fields also occur between the rows, as in a list of `Drama` and `Drama|Crime`, they are no titles.
  // Nor is `name` above `Smith, John`.
  const isSplit = body.map(({ fields }) => fields.length > 1)
  const mayHaveTitle =
    hasHeader &&
    !lastRows.every(({ isProse }) => isProse) &&
    isSplit.slice(isSplit.indexOf(true), isSplit.lastIndexOf(true)).every(Boolean)
  const start = rows.findIndex((row, index) => {
    const { length } = row.fields
    if (!row.hasHash) {
      if (!mayHaveTitle) return true
      // Directly above data, `name,,` is a header or a row.
      const isPadded = length > 2 && rows[index + 1]?.fields.some(looksLikeNumberOrDate) !== true
      const isLoneText = row.filledCount <= 1 && (length < usualLength || isPadded) && beginsWithWord(row)
      return !isLoneText && !(isSentence(row) && length < usualLength)
    }
    // A header or a row can begin with #, too: `#code,name` or `#ff0000,red`.
    const [first = '', ...others] = row.fields
    if (length === 1) return usualLength === 1 && !PLAIN_COMMENT.test(first)
    if (first.startsWith('# ') && rows[index + 1]?.hasHash === true) return false
    return !isSentence(row) && (length === usualLength || (length >= (lengths[0] ?? 0) && !others.includes('')))
  })
  return Math.max(0, start)
}

/** Returns whether a row has only words, and one of them is above a column of numbers or dates. */
function namesNumbers({ fields }: SampleRow, rowsBelow: readonly SampleRow[]): boolean {
  const isPresent = (field: string) => field !== '' && !mayMeanNull(field)
  if (fields.some(looksLikeNumberOrDate)) return false
  return fields.some((name, index) => {
    const values = rowsBelow.map((row) => (row.hasHash ? '' : (row.fields[index] ?? ''))).filter(isPresent)
    return isPresent(name) && values.length > 0 && values.every(looksLikeNumberOrDate)
  })
}
