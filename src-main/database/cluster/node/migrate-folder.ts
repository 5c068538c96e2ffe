// Applies the steps of workspace/formats.ts to the folder of a node.

import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { StoreLog } from '#database/raft/log/store-log'
import { joinDiskPath } from '../workspace/disk-path'
import { WORKSPACE_VERSION, type FormatStep } from '../workspace/formats'
import { claimFolder, OWNER_FILE_NAME, writeOwner, type OwnedFolder } from './claim-folder'
import type { NodeConfig } from './node-config'

/**
 * Gives the format of an older workspace to a node's folder that does not name its own, as in a browser. Call it before
 * the workspace gets the new number.
 * @throws SandboxError DISK_*
 */
export async function inheritFormat(disk: Disk, folder: OwnedFolder, version: number): Promise<void> {
  if (version === WORKSPACE_VERSION || (await disk.status(folder.directory)) === undefined) return
  if (!(await hasOwner(disk, folder))) await writeOwner(disk, folder, version)
}

/**
 * Makes the changes that must precede the check of a folder's generation.
 * @throws SandboxError NODE_FOLDER_MISMATCH, WORKSPACE_VERSION, DISK_*
 */
export async function beginMigration(disk: Disk, folder: OwnedFolder): Promise<void> {
  if (!(await hasOwner(disk, folder))) return
  for (const step of await claimFolder(disk, folder)) await step.folder?.(disk, folder.directory)
}

/**
 * Rewrites a store's log, and records the new format. Call it when the raw engine is open, whose lock shows that no
 * other program runs this node, and before the Raft log opens.
 * @throws SandboxError RAFT_LOG_FAILED, DISK_*
 */
export async function finishMigration(
  disk: Disk,
  config: OwnedFolder & Pick<NodeConfig, 'role'>,
  steps: readonly FormatStep[],
): Promise<void> {
  if (steps.length === 0) return
  const changes = config.role === 'store' ? steps.flatMap(({ command }) => command ?? []) : []
  const directory = joinDiskPath(config.directory, 'raft')
  if (changes.length > 0 && (await disk.status(directory)) !== undefined) {
    await rewriteLog(disk, directory, changes).catch((thrown: unknown) => {
      // The node finds the damage again, and sets the log aside or refuses to start.
      if (!SandboxError.is(thrown, 'RAFT_LOG_DAMAGED')) throw thrown
    })
  }
  await writeOwner(disk, config)
}

async function rewriteLog(
  disk: Disk,
  directory: string,
  changes: ReadonlyArray<NonNullable<FormatStep['command']>>,
): Promise<void> {
  const log = await StoreLog.open({ disk, directory })
  try {
    await log.rewriteCommands((bytes) => changes.reduce((command, change) => change(command), bytes))
  } finally {
    await log.close()
  }
}

const hasOwner = async (disk: Disk, { directory }: OwnedFolder): Promise<boolean> =>
  (await disk.status(joinDiskPath(directory, OWNER_FILE_NAME))) !== undefined
