import type { Env } from '#base/env'
import type { StallWatch } from '#base/env/time/stall-watch'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { StoreOwnMetrics } from '#proto/dingodb/common_pb'
import type { RegisteredEngine, TimestampProvider } from '../engine/engine'
import type { EngineListener } from '../engine/engine-listener'
import type { ReplicaRecords } from '../engine/replica-records'
import type { NodeFault } from '../model/node-fault'
import type { Region } from '../model/region'
import type { OfferedEngine } from '../model/store'
import type { OutdatedMembers } from '../raft/node/node-recovery'
import type { StoredReplica } from '../raft/node/raft-node-manager'
import type { RawEngine } from '../raw-engines/raw-engine'
import type { CoordinatorChannel } from '../rpc/coordinator-channel'
import type { Plain } from '../rpc/messages/plain'
import type { RpcChannels } from '../rpc/rpc-channel'
import type { TraceProbe } from '../tracing/trace-probe'
import type { StoreIdentity, StoreMetaManager } from './meta/store-meta-manager'
import type { Storage } from './storage'

/** Metrics of the machine and the process; unknown ones are missing. */
export type HostMetrics = Partial<Omit<Plain<StoreOwnMetrics>, 'id'>>

/** The part of a coordinator channel that a store needs to call the leading coordinator. */
export type CoordinatorCalls = Pick<CoordinatorChannel, 'call'> & Partial<Pick<CoordinatorChannel, 'leaderAddress'>>

/** The parts of a store that its engines use. */
export interface EngineDependencies {
  readonly rawEngine: RawEngine
  readonly records: ReplicaRecords
  readonly listener: EngineListener
  readonly timestamps: TimestampProvider
}

/** The engines that the user has added to a store. */
export interface AddedEngineSet {
  /** Creates the engines that have loaded. The node calls it once, and closes them when it stops. */
  create(dependencies: EngineDependencies, raft: RegisteredEngine | undefined): readonly RegisteredEngine[]
  /** Creates a stand-in for an engine that has not loaded. It refuses all requests, and keeps the rows. With `raft`, it replicates them. */
  createStandIn(name: string, dependencies: EngineDependencies, raft: RegisteredEngine | undefined): RegisteredEngine
  /** Reports that the store has begun or ceased to lead a region. */
  reportLeadership(regionId: number, isLeader: boolean): void
  /** Returns the engines that can take new regions, for the heartbeat. */
  offered(): readonly OfferedEngine[]
}

export interface StoreSettings {
  /** The time between two heartbeats to the coordinators. Default: a second. */
  readonly heartbeatIntervalMs?: number
  /** The time between two rounds of garbage collection. Default: a minute. */
  readonly gcIntervalMs?: number
  /** The time between two rounds of consistency checks of the changed regions. Default 0, which means never. */
  readonly consistencyCheckMs?: number
  /** Whether a restored folder can go unnoticed. Each replica is then compared with its group after the start. Default false. */
  readonly mayMissRestores?: boolean
}

export interface StoreNodeOptions extends StoreIdentity {
  readonly env: Env
  /**
   * The store's raw engine, which the caller must close. It needs the column families `default`, `meta`, `data`, `lock`
   * and `write`.
   */
  readonly rawEngine: RawEngine
  /** Creates the engines that serve regions. The node calls it once, and closes them when it stops. */
  readonly createEngines: (dependencies: EngineDependencies) => readonly RegisteredEngine[]
  /** The engines that the user has added to those of `createEngines`. By default, there are none. */
  readonly addedEngines?: AddedEngineSet | undefined
  readonly coordinators: CoordinatorCalls
  /** The channels to other stores. Without them, the store can neither restore lost replicas nor check consistency. */
  readonly stores?: RpcChannels | undefined
  readonly settings?: StoreSettings | undefined
  /** Returns whether the store's disk hangs. It then sends no heartbeats. */
  readonly diskHangs?: (() => boolean) | undefined
  /** Returns the machine's metrics for a heartbeat. By default, none are reported. */
  readonly hostMetrics?: (() => HostMetrics | Promise<HostMetrics>) | undefined
  /** Returns the faults that the node reports about itself. Default: none. */
  readonly faults?: (() => Promise<readonly NodeFault[]>) | undefined
  /** Returns the monotonic time of the last Raft message from another store. Default: never. */
  readonly heardAtMs?: ((storeId: number) => number) | undefined
  /** Access to the replicas in the Raft log, set only if the raw engine has lost durable writes and may lack some of them. */
  readonly lostWrites?: { readonly loggedReplicas: () => Promise<readonly StoredReplica[]> } | undefined
  /** The members that wait because the node's folder is older than its last run. It is absent for a current folder. */
  readonly outdated?: OutdatedMembers | undefined
  /** The regions whose replicas here may be the only copy of committed writes. They take no part in Raft, and are never deleted. */
  readonly diverged?: { has(regionId: number): boolean; add(regionId: number): void } | undefined
  /** Called for a region whose replica is lost, and cannot be restored. */
  readonly onReplicaLost?: ((region: Region) => void) | undefined
  /** Is called after each batch of writes to a region. */
  readonly onWritten?: ((regionId: number) => void) | undefined
  /** Called when a request finds a stored key or value that cannot be decoded. */
  readonly onDataError?: ((error: SandboxError) => void) | undefined
  /** Whether the raw engine refuses to read some keys. The store then refuses writes, because applying one may read them. */
  readonly hasLostKeys?: boolean | undefined
  /** The probe that traces requests and commands. Default: no tracing. */
  readonly probe?: TraceProbe | undefined
  /** The watch of the node's thread. Without it, a blocked thread counts as the wait that it interrupts. */
  readonly stalls?: StallWatch | undefined
  /** Whether the raw engine is a user's, or a user has added an Engine. */
  readonly hasUserEngine?: boolean | undefined
  /** Called when a part of the node has failed until a restart. The error's details name the region. */
  readonly onFailure: (error: SandboxError) => void
  /** Reports a problem that does not stop the node. */
  readonly onWarning: (error: SandboxError) => void
}

/** The dependencies that all parts of a store share. */
export interface StoreContext extends Pick<
  StoreNodeOptions,
  | 'env'
  | 'storeId'
  | 'rawEngine'
  | 'coordinators'
  | 'stores'
  | 'settings'
  | 'addedEngines'
  | 'lostWrites'
  | 'outdated'
  | 'diverged'
  | 'onReplicaLost'
  | 'onFailure'
  | 'onWarning'
> {
  readonly meta: StoreMetaManager
  readonly storage: Storage
  /** Reports a region to the coordinators soon. */
  readonly report: (regionId: number) => void
}
