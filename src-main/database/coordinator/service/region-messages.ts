import type { Peer } from '#database/model/peer'
import { peerOn, type RegionEntry } from '#database/model/region'
import { enumValue } from '#database/rpc/messages/enums'
import { epochMessage, regionEntryMessage, wireRangeOf } from '#database/rpc/messages/region'
import { replicaReportMessage, type ReplicaReport } from '#database/rpc/messages/replica-report'
import {
  RegionHeartbeatState,
  RegionRaftStatus,
  RegionSchema,
  RegionState,
  RegionStatusSchema,
  RegionType,
  ReplicaStatus,
  type Region as RegionMessage,
  type RegionStatus,
} from '#proto/dingodb/common_pb'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { EntityType } from '#proto/dingodb/meta_pb'
import type { RegionReports } from '../liveness/region-reports'
import { counterOf, type MetaView } from '../meta/meta-table'
import { isOnline, onlineLeader } from '../model/region-checks'
import { followerStatus, withCurrentLocations } from '../model/stores'
import { commonIdMessage } from './request-fields'

/** The number of consecutive unanswered election timeouts after which a follower is unavailable, as in DingoDB. */
const MAX_CONSECUTIVE_ERRORS = 10

/** Builds clients' view of a region from its metadata and the latest heartbeats. */
export class RegionMessages {
  readonly #reports: RegionReports

  constructor(reports: RegionReports) {
    this.#reports = reports
  }

  /** Builds the full message of a region. As in DingoDB, the map of all regions passes false for `withMetrics`. */
  region(view: MetaView, region: RegionEntry, withMetrics: boolean): RegionMessage {
    const report = withMetrics ? this.#reports.leaderReport(region.id) : undefined
    const entry = regionEntryMessage({ ...region, peers: withCurrentLocations(view, region.peers) })
    // This avoids `create`, which would walk all fields again for each region of the map.
    return Object.assign(entry, {
      $typeName: RegionSchema.typeName,
      status: this.status(view, region),
      leaderStoreId: BigInt(this.#reports.leaderOf(region.id)),
      metrics: report && replicaReportMessage(report),
    })
  }

  /** Builds a region's entry in the range distribution of a table. */
  distribution(view: MetaView, region: RegionEntry) {
    return {
      id: commonIdMessage(EntityType.PART, region.partitionId, region.id),
      ...this.routingInfo(view, region),
      regionmapEpoch: counterOf(view, IdEpochType.EPOCH_REGION),
      storemapEpoch: counterOf(view, IdEpochType.EPOCH_STORE),
    }
  }

  /** Returns the range, addresses and status of a region, for lookups of keys. */
  routingInfo(view: MetaView, region: RegionEntry) {
    const peers = withCurrentLocations(view, region.peers)
    const leader = peerOn({ peers }, this.#reports.leaderOf(region.id))
    const locationsOf = (role: Peer['role']) =>
      peers.filter((peer) => peer.role === role).map((peer) => peer.serverLocation)
    const { raftStatus, replicaStatus, heartbeatStatus, lastUpdateTimestamp } = this.status(view, region)
    return {
      range: wireRangeOf(region.range),
      regionEpoch: epochMessage(region.epoch),
      ...(leader !== undefined && { leader: leader.serverLocation }),
      voters: locationsOf('voter'),
      learners: locationsOf('learner'),
      status: {
        state: enumValue(RegionState, region.state),
        raftStatus,
        replicaStatus,
        heartbeatState: heartbeatStatus,
        regionType: enumValue(RegionType, region.type),
        createTimestamp: BigInt(region.createdAtMs),
        lastUpdateTimestamp,
      },
    }
  }

  /**
   * Computes the health of a region. Without a majority of its replicas, it is unavailable rather than degraded.
   * DingoDB intends the same values, but always reports HEALTHY, because it compares enum values.
   */
  status(view: MetaView, region: RegionEntry): RegionStatus {
    const report = this.#reports.leaderReport(region.id)
    const { peers } = region
    const unreachableCount = peers.filter((peer) => isUnreachable(view, peer, report)).length
    return {
      $typeName: RegionStatusSchema.typeName,
      raftStatus: raftStatusOf(report),
      replicaStatus:
        unreachableCount === 0
          ? ReplicaStatus.REPLICA_NORMAL
          : 2 * unreachableCount < peers.length
            ? ReplicaStatus.REPLICA_DEGRAED
            : ReplicaStatus.REPLICA_UNAVAILABLE,
      heartbeatStatus:
        onlineLeader(view, this.#reports, region.id) !== 0
          ? RegionHeartbeatState.REGION_ONLINE
          : RegionHeartbeatState.REGION_DOWN,
      lastUpdateTimestamp: BigInt(report?.stats?.collectedAtMs ?? 0),
    }
  }
}

function isUnreachable(view: MetaView, peer: Peer, report: ReplicaReport | undefined): boolean {
  if (!isOnline(view, peer.storeId)) return true
  return (followerStatus(report, peer)?.consecutiveErrorTimes ?? 0) > MAX_CONSECUTIVE_ERRORS
}

function raftStatusOf(report: ReplicaReport | undefined): RegionRaftStatus {
  const status = report?.raft
  if (status === undefined) return RegionRaftStatus.REGION_RAFT_NONE
  const followers = [...Object.values(status.stableFollowers), ...Object.values(status.unstableFollowers)]
  if (followers.some(({ consecutiveErrorTimes }) => consecutiveErrorTimes > MAX_CONSECUTIVE_ERRORS)) {
    return RegionRaftStatus.REGION_RAFT_CONSECUTIVE_ERROR
  }
  if (followers.some(({ installingSnapshot }) => installingSnapshot)) return RegionRaftStatus.REGION_RAFT_RECOVERING
  return RegionRaftStatus.REGION_RAFT_HEALTHY
}
