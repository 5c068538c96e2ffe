import { listOptions } from '#app/options/option-table'
import { screenOptions } from '#app/options/start-options.mjs'
import { maxOf } from '#base/collections'
import { tokenizeLine, type TokenizedLine } from '#base/strings/split-command-line'
import { exitStatus, type CommandContext } from '../command'
import {
  completeArguments,
  completeWords,
  type CompletionCandidate,
  type NameLookup,
  type NameQuery,
  type WordCompletion,
} from './complete-words'

/** Bash's COMP_TYPE when it only lists the candidates. */
const BASH_COMP_TYPE_LIST = '63'
const BASH_LIST_COLUMNS = 78

/**
 * Prints the completions for the scripts of `completion`. The first line is `files`, `folders` or `words`; each other
 * line is a candidate in the form that the shell needs.
 * @param args the shell, and the line before and after the cursor; from bash also the text that it replaces, and
 * COMP_TYPE
 */
export async function printCompletions(args: readonly string[], context: CommandContext): Promise<number> {
  const [shell, textBefore = '', textAfter = '', replacedText = '', bashType] = args
  const typed = lineUpToCursor(textBefore)
  const firstArgumentIndex = Math.max(0, typed.words.slice(0, -1).findIndex(isProgram)) + 1
  const expandHome = (word: string) => word.replace(/^~(?=\/)/, () => context.environment['HOME'] ?? '~')
  const words = [...typed.words.slice(firstArgumentIndex, -1).map(expandHome), typed.words.at(-1) ?? '']
  // Skip the first word, which is the rest of the word under the cursor.
  const later = tokenizeLine(`-${textAfter}`).words.slice(1).map(expandHome)
  const { candidates, paths = 'words' } = await completeCommandLine(words, (query) => lookUp(query, context), later)
  let lines: readonly string[]
  if (shell === 'zsh') lines = candidates.map(zshLine)
  else if (shell !== 'bash') lines = candidates.map(({ word, description }) => `${word}\t${description}`)
  // Bash inserts a single candidate even when asked to list.
  else if (bashType === BASH_COMP_TYPE_LIST && candidates.length > 1) lines = bashList(candidates, typed, replacedText)
  else lines = candidates.flatMap(({ word }) => quoteForBash(word, typed, replacedText) ?? [])
  await context.output.write(`${[paths, ...lines].join('\n')}\n`)
  return exitStatus.ok
}

/** Whether a word names this program, which can follow `sudo` or variables. */
const isProgram = (word: string): boolean => /(?:^|\/)dingo-sandbox$/.test(word)

/** Completes a command line. In the place of a command, it also offers the options and files that open the screens. */
function completeCommandLine(
  words: readonly string[],
  lookUpName: NameLookup,
  wordsAfter: readonly string[],
): Promise<WordCompletion> {
  if (!/^-|[./~]/.test(words[0] ?? '')) return completeWords(words, lookUpName, wordsAfter)
  const options = listOptions({ ...screenOptions, version: { help: 'print the version' } })
  const launchSyntax = { path: [], words: '[FILE]', load: () => Promise.resolve({ options }) }
  return completeArguments(launchSyntax, words.slice(0, -1), words.at(-1) ?? '', wordsAfter, undefined)
}

async function lookUp(query: NameQuery, context: CommandContext): Promise<readonly CompletionCandidate[]> {
  if (query.kind === 'connection') {
    const connections = await context.savedConnections(context.output)
    return connections.map(({ name, coordinators }) => ({ word: name, description: coordinators.join(', ') }))
  }
  const { lookUpNames } = await import('./look-up-names')
  // Without `access`, a connection through SSH fails before it could ask for a password.
  return lookUpNames({ ...context, access: undefined }, query.options, query)
}

/** Splits a line into words. The last is the one under the cursor, and is empty after a space. */
function lineUpToCursor(line: string): TokenizedLine {
  const typedLine = tokenizeLine(line)
  return typedLine.lastWordAt < line.length ? typedLine : { ...typedLine, words: [...typedLine.words, ''] }
}

/** Quotes a candidate, because bash inserts it verbatim. Returns undefined if it would escape from an open quote. */
function quoteForBash(
  word: string,
  { words, openQuote, endsWithBackslash }: TokenizedLine,
  replacedText: string,
): string | undefined {
  const suffix = word.slice(words.at(-1)?.length)
  const prefix = endsWithBackslash ? replacedText.slice(0, -1) : replacedText
  if (openQuote === '') return prefix + suffix.replace(/[^\w%+,./:=\u0080-\uffff-]/g, '\\$&')
  return (openQuote === '"' ? /["$`\\!]/ : /'/).test(suffix) ? undefined : prefix + suffix
}

/** Formats candidates with their descriptions. Bash has no descriptions, but lists any text that it gets. */
function bashList(
  candidates: readonly CompletionCandidate[],
  typedLine: TokenizedLine,
  replacedText: string,
): readonly string[] {
  const words = candidates.map(({ word }) => quoteForBash(word, typedLine, replacedText) ?? word)
  const width = maxOf(words.map((word) => word.length))
  return candidates.map(({ description }, index) => {
    const word = words[index] ?? ''
    const line = description === '' ? word : `${word.padEnd(width)}  (${description})`
    const maxLength = Math.max(BASH_LIST_COLUMNS, width + 20)
    return line.length <= maxLength ? line : `${line.slice(0, maxLength - 4)}...)`
  })
}

/** Formats a candidate for zsh's `_describe`, which quotes the word when it inserts it. */
function zshLine({ word, description }: CompletionCandidate): string {
  const name = word.replace(/[\\:]/g, '\\$&')
  return description === '' ? name : `${name}:${description.replaceAll('\\', '\\\\')}`
}
