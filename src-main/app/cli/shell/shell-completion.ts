import { tokenizeLine } from '#base/strings/split-command-line'
import type { CommandContext } from '../command'
import { completeWords, type NameLookup } from '../completion/complete-words'
import { lookUpNames } from '../completion/look-up-names'
import type { ReachOptions } from '../options'
import { translateLine, expandAlias, watchPrefix } from './aliases'
import type { LineCompleter } from './shell-context'
import { clusterSelectors, type ShellDefaults } from './shell-defaults'
import { shellCommandNames } from './shell-help'

/** Completes the last word of a line, in the shell's cluster and table. */
export async function completeLine(
  line: string,
  defaults: ShellDefaults,
  context: CommandContext,
): ReturnType<LineCompleter> {
  const { words, lastWordAt } = tokenizeLine(line)
  const rawWord = line.slice(lastWordAt)
  const typedPrefix = rawWord === '' ? '' : (words.at(-1) ?? '')
  const precedingWords = wordsBefore(line.slice(0, lastWordAt))
  const tableArgs =
    defaults.table === undefined || words.some((word) => /^--table(?:=|$)/.test(word))
      ? []
      : [`--table=${defaults.table}`]
  const { candidates, paths } = await completeWords(
    [...precedingWords, typedPrefix],
    createNameLookup(defaults.options, context),
    tableArgs,
  )
  const names = [
    ...candidates.map(({ word }) => word),
    ...(precedingWords.length === 0 ? shellCommandNames : []),
    ...(paths === undefined ? [] : await fileNames(typedPrefix, context)),
  ].filter((name) => name.startsWith(typedPrefix))
  const quote = /^['"]/.exec(rawWord)?.[0] ?? ''
  const suffix = names.length === 1 && !names[0]?.endsWith('/') ? `${quote} ` : ''
  // Readline only appends, so the typed part keeps its quoting.
  return [names.map((name) => rawWord + escapeForQuote(name.slice(typedPrefix.length), quote) + suffix), rawWord]
}

/** Splits the start of a line into words, and replaces shell-only commands by ordinary ones with the same arguments. */
function wordsBefore(lineStart: string): readonly string[] {
  const { words } = tokenizeLine(translateLine(lineStart.replace(watchPrefix, '')))
  if (words.length === 0) return []
  const commandWords = expandAlias(words)
  const takesTable = commandWords[0] === 'use' || (words.length === 1 && commandWords.join(' ') === 'table list')
  return takesTable ? ['table', 'show', ...words.slice(1)] : commandWords
}

function escapeForQuote(text: string, quote: string): string {
  if (quote === "'") return text.replaceAll("'", "'\\''")
  return text.replace(quote === '"' ? /["\\]/g : /[\s'"\\|<>;#~]/g, '\\$&')
}

async function fileNames(typedPrefix: string, context: CommandContext): Promise<readonly string[]> {
  const folder = typedPrefix.slice(0, typedPrefix.lastIndexOf('/') + 1)
  const names = (await context.listFolder(folder || '.')).map((name) => folder + name)
  const matches = names.filter((name) => name.startsWith(typedPrefix) && !/\p{C}/u.test(name))
  const [firstMatch] = matches
  const isFolder = firstMatch !== undefined && matches.length === 1 && (await context.listFolder(firstMatch)).length > 0
  return isFolder ? [`${firstMatch}/`] : matches
}

const createNameLookup =
  (options: ReachOptions, context: CommandContext): NameLookup =>
  async (query) => {
    if (clusterSelectors.some((selector) => query.options.has(selector))) return []
    return lookUpNames(context, options, query)
  }
