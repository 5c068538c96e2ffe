import * as z from 'zod/mini'
import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { program } from '../program'
import { integer, parseJson } from '../validation'
import { joinDiskPath } from '../workspace/disk-path'
import { writtenBySchema, stepsFrom, WORKSPACE_VERSION, type FormatStep, type StoredFormat } from '../workspace/formats'
import type { NodeConfig } from './node-config'

/** The name of the file that says which node of which cluster a folder belongs to. */
export const OWNER_FILE_NAME = 'owner.json'

/** A node's folder, as a Disk path, and its owner. */
export type OwnedFolder = Pick<NodeConfig, 'directory' | 'clusterId' | 'nodeId'>

/**
 * Records the owner of a node's folder, unless it already has one. All clusters use the same ids for regions and
 * tables, so a node would mistake another node's replicas and votes for its own. The record repeats the format number,
 * because a node that runs on its own has no workspace.
 * @returns the steps that the folder lacks; see migrate-folder.ts
 * @throws SandboxError NODE_FOLDER_MISMATCH if the folder belongs to another node, or its owner cannot be read;
 * WORKSPACE_VERSION, DISK_*
 */
export async function claimFolder(disk: Disk, folder: OwnedFolder): Promise<readonly FormatStep[]> {
  const { directory, clusterId, nodeId } = folder
  const path = joinDiskPath(directory, OWNER_FILE_NAME)
  if ((await disk.status(path)) === undefined) await writeOwner(disk, folder)
  const owner = parseOwner(await disk.readFile(path), path)
  const steps = stepsFrom(owner, directory)
  const details = {
    directory,
    node: String(nodeId),
    cluster: String(clusterId),
    ownerNode: String(owner.nodeId),
    ownerCluster: String(owner.clusterId),
  }
  if (details.ownerNode === details.node && details.ownerCluster === details.cluster) return steps
  const nodes = { node: text.node(nodeId), ownerNode: text.node(owner.nodeId) }
  throw new SandboxError('NODE_FOLDER_MISMATCH', text('dataErrors.foreignFolder', { ...details, ...nodes }), {
    advice: text('advice.ownFolder'),
    details,
  })
}

/** Replaces the record of a folder's owner and format atomically. @throws SandboxError DISK_* */
export function writeOwner(
  disk: Disk,
  { directory, clusterId, nodeId }: OwnedFolder,
  version = WORKSPACE_VERSION,
): Promise<void> {
  const record = JSON.stringify({ version, clusterId, nodeId, writtenBy: program.build })
  return disk.replaceFile(joinDiskPath(directory, OWNER_FILE_NAME), new TextEncoder().encode(`${record}\n`))
}

const ownerSchema = z.object({
  version: z._default(integer(1), 0),
  writtenBy: writtenBySchema,
  clusterId: integer(1),
  nodeId: integer(1),
})

/** Parses the record of a folder's owner. @throws SandboxError NODE_FOLDER_MISMATCH if it is damaged */
export function parseOwner(bytes: Uint8Array, path: string): StoredFormat & Omit<OwnedFolder, 'directory'> {
  try {
    return parseJson(ownerSchema, bytes, path)
  } catch (cause) {
    throw new SandboxError('NODE_FOLDER_MISMATCH', SandboxError.from(cause).fullText, {
      advice: text('advice.damagedOwner'),
      cause,
    })
  }
}
