/** A line of a user's code. */
export interface SourceLine {
  /** The absolute path of the file, in the system's notation. */
  readonly path: string
  /** The number of the line, from 1. */
  readonly line: number
}

/** A line of a user's code, with the lines around it. */
export interface SourceExcerpt extends SourceLine {
  /** The number of the first line in `code`. */
  readonly firstLine: number
  readonly code: string
}

/** Finds lines in the code of a user's module, so that errors and traces can name them. */
export interface UserSource {
  /** Returns the innermost line of the user's code in an error's stack, or undefined if it has none. */
  lineOf(thrown: unknown): SourceLine | undefined
  /** Counts the lines of an error's stack that are in the module, or in files that it imports by relative paths. */
  countLinesIn(thrown: unknown): number
  /** Returns the line of the module's own file that defines a method, or undefined if it has no such line. */
  lineOfMethod(name: string): SourceLine | undefined
  /** Returns the code around a line. The code is empty if the file cannot be read. */
  excerpt(line: SourceLine): SourceExcerpt
}

/** Formats a line for a message, such as `cached.ts:42`. */
export const formatSourceLine = ({ path, line }: SourceLine): string => `${path.split(/[/\\]/).at(-1)}:${line}`
