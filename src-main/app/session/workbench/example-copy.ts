import { joinDiskPath } from '../../../database/cluster/workspace/disk-path'
import type { Disk } from '../../../base/env'
import { SandboxError } from '../../../base/errors/sandbox-error'

export interface ExampleCopyParts {
  readonly disk: Disk
  /** The code runs in a browser tab, where it can harm nothing. Only there may a page change it. */
  readonly isInTab: boolean
  /** The code that users can start from. */
  readonly readExample: () => Promise<Uint8Array>
  /** Disk path of the user's copy. */
  readonly exampleCopy: string
}

/** The user's copy of an example engine or Raft. Its methods throw SandboxError DISK_*. */
export class ExampleCopy {
  readonly #parts: ExampleCopyParts

  constructor(parts: ExampleCopyParts) {
    this.#parts = parts
  }

  /** Keeps what the user has changed. */
  async create(): Promise<void> {
    const { disk, readExample, exampleCopy } = this.#parts
    if ((await disk.status(exampleCopy)) === undefined) await this.#write(await readExample())
  }

  async read(): Promise<string> {
    await this.create()
    return new TextDecoder().decode(await this.#parts.disk.readFile(this.#parts.exampleCopy))
  }

  /** @param code default: that of the program @throws SandboxError INVALID_ARGUMENT outside of a browser tab */
  async change(code: string | undefined): Promise<void> {
    const { isInTab, readExample } = this.#parts
    if (!isInTab) throw new SandboxError('INVALID_ARGUMENT', 'A page must not change code that runs on this machine.')
    await this.#write(code === undefined ? await readExample() : new TextEncoder().encode(code))
  }

  async #write(bytes: Uint8Array): Promise<void> {
    const { disk, exampleCopy } = this.#parts
    await disk.makeDirectory(joinDiskPath(exampleCopy, '..'))
    await disk.replaceFile(exampleCopy, bytes)
  }
}
