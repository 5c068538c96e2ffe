import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { SourceExcerpt, SourceLine, UserSource } from '#base/user-source'

const CONTEXT_LINES = 20
/** The length at which lines are cut, because a bundle can be one line. */
const MAX_LINE_LENGTH = 300

/** The source of a user's module on the real disk. */
export class ModuleSource implements UserSource {
  readonly #path: string
  readonly #linesByPath = new Map<string, readonly string[]>()

  /** Reads the module's file at once, because its author may change it while the loaded code still runs. */
  constructor(path: string) {
    // Stacks have the path without links.
    this.#path = existsSync(path) ? realpathSync.native(path) : path
    this.#linesOf(this.#path)
  }

  lineOf(thrown: unknown): SourceLine | undefined {
    const lines = userLinesOf(thrown)
    return lines.find(({ path }) => !path.includes('node_modules')) ?? lines[0]
  }

  appearsIn(thrown: unknown): boolean {
    return userLinesOf(thrown).some(({ path }) => path === this.#path)
  }

  lineOfMethod(name: string): SourceLine | undefined {
    const definition = new RegExp(`(^|[{,])\\s*(async |function |const )*${name}\\s*[(:=<]`)
    const index = this.#linesOf(this.#path).findIndex((line) => definition.test(line))
    return index < 0 ? undefined : { path: this.#path, line: index + 1 }
  }

  excerpt({ path, line }: SourceLine): SourceExcerpt {
    const firstLine = Math.max(1, line - CONTEXT_LINES)
    const lines = this.#linesOf(path).slice(firstLine - 1, line + CONTEXT_LINES)
    return { path, line, firstLine, code: lines.join('\n') }
  }

  #linesOf(path: string): readonly string[] {
    const lines = this.#linesByPath.get(path) ?? readLines(path)
    this.#linesByPath.set(path, lines)
    return lines
  }
}

/** Returns the user's lines in an error's stack, innermost first. Only they have URLs, because this program is CommonJS. */
function userLinesOf(thrown: unknown): readonly SourceLine[] {
  const frames = (thrown instanceof Error ? String(thrown.stack) : '').matchAll(
    /^ +at .*?(file:\/\/\S+):(\d+):\d+\)?$/gm,
  )
  return [...frames].map(([, url = '', line]) => ({ path: fileURLToPath(url), line: Number(line) }))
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
