import { hexToBytes } from '#base/bytes/hex'
import { shortFloat } from '#base/strings/short-float'
import type { ScalarValue } from './cells'
import {
  formatSqlDate,
  parseSqlDate,
  parseSqlTime,
  parseSqlTimestamp,
  formatSqlTimestamp,
  formatSqlTime,
} from './date-time'
import { normalizeDecimal, isDecimal } from './decimals'
import type { RowFormat, ValueKind } from './row-columns'

/** A value in its stored form: dates and times as ms, texts as UTF-8, everything else as in {@link ScalarValue}. */
export type StoredValue = ScalarValue

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
const encoder = new TextEncoder()

/** Decodes bytes as text. Returns undefined if they are not UTF-8. */
export function decodeUtf8(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes)
  } catch {
    return undefined
  }
}

/** Converts a stored value to its form for display. Returns undefined if it is invalid for the type. */
export function toDisplayValue(
  value: StoredValue,
  kind: ValueKind,
  { timeZone, hasStoredValues }: RowFormat,
): ScalarValue | undefined {
  if (hasStoredValues) return value
  switch (kind) {
    case 'text':
      return decodeUtf8(value as Uint8Array)
    case 'date':
      return formatSqlDate(Number(value))
    case 'time':
      return formatSqlTime(Number(value))
    case 'timestamp':
      return formatSqlTimestamp(Number(value), timeZone)
    case 'float':
      return shortFloat(Number(value))
    default:
      return value
  }
}

/** Converts a value or its text to the stored form. Returns undefined if it is invalid for the type. */
export function toStoredValue(
  value: ScalarValue,
  kind: ValueKind,
  { timeZone, hasStoredValues }: RowFormat,
): StoredValue | undefined {
  if (hasStoredValues) return value
  switch (kind) {
    case 'boolean':
      return booleansByText.get(String(value).trim().toLowerCase())
    case 'int': {
      const integer = parseInteger(value, 32)
      return integer === undefined ? undefined : Number(integer)
    }
    case 'long':
      return parseInteger(value, 64)
    case 'float':
    case 'double': {
      const text = String(value).trim()
      if (nonFiniteTexts.has(text)) return Number(text)
      const number = typeof value === 'number' ? value : isDecimal(text) ? Number(text) : NaN
      return Number.isFinite(kind === 'float' ? Math.fround(number) : number) ? number : undefined
    }
    case 'decimal': {
      const text = String(value).trim()
      return isDecimal(text) ? text : undefined
    }
    case 'text':
      return typeof value === 'string' ? encoder.encode(value) : undefined
    case 'bytes':
      return typeof value === 'string' ? hexToBytes(value) : value instanceof Uint8Array ? value : undefined
    case 'date':
      return parseSqlDate(String(value).trim())
    case 'time':
      return parseSqlTime(String(value).trim())
    case 'timestamp':
      return parseSqlTimestamp(String(value).trim(), timeZone)
  }
}

const booleansByText: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['1', true],
  ['false', false],
  ['0', false],
])

/** The texts of non-finite numbers. Rows can hold them, although SQL cannot write them. */
const nonFiniteTexts: ReadonlySet<string> = new Set(['NaN', 'Infinity', '-Infinity'])

const MAX_INT64_DIGITS = 19

function parseInteger(value: ScalarValue, bits: number): bigint | undefined {
  // A number beyond the safe integers may already have lost digits.
  if (typeof value === 'number' && !Number.isSafeInteger(value)) return undefined
  const input = String(value).trim()
  // Nine digits fit into every type, and converting them through a number is faster.
  if (/^-?\d{1,9}$/.test(input)) return BigInt(Number(input))
  const isPlain = /^-?\d{1,19}$/.test(input)
  const text = isPlain ? input : isDecimal(input) ? normalizeDecimal(input, MAX_INT64_DIGITS, 0) : undefined
  if (text === undefined) return undefined
  const integer = BigInt(text)
  return BigInt.asIntN(bits, integer) === integer ? integer : undefined
}
