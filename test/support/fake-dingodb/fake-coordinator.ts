import type { MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { rangeContains, rangesOverlap, type KeyRange } from '#database/model/key-range'
import { timestampAt } from '#database/model/keys/timestamp'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { wireRangeOf } from '#database/rpc/messages/region'
import {
  ClusterRole,
  CoordinatorState,
  ExecutorState,
  RegionMapSchema,
  RegionRaftStatus,
  RegionState,
  ReplicaStatus,
  StoreMetricsSchema,
  StoreState,
  StoreType,
} from '#proto/dingodb/common_pb'
import {
  CoordinatorService,
  GetRegionMapResponseSchema,
  GetStoreMetricsResponseSchema,
  type GetJobListRequest,
  type JobSchema,
} from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { EntityType, MetaService, TsoOpType, type DingoCommonId } from '#proto/dingodb/meta_pb'
import { VersionService } from '#proto/dingodb/version_pb'
import { clusterStateOf } from './cluster-state'
import type { FakeDingoDB } from './fake-dingodb'
import { jobHandlers } from './fake-jobs'
import { FakeNode, raftStatusOf } from './fake-node'
import { entityIdOf, listedIndexMessage, listedTableMessage } from './fake-tenants'
import { recordedDefinitions, recordedSchemas, recordedVariables } from './recorded-data'
import { asMapped, type FakeRegion } from './regions'
import { isBefore, versionInfoOf } from './releases'

/** Coordinators elect a leader for each. */
export type CoordinatorDuty = 'meta' | 'kv' | 'tso' | 'autoIncrement'
/** The index is the id of the Raft group. */
const raftGroups: readonly CoordinatorDuty[] = ['meta', 'kv']

/** Of the maps. It grows with each change. */
const EPOCH = 1_003n

/** DingoDB sends it with timestamps. */
const SUCCESS = { errmsg: 'success' }

type FakeJob = MessageInitShape<typeof JobSchema>

const reservedSchemas = ['ROOT', 'META', 'DINGO', 'MYSQL', 'INFORMATION_SCHEMA'].map((name, id) => ({ id, name }))
const typeOfRole: Readonly<Partial<Record<ClusterRole, StoreType>>> = {
  [ClusterRole.INDEX]: StoreType.NODE_TYPE_INDEX,
  [ClusterRole.DOCUMENT]: StoreType.NODE_TYPE_DOCUMENT,
}

export class FakeCoordinator extends FakeNode {
  /** As a follower, answers with the maps of an earlier time instead of naming the leader. */
  answersStale = false
  /** Whether the leader has ever reached it. If not, it is listed with an empty location (GetServerLocation). */
  isLocationKnown = true
  /** Only the coordinator that DingoDB's tool has called knows it, even if it is a follower. */
  running: { readonly kind: 'backup' | 'restore'; readonly name: string } | undefined
  readonly #cluster: FakeDingoDB

  constructor(cluster: FakeDingoDB, fields: ConstructorParameters<typeof FakeNode>[1]) {
    super(cluster.clock, fields)
    this.#cluster = cluster
    this.serveNodeService({
      getRegionInfo: async () => {
        // DingoDB's coordinators end here, too.
        await cluster.stop(this)
        return {}
      },
      getRaftStatus: ({ regionIds }) => ({
        entries: regionIds.flatMap((regionId) => {
          const duty = raftGroups[Number(regionId)]
          return duty === undefined ? [] : { regionId, raftStatus: this.#raftStatus(duty) }
        }),
      }),
    })
    this.#serveCoordinatorService()
    this.#serveMetaService()
    this.#serveVersionService()
  }

  /** @throws SandboxError DINGODB_ERROR ERAFT_NOTLEADER */
  #requireLeader(duty: CoordinatorDuty): void {
    const leader = this.#cluster.leaderOf(duty)
    if (leader === this) return
    const hint = leader === undefined ? {} : { leaderLocation: leader.location }
    throw dingoError(Errno.ERAFT_NOTLEADER, 'Not leader, please redirect leader.', hint)
  }

  #raftStatus(duty: CoordinatorDuty) {
    const leader = this.#cluster.leaderOf(duty)
    const { coordinators } = this.#cluster
    const stopped = coordinators.filter(({ stoppedAtMs, reachesPeers }) => stoppedAtMs !== undefined || !reachesPeers)
    return raftStatusOf(this, leader, leader === this ? coordinators : [], stopped)
  }

  /** The regions that this coordinator knows. */
  #regions(): FakeRegion[] {
    const all = [...this.#cluster.regions.values()].filter(({ isForgotten }) => isForgotten !== true).map(asMapped)
    if (!this.answersStale || this.#cluster.leaderOf('meta') === this) {
      this.#requireLeader('meta')
      return all
    }
    return all.slice(0, Math.ceil(all.length / 2))
  }

  #serveCoordinatorService(): void {
    const cluster = this.#cluster
    this.serve(CoordinatorService, {
      hello: ({ isJustVersionInfo }) => {
        if (isJustVersionInfo) return { versionInfo: versionInfoOf(this.release) }
        this.#requireLeader('meta')
        return { versionInfo: versionInfoOf(this.release), statusDetail: 'OK', clusterState: clusterStateOf(cluster) }
      },
      getCoordinatorMap: ({ getCoordinatorMap }) => {
        if (getCoordinatorMap) this.#requireLeader('meta')
        const leader = (duty: CoordinatorDuty) => cluster.leaderOf(duty)?.location ?? {}
        const leads = cluster.leaderOf('meta') === this
        const members = (leads ? cluster.coordinators : []).map(({ location, isLocationKnown, reachesPeers }) => ({
          state: reachesPeers ? CoordinatorState.COORDINATOR_NORMAL : CoordinatorState.COORDINATOR_OFFLINE,
          location: isLocationKnown ? location : {},
        }))
        return {
          leaderLocation: leader('meta'),
          kvLeaderLocation: leader('kv'),
          tsoLeaderLocation: leader('tso'),
          autoIncrementLeaderLocation: leader('autoIncrement'),
          // Followers name only the leaders.
          coordinatorLocations: members.map(({ location }) => location),
          coordinatorMap: {
            // Without their ids.
            coordinators: members,
          },
        }
      },
      getStoreMap: () => {
        if (!this.answersStale) this.#requireLeader('meta')
        return {
          epoch: EPOCH,
          storemap: {
            epoch: EPOCH,
            stores: cluster.stores.map((store) => ({
              id: BigInt(store.id),
              state: store.isOffline ? StoreState.STORE_OFFLINE : StoreState.STORE_NORMAL,
              serverLocation: store.location,
              raftLocation: store.raftLocation,
              storeType: typeOfRole[store.role] ?? StoreType.NODE_TYPE_STORE,
              createTimestamp: BigInt(cluster.createdAtMs + store.id),
              lastSeenTimestamp: BigInt(Math.round(store.lastHeartbeatMs)),
              keyring: 'TO_BE_CONTINUED',
              leaderNumWeight: 1,
            })),
          },
        }
      },
      getExecutorMap: () => {
        this.#requireLeader('meta')
        return {
          executormap: {
            executors: [
              {
                id: '57649293504282624',
                state: ExecutorState.EXECUTOR_NORMAL,
                serverLocation: { host: 'executor', port: 8765 },
                clusterName: 'dingo',
                leaderId: '57649293504282624',
              },
            ],
          },
        }
      },
      getRegionMap: () => {
        const regions = this.#regions()
        const read = () => ({ epoch: EPOCH, regions: regions.map((region) => this.#describe(region)) })
        if (cluster.encoded === undefined) return { epoch: EPOCH, regionmap: read() }
        const field = GetRegionMapResponseSchema.field.regionmap.number
        return cluster.encoded.answer(GetRegionMapResponseSchema, field, RegionMapSchema, 'regions', read)
      },
      getRegionCount: () => ({ regionCount: BigInt(this.#regions().length) }),
      queryRegion: ({ regionId }) => {
        const region = this.#regions().find(({ id }) => id === Number(regionId))
        if (region === undefined) throw dingoError(Errno.EREGION_NOT_FOUND, 'Region not found.')
        const [metrics] = this.#metricsOf(region)
        return { region: { ...this.#describe(region), ...(metrics && { metrics }) } }
      },
      scanRegions: ({ key, rangeEnd, limit }) => {
        const range: KeyRange = { start: key, end: rangeEnd.length === 0 ? keyAfter(key) : rangeEnd }
        const regions = this.#regions()
          .filter((region) => region.isStandby !== true && rangesOverlap(region.range, range))
          .sort((left, right) => compareBytes(left.range.start, right.range.start))
        return {
          regions: regions.slice(0, limit > 0n ? Number(limit) : undefined).map((region) => this.#locate(region)),
        }
      },
      getStoreMetrics: ({ storeId }) => {
        this.#requireLeader('meta')
        const stores = cluster.stores.filter(({ id }) => storeId === 0n || id === Number(storeId))
        const [store] = stores
        if (cluster.encoded !== undefined && store !== undefined && stores.length === 1) {
          const field = GetStoreMetricsResponseSchema.field.storeMetrics.number
          const name = `metrics ${store.id}`
          return cluster.encoded.answer(
            GetStoreMetricsResponseSchema,
            field,
            StoreMetricsSchema,
            name,
            () => store.reports(),
            store.reportedAtMs,
          )
        }
        return { storeMetrics: stores.map((store) => store.reports()) }
      },
      getRegionMetrics: ({ regionId }) => ({
        regionMetrics: this.#regions().flatMap((region) => {
          if (regionId > 0n && region.id !== Number(regionId)) return []
          return this.#metricsOf(region)
        }),
      }),
      getJobList: (request) => {
        this.#requireLeader('meta')
        return { jobList: this.#jobs(request) }
      },
      ...jobHandlers(cluster, () => {
        this.#requireLeader('meta')
      }),
      controlConfig: this.switches.controlConfig,
      registerBackupStatus: () =>
        this.running?.kind === 'backup' ? { isBackingUp: true, backupName: this.running.name } : {},
      registerRestoreStatus: () =>
        this.running?.kind === 'restore' ? { isRestoring: true, restoreName: this.running.name } : {},
      getGCSafePoint: ({ getAllTenant }) => {
        this.#requireLeader('meta')
        const { garbageCollection: collection } = cluster
        const tenantSafePoints = Object.fromEntries(getAllTenant ? collection.tenantSafePoints : [])
        return { safePoint: collection.safePointOf(), gcStop: collection.isStopped, tenantSafePoints }
      },
    })
  }

  #serveMetaService(): void {
    const cluster = this.#cluster
    // Since 1.0, the SQL layer has its own catalogue.
    const isCatalogue = isBefore(this.release, '1.0.0')
    const schemas = isCatalogue ? uniqueById([...reservedSchemas, ...recordedSchemas()]) : reservedSchemas
    const definitions = isCatalogue ? recordedDefinitions() : []
    const schemaId = (id: number) => ({ entityType: EntityType.SCHEMA, parentEntityId: 0n, entityId: BigInt(id) })
    const describe = ({ id, name }: { readonly id: number; readonly name: string }) => ({ id: schemaId(id), name })
    const tablesOf = (id: DingoCommonId | undefined) =>
      [...definitions, ...(cluster.writes?.tables ?? [])].filter(
        ({ tableId }) => tableId?.parentEntityId === id?.entityId,
      )
    const listedIn = (id: Pick<DingoCommonId, 'entityId'> | undefined, isTable: boolean) =>
      cluster.listing.entities.filter(
        (each) => each.schemaId === Number(id?.entityId) && (each.kind === 'table') === isTable,
      )
    const schemasOf = (tenantId: bigint) =>
      [...schemas.map((schema) => ({ ...schema, tenantId: 0 })), ...cluster.listing.schemas]
        .filter((schema) => tenantId < 0n || schema.tenantId === Number(tenantId))
        .map((schema) => ({
          ...describe(schema),
          tenantId: BigInt(schema.tenantId),
          indexIds: listedIn(schemaId(schema.id), false).map(entityIdOf),
        }))
    this.serve(MetaService, {
      hello: () => ({}),
      ...cluster.writes?.metaHandlers(() => this.#requireLeader('meta')),
      getSchemas: ({ tenantId }) => {
        this.#requireLeader('meta')
        return { schemas: schemasOf(tenantId) }
      },
      getSchemaByName: ({ schemaName, tenantId }) => {
        this.#requireLeader('meta')
        const schema = schemasOf(tenantId).find(({ name }) => name === schemaName)
        if (schema === undefined) throw dingoError(Errno.ESCHEMA_NOT_FOUND, 'Schema not found.')
        return { schema }
      },
      getTablesBySchema: ({ schemaId: id }) => {
        this.#requireLeader('meta')
        return { tableDefinitionWithIds: [...tablesOf(id), ...listedIn(id, true).map(listedTableMessage)] }
      },
      getTableByName: ({ schemaId: id, tableName }) => {
        this.#requireLeader('meta')
        const table = tablesOf(id).find(({ tableDefinition }) => tableDefinition?.name === tableName)
        if (table === undefined) throw dingoError(Errno.ETABLE_NOT_FOUND, 'Table not found.')
        return { tableDefinitionWithId: table }
      },
      getTableRange: ({ tableId }) => ({
        tableRange: {
          rangeDistribution: this.#regions()
            .filter((region) => region.tableId === Number(tableId?.entityId) && region.indexId === 0)
            .map((region) => {
              const { regionId, ...located } = this.#locate(region)
              return { id: { entityType: EntityType.REGION, entityId: regionId }, ...located }
            }),
        },
      }),
      getIndexes: ({ schemaId: id }) => {
        this.#requireLeader('meta')
        return { indexDefinitionWithIds: listedIn(id, false).map(listedIndexMessage) }
      },
      getIndexRange: ({ indexId }) => ({
        indexRange: {
          rangeDistribution: this.#regions()
            .filter((region) => region.indexId === Number(indexId?.entityId))
            .map((region) => {
              const { regionId, ...located } = this.#locate(region)
              return { id: { entityType: EntityType.REGION, entityId: regionId }, ...located }
            }),
        },
      }),
      getTenants: () => {
        this.#requireLeader('meta')
        const atMs = BigInt(cluster.createdAtMs)
        const tenants = [{ id: 0, name: 'root' }, ...cluster.listing.tenants]
        return {
          tenants: tenants.map(({ id, name }) => ({
            id: BigInt(id),
            name,
            createTimestamp: atMs,
            updateTimestamp: atMs,
          })),
        }
      },
      tsoService: ({ opType }) => {
        this.#requireLeader('tso')
        if (opType === TsoOpType.OP_GEN_TSO && cluster.writes !== undefined) return cluster.writes.newTimestamp()
        if (opType !== TsoOpType.OP_QUERY_TSO_INFO)
          throw dingoError(Errno.ENOT_SUPPORT, 'This would change the cluster.')
        return this.#timestamps(cluster.writes?.nextTimestamp ?? cluster.timestamp())
      },
      // Followers answer with the time at which they stopped leading.
      getTsoInfo: () => {
        const leader = cluster.leaderOf('tso')
        if (leader === this) return this.#timestamps(cluster.timestamp())
        const error = { ...SUCCESS, ...(leader && { leaderLocation: leader.location }) }
        return { ...this.#timestamps(cluster.timestamp() / 2n), error }
      },
    })
  }

  #serveVersionService(): void {
    const variables = isBefore(this.release, '1.0.0') ? [] : recordedVariables()
    this.serve(VersionService, {
      kvRange: ({ key, rangeEnd, limit, keysOnly }) => {
        this.#requireLeader('kv')
        const end =
          rangeEnd.length === 0 ? keyAfter(key) : rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : rangeEnd
        const found = variables.filter((variable) => rangeContains({ start: key, end }, variable.key))
        const kvs = found.slice(0, limit > 0n ? Number(limit) : undefined)
        return {
          header: { revision: 1000n },
          kvs: kvs.map((kv) => ({
            kv: keysOnly ? { key: kv.key } : kv,
            createRevision: 1n,
            modRevision: 1n,
            version: 1n,
          })),
          more: kvs.length < found.length,
          count: BigInt(found.length),
        }
      },
    })
  }

  /** The list begins with running jobs. The archive is there only on request, with the oldest ones first. */
  #jobs({ jobId, includeArchive, archiveStartId, archiveLimit, getJobIdOnly }: GetJobListRequest): FakeJob[] {
    const { jobs } = this.#cluster
    const isRunning = ({ finishTime = '' }: FakeJob) => finishTime === ''
    if (jobId !== 0n) {
      const found = jobs.find(({ id }) => id === jobId)
      return [found !== undefined && (includeArchive || isRunning(found)) ? found : {}]
    }
    const archive = jobs
      .filter((job) => includeArchive && !isRunning(job) && (job.id ?? 0n) >= archiveStartId)
      .sort((left, right) => Number((left.id ?? 0n) - (right.id ?? 0n)))
      .slice(0, archiveLimit)
    const found = [...jobs.filter(isRunning), ...archive]
    return getJobIdOnly ? found.map(({ id = 0n }) => ({ id })) : found
  }

  #timestamps(timestamp: bigint) {
    const systemTime = timestamp >> 18n
    const { timestampsStalledAtMs } = this.#cluster
    const physical = timestampsStalledAtMs === undefined ? systemTime : timestampAt(timestampsStalledAtMs) >> 18n
    return {
      error: SUCCESS,
      opType: TsoOpType.OP_QUERY_TSO_INFO,
      startTimestamp: { physical, logical: timestamp % 2n ** 18n },
      savePhysical: physical + 2_000n,
      systemTime,
    }
  }

  /** Those of the leader. */
  #metricsOf(region: FakeRegion) {
    const leader = this.#cluster.stores.find(({ id }) => id === region.leaderStoreId)
    return leader === undefined ? [] : [{ ...leader.metricsOf(region), regionStatus: this.#statusOf(region) }]
  }

  #describe(region: FakeRegion) {
    return {
      id: BigInt(region.id),
      regionType: region.type,
      definition: { ...this.#cluster.definitionOf(region), revision: 1n },
      state: region.isStandby === true ? RegionState.REGION_STANDBY : RegionState.REGION_NORMAL,
      leaderStoreId: BigInt(region.leaderStoreId),
      status: this.#statusOf(region),
      createTimestamp: BigInt(this.#cluster.createdAtMs),
    }
  }

  #locate(region: FakeRegion) {
    const stores = region.storeIds.map((id) => this.#cluster.store(id))
    const leader = stores.find(({ id }) => id === region.leaderStoreId)
    return {
      regionId: BigInt(region.id),
      range: wireRangeOf(region.range),
      ...(leader && { leader: leader.location }),
      voters: stores.map(({ location }) => location),
      regionEpoch: { confVersion: BigInt(region.confVersion), version: BigInt(region.version) },
      status: {
        ...this.#statusOf(region),
        state: RegionState.REGION_NORMAL,
        regionType: region.type,
        createTimestamp: BigInt(this.#cluster.createdAtMs),
      },
    }
  }

  /** Also of regions that cannot work, the coordinators say nothing else for a while. */
  #statusOf({ storeIds }: FakeRegion) {
    const reported = storeIds.map((id) => this.#cluster.store(id).lastHeartbeatMs)
    return {
      raftStatus: RegionRaftStatus.REGION_RAFT_HEALTHY,
      replicaStatus: ReplicaStatus.REPLICA_NORMAL,
      lastUpdateTimestamp: BigInt(Math.round(Math.max(...reported))),
    }
  }
}

const uniqueById = <Item extends { readonly id: number }>(items: readonly Item[]): Item[] => [
  ...new Map(items.map((item) => [item.id, item])).values(),
]
