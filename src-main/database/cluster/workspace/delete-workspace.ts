import type { Disk } from '#base/env'
import { REPLACEMENT_SUFFIX } from '#base/env/replace-file'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { CLUSTER_RECORD_NAME, nodeFolderNames, readClusterRecord, timelineNameOf } from '../cluster-record'
import { usedIdsNameOf } from '../node/node-config'
import { joinDiskPath, toDiskPath } from './disk-path'

/**
 * Deletes a cluster from disk. Files that are not the cluster's stay, and so does their folder.
 *
 * @param directory absolute, in the system's notation
 * @throws SandboxError WORKSPACE_NOT_USABLE if the folder has no cluster, DISK_LOCKED while it is open, DISK_*
 */
export async function deleteWorkspace(disk: Disk, directory: string): Promise<void> {
  const path = toDiskPath(directory)
  const record = await readClusterRecord(disk, path)
  if (record === undefined) {
    throw new SandboxError('WORKSPACE_NOT_USABLE', text('clusterErrors.noCluster', { directory }), {
      details: { directory },
    })
  }
  const lock = await disk.lock(path)
  try {
    const timelineName = timelineNameOf(record.clusterId)
    const files = [usedIdsNameOf(record.clusterId), timelineName, `${timelineName}.damaged`]
    for (const name of [...nodeFolderNames(record), ...files, ...files.map((file) => file + REPLACEMENT_SUFFIX)]) {
      const entryPath = joinDiskPath(path, name)
      if ((await disk.status(entryPath)) !== undefined) await disk.remove(entryPath)
    }
    // The record goes last, so that an interrupted deletion can be repeated.
    await disk.remove(joinDiskPath(path, CLUSTER_RECORD_NAME))
  } finally {
    await lock.release()
  }
  try {
    await disk.removeEmptyDirectory(path)
  } catch (thrown) {
    // The folder still has files of the user, or a cluster that another program has just created.
    if (!SandboxError.is(thrown, 'DISK_ALREADY_EXISTS')) throw thrown
  }
}
