import * as z from 'zod/mini'
import { maxOf } from '#base/collections'
import type { Disk } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { nodeNameOf } from '../model/node-number'
import { TOPOLOGY_LIMITS, topologyNodes, type TopologyNode } from './cluster-topology'
import { rawEngineSpecSchema } from './engines/user-engine'
import { nodeSettingsSchema } from './node/node-settings'
import { program } from './program'
import { integer, nonEmptyString, parseJson, validate } from './validation'
import { joinDiskPath, toDiskPath } from './workspace/disk-path'
import { writtenBySchema, stepsFrom, WORKSPACE_VERSION } from './workspace/formats'

const id = integer(1)
const port = integer(1, 65_535)
const listOf = <Item extends z.ZodMiniType>(item: Item) => z.readonly(z.array(item))

const formatSchema = z.looseObject({ version: integer(1), writtenBy: writtenBySchema })
const recordSchema = z.object({
  /** The random number that identifies the cluster. */
  clusterId: id,
  topology: z.object({
    coordinators: integer(1, TOPOLOGY_LIMITS.coordinators),
    stores: integer(1, TOPOLOGY_LIMITS.stores),
  }),
  /** The number of stores at creation, kept so that the command that created the cluster still opens it. */
  initialStores: integer(1),
  /** The stores that were removed. Their ids are never used again. */
  removedStores: listOf(id),
  /** The removed stores whose folders are still to be deleted. Later, a folder with such a name belongs to the user. */
  undeletedStores: listOf(id),
  engine: rawEngineSpecSchema,
  /** The stores that do not run on `engine`. */
  storeEngines: listOf(z.object({ storeId: id, engine: rawEngineSpecSchema })),
  /** The modules of all Engines that were ever added. Being listed here does not allow them to run. */
  addedEngines: listOf(nonEmptyString),
  /** The host of the last start. It is not reused: a folder from another machine must not open this one to others. */
  host: nonEmptyString,
  settings: nodeSettingsSchema,
  /** The ports of the nodes. The next start uses them again if they are free. */
  ports: listOf(z.object({ nodeId: id, serverPort: port, raftPort: port })),
  /** The nodes that have been started before, each with the last generation of its folder; see workspace/folder-generations.ts. */
  startedNodes: listOf(
    z.object({
      nodeId: id,
      generation: integer(1),
      stamp: z.optional(nonEmptyString),
      isRunning: z.optional(z.boolean()),
    }),
  ),
})

/** The content of `workspace.json`. */
export type ClusterRecord = Readonly<z.output<typeof recordSchema>>

/** Returns the nodes of a recorded cluster: the coordinators and then the stores, each in id order. */
export const recordedNodes = ({
  topology,
  removedStores,
}: Pick<ClusterRecord, 'topology' | 'removedStores'>): readonly TopologyNode[] => topologyNodes(topology, removedStores)

/** Returns the names of the folders that belong to the nodes of a cluster. */
export const nodeFolderNames = (record: ClusterRecord): readonly string[] => [
  ...recordedNodes(record).map(({ name }) => name),
  ...record.undeletedStores.map(nodeNameOf),
]

/**
 * Returns an id for a new store, which the cluster has never used.
 * @throws SandboxError STORE_LIMIT
 */
export function nextStoreId({ topology, removedStores }: ClusterRecord): number {
  if (topology.stores >= TOPOLOGY_LIMITS.stores) {
    const errorText = text('clusterErrors.mostStores', { count: topology.stores })
    throw new SandboxError('STORE_LIMIT', errorText, { advice: text('advice.removeStore') })
  }
  const nextTopology = { ...topology, stores: topology.stores + 1 }
  return maxOf(topologyNodes(nextTopology, removedStores).map(({ nodeId, role }) => (role === 'store' ? nodeId : 0)))
}

/** Returns the record after the removal of a store, with the store's folder marked for deletion. */
export function withoutStore(record: ClusterRecord, storeId: number): ClusterRecord {
  const { topology, removedStores, ports } = record
  if (removedStores.includes(storeId)) return record
  return {
    ...record,
    topology: { ...topology, stores: topology.stores - 1 },
    removedStores: [...removedStores, storeId],
    undeletedStores: [...record.undeletedStores, storeId],
    storeEngines: record.storeEngines.filter((each) => each.storeId !== storeId),
    ports: ports.filter(({ nodeId }) => nodeId !== storeId),
  }
}

export const CLUSTER_RECORD_NAME = 'workspace.json'
/** Returns the name of the file that keeps a cluster's faults and elections. A user's own file cannot have it by chance. */
export const timelineNameOf = (clusterId: number): string => `timeline-${clusterId}.json`
/** Returns the Disk path of that file. `directory` is absolute, in the system's notation. */
export const timelinePathOf = (directory: string, clusterId: number): string =>
  joinDiskPath(toDiskPath(directory), timelineNameOf(clusterId))

/** Replaces `workspace.json` atomically. @throws SandboxError DISK_* */
export async function writeClusterRecord(disk: Disk, directory: string, record: ClusterRecord): Promise<void> {
  const text = `${JSON.stringify({ version: WORKSPACE_VERSION, writtenBy: program.build, ...record }, null, 2)}\n`
  await disk.replaceFile(joinDiskPath(directory, CLUSTER_RECORD_NAME), new TextEncoder().encode(text))
}

/**
 * Reads `workspace.json` from a directory, given as a Disk path. Returns undefined for a new workspace.
 * @throws SandboxError WORKSPACE_VERSION, WORKSPACE_DAMAGED, DISK_IO
 */
export const readClusterRecord = async (disk: Disk, directory: string): Promise<ClusterRecord | undefined> =>
  (await readStoredCluster(disk, directory))?.record

/** Works like {@link readClusterRecord}, and also returns the file's format. An older one is converted only in memory. */
export async function readStoredCluster(
  disk: Disk,
  directory: string,
): Promise<{ readonly version: number; readonly record: ClusterRecord } | undefined> {
  const bytes = await disk.readFile(joinDiskPath(directory, CLUSTER_RECORD_NAME)).catch(ignoreNotFound)
  if (bytes === undefined) return undefined
  let fields = parseJson(formatSchema, bytes, CLUSTER_RECORD_NAME, 'WORKSPACE_DAMAGED')
  const { version } = fields
  for (const step of stepsFrom(fields, directory)) fields = { ...fields, ...step.record?.(fields) }
  return { version, record: validate(recordSchema, fields, CLUSTER_RECORD_NAME, 'WORKSPACE_DAMAGED') }
}
