import { isAbsolute, join, posix, resolve } from 'node:path'
import * as z from 'zod/mini'
import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { readClusterRecord } from '#database/cluster/cluster-record'
import { nonEmptyString, parseJson } from '#database/cluster/validation'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import type { Machine } from './machine'
import type { OpenRequest, RecentWorkspace } from './session-view'

/** The maximum length of the list. The least recently opened workspaces are dropped. */
const MAX_RECENT_WORKSPACES = 20
const FILE_VERSION = 1
const FILE_NAME = 'recent-workspaces.json'

/**
 * Stores the list of recent workspaces in a JSON file. Every change rereads the file, because another process may have
 * written it.
 */
export class RecentWorkspaces {
  readonly #disk: Disk
  readonly #path: string
  readonly #onDamage: (error: SandboxError) => void
  readonly #realPath: Machine['realPath']
  readonly #updateQueue = new SerialQueue()
  /** The last error about a damaged file, so that it is reported only once. */
  #reportedDamage: string | undefined

  /**
   * Uses the file at `path`, in Disk's notation, whose folder must exist.
   * @param onDamage called once for a damaged file. The list is then empty, and the next change replaces the file.
   */
  constructor(disk: Disk, path: string, onDamage: (error: SandboxError) => void, realPath?: Machine['realPath']) {
    this.#realPath = realPath
    this.#disk = disk
    this.#path = path
    this.#onDamage = onDamage
  }

  /**
   * Adds a workspace at the top of the list, or moves it there.
   * @throws SandboxError DISK_*
   */
  remember(directory: string): Promise<void> {
    return this.#updateFile(async (stored) => {
      const isSame = await Promise.all(stored.map((other) => this.isSameFolder(other, directory)))
      return [directory, ...stored.filter((_, index) => isSame[index] === false)].slice(0, MAX_RECENT_WORKSPACES)
    })
  }

  /** Whether two absolute paths lead to the same folder, even through links or in a different letter case. */
  async isSameFolder(left: string, right: string): Promise<boolean> {
    if (left === right) return true
    const realPath = await this.#realPath?.(left)
    return realPath !== undefined && realPath === (await this.#realPath?.(right))
  }

  /** Removes a cluster from the list, but keeps its folder. @throws SandboxError DISK_* */
  forget(directory: string): Promise<void> {
    return this.#updateFile((stored) => Promise.resolve(stored.filter((other) => other !== directory)))
  }

  /**
   * Returns the workspaces, the most recent first.
   * @throws SandboxError DISK_IO
   */
  async list(openDirectory: string | undefined): Promise<readonly RecentWorkspace[]> {
    const directories = await this.#readFile()
    return Promise.all(directories.map((directory) => this.#inspectFolder(directory, openDirectory)))
  }

  #updateFile(update: (directories: readonly string[]) => Promise<readonly string[]>): Promise<void> {
    return this.#updateQueue.run(async () => {
      const workspaces = (await update(await this.#readFile())).map((directory) => ({ directory }))
      const text = `${JSON.stringify({ version: FILE_VERSION, workspaces }, null, 2)}\n`
      await this.#disk.replaceFile(this.#path, new TextEncoder().encode(text))
    })
  }

  async #readFile(): Promise<readonly string[]> {
    try {
      const { workspaces } = parseJson(
        fileSchema,
        await this.#disk.readFile(this.#path),
        FILE_NAME,
        'WORKSPACE_DAMAGED',
      )
      const directories = workspaces.map(({ directory }) => requireAbsolutePath(directory))
      this.#reportedDamage = undefined
      return directories
    } catch (error) {
      if (SandboxError.is(error, 'DISK_NOT_FOUND')) return []
      if (!SandboxError.is(error, 'WORKSPACE_DAMAGED')) throw error
      if (this.#reportedDamage !== error.message) this.#onDamage(error)
      this.#reportedDamage = error.message
      return []
    }
  }

  async #inspectFolder(directory: string, openDirectory: string | undefined): Promise<RecentWorkspace> {
    const entry = { directory, name: workspaceName(directory), reason: undefined }
    if (directory === openDirectory) return { ...entry, state: 'open' }
    try {
      const path = toDiskPath(directory)
      const status = await this.#disk.status(path)
      if (status?.kind !== 'directory') return { ...entry, state: 'missing' }
      const record = await readClusterRecord(this.#disk, path)
      // The folder was emptied.
      if (record === undefined) return { ...entry, state: 'missing' }
      return { ...entry, state: 'usable' }
    } catch (thrown) {
      return { ...entry, state: 'refused', reason: SandboxError.from(thrown).serialize() }
    }
  }
}

/** Returns the name of a workspace, which is that of its folder. */
export function workspaceName(directory: string): string {
  return posix.basename(toDiskPath(directory))
}

const fileSchema = z.object({
  version: z.literal(FILE_VERSION),
  workspaces: z.array(z.object({ directory: nonEmptyString })),
})

function requireAbsolutePath(directory: string): string {
  try {
    toDiskPath(directory)
    return directory
  } catch (cause) {
    throw new SandboxError('WORKSPACE_DAMAGED', SandboxError.from(cause).fullText, { cause })
  }
}

/**
 * Returns the first unused folder among `name`, `name-2`, `name-3`, …, or without a name `cluster-1`, `cluster-2`, …
 * @param parent an absolute path in the system's notation, which need not exist
 * @throws SandboxError DISK_IO
 */
async function newWorkspaceDirectory(
  disk: Pick<Disk, 'status'>,
  parent: string,
  name: string | undefined,
): Promise<string> {
  for (let number = 1; ; number++) {
    const omitsNumber = name !== undefined && number === 1
    const directory = join(parent, omitsNumber ? name : `${name ?? 'cluster'}-${number}`)
    if ((await disk.status(toDiskPath(directory))) === undefined) return directory
  }
}

/** Returns the folder for a request to open a cluster, or undefined for an ephemeral cluster. */
export async function resolveWorkspaceDirectory(
  disk: Disk,
  workspacesDirectory: string,
  where: OpenRequest['where'],
): Promise<string | undefined> {
  switch (where.kind) {
    case 'directory':
      // Normalize the path, so that two spellings of one folder become the same.
      return isAbsolute(where.directory) ? resolve(where.directory) : where.directory
    case 'new':
      return newWorkspaceDirectory(disk, workspacesDirectory, where.name)
    case 'ephemeral':
      return undefined
  }
}
