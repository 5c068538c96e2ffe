import { maxOf } from '#base/collections'
import { wrapWords } from '../cli/common/wrap-words'
import type { Option } from './option-table'

/** The width of a standard terminal. */
const HELP_COLUMNS = 80
/** The maximum width of the name column. After a longer name, the explanation begins on the next line. */
export const MAX_NAME_WIDTH = 24

/** Wraps a text at spaces, except in short quotations. The first line gets `prefix`; the others are indented to match. */
export function wrapHelp(text: string, prefix = ''): string {
  const [first = '', ...rest] = text.match(/(?:"[^"]{1,40}"|\S)+/g) ?? []
  return wrapWords([prefix + first, ...rest.map((word) => ` ${word}`)], HELP_COLUMNS, prefix.length)
}

/** Rewraps a text to the help's width. Line breaks stay after a full stop or colon, and around empty and indented lines. */
export function helpParagraphs(text: string): string {
  const lines = text.replace(/^(\S.*)(?<![.:])\n(?=\S)/gm, '$1 ').split('\n')
  const wrapLine = (line: string) => {
    const [prefix = ''] = /^ +(?:\S+(?: \S+)? {2,})?/.exec(line) ?? []
    return wrapHelp(line.slice(prefix.length), prefix)
  }
  return lines.map((line) => (line.length <= HELP_COLUMNS ? line : wrapLine(line))).join('\n')
}

/** Formats names and their explanations in two columns. A minimum width of the names aligns several lists. */
export function helpColumns(rows: ReadonlyArray<readonly [name: string, explanation: string]>, minWidth = 0): string {
  const width = maxOf(
    rows.map(([name]) => name.length).filter((length) => length <= MAX_NAME_WIDTH),
    minWidth,
  )
  const nameColumn = (name: string) => `  ${name.padEnd(width)}  `
  return rows
    .map(([name, text]) =>
      name.length > width ? `  ${name}\n${wrapHelp(text, nameColumn(''))}` : wrapHelp(text, nameColumn(name)),
    )
    .join('\n')
}

/** Formats the list of options in a help text. */
export const optionsHelp = (options: readonly Option[]): string =>
  helpColumns(
    options.map(({ name, placeholder, help }) => [
      `--${name}${placeholder === undefined ? '' : ` ${placeholder}`}`,
      help,
    ]),
  )
