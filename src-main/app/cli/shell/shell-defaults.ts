import { listOptions, omitOptions } from '#app/options/option-table'
import { usageError } from '#app/options/parse-options'
import { pushAll } from '#base/collections'
import type { Command } from '../command'
import { clusterOptions, isClusterOption, jsonOption, type ReachOptions } from '../options'
import { parseCommand } from '../run'

/** The options that each select a cluster. */
export const clusterSelectors = ['coordinators', 'node', 'connection', 'saved', 'folder'] as const
const routeOptions = listOptions(omitOptions(clusterOptions, 'timeout', 'json'))
const COMMANDS_WITH_KEYS = /^(?:put|get|delete|scan|txn|trace put|trace get|lock resolve|region split)$/

/** Whether a command connects to a cluster. `cluster` does not: its `--coordinators` is a number. */
export const usesCluster = ({ options }: Command): boolean =>
  options.some((option) => option.name === 'coordinators' && isClusterOption(option))

/** Whether a command reads a cluster, and cannot change it. Only such commands take a saved connection. */
export const onlyReadsCluster = (command: Command): boolean =>
  usesCluster(command) && command.options.some(({ name }) => name === 'connection')

/** Returns the given options that select a cluster and say how to reach it, as arguments. */
export const routeArguments = (options: ReachOptions): readonly string[] => options.argumentsFor(routeOptions)

/** The settings that a shell gives to its commands. */
export interface ShellDefaults {
  readonly options: ReachOptions
  /** The table that `use` has chosen. */
  readonly table: string | undefined
}

/**
 * Adds each of the shell's options to a command line, if the command accepts it and the line does not set it.
 * @throws SandboxError INVALID_ARGUMENT
 */
export async function withDefaults(args: readonly string[], defaults: ShellDefaults): Promise<readonly string[]> {
  const { listed, command, options } = await parseCommand(args)
  if (options.help) return args
  const name = listed.path.join(' ')
  const selectsOtherCluster = clusterSelectors.some((selector) => options.has(selector))
  const defaultArgs: string[] = []
  for (const option of listOptions(usesCluster(command) ? clusterOptions : jsonOption)) {
    if (!defaults.options.has(option) || options.has(option)) continue
    const isRoute = routeOptions.some((each) => each.name === option.name)
    if (selectsOtherCluster && isRoute) continue
    if (command.options.some((each) => each.name === option.name)) {
      const values = defaults.options.textsOf(option)
      pushAll(
        defaultArgs,
        values.map((value) => `--${option.name}${option.placeholder === undefined ? '' : `=${value}`}`),
      )
    } else if (isRoute) {
      // Without the option, the command would go to the cluster at the default address.
      throw usageError(`With --${option.name}, the shell is read-only.`, `For ${name}, start it with --coordinators.`)
    }
  }
  const needsTable =
    COMMANDS_WITH_KEYS.test(name) && !(['table', 'middle', 'region'] as const).some((each) => options.has(each))
  if (needsTable && defaults.table !== undefined) defaultArgs.push(`--table=${defaults.table}`)
  return [...listed.path, ...defaultArgs, ...args.slice(listed.path.length)]
}

/** Whether the command has keys, but no table for them. */
export const lacksTable = (path: readonly string[], options: ReachOptions): boolean =>
  COMMANDS_WITH_KEYS.test(path.join(' ')) && !options.has('table')
