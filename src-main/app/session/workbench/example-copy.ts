import { basename } from 'node:path'
import { compareBytes } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { isTypeScript } from '#base/strings/is-typescript'
import { joinDiskPath } from '#database/cluster/workspace/disk-path'
import { text } from '#locales/app/text'
import { ENGINE_TYPES_FILE } from '#tools/workbench/common/engine-types-file'

export interface ExampleCopyParts {
  readonly disk: Disk
  /** Whether the code runs in a browser tab, where it can harm nothing. Only there may a page change it. */
  readonly isInTab: boolean
  /** Reads a bundled example, such as `my-engine.ts`, or its types. */
  readonly readExample: (name: string) => Promise<Uint8Array>
  /** The path of the user's copy, in Disk's notation. */
  readonly exampleCopy: string
}

/** The user's copy of the example engine. Its methods throw SandboxError DISK_*. */
export class ExampleCopy {
  readonly #parts: ExampleCopyParts

  constructor(parts: ExampleCopyParts) {
    this.#parts = parts
  }

  /** Whether the user has started from the example before. */
  async exists(): Promise<boolean> {
    return (await this.#parts.disk.status(this.#parts.exampleCopy)) !== undefined
  }

  /** Creates the copy unless it exists, so the user's changes stay. Its types are always updated to this version. */
  async ensureExists(): Promise<void> {
    const { disk, readExample, exampleCopy } = this.#parts
    if (!(await this.exists())) await this.#write(await readExample(basename(exampleCopy)))
    if (!isTypeScript(exampleCopy)) return
    const path = joinDiskPath(exampleCopy, '..', ENGINE_TYPES_FILE)
    const types = await readExample(ENGINE_TYPES_FILE)
    // Write the types only if they differ, because each write starts the tests again.
    const isCurrent = (await disk.status(path)) !== undefined && compareBytes(await disk.readFile(path), types) === 0
    if (!isCurrent) await disk.replaceFile(path, types)
  }

  /** Returns the code of the copy, after creating it if needed. */
  async read(): Promise<string> {
    await this.ensureExists()
    return new TextDecoder().decode(await this.#parts.disk.readFile(this.#parts.exampleCopy))
  }

  /**
   * Replaces the code of the copy, or without `code` restores the original.
   * @throws SandboxError INVALID_ARGUMENT outside of a browser tab.
   */
  async replaceCode(code: string | undefined): Promise<void> {
    const { isInTab, readExample, exampleCopy } = this.#parts
    if (!isInTab) throw new SandboxError('INVALID_ARGUMENT', text('programErrors.pageChangesCode'))
    await this.#write(code === undefined ? await readExample(basename(exampleCopy)) : new TextEncoder().encode(code))
  }

  async #write(bytes: Uint8Array): Promise<void> {
    const { disk, exampleCopy } = this.#parts
    await disk.makeDirectory(joinDiskPath(exampleCopy, '..'))
    await disk.replaceFile(exampleCopy, bytes)
  }
}

/**
 * Returns the disk path of the user's copy of the example engine. It is in JavaScript in a browser tab, and if an earlier
 * version has made such a copy, which may contain the user's work.
 */
export async function exampleEnginePath(disk: Disk, directory: string, isInTab: boolean): Promise<string> {
  const javaScriptPath = joinDiskPath(directory, 'my-engine.mjs')
  // A folder that cannot be read must not keep the program from starting.
  const exists = (await disk.status(javaScriptPath).catch(() => undefined)) !== undefined
  return isInTab || exists ? javaScriptPath : joinDiskPath(directory, 'my-engine.ts')
}
