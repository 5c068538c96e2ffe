import { text as message } from '#locales/base/text'
import { SandboxError } from '../errors/sandbox-error'

/** A JSON number with all its digits, some of which `JSON.parse` would lose. */
export class ExactNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  /** Returns the value as a number, or as a string if it is beyond the range of safe integers. */
  toJSON(): number | string {
    const number = Number(this.text)
    return Math.abs(number) > Number.MAX_SAFE_INTEGER ? this.text : number
  }
}

/**
 * Writes JSON as `JSON.stringify` does, but with strings for 64-bit integers, whose digits many parsers lose, and for
 * `NaN`, `Infinity` and `-Infinity`, which would become null.
 */
export const jsonText = (value: unknown): string =>
  JSON.stringify(value, (_name, member: unknown) =>
    typeof member === 'bigint' || (typeof member === 'number' && !Number.isFinite(member)) ? String(member) : member,
  )

/** Parsing takes hundreds of bytes for each value, however short it is. */
const MAX_VALUES = 1_000_000
const MAX_NAMES = 100_000

/** Returns the error INVALID_ARGUMENT if a JSON text has too many values or names, without parsing it. */
export function valueCountError(text: string): SandboxError | undefined {
  if (text.length <= MAX_NAMES) return undefined
  // Each value in a list or object follows a bracket or a comma.
  const punctuation = /["[{,:]/g
  let values = 0
  let names = 0
  for (let match = punctuation.exec(text); match !== null; match = punctuation.exec(text)) {
    if (match[0] === '"') punctuation.lastIndex = endOfString(text, match.index)
    else if (match[0] === ':') names += 1
    else values += 1
    if (values <= MAX_VALUES && names <= MAX_NAMES) continue
    const limits = { most: MAX_VALUES, names: MAX_NAMES }
    return new SandboxError('INVALID_ARGUMENT', message('inputErrors.tooManyValues', limits))
  }
  return undefined
}

/** Checks the number of values in a JSON text. @throws SandboxError see {@link valueCountError} */
export function checkValueCount(text: string): void {
  const error = valueCountError(text)
  if (error !== undefined) throw error
}

/**
 * Works like `JSON.parse`, but returns an {@link ExactNumber} for each number.
 * @throws SyntaxError
 */
export function parseExactJson(text: string): unknown {
  const parsedValue: unknown = JSON.parse(text)
  const { quotedJson, isLossless } = withQuotedNumbers(text)
  if (quotedJson.length === text.length) return parsedValue
  return withExactNumbers(parsedValue, isLossless ? parsedValue : JSON.parse(quotedJson))
}

/**
 * Puts quotes around every number in valid JSON. It skips strings by hand, because a regular expression fails on
 * strings with millions of characters. `isLossless` says that `String` gives back the text of each parsed number.
 */
function withQuotedNumbers(text: string): { readonly quotedJson: string; readonly isLossless: boolean } {
  const quoteOrNumber = /"|-?\d[\d.eE+-]*/g
  let quotedJson = ''
  let copiedLength = 0
  let isLossless = true
  for (let match = quoteOrNumber.exec(text); match !== null; match = quoteOrNumber.exec(text)) {
    if (match[0] === '"') {
      quoteOrNumber.lastIndex = endOfString(text, match.index)
    } else {
      quotedJson += `${text.slice(copiedLength, match.index)}"${match[0]}"`
      copiedLength = quoteOrNumber.lastIndex
      isLossless &&= String(Number(match[0])) === match[0]
    }
  }
  return { quotedJson: quotedJson + text.slice(copiedLength), isLossless }
}

/** Returns the offset after the string that begins at `start`. */
function endOfString(text: string, start: number): number {
  let quoteIndex = text.indexOf('"', start + 1)
  while (quoteIndex >= 0 && isEscaped(text, quoteIndex)) quoteIndex = text.indexOf('"', quoteIndex + 1)
  return quoteIndex < 0 ? text.length : quoteIndex + 1
}

const MAX_KEPT_STRING_LENGTH = 64 * 1024

/** Empties the long strings of a JSON text, for jsonc-parser: it takes 40 bytes of memory for each escape. */
export function withoutLongStrings(text: string): string {
  if (text.length <= MAX_KEPT_STRING_LENGTH) return text
  let shortened = ''
  let end = 0
  for (let start = text.indexOf('"'); start >= 0; start = text.indexOf('"', end)) {
    shortened += text.slice(end, start)
    end = endOfString(text, start)
    shortened += end - start > MAX_KEPT_STRING_LENGTH ? '""' : text.slice(start, end)
  }
  return shortened + text.slice(end)
}

function isEscaped(text: string, index: number): boolean {
  let backslashes = 0
  while (text[index - 1 - backslashes] === '\\') backslashes += 1
  return backslashes % 2 === 1
}

/** Replaces the numbers in `plain` with exact ones, in place. `quoted` is the same value, with numbers whose `String` is exact. */
function withExactNumbers(plain: unknown, quoted: unknown): unknown {
  if (typeof plain === 'number') return new ExactNumber(String(quoted))
  if (typeof plain !== 'object' || plain === null) return plain
  if (Array.isArray(plain)) return plain.map((member, index) => withExactNumbers(member, (quoted as unknown[])[index]))
  const members = plain as Record<string, unknown>
  const quotedMembers = quoted as Readonly<Record<string, unknown>>
  // `JSON.parse` has made even `__proto__` an own member, so assigning it does not change the prototype.
  for (const name of Object.keys(members)) members[name] = withExactNumbers(members[name], quotedMembers[name])
  return members
}

/** Writes a value of {@link parseExactJson} as JSON, with each number as it was written. */
export function exactJsonText(value: unknown): string {
  if (value instanceof ExactNumber) return value.text
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (Array.isArray(value)) return `[${value.map(exactJsonText).join(',')}]`
  return `{${Object.entries(value)
    .map(([name, member]) => `${JSON.stringify(name)}:${exactJsonText(member)}`)
    .join(',')}}`
}
