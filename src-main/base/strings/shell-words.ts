import { isWindows } from './platform'

/** The characters that sh, fish or PowerShell would interpret between double quotes. */
const specialInDoubleQuotes = /[$`"!“”„]|\\(?:[\\\n]|$)/

/** Quotes a word if needed, so that a POSIX shell and `tokenizeLine` read it back and run nothing in it. */
export function quoteForPosix(word: string): string {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word
  if (!specialInDoubleQuotes.test(word)) return `"${word}"`
  // Between single quotes, fish interprets backslashes, and PowerShell takes a curly quote for the end.
  return `'${word.replace(/['‘’‚‛\\]/g, (character) => (character === '\\' ? String.raw`'\\'` : `'"${character}"'`))}'`
}

/** Quotes a word for PowerShell, if necessary. It prefers double quotes, because cmd does not understand single ones. */
function quoteForPowerShell(word: string): string {
  // PowerShell turns a,b into a list, expands @a, splits -a.b, and drops --.
  if (/^(?:[\w./][\w@+=:./-]*|--?\w[\w+=-]*|-)$/.test(word)) return word
  return /[$`"“”„]|\\$/.test(word) ? `'${word.replace(/['‘’‚‛]/g, '$&$&')}'` : `"${word}"`
}

/**
 * Quotes a word, if necessary, for the user's shell: PowerShell on Windows, and a POSIX shell elsewhere. Use it for
 * every name in a command that the user may copy.
 */
export const shellQuote = (word: string): string => (isWindows() ? quoteForPowerShell(word) : quoteForPosix(word))

/**
 * Joins words into the value of `--exec`, which this program splits itself. On Windows it uses single quotes, because
 * Windows PowerShell 5.1 loses double quotes inside an argument.
 */
export function execLine(words: readonly string[]): string {
  const quoteForWindows = (word: string) => (/^[^\s'"|<>;#]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`)
  return words.map(isWindows() ? quoteForWindows : quoteForPosix).join(' ')
}

/** Joins words into a command line, quoting each with {@link shellQuote}. */
export const shellJoin = (words: readonly string[]): string => words.map(shellQuote).join(' ')
