// The words and literals of docs/reference/file-formats.md, which the files for both layers of engines share.

import { MEBIBYTE } from '#base/budget'
import { hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { maxInputBytes } from '#base/input-limits'
import type { KeyBounds } from '#database/model/key-range'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'

/** The line with which every file of operations begins. It names the format and its version. */
export const OPERATIONS_HEADER = '# dingo-sandbox operations 1'
export const MAX_FILE_CHARACTERS = maxInputBytes.operations
/** Each word takes time and memory. */
const MAX_FILE_WORDS = 5_000_000
/** A coordinator's recording with hidden values has a word for every 7 characters, and must still open when it is full. */
const MAX_RECORDED_WORDS = 10_000_000
export const MAX_LINE_KEYS = 10_000_000
/** The maximum number of keys in all `put-many` and `delete-many` lines of a file. */
const MAX_FILE_KEYS = 2 * MAX_LINE_KEYS
const MAX_FILE_VALUE_BYTES = 1024 * MEBIBYTE
/**
 * The base limit for the bytes that repetitions such as `'a'*300` expand to. It grows with the file's length, because
 * recordings shorten every value in this way.
 */
const MAX_REPEATED_BYTES = 128 * MEBIBYTE
const REPEATED_BYTES_PER_CHARACTER = 16
/** Examples of byte literals, which error messages quote. */
const BYTES_EXAMPLES = "'text', 0x00ff, 'a'*300"

/**
 * Returns the lines of a file, from line 2 on.
 * @throws SandboxError RUN_FILE_INVALID if the file is too long, or lacks its header
 */
export function linesAfterHeader(source: string): readonly string[] {
  if (source.length > MAX_FILE_CHARACTERS)
    throw invalidLineError(1, text('syntaxErrors.tooLong', { characters: MAX_FILE_CHARACTERS }))
  checkWordCount(source)
  const [headerLine = '', ...lines] = source.split(/\r?\n/)
  if (headerLine.trim() !== OPERATIONS_HEADER) throw invalidLineError(1, unexpectedToken(headerLine, OPERATIONS_HEADER))
  return lines
}

/**
 * Counts the words of a file, which is much faster than parsing it. A line without words counts as one.
 * @throws SandboxError RUN_FILE_INVALID if there are too many
 */
export function checkWordCount(source: string): void {
  if (source.length <= MAX_FILE_WORDS) return
  const maxWords = source.startsWith(`${OPERATIONS_HEADER}\n# calls of `) ? MAX_RECORDED_WORDS : MAX_FILE_WORDS
  // A comment counts only if it has an expected result, which is parsed. The end of a line belongs to its last word.
  const word = /[ \t;]*(?:'[^'\n]*'|[^\s;'#]+|(?=# *expected )#|[^#\n])?[ \t\r;]*(?:#(?! *expected )[^\n]*)?\n?/y
  for (let count = 0; word.lastIndex < source.length && word.test(source); count += 1) {
    if (count === maxWords)
      throw new SandboxError('RUN_FILE_INVALID', text('syntaxErrors.tooManyWords', { words: maxWords }))
  }
}

const invalidLineError = (line: number, reason: Text): SandboxError =>
  new SandboxError('RUN_FILE_INVALID', text('syntaxErrors.line', { line, reason }), { details: { line } })

/** Returns the reason for a token that is not among the `possible` ones. */
export const unexpectedToken = (token: string, possible: string): Text =>
  text('syntaxErrors.notValid', { text: token.slice(0, 40), possible })

const tokenPattern = /\s*(?:(#.*)|(;)|((?:'[^']*'|0x[0-9a-f]*)(?:\*\d+)?|\.\.|=|[^\s;'#.=]+(?:\.(?!\.)[^\s;'#.=]*)*))/iy

/** Limits the total amount of data that a file describes, because a short line can expand to gigabytes. */
export class FileTotals {
  readonly #maxRepeatedBytes: number
  #repeatedBytes = 0
  #keyCount = 0
  #valueBytes = 0

  constructor(characters: number) {
    this.#maxRepeatedBytes = MAX_REPEATED_BYTES + REPEATED_BYTES_PER_CHARACTER * characters
  }

  addRepeated(line: number, bytes: number): void {
    this.#repeatedBytes += bytes
    if (this.#repeatedBytes <= this.#maxRepeatedBytes) return
    throw invalidLineError(
      line,
      text('syntaxErrors.tooManyRepeated', { size: Math.floor(this.#maxRepeatedBytes / MEBIBYTE) }),
    )
  }

  addKeys(line: number, keys: number, bytesPerKey: number): void {
    this.#keyCount += keys
    this.#valueBytes += keys * bytesPerKey
    if (this.#keyCount <= MAX_FILE_KEYS && this.#valueBytes <= MAX_FILE_VALUE_BYTES) return
    throw invalidLineError(
      line,
      text('syntaxErrors.tooManyKeys', { keys: MAX_FILE_KEYS, size: MAX_FILE_VALUE_BYTES / MEBIBYTE }),
    )
  }
}

/** Reads the tokens of one line in order. Its methods throw SandboxError RUN_FILE_INVALID with the line in its details. */
export class LineTokens {
  /** The line's comment, including its `#`. */
  readonly comment: string
  readonly #tokens: readonly string[]
  readonly lineNumber: number
  readonly totals: FileTotals
  #position = 0

  /** Splits a line into tokens. */
  constructor(source: string, line: number, totals: FileTotals) {
    this.totals = totals
    this.lineNumber = line
    const tokens: string[] = []
    let comment = ''
    tokenPattern.lastIndex = 0
    const { length } = source.trimEnd()
    while (tokenPattern.lastIndex < length) {
      const at = tokenPattern.lastIndex
      const match = tokenPattern.exec(source)
      if (match === null) throw invalidLineError(line, unexpectedToken(source.slice(at).trim(), BYTES_EXAMPLES))
      if (match[1] !== undefined) {
        comment = match[1]
        break
      }
      tokens.push(match[2] ?? match[3] ?? '')
    }
    this.#tokens = tokens
    this.comment = comment
  }

  nextToken(): string | undefined {
    return this.#tokens[this.#position++]
  }

  remainingTokens(): readonly string[] {
    return this.#tokens.slice(this.#position)
  }

  requireEnd(): void {
    const surplusToken = this.#tokens[this.#position]
    if (surplusToken !== undefined) throw this.syntaxError(text('syntaxErrors.surplus', { text: surplusToken }))
  }

  parseRange(): KeyBounds {
    const isBytes = (token: string | undefined) => token !== undefined && /^(?:'|0x)/.test(token)
    if (!isBytes(this.peek()) && this.peek() !== '..') return {}
    const start = isBytes(this.peek()) ? this.parseBytes() : undefined
    if (!this.accept('..')) throw this.syntaxError(unexpectedToken(this.peek() ?? '', "'a'..'f'"))
    return { start, end: isBytes(this.peek()) ? this.parseBytes() : undefined }
  }

  parseKey(): Uint8Array {
    const key = this.parseBytes()
    if (key.length === 0) throw this.syntaxError(text('requestErrors.emptyKey'))
    return key
  }

  parseBytes(): Uint8Array {
    const token = this.requireToken(BYTES_EXAMPLES)
    const match = /^(?:'([^']*)'|(0x[0-9a-f]*))(?:\*(\d+))?$/i.exec(token)
    const unitBytes =
      match === null ? undefined : match[1] === undefined ? hexToBytes(match[2] ?? '') : Buffer.from(match[1], 'latin1')
    const repeatCount = Number(match?.[3] ?? 1)
    if (unitBytes === undefined) throw this.syntaxError(unexpectedToken(token, BYTES_EXAMPLES))
    if (Math.max(1, unitBytes.length) * repeatCount > maxInputBytes.value)
      throw this.syntaxError(text('syntaxErrors.longValue', { size: maxInputBytes.value / MEBIBYTE }))
    if (repeatCount === 1) return new Uint8Array(unitBytes)
    this.totals.addRepeated(this.lineNumber, unitBytes.length * repeatCount)
    const bytes = new Uint8Array(unitBytes.length * repeatCount)
    if (bytes.length > 0) Buffer.from(bytes.buffer).fill(unitBytes)
    return bytes
  }

  parseNumber(): number {
    const token = this.requireToken('1')
    if (!/^\d{1,9}$/.test(token)) throw this.syntaxError(unexpectedToken(token, '1'))
    return Number(token)
  }

  requireToken(possible: string): string {
    const token = this.#tokens[this.#position]
    if (token === undefined || token === ';') throw this.syntaxError(text('syntaxErrors.endsEarly', { possible }))
    this.#position += 1
    return token
  }

  accept(token: string): boolean {
    if (this.peek() !== token) return false
    this.#position += 1
    return true
  }

  peek(): string | undefined {
    return this.#tokens[this.#position]
  }

  syntaxError(reason: Text): SandboxError {
    return invalidLineError(this.lineNumber, reason)
  }
}
