import { resolve } from 'node:path'
import type { OptionTable } from '#app/options/option-table'
import type { Options } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { isPlainCommand } from '#base/strings/command-name'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import { EXECUTABLE_PREFIX, type RawEngineSpec } from '#database/cluster/engines/user-engine'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { parseRawEngine } from '../cluster/engine-option'
import { defineCommand, exitStatus, formatError, type Command, type CommandDefinition, type Output } from '../command'
import { isOutputClosed } from '../output/guarded-output'

/** The option `--set`, which passes a setting to a user's engine. */
export const setOption = {
  set: { placeholder: 'NAME=VALUE', repeatable: true, help: 'a setting, passed to your code when it starts' },
} as const satisfies OptionTable
/** The option `--allow`, which widens or ends the confinement of a module. */
export const allowOption = {
  allow: {
    placeholder: 'PATH',
    repeatable: true,
    help: 'a file or folder that your module may read and change, or "all" for all your permissions',
  },
} as const satisfies OptionTable
/** The option `--time`, which limits each run of a test. */
export const timeOption = {
  time: {
    placeholder: 'SECONDS',
    range: [1, 1_000_000],
    help: 'the time limit of each test, without waits for a processor (default: 10 or 20, or until each kind of workload was tried)',
  },
} as const satisfies OptionTable
/** Returns the value of `--time` in ms. */
export function readTimeLimitMs(options: Options<typeof timeOption>): number | undefined {
  const seconds = options.time
  return seconds && 1000 * seconds
}

/** The sentence that explains the argument ENGINE of a command that takes either layer. */
export const ENGINE_ARGUMENT_HELP = `ENGINE is the path of your raw engine, which stores bytes, or of your Engine, which serves regions, such as ./my-engine.ts. Or it is a built-in raw engine: ${rawEngineNames.join(', ')}.`

/** The exit status if the user's code does not load. For other commands, 3 means that a key or table does not exist. */
const LOAD_FAILURE_STATUS = 3
/** The number of characters to which lines are truncated. A terminal would wrap longer ones over many lines. */
const MAX_LINE_LENGTH = 300

/** Whether an error says that the user's code does not load or start. */
export const isLoadError = (thrown: unknown): boolean => SandboxError.is(thrown) && thrown.code.startsWith('ENGINE_')

/**
 * Returns an output that escapes the workflow commands of GitHub Actions, such as `::error::` and `##[error]`, because
 * the user's code chooses some of the texts.
 */
function withoutWorkflowCommands(output: Output, json: boolean): Output {
  const escapeCommands = (text: string) =>
    text.replace(/^([^\S\r\n]*)(?=::.*::)/gm, '$1\\').replaceAll('##[', json ? '##\\u005b' : '##\\[')
  return {
    write: (data) => output.write(typeof data === 'string' ? escapeCommands(data) : data),
    note: (line) => output.note(escapeCommands(line)),
    progress: (line) => output.progress(line),
  }
}

/** Wraps a command that runs an engine, to map its errors to exit statuses. */
export const engineCommand = <const Table extends OptionTable>(command: CommandDefinition<Table>): Command =>
  defineCommand<Table>({
    exitStatusHelp:
      '0 no defect, 1 defect found, 2 wrong usage, 3 your code does not load or needs --allow, 6 the test is incomplete, 130 interrupted.',
    ...command,
    endsWithOutput: (options) => 'watch' in options && options.watch === true,
    async run(options, context) {
      const isJson = 'json' in options && options.json === true
      const output = withoutWorkflowCommands(context.output, isJson)
      try {
        return await command.run(options, { ...context, output })
      } catch (thrown) {
        if (SandboxError.is(thrown, 'CANCELLED') || isOutputClosed(thrown)) throw thrown
        output.note(formatError(thrown, isJson, context.program))
        return isLoadError(thrown) ? LOAD_FAILURE_STATUS : exitStatus.usage
      }
    },
  })

/**
 * Shortens a long line. Long keys and values first lose their middles, because they often differ only at their ends. If that is
 * not enough, the line is cut, and gets its full length. The place of an error in the user's code stays.
 */
export function truncateLine(line: string, maxLength = MAX_LINE_LENGTH): string {
  if (line.length <= maxLength) return line
  const shorter = line.replace(/'[^']{100,}'|0x[\da-f]{100,}/g, (literal) => {
    const bytes = (literal.length - 2) / (literal.startsWith('0x') ? 2 : 1)
    return `${literal.slice(0, 24)}…(${pluralize(bytes, 'byte')})…${literal.slice(-24)}`
  })
  if (shorter.length <= maxLength) return shorter
  const [place = ''] = / \([^()\s]+:\d+\)/.exec(shorter.slice(maxLength - 40)) ?? []
  return `${shorter.slice(0, maxLength)}… (${pluralize(line.length, 'character')})${place}`
}

/** An engine as the user named it. */
export interface NamedEngine {
  readonly spec: RawEngineSpec
  /** The name as the user typed it, which for a module is its path. */
  readonly path: string
  /** The arguments that name the engine and its settings, for commands that use it again. */
  readonly words: string
  /** A form of `words` without `--allow`, for a cluster, which confines no engine. */
  readonly clusterWords: string
  /** A form of `words` for assistants and reports. Placeholders hide settings and arguments, which can be passwords. */
  readonly sharedWords: string
}

/**
 * Parses the name of an engine together with its `--set` and `--allow` options.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseNamedEngine(text: string, options: Options<typeof setOption & typeof allowOption>): NamedEngine {
  const settings = options.set
  const shellArguments = [text, ...settings.flatMap((setting) => ['--set', setting])].map(shellQuote).join(' ')
  const redactedName = redactedEngineName(text)
  const spec = parseRawEngine(text, settings)
  const paths = options.allow
  const allowed = paths.map((path) => (path === 'all' ? path : resolve(path)))
  return {
    spec: typeof spec === 'string' || allowed.length === 0 ? spec : { ...spec, allowed },
    path: text,
    words: [shellArguments, ...paths.map((path) => `--allow ${shellQuote(path)}`)].join(' '),
    clusterWords: shellArguments,
    sharedWords: settings.length === 0 ? redactedName : `${redactedName} --set NAME=VALUE`,
  }
}

/** Quotes an engine for a command that others read. A program with arguments becomes a placeholder. @throws SandboxError INVALID_ARGUMENT */
function redactedEngineName(text: string): string {
  const spec = parseRawEngine(text, [])
  const isPlain = typeof spec === 'string' || 'module' in spec || isPlainCommand(spec.command)
  return isPlain ? shellQuote(text) : `${EXECUTABLE_PREFIX}COMMAND`
}
