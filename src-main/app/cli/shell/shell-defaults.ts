import { pushAll } from '#base/collections'
import type { Command } from '../command'
import { clusterOptions, jsonOption, usageError, type ParsedOptions } from '../options'
import { parseCommand } from '../run'

/** The options that each select a cluster. */
export const clusterSelectors = ['coordinators', 'node', 'connection', 'saved', 'folder']
const routeOptions = [...clusterSelectors, 'ssh', 'address']
const COMMANDS_WITH_KEYS = /^(?:put|get|delete|scan|txn|trace \w+|lock resolve|region split)$/

/** Whether a command connects to a cluster. `cluster` does not: its `--coordinators` is a number. */
export const usesCluster = ({ options }: Command): boolean =>
  options.some((option) => option.name === 'coordinators' && clusterOptions.includes(option))

/** Whether a command reads a cluster, and cannot change it. Only such commands take a saved connection. */
export const onlyReadsCluster = (command: Command): boolean =>
  usesCluster(command) && command.options.some(({ name }) => name === 'connection')

/** Returns the given options that select a cluster and say how to reach it, as arguments. */
export const routeArguments = (options: ParsedOptions): readonly string[] =>
  routeOptions.flatMap((name) => options.texts(name).flatMap((value) => [`--${name}`, value]))

/** The settings that a shell gives to its commands. */
export interface ShellDefaults {
  readonly options: ParsedOptions
  /** The table that `use` has chosen. */
  readonly table: string | undefined
}

/**
 * Adds each of the shell's options to a command line, if the command accepts it and the line does not set it.
 * @throws SandboxError INVALID_ARGUMENT
 */
export async function withDefaults(args: readonly string[], defaults: ShellDefaults): Promise<readonly string[]> {
  const { listed, command, options } = await parseCommand(args)
  if (options.flag('help')) return args
  const name = listed.path.join(' ')
  const selectsOtherCluster = clusterSelectors.some((selector) => options.flag(selector))
  const defaultArgs: string[] = []
  for (const option of usesCluster(command) ? clusterOptions : [jsonOption]) {
    if (!defaults.options.flag(option.name) || options.flag(option.name)) continue
    if (selectsOtherCluster && routeOptions.includes(option.name)) continue
    if (command.options.some((each) => each.name === option.name)) {
      const values = defaults.options.texts(option.name)
      pushAll(
        defaultArgs,
        values.map((value) => `--${option.name}${option.placeholder === undefined ? '' : `=${value}`}`),
      )
    } else if (routeOptions.includes(option.name)) {
      // Without the option, the command would go to the cluster at the default address.
      throw usageError(`With --${option.name}, the shell is read-only.`, `For ${name}, start it with --coordinators.`)
    }
  }
  const needsTable = COMMANDS_WITH_KEYS.test(name) && !['table', 'middle', 'region'].some((each) => options.flag(each))
  if (needsTable && defaults.table !== undefined) defaultArgs.push(`--table=${defaults.table}`)
  return [...listed.path, ...defaultArgs, ...args.slice(listed.path.length)]
}

/** Whether the command has keys, but no table for them. */
export const lacksTable = (path: readonly string[], options: ParsedOptions): boolean =>
  COMMANDS_WITH_KEYS.test(path.join(' ')) && !options.flag('table')
