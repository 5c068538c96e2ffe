import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type { SourceExcerpt, SourceLine, UserSource } from '#base/user-source'
import { findImportedFile } from './find-imported-file'

const CONTEXT_LINES = 20
/** The length at which lines are cut, because a bundle can be one line. */
const MAX_LINE_LENGTH = 300
const RELATIVE_IMPORT = /\b(?:from|import|require)[\s(]*['"](\.\.?\/[^'"\n]*)['"]/g
const STACK_FRAME = /^ +at (?:async )?(?:.*? \((?=.*\)$))?(.+):(\d+):\d+\)?$/gm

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

  lineOf(thrown: unknown): SourceLine | undefined {
    const lines = this.#userLinesOf(thrown)
    return lines.find(({ path }) => !path.includes('node_modules')) ?? lines[0]
  }

  countLinesIn(thrown: unknown): number {
    return this.#userLinesOf(thrown).filter(({ path }) => this.#files.has(path)).length
  }

  lineOfMethod(name: string): SourceLine | undefined {
    const definition = new RegExp(`(^|[{,])\\s*(async |function |const )*${name}\\s*[(:=<]`)
    const index = this.#linesOf(this.#path).findIndex((line) => definition.test(line))
    return index < 0 ? undefined : { path: this.#path, line: index + 1 }
  }

  excerpt({ path, line }: SourceLine): SourceExcerpt {
    const firstLine = Math.max(1, line - CONTEXT_LINES)
    const lines = this.#linesOf(path).slice(firstLine - 1, line + CONTEXT_LINES)
    // The window opens a module in an editor only by the path that the user has allowed.
    return { path: path === this.#path ? this.#givenPath : path, line, firstLine, code: lines.join('\n') }
  }

  /** Returns the user's lines in an error's stack, innermost first. Every URL is one, because this program is CommonJS. */
  #userLinesOf(thrown: unknown): readonly SourceLine[] {
    // The message can quote a client's value that looks like a stack.
    const stack = thrown instanceof Error ? String(thrown.stack).replace(thrown.message, '') : ''
    return [...stack.matchAll(STACK_FRAME)].flatMap(([, place = '', line]) => {
      const isUrl = place.startsWith('file://')
      return isUrl || this.#files.has(place) ? [{ path: isUrl ? fileURLToPath(place) : place, line: Number(line) }] : []
    })
  }

  #linesOf(path: string): readonly string[] {
    const lines = this.#linesByPath.get(path) ?? readLines(path)
    this.#linesByPath.set(path, lines)
    return lines
  }
}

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

function readLines(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8')
      .split(/\r?\n/)
      .map((line) => line.slice(0, MAX_LINE_LENGTH))
  } catch {
    // The import reports a missing module. Any other file still runs, and only cannot be shown.
    return []
  }
}
