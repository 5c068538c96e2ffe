import type { DescMessage, DescMethodUnary, Message, MessageShape } from '@bufbuild/protobuf'
import { messageOf, type PlainFields } from '#database/rpc/messages/plain'
import { definitionMessage, wireRangeOf } from '#database/rpc/messages/region'
import {
  CoordinatorService,
  RaftControlOp,
  RegionCmdStatus,
  RegionCmdType,
  type RegionCmd,
} from '#proto/dingodb/coordinator_pb'
import { DebugService } from '#proto/dingodb/debug_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { EntityType, MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { PushService } from '#proto/dingodb/push_pb'
import { Op, StoreService } from '#proto/dingodb/store_pb'
import { ConsistencyService } from '#proto/sandbox/consistency_pb'
import { MergePhase } from '#proto/sandbox/region_command_pb'
import { SchedulingService, SplitKeyService } from '#proto/sandbox/scheduling_pb'
import { bytes, keyIn, type FuzzedCluster } from './fuzzed-cluster'

/** A request that a cluster accepts. Each one gets its own region or table, so that earlier ones cannot get it refused. */
export interface ValidRequest {
  readonly name: string
  readonly method: DescMethodUnary
  readonly prepare: (cluster: FuzzedCluster) => Promise<{ readonly request: Message; readonly to: string | undefined }>
}

type SetUp<Given> = (cluster: FuzzedCluster) => Given | Promise<Given>

/** The request takes the fields that `setUp` returns, and those of `more`. It goes to the address `to`, if there is one. */
function valid<Input extends DescMessage, Given extends object>(
  method: DescMethodUnary<Input>,
  setUp: SetUp<Given>,
  more?: (given: Given) => PlainFields<MessageShape<Input>>,
  variant = '',
): ValidRequest {
  const isForCoordinator = /Coordinator|Meta/.test(method.parent.name)
  return {
    name: `${method.parent.name}.${method.name}${variant && `(${variant})`}`,
    method,
    async prepare(cluster) {
      const given: Given & { readonly to?: string } = await setUp(cluster)
      const request = messageOf<DescMessage>(method.input, { ...given, ...more?.(given) })
      return { request, to: isForCoordinator ? undefined : given.to }
    },
  }
}

const coordinator = CoordinatorService.method
const meta = MetaService.method
const store = StoreService.method
const value = bytes('value')
const schemaId = { entityType: EntityType.SCHEMA, entityId: 2 }

const region = (cluster: FuzzedCluster) => cluster.newRegion()
const freeRange = (id: number) => ({ startKey: keyIn('w', id), endKey: keyIn('w', id + 1) })

/** Returns a set-up that also sends its fields to a method. */
const after =
  <Given extends object>(method: DescMethodUnary, setUp: SetUp<Given>) =>
  async (cluster: FuzzedCluster) => {
    const given: Given & { readonly to?: string } = await setUp(cluster)
    await cluster.call(method, given, given.to)
    return given
  }

async function regionToDrop(cluster: FuzzedCluster) {
  const created = await cluster.newRegion()
  cluster.witnesses.splice(-2)
  return created
}

async function neighbours(cluster: FuzzedCluster) {
  const source = await cluster.newRegion()
  const target = await cluster.newRegion('w', 3, source.partitionId + 1)
  return { ...target, source, mergeRequest: { sourceRegionId: source.regionId, targetRegionId: target.regionId } }
}

async function rawWrite(cluster: FuzzedCluster) {
  const { context, to, key } = await cluster.newRegion()
  const kv = { key: key('k'), value }
  const range = { range: { startKey: key('k'), endKey: key('l') }, withStart: true }
  return { context, to, kv, kvs: [kv], keys: [kv.key], expectValues: [bytes('')], range }
}

const transaction =
  (op: Op, replicas = 3) =>
  async (cluster: FuzzedCluster) => {
    const { context, to, key } = await cluster.newRegion('x', replicas)
    const { startTs } = await cluster.client.transactions.begin()
    const { startTs: later } = await cluster.client.transactions.begin()
    const primaryKey = key('k')
    const lockTtl = cluster.clock.wallTimeMs() + 3_000
    return {
      context,
      to,
      primaryKey,
      primaryLock: primaryKey,
      keys: [primaryKey],
      startKey: primaryKey,
      endKey: key('l'),
      mutations: [{ op, key: primaryKey, value }],
      lockTtl,
      adviseLockTtl: lockTtl + 1,
      txnSize: 1,
      startTs,
      lockTs: startTs,
      forUpdateTs: startTs,
      commitTs: later,
      callerStartTs: later,
      currentTs: later,
      safePointTs: later,
    }
  }
const prewritten = after(store.txnPrewrite, transaction(Op.Put))
const locked = after(store.txnPessimisticLock, transaction(Op.Lock))

function newTable(cluster: FuzzedCluster) {
  const id = cluster.newId()
  const tableId = { entityType: EntityType.TABLE, parentEntityId: 2, entityId: id }
  const tablePartition = { partitions: [{ id: { entityId: id + 1 }, range: freeRange(id + 1) }] }
  const columns = [{ name: 'id', sqlType: 'BIGINT', isAutoIncrement: true }]
  const tableDefinition = { name: `T${id}`, columns, autoIncrement: 1, tablePartition }
  return { schemaId, tableId, tableIds: [tableId], tableDefinition, startId: 5 }
}
const counter = after(meta.createAutoIncrement, newTable)

function indexParameter(maxElements: number) {
  const graph = { dimension: 2, metricType: 1, efConstruction: 40, nlinks: 16, maxElements }
  const vectorIndexParameter = { case: 'hnswParameter', value: graph } as const
  return { indexType: 1, vectorIndexParameter: { vectorIndexType: 4, vectorIndexParameter } }
}

function newIndex(cluster: FuzzedCluster) {
  const {
    tableId,
    tableDefinition: { name, tablePartition: indexPartition },
  } = newTable(cluster)
  return {
    schemaId,
    indexId: { ...tableId, entityType: EntityType.INDEX },
    indexDefinition: { name, indexPartition, indexParameter: indexParameter(100) },
    newIndexDefinition: { name, indexParameter: indexParameter(200) },
  }
}

async function vectorWrite(cluster: FuzzedCluster) {
  const { vectors } = cluster.client
  const [first] = await vectors.regions(await vectors.create({ name: `V${cluster.newId()}`, dimension: 2 }))
  const scalarData = { scalarData: { a: { fieldType: 8, fields: [{ data: { case: 'stringData', value: 'a' } }] } } }
  const row = { id: 1, vector: { dimension: 2, floatValues: [1, 2] }, scalarData, tableData: { tableKey: value } }
  return { ...(await cluster.locate(Number(first?.id?.entityId))), vectors: [row], ids: [1] }
}

function newSchema(cluster: FuzzedCluster) {
  const id = cluster.newId()
  return { schemaId: id, schemaName: `S${id}` }
}

const newStore = (cluster: FuzzedCluster) => cluster.call(coordinator.createStore, {})

/** Begins to add a replica, and returns the ids of that job. */
async function openJob(cluster: FuzzedCluster) {
  const { regionId } = await cluster.newRegion('w', 2)
  const peers = [20_001, 20_002, 20_003].map((storeId) => ({ storeId }))
  await cluster.call(coordinator.changePeerRegion, { changePeerRequest: { regionDefinition: { id: regionId, peers } } })
  const { regionCmds } = await cluster.call(coordinator.getRegionCmd, {})
  const last = regionCmds.at(-1)
  return { jobId: last?.jobId, regionCmdId: last?.id, storeId: last?.storeId }
}

async function heartbeat(cluster: FuzzedCluster) {
  const { regionId, leaderId: storeId, to } = await cluster.newRegion()
  const { storemap } = await cluster.call(coordinator.getStoreMap, {})
  const { storeMetrics } = await cluster.call(coordinator.getStoreMetrics, { storeId, regionId })
  // The cases must be the same on each cluster, however fast its followers have answered.
  const raft = storeMetrics[0]?.regionMetricsMap[regionId]?.braftStatus
  if (raft)
    Object.assign(raft, {
      stableFollowers: { ...raft.stableFollowers, ...raft.unstableFollowers },
      unstableFollowers: {},
    })
  return {
    to,
    store: { ...storemap?.stores.find(({ id }) => Number(id) === storeId), keyring: 'TO_BE_CONTINUED' },
    storeMetrics: { ...storeMetrics[0], isPartialRegionMetrics: true },
    sandbox: {},
    heartbeatResponse: { storemap, clusterState: {} },
  }
}

type NewRegion = Awaited<ReturnType<typeof region>>

function command<Given extends NewRegion>(
  type: keyof typeof RegionCmdType,
  setUp: SetUp<Given>,
  fields: (given: Given) => PlainFields<RegionCmd> = () => ({}),
) {
  return valid(
    PushService.method.pushStoreOperation,
    setUp,
    (given) => {
      const { partitionId: id, regionId } = given
      const regionCmds = [
        { id: id * 1_000, jobId: id * 1_000, regionId, regionCmdType: RegionCmdType[type], ...fields(given) },
      ]
      return { storeOperation: { regionCmds } }
    },
    type,
  )
}

const withoutFollower = ({ region: entry, followerId }: NewRegion) => ({
  regionDefinition: definitionMessage({ ...entry, peers: entry.peers.filter(({ storeId }) => storeId !== followerId) }),
})

/** Freezes the source of a merge. The coordinators know nothing of it, so they never end the freeze. */
async function frozenSource(cluster: FuzzedCluster) {
  const given = await neighbours(cluster)
  cluster.witnesses.splice(-4)
  const { regionId, partitionId, to } = given.source
  const Request = { case: 'mergeRequest', value: given.mergeRequest } as const
  const id = partitionId * 1_000
  const regionCmds = [{ id, jobId: id, regionId, regionCmdType: RegionCmdType.CMD_MERGE, Request }]
  await cluster.call(PushService.method.pushStoreOperation, { storeOperation: { regionCmds } }, to)
  await cluster.clock.sleep(500)
  const {
    regions: [frozen],
  } = await cluster.call(NodeService.method.getRegionInfo, { regionIds: [regionId] }, to)
  const sourceRange = wireRangeOf(given.source.region.range)
  const merge = {
    phase: MergePhase.COMMIT,
    sourceEpoch: frozen?.definition?.epoch,
    sourceRange,
    source: frozen?.sandbox?.frozen,
  }
  return { ...given, fields: { Request, sandbox: { merge } } }
}

/** At least one request for each method that changes something. */
export const validRequests: readonly ValidRequest[] = [
  valid(store.kvPut, rawWrite),
  valid(store.kvBatchPut, rawWrite),
  valid(store.kvPutIfAbsent, rawWrite),
  valid(store.kvBatchPutIfAbsent, rawWrite),
  valid(store.kvCompareAndSet, rawWrite),
  valid(store.kvBatchCompareAndSet, rawWrite),
  valid(store.kvBatchDelete, after(store.kvPut, rawWrite)),
  valid(store.kvDeleteRange, after(store.kvPut, rawWrite)),
  valid(store.txnPrewrite, transaction(Op.Put), () => ({ tryOnePc: true }), 'one phase'),
  valid(
    store.txnPrewrite,
    transaction(Op.Put),
    ({ endKey }) => ({ useAsyncCommit: true, secondaries: [endKey] }),
    'async',
  ),
  valid(store.txnPrewrite, locked, ({ primaryKey: key, startTs }) => ({
    mutations: [{ op: Op.Put, key, value }],
    pessimisticChecks: [1],
    forUpdateTsChecks: [{ expectedForUpdateTs: startTs }],
    lockExtraDatas: [{ extraData: value }],
  })),
  valid(store.txnPessimisticLock, transaction(Op.Lock)),
  valid(store.txnPessimisticRollback, locked),
  valid(store.txnCommit, prewritten),
  valid(store.txnBatchRollback, prewritten),
  valid(store.txnCheckTxnStatus, prewritten),
  valid(store.txnCheckSecondaryLocks, prewritten),
  valid(store.txnHeartBeat, prewritten),
  valid(store.txnResolveLock, prewritten),
  valid(store.txnResolveLock, prewritten, () => ({ commitTs: 0 }), 'rollback'),
  valid(store.txnResolveLock, prewritten, (given) => ({ keys: [], txnInfos: [given] }), 'all keys'),
  valid(store.txnResolveLock, locked, undefined, 'pessimistic'),
  valid(store.txnCommit, locked, undefined, 'pessimistic'),
  valid(store.txnGc, after(store.txnBatchRollback, prewritten)),
  valid(store.txnDeleteRange, transaction(Op.Put, 1)),
  valid(store.controlConfig, region, () => ({ controlConfigVariable: [{ name: 'read_mode', value: 'lease' }] })),
  valid(IndexService.method.vectorAdd, vectorWrite),
  valid(IndexService.method.vectorDelete, vectorWrite),
  valid(NodeService.method.changeLogLevel, region, () => ({ logDetail: {} })),
  valid(DebugService.method.snapshot, after(store.kvPut, rawWrite), ({ context }) => context),
  valid(DebugService.method.compact, region, () => ({ cfName: 'default' })),
  valid(DebugService.method.transferLeader, region, ({ followerId }) => ({ peer: { storeId: followerId } })),
  valid(SplitKeyService.method.findSplitKey, region, () => ({ afterKeys: 1 })),
  valid(ConsistencyService.method.checkConsistency, region, ({ key }) => ({ key: key('k') })),
  valid(ConsistencyService.method.finishCheck, region),

  valid(coordinator.createRegion, (cluster) => ({
    regionName: 'new',
    range: freeRange(cluster.newId()),
    indexParameter: {},
  })),
  valid(coordinator.createRegionId, () => ({ count: 1 })),
  valid(coordinator.dropRegion, regionToDrop),
  valid(coordinator.dropRegionPermanently, regionToDrop),
  valid(coordinator.splitRegion, region, ({ regionId, key }) => ({
    splitRequest: { splitFromRegionId: regionId, splitWatershedKey: key('m') },
  })),
  valid(coordinator.mergeRegion, neighbours),
  valid(coordinator.changePeerRegion, region, (given) => ({ changePeerRequest: withoutFollower(given) })),
  valid(coordinator.transferLeaderRegion, region, ({ followerId }) => ({ leaderStoreId: followerId })),
  valid(coordinator.updateRegionCmdStatus, openJob, () => ({
    status: RegionCmdStatus.STATUS_FAIL,
    error: { errcode: 1 },
  })),
  valid(coordinator.cleanJobList, openJob),
  valid(coordinator.cleanStoreOperation, openJob),
  valid(coordinator.createStore, () => ({})),
  valid(coordinator.updateStore, newStore),
  valid(coordinator.deleteStore, newStore),
  valid(coordinator.configCoordinator, () => ({ setForceReadOnly: true })),
  valid(coordinator.controlConfig, () => ({
    controlConfigVariable: [{ name: 'FLAGS_enable_balance_leader', value: 'false' }],
  })),
  valid(coordinator.raftControl, () => ({ opType: RaftControlOp.GetLeader })),
  valid(coordinator.updateGCSafePoint, prewritten, ({ startTs }) => ({ safePoint: startTs })),
  valid(coordinator.balanceLeader, () => ({})),
  valid(coordinator.balanceRegion, () => ({})),
  valid(SchedulingService.method.runScheduler, () => ({ scheduler: 'balance-leaders' })),

  valid(meta.tsoService, () => ({ opType: TsoOpType.OP_GEN_TSO, count: 1, currentTimestamp: {} })),
  valid(meta.createSchema, newSchema),
  valid(meta.dropSchema, after(meta.createSchema, newSchema), (given) => ({ schemaId: { entityId: given.schemaId } })),
  valid(meta.createTableId, newTable),
  valid(meta.createTableIds, newTable, () => ({ count: 1 })),
  valid(meta.generateTableIds, newTable, () => ({ count: { hasTable: true, indexCount: 1, indexPartCount: [1] } })),
  valid(meta.createTable, newTable),
  valid(meta.createTables, newTable, (table) => ({ tableDefinitionWithIds: [table] })),
  valid(meta.dropTables, after(meta.createTable, newTable)),
  valid(meta.createIndexId, newIndex),
  valid(meta.createIndex, newIndex),
  valid(meta.dropIndex, after(meta.createIndex, newIndex)),
  valid(meta.createAutoIncrement, newTable),
  valid(meta.updateAutoIncrement, counter, () => ({ startId: 6 })),
  valid(meta.generateAutoIncrement, counter, () => ({ count: 1, autoIncrementIncrement: 1, autoIncrementOffset: 1 })),
  valid(meta.deleteAutoIncrement, counter),

  // Nodes send these to each other, but every client can.
  command('CMD_CREATE', region, ({ region: entry, partitionId: id }) => {
    const regionDefinition = { ...definitionMessage(entry), id: id * 1_000, range: freeRange(id + 2) }
    return { regionId: id * 1_000, Request: { case: 'createRequest', value: { regionDefinition } }, sandbox: {} }
  }),
  command('CMD_DELETE', regionToDrop, () => ({ sandbox: {} })),
  // The coordinators cannot route to the regions of a split that they have not planned.
  command('CMD_SPLIT', regionToDrop, ({ partitionId, key }) => ({
    Request: { case: 'splitRequest', value: { splitToRegionId: partitionId * 1_000, splitWatershedKey: key('m') } },
  })),
  command('CMD_MERGE', frozenSource, ({ fields }) => fields),
  command('CMD_SNAPSHOT', region),
  command('CMD_CHANGE_PEER', region, (given) => ({
    Request: { case: 'changePeerRequest', value: withoutFollower(given) },
  })),
  command('CMD_TRANSFER_LEADER', region, ({ followerId }) => ({
    Request: { case: 'transferLeaderRequest', value: { peer: { storeId: followerId } } },
  })),
  valid(PushService.method.pushHeartbeat, heartbeat),
  valid(coordinator.storeHeartbeat, heartbeat),
]
