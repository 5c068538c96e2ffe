import type { FolderAccess, FolderEntry } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import type { StoredFiles } from '#database/raw-engines/native-files/stored-database'
import { text } from '#locales/tools/text'

/** The size of the largest file that is read in one piece, as logs are. */
const MAX_READ_BYTES = 1024 * 1024 * 1024

/**
 * The files of a directory as they were when it was listed. Every read checks that its file is still the same, because
 * not every system reports whether a node is running.
 */
export class FrozenDirectory implements StoredFiles {
  readonly path: string
  readonly sizes: ReadonlyMap<string, number>
  readonly #access: FolderAccess
  readonly #entries: ReadonlyMap<string, FolderEntry>

  private constructor(access: FolderAccess, path: string, entries: ReadonlyMap<string, FolderEntry>) {
    this.#access = access
    this.path = path
    this.#entries = entries
    this.sizes = new Map([...entries].flatMap(([name, { isDirectory, size }]) => (isDirectory ? [] : [[name, size]])))
  }

  /** Lists a directory, or returns undefined if there is none. @throws SandboxError DISK_IO */
  static async open(access: FolderAccess, path: string): Promise<FrozenDirectory | undefined> {
    const entries = await access.list(path)
    return entries && new FrozenDirectory(access, path, entries)
  }

  /** The names of the directories in it. */
  get directoryNames(): readonly string[] {
    return [...this.#entries.keys()].filter((name) => !this.sizes.has(name))
  }

  /** The wall time at which a file in it was last changed, in ms. */
  get modifiedAtMs(): number {
    return [...this.#entries.values()].reduce((latest, { modifiedAtMs }) => Math.max(latest, modifiedAtMs), 0)
  }

  /** Lists a directory below this one, or returns undefined if there is none. */
  below(path: string): Promise<FrozenDirectory | undefined> {
    return FrozenDirectory.open(this.#access, `${this.path}/${path}`)
  }

  /** @throws SandboxError FOLDER_CHANGED, FOLDER_UNKNOWN for more than 1 GiB, and the errors of `FolderAccess.read` */
  async read(name: string, position: number, length: number): Promise<Uint8Array> {
    const path = `${this.path}/${name}`
    const presentLength = Math.max(0, Math.min(length, (this.sizes.get(name) ?? 0) - position))
    if (presentLength > MAX_READ_BYTES) throw new SandboxError('FOLDER_UNKNOWN', text('folders.tooLarge', { path }))
    const found = await this.#access.read(path, position, presentLength).catch((thrown: unknown) => {
      throw SandboxError.is(thrown, 'DISK_NOT_FOUND') ? changedError(path) : thrown
    })
    if (!isSame(found, this.#entries.get(name))) throw changedError(path)
    return found.bytes
  }

  /** @throws SandboxError FOLDER_IN_USE if a node is known to have its database in this directory open */
  async expectStopped(folder: string): Promise<void> {
    if (!(await this.#access.isLocked(`${this.path}/LOCK`))) return
    throw new SandboxError('FOLDER_IN_USE', text('folders.inUse', { folder }), { advice: text('folders.connect') })
  }

  /** @throws SandboxError FOLDER_CHANGED if a file was added, removed or written since the listing */
  async expectUnchanged(): Promise<void> {
    const entries = (await this.#access.list(this.path)) ?? new Map<string, FolderEntry>()
    const names = [...entries.keys(), ...this.#entries.keys()]
    const changed = names.find((name) => !isSame(entries.get(name), this.#entries.get(name)))
    if (changed !== undefined) throw changedError(`${this.path}/${changed}`)
  }
}

const isSame = (one: FolderEntry | undefined, other: FolderEntry | undefined): boolean =>
  one?.size === other?.size && one?.modifiedAtMs === other?.modifiedAtMs

const changedError = (path: string): SandboxError =>
  new SandboxError('FOLDER_CHANGED', text('folders.changed', { path }), { advice: text('folders.connect') })
