import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { checkFormat, WORKSPACE_VERSION } from '../cluster-record'
import { PlainData } from '../plain-data'
import { joinDiskPath } from '../workspace/disk-path'
import type { NodeConfig } from './node-config'

/** The name of the file that says which node of which cluster a folder belongs to. */
export const OWNER_FILE_NAME = 'owner.json'

/**
 * Records the owner of a node's folder, unless it already has one. All clusters use the same ids for regions and
 * tables, so a node would mistake another node's replicas and votes for its own. The record repeats the format number,
 * because a node that runs on its own has no workspace.
 * @throws SandboxError NODE_FOLDER_MISMATCH if the folder belongs to another node, or its owner cannot be read;
 * WORKSPACE_VERSION, DISK_*
 */
export async function claimFolder(
  disk: Disk,
  { directory, clusterId, nodeId }: Pick<NodeConfig, 'directory' | 'clusterId' | 'nodeId'>,
): Promise<void> {
  const path = joinDiskPath(directory, OWNER_FILE_NAME)
  if ((await disk.status(path)) === undefined) {
    const record = JSON.stringify({ version: WORKSPACE_VERSION, clusterId, nodeId })
    await disk.replaceFile(path, new TextEncoder().encode(`${record}\n`))
    return
  }
  const owner = parseOwner(await disk.readFile(path), path)
  checkFormat(owner.version, directory)
  const details = {
    directory,
    node: String(nodeId),
    cluster: String(clusterId),
    ownerNode: String(owner.nodeId),
    ownerCluster: String(owner.clusterId),
  }
  if (details.ownerNode === details.node && details.ownerCluster === details.cluster) return
  throw new SandboxError('NODE_FOLDER_MISMATCH', text('dataErrors.foreignFolder', details), {
    advice: text('advice.ownFolder'),
    details,
  })
}

/** Parses the record of a folder's owner. @throws SandboxError NODE_FOLDER_MISMATCH if it is damaged */
export function parseOwner(
  bytes: Uint8Array,
  path: string,
): Readonly<Record<'version' | 'clusterId' | 'nodeId', number>> {
  try {
    const owner = PlainData.parse(new TextDecoder().decode(bytes), path)
    return {
      version: owner.optional('version')?.integer(1) ?? 0,
      clusterId: owner.field('clusterId').integer(1),
      nodeId: owner.field('nodeId').integer(1),
    }
  } catch (cause) {
    throw new SandboxError('NODE_FOLDER_MISMATCH', SandboxError.from(cause).fullText, {
      advice: text('advice.damagedOwner'),
      cause,
    })
  }
}
