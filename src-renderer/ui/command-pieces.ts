import { inject, type InjectionKey } from 'vue'

/** A part of a sentence: prose, the name of an option, or a whole command. */
export interface CommandPiece {
  readonly kind: 'words' | 'option' | 'command'
  readonly text: string
}

const PROGRAM_PATTERN = '(?:dingo-sandbox|dingodb_cli|npm|strace -f|sudo)'
const COMMAND_OR_OPTION = new RegExp(
  [
    `["“](?<quoted>${PROGRAM_PATTERN} [^"”\\n]+)["”]`,
    `(?<=^|: |：)(?<rest>${PROGRAM_PATTERN} .+)$`,
    '(?<=\\n {4}).+',
    '(?<![\\w-])(?<option>--[a-z][\\w-]+)',
  ].join('|'),
  'g',
)

/** Splits a text into prose, options and commands. A command is quoted, runs from a colon to the end, or is the whole text or an indented line. */
export function commandPieces(text: string): readonly CommandPiece[] {
  const pieces: CommandPiece[] = []
  let previousEnd = 0
  for (const match of text.matchAll(COMMAND_OR_OPTION)) {
    const { quoted, rest, option } = match.groups ?? {}
    pieces.push({ kind: 'words', text: text.slice(previousEnd, match.index) })
    pieces.push({ kind: option === undefined ? 'command' : 'option', text: quoted ?? rest ?? match[0] })
    previousEnd = match.index + match[0].length
  }
  pieces.push({ kind: 'words', text: text.slice(previousEnd) })
  return pieces.filter((piece) => piece.text !== '')
}

/** Splits a command where its line may break: at spaces, but not between an option and its value. */
export const splitForWrapping = (command: string): readonly string[] => command.match(/--\S+ (?!-)\S+|\S+/g) ?? []

/** Provides the command with which the user has started the program, such as `npx .`. */
export const programCommandKey: InjectionKey<() => string | undefined> = Symbol('program command')

/** Returns a function that makes a suggested command begin as the user has started the program. */
export function useProgramCommand(): (command: string) => string {
  const program = inject(programCommandKey, undefined)
  return (command) => command.replace(/^dingo-sandbox(?= )/, (name) => program?.() ?? name)
}
