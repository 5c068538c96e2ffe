import type { MessageInitShape } from '@bufbuild/protobuf'
import { maxOf } from '#base/collections'
import { reportedRaftStatus } from '#database/engine/raft-status-message'
import type { RegionCommand } from '#database/model/region-command'
import type { Replica, ReplicaStateName } from '#database/model/replica'
import { rawEngineLimits } from '#database/raw-engines/limits'
import { messageOf } from '#database/rpc/messages/plain'
import { replicaReportMessage, type ReplicaReport } from '#database/rpc/messages/replica-report'
import { storeEnginesMessage } from '#database/rpc/messages/store'
import {
  RegionMetricsSchema,
  StoreInState,
  StoreOwnMetricsSchema,
  StoreRegionState,
  StoreState,
  StoreType,
  type RegionMetrics,
} from '#proto/dingodb/common_pb'
import type { StoreHeartbeatRequestSchema } from '#proto/dingodb/coordinator_pb'
import type { HostMetrics, StoreContext } from '../store-node-options'
import type { RegionStatsCollector } from './region-stats-collector'

/** The scope of a report: only the store, the store with all regions or with their ids, or a set of regions. */
export type ReportScope = 'store' | 'all-regions' | 'region-ids' | ReadonlySet<number>

type HeartbeatRequest = MessageInitShape<typeof StoreHeartbeatRequestSchema>

/**
 * The states in which a report includes the Raft status: those of DingoDB, and MERGING, because the coordinators wait
 * until a region is frozen everywhere.
 */
const statesWithRaftStatus: ReadonlySet<ReplicaStateName> = new Set(['NORMAL', 'STANDBY', 'MERGING', 'TOMBSTONE'])

/** DingoDB's default keyring, which every coordinator accepts. */
const KEYRING = 'TO_BE_CONTINUED'

/** Builds the messages in which a store reports itself and its replicas to the coordinators. */
export class StoreReporter {
  readonly #context: StoreContext
  readonly #regionStats: RegionStatsCollector
  #hostMetrics: HostMetrics = {}

  constructor(context: StoreContext, regionStats: RegionStatsCollector) {
    this.#context = context
    this.#regionStats = regionStats
  }

  /** Builds a heartbeat request. `commands` are all region commands that the store remembers. */
  buildHeartbeat(scope: ReportScope, hostMetrics: HostMetrics, commands: readonly RegionCommand[]): HeartbeatRequest {
    const { meta, rawEngine, addedEngines } = this.#context
    const { maxKeyBytes, maxValueBytes } = rawEngine.supports.limits
    const hasLowLimits = maxKeyBytes < rawEngineLimits.maxKeyBytes || maxValueBytes < rawEngineLimits.maxValueBytes
    const { storeId, serverLocation, raftLocation } = meta.server.identity
    this.#hostMetrics = hostMetrics
    const id = BigInt(storeId)
    const maxId = (ids: readonly number[]) => BigInt(maxOf(ids, 0))
    return {
      selfStoremapEpoch: BigInt(meta.server.epoch),
      store: {
        id,
        state: StoreState.STORE_NORMAL,
        inState: StoreInState.STORE_IN,
        serverLocation,
        raftLocation,
        keyring: KEYRING,
        storeType: StoreType.NODE_TYPE_STORE,
        sandbox: storeEnginesMessage({
          limits: hasLowLimits ? { maxKeyBytes, maxValueBytes } : undefined,
          addedEngines: addedEngines?.offered(),
        }),
      },
      storeMetrics: {
        id,
        storeOwnMetrics: this.storeOwnMetrics(),
        regionMetricsMap: this.#regionMetricsMap(scope),
        isPartialRegionMetrics: scope !== 'all-regions',
        // Partial reports must update epochs, too, because a store with many regions never reports all at once.
        isUpdateEpochVersion: typeof scope === 'object',
        ...(scope === 'region-ids' && {
          sandbox: { regionIds: meta.list().map(({ id: regionId }) => BigInt(regionId)) },
        }),
      },
      sandbox: {
        commandId: maxId(commands.map((command) => command.id)),
        jobId: maxId(commands.map(({ jobId }) => jobId)),
        regionId: maxId([...meta.list().map((region) => region.id), ...meta.regions.deletedIds]),
        tableId: maxId(meta.list().map(({ tableId, indexId, partitionId }) => Math.max(tableId, indexId, partitionId))),
      },
    }
  }

  /** Returns the metrics of the store's machine, as measured for the last heartbeat. */
  storeOwnMetrics(): MessageInitShape<typeof StoreOwnMetricsSchema> {
    const { meta } = this.#context
    return messageOf(StoreOwnMetricsSchema, {
      ...this.#hostMetrics,
      id: meta.server.storeId,
      isReadyOnly: meta.server.isClusterReadOnly,
      readOnlyReason: meta.server.readOnlyReason,
    })
  }

  /** Returns the report of one region, or undefined if the store never had it. */
  regionMetrics(regionId: number): RegionMetrics | undefined {
    const { meta } = this.#context
    const region = meta.find(regionId)
    if (region !== undefined) return replicaReportMessage(this.#reportOf(region))
    if (!meta.regions.isDeleted(regionId)) return undefined
    return messageOf(RegionMetricsSchema, { id: regionId, storeRegionState: StoreRegionState.DELETED })
  }

  #regionMetricsMap(scope: ReportScope): Record<string, RegionMetrics> {
    if (scope === 'store' || scope === 'region-ids') return {}
    const regionIds = scope === 'all-regions' ? this.#context.meta.list().map(({ id }) => id) : scope
    const metricsByRegion: Record<string, RegionMetrics> = {}
    for (const regionId of regionIds) {
      const metrics = this.regionMetrics(regionId)
      if (metrics !== undefined) metricsByRegion[String(regionId)] = metrics
    }
    return metricsByRegion
  }

  #reportOf(replica: Replica): ReplicaReport {
    const { storage, meta } = this.#context
    const { id, state, leaderStoreId, lastChangeJobId, frozen } = replica
    const status = statesWithRaftStatus.has(state) ? storage.statusOf(replica) : undefined
    return {
      regionId: id,
      state,
      region: replica,
      leaderStoreId,
      lastChangeJobId,
      frozen,
      raft: status && reportedRaftStatus(status, (storeId) => meta.server.raftLocationOf(storeId)),
      stats: this.#regionStats.find(id),
    }
  }
}
