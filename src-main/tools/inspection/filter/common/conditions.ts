// The text of a filter, such as `city = Ulm and age >= 30`, in commands, the library, MCP and the address of Data.
// A value needs no quotes, so that it is easy to type in a shell. It then ends at "and", and is refused if it might be
// a mistyped condition, because a filter that finds nothing would look like an answer.

import { SandboxError } from '#base/errors/sandbox-error'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'

/** The operators of conditions, as {@link formatConditions} writes them. */
export const operators = ['=', '!=', '<', '<=', '>', '>=', 'contains', 'is null', 'is not null'] as const

export type Operator = (typeof operators)[number]

/** A condition on one column. Its value is a text, because only the column's type says what it means. */
export interface Condition {
  readonly column: string
  readonly operator: Operator
  /** It is empty if the operator takes no value. */
  readonly value: string
  /** Whether the value had quotes. That makes it a text where a column has no type, or where its order is in doubt. */
  readonly isQuoted?: boolean
}

/** The maximum number of characters in a filter. */
export const MAX_FILTER_LENGTH = 4_096

/** The number of rows that a filter reads from a remote cluster before it asks the user. */
export const MAX_UNASKED_ROWS = 1_000_000

/** The number of rows that Data filters with one request to a remote cluster. */
export const REMOTE_ROWS_PER_REQUEST = 2_000

/** Whether an operator compares with a value. */
export const takesValue = (operator: Operator): boolean => !operator.startsWith('is ')

/** Matches the beginning of a number, an amount, a date or a time, such as `-1`, `$50`, `9%`, `15-Dec-2019` or `Dec 15`. */
const NUMBER_OR_DATE = /^(?:[-+(.,\p{Sc}]+ ?)?\d|^(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*\.?[ -]\d/iu

/** Whether a condition asks for the order of a number or a date. Texts have another order: "9" is greater than "50". */
export const ordersByNumber = ({ operator, value }: Condition): boolean =>
  /^[<>]/.test(operator) &&
  NUMBER_OR_DATE.test(value) &&
  !NEEDS_QUOTES.test(value) &&
  !/\s(?:$|(?:and|or)(?!\S))/i.test(value)

const OPERATOR = String.raw`<=|>=|<>|!=|==|[=<>]|\scontains(?![^\s"'])|\sis\s+(?:not\s+)?null(?!\S)`
/** Matches the name of a column, in quotes or plain, and an operator. */
const HEAD = new RegExp(String.raw`^(?:"((?:[^"]|"")*)"\s*?|((?:(?!\s(?:and|or)\s)[^=<>])+?))(${OPERATOR})`, 'i')
const QUOTED_VALUE = /^"((?:[^"]|"")*)"(?!")|^'((?:[^']|'')*)'(?!')/
/** Matches operators, the joiners of other languages, and the quotes of word processors. */
const NEEDS_QUOTES = /[=<>]|&&|\|\||;$|^[~`“”„‘’「]|\s(?:contains|is\s+(?:not\s+)?null)(?!\S)/i
const SYNONYMS: Readonly<Record<string, Operator>> = { '==': '=', '<>': '!=' }

/** Matches `NAME=VALUE`, where the name has no operator and no space before `=`. */
const PLAIN_EQUALITY = /^(?!")([^=<>]*[^=<>!\s])=(?:"(.*)"|(.*))$/s

/**
 * Parses one or more conditions that are joined by "and".
 * @param hasPlainEquality whether everything after the `=` of `NAME=VALUE` is the value, as in `search`
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseConditions(filter: string, { hasPlainEquality = false } = {}): readonly Condition[] {
  const [, name, quotedValue, plainValue = ''] = (hasPlainEquality && PLAIN_EQUALITY.exec(filter)) || []
  if (name !== undefined && !/\s(?:contains|is)\s/i.test(name))
    return [{ column: name, operator: '=', value: quotedValue ?? plainValue, isQuoted: quotedValue !== undefined }]
  if (filter.length > MAX_FILTER_LENGTH) throw invalidFilter(text('filter.tooLong', { most: MAX_FILTER_LENGTH }))
  const conditions: Condition[] = []
  for (let rest = filter.trim(); ;) {
    const [head, quotedName, plainName = '', spelling = ''] = HEAD.exec(rest) ?? []
    if (head === undefined)
      throw invalidFilter(text('filter.notACondition', { words: rest }), text('filter.advice.syntax'))
    const column = quotedName?.replaceAll('""', '"') ?? plainName.trim()
    const operator = SYNONYMS[spelling] ?? (spelling.trim().toLowerCase().replace(/\s+/g, ' ') as Operator)
    rest = rest.slice(head.length)
    const { length, ...value } = takesValue(operator) ? readValue(column, rest) : { value: '', length: 0 }
    conditions.push({ column, operator, ...value })
    rest = rest.slice(length).trim()
    if (rest === '') return conditions
    if (/^or\s/i.test(rest)) throw invalidFilter(text('filter.noOr'), text('filter.advice.or'))
    if (!/^and\s/i.test(rest))
      throw invalidFilter(text('filter.afterCondition', { column, words: rest }), text('filter.advice.syntax'))
    rest = rest.slice('and'.length).trim()
  }
}

/** Reads the value at the start of a text, and returns it with the number of characters that it takes. */
function readValue(
  column: string,
  source: string,
): Pick<Condition, 'value' | 'isQuoted'> & { readonly length: number } {
  const start = source.trimStart()
  if (/^["']/.test(start)) {
    const [quoted, inDouble, inSingle = ''] = QUOTED_VALUE.exec(start) ?? []
    if (quoted === undefined) throw invalidFilter(text('filter.openQuote', { column }), text('filter.advice.quotes'))
    const value = inDouble?.replaceAll('""', '"') ?? inSingle.replaceAll("''", "'")
    return { value, isQuoted: true, length: source.length - start.length + quoted.length }
  }
  // At the start, the word is a value, such as the state OR.
  const length = /(?<=\S)\s+(?:and|or)(?!\S)/i.exec(source)?.index ?? source.length
  const value = source.slice(0, length).trim()
  if (value === '') throw invalidFilter(text('filter.noValue', { column }), text('filter.advice.quotes'))
  if (NEEDS_QUOTES.test(value))
    throw invalidFilter(text('filter.needsQuotes', { column, value }), text('filter.advice.syntax'))
  if (/^null$/i.test(value)) throw invalidFilter(text('filter.comparesNull', { column }), text('filter.advice.isNull'))
  return { value, length }
}

/** Reverses {@link parseConditions}. */
export const formatConditions = (conditions: readonly Condition[]): string =>
  conditions
    .map((condition) => {
      const { column, operator, value, isQuoted } = condition
      if (!takesValue(operator)) return `${quote(column)} ${operator}`
      const literal = !ordersByNumber(condition) ? quote(value) : isQuoted === true ? inQuotes(value) : value
      return `${quote(column)} ${operator} ${literal}`
    })
    .join(' and ')

/** Returns the value of a condition as a field of a form shows it: with quotes only where they make a number a text. */
export const fieldValueOf = (condition: Condition): string =>
  condition.isQuoted === true && ordersByNumber(condition) ? `"${condition.value}"` : condition.value

/** Reverses {@link fieldValueOf}. */
export function conditionOfField(typed: Condition): Condition {
  const [, mark, value = ''] = /^\s*(["']?)(.*?)\1\s*$/.exec(typed.value) ?? []
  return ordersByNumber({ ...typed, value }) ? { ...typed, value, isQuoted: mark !== '' } : typed
}

const quote = (word: string): string =>
  /^(?!(?:and|or|null|is|contains)$)[\p{L}\p{N}_.:-]+$/iu.test(word) ? word : inQuotes(word)

const inQuotes = (word: string): string => `"${word.replaceAll('"', '""')}"`

/** Creates the error INVALID_ARGUMENT for a filter. `details.field` distinguishes it from the errors of a scan. */
export const invalidFilter = (message: Text, advice?: Text): SandboxError =>
  new SandboxError('INVALID_ARGUMENT', message, { advice, details: { field: 'where' } })
