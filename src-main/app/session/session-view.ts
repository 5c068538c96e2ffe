import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type {
  ClusterNodeInfo,
  ClusterProgress,
  DisconnectedLink,
  DelayedLink,
  SlowDisk,
} from '#database/cluster/cluster-events'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import type { RawEngineName } from '#database/cluster/engines/raw-engine-registry'
import type { EngineEdit, PrintedLine } from '#database/cluster/engines/user-code'
import type { NodeIsolation } from '#database/cluster/node/containers/node-handle'
import type { Capabilities } from '#tools/inspection/common/cluster-kind'
import type { LoadPattern } from './common/write-load'
import type { RemoteClusterView } from './connections/connection'

export interface WorkspaceReference {
  /** The absolute path of the folder in the system's notation, or undefined for an ephemeral cluster. */
  readonly directory: string | undefined
  /** The name of the folder. */
  readonly name: string | undefined
}

/** A warning of a node or of the session. `atMs` is wall time. */
export interface SessionWarning {
  readonly atMs: number
  readonly nodeId: number | undefined
  readonly warning: SerializedSandboxError
}

/** The capabilities of the open cluster, with those that can change while it is open. `control` needs a running cluster. */
export interface SessionCapabilities extends Capabilities {
  /** Whether the cluster may be changed. A remote cluster is read-only until `connections.allowWriting`. */
  readonly write: boolean
  /** Whether nodes answer InspectionService, for Raft logs and engines. Those of DingoDB do not. */
  readonly inspect: boolean
}

/** The rates of a write load. `steady` makes 100 writes per second, and `maximum` keeps up to 24 in flight. */
export const loadRates = ['steady', 'maximum'] as const
export type LoadRate = (typeof loadRates)[number]

/** The state of the write load that the program generates. */
export interface WriteLoadView {
  readonly tableId: number
  readonly tableName: string
  readonly rate: LoadRate
  /** The distribution of the keys, or undefined for the load that writes to the start of each region. */
  readonly pattern?: LoadPattern | undefined
  /** The wall time at which the load began. */
  readonly startedAtMs: number
  /** The number of writes that have succeeded since the load began. */
  readonly writes: number
  readonly errors: number
}

/** The state of the session that pages show: the open cluster, if there is one. */
export interface SessionView {
  /** The cluster, if this program does not run it. The fields about nodes and the workspace are then empty. */
  readonly remote: RemoteClusterView | undefined
  /** Whether a lesson's temporary cluster has taken the place of the user's cluster. */
  readonly isLesson?: true
  /** Set if the user's own cluster belongs to a test, which may be waiting for `session.continueTest`. */
  readonly test?: { readonly isWaiting: boolean }
  /** The local cluster that keeps running while `remote` is shown in its place. */
  readonly hiddenWorkspace?: WorkspaceReference
  /** The workspace that has failed with `error`, if the folders of its nodes may still be readable. */
  readonly failedDirectory?: string
  /** The cluster's phase. It serves clients only while `running`. See `progress` while `starting`, and `error` when `closed`. */
  readonly phase: 'closed' | 'starting' | 'running' | 'closing'
  readonly workspace: WorkspaceReference | undefined
  readonly topology: ClusterTopology | undefined
  /** The display name of the raw engine, such as `rocksdb` or `my-engine.mjs`. A store in `nodes` can use another. */
  readonly engine: string | undefined
  readonly isolation: NodeIsolation | undefined
  readonly clusterId: number | undefined
  readonly progress: ClusterProgress | undefined
  /** The time that the cluster took to start, in ms. */
  readonly readyMs: number | undefined
  /** The nodes, sorted by id, with the coordinators first. */
  readonly nodes: readonly ClusterNodeInfo[]
  readonly cutLinks: readonly DisconnectedLink[]
  readonly delayedLinks: readonly DelayedLink[]
  readonly slowDisks: readonly SlowDisk[]
  /** The modules of the user that have changed since nodes have loaded them. */
  readonly engineEdit?: EngineEdit | undefined
  /** The last 200 lines that the user's modules have printed, or undefined if the cluster runs none. */
  readonly engineOutput?: readonly PrintedLine[] | undefined
  /** Whether `nodes.repairAll` has anything to do. */
  readonly needsRepair: boolean
  /** The state of the write load, which changes every second while the load runs. */
  readonly writeLoad: WriteLoadView | undefined
  /** The most recent warnings, at most 100, oldest first. */
  readonly warnings: readonly SessionWarning[]
  readonly capabilities: SessionCapabilities
  readonly error: SerializedSandboxError | undefined
}

/** A request to open or create a local cluster. */
export interface OpenRequest {
  /**
   * The location of the data. A `directory` is absolute, and is created if it is missing. `new` picks an unused folder
   * with this or a similar name in the user data directory. `ephemeral` data is deleted at the end.
   */
  readonly where:
    | { readonly kind: 'directory'; readonly directory: string }
    | { readonly kind: 'new'; readonly name?: string | undefined }
    | { readonly kind: 'ephemeral' }
  /** The numbers of coordinators and stores. Default: as in the workspace, or three of each. */
  readonly topology: Partial<ClusterTopology> | undefined
  readonly engine: RawEngineName | undefined
  /** Where the nodes run. Default: as the session or ClusterHost chooses. */
  readonly isolation?: NodeIsolation | undefined
  /** Whether a new cluster gets the table `people`, soon after its first start. Default false. */
  readonly exampleTable?: boolean | undefined
  /**
   * The port above which the nodes listen. Default: as in the workspace, or DingoDB's ports. See
   * {@link ClusterOptions.basePort}.
   */
  readonly basePort?: number | undefined
  /** How long old versions of keys are kept; 0 means forever. Default: as in the workspace, or ten minutes. */
  readonly keepVersionsMs?: number | undefined
}

/**
 * An {@link OpenRequest} that has the other options of a cluster, and so can name a user's engine. It must never come
 * from a page, because the engine runs with the user's rights.
 */
export type TrustedOpenRequest = Omit<OpenRequest, 'engine'> &
  Omit<ClusterOptions, 'env' | 'entries' | 'directory' | 'settings' | 'schedulers'>

/** An entry in the list of recently opened clusters. */
export interface RecentWorkspace {
  /** The absolute path of the folder, in the system's notation. */
  readonly directory: string
  readonly name: string
  /** The state of the folder. `refused` means that it cannot be opened, and `reason` says why. */
  readonly state: 'usable' | 'open' | 'missing' | 'refused'
  readonly reason: SerializedSandboxError | undefined
}
