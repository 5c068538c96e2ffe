import { create } from '@bufbuild/protobuf'
import type { Clock, Random } from '#base/env'
import { messageOf } from '#database/rpc/messages/plain'
import { storeMessage } from '#database/rpc/messages/store'
import { StoreMapSchema, type StoreMap } from '#proto/dingodb/common_pb'
import {
  ClusterStateSchema,
  CoordinatorMemoryInfoSchema,
  type ClusterState,
  type CoordinatorMemoryInfo,
} from '#proto/dingodb/coordinator_pb'
import type { Leadership } from '../control/leadership'
import type { MetaControl } from '../control/meta-control'
import type { MetaTracer } from '../control/meta-tracer'
import type { TimestampOracle } from '../control/timestamp-oracle'
import type { TransactionSafePoint } from '../control/transaction-safe-point'
import type { WaitingCalls } from '../control/waiting-calls'
import type { ControlContext, CoordinatorNodeOptions, CoordinatorSettings } from '../coordinator-node-options'
import type { Liveness } from '../liveness/liveness'
import type { RegionReports } from '../liveness/region-reports'
import type { MetaStateMachine } from '../meta/meta-state-machine'
import type { MetaView } from '../meta/meta-table'
import * as tables from '../meta/meta-table'
import type { Scheduler } from '../scheduling/scheduler'
import type { RegionMessages } from './region-messages'

/** Everything that the handlers use while the coordinator runs. */
export interface CoordinatorServiceContext {
  readonly node: CoordinatorNodeOptions
  readonly clock: Clock
  /** The monotonic time at which the coordinator joined its Raft group. */
  readonly startedAtMs: number
  readonly settings: CoordinatorSettings
  readonly keyrings: Random
  readonly machine: MetaStateMachine
  readonly leadership: Leadership
  readonly control: MetaControl
  readonly tracer: MetaTracer
  readonly context: ControlContext
  readonly reports: RegionReports
  readonly liveness: Liveness
  readonly waitingCalls: WaitingCalls
  readonly scheduler: Scheduler
  readonly transactionSafePoint: TransactionSafePoint
  readonly messages: RegionMessages
  readonly oracle: TimestampOracle
}

/**
 * A function that returns the current context, which handlers call for each request.
 * @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER before start and after stop
 */
export type GetServiceContext = () => CoordinatorServiceContext

/** Builds the map of all stores, with the times of their last heartbeats. */
export function storeMapOf(view: MetaView, liveness: Liveness, epoch: bigint): StoreMap {
  return create(StoreMapSchema, {
    epoch,
    stores: view
      .list(tables.stores)
      .map((store) => storeMessage({ ...store, lastSeenAtMs: liveness.lastSeenMs(store.id) ?? 0 })),
  })
}

/** Builds the message that says whether the cluster is read-only, and why. */
export function clusterStateOf(view: MetaView): ClusterState {
  const flags = view.get(tables.clusterFlags, 0)
  const isReadOnly = flags?.isForceReadOnly ?? false
  const reason = flags?.forceReadOnlyReason ?? ''
  return create(ClusterStateSchema, {
    clusterIsReadOnly: isReadOnly,
    clusterIsForceReadOnly: isReadOnly,
    clusterReadOnlyReason: reason,
    clusterForceReadOnlyReason: reason,
  })
}

/** Reports the number of rows in each metadata table. Their sizes in bytes are not counted. */
export function memoryInfoOf({ state, applied }: MetaStateMachine): CoordinatorMemoryInfo {
  return messageOf(CoordinatorMemoryInfoSchema, {
    appliedTerm: applied.last.term,
    appliedIndex: applied.last.index,
    idEpochMapCount: state.count(tables.idEpochs),
    storeMapCount: state.count(tables.stores),
    schemaMapCount: state.count(tables.schemas),
    regionMapCount: state.count(tables.regions),
    tableMapCount: state.count(tables.tables),
    indexMapCount: state.count(tables.indexes),
    jobMapCount: state.count(tables.jobs) + state.count(tables.archivedJobs),
    deletedRegionMapCount: state.count(tables.deletedRegions),
    deletedTableMapCount: state.count(tables.deletedTables),
    autoIncrementMapCount: state.count(tables.autoIncrements),
  })
}
