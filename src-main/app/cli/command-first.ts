import { listOptions, type Option } from '../options/option-table'
import { commands } from './command-list'
import { clusterOptions, helpOption } from './options'

/**
 * Moves the name of the command before its options: `--json table list` becomes `table list --json`. A value can look
 * like a command, as in `--table status get a`, so each command reads the line with its own options.
 */
export async function commandFirst(args: readonly string[]): Promise<readonly string[]> {
  const readings: Array<{ readonly indexes: readonly number[]; readonly unknownCount: number }> = []
  for (const listed of commands) {
    const { path } = listed
    const mayBegin = args[0] === path[0] || args[0]?.startsWith('-') === true
    if (!mayBegin || !path.every((word) => args.includes(word))) continue
    const reading = locateWords(args, path, (await listed.load()).options)
    if (reading !== undefined) readings.push(reading)
  }
  readings.sort((one, other) => one.unknownCount - other.unknownCount || other.indexes.length - one.indexes.length)
  // Without a command, the error should name the misspelt word and not an option.
  const indexes = readings[0]?.indexes ?? wordIndexes(args)
  return [...args.filter((_, at) => indexes.includes(at)), ...args.filter((_, at) => !indexes.includes(at))]
}

/** Returns the indexes of the arguments that are neither options nor values of the shared options. */
export const wordIndexes = (args: readonly string[]): readonly number[] =>
  [...args.keys()].filter((at) => !args[at]?.startsWith('-') && !takesValue(args[at - 1], listOptions(clusterOptions)))

const takesValue = (arg: string | undefined, options: readonly Option[]): boolean =>
  options.some(({ name, placeholder }) => arg === `--${name}` && placeholder !== undefined)

/** Finds the words of a command if only options come before them, and counts those that the command does not have. */
function locateWords(args: readonly string[], path: readonly string[], options: readonly Option[]) {
  const indexes: number[] = []
  let unknownCount = 0
  for (let at = 0; indexes.length < path.length; at++) {
    const [arg = '', next = ''] = args.slice(at, at + 2)
    if (arg === path[indexes.length]) indexes.push(at)
    else if (!/^--?[^-]/.test(arg)) return undefined
    else if (takesValue(arg, options)) at += 1
    else if (![...options, ...listOptions(helpOption)].some(({ name }) => arg.split('=')[0] === `--${name}`)) {
      unknownCount += 1
      if (next !== path[indexes.length] && !next.startsWith('-')) at += 1
    }
  }
  return { indexes, unknownCount }
}
