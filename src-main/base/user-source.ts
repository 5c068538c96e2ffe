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

/** A statement of a user's code, or an expression that runs only on a condition. */
export interface SourceStatement extends SourceLine {
  /** The column at which it begins, from 1, or 0 if it is the first thing in its line. */
  readonly column: number
  readonly endLine: number
  /** Its text in its first line. */
  readonly code: string
  /** All of its first line, without the indent. */
  readonly wholeLine: string
  /** A number that the statements of one named function, and of its callbacks, share within their file. */
  readonly functionId: number
}

/** Knows which statements of a user's code have run. Packages are left out. */
export interface StatementCoverage {
  /** Returns the statements that have not run so far, by the path of each loaded file. */
  neverRan(): Readonly<Record<string, readonly SourceStatement[]>>
  /** Returns a function that lists the statements which have run since this call. A statement is always the same object. */
  watch(): () => readonly SourceStatement[]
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
export function formatSourceLine({ path, line }: SourceLine): string {
  const name = path.split(/[/\\]/).at(-1) ?? ''
  return `${path.startsWith('file://') ? name.replace(/(?:%[\dA-F]{2})+/g, decodeURIComponent) : name}:${line}`
}

/** A frame of V8, or of Firefox and Safari. */
const STACK_FRAME = /^(?: +at (?:async )?(?:.*? \((?=.*\)$))?|.*@(?=file:))(.+):(\d+):\d+\)?$/gm
/** This program is built as CommonJS, so each file URL is a user's. So are the scripts outside of the build and of packages. */
const USER_PLACE = /^file:\/\/|^(?!.*(?:node_modules|[/\\]out[/\\]main[/\\]))(?:[/\\]|[A-Za-z]:\\).*\.(?:c?js|cts)$/

/** Returns the user's lines in an error's stack, innermost first, but those of packages last. A path can be a file URL. */
export function userLinesOf(thrown: unknown): readonly SourceLine[] {
  // The message can quote a client's value that looks like a stack.
  const stack = thrown instanceof Error ? String(thrown.stack).replace(thrown.message, '') : ''
  return [...stack.matchAll(STACK_FRAME)]
    .flatMap(([, path = '', line]) => (USER_PLACE.test(path) ? [{ path, line: Number(line) }] : []))
    .sort((left, right) => Number(isInPackage(left)) - Number(isInPackage(right)))
}

/** Returns the message of anything that a user's code can throw. `String` would throw for an object without a prototype. */
export function messageOfThrown(thrown: unknown): string {
  const value: unknown = thrown instanceof Error ? thrown.message : thrown
  try {
    return String(typeof value === 'object' ? JSON.stringify(value) : value)
  } catch {
    return Object.prototype.toString.call(value)
  }
}

/**
 * Returns what a user's method has thrown as an Error whose stack has a line of the user's. A thrown text has no stack, and
 * the error of a callback or of a returned promise has no such line: these get the line of the method, if it is known.
 */
export function withUserLine(thrown: unknown, method: string, lineOfMethod: () => SourceLine | undefined): Error {
  const isError = thrown instanceof Error && typeof thrown.message === 'string'
  const error = isError ? thrown : new Error(messageOfThrown(thrown))
  const line = userLinesOf(error).every(isInPackage) ? lineOfMethod() : undefined
  if (line === undefined) return error
  const stack = `${error.stack}\n    at ${method} (file:///${line.path.replaceAll('%', '%25')}:${line.line}:1)`
  // A frozen error takes no other stack.
  return Reflect.set(error, 'stack', stack) ? error : Object.assign(new Error(error.message), error, { stack })
}

/** Whether a line is in a package that the user's code imports. */
export const isInPackage = ({ path }: SourceLine): boolean => path.includes('node_modules')
