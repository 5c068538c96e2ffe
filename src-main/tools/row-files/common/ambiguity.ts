// The one rule for CSV: if lines can be read in two plausible ways, and one of them drops or joins what could be rows,
// then the import writes nothing, and the user decides.
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'
import type { ScannedRecord } from './csv-scanner'
import { truncateForQuote } from './truncate-for-quote'

/** The questions that a file can leave open: where its table begins, whether it has a header, and what `"` and `#` mean. */
export const ambiguities = ['start', 'header', 'quotes', 'comments'] as const

/** A line of a file, as an error shows it. */
type ShownLine = Pick<ScannedRecord, 'line' | 'fields'>

/** Creates the error INVALID_ARGUMENT, with the details `ambiguity`, `line` and `otherLine`. Its advice is for the window. */
export function ambiguityError(
  ambiguity: (typeof ambiguities)[number],
  delimiter: string,
  first: ShownLine,
  other = first,
): SandboxError {
  const show = ({ fields }: ShownLine) => truncateForQuote(fields.join(delimiter))
  const lines = { line: first.line, otherLine: other.line }
  const message = text(`rowFiles.ambiguous.${ambiguity}`, { ...lines, words: show(first), otherWords: show(other) })
  return new SandboxError('INVALID_ARGUMENT', message, {
    advice: text(`rowFiles.choose.${ambiguity}`),
    details: { ambiguity, ...lines },
  })
}

/** Returns the number of fields up to the last one that is not blank. */
export const usedWidth = (fields: ScannedRecord['fields']): number =>
  fields.findLastIndex((field) => field !== null && /\S/.test(field)) + 1

/** Returns whether each delimiter of a line is followed by a space, as in a sentence. */
export const isSpacedLine = ({ fields, quotedPositions }: ScannedRecord): boolean =>
  fields.every((field, at) => at === 0 || field === null || (field.startsWith(' ') && !quotedPositions.includes(at)))

/** Returns whether a line looks like a comment: `#` and a space, and then a sentence. Excel's first line `sep=;` is one, too. */
export const isComment = (record: ScannedRecord): boolean =>
  (record.line === 1 ? /^(?:#+(?:\s|$)|sep=.?$)/ : /^#+(?:\s|$)/).test(record.fields[0] ?? '') &&
  record.quotedPositions[0] !== 0 &&
  isSpacedLine(record)
