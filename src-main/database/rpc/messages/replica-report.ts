import { create } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { DingoEnumName } from '#database/model/dingo-enum-name'
import type { Region } from '#database/model/region'
import type { Freeze, ReplicaStateName } from '#database/model/replica'
import {
  RegionMetricsSchema,
  StoreRegionState,
  type BRaftStatus,
  type RaftPeerStatus,
  type RegionMetrics,
} from '#proto/dingodb/common_pb'
import { enumName, enumValue } from './enums'
import { freezeMessage, freezeOf } from './freeze'
import { isInSafeRange, toNumber } from './int64'
import type { Plain } from './plain'
import { definitionMessage, regionOf } from './region'

/** One replica in the heartbeat of its store (`RegionMetrics` in DingoDB's common.proto). */
export interface ReplicaReport {
  readonly regionId: number
  readonly state: DingoEnumName<ReplicaStateName>
  /** The region as the replica has applied it. Undefined if the store has removed the replica. */
  readonly region: Region | undefined
  /** The id of the leader's store, or 0 if the replica knows no leader. */
  readonly leaderStoreId: number
  /** The last job that changed the region's range, state or peers, or 0 if there was none. */
  readonly lastChangeJobId: number
  readonly frozen: Freeze | undefined
  /** The Raft status, or undefined unless the replica runs. Peers are named as in braft: `host:port:incarnation`. */
  readonly raft: Plain<BRaftStatus> | undefined
  /** The epoch version of the replica's Raft snapshot. Undefined if the snapshot suits every version, as this program's do. */
  readonly snapshotVersion?: number | undefined
  /** The replica's size, or undefined until the store has measured it. */
  readonly stats: ReplicaStats | undefined
}

/** The size of a replica. A store measures it now and then, because that is expensive. */
export interface ReplicaStats {
  /** The compressed size including old versions, as estimated by the raw engine. */
  readonly sizeBytes: number
  /** The size without old versions, as exact as the key count. DingoDB does not report it, so it is `sizeBytes` there. */
  readonly currentBytes: number
  /**
   * The number of keys: exact for regions up to about 512 KiB, otherwise extrapolated. A large value counts until it is
   * removed, even if it has expired.
   */
  readonly keyCount: number
  /** The first key, or undefined if the replica has none. A message has only the first 256 bytes of both keys. */
  readonly minKey?: Uint8Array | undefined
  /** The last key. Undefined if there is none, or if the last 64 keys of a large region are deleted. */
  readonly maxKey?: Uint8Array | undefined
  /** The replica's applied index when it was measured. */
  readonly appliedIndex: number
  /** The region's epoch version when the replica was measured. */
  readonly epochVersion: number
  /** The wall time of the measurement. */
  readonly collectedAtMs: number
}

/** The value that marks a snapshot as valid for every epoch version. DingoDB sends it unless snapshots are checkpoints. */
const ANY_EPOCH_VERSION = 0x7fff_ffff_ffff_ffffn

/**
 * Converts a protobuf message to a replica's report.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for an id or a Raft position above 2^53
 */
export function replicaReportOf(message: RegionMetrics): ReplicaReport {
  const { regionDefinition, braftStatus, sandbox } = message
  return {
    regionId: toNumber(message.id, 'The id of a region'),
    leaderStoreId: toNumber(message.leaderStoreId, 'The id of a store'),
    lastChangeJobId: toNumber(sandbox?.lastChangeJobId ?? 0n, 'The id of a job'),
    state: enumName(StoreRegionState, message.storeRegionState),
    region: regionDefinition && regionOf(regionDefinition),
    frozen: sandbox?.frozen && freezeOf(sandbox.frozen),
    raft: braftStatus && braftStatusOf(braftStatus),
    snapshotVersion:
      message.snapshotEpochVersion === ANY_EPOCH_VERSION ? undefined : Number(message.snapshotEpochVersion),
    stats: statsOf(message),
  }
}

const toReportedNumber = (value: bigint): number => toNumber(value, 'A figure in the report of a replica')

function statsOf(message: RegionMetrics): ReplicaStats | undefined {
  const { regionSize, rowCount, minKey, maxKey, lastUpdateMetricsTimestamp, sandbox } = message
  const hasStats = regionSize !== 0n || rowCount !== 0n || lastUpdateMetricsTimestamp !== 0n
  if (!hasStats && sandbox?.currentSize === undefined) return undefined
  return validStats({
    sizeBytes: Number(regionSize),
    currentBytes: Number(sandbox?.currentSize ?? regionSize),
    keyCount: Number(rowCount),
    minKey: minKey.length === 0 ? undefined : minKey,
    maxKey: maxKey.length === 0 ? undefined : maxKey,
    appliedIndex: Number(message.lastUpdateMetricsLogIndex),
    epochVersion: Number(message.lastUpdateMetricsVersion),
    collectedAtMs: Number(lastUpdateMetricsTimestamp),
  })
}

/** Drops stats with a number that cannot be converted. They are optional, and must not fail the heartbeat that has them. */
function validStats(stats: ReplicaStats): ReplicaStats | undefined {
  const { sizeBytes, currentBytes, keyCount, appliedIndex, epochVersion, collectedAtMs } = stats
  return [sizeBytes, currentBytes, keyCount, appliedIndex, epochVersion, collectedAtMs].every(isInSafeRange)
    ? stats
    : undefined
}

/** Converts field by field: `plainOf` is several times slower, and a full heartbeat can have 10,000 statuses. */
function braftStatusOf(status: BRaftStatus): Plain<BRaftStatus> {
  return {
    raftState: status.raftState,
    peerId: status.peerId,
    leaderPeerId: status.leaderPeerId,
    readonly: status.readonly,
    term: toReportedNumber(status.term),
    committedIndex: toReportedNumber(status.committedIndex),
    knownAppliedIndex: toReportedNumber(status.knownAppliedIndex),
    pendingIndex: toReportedNumber(status.pendingIndex),
    pendingQueueSize: toReportedNumber(status.pendingQueueSize),
    applyingIndex: toReportedNumber(status.applyingIndex),
    firstIndex: toReportedNumber(status.firstIndex),
    lastIndex: toReportedNumber(status.lastIndex),
    diskIndex: toReportedNumber(status.diskIndex),
    stableFollowers: mapFollowers(status.stableFollowers, followerOf),
    unstableFollowers: mapFollowers(status.unstableFollowers, followerOf),
  }
}

const followerOf = (status: RaftPeerStatus): Plain<RaftPeerStatus> => ({
  valid: status.valid,
  installingSnapshot: status.installingSnapshot,
  nextIndex: toReportedNumber(status.nextIndex),
  lastRpcSendTimestamp: toReportedNumber(status.lastRpcSendTimestamp),
  flyingAppendEntriesSize: toReportedNumber(status.flyingAppendEntriesSize),
  readonlyIndex: toReportedNumber(status.readonlyIndex),
  consecutiveErrorTimes: status.consecutiveErrorTimes,
})

/** Converts a replica's report to its protobuf message. For a removed replica, it has only the id and the state. */
export function replicaReportMessage(report: ReplicaReport): RegionMetrics {
  const { region, frozen, raft, snapshotVersion } = report
  const stats = report.stats && validStats(report.stats)
  const message = create(RegionMetricsSchema)
  message.id = BigInt(report.regionId)
  message.storeRegionState = enumValue(StoreRegionState, report.state)
  if (region === undefined) return message
  // `messageOf` would double the time to build a response with ten thousand reports.
  message.leaderStoreId = BigInt(report.leaderStoreId)
  message.regionDefinition = definitionMessage(region)
  message.braftStatus = raft && braftStatusMessage(raft)
  message.snapshotEpochVersion = snapshotVersion === undefined ? ANY_EPOCH_VERSION : BigInt(snapshotVersion)
  message.sandbox = {
    $typeName: 'dingodb.sandbox.replica.ReplicaReport',
    lastChangeJobId: BigInt(report.lastChangeJobId),
    frozen: frozen && freezeMessage(frozen),
    currentSize: stats && floorToBigInt(stats.currentBytes),
  }
  if (stats === undefined) return message
  message.rowCount = floorToBigInt(stats.keyCount)
  message.regionSize = floorToBigInt(stats.sizeBytes)
  message.minKey = stats.minKey?.subarray(0, MAX_REPORTED_KEY_BYTES) ?? noBytes
  message.maxKey = stats.maxKey?.subarray(0, MAX_REPORTED_KEY_BYTES) ?? noBytes
  message.lastUpdateMetricsLogIndex = BigInt(stats.appliedIndex)
  message.lastUpdateMetricsVersion = BigInt(stats.epochVersion)
  message.lastUpdateMetricsTimestamp = floorToBigInt(stats.collectedAtMs)
  return message
}

/** One message has the reports of thousands of replicas, so whole keys could make it too large to send. */
const MAX_REPORTED_KEY_BYTES = 256

/** Rounds a number down to a bigint, because estimates and times may have fractions. */
const floorToBigInt = (value: number): bigint => BigInt(Math.floor(value))

function braftStatusMessage(status: Plain<BRaftStatus>): BRaftStatus {
  return {
    $typeName: 'dingodb.pb.common.BRaftStatus',
    raftState: status.raftState,
    peerId: status.peerId,
    leaderPeerId: status.leaderPeerId,
    readonly: status.readonly,
    term: BigInt(status.term),
    committedIndex: BigInt(status.committedIndex),
    knownAppliedIndex: BigInt(status.knownAppliedIndex),
    pendingIndex: BigInt(status.pendingIndex),
    pendingQueueSize: BigInt(status.pendingQueueSize),
    applyingIndex: BigInt(status.applyingIndex),
    firstIndex: BigInt(status.firstIndex),
    lastIndex: BigInt(status.lastIndex),
    diskIndex: BigInt(status.diskIndex),
    stableFollowers: mapFollowers(status.stableFollowers, followerMessage),
    unstableFollowers: mapFollowers(status.unstableFollowers, followerMessage),
  }
}

const followerMessage = (status: Plain<RaftPeerStatus>): RaftPeerStatus => ({
  $typeName: 'dingodb.pb.common.RaftPeerStatus',
  valid: status.valid,
  installingSnapshot: status.installingSnapshot,
  nextIndex: floorToBigInt(status.nextIndex),
  lastRpcSendTimestamp: floorToBigInt(status.lastRpcSendTimestamp),
  flyingAppendEntriesSize: floorToBigInt(status.flyingAppendEntriesSize),
  readonlyIndex: floorToBigInt(status.readonlyIndex),
  consecutiveErrorTimes: status.consecutiveErrorTimes,
})

function mapFollowers<From, To>(followers: Readonly<Record<string, From>>, convert: (status: From) => To) {
  const convertedFollowers: Record<string, To> = {}
  for (const [name, status] of Object.entries(followers)) convertedFollowers[name] = convert(status)
  return convertedFollowers
}
