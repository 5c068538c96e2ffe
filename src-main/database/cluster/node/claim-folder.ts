import type { Disk } from '../../../base/env'
import { joinDiskPath } from '../workspace/disk-path'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/database/text'
import { PlainData } from '../plain-data'
import type { NodeConfig } from './node-config'

/**
 * Records the owner of a node's folder, unless it already has one. All clusters use the same ids for regions and tables, so a
 * node would take the replicas and votes of another one for its own.
 *
 * @throws SandboxError NODE_FOLDER_MISMATCH if the folder belongs to another node, or its owner cannot be read; DISK_*
 */
export async function claimFolder(
  disk: Disk,
  { directory, clusterId, nodeId }: Pick<NodeConfig, 'directory' | 'clusterId' | 'nodeId'>,
): Promise<void> {
  const path = joinDiskPath(directory, 'owner.json')
  if ((await disk.status(path)) === undefined) {
    await disk.replaceFile(path, new TextEncoder().encode(`${JSON.stringify({ clusterId, nodeId })}\n`))
    return
  }
  const owner = PlainData.parse(new TextDecoder().decode(await disk.readFile(path)), path, 'NODE_FOLDER_MISMATCH')
  const details = {
    directory,
    node: String(nodeId),
    cluster: String(clusterId),
    ownerNode: String(owner.field('nodeId').wholeNumber(1)),
    ownerCluster: String(owner.field('clusterId').wholeNumber(1)),
  }
  if (details.ownerNode === details.node && details.ownerCluster === details.cluster) return
  throw new SandboxError('NODE_FOLDER_MISMATCH', text('dataErrors.foreignFolder', details), {
    advice: text('advice.ownFolder'),
    details,
  })
}
