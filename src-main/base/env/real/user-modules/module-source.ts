import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { maxInputBytes } from '#base/input-limits'
import { userLinesOf, type SourceExcerpt, type SourceLine, type UserSource } from '#base/user-source'
import { findImportedFile } from './find-imported-file'

const CONTEXT_LINES = 20
/** The length at which lines are cut, because a bundle can be one line. */
const MAX_LINE_LENGTH = 300
const RELATIVE_IMPORT = /\b(?:from|import|require)[\s(]*['"](\.\.?\/[^'"\n]*)['"]/g
const COMMENT_OR_TYPE_IMPORT = /(?:^|\s)\/\/.*|^\s*(?:\/?\*|import type ).*/

/** The source of a user's module on the real disk. */
export class ModuleSource implements UserSource {
  readonly #givenPath: string
  readonly #path: string
  /** The module's file, and those that it imports directly or indirectly. */
  readonly #files: ReadonlySet<string>
  readonly #linesByPath = new Map<string, readonly string[]>()

  /** Reads the module's files at once, because its author may change them while the loaded code still runs. */
  constructor(path: string) {
    this.#givenPath = path
    // Stacks have the path without links.
    this.#path = existsSync(path) ? realpathSync.native(path) : path
    const files = new Set([this.#path])
    for (const file of files)
      for (const imported of importedFiles(file, this.#linesOf(file).join('\n'))) files.add(imported)
    this.#files = files
  }

  /** A hash of the module's file, and of those that it imports by relative paths, as they are now. */
  static versionOf(path: string): string {
    const hash = createHash('sha256')
    for (const file of new ModuleSource(path).#files) hash.update(readText(file))
    return hash.digest('hex')
  }

  lineOf(thrown: unknown): SourceLine | undefined {
    return linesOnDisk(thrown)[0]
  }

  countLinesIn(thrown: unknown): number {
    return linesOnDisk(thrown).filter(({ path }) => this.#files.has(path)).length
  }

  lineOfMethod(name: string): SourceLine | undefined {
    const definition = new RegExp(`(^|[{,])\\s*(async |function |const )*${name}\\s*[(:=<]`)
    const index = this.#linesOf(this.#path).findIndex((line) => definition.test(line))
    return index < 0 ? undefined : { path: this.#path, line: index + 1 }
  }

  /** Returns the first match of a pattern in the module or in a file that it imports by a relative path, outside of comments. */
  find(pattern: RegExp): (SourceLine & { readonly match: string }) | undefined {
    for (const path of this.#files) {
      for (const [index, line] of this.#linesOf(path).entries()) {
        const [match] = pattern.exec(line.replace(COMMENT_OR_TYPE_IMPORT, '')) ?? []
        if (match !== undefined) return { path, line: index + 1, match }
      }
    }
    return undefined
  }

  excerpt({ path, line }: SourceLine): SourceExcerpt {
    const firstLine = Math.max(1, line - CONTEXT_LINES)
    const lines = this.#linesOf(path).slice(firstLine - 1, line + CONTEXT_LINES)
    // The window opens a module in an editor only by the path that the user has allowed.
    return { path: path === this.#path ? this.#givenPath : path, line, firstLine, code: lines.join('\n') }
  }

  #linesOf(path: string): readonly string[] {
    const lines = this.#linesByPath.get(path) ?? readLines(path)
    this.#linesByPath.set(path, lines)
    return lines
  }
}

const linesOnDisk = (thrown: unknown): readonly SourceLine[] =>
  userLinesOf(thrown).map(({ path, line }) => ({ path: path.startsWith('file://') ? fileURLToPath(path) : path, line }))

/** Returns the files that some code imports by relative paths. Node does not reveal its own graph of modules. */
function importedFiles(path: string, code: string): readonly string[] {
  // A confined test would stop at a path outside the project, even if only its types are imported.
  if (Reflect.has(process, 'permission')) return []
  const { href } = pathToFileURL(path)
  return [...code.matchAll(RELATIVE_IMPORT)].flatMap(([, specifier = '']) => {
    try {
      const found = findImportedFile([specifier], href)
      return found === undefined ? [] : [realpathSync.native(new URL(found, href))]
    } catch {
      // The import reports an invalid path, unless it is only in a comment.
      return []
    }
  })
}

/** Reads the lines of a user's file for display. A file that cannot be read has one empty line. */
export const readLines = (path: string): readonly string[] =>
  readText(path)
    .split(/\r?\n/)
    .map((line) => line.slice(0, MAX_LINE_LENGTH))

function readText(path: string): string {
  try {
    return statSync(path).size > maxInputBytes.code ? '' : readFileSync(path, 'utf8')
  } catch {
    // The import reports a missing module. Any other file still runs, and only cannot be shown.
    return ''
  }
}
