import { program } from '../cluster/program'
import { startOptionsUsage } from '../shared/start-options-usage'
import type { Command } from './command'
import type { ListedCommand } from './command-list'
import { commands } from './command-list'
import type { Option } from './options'

/** The lines to print, if the arguments ask for the version or a list of commands. That needs no command's code. */
export function helpOrVersion([first, second]: readonly string[]): string | undefined {
  if (first === '--version') return `${program.title} ${program.version}\n`
  if (isHelp(first) || (first === 'help' && second === undefined)) return `${programHelp(commands)}\n`
  const group = commandGroup(first)
  const isCommand = commands.some(({ path }) => path.length === 1 && path[0] === first)
  return group.length > 0 && !isCommand && isHelp(second) ? `${groupHelp(group)}\n` : undefined
}

const isHelp = (word: string | undefined): boolean => word === '--help' || word === '-h'

/** Commands with this first word and another one. */
export const commandGroup = (first: string | undefined): readonly ListedCommand[] =>
  commands.filter(({ path }) => path.length > 1 && path[0] === first)

const NAME = 'dingo-sandbox'

function programHelp(commands: readonly ListedCommand[]): string {
  const { lines, width } = overview(commands)
  return `A distributed key-value store in one program: clusters on this machine, and a client for any that speak its protocol.

Usage: ${NAME} [options]          open the screens in a window or a browser
       ${NAME} COMMAND [options]

${lines}

  ${'--version'.padEnd(width)}  print the version
  ${'--help'.padEnd(width)}  print this, or after a command its options

Options without a command:

  --headless           serve the screens and print their address, but open nothing
  --port N             the port of the screens in a browser (default: any free port)
${startOptionsUsage}

Exit status: ${commonExitStatus}`
}

/** For commands with the same first word. */
function groupHelp(commands: readonly ListedCommand[]): string {
  return `Usage: ${NAME} ${commands[0]?.path[0] ?? ''} COMMAND [options]

${overview(commands).lines}

Add --help to a command to see its options.`
}

function overview(commands: readonly ListedCommand[]): { readonly lines: string; readonly width: number } {
  const names = commands.map(({ path, words }) => [...path, words].join(' ').trimEnd())
  const width = Math.max(...names.map((name) => name.length))
  const lines = commands.map(({ summary }, index) => `  ${(names[index] ?? '').padEnd(width)}  ${summary}`)
  return { lines: lines.join('\n'), width }
}

/** The text that `COMMAND --help` prints. */
export function commandHelp(
  { path, words, summary }: ListedCommand,
  { details, options, exitStatusHelp = commonExitStatus }: Command,
): string {
  return `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.

Usage: ${[NAME, ...path, words].join(' ').trimEnd()} [options]

${optionsHelp(options)}${details === undefined ? '' : `\n\n${details}`}

Exit status: ${exitStatusHelp}`
}

const commonExitStatus =
  '0 done, 1 failed, 2 wrong usage, 3 not found, 4 a write whose outcome is unknown, 5 problems found, 130 interrupted.'

function optionsHelp(options: readonly Option[]): string {
  const names = options.map(({ name, placeholder }) => `--${name}${placeholder === undefined ? '' : ` ${placeholder}`}`)
  const width = Math.max(...names.map((name) => name.length))
  return options.map(({ help }, index) => `  ${(names[index] ?? '').padEnd(width)}  ${help}`).join('\n')
}
