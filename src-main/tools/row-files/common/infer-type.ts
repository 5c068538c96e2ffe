// Infers the type of a column from all its values.
//
// A column starts with every notation of every type as a candidate, and each value eliminates those that could not have
// produced it. The first remaining notation gives the type. Within one notation, different texts are different values,
// so the type loses nothing. No notation of a number produces `007`, so such a column stays text. Only a DECIMAL
// without a precision has both `1` and `1.0`, because it keeps the digits of each value.
import { getOrInsert } from '#base/collections'
import { ExactNumber, exactJsonText } from '#base/strings/exact-json'
import { decodeText } from '#base/strings/visible-text'
import { cellText } from '#database/model/rows/cells'
import {
  formatSqlDate,
  parseSqlDate,
  parseSqlTime,
  parseSqlTimestamp,
  formatSqlTimestamp,
  formatSqlTime,
} from '#database/model/rows/date-time'
import { normalizeDecimal, isDecimal, isPlainDecimal } from '#database/model/rows/decimals'
import { TimeZone } from '#database/model/rows/time-zone'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { BytesJson } from './cell-json'
import { DateOrderInference, withIsoDate } from './day-and-month'
import type { Dialect } from './dialect'
import { bytesOfJson } from './row-json'
import { truncateForQuote } from './truncate-for-quote'

/** One way in which programs write the values of a type. */
interface Notation {
  readonly sqlType: string
  /** Returns whether a CSV field, or a value from `parseExactJson`, is written in this notation. */
  readonly fits: (value: unknown) => boolean
  /** Returns a field as an export would write it. It is set only if exports use another notation. */
  readonly exported?: (field: string) => string
  /** The order of day and month, if the file must show it. */
  readonly isDayFirst?: boolean
}

const UTC = new TimeZone('UTC')

const patternNotation = (sqlType: string, pattern: RegExp, isValid = (_field: string) => true): Notation => ({
  sqlType,
  fits: (value) => typeof value === 'string' && pattern.test(value) && isValid(value),
})

/** Rewrites a number such as `2,5` as `2.5` if the file has semicolons, as spreadsheets write them where the comma is decimal. */
export const withDecimalPoint = (field: string, { delimiter }: Pick<Dialect, 'delimiter'>): string =>
  delimiter === ';' && /^\s*-?\d+,\d+(?:e[+-]\d+)?\s*$/i.test(field) ? field.replace(',', '.') : field

const fitsInBits = (bits: number) => (field: string) =>
  field.length < 10 || BigInt.asIntN(bits, BigInt(field)) === BigInt(field)
const INTEGER_PATTERN = /^(?:0|-?[1-9]\d{0,18})$/
const INTEGER_NOTATIONS = [
  patternNotation('INTEGER', INTEGER_PATTERN, fitsInBits(32)),
  patternNotation('BIGINT', INTEGER_PATTERN, fitsInBits(64)),
]

function isExactDouble(field: string): boolean {
  const shortestForm = String(Number(field))
  return (
    shortestForm === field ||
    (isDecimal(field) && isDecimal(shortestForm) && normalizeDecimal(shortestForm) === normalizeDecimal(field))
  )
}

/**
 * Creates a notation for doubles. An exponent needs its sign, because texts such as `2e5` are often codes.
 * @param integerSuffix the pattern that follows a whole number
 */
const doubleNotation = (integerSuffix: string): Notation => ({
  ...patternNotation(
    'DOUBLE',
    new RegExp(
      String.raw`^-?(?:(?:0|[1-9]\d{0,15})(?:\.\d*[1-9]|${integerSuffix})|[1-9](?:\.\d*[1-9])?[eE][+-]\d{1,3})$`,
    ),
    isExactDouble,
  ),
  exported: (field) => cellText(Number(field)),
})

/** Creates a notation for numbers that always have `scale` decimals, such as prices. A DECIMAL has no negative zero. */
const decimalNotation = (scale: number): Notation =>
  patternNotation(
    `DECIMAL(18,${scale})`,
    new RegExp(String.raw`^(?!-0\.0+$)-?(?:0|[1-9]\d{0,${17 - scale}})\.\d{${scale}}$`),
  )

/** The type that keeps the digits of each value, as PostgreSQL's NUMERIC does. */
const EXACT_DIGITS: Notation = {
  sqlType: 'DECIMAL',
  fits: (value) => typeof value === 'string' && isPlainDecimal(value),
}

function dateNotation(pattern: string, isDayFirst?: boolean): Notation {
  const parse = (field: string) => parseSqlDate(withIsoDate(field, isDayFirst))
  return {
    ...patternNotation('DATE', new RegExp(`^${pattern}$`), (field) => parse(field) !== undefined),
    exported: (field) => formatSqlDate(parse(field) ?? 0) ?? field,
    ...(isDayFirst !== undefined && { isDayFirst }),
  }
}

const YEAR = String.raw`\d{4}`
const PADDED = String.raw`\d\d`
const ANY_WIDTH = String.raw`\d\d?`
const UNPADDED = String.raw`[1-9]\d?`

const DATE_TIME_NOTATIONS: readonly Notation[] = [
  ...[`${YEAR}-${PADDED}-${PADDED}`, `${YEAR}/${PADDED}/${PADDED}`, `${YEAR}/${UNPADDED}/${UNPADDED}`].map((pattern) =>
    dateNotation(pattern),
  ),
  ...['[.]', '/', '-'].flatMap((mark) =>
    [true, false].map((order) => dateNotation([ANY_WIDTH, ANY_WIDTH, YEAR].join(mark), order)),
  ),
  patternNotation(
    'TIME',
    /^(?:[01]\d|2[0-3]):\d\d:\d\d(?:\.\d+)?$/,
    (field) => formatSqlTime(parseSqlTime(field) ?? 0) === field,
  ),
  {
    // Only UTC fits: a TIMESTAMP is an instant, so it would lose another offset and invent one for a local time.
    ...patternNotation('TIMESTAMP', /^\d{4}-.*(?:Z|\+00:00)$/, (field) => parseSqlTimestamp(field, UTC) !== undefined),
    exported: (field) => `${formatSqlTimestamp(parseSqlTimestamp(field, UTC) ?? 0, UTC) ?? field}+00:00`,
  },
]

const SHORTEST_DOUBLE = doubleNotation('')

const CSV_NOTATIONS: readonly Notation[] = [
  ...INTEGER_NOTATIONS,
  { sqlType: 'DOUBLE', fits: (value) => SHORTEST_DOUBLE.fits(value) && cellText(Number(value)) === value },
  ...[1, 2, 3, 4, 5, 6, 7, 8].map(decimalNotation),
  EXACT_DIGITS,
  // Beside exponents, spreadsheets and R write a whole number as 2, and Python writes it as 2.0.
  SHORTEST_DOUBLE,
  doubleNotation(String.raw`\.0`),
  ...[/^(?:true|false)$/, /^(?:True|False)$/, /^(?:TRUE|FALSE)$/].map((pattern) => ({
    ...patternNotation('BOOLEAN', pattern),
    exported: (field: string) => field.toLowerCase(),
  })),
  ...DATE_TIME_NOTATIONS,
]

/** The notations of JSON scalars. JSON has a number type, so `"7"` is text, and `7.0` is the same as `7`. */
const JSON_SCALAR_NOTATIONS: readonly Notation[] = [
  { sqlType: 'VARCHAR', fits: (value) => typeof value === 'string' },
  { sqlType: 'BOOLEAN', fits: (value) => typeof value === 'boolean' },
  ...[...INTEGER_NOTATIONS, patternNotation('DOUBLE', /\d/, isExactDouble)].map(({ sqlType, fits }) => ({
    sqlType,
    // An export writes the doubles that JSON lacks as strings.
    fits: (value: unknown) =>
      value instanceof ExactNumber
        ? fits(value.text)
        : sqlType === 'DOUBLE' && typeof value === 'string' && /^(?:NaN|-?Infinity|-0)$/.test(value),
  })),
]

function isExportedBytes(value: unknown): boolean {
  const bytes = bytesOfJson(value)
  if (bytes === undefined) return false
  const given = value as BytesJson
  return !/[^0-9a-f]/.test(given.hex) && given.text === decodeText(bytes)
}

const JSON_NOTATIONS: readonly Notation[] = [
  ...DATE_TIME_NOTATIONS,
  ...JSON_SCALAR_NOTATIONS,
  ...JSON_SCALAR_NOTATIONS.map(({ sqlType, fits }) => ({
    sqlType: `${sqlType} ARRAY`,
    fits: (value: unknown) => Array.isArray(value) && value.every(fits),
  })),
  { sqlType: 'DECIMAL', fits: (value) => value instanceof ExactNumber && isPlainDecimal(value.text) },
  { sqlType: 'VARBINARY', fits: isExportedBytes },
]

/** Returns whether files often use a word for a missing value. Only the user can be sure: NA is also Namibia. */
export const mayMeanNull = (field: string): boolean => /^(?:#?n\/?a|nan|null|none|\\N|[?.-])$/i.test(field)

/** Returns whether a CSV field is a number, a date or a time in any notation. */
export const looksLikeNumberOrDate = (field: string): boolean =>
  isDecimal(field.trim()) || parseSqlTimestamp(withIsoDate(field.trim(), undefined), UTC) !== undefined

/** Returns a value as a text column stores it. */
export const valueAsText = (value: unknown): string => (typeof value === 'string' ? value : exactJsonText(value))

/** The type of a column, and what the user should know about it. */
export interface InferredType {
  /** The type as SQL writes it, such as `DECIMAL(18,1)`. */
  readonly sqlType: string
  readonly remark?: Text | undefined
  /** The type as part of a key, if that differs. A key has one form for equal numbers, so it cannot keep their digits. */
  readonly inKey?: InferredType | undefined
}

/** Collects the values of one column, and infers its type. It keeps only a few of them. */
export class TypeInference {
  readonly dateOrder = new DateOrderInference()
  readonly #dialect: Dialect
  readonly #isJson: boolean
  #candidates: readonly Notation[]
  #valueCount = 0
  #nullWord: string | undefined
  #hasBlank = false
  #hasFraction = false
  /** The first number such as `1.234` or `1,234`, whose mark may separate thousands, by that mark. */
  readonly #groupedNumbers = new Map<string, { readonly word: string; readonly line: number }>()
  /** The marks that another number shows to be decimal in this column. */
  readonly #decimalMarks = new Set<string>()
  /** The value that eliminated the last notation. */
  #disqualifyingValue: { readonly word: string; readonly line: number; readonly isFirst: boolean } | undefined
  /** For each notation, a remark about the first value that an export would write differently. */
  readonly #exportRemarks = new Map<Notation, Text>()

  constructor(dialect: Dialect) {
    this.#dialect = dialect
    this.#isJson = dialect.format !== 'csv'
    this.#candidates = this.#isJson ? JSON_NOTATIONS : CSV_NOTATIONS
  }

  /**
   * Narrows the candidate types by one non-null CSV field, or one value from `parseExactJson`.
   * @param keepsSpaces whether spaces around a field are part of it, as within quotes
   */
  add(given: unknown, line: number, keepsSpaces: boolean): void {
    if (typeof given === 'string') this.dateOrder.add(given)
    if (this.#disqualifyingValue !== undefined) return
    const field = typeof given === 'string' && !this.#isJson ? (keepsSpaces ? given : given.trim()) : undefined
    if ((field ?? given) === '') {
      this.#hasBlank = true
      return
    }
    if (field !== undefined && mayMeanNull(field)) {
      this.#nullWord ??= field
      return
    }
    const value = field === undefined ? given : withDecimalPoint(field, this.#dialect)
    const mark = /[.,]/.exec(field ?? '')?.[0]
    if (field !== undefined && mark !== undefined) {
      if (/^-?[1-9]\d{0,2}[.,]\d{3}$/.test(field))
        getOrInsert(this.#groupedNumbers, mark, () => ({ word: field, line }))
      else this.#decimalMarks.add(mark)
    }
    this.#valueCount += 1
    this.#hasFraction ||= mark !== undefined || (given instanceof ExactNumber && given.text.includes('.'))
    this.#candidates = this.#candidates.filter(({ fits }) => fits(value))
    if (this.#candidates.length === 0)
      this.#disqualifyingValue = { word: truncateForQuote(valueAsText(given)), line, isFirst: this.#valueCount === 1 }
    if (typeof value !== 'string' || typeof given !== 'string') return
    for (const notation of this.#candidates) {
      const exported: string = this.#exportRemarks.has(notation) ? given : (notation.exported?.(value) ?? value)
      const word = given.trim() === given ? given : JSON.stringify(given)
      if (exported !== given) this.#exportRemarks.set(notation, text('rowFiles.remark.spelling', { word, exported }))
    }
  }

  /** Returns the type. In a file with semicolons, `1.234` and `1,234` may be whole numbers, so their column stays text. */
  result(): InferredType {
    const isDayFirst = this.#dialect.isDayFirst ?? this.dateOrder.isDayFirst
    const possible = this.#candidates.filter((notation) => (notation.isDayFirst ?? isDayFirst) === isDayFirst)
    const inKey = this.#typeOf(possible.find(({ sqlType }) => sqlType !== EXACT_DIGITS.sqlType))
    // Whole numbers that no BIGINT can hold are usually codes.
    return possible[0]?.sqlType === EXACT_DIGITS.sqlType && this.#hasFraction
      ? { ...this.#typeOf(possible[0]), inKey }
      : inKey
  }

  #typeOf(notation: Notation | undefined): InferredType {
    if (notation === undefined || this.#valueCount === 0 || this.#nullWord !== undefined)
      return { sqlType: 'VARCHAR', remark: this.#explainTextFallback() }
    const [, grouped] = [...this.#groupedNumbers].find(([mark]) => !this.#decimalMarks.has(mark)) ?? []
    if (this.#dialect.delimiter === ';' && grouped !== undefined)
      return { sqlType: 'VARCHAR', remark: text('rowFiles.remark.thousands', grouped) }
    const { sqlType } = notation
    const remarks = [
      sqlType.startsWith('BIGINT') ? text('rowFiles.remark.bigint') : undefined,
      this.#exportRemarks.get(notation),
      this.#hasBlank && !/^VAR\w+$/.test(sqlType) ? text('rowFiles.remark.blank') : undefined,
    ]
    const remark = remarks.reduce((first, second) =>
      first && second ? text('rowFiles.remark.both', { first, second }) : (first ?? second),
    )
    return { sqlType, remark }
  }

  /** Explains why the column stays text. Returns undefined if its values are plainly text. */
  #explainTextFallback(): Text | undefined {
    if (this.#valueCount === 0) return this.#nullWord === undefined ? text('rowFiles.remark.empty') : undefined
    if (this.#disqualifyingValue === undefined && this.#nullWord !== undefined)
      return text('rowFiles.remark.nullWord', { type: this.#candidates[0]?.sqlType ?? '', word: this.#nullWord })
    if (this.#disqualifyingValue === undefined && this.#candidates[0]?.isDayFirst !== undefined)
      return text('rowFiles.remark.dateOrder')
    if (this.#isJson) return text('rowFiles.remark.json')
    if (this.#disqualifyingValue === undefined)
      return text(this.#hasFraction ? 'rowFiles.remark.digitsInKey' : 'rowFiles.remark.longNumbers')
    const { word, line, isFirst } = this.#disqualifyingValue
    if (word.includes(':') && looksLikeNumberOrDate(word)) return text('rowFiles.remark.localTime')
    if (isFirst && !looksLikeNumberOrDate(word.replace(/(?<=\d)[.,\s](?=\d{3})/g, '').replace(',', '.')))
      return undefined
    return text('rowFiles.remark.changes', { word: JSON.stringify(word), line })
  }
}
