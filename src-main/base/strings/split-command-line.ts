// This is not in shell-words.ts, because `--help` quotes words and should not load the texts of errors.

import { text } from '#locales/base/text'
import { SandboxError } from '../errors/sandbox-error'

/** A command line, split into words. */
export interface TokenizedLine {
  readonly words: readonly string[]
  /** The offset of the last word if the line ends inside it, and otherwise the length of the line. */
  readonly lastWordAt: number
  /** Whether a quote is still open, or the line ends with a backslash. */
  readonly isUnfinished: boolean
  /** The quotation mark that is still open, or an empty string. */
  readonly openQuote: string
  readonly endsWithBackslash: boolean
  /** The first character that would make a shell redirect output or start another command. */
  readonly operator: string | undefined
}

/** How {@link tokenizeLine} treats `~` and backslashes. */
export interface SplitOptions {
  /** The home directory, which replaces the `~` of a word that begins with `~/`. */
  readonly home?: string | undefined
  /** Whether backslashes are ordinary characters, as Windows paths need. */
  readonly keepsBackslashes?: boolean
}

/** Words become the arguments of calls, for which the stack has no more room. */
const MAX_WORDS = 100_000

// The repetitions are bounded, because V8 may need stack space for each character that they match.
const piecesWithEscapes = /[^ \t\r\n'"\\|<>;]{1,65536}|[ \t\r\n]{1,65536}|\\?[^]/g
const piecesWithoutEscapes = /[^ \t\r\n'"|<>;]{1,65536}|[ \t\r\n]{1,65536}|[^]/g

/**
 * Splits a line as a POSIX shell does, in linear time. It expands only `~/`, and ignores semicolons at the end.
 * Libraries throw at an open quote or drop it, but the prompt and tab completion need the words of an unfinished line.
 * @throws SandboxError INVALID_ARGUMENT for more than 100,000 words
 */
export function tokenizeLine(line: string, { home, keepsBackslashes = false }: SplitOptions = {}): TokenizedLine {
  const piecePattern = new RegExp(keepsBackslashes ? piecesWithoutEscapes : piecesWithEscapes)
  const words: string[] = []
  let word: string | undefined
  let wordStart = 0
  let openQuote = ''
  let endsWithBackslash = false
  let operator: string | undefined
  let pendingSemicolon: string | undefined

  for (let match = piecePattern.exec(line); match !== null; match = piecePattern.exec(line)) {
    let [piece] = match
    const isEscape = !keepsBackslashes && piece.startsWith('\\')
    if (isEscape && piece === '\\\n') continue
    if (openQuote === '' && /^[ \t\r\n|<>;]/.test(piece)) {
      if (word !== undefined) words.push(word)
      word = undefined
      if (piece === ';') pendingSemicolon = piece
      else if ('|<>'.includes(piece)) operator ??= pendingSemicolon ?? piece
      continue
    }
    if (word === undefined) {
      if (piece.startsWith('#')) break
      if (words.length === MAX_WORDS)
        throw new SandboxError('INVALID_ARGUMENT', text('inputErrors.tooManyWords', { most: MAX_WORDS }))
      if (home !== undefined && piece.startsWith('~/')) piece = home + piece.slice(1)
      operator ??= pendingSemicolon
      word = ''
      wordStart = match.index
    }
    if (isEscape) {
      endsWithBackslash = piece === '\\'
      word += openQuote === '' || /^\\[$`"\\]?$/.test(piece) ? piece.slice(1) : piece
    } else if (piece === "'" && openQuote === '') {
      const closingQuoteIndex = line.indexOf("'", piecePattern.lastIndex)
      word += line.slice(piecePattern.lastIndex, closingQuoteIndex < 0 ? line.length : closingQuoteIndex)
      piecePattern.lastIndex = closingQuoteIndex < 0 ? line.length : closingQuoteIndex + 1
      if (closingQuoteIndex < 0) openQuote = piece
    } else if (piece === '"') openQuote = openQuote === '' ? piece : ''
    else word += piece
  }

  if (word !== undefined) words.push(word)
  const lastWordAt = word === undefined ? line.length : wordStart
  const isUnfinished = openQuote !== '' || endsWithBackslash
  return { words, lastWordAt, isUnfinished, openQuote, endsWithBackslash, operator }
}

/**
 * Splits a complete command as {@link tokenizeLine} does.
 *
 * @throws SandboxError INVALID_ARGUMENT for an open quote, a pipe, a redirection or a second command
 */
export function splitCommandLine(line: string, options?: SplitOptions): readonly string[] {
  const { words, isUnfinished, operator } = tokenizeLine(line, options)
  if (isUnfinished) throw new SandboxError('INVALID_ARGUMENT', text('advice.closeQuote'))
  if (operator !== undefined) throw new SandboxError('INVALID_ARGUMENT', text('advice.quoteOperator', { operator }))
  return words
}
