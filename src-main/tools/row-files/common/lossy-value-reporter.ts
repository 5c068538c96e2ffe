import { shortFloat } from '#base/strings/short-float'
import type { Cell } from '#database/model/rows/cells'
import { isDecimal } from '#database/model/rows/decimals'
import type { RowColumn, RowFormat } from '#database/model/rows/row-columns'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { truncateForQuote } from './truncate-for-quote'

/** The number of significant decimal digits that each IEEE 754 type always preserves. */
const SAFE_DIGITS = { float: 6, double: 15 }

function significantDigits(literal: string): string {
  const digits = literal.replace(/e.*|\D/gi, '').replace(/^0+/, '')
  // A regular expression for trailing zeros would take quadratic time.
  let end = digits.length
  while (digits[end - 1] === '0') end -= 1
  return digits.slice(0, end)
}

/** Reports the first value of each column that is accepted, but cannot be stored as the user wrote it. */
export class LossyValueReporter {
  readonly #reportedSubjects = new Set<string>()
  readonly #onNote: (note: Text) => void

  constructor(onNote: (note: Text) => void) {
    this.#onNote = onNote
  }

  /** Checks the columns of the types FLOAT, DOUBLE and CHAR. The others refuse a value that they would change. */
  checkRow({ columns, types }: Pick<RowFormat, 'columns' | 'types'>, cells: ReadonlyArray<Cell | undefined>): void {
    for (let index = 0; index < columns.length; index += 1) {
      const { name, sqlType } = columns[index] as RowColumn
      const kind = types[index]?.kind
      const cell = cells[index]
      if (kind === 'float' || kind === 'double') {
        for (const literal of Array.isArray(cell) ? cell : [cell])
          if (typeof literal === 'string') this.checkNumber(name, literal, kind)
      } else if (sqlType === 'CHAR' && typeof cell === 'string' && cell.endsWith(' ')) {
        this.#reportOnce(name, text('rowFiles.changed.blanks', { column: name }))
      }
    }
  }

  /** Reports a number that loses precision in its column, so that an export would write a different one. */
  checkNumber(column: string, literal: string, kind: 'float' | 'double'): void {
    if (this.#reportedSubjects.has(column) || (literal.length <= SAFE_DIGITS[kind] && !/e/i.test(literal))) return
    const number = kind === 'float' ? shortFloat(Math.fround(Number(literal))) : Number(literal)
    const stored = String(number)
    if (stored === literal || !Number.isFinite(number) || !isDecimal(literal.trim())) return
    if (significantDigits(stored) === significantDigits(literal)) return
    this.#reportOnce(
      column,
      text(`rowFiles.changed.${kind}`, { column: truncateForQuote(column), word: truncateForQuote(literal), stored }),
    )
  }

  /** Reports a vector that loses precision. Most models' numbers fit 32 bits, even if printed with more digits. */
  checkVector(numbers: readonly number[]): void {
    if (this.#reportedSubjects.has('vector')) return
    for (const each of numbers) if (each !== Math.fround(each)) this.checkNumber('vector', String(each), 'float')
  }

  /** Reports that a vector has a null scalar value, which the protocol cannot represent. */
  reportNull(column: string): void {
    this.#reportOnce(`${column} is null`, text('rowFiles.changed.null', { column: truncateForQuote(column) }))
  }

  #reportOnce(subject: string, note: Text): void {
    if (!this.#reportedSubjects.has(subject)) this.#onNote(note)
    this.#reportedSubjects.add(subject)
  }
}
