import type { RaftLogger } from '../../../../src-main/database/raft/core/errors'

const levels = ['DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'NONE'] as const
const NONE = levels.length - 1

/**
 * Collects the output of a case: log lines of the nodes and output of the commands. Lines below the log level are
 * omitted; level NONE omits everything.
 */
export class InteractionOutput implements RaftLogger {
  #text = ''
  #level = 0

  /** Whether the level is NONE. */
  get isQuiet(): boolean {
    return this.#level === NONE
  }

  get text(): string {
    return this.#text
  }

  /** Sets the log level by name, ignoring case. Returns the previous one. */
  setLevel(name: string): string {
    const level = levels.findIndex((candidate) => candidate === name.toUpperCase())
    if (level < 0) throw new Error(`log levels must be either of [${levels.join(' ')}]`)
    const before = levels[this.#level] ?? 'NONE'
    this.#level = level
    return before
  }

  /** Clears the output for the next case. */
  clear(): void {
    this.#text = ''
  }

  write(text: string): void {
    if (!this.isQuiet) this.#text += text
  }

  /** Indents all output of `action` by two spaces. */
  indented(action: () => void): void {
    const before = this.#text
    this.#text = ''
    try {
      action()
    } finally {
      const lines = this.#text.split('\n')
      if (lines.at(-1) === '') lines.pop()
      this.#text = before + lines.map((line) => `  ${line}\n`).join('')
    }
  }

  debug(line: string): void {
    this.#log(0, line)
  }

  info(line: string): void {
    this.#log(1, line)
  }

  warning(line: string): void {
    this.#log(2, line)
  }

  error(line: string): void {
    this.#log(3, line)
  }

  fatal(line: string): void {
    this.#log(4, line)
  }

  #log(level: number, line: string): void {
    if (this.#level <= level) this.write(`${levels[level]} ${line}\n`)
  }
}
