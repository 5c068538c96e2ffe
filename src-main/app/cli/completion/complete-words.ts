import { listOptions, type Option } from '#app/options/option-table'
import { parseOptions } from '#app/options/parse-options'
import { printableLine } from '#base/strings/visible-text'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { commandFirst, wordIndexes } from '../command-first'
import { matchCommand, commands, type ListedCommand } from '../command-list'
import { helpOption, type ReachOptions } from '../options'

/** A word that Tab can insert. Neither text has control characters, but a shell must still quote the word. */
export interface CompletionCandidate {
  readonly word: string
  /** A one-line description, which may be empty. */
  readonly description: string
}

/** The completions for one word. */
export interface WordCompletion {
  /** The candidates, each of which begins with the typed word and replaces all of it. */
  readonly candidates: readonly CompletionCandidate[]
  /** The kind of path that the word may also be, if any. */
  readonly paths?: 'files' | 'folders' | undefined
}

/** A query for names that the definitions of the commands do not have, such as those of tables. */
export interface NameQuery {
  readonly kind: 'table' | 'schema' | 'region' | 'store' | 'key' | 'connection'
  /** The prefix typed so far. */
  readonly typed: string
  /** The valid options of the line, such as `--table` and `--coordinators`. */
  readonly options: ReachOptions
  /** The REGION that the line names before the cursor, as typed. */
  readonly region?: string | undefined
}

/** Looks up names to suggest, as `clusterNames` does. The names are untrusted and need not match. Errors are ignored. */
export type NameLookup = (query: NameQuery) => Promise<readonly CompletionCandidate[]>

type Arguments = Pick<ListedCommand, 'path' | 'words'> & { load(): Promise<{ readonly options: readonly Option[] }> }

const MAX_CANDIDATES = 1_000
const MAX_WORD_CHARACTERS = 200
const MAX_DESCRIPTION_CHARACTERS = 100

/**
 * Completes a command line.
 * @param words the words up to the cursor, without quotes and the program's name. The last one is completed; it is
 * empty after a space.
 * @param lookUp finds tables, regions, stores and keys, which are otherwise not suggested
 * @param later the words after the cursor, of which only the options matter
 */
export async function completeWords(
  words: readonly string[],
  lookUp?: NameLookup,
  later: readonly string[] = [],
): Promise<WordCompletion> {
  const typed = words.at(-1) ?? ''
  const isHelp = words.length > 1 && words[0] === 'help'
  const before = await commandFirst(words.slice(isHelp ? 1 : 0, -1))
  const indexes = wordIndexes([...before, ''])
  const subcommands = indexes.includes(before.length) ? nextCommandWords(indexes.flatMap((at) => before[at] ?? [])) : []
  const listed = matchCommand(before)
  if (listed === undefined || isHelp) return { candidates: matchingCandidates(subcommands, typed) }
  const { candidates, paths } = await completeArguments(listed, before.slice(listed.path.length), typed, later, lookUp)
  return { candidates: [...matchingCandidates(subcommands, typed), ...candidates], paths }
}

function nextCommandWords(wordsBefore: readonly string[]): readonly CompletionCandidate[] {
  const matchingCommands = commands.filter(({ path }) => wordsBefore.every((word, index) => path[index] === word))
  const names = new Set(matchingCommands.flatMap(({ path }) => path[wordsBefore.length] ?? []))
  return [...names].map((word) => {
    const group = matchingCommands.filter(({ path }) => path[wordsBefore.length] === word)
    const exactCommand = group.find(({ path }) => path.length === wordsBefore.length + 1)
    return { word, description: exactCommand?.summary ?? group.map(({ path }) => path.at(-1)).join(', ') }
  })
}

/** Completes the words that follow the name of a command; see {@link completeWords}. */
export async function completeArguments(
  command: Arguments,
  args: readonly string[],
  typed: string,
  wordsAfter: readonly string[],
  lookUp: NameLookup | undefined,
): Promise<WordCompletion> {
  const known = [...(await command.load()).options, ...listOptions(helpOption)]
  const { words, waiting, hasEnded } = parsePartialArguments(args, known)
  const region = placeholdersOf(command)[0] === 'REGION' ? words[0] : undefined
  const { given } = parsePartialArguments([...args, typed, ...wordsAfter], known, args.length)
  const options = parseOptions(
    given.filter((arg) => isValid(arg, known)),
    known,
  )
  const complete = async (value: ArgumentValues, prefix: string): Promise<WordCompletion> => {
    const query = value.kind && { kind: value.kind, typed: typed.slice(prefix.length), options, region }
    const names = (query && (await lookUp?.(query).catch(() => []))) ?? []
    const choices = (value.choices ?? []).map((word) => ({ word, description: '' }))
    // A table with the name `--force` must not become an option.
    const candidates = [...choices, ...names].filter(({ word }) => word !== '' && !word.startsWith('-'))
    return {
      candidates: matchingCandidates(
        candidates.map((candidate) => ({ ...candidate, word: prefix + candidate.word })),
        typed,
      ),
      paths: value.paths,
    }
  }
  const completeValue = (option: Option, prefix: string) => {
    const isList = option.placeholder?.endsWith(',...') === true && typed.includes(',')
    return complete(valuesOfOption(option), isList ? typed.slice(0, typed.lastIndexOf(',') + 1) : prefix)
  }
  if (waiting !== undefined) return completeValue(waiting, '')
  const unusedOptions = known
    .filter((option) => option.repeatable === true || !options.has(option))
    .map(({ name, help }) => ({ word: `--${name}`, description: help }))
  const optionCandidates = matchingCandidates(unusedOptions, typed)
  if (!hasEnded && typed.startsWith('-')) {
    const option = known.find(({ name, placeholder }) => placeholder !== undefined && typed.startsWith(`--${name}=`))
    return option === undefined ? { candidates: optionCandidates } : completeValue(option, `--${option.name}=`)
  }
  const placeholder = placeholdersOf(command)[words.length]
  if (placeholder === undefined) return { candidates: hasEnded ? [] : optionCandidates }
  return complete(valuesOfPositional(command, placeholder), '')
}

/**
 * Parses arguments that may be incomplete or wrong, leaving out an option at the index `cursorIndex`. Returns the valid
 * options, the option that still needs its value, the positional arguments, and whether `--` has ended the options.
 */
function parsePartialArguments(args: readonly string[], knownOptions: readonly Option[], cursorIndex = -1) {
  const optionArgs = new Map<string, string>()
  let waiting: Option | undefined
  const words: string[] = []
  let hasEnded = false
  for (const [index, arg] of args.entries()) {
    const addOption = ({ name, repeatable }: Option, text: string) => {
      if (index !== cursorIndex) optionArgs.set(repeatable === true ? text : name, text)
    }
    if (waiting !== undefined) {
      addOption(waiting, `--${waiting.name}=${arg}`)
      waiting = undefined
    } else if (hasEnded || arg === '-' || !arg.startsWith('-')) words.push(arg)
    else if (index === cursorIndex) continue
    else if (arg === '--') hasEnded = true
    else {
      const option = knownOptions.find(({ name }) => arg.split('=')[0] === `--${name}`)
      if (option === undefined) continue
      if (option.placeholder === undefined) addOption(option, `--${option.name}`)
      else if (arg.includes('=')) addOption(option, arg)
      else waiting = option
    }
  }
  return { given: [...optionArgs.values()], waiting, words, hasEnded }
}

function isValid(arg: string, known: readonly Option[]): boolean {
  try {
    return Boolean(parseOptions([arg], known))
  } catch {
    return false
  }
}

interface ArgumentValues extends Pick<WordCompletion, 'paths'> {
  readonly choices?: readonly string[]
  readonly kind?: NameQuery['kind']
}

const valuesByPlaceholder: Readonly<Record<string, ArgumentValues>> = {
  FILE: { paths: 'files' },
  MODULE: { paths: 'files' },
  COMMAND: { paths: 'files' },
  ENGINE: { paths: 'files', choices: rawEngineNames },
  DIR: { paths: 'folders' },
  TABLE: { kind: 'table' },
  REGION: { kind: 'region' },
  TARGET: { kind: 'region' },
  STORE: { kind: 'store' },
  KEY: { kind: 'key' },
  START: { kind: 'key' },
  END: { kind: 'key' },
}

/** The options whose value is a name of the same kind: `--table` takes a table. */
const namedKinds = ['table', 'schema', 'region', 'connection'] as const

/** Returns the values that fit a placeholder such as `FILE`, `on|off`, or `rocksdb|level|MODULE`. */
function valuesOfPlaceholder(placeholder: string): ArgumentValues {
  const parts = placeholder.split('|')
  const choices = parts.filter((part) => parts.length > 1 && part !== part.toUpperCase())
  return { choices, ...valuesByPlaceholder[parts.at(-1) ?? ''] }
}

function valuesOfOption({ name, placeholder = '', suggestions, choices = suggestions }: Option): ArgumentValues {
  const kind = namedKinds.find((each) => each === name)
  return { ...valuesOfPlaceholder(placeholder), ...(kind && { kind }), ...(choices && { choices }) }
}

function valuesOfPositional({ path: [group, verb] }: Arguments, placeholder: string): ArgumentValues {
  if (verb === 'create') return {}
  if (group === 'table' && placeholder === 'NAME') return { kind: 'table' }
  if (group === 'region' && placeholder === 'ID') return { kind: 'region' }
  return valuesOfPlaceholder(placeholder)
}

/** Returns the placeholders of a command's arguments. If the command has several forms, the first one counts. */
const placeholdersOf = ({ words }: Arguments): readonly string[] => words.split(' | ')[0]?.match(/[^ [\]]+/g) ?? []

/**
 * Returns the distinct candidates that begin with `typed`, except those with control characters, which escaping would
 * turn into other names.
 */
function matchingCandidates(candidates: readonly CompletionCandidate[], typed: string): readonly CompletionCandidate[] {
  const matches = candidates.filter(({ word }) => word.startsWith(typed) && word.length <= MAX_WORD_CHARACTERS)
  return (
    [...new Map(matches.map((candidate) => [candidate.word, candidate])).values()]
      .filter(({ word }) => oneLine(word) === word)
      // With the last one, the candidates' common prefix is no longer than that of all names.
      .filter((_, index, all) => index < MAX_CANDIDATES || index === all.length - 1)
      .map(({ word, description }) => ({ word, description: truncateDescription(description) }))
  )
}

const truncateDescription = (text: string): string =>
  oneLine(text.length > MAX_DESCRIPTION_CHARACTERS ? `${text.slice(0, MAX_DESCRIPTION_CHARACTERS - 3)}...` : text)

/** Escapes control characters. The fast path for ASCII avoids compiling the patterns of `printableLine`. */
const oneLine = (text: string): string => (/^[ -~]*$/.test(text) ? text : printableLine(text))
