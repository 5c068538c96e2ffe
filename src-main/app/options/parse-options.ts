// The only parser of options: for the commands, the shell, completion, the window and the server.

import { parseArgs } from 'node:util'
import { SandboxError } from '#base/errors/sandbox-error'
import { nearestName } from '#base/strings/nearest-name'
import { text } from '#locales/app/text'
import type { TextValue } from '#locales/text'
import type { Option, OptionValues } from './option-table'

/**
 * A parsed command line with the values of its options, as in `options.limit` or `options['no-wait']`.
 * @template Optional options that only some callers of a function have
 */
export type Options<Table, Optional = unknown> = ParsedOptions & OptionValues<Table> & Partial<OptionValues<Optional>>

/** The names of the options that a parsed command line can have. */
export type NameIn<Parsed> = Exclude<keyof Parsed & string, keyof ParsedOptions>

/** The part of {@link Options} that all command lines have. */
export class ParsedOptions {
  readonly positionals: readonly string[]
  readonly #textsByName: ReadonlyMap<string, readonly string[]>

  constructor(positionals: readonly string[], textsByName: ReadonlyMap<string, readonly string[]>) {
    this.positionals = positionals
    this.#textsByName = textsByName
  }

  /** Whether the option was given, with or without a value. */
  has<Parsed extends ParsedOptions>(this: Parsed, option: NameIn<Parsed> | Option): boolean {
    return this.#textsByName.has(typeof option === 'string' ? option : option.name)
  }

  /** Returns the values of an option as the user has typed them. A flag has an empty one. */
  textsOf({ name }: Option): readonly string[] {
    return this.#textsByName.get(name) ?? []
  }

  /** Returns the command-line arguments with which the user has given these options. */
  argumentsFor(options: readonly Option[]): readonly string[] {
    return options.flatMap((option) =>
      this.textsOf(option).flatMap((value) => [
        `--${option.name}`,
        ...(option.placeholder === undefined ? [] : [value]),
      ]),
    )
  }

  /** Throws INVALID_ARGUMENT if the option `name` was given together with one of `otherNames`. */
  refuseTogether<Parsed extends ParsedOptions>(
    this: Parsed,
    name: NameIn<Parsed>,
    otherNames: ReadonlyArray<NameIn<Parsed>>,
  ): void {
    const other = otherNames.find((each) => this.has(each))
    if (this.has(name) && other !== undefined) throw usageError(`--${name} cannot be combined with --${other}.`)
  }

  /**
   * Returns the positional arguments, of which there must be exactly one for each of `names`.
   * @throws SandboxError INVALID_ARGUMENT
   */
  expectPositionals(...names: readonly string[]): readonly string[] {
    const missingName = names[this.positionals.length]
    if (missingName !== undefined) throw usageError(`${missingName} is missing.`)
    const extraArgument = this.positionals[names.length]
    if (extraArgument !== undefined)
      throw usageError(`"${extraArgument}" is one argument too many: the command takes ${names.join(' ') || 'none'}.`)
    return this.positionals
  }
}

/** What differs between the command lines of commands and those of the screens. */
export interface Syntax {
  /** Whether there are positional arguments, one of which may have been mistaken for an option. */
  readonly takesPositionals?: boolean
  /**
   * Whether the line starts the screens. Shortcuts and scripts add to it, so the last of two equal options counts. A
   * value must be neither empty nor like an option: a variable was not set, and the default is not what the user means.
   */
  readonly startsScreens?: boolean
}

/**
 * Parses a command line. With `--help`, it does not check values.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseOptions<Table = unknown>(
  args: readonly string[],
  options: readonly Option[],
  syntax: Syntax = {},
): Options<Table> {
  const { tokens } = parseArgs({
    args: [...args],
    options: Object.fromEntries(
      options.map(({ name, placeholder }) => [
        name,
        { type: placeholder === undefined ? 'boolean' : 'string' } as const,
      ]),
    ),
    strict: false,
    allowPositionals: true,
    tokens: true,
  })
  const positionals: string[] = []
  const textsByName = new Map<string, readonly string[]>()
  for (const token of tokens) {
    if (token.kind === 'positional') positionals.push(token.value)
    if (token.kind !== 'option') continue
    const [typed = ''] = args[token.index]?.split('=') ?? []
    // `-h` is the only short option.
    const option = options.find(({ name }) => `--${name}` === (typed === '-h' ? '--help' : typed))
    if (option === undefined) throw unknownOptionError(typed, options, syntax)
    const { name, placeholder, repeatable } = option
    const { value = '', inlineValue } = token
    if (textsByName.has(name) && !repeatable && !syntax.startsScreens) throw usageError(`--${name} was given twice.`)
    if (placeholder === undefined && token.value !== undefined) throw usageError(`--${name} takes no value.`)
    const isLost = syntax.startsScreens && (value === '' || (!inlineValue && /^-./.test(value)))
    if (placeholder !== undefined && (token.value === undefined || isLost))
      throw usageError(`--${name} needs a value: ${placeholder}.`)
    textsByName.set(name, repeatable ? [...(textsByName.get(name) ?? []), value] : [value])
  }
  const parsed = new ParsedOptions(positionals, textsByName)
  const values = options.map((option) => {
    if (option.placeholder === undefined) return [option.name, parsed.has(option)] as const
    const given = textsByName.has('help') ? [] : parsed.textsOf(option).map((each) => parseValue(option, each))
    return [option.name, option.repeatable ? given : given[0]] as const
  })
  return Object.assign(parsed, Object.fromEntries(values)) as Options<Table>
}

function parseValue(option: Option, given: string): string | number {
  const { name, choices, refusals = {}, range } = option
  if (Object.hasOwn(refusals, given)) throw usageError(refusals[given] ?? '')
  if (given === '-') refuseDash(`--${name}`, option)
  if (choices?.includes(given) === false) {
    const alternatives = [choices.slice(0, -1).join(', '), choices.at(-1)].filter(Boolean).join(' or ')
    throw usageError(`--${name} is ${alternatives}, not "${given}".`)
  }
  return range === undefined ? given : parseWholeNumber(name, given, range)
}

/** Parses the value of an option as a whole number in a range. @throws SandboxError INVALID_ARGUMENT */
export function parseWholeNumber(name: string, given: string, [min, max]: readonly [number, number]): number {
  if (/^\d+$/.test(given) && Number(given) >= min && Number(given) <= max) return Number(given)
  throw usageError(`--${name} is a whole number from ${min} to ${max}, not "${given}".`)
}

/** Refuses a `-` if it would be taken for the name of a file or folder. @throws SandboxError INVALID_ARGUMENT */
export function refuseDash(
  name: string,
  { placeholder = '', acceptsDash }: Pick<Option, 'placeholder' | 'acceptsDash'>,
): void {
  if (acceptsDash || !/FILE|DIR|PATH|MODULE/.test(placeholder)) return
  throw usageError(
    `${name} needs a path here, and cannot be standard input or output.`,
    'If the name really is a dash, write "./-".',
  )
}

function unknownOptionError(typed: string, options: readonly Option[], syntax: Syntax): SandboxError {
  const names = options.map(({ name }) => name)
  // The nearest option of a command that deletes can be --force.
  // Beside --stores, the option --coordinators is a number, and names no cluster.
  if (names.includes('coordinators') && !names.includes('stores')) {
    const advice = 'Name a cluster with --coordinators.'
    if (typed === '--folder' || typed === '--saved') {
      const problem = `This command needs a running cluster, so it has no ${typed}.`
      return usageError(problem, typed === '--folder' ? text('folders.readOnly') : advice)
    }
    if (typed === '--connection')
      return usageError('This command needs more than the reading access that --connection gives.', advice)
  }
  const suggestion = nearestName(typed.replace(/^-+/, ''), names)
  const advice = [
    suggestion === undefined ? [] : `Did you mean --${suggestion}?`,
    'See --help.',
    syntax.takesPositionals ? 'If it is not an option but an argument that starts with a dash, put -- before it.' : [],
    syntax.startsScreens && suggestion === undefined ? 'Put --chromium before each switch of Chromium.' : [],
  ]
  return usageError(`Unknown option ${typed}.`, advice.flat().join(' '))
}

/** The mark is not in the details, which `--json` prints, and which errors with other messages inherit. */
const usageErrors = new WeakSet<SandboxError>()

/** Creates the INVALID_ARGUMENT error for wrong usage. */
export function usageError(problem: TextValue, advice: TextValue = 'See --help.'): SandboxError {
  const error = new SandboxError('INVALID_ARGUMENT', [problem], { advice: [advice] })
  usageErrors.add(error)
  return error
}

/** Whether {@link usageError} has created this very error. Errors of the cluster, and those that quote it, do not count. */
export const isUsageError = (error: SandboxError): boolean => usageErrors.has(error)
