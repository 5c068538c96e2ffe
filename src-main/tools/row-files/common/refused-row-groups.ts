import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Text, TextValue } from '#locales/text'
import { text } from '#locales/tools/text'

/** The rows of a file that are refused for one reason. */
export interface RowRefusal {
  /** The error of the first of these rows. */
  readonly error: SerializedSandboxError
  /** The first ten ranges of lines on which the rows begin, in ascending order. Both ends are inclusive. */
  readonly ranges: ReadonlyArray<readonly [first: number, last: number]>
  /** The number of rows that `ranges` leaves out. */
  readonly more: number
}

const MAX_RANGES = 10
/** The maximum number of distinct reasons. Further errors are grouped by code, to bound the memory used. */
const MAX_REASONS = 100

/** Groups refused rows by their reason, because one mistake often affects thousands of them. */
export class RefusedRowGroups {
  readonly #refusalsByReason = new Map<string, RowRefusal>()
  #count = 0

  get count(): number {
    return this.#count
  }

  /** The reasons, in the order of their first rows. */
  get list(): readonly RowRefusal[] {
    return [...this.#refusalsByReason.values()]
  }

  /** Records a refused row. Call it in the order of the file. */
  add(line: number, error: SerializedSandboxError): void {
    this.#count += 1
    const exactReason = groupKeyOf(error)
    const reason =
      this.#refusalsByReason.has(exactReason) || this.#refusalsByReason.size < MAX_REASONS ? exactReason : error.code
    this.#refusalsByReason.set(
      reason,
      withLine(this.#refusalsByReason.get(reason) ?? { error, ranges: [], more: 0 }, line),
    )
  }
}

function withLine({ error, ranges, more }: RowRefusal, line: number): RowRefusal {
  const [first = line, last] = ranges.at(-1) ?? []
  if (last === line - 1) return { error, ranges: [...ranges.slice(0, -1), [first, line]], more }
  return ranges.length < MAX_RANGES
    ? { error, ranges: [...ranges, [line, line]], more }
    : { error, ranges, more: more + 1 }
}

/** Returns the key by which an error is grouped. It ignores the values that the message quotes from the row. */
function groupKeyOf({ text: errorText, advice, message }: SerializedSandboxError): string {
  if (errorText === undefined) return message
  return JSON.stringify([errorText, advice], (name, value: unknown) =>
    name === 'words' || name === 'value' ? undefined : value,
  )
}

/** Names the lines of a refusal, such as `Lines 2 to 9, 12 and 40 more:`. */
export function describeRefusedLines({ ranges, more }: RowRefusal): Text {
  const lines = ranges
    .map(([first, last]): TextValue => (first === last ? first : text('rowFiles.lines.range', { first, last })))
    .reduce((first, second) => text('rowFiles.lines.list', { first, second }))
  if (more > 0) return text('rowFiles.lines.andMore', { lines, more })
  return text(typeof lines === 'number' ? 'rowFiles.lines.one' : 'rowFiles.lines.several', { lines })
}
