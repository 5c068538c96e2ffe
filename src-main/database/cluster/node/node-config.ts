import * as z from 'zod/mini'
import { joinPath, parentPath } from '#base/env/disk-path'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { NodeLocation } from '#base/strings/host-port'
import type { NodeId } from '#database/raft/core/model/node-id'
import { remotePermissions, type RemotePermission } from '#database/rpc/node-access'
import { text } from '#locales/database/text'
import { rawEngineSpecSchema, type RawEngineSpec } from '../engines/user-engine'
import { integer, nonEmptyString, parseJson, stringRecord } from '../validation'
import type { Watched } from './node-events'
import { nodeSettingsSchema, type NodeSettings } from './node-settings'

export type NodeRole = 'store' | 'coordinator'
export const nodeRoles: readonly NodeRole[] = ['store', 'coordinator']

/** The id and addresses of a node in the cluster. */
export interface NodeMember {
  readonly nodeId: NodeId
  readonly server: NodeLocation
  readonly raft: NodeLocation
}

/** Everything that a node needs to start. It is plain data, because it is also sent as JSON. */
export interface NodeConfig {
  /** The positive number that identifies the cluster. */
  readonly clusterId: number
  /** The number that distinguishes copies of a workspace folder. A node that is started by hand has none. */
  readonly workspaceId?: number | undefined
  /** The id of the node, which is also its peer id in Raft groups. */
  readonly nodeId: NodeId
  readonly role: NodeRole
  /** The name of the node, such as `store-1`. */
  readonly name: string
  /** The node's folder as a Disk path. It contains `data/`, `raft/` and `snapshot/`. */
  readonly directory: string
  /** The endpoint at which the node listens for clients. */
  readonly server: NodeLocation
  /** The endpoint at which the node listens for Raft messages. */
  readonly raft: NodeLocation
  readonly engine: RawEngineSpec
  /**
   * Whether this store regularly compares its rows with the other replicas. It is set if `engine` differs from the
   * cluster's engine. Default false.
   */
  readonly checksRows?: boolean
  /** The modules with the user's own Engines that a store loads, as absolute paths in the system's notation. */
  readonly addedEngines?: readonly string[]
  /** The settings that the added Engines get. */
  readonly addedEngineSettings?: Readonly<Record<string, string>> | undefined
  /** The coordinators, sorted by id. The first one of a new cluster campaigns at once. */
  readonly coordinators: readonly NodeMember[]
  /** The stores known at the start. The node learns of others from the coordinators. */
  readonly stores: readonly NodeMember[]
  readonly settings: NodeSettings
  /** The errors of added Engines whose endless loops have ended the last runs. The store leaves these engines out. */
  readonly blockingEngines?: readonly SerializedSandboxError[]
  /** The damage that the last run found. The store then replaces its files, if other stores have its data. */
  readonly damage?: SerializedSandboxError | undefined
  /**
   * Whether all nodes of the cluster start now. Then no leader can rely on leases that this node has granted
   * (docs/guide/04-raft.md#reads). Default false.
   */
  readonly startsWithAll?: boolean
  /**
   * Whether a coordinator has lost its data, and must rejoin its group instead of founding a new one. Stores detect
   * this themselves. The default is false.
   */
  readonly hasLostData?: boolean
  /** The Disk path of the folder for the records that must outlive a restore of `directory`. The default is its parent. */
  readonly recordDirectory?: string
  /** Whether the node also writes its secret to the user's data folder, where commands find it. The default is true. */
  readonly sharesSecret?: boolean
  /** The services that callers on other machines may use with the node's secret. The default is none. */
  readonly remoteAccess?: readonly RemotePermission[]
  /** Whether ports on loopback also serve other accounts than this one and root. The default is false. */
  readonly allowOtherAccounts?: boolean
  /**
   * The recording of all raw engine calls, in files that begin with the Disk path `path`. By default, only a node with
   * `checksRows` records, in `calls/`.
   */
  readonly recording?: { readonly path: string; readonly hidesValues: boolean }
  /** The delay that is added to each sync, by default 0; see {@link RunnableNode.slowDisk}. */
  readonly diskDelayMs?: number
  /** The beginning of this run in the log of its host: its incarnation, the causes of its start, and the watched regions. */
  readonly events?: Watched & {
    readonly incarnation: number
    readonly causes: readonly number[]
  }
}

/** The prefix of the names of files that record used ids. */
export const USED_IDS_PREFIX = 'used-ids-'

export const usedIdsNameOf = (clusterId: number): string => `${USED_IDS_PREFIX}${clusterId}.json`

/** Returns the Disk path of a file that must outlive a restore of the node's folder. By default, it is next to that folder. */
export const recordPathOf = ({ recordDirectory, directory }: NodeConfig, name: string): string =>
  joinPath(recordDirectory ?? parentPath(directory), name)

const endpointSchema = z.object({ host: nonEmptyString, port: integer(1, 65_535) })
const membersSchema = z.array(z.object({ nodeId: integer(1), server: endpointSchema, raft: endpointSchema }))
const nodeConfigSchema = z.object({
  clusterId: integer(1),
  usedIdsFile: z.exactOptional(z.unknown()),
  nodeId: integer(1),
  role: z.enum(nodeRoles),
  name: nonEmptyString,
  directory: nonEmptyString,
  server: endpointSchema,
  raft: endpointSchema,
  engine: rawEngineSpecSchema,
  coordinators: membersSchema,
  stores: z.prefault(membersSchema, []),
  settings: nodeSettingsSchema,
  checksRows: z.exactOptional(z.boolean()),
  addedEngines: z.exactOptional(z.array(nonEmptyString)),
  addedEngineSettings: z.exactOptional(stringRecord),
  startsWithAll: z.exactOptional(z.boolean()),
  hasLostData: z.exactOptional(z.boolean()),
  recordDirectory: z.exactOptional(nonEmptyString),
  sharesSecret: z.exactOptional(z.boolean()),
  allowOtherAccounts: z.exactOptional(z.boolean()),
  remoteAccess: z.exactOptional(z.array(z.enum(remotePermissions))),
  recording: z.exactOptional(z.object({ path: nonEmptyString, hidesValues: z.boolean() })),
  diskDelayMs: z.exactOptional(integer(0)),
})

/**
 * Parses and validates the JSON of `node.json`.
 * @throws SandboxError INVALID_ARGUMENT, naming the field
 */
export function parseNodeConfig(json: string): NodeConfig {
  const { usedIdsFile, ...config } = parseJson(nodeConfigSchema, json, 'node.json')
  if (usedIdsFile === undefined) return config
  // Without its used ids, a restored coordinator would hand them out again.
  const name = usedIdsNameOf(config.clusterId)
  throw new SandboxError('INVALID_ARGUMENT', text('clusterErrors.usedIdsFile', { name }))
}
