// Decides whether a cell meets a condition. Cells come in their stored form, so that texts need no decoding and times no
// formatting. The order is that of SQL: NULL meets no comparison, and texts sort by their bytes, as keys do.

import { compareBytes } from '#base/bytes/bytes'
import { shortFloat } from '#base/strings/short-float'
import { encodeExactly } from '#base/strings/well-formed-text'
import { DAY_MS } from '#database/model/rows/calendar'
import { cellText, isUnreadable, type Cell } from '#database/model/rows/cells'
import { isDecimal, normalizeDecimal } from '#database/model/rows/decimals'
import type { ColumnType, RowFormat, ValueKind } from '#database/model/rows/row-columns'
import { toDisplayValue, toStoredValue, type StoredValue } from '#database/model/rows/stored-value'
import { text } from '#locales/tools/text'
import { invalidFilter, ordersByNumber, takesValue, type Condition, type Operator } from './common/conditions'

/** Returns whether a stored cell meets a condition, or undefined if the cell cannot be decoded. */
export type CellTest = (cell: Cell) => boolean | undefined

/** The column that a condition is about. */
export interface TestedColumn {
  readonly sqlType: string
  readonly type: ColumnType | undefined
  /** The format of its table, which gives times their zone. */
  readonly format: RowFormat
}

/** A comparator with a fixed value. It returns NaN if the two have no order. */
type Comparison = (stored: StoredValue) => number

const fitsOrder: Readonly<Partial<Record<Operator, (order: number) => boolean>>> = {
  '=': (order) => order === 0,
  '!=': (order) => order !== 0,
  '<': (order) => order < 0,
  '<=': (order) => order <= 0,
  '>': (order) => order > 0,
  '>=': (order) => order >= 0,
}

/** Prepares the test of a condition. @throws SandboxError INVALID_ARGUMENT if its value or operator does not suit the column */
export function cellTestOf(condition: Condition, column: TestedColumn): CellTest {
  const { operator } = condition
  if (!takesValue(operator))
    return (cell) => (isUnreadable(cell) ? undefined : (cell === null) === (operator === 'is null'))
  const test = valueTestOf(condition, column)
  return (cell) => (cell === null ? false : isUnreadable(cell) ? undefined : test(cell as StoredValue))
}

function valueTestOf(condition: Condition, column: TestedColumn): (stored: StoredValue) => boolean {
  const { column: name, operator, value } = condition
  const { type, sqlType, format } = column
  if (type === undefined) throw invalidFilter(text('filter.unknownType', { column: name, type: sqlType }))
  const { kind, isList } = type
  const fits = fitsOrder[operator]
  if (fits !== undefined && isList)
    throw invalidFilter(text('filter.listOperator', { column: name, operator }), text('filter.advice.lists'))
  if (kind === 'text' && condition.isQuoted !== true && ordersByNumber(condition))
    throw invalidFilter(
      text('filter.textOrder', { column: name, operator, value }),
      text('filter.advice.textOrder', { value }),
    )
  if (fits !== undefined || isList) {
    const compare = comparisonOf(condition, kind, column)
    if (fits !== undefined) return (stored) => fits(compare(stored))
    return (list) => (list as unknown as readonly StoredValue[]).some((element) => compare(element) === 0)
  }
  if (kind !== 'text' && kind !== 'bytes')
    return (stored) => cellText(toDisplayValue(stored, kind, format) ?? '').includes(value)
  const part = Buffer.from(parseValue(condition, kind, format) as Uint8Array)
  return (stored) => {
    const { buffer, byteOffset, length } = stored as Uint8Array
    return Buffer.from(buffer, byteOffset, length).includes(part)
  }
}

function comparisonOf(condition: Condition, kind: ValueKind, { sqlType, format }: TestedColumn): Comparison {
  const wanted = parseValue(condition, kind, format)
  const number = wanted instanceof Uint8Array ? NaN : Number(wanted)
  switch (kind) {
    case 'text':
    case 'bytes': {
      const trim = sqlType === 'CHAR' ? withoutTrailingBlanks : (bytes: Uint8Array) => bytes
      const bytes = trim(wanted as Uint8Array)
      return (stored) => compareBytes(trim(stored as Uint8Array), bytes)
    }
    case 'int':
    case 'long':
    case 'decimal':
      // Rounding to a double keeps the order, but can make two numbers equal.
      return (stored) => compareNumbers(Number(stored), number) || compareDecimals(String(stored), String(wanted))
    case 'float':
      return (stored) => compareNumbers(shortFloat(Number(stored)), number)
    case 'date':
      return (stored) => compareNumbers(Math.floor(Number(stored) / DAY_MS) * DAY_MS, number)
    default:
      return (stored) => compareNumbers(Number(stored), number)
  }
}

/** The kinds as which values are parsed. A number need not fit its column: `age > 29.5` has an answer. */
const parsedKinds: Readonly<Partial<Record<ValueKind, ValueKind>>> = {
  int: 'decimal',
  long: 'decimal',
  float: 'double',
}

/** Returns the value of a condition in the stored form. Integers stay texts. @throws SandboxError INVALID_ARGUMENT */
function parseValue({ column, value }: Condition, kind: ValueKind, format: RowFormat): StoredValue {
  const parsedKind = parsedKinds[kind] ?? kind
  const stored = kind === 'text' ? encodeExactly(value) : toStoredValue(value, parsedKind, format)
  if (stored !== undefined) return stored
  const needs = parsedKind === 'decimal' ? 'double' : parsedKind
  throw invalidFilter(text('filter.wrongValue', { column, value }), text(`tableErrors.needs.${needs}`))
}

const compareNumbers = (left: number, right: number): number =>
  left === right || Object.is(left, right) ? 0 : left - right

/** Compares two numbers exactly. Returns NaN if the stored one is damaged. */
function compareDecimals(stored: string, wanted: string): number {
  if (stored === wanted) return 0
  if (!isDecimal(stored)) return NaN
  const parts = [stored, wanted].map((number) => (normalizeDecimal(number) ?? '').split('.'))
  const scale = Math.max(parts[0]?.[1]?.length ?? 0, parts[1]?.[1]?.length ?? 0)
  const [left = 0n, right = 0n] = parts.map(([whole = '', fraction = '']) =>
    BigInt(whole + fraction.padEnd(scale, '0')),
  )
  return Number(left - right)
}

/** In SQL, blanks at the end of a CHAR do not count. */
const withoutTrailingBlanks = (bytes: Uint8Array): Uint8Array =>
  bytes.subarray(0, bytes.findLastIndex((byte) => byte !== 0x20) + 1)
