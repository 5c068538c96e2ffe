import type { Env } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { NodeLocation } from '#base/strings/host-port'
import type { NodeFault } from '../model/node-fault'
import type { SchedulerMode } from '../model/scheduling'
import type { OutdatedMembers } from '../raft/node/node-recovery'
import type { RaftNodeManager } from '../raft/node/raft-node-manager'
import type { RawEngine } from '../raw-engines/raw-engine'
import type { ReplicaReport } from '../rpc/messages/replica-report'
import type { RpcChannels } from '../rpc/rpc-channel'
import type { TraceProbe } from '../tracing/trace-probe'
import type { JobWaits } from './control/job-waits'
import type { UsedIdsFile } from './control/used-ids-file'

export const defaultCoordinatorSettings = {
  /** The time without a heartbeat after which a store is OFFLINE. */
  storeOfflineMs: 10_000,
  /** The interval between checks of the open jobs. New jobs start at once. */
  jobIntervalMs: 1_000,
  /**
   * The time to keep the records of deleted tables and regions. A region's record stays at least until all stores have
   * deleted it.
   */
  deletedRetentionMs: 86_400_000,
  /** The time to keep old versions of keys. With 0, only clients advance the safe point. */
  keepVersionsMs: 600_000,
  /** Whether a leader's lease can confirm leadership instead of a quorum. Must be equal on all coordinators. */
  usesLeases: false,
  /** The mode of all schedulers that the cluster's settings do not name. Must be equal on all coordinators. */
  schedulers: 'off' as SchedulerMode,
}

export type CoordinatorSettings = Readonly<typeof defaultCoordinatorSettings>

export interface CoordinatorMember {
  /** The id of the coordinator, which is also its member id in the coordinators' Raft group. */
  readonly id: number
  readonly serverLocation: NodeLocation
  readonly raftLocation: NodeLocation
}

/** Removes the locks of transactions that began up to a time, and returns the time up to which no lock is left. */
export type ResolveOldLocks = (beganUpTo: bigint) => Promise<bigint>

/** The dependencies and settings of a coordinator. The coordinator closes none of these objects. */
export interface CoordinatorNodeOptions {
  readonly env: Pick<Env, 'clock' | 'random' | 'openFiles'>
  readonly coordinatorId: number
  readonly serverLocation: NodeLocation
  readonly raftLocation: NodeLocation
  /** All coordinators of the cluster, in the same order on each of them. The first one campaigns in a new cluster. */
  readonly coordinators: readonly CoordinatorMember[]
  /** The engine that stores the metadata, in its column family `meta`. */
  readonly rawEngine: RawEngine
  /** The manager that runs the coordinators' Raft group, as region 0. */
  readonly raftManager: RaftNodeManager
  /** The channels to the stores, for pushed commands. */
  readonly channels: RpcChannels
  readonly settings?: Partial<CoordinatorSettings>
  /** The resolver of old locks. Without it, transaction records are removed only up to the safe point that clients set. */
  readonly resolveOldLocks?: ResolveOldLocks
  /** Whether the coordinator has lost its data, and so rejoins the group instead of bootstrapping it. The default is false. */
  readonly hasLostData?: boolean | undefined
  /** The members that wait because the node's folder is older than its last run. It is absent for a current folder. */
  readonly outdated?: OutdatedMembers | undefined
  /** The file that keeps restored metadata from reusing ids. Without it, only the stores' reports prevent that. */
  readonly usedIds?: UsedIdsFile | undefined
  /** The probe that traces changes of the metadata. By default nothing is traced. */
  readonly probe?: TraceProbe
  /** Reports that the coordinator has failed and must be restarted. */
  readonly onFailure: (error: SandboxError) => void
  /** Returns the faults that the node reports about itself. By default there are none. */
  readonly faults?: (() => Promise<readonly NodeFault[]>) | undefined
  /** Reports an error that the coordinator recovers from. */
  readonly onWarning: (error: SandboxError) => void
}

/** The inputs of control functions other than the metadata. */
export interface ControlContext extends Pick<Env, 'openFiles'> {
  /** Returns the wall time in ms since 1970-01-01 UTC. */
  readonly wallTimeMs: () => number
  readonly jobWaits: JobWaits
  readonly reports: ReplicaReports
}

/** The reports that stores have sent since this coordinator became the leader. */
export interface ReplicaReports {
  /** Returns a store's latest report of its replica of a region, or undefined if it has reported none. */
  readonly replicaOn: (storeId: number, regionId: number) => ReplicaReport | undefined
  /** Whether the store may have a replica of a region: it has one, or has not listed all its regions yet. */
  readonly mayHave: (storeId: number, regionId: number) => boolean
  /** Returns the id of the store that leads a region, or 0 if it is unknown. */
  readonly leaderOf: (regionId: number) => number
  /** Returns the latest report of each region's leader. */
  readonly leaderReports: () => readonly ReplicaReport[]
  /** Returns the number of regions that a store leads. */
  readonly leaderCount: (storeId: number) => number
}
