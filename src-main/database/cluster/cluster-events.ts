import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { NodeId } from '../raft/core/model/node-id'
import type { NodeIsolation } from './node/containers/node-handle'
import type { NodeRole } from './node/node-config'
import type { NodeEvent } from './node/node-events'

/** The state of a node. `killed` is a requested crash; for `failed`, see {@link ClusterNodeInfo.lastError}. */
export type ClusterNodeState = 'stopped' | 'starting' | 'running' | 'paused' | 'stopping' | 'killed' | 'failed'

export interface ClusterNodeInfo {
  readonly nodeId: NodeId
  readonly role: NodeRole
  /** The name of the node, such as `store-1`. */
  readonly name: string
  readonly state: ClusterNodeState
  readonly isolation: NodeIsolation
  /** The title of the node's raw engine, such as `level` or `my-engine.ts`, if it differs from the cluster's. */
  readonly engine?: string
  /** The `host:port` at which the node serves clients. */
  readonly serverAddress: string
  /** The `host:port` at which the node receives Raft messages. */
  readonly raftAddress: string
  /** The node's data folder, as a Disk path. */
  readonly directory: string
  /** The error with which the node last failed. It is cleared when the node starts. */
  readonly lastError: SerializedSandboxError | undefined
}

/** One direction of a disconnected link. */
export interface DisconnectedLink {
  readonly from: NodeId
  readonly to: NodeId
}

/** A link whose messages are delayed in one direction. */
export interface DelayedLink extends DisconnectedLink {
  /** The delay that is added to the normal latency. */
  readonly delayMs: number
}

/** The faults of one direction of a link. `delayMs` is 0 if it has no delay. */
export interface LinkState extends DelayedLink {
  readonly isCut: boolean
}

export interface SlowDisk {
  readonly nodeId: NodeId
  /** The time that is added to each sync. It is above 0. */
  readonly delayMs: number
}

/** Progress of starting a cluster. */
export interface ClusterProgress {
  readonly phase: 'ports' | 'nodes' | 'leader' | 'stores' | 'ready'
  /** The number of nodes or stores that have completed this phase. */
  readonly done: number
  readonly total: number
}

/** A change in a local cluster, as its host reports it to subscribers. */
export type ClusterEvent =
  | { readonly kind: 'node'; readonly node: ClusterNodeInfo }
  /** The store is no longer part of the cluster. */
  | { readonly kind: 'removed'; readonly nodeId: NodeId }
  | { readonly kind: 'links'; readonly changed: readonly LinkState[] }
  /** A disk became slow or normal. `slow` lists all disks that are slow now. */
  | { readonly kind: 'disks'; readonly slow: readonly SlowDisk[] }
  | { readonly kind: 'progress'; readonly progress: ClusterProgress }
  | { readonly kind: 'warning'; readonly nodeId: NodeId | undefined; readonly warning: SerializedSandboxError }

/** An event in the log of a cluster; see docs/contributing/event-log.md. */
export type LoggedEvent = ClusterEvent | NodeEvent

/** The addresses of a cluster. */
export interface ClusterAddresses {
  /** The `host:port` of each coordinator, in id order. Clients connect to these addresses. */
  readonly coordinators: readonly string[]
  /** The `host:port` of each store. */
  readonly stores: readonly string[]
}

/** The times of a cluster's start, in ms since the start began. */
export interface ClusterStartReport {
  /** The time until all running stores were registered. */
  readonly readyMs: number
  /** The nodes that did not start. The cluster works without them. */
  readonly failed: readonly ClusterNodeInfo[]
}
