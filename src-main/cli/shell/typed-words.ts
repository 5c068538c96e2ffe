/** A line, split into words. */
export interface TypedLine {
  readonly words: readonly string[]
  /** Where the last word begins, if the line ends inside it. Otherwise the length of the line. */
  readonly lastWordAt: number
  /** Whether a quote is still open, or the line ends with a backslash. */
  readonly isUnfinished: boolean
  /** The first character that would make a shell redirect output or start another command. */
  readonly operator: string | undefined
}

const word = /(?:[^\s'"\\|<>;]|\\[^]?|'[^']*'?|"(?:[^"\\]|\\[^]?)*"?)+|[|<>;]/g
const quotation = /\\([^]?)|'([^']*)('?)|"((?:[^"\\]|\\[^]?)*)("?)/g
const escapedInQuotes = /\\(?:\n|([$`"\\]))/g

/** Splits as a POSIX shell does, but expands only `~/`. Ignores semicolons at the end. */
export function typedWords(line: string, home?: string): TypedLine {
  const words: string[] = []
  let lastWordAt = line.length
  let isUnfinished = false
  let operator: string | undefined
  const unquote = (_all: string, escaped?: string, single?: string, singleEnd?: string, double = '', end = '') => {
    isUnfinished = (escaped ?? singleEnd ?? end) === ''
    return escaped?.replace('\n', '') ?? single ?? double.replace(escapedInQuotes, '$1')
  }
  for (const { 0: text, index } of line.matchAll(word)) {
    if (text.startsWith('#') || /^;[;\s]*(?:#.*)?$/.test(line.slice(index))) break
    if (/^[|<>;]$/.test(text)) operator ??= text
    else if (text !== '\\\n') {
      const plain = text.replace(quotation, unquote)
      words.push(home !== undefined && text.startsWith('~/') ? home + plain.slice(1) : plain)
      if (index + text.length === line.length) lastWordAt = index
    }
  }
  return { words, lastWordAt, isUnfinished, operator }
}

/** Quotes a word so that {@link typedWords} reads it back. */
export const asTyped = (text: string): string =>
  /^[^\s'"\\|<>;#~][^\s'"\\|<>;]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
