import { posix } from 'node:path'
import { commands, commandGroups, pageOfCommand, type ListedCommand } from '#app/cli/command-list'
import { clusterOptions, isClusterOption } from '#app/cli/options'
import { helpParagraphs, optionsHelp, wrapHelp } from '#app/options/help-layout'
import { listOptions } from '#app/options/option-table'
import { screenOptions } from '#app/options/start-options.mjs'
import { readProjectFile } from './documents'

const PAGE = 'docs/reference/commands.md'
/** The line that ends the handwritten part of the page. */
const MARKER =
  '<!-- The rest is generated from src-main/app/cli. To rewrite it, run: npx vitest run command-reference --update -->'

const block = (text: string) => `\`\`\`text\n${text}\n\`\`\``
const nameOf = ({ path }: ListedCommand) => path.join(' ')
const linkTo = (listed: ListedCommand) => `[\`${nameOf(listed)}\`](#${listed.path.join('-')})`

/** Returns the help of a command, in which the options that many commands share are only named. */
async function sectionOf(listed: ListedCommand): Promise<string> {
  const { options, details, exitStatusHelp } = await listed.load()
  const own = options.filter((option) => !isClusterOption(option))
  const shared = options.filter(isClusterOption).map(({ name }) => `\`--${name}\``)
  const page = posix.relative('docs/reference', pageOfCommand(listed))
  const help = [
    wrapHelp(`dingo-sandbox ${nameOf(listed)} ${listed.words} [options]`, 'Usage: '),
    optionsHelp(own),
    helpParagraphs(typeof details === 'function' ? details('dingo-sandbox') : (details ?? '')),
    exitStatusHelp === undefined ? '' : wrapHelp(exitStatusHelp, 'Exit status: '),
  ]
  return [
    `### ${nameOf(listed)}`,
    `${listed.summary.charAt(0).toUpperCase()}${listed.summary.slice(1)}. More: [${posix.basename(page).replace(/#.*/, '')}](${page}).`,
    block(help.filter((part) => part !== '').join('\n\n')),
    ...(shared.length === 0 ? [] : [`[Shared options](#shared-options): ${shared.join(', ')}.`]),
  ].join('\n\n')
}

/** Returns the text of docs/reference/commands.md: its handwritten part as it is, and then the current help. */
export async function commandReference(): Promise<string> {
  const groups = Object.entries(commandGroups).map(([task, heading]) => ({
    heading,
    listed: commands.filter((command) => command.task === task),
  }))
  const [handwritten = '', generated] = readProjectFile(PAGE).split(MARKER)
  if (generated === undefined) throw new Error(`${PAGE} lacks the line ${MARKER}`)
  const parts = [
    handwritten.trimEnd(),
    MARKER,
    '## All commands',
    groups.map(({ heading, listed }) => `- **${heading}**: ${listed.map(linkTo).join(', ')}`).join('\n'),
    '## Without a command',
    'The program opens its screens in a window or a browser. More: [start.md](../use/start.md).',
    block(optionsHelp(listOptions(screenOptions))),
    '## Shared options',
    block(optionsHelp(listOptions(clusterOptions))),
  ]
  for (const { heading, listed } of groups) parts.push(`## ${heading}`, ...(await Promise.all(listed.map(sectionOf))))
  return `${parts.join('\n\n')}\n`
}
