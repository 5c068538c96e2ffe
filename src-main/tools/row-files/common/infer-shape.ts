// Finds the table in the first lines of a CSV file: its delimiter, and the titles and comments above it.
import { minOf } from '#base/collections'
import type { SandboxError } from '#base/errors/sandbox-error'
import { unmarkText } from '#base/strings/spreadsheet-text'
import { ambiguityError, isComment, isSpacedLine, usedWidth } from './ambiguity'
import { createCsvScanner, type ScannedRecord } from './csv-scanner'
import type { CsvShape } from './dialect'
import { judgeFirstRow } from './infer-header'
import { looksLikeNumberOrDate } from './infer-type'

interface ShapeHints {
  /** The delimiters to try. The first one wins a tie. */
  readonly delimiters: readonly string[]
  readonly hasQuotes: boolean | undefined
  /** Without a header, a title looks like a short row, so only comments are skipped. */
  readonly hasHeader: boolean
  /** The user's choice of the table's first line. */
  readonly skippedLines: number | undefined
  /** The names that the header is expected to have. */
  readonly names: readonly string[]
}

/**
 * Picks the delimiter that yields the most known column names, then splits the most rows, then gives the most rows the
 * length of the first. Ties go to a tab or a delimiter between numbers, and then to the one with the most fields.
 * @returns the shape, and an error if the table could also begin in another line
 */
export function inferShape(
  sample: string,
  hints: ShapeHints,
): { shape: CsvShape; ambiguity?: SandboxError | undefined } {
  const [best] = hints.delimiters
    .map((delimiter) => rateDelimiter(sample, delimiter, hints))
    .filter(({ shape, fields }) => fields > 1 || shape.delimiter === ',' || hints.delimiters.length === 1)
    .sort(
      (left, right) =>
        right.names - left.names ||
        right.split - left.split ||
        right.regular - left.regular ||
        right.certain - left.certain ||
        right.fields - left.fields,
    )
  return best ?? { shape: { delimiter: ',', isSpaced: false, skippedLines: 0 } }
}

function rateDelimiter(sample: string, delimiter: string, hints: ShapeHints) {
  const parse = (isSpaced: boolean) => parseSample(sample, { ...hints, delimiter, isSpaced })
  const split = parse(false).filter((row) => !isComment(row) && usedWidth(row.fields) > 1)
  // A space keeps a quote from opening, so only the first delimiter of a line is sure to be one.
  const spaced = split.filter(({ fields, quotedPositions }) => fields[1]?.[0] === ' ' && !quotedPositions.includes(1))
  // If the first line has no such space, those below it belong to their values.
  const isSpaced = spaced.length > split.length / 2 && spaced[0] === split[0] && spaced.some(isSpacedLine)
  const rows = parse(isSpaced)
  const body = rows.filter((row) => !isComment(row))
  const [start = 0, otherStart] = hints.skippedLines === undefined ? findStarts(rows, tableWidth(body), hints) : []
  const first = rows[start]
  const other = rows[otherStart ?? -1]
  const { fields = [], line = 1 } = rows[Math.max(start, otherStart ?? 0)] ?? {}
  const lengths = body.filter((row) => row.line >= line).map((row) => row.fields.length)
  const share = (counts: (length: number) => boolean) =>
    fields.length > 1 ? lengths.filter(counts).length / body.length : 0
  return {
    shape: { delimiter, isSpaced, skippedLines: hints.skippedLines ?? (start === 0 ? 0 : (first?.line ?? 1) - 1) },
    ambiguity: first && other && ambiguityError('start', delimiter, first, other),
    names: countNames(fields, hints),
    split: share((length) => length > 1),
    regular: share((length) => length === fields.length),
    // Commas can outnumber the delimiter, as in `1,5;2,5`.
    certain: Number(delimiter === '\t' || fields.every((field) => /^-?[\d,]+$/.test(field ?? ''))),
    fields: fields.length,
  }
}

/** Splits the first lines of a file, which end with LF, into records. It leaves out blank lines. */
export function parseSample(
  sample: string,
  syntax: Omit<CsvShape, 'skippedLines'> & Pick<ShapeHints, 'hasQuotes' | 'skippedLines'>,
): ScannedRecord[] {
  const scan = createCsvScanner({
    ...syntax,
    newline: '\n',
    skippedLines: syntax.skippedLines ?? 0,
    skipsComments: false,
  })
  // An open quote in a leading comment would swallow the table.
  const source = sample.replace(/^(?:# .*\n|#?\n)+/, (comments) => comments.replaceAll('"', ''))
  return [...scan(source), ...scan(undefined)].filter(({ fields }) => usedWidth(fields) > 0)
}

/** Returns the width that most rows have, or that of a narrower row between them. Empty fields at the end do not count. */
function tableWidth(rows: readonly ScannedRecord[]): number {
  const widths = rows.map(({ fields }) => usedWidth(fields))
  const count = (width: number) => widths.filter((other) => other === width).length
  const [usual = 1] = [...new Set(widths)].sort((left, right) => count(right) - count(left) || right - left)
  const table = rows.slice(widths.indexOf(usual), widths.lastIndexOf(usual))
  return minOf([usual, ...table.map(({ fields }) => fields.length)])
}

const countNames = (fields: ScannedRecord['fields'], { names }: ShapeHints): number =>
  fields.filter((field) =>
    names.some(
      (name) =>
        name.toLowerCase() ===
        unmarkText(field ?? '')
          .trim()
          .toLowerCase(),
    ),
  ).length

/** Counts the fields that have a value. The first one always counts, because pandas gives its index no name. */
const countFilled = ({ fields }: ScannedRecord) => 1 + fields.slice(1).filter((field) => field?.trim()).length

/** Matches words that often name a column of texts, and are rarely a value. */
const USUAL_HEADING =
  /^\s*(?:(?:first|last|full|user) ?|\w+_)?(?:id|name|title|code|e-?mail|address|city|country|description|姓名|名称|编号)\s*$/i

/** Returns the index of the table's first row. If two rows are plausible, it returns both, the upper one first. */
function findStarts(rows: readonly ScannedRecord[], width: number, hints: ShapeHints): readonly number[] {
  const named = rows.findIndex(({ fields }) => countNames(fields, hints) === usedWidth(fields))
  const judge = (index: number) =>
    index === named ? 'header' : judgeFirstRow(rows.slice(index).map(({ fields }) => fields))
  const top = rows.findIndex((row, index) => index === named || !isComment(row))
  if (top < 0) return [0]
  // In a single column, a comment is as wide as a row.
  if (width === 1 && top > 0 && top !== named && hints.names.length === 0) return [0, top]
  if (!hints.hasHeader) return [top]

  const isTitle = (row: ScannedRecord) =>
    row.line === row.lastLine &&
    (isComment(row) || (usedWidth(row.fields) < width && (isSpacedLine(row) || /^# /.test(row.fields[0] ?? ''))))
  const start = Math.max(
    top,
    rows.findIndex((row, index) => index === named || !isTitle(row)),
  )
  const title = rows[top]
  const first = rows[start]
  if (title === undefined || first === undefined) return [top]
  const isHeader = judge(start) === 'header'
  // Above a table of texts, a title looks like a short row, unless a blank line or a usual heading follows it.
  const hasGap = first.line - (rows[start - 1]?.line ?? 0) > 1
  const isSetOff = hasGap || first.fields.some((field) => USUAL_HEADING.test(field ?? ''))
  const titles = rows.slice(top, start).flatMap((row) => (isComment(row) ? [] : row.fields.join('').trim()))
  const isCell = (words: string) => USUAL_HEADING.test(words) || looksLikeNumberOrDate(words)
  const isColumn = titles.length > 1 && !isSetOff && titles.every((words) => !words.includes(' '))
  const mayBeRows = isColumn || (!hasGap && titles.some(isCell))
  if (start > top && (mayBeRows || (!isHeader && !(judge(start) === 'text' && isSetOff)))) return [top, start]
  if (named >= 0) return named === start ? [start] : [start, named]

  // The line may also be a title with several fields, above a header that fits the rows better.
  const fuller = rows.findIndex(
    (row, index) => index > start && countFilled(row) >= Math.max(width, countFilled(first) + 1),
  )
  const isWidest = rows.slice(start + 1).every(({ fields }) => fields.length < usedWidth(first.fields))
  const isSentence = usedWidth(first.fields) > 1 && isSpacedLine(first)
  const other = isWidest || isSentence ? start + 1 : fuller
  const isNarrow = usedWidth(first.fields) < width || countFilled(first) <= width / 2
  const isPlausible = other >= 0 && (isNarrow ? judge(other) !== 'data' : judge(other) === 'header')
  return isPlausible ? [start, other] : [start]
}
