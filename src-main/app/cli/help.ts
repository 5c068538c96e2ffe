import { pathToFileURL } from 'node:url'
import { program } from '#database/cluster/program'
import { helpColumns, helpParagraphs, optionsHelp, MAX_NAME_WIDTH, wrapHelp } from '../options/help-layout'
import { listOptions } from '../options/option-table'
import { screenOptions } from '../options/start-options.mjs'
import { DOCUMENT_INDEX, type DocumentPath } from '../session/common/documents'
import type { Command, CommandContext } from './command'
import { commands, commandGroups, pageOfCommand, type ListedCommand } from './command-list'

type Installation = Pick<CommandContext, 'program' | 'programFolder'>

/** Returns the version or a list of commands if the arguments ask for one, otherwise undefined. It loads no command's code. */
export function helpOrVersion([firstWord, second]: readonly string[], installation: Installation): string | undefined {
  if (firstWord === '--version' || firstWord === '-v') return `${program.title} ${program.build}\n`
  if (isHelp(firstWord) || (firstWord === 'help' && second === undefined)) return `${programHelp(installation)}\n`
  const group = subcommandsOf(firstWord)
  const isCommand = commands.some(({ path }) => path.length === 1 && path[0] === firstWord)
  return group.length > 0 && !isCommand && isHelp(second) ? `${groupHelp(group, installation.program)}\n` : undefined
}

const isHelp = (word: string | undefined): boolean => word === '--help' || word === '-h'

/** Returns the subcommands of a first word, such as `table create` and `table list` for `table`. */
export const subcommandsOf = (firstWord: string | undefined): readonly ListedCommand[] =>
  commands.filter(({ path }) => path.length > 1 && path[0] === firstWord)

function programHelp({ program: programName, programFolder }: Installation): string {
  return `A distributed key-value store in one program: clusters on this machine, and a
client for any that speak its protocol.

${wrapHelp(`${programName} [options]`, 'Usage: ')}
${wrapHelp(`${programName} COMMAND [options]`, '       ')}

${commandOverview(commands)}

Without a command, it opens the screens in a window or a browser:
${optionsHelp(listOptions(screenOptions))}

${helpColumns([
  ['-v, --version', 'print the version'],
  ['-h, --help', 'print this help, or the options of a command'],
])}

${wrapHelp(commonExitStatus, 'Exit status: ')}

${documentationLine(DOCUMENT_INDEX, programFolder)}`
}

/**
 * Returns the "More:" line that links a help text or an error to the docs. It has a URL, which can name a section and
 * which terminals make clickable.
 */
export const documentationLine = (path: DocumentPath, programFolder: string): string =>
  `More: ${pathToFileURL(programFolder).href}/${path}`

/** Returns the help for commands with the same first word. */
function groupHelp(commands: readonly ListedCommand[], programName: string): string {
  return `${wrapHelp(`${programName} ${commands[0]?.path[0] ?? ''} COMMAND [options]`, 'Usage: ')}

${helpColumns(summaryRows(commands))}

Add --help to a command to see its options.`
}

const summaryRows = (commands: readonly ListedCommand[]) =>
  commands.map(({ path, words, summary }) => [[...path, words].join(' ').trimEnd(), summary] as const)

/** Returns the text that `COMMAND --help` prints. */
export function commandHelp(
  command: ListedCommand,
  { details, options, exitStatusHelp = commonExitStatus }: Command,
  { program: programName, programFolder }: Installation,
): string {
  const { path, words, summary } = command
  const detailsText = typeof details === 'function' ? details(programName) : details
  return `${wrapHelp(`${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`)}

${wrapHelp([programName, ...path, words, '[options]'].join(' '), 'Usage: ')}

${optionsHelp(options)}${detailsText === undefined ? '' : `\n\n${helpParagraphs(detailsText)}`}

${wrapHelp(exitStatusHelp, 'Exit status: ')}

${documentationLine(pageOfCommand(command), programFolder)}`
}

const commonExitStatus =
  '0 done, 1 failed, 2 wrong usage, 3 not found, 4 a write whose outcome is unknown, 5 problems found, 6 a check is incomplete, 130 interrupted.'

/** Returns a line for each command with its summary, grouped by task. All groups have the same columns. */
export const commandOverview = (listedCommands: readonly ListedCommand[]): string =>
  Object.entries(commandGroups)
    .map(([group, heading]) => {
      const rows = summaryRows(listedCommands.filter((command) => command.task === group))
      return `${heading}:\n${helpColumns(rows, MAX_NAME_WIDTH)}`
    })
    .join('\n\n')
