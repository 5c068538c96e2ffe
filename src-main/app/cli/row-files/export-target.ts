import type { FileWriter } from '#app/files/file-writer'
import { Spool } from '#app/files/spool'
import { assert } from '#base/errors/assert'
import type { CommandContext } from '../command'

/** The file or pipe that gets an export. Methods throw SandboxError DISK_*. */
export class ExportTarget {
  readonly #context: CommandContext
  readonly #path: string | undefined
  #file: FileWriter | undefined
  /** The bytes for a pipe, which could not take them back if the export restarts. */
  readonly #spool: Spool | undefined

  /** Opens a path, or standard output. With `mayRestart`, a pipe gets its bytes only at the end. */
  static async open(context: CommandContext, path: string | undefined, mayRestart: boolean): Promise<ExportTarget> {
    return new ExportTarget(context, path, path === undefined ? undefined : await context.openWriter(path), mayRestart)
  }

  private constructor(
    context: CommandContext,
    path: string | undefined,
    file: FileWriter | undefined,
    mayRestart: boolean,
  ) {
    this.#context = context
    this.#path = path
    this.#file = file
    this.#spool = mayRestart && file?.isRegularFile !== true ? new Spool() : undefined
  }

  async write(parts: Iterable<string>): Promise<void> {
    for (const part of parts)
      if (part !== '') await (this.#spool ?? this.#file ?? this.#context.output).write(Buffer.from(part))
  }

  /** Discards what was written. It needs `mayRestart`. */
  async restart(): Promise<void> {
    if (this.#spool !== undefined) return this.#spool.clear()
    assert(
      this.#path !== undefined && this.#file?.isRegularFile === true,
      'an export to a pipe restarts only from its spool',
    )
    const file = this.#file
    this.#file = undefined
    await file?.abandon('remove')
    this.#file = await this.#context.openWriter(this.#path)
  }

  /** Passes on the bytes that a pipe has waited for. */
  async flush(): Promise<void> {
    try {
      for await (const bytes of this.#spool?.read() ?? []) await (this.#file ?? this.#context.output).write(bytes)
    } finally {
      await this.#spool?.clear()
    }
  }

  async finish(): Promise<void> {
    await this.#file?.finish()
  }

  /** Ends a failed export with the rows so far, and returns the path of the partial file, if there is one. */
  async abandon(): Promise<string | undefined> {
    const isWanted = this.#file !== undefined || !this.#context.signal.aborted
    // A failure is ignored here, so that the original error is reported.
    await (isWanted ? this.flush() : this.#spool?.clear())?.catch(() => undefined)
    return this.#file?.abandon()
  }
}
