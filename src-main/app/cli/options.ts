import { parseArgs } from 'node:util'
import { SandboxError } from '#base/errors/sandbox-error'
import { nearestName } from '#base/strings/nearest-name'
import { text } from '#locales/app/text'
import type { TextValue } from '#locales/text'
import type { OptionHelp } from './common/help-layout'

/** The definition of a command-line option. */
export interface Option extends OptionHelp {
  /** The values that Tab offers, if the placeholder does not list them as `on|off` does. */
  readonly choices?: readonly string[]
  readonly repeatable?: boolean
  /** Whether its FILE may be `-`, for standard input or output. Otherwise, a dash is refused. */
  readonly acceptsDash?: true
}

export const helpOption: Option = { name: 'help', help: 'print this' }

/** The option `--json` of commands that print one result. */
export const jsonOption: Option = { name: 'json', help: 'print JSON instead of text' }

/** The option `--schema` of commands that name a table. */
export const schemaOption: Option = {
  name: 'schema',
  placeholder: 'NAME',
  help: 'the schema of the table (default: DINGO)',
}

/** The options of commands that read from a cluster. */
export const clusterOptions: readonly Option[] = [
  {
    name: 'coordinators',
    placeholder: 'HOST:PORT,...',
    help: 'the coordinators of the cluster; also: DINGO_SANDBOX_COORDINATORS (default: 127.0.0.1:22001)',
  },
  {
    name: 'node',
    placeholder: 'HOST:PORT,...',
    help: 'any nodes of the cluster; a store is enough for reading, even if the coordinators are down',
  },
  {
    name: 'connection',
    placeholder: 'NAME',
    help: 'a connection that was saved in the window, instead of --coordinators',
  },
  {
    name: 'ssh',
    placeholder: 'HOST',
    help: 'connect through this SSH host, a name or an alias of your SSH configuration',
  },
  {
    name: 'address',
    placeholder: 'HOST:PORT=HOST:PORT',
    repeatable: true,
    help: 'use another address for a node whose own address cannot be reached from here; also HOST=HOST for all ports, or HOST:FIRST-LAST=HOST:FIRST-LAST',
  },
  {
    name: 'timeout',
    placeholder: 'MS',
    help: 'time limit in ms (default: 10000, or 30000 to create or drop something, or to read all regions)',
  },
  { name: 'saved', placeholder: 'FILE', help: 'read a file of "snapshot save" instead of a running cluster' },
  {
    name: 'folder',
    placeholder: 'FOLDER',
    repeatable: true,
    help: 'read the folder of a stopped store or coordinator, or a workspace, instead of a running cluster',
  },
  jsonOption,
]

/** The options of commands that can change a cluster. */
export const writingOptions: readonly Option[] = clusterOptions.filter(
  ({ name }) => !['connection', 'saved', 'folder'].includes(name),
)

/** The options and positional arguments of a command line, with accessors that validate their values. */
export class ParsedOptions {
  readonly positionals: readonly string[]
  readonly #valuesByOption: ReadonlyMap<string, readonly string[]>

  private constructor(positionals: readonly string[], values: ReadonlyMap<string, readonly string[]>) {
    this.positionals = positionals
    this.#valuesByOption = values
  }

  /**
   * Parses the arguments of a command.
   * @param takesPositionals whether the command has positional arguments, one of which may have been mistaken for an option
   * @throws SandboxError INVALID_ARGUMENT
   */
  static parse(args: readonly string[], options: readonly Option[], takesPositionals: boolean): ParsedOptions {
    const optionsByName = new Map(options.map((option) => [option.name, option]))
    const { tokens } = parseArgs({
      args: [...args],
      options: Object.fromEntries(
        [...optionsByName].map(([name, { placeholder }]) => [
          name,
          { type: placeholder === undefined ? 'boolean' : 'string' } as const,
        ]),
      ),
      strict: false,
      allowPositionals: true,
      tokens: true,
    })
    const names = options.map(({ name }) => name)
    const positionals: string[] = []
    const values = new Map<string, string[]>()
    for (const token of tokens) {
      if (token.kind === 'positional') positionals.push(token.value)
      if (token.kind !== 'option') continue
      // `-h` is the only short option.
      const option = optionsByName.get(args[token.index] === '-h' ? 'help' : token.name)
      if (option === undefined) throw unknownOptionError(token.rawName, names, takesPositionals)
      const optionValues = values.get(option.name) ?? []
      values.set(option.name, optionValues)
      if (optionValues.length > 0 && option.repeatable !== true) throw usageError(`--${option.name} was given twice.`)
      if (option.placeholder === undefined) {
        if (token.value !== undefined) throw usageError(`--${option.name} takes no value.`)
        optionValues.push('')
      } else {
        if (token.value === undefined) throw usageError(`--${option.name} needs a value: ${option.placeholder}.`)
        optionValues.push(token.value)
      }
    }
    return new ParsedOptions(positionals, values)
  }

  /** Whether the option was given, with or without a value. */
  flag(name: string): boolean {
    return this.#valuesByOption.has(name)
  }

  /** Returns the value of an option, or undefined if it was not given. */
  text(name: string): string | undefined {
    return this.#valuesByOption.get(name)?.[0]
  }

  /** Returns all values of a repeatable option. */
  texts(name: string): readonly string[] {
    return this.#valuesByOption.get(name) ?? []
  }

  /**
   * Returns the value of an option, or undefined if it was not given.
   * @throws SandboxError INVALID_ARGUMENT if the value is not one of `choices`.
   */
  choice<Text extends string>(name: string, choices: readonly Text[]): Text | undefined {
    return this.choices(name, choices)[0]
  }

  /**
   * Returns all values of a repeatable option.
   * @throws SandboxError INVALID_ARGUMENT if a value is not one of `choices`.
   */
  choices<Text extends string>(name: string, choices: readonly Text[]): readonly Text[] {
    return this.texts(name).map((given) => {
      const choice = choices.find((each) => each === given)
      if (choice === undefined) throw usageError(`--${name} is ${formatAlternatives(choices)}, not "${given}".`)
      return choice
    })
  }

  /**
   * Returns the value of an option as an integer, or undefined if it was not given.
   * @throws SandboxError INVALID_ARGUMENT unless the value is a whole number from `min` to `max`.
   */
  wholeNumber(name: string, min: number, max: number): number | undefined {
    const given = this.text(name)
    if (given === undefined) return undefined
    const number = Number(given)
    if (!/^\d+$/.test(given) || number < min || number > max) {
      throw usageError(`--${name} is a whole number from ${min} to ${max}, not "${given}".`)
    }
    return number
  }

  /** Returns the command-line arguments with which the user has given these options. */
  argumentsFor(options: readonly Option[]): readonly string[] {
    return options.flatMap(({ name, placeholder }) =>
      this.texts(name).flatMap((value) => (placeholder === undefined ? [`--${name}`] : [`--${name}`, value])),
    )
  }

  /** Throws INVALID_ARGUMENT if the option `name` was given together with one of `otherNames`. */
  refuseTogether(name: string, otherNames: readonly string[]): void {
    const other = otherNames.find((each) => this.flag(each))
    if (this.flag(name) && other !== undefined) throw usageError(`--${name} cannot be combined with --${other}.`)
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

function unknownOptionError(typedOption: string, names: readonly string[], takesPositionals: boolean): SandboxError {
  // The nearest option of a command that deletes can be --force.
  if (typedOption === '--folder' && names.includes('coordinators'))
    return usageError('This command needs a running cluster, so it has no --folder.', text('folders.readOnly'))
  const suggestion = nearestName(typedOption.replace(/^-+/, ''), names)
  const advice = suggestion === undefined ? 'See --help.' : `Did you mean --${suggestion}? See --help.`
  return usageError(
    `Unknown option ${typedOption}.`,
    takesPositionals
      ? [advice, 'If it is not an option but an argument that starts with a dash, put -- before it.']
      : advice,
  )
}

const formatAlternatives = (choices: readonly string[]): string =>
  choices.length < 2 ? choices.join('') : `${choices.slice(0, -1).join(', ')} or ${choices.at(-1) ?? ''}`

/**
 * Returns the value of `--timeout` in ms, which is at most a day.
 * @throws SandboxError INVALID_ARGUMENT
 */
export const readTimeoutMs = (options: ParsedOptions): number | undefined =>
  options.wholeNumber('timeout', 1, 86_400_000)

/** Splits a list at its commas, or at the spaces that PowerShell puts in their place if the list is not quoted. */
export const splitList = (list: string): readonly string[] => list.trim().split(/\s*,\s*|\s+/)
