import { tmpdir } from 'node:os'
import type { Disk, Env } from '#base/env'
import { isPartOfLock } from '#base/env/disk'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { CLUSTER_RECORD_NAME } from '../cluster-record'
import { program } from '../program'
import { joinDiskPath, toDiskPath } from './disk-path'

/** Kills processes that an earlier program left in these node folders. */
export type KillLeftoverProcesses = (nodeDirectories: readonly string[]) => Promise<void>

const parentDirectory = (): string => toDiskPath(tmpdir())

const NAME_PREFIX = `${program.name}-cluster-`
/** Matches the whole name of an ephemeral workspace, so that a user's own cluster or copy next to it is never removed. */
const NAME_PATTERN = new RegExp(`^${NAME_PREFIX}\\d+-[0-9a-f]{8}$`)

/**
 * Creates a workspace in the temporary folder, and returns its path. Other accounts can write there, so it checks that
 * the new folder belongs to this account alone.
 * @throws SandboxError WORKSPACE_NOT_USABLE, DISK_*
 */
export async function makeEphemeralWorkspace({ disk, random }: Pick<Env, 'disk' | 'random'>): Promise<string> {
  const randomSuffix = random.uint32().toString(16).padStart(8, '0')
  const directory = joinDiskPath(parentDirectory(), `${NAME_PREFIX}${process.pid}-${randomSuffix}`)
  await disk.makeDirectory(directory)
  if (await disk.isTrusted(directory)) return directory
  throw new SandboxError('WORKSPACE_NOT_USABLE', text('clusterErrors.folderWritable', { directory }), {
    advice: text('advice.setTemporaryFolder'),
    details: { directory },
  })
}

/**
 * Removes folders that killed programs of this account left behind. Ignores other accounts, even their locks.
 * @throws SandboxError DISK_IO
 */
export async function sweepEphemeralWorkspaces(
  disk: Disk,
  killLeftoverProcesses: KillLeftoverProcesses,
): Promise<void> {
  const parent = parentDirectory()
  // A simulated disk may have no temporary folder.
  if ((await disk.status(parent)) === undefined) return
  for (const { name } of await disk.list(parent)) {
    if (!NAME_PATTERN.test(name)) continue
    const directory = joinDiskPath(parent, name)
    if (await disk.isTrusted(directory)) await sweep(disk, directory, killLeftoverProcesses)
  }
}

/**
 * Deletes an ephemeral workspace that the caller has locked. Node folders go first, so that a later sweep still
 * recognizes the rest.
 * @throws SandboxError DISK_*
 */
export async function removeEphemeralWorkspace(disk: Disk, directory: string): Promise<void> {
  for (const folder of await nodeFoldersIn(disk, directory)) await disk.remove(folder)
  await disk.remove(directory)
}

async function nodeFoldersIn(disk: Disk, directory: string): Promise<readonly string[]> {
  return (await disk.list(directory))
    .filter(({ name, kind }) => kind === 'directory' && !isPartOfLock(name))
    .map(({ name }) => joinDiskPath(directory, name))
}

async function sweep(disk: Disk, directory: string, killLeftoverProcesses: KillLeftoverProcesses): Promise<void> {
  try {
    // A workspace without a record is still being created.
    if ((await disk.status(joinDiskPath(directory, CLUSTER_RECORD_NAME))) === undefined) return
    const lock = await disk.lock(directory)
    try {
      await killLeftoverProcesses(await nodeFoldersIn(disk, directory))
      await removeEphemeralWorkspace(disk, directory)
    } finally {
      await lock.release()
    }
  } catch (thrown) {
    // A disk error means that another program is using or removing the workspace.
    if (!SandboxError.is(thrown) || !thrown.code.startsWith('DISK_')) throw thrown
  }
}
