import type { MessageInitShape } from '@bufbuild/protobuf'
import type { KeyValue } from '#base/bytes/bytes'
import { rangeContains, rangeCovers, type KeyRange } from '#database/model/key-range'
import { dingoError, toErrorMessage } from '#database/rpc/errors/dingo-error'
import { wireRangeOf } from '#database/rpc/messages/region'
import { ClusterRole, StoreRegionState } from '#proto/dingodb/common_pb'
import type { RegionCmd } from '#proto/dingodb/coordinator_pb'
import { DebugService, DebugType, type DebugResponse_GCMetricsSchema } from '#proto/dingodb/debug_pb'
import { DocumentService } from '#proto/dingodb/document_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import type { RegionChangeRecord } from '#proto/dingodb/store_internal_pb'
import { StoreService, type Context } from '#proto/dingodb/store_pb'
import type { FakeDingoDB } from './fake-dingodb'
import { indexCounts, indexReportOf, readyIndexesOf, triggerRebuild } from './fake-indexes'
import { entriesOf, reportTimeOf } from './fake-load'
import { APPLIED_INDEX, FakeNode, raftStatusOf } from './fake-node'
import { rawReads } from './raw-reads'
import { asMapped, type FakeRegion } from './regions'
import { versionInfoOf } from './releases'
import { countReplica, dumpReplica, withDifferences, type StoreData } from './replica-data'
import { transactionalReads } from './transactional-reads'

/** The fields in which a store's report of its replica differs from the coordinators' map. */
export type ReplicaDifference = Partial<Pick<FakeRegion, 'confVersion' | 'version' | 'range' | 'leaderStoreId'>>

const GIB = 1_024n ** 3n
const NO_SNAPSHOT = 2n ** 63n - 1n
/** About what a region has before it is split. */
const REGION_BYTES = 64n * 1024n * 1024n

/** From one heartbeat to the next. */
const HEARTBEAT_MS = 6_000
const OFFLINE_AFTER_MS = 60_000

const shortages = {
  disk: 'Disk capacity is not enough, capacity(30000000000(27.94GB) / 1000000000000(931.32GB) /  3%)',
  memory: 'Memory capacity is not enough, capacity(4294967296(4.00GB) / 68719476736(64.00GB) / 6.2%)',
}

export class FakeStore extends FakeNode {
  /**
   * Replicas that disagree with the coordinators, by region id. `missing`: the store does not have it. Entries for
   * regions of other stores are extra replicas. `removed`: without its Raft node, as for minutes after a merge or drop.
   */
  readonly differences = new Map<number, ReplicaDifference | 'missing' | 'removed'>()
  /** The regions whose Raft nodes have been stopped. Their records stay, in the state ORPHAN. */
  readonly stoppedRegionIds = new Set<number>()
  /** The commands and change records that the store remembers. Only tests fill them. */
  commands: RegionCmd[] = []
  changeRecords: RegionChangeRecord[] = []
  /** Only builds after 4.0.0 have them. 4.0.0 answers without them, and without an error. */
  gcMetrics: MessageInitShape<typeof DebugResponse_GCMetricsSchema> | undefined
  /** The resource that the store is short of, which makes the whole cluster refuse writes. */
  shortage: keyof typeof shortages | undefined
  /** The key whose block in an SST file is damaged. */
  damagedKey: Uint8Array | undefined
  /** The key at which that block ends. Default: the block has one key. */
  damagedUntil: Uint8Array | undefined
  /** The stored keys that only this store lacks, as `withDifferences` names them. */
  readonly lostKeys = new Set<string>()
  /** The number of times that it has read a whole replica, to count it or to dump its end, by region id. */
  readonly passes = new Map<number, number>()
  /** The most bytes of long values in one answer to DumpRegion. */
  mostDumpedBytes = 0
  readonly #cluster: FakeDingoDB
  #replicasBeforeWipe: FakeRegion[] = []
  /** The number of requested snapshots, by region id. */
  readonly #snapshots = new Map<number, number>()

  constructor(cluster: FakeDingoDB, fields: ConstructorParameters<typeof FakeNode>[1]) {
    super(cluster.clock, fields)
    this.#cluster = cluster
    this.#serveStatus()
    this.#serveDebug()
    this.#serveWrites()
    const transactions = transactionalReads(cluster, this)
    const hello = () => ({ versionInfo: versionInfoOf(this.release) })
    const { controlConfig } = this.switches
    // Each kind of node has only its own service.
    if (this.role === ClusterRole.INDEX)
      this.serve(IndexService, { hello, controlConfig, ...transactions, ...indexCounts(this) })
    else if (this.role === ClusterRole.DOCUMENT) this.serve(DocumentService, { hello, ...transactions })
    else this.serve(StoreService, { hello, controlConfig, ...rawReads(cluster, this), ...transactions })
  }

  /** Wall time. The stores do not send them at the same time. */
  get lastHeartbeatMs(): number {
    const untilMs = this.stoppedAtMs ?? this.#cluster.nowMs()
    return untilMs - ((untilMs + this.id * 1_700) % HEARTBEAT_MS)
  }

  /** The pairs that raw scans have not returned yet, by id. As in scan/scan.cc, a scan stays after its last pair until it is released. */
  readonly openScans = new Map<bigint, KeyValue[]>()
  /** The dropped regions whose rows this store still has. Only their jobs make it delete them. */
  readonly undeletedRegionIds = new Set<number>()

  /** As the coordinators see it: they notice late that it is down. */
  get isOffline(): boolean {
    return this.#cluster.nowMs() - this.lastHeartbeatMs > OFFLINE_AFTER_MS
  }

  /** Empty without a shortage. */
  get readOnlyReason(): string {
    return this.shortage === undefined ? '' : shortages[this.shortage]
  }

  replicaOf(regionId: number): FakeRegion | undefined {
    const region = this.#cluster.regions.get(regionId)
    const difference = this.differences.get(regionId)
    if (region === undefined || difference === 'missing') return undefined
    if (difference === 'removed') return region
    if (difference === undefined) return region.storeIds.includes(this.id) ? region : undefined
    return { ...region, ...difference }
  }

  get replicas(): FakeRegion[] {
    const ids = new Set([...this.#cluster.regionIdsOf(this.id), ...this.differences.keys()])
    return [...ids].flatMap((id) => this.replicaOf(id) ?? [])
  }

  /** Loses all replicas, as after a restart with an empty disk. */
  wipe(): void {
    this.#replicasBeforeWipe = this.replicas
    for (const { id } of this.#replicasBeforeWipe) this.differences.set(id, 'missing')
  }

  /** The replicas of which the coordinators have a report. They ignore a report without replicas. */
  get reportedReplicas(): FakeRegion[] {
    const { replicas } = this
    return replicas.length > 0 ? replicas : this.#replicasBeforeWipe
  }

  /** Returns the engine from which the store reads a region. */
  dataOf(context: Pick<Context, 'regionId'> | undefined): StoreData {
    const isEmpty = this.replicaOf(Number(context?.regionId))?.emptyStoreIds?.includes(this.id) === true
    const data = isEmpty ? this.#cluster.noData : this.#cluster.data
    return withDifferences(data, this)
  }

  /** braft compacts a log only up to its previous snapshot. */
  hasCompactedLog(region: FakeRegion): boolean {
    return region.hasCompactedLog === true || (this.#snapshots.get(region.id) ?? 0) >= 2
  }

  /** Returns the replica of a request, if it has the request's epoch. @throws SandboxError DINGODB_ERROR */
  replicaFor(context: Context | undefined): FakeRegion {
    const region = this.replicaOf(Number(context?.regionId))
    if (region === undefined) throw dingoError(Errno.EREGION_NOT_FOUND, 'Not found region.')
    const epoch = context?.regionEpoch
    if (Number(epoch?.version) !== region.version || Number(epoch?.confVersion) !== region.confVersion) {
      const { id, range } = region
      throw dingoError(Errno.EREGION_VERSION, 'Region version is not match.', {
        storeRegionInfo: {
          regionId: BigInt(id),
          currentRegionEpoch: epochOf(region),
          currentRange: wireRangeOf(range),
          peers: this.#cluster.definitionOf(region).peers,
        },
      })
    }
    return region
  }

  /** Checks a request as DingoDB does. @throws SandboxError DINGODB_ERROR */
  regionFor(context: Context | undefined, asked: KeyRange | readonly Uint8Array[]): FakeRegion {
    const region = this.replicaFor(context)
    const isInside =
      'start' in asked ? rangeCovers(region.range, asked) : asked.every((key) => rangeContains(region.range, key))
    if (!isInside) throw dingoError(Errno.EKEY_OUT_OF_RANGE, 'Key out of range.')
    if (region.leaderStoreId === this.id) return region
    const leader = this.#cluster.stores.find(({ id }) => id === region.leaderStoreId)
    throw dingoError(Errno.ERAFT_NOTLEADER, 'Not leader.', leader && { leaderLocation: leader.location })
  }

  /** Returns the store's last reports to the coordinators. */
  reports() {
    return {
      id: BigInt(this.id),
      storeOwnMetrics: {
        id: BigInt(this.id),
        systemTotalCapacity: 10n ** 12n,
        systemFreeCapacity: (this.shortage === 'disk' ? 3n : 40n) * 10n ** 10n,
        systemCpuUsage: 900n,
        systemTotalMemory: 64n * GIB,
        systemFreeMemory: 16n * GIB,
        systemSharedMemory: GIB,
        systemBufferMemory: GIB,
        systemCachedMemory: 8n * GIB,
        systemAvailableMemory: (this.shortage === 'memory' ? 4n : 32n) * GIB,
        isReadyOnly: this.shortage !== undefined,
        readOnlyReason: this.readOnlyReason,
        // In KiB.
        processUsedMemory: 3_145_728n,
      },
      isUpdateEpochVersion: true,
      regionMetricsMap: Object.fromEntries(
        this.reportedReplicas.map((region) => [String(region.id), this.metricsOf(this.#asReported(region))]),
      ),
    }
  }

  #asReported(region: FakeRegion): FakeRegion {
    if (this.stoppedAtMs !== undefined) return asMapped(region)
    return { ...region, leaderStoreId: region.reportedLeaderStoreId ?? region.leaderStoreId }
  }

  /** The other stores of the region that its Raft messages do not reach. */
  peersOutOfReach({ storeIds }: FakeRegion): FakeStore[] {
    const peers = storeIds.filter((id) => id !== this.id).map((id) => this.#cluster.store(id))
    return peers.filter(({ reachesPeers }) => !reachesPeers || !this.reachesPeers)
  }

  /** Rows of transactional regions are not counted. */
  metricsOf(region: FakeRegion) {
    return {
      id: BigInt(region.id),
      leaderStoreId: BigInt(region.leaderStoreId),
      storeRegionState: stateOf(region),
      braftStatus: this.#raftStatusOf(region),
      regionDefinition: this.#cluster.definitionOf(region),
      rowCount: BigInt(this.#cluster.rawRowsOf(region)),
      regionSize: REGION_BYTES,
      lastUpdateMetricsTimestamp: BigInt(Math.round(this.#cluster.nowMs())),
      snapshotEpochVersion: NO_SNAPSHOT,
      ...indexReportOf(region, this.id),
    }
  }

  /** The replicas up to the first one that the store does not have, and then an error. */
  #select(regionIds: readonly bigint[], errno: Errno) {
    const hasRaftNode = (id: bigint) =>
      this.differences.get(Number(id)) !== 'removed' && !this.stoppedRegionIds.has(Number(id))
    const replicas = regionIds.map((id) =>
      errno !== Errno.ERAFT_NOT_FOUND || hasRaftNode(id) ? this.replicaOf(Number(id)) : undefined,
    )
    const missing = replicas.indexOf(undefined)
    const found = replicas.slice(0, missing < 0 ? undefined : missing).filter((region) => region !== undefined)
    if (missing < 0) return { found, failure: {} }
    return {
      found,
      failure: { error: toErrorMessage(dingoError(errno, `Not found region ${regionIds[missing]}`)) },
    }
  }

  #serveStatus(): void {
    this.serveNodeService({
      getRegionInfo: ({ regionIds }) => {
        const { found, failure } = this.#select(regionIds, Errno.EREGION_NOT_FOUND)
        return { regions: found.map((region) => this.#recordOf(region)), ...failure }
      },
      getRaftStatus: ({ regionIds }) => {
        const { found, failure } = this.#select(regionIds, Errno.ERAFT_NOT_FOUND)
        const entries = found.map((region) => {
          return { regionId: BigInt(region.id), raftStatus: this.#raftStatusOf(region, this.peersOutOfReach(region)) }
        })
        return { entries, ...failure }
      },
    })
  }

  #serveWrites(): void {
    const { writes } = this.#cluster
    if (writes === undefined) return
    if (this.role === ClusterRole.STORE) this.serve(StoreService, writes.storeHandlers(this))
    if (this.role === ClusterRole.INDEX) this.serve(IndexService, writes.indexHandlers(this))
  }

  #serveDebug(): void {
    this.serve(DebugService, {
      triggerRebuildVectorIndex: ({ vectorIndexId }) =>
        triggerRebuild(this, this.#cluster.clock, Number(vectorIndexId)),
      snapshot: ({ regionId }) => {
        const id = Number(regionId)
        this.#snapshots.set(id, (this.#snapshots.get(id) ?? 0) + 1)
        return {}
      },
      dumpRegion: async ({ regionId, offset, limit }) => {
        const region = this.replicaOf(Number(regionId))
        if (region === undefined) throw dingoError(Errno.EREGION_NOT_FOUND, 'Not found region')
        if (offset > 0n) this.#notePass(region)
        const data = await dumpReplica(this.dataOf({ regionId }), region, Number(offset), Number(limit))
        const bytes = data.txn?.datas.reduce((sum, { value }) => sum + value.length, 0) ?? 0
        this.mostDumpedBytes = Math.max(this.mostDumpedBytes, bytes)
        return { data }
      },
      debug: async ({ type, regionIds }) => {
        const regions =
          regionIds.length === 0 ? this.replicas : regionIds.flatMap((id) => this.replicaOf(Number(id)) ?? [])
        switch (type) {
          case DebugType.STORE_REGION_META_STAT: {
            const idsOf = (isLeader: boolean) =>
              regions.flatMap(({ id, leaderStoreId }) => ((leaderStoreId === this.id) === isLeader ? BigInt(id) : []))
            const leaderRegoinIds = idsOf(true)
            const followerRegoinIds = idsOf(false)
            return {
              regionMetaStat: {
                stateCounts: { NORMAL: regions.length },
                leaderCount: leaderRegoinIds.length,
                leaderRegoinIds,
                followerCount: followerRegoinIds.length,
                followerRegoinIds,
              },
            }
          }
          case DebugType.STORE_REGION_META_DETAILS:
            return { regionMetaDetails: { regions: regions.map((region) => this.#recordOf(region)) } }
          case DebugType.STORE_METRICS:
            return { storeMetrics: { metrics: { storeOwnMetrics: this.reports().storeOwnMetrics } } }
          case DebugType.RAFT_LOG_META:
            return {
              raftLogMetas: regions.map(({ id }) => ({
                regionId: BigInt(id),
                firstIndex: 1n,
                lastIndex: APPLIED_INDEX,
              })),
            }
          case DebugType.STORE_REGION_CONTROL_COMMAND:
            return { regionControlCommand: { regionCmds: structuredClone(this.commands) } }
          case DebugType.STORE_REGION_CHANGE_RECORD:
            return { regionChangeRecord: { records: structuredClone(this.changeRecords) } }
          case DebugType.STORE_REGION_ACTUAL_METRICS:
            return {
              regionActualMetrics: { regionMetricses: await Promise.all(regions.map((each) => this.#count(each))) },
            }
          case DebugType.STORE_RAFT_META: {
            const raftMetas = regions.map(({ id, isNeverWritten }) => ({
              regionId: BigInt(id),
              appliedIndex: isNeverWritten === true ? 0n : APPLIED_INDEX,
            }))
            return { raftMeta: { raftMetas } }
          }
          case DebugType.INDEX_VECTOR_INDEX_METRICS:
            return { vectorIndexMetrics: { entries: readyIndexesOf(regions, this.id) } }
          case DebugType.GC_METRICS:
            return { gcMetrics: this.gcMetrics }
          default:
            return {}
        }
      },
    })
  }

  #count(region: FakeRegion) {
    this.#notePass(region)
    return countReplica(this.dataOf({ regionId: BigInt(region.id) }), region)
  }

  #notePass({ id }: FakeRegion): void {
    this.passes.set(id, (this.passes.get(id) ?? 0) + 1)
  }

  #recordOf(region: FakeRegion) {
    const keptState = this.stoppedRegionIds.has(region.id) ? StoreRegionState.ORPHAN : stateOf(region)
    const state = this.differences.get(region.id) === 'removed' ? StoreRegionState.DELETING : keptState
    return {
      id: BigInt(region.id),
      regionType: region.type,
      definition: this.#cluster.definitionOf(region),
      leaderId: BigInt(region.leaderStoreId),
      state,
      historyStates: [StoreRegionState.NEW, state],
    }
  }

  /** Wall time of its last report; 0 without a load, because then all reports are the same. */
  get reportedAtMs(): number {
    const { load, nowMs } = this.#cluster
    return load === undefined ? 0 : reportTimeOf(load, this.id, this.stoppedAtMs ?? nowMs())
  }

  #raftStatusOf(region: FakeRegion, failing: readonly FakeNode[] = []) {
    const { leaderStoreId, storeIds } = region
    const { load } = this.#cluster
    const sentMs = this.reportedAtMs
    const index = APPLIED_INDEX + BigInt(region.writeCount ?? 0)
    const leader = leaderStoreId === 0 ? undefined : this.#cluster.store(leaderStoreId)
    const status = raftStatusOf(
      this,
      leader,
      storeIds.map((id) => this.#cluster.store(id)),
      failing,
      load === undefined ? { index } : { index: index + entriesOf(load, region, sentMs), sentMs },
    )
    return this.hasCompactedLog(region) ? { ...status, firstIndex: APPLIED_INDEX } : status
  }
}

const stateOf = ({ isStandby }: FakeRegion) => (isStandby === true ? StoreRegionState.STANDBY : StoreRegionState.NORMAL)

export const epochOf = ({ confVersion, version }: Pick<FakeRegion, 'confVersion' | 'version'>) => ({
  confVersion: BigInt(confVersion),
  version: BigInt(version),
})
