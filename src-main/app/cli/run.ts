import { SandboxError } from '#base/errors/sandbox-error'
import { nearestName } from '#base/strings/nearest-name'
import { isWellFormed } from '#base/strings/well-formed-text'
import { listOptions } from '../options/option-table'
import { parseOptions, refuseDash, usageError, type Options } from '../options/parse-options'
import { pageOfError } from '../session/common/error-pages'
import { COMPLETE_COMMAND, formatError, exitStatus, exitStatusOf, type Command, type CommandContext } from './command'
import { commandFirst } from './command-first'
import { matchCommand, commands, type ListedCommand } from './command-list'
import { commandHelp, subcommandsOf, helpOrVersion, documentationLine } from './help'
import { helpOption, type ReachOptions } from './options'
import { isOutputClosed, withGuardedOutput } from './output/guarded-output'
import { jsonOutput } from './output/json-output'
import { withOutputFiles } from './output/output-files'
import { wrappingOutput } from './output/wrap-lines'

/** Runs a command line, prints any error to standard error, and returns the exit status. */
export async function run(typedArgs: readonly string[], baseContext: CommandContext): Promise<number> {
  const isBuiltIn = typedArgs[0] === COMPLETE_COMMAND || helpOrVersion(typedArgs, baseContext) !== undefined
  const args = isBuiltIn ? typedArgs : await commandFirst(typedArgs)
  const context = withWrappedOutput(args, baseContext)
  try {
    return await runCommand(args, withOutputFiles(context))
  } catch (thrown) {
    if (isOutputClosed(thrown)) return exitStatus.outputClosed
    const json = asksForJson(args)
    context.output.note(formatError(thrown, json, context.program))
    const page = pageOfError(SandboxError.from(thrown).serialize())
    // Only a user at a terminal gets the link to the documentation.
    if (page !== undefined && !json && context.terminalColumns() !== undefined)
      context.output.note(documentationLine(page, context.programFolder))
    return exitStatusOf(thrown)
  }
}

/** Whether a line has `--json`, even if it cannot be parsed. After `--`, that is a key or a value. */
export const asksForJson = (args: readonly string[]): boolean =>
  args.find((arg) => arg === '--' || arg === '--json') === '--json'

function withWrappedOutput(args: readonly string[], context: CommandContext): CommandContext {
  if (asksForJson(args)) return { ...context, output: jsonOutput(context.output) }
  const columns = context.terminalColumns()
  if (columns === undefined || args[0] === COMPLETE_COMMAND) return context
  return { ...context, output: wrappingOutput(context.output, columns, matchCommand(args)?.printsData === true) }
}

async function runCommand(args: readonly string[], context: CommandContext): Promise<number> {
  const [first, second, ...restArgs] = args
  if (first === COMPLETE_COMMAND)
    return (await import('./completion/print-completions')).printCompletions(args.slice(1), context)
  if (first === 'help' && second !== undefined) return runCommand([second, ...restArgs, '--help'], context)
  const text = helpOrVersion(args, context)
  if (text !== undefined) {
    await context.output.write(text)
    return exitStatus.ok
  }
  const { listed, command, options } = await parseCommand(args)
  if (options.help) {
    await context.output.write(
      `${commandHelp(listed, { ...command, options: [...command.options, ...listOptions(helpOption)] }, context)}\n`,
    )
    return exitStatus.ok
  }
  if (options.positionals.includes('-')) refuseDash('FILE', { ...command, placeholder: listed.words })
  if (command.endsWithOutput?.(options) === true) return command.run(options, context)
  // For these commands, status 1 means that they have found a defect.
  const failedStatus = ['lab', 'engine'].includes(listed.task) ? exitStatus.usage : exitStatus.failed
  return withGuardedOutput(context.output, { json: options.json === true, failedStatus }, (output) =>
    command.run(options, { ...context, output }),
  )
}

/** The options that the shell looks for in the line of any command. */
export type AnyOptions = ReachOptions & Options<unknown, typeof helpOption & Record<'middle' | 'region', unknown>>

/**
 * Finds and loads a command, and parses its options.
 * @throws SandboxError INVALID_ARGUMENT
 */
export async function parseCommand(
  args: readonly string[],
): Promise<{ readonly listed: ListedCommand; readonly command: Command; readonly options: AnyOptions }> {
  const malformedIndex = args.findIndex((word) => !isWellFormed(word))
  if (malformedIndex >= 0) {
    throw usageError(
      `Word ${malformedIndex + 1} of the command is not valid UTF-8, or has the replacement character U+FFFD.`,
      'Convert it to UTF-8. For keys and values with other bytes, use --hex, --key-file or --value-file.',
    )
  }
  const listed = findCommand(args)
  const command = await listed.load()
  const known = [...command.options, ...listOptions(helpOption)]
  const options = parseOptions<unknown>(args.slice(listed.path.length), known, {
    takesPositionals: listed.words !== '',
  })
  return { listed, command, options }
}

/**
 * Returns the command that the arguments name.
 * @throws SandboxError INVALID_ARGUMENT, which suggests a similar command.
 */
function findCommand(args: readonly string[]): ListedCommand {
  const command = matchCommand(args)
  if (command !== undefined) return command
  const [commandName] = args
  if (commandName === undefined) throw usageError('No command was given.')
  const subcommands = subcommandsOf(commandName)
  if (subcommands.length > 0) {
    const problem =
      args[1] === undefined || args[1].startsWith('-')
        ? `"${commandName}" needs another word.`
        : `"${commandName}" has no "${args[1]}".`
    const nearestSubcommand = nearestName(
      args[1] ?? '-',
      subcommands.map(({ path }) => path[1] ?? ''),
    )
    const suggestion =
      nearestSubcommand === undefined ? [] : [`Did you mean "${`${commandName} ${nearestSubcommand}`}"?`]
    throw usageError(problem, [
      ...suggestion,
      `Use one of: ${subcommands.map(({ path }) => path.join(' ')).join(', ')}.`,
    ])
  }
  const nearestCommand = nearestName(commandName, [...new Set(commands.map(({ path }) => path[0] ?? ''))])
  throw usageError(
    `Unknown command "${commandName}".`,
    nearestCommand === undefined ? 'See --help.' : [`Did you mean "${nearestCommand}"?`, 'See --help.'],
  )
}
