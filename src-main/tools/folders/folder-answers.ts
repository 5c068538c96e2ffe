// The answers that folders give in place of running nodes. They have the form of the real ones, so the client, the
// screens and the commands need no second way to read a cluster. In the maps, the leader of a region is the store from
// whose folder its rows come.

import {
  create,
  type DescMessage,
  type DescMethod,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { keyAfter, noBytes, type KeyValue } from '#base/bytes/bytes'
import { getOrInsert, groupBy, pushAll } from '#base/collections'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { addressOf } from '#database/client/regions/region-route'
import { MAX_PAGE_ENTRIES, MAX_SHOWN_BYTES } from '#database/cluster/node/inspection/raft-inspection'
import { BUILT_IN_SCHEMAS } from '#database/coordinator/model/schemas'
import { decodeValue, decodeVersionKey, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeLock, decodeWrite, transactionFamilies } from '#database/engine/transactions/transaction-records'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import { partitionIdOf } from '#database/model/keys/store-key'
import { vectorIdOf, vectorKey } from '#database/model/keys/vector-key'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { VERSION_TAG } from '#database/rpc/messages/node-identity'
import { addressOfPeer } from '#database/rpc/messages/peer-name'
import { epochMessage, keyRangeOf, wireRangeOf } from '#database/rpc/messages/region'
import { createVectorConverter } from '#database/store/vectors/vector-responses'
import { text } from '#locales/tools/text'
import { ClusterRole, RaftNodeState, RegionState, StoreSchema, StoreState, type Store } from '#proto/dingodb/common_pb'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { DebugService, DebugType, DumpRegionResponse_ValueFlag as Flag } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { EntityType, MetaService } from '#proto/dingodb/meta_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { StoreService } from '#proto/dingodb/store_pb'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { FIRST_SPARE_ID } from '../inspection/folder-source'
import {
  appliedIndexOf,
  byNewest,
  hasKeys,
  type FolderReplica,
  type KeyPart,
  type StoreFolder,
} from './choose-replicas'
import type { FolderCluster } from './folder-cluster'
import { readRows, storedPairs } from './stored-rows'

/** The functions that answer calls, by method. Each gets the request and the address that was called. */
export type Answers = Map<DescMethod, (request: never, address: string) => object | Promise<object>>

/** Returns a function that adds the answer to one method, with the types of its messages. */
const adderOf =
  (answers: Answers) =>
  <Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    answer: (
      request: MessageShape<Input>,
      address: string,
    ) => MessageInitShape<Output> | Promise<MessageInitShape<Output>>,
  ) =>
    answers.set(method, answer)

type Add = ReturnType<typeof adderOf>

/** The address for keys that are in no folder. */
const ANY_LOCATION = { host: 'folders', port: 1 }
const MAX_LOG_PAGE_BYTES = 4 * 1024 * 1024

/** Returns the answers of some folders. */
export function folderAnswers(cluster: FolderCluster, clock: Pick<Clock, 'wallTimeMs'>): Answers {
  const answers: Answers = new Map()
  const add = adderOf(answers)
  const stores = storeMapOf(cluster)
  const versionInfo = { gitTagName: cluster.nodeFolders[0]?.own === undefined ? '' : VERSION_TAG }
  add(CoordinatorService.method.hello, () => ({ versionInfo }))
  add(StoreService.method.hello, () => ({ versionInfo }))
  /** The part of each route, by the id of the route. */
  const routedParts = new Map<number, KeyPart>()
  addMaps(add, cluster, stores, routedParts)
  addTables(add, cluster)
  addStores(add, cluster, stores)
  addRows(add, cluster, clock, routedParts)
  return answers
}

/** Lists the stores that any record names. Those without a folder are OFFLINE, and none has a heartbeat. */
function storeMapOf({ stores, replicas, metadata }: FolderCluster): readonly Store[] {
  const found = new Map<bigint, Store>()
  const known = [
    ...stores.map(({ id }) => ({ id: BigInt(id), serverLocation: { host: 'unknown', port: id % 65_535 || 1 } })),
    ...replicas.flatMap(({ record }) =>
      (record.definition?.peers ?? []).map(({ storeId: id, serverLocation, raftLocation }) => ({
        id,
        serverLocation,
        raftLocation,
      })),
    ),
    ...(metadata?.stores ?? []),
  ]
  for (const fields of known) {
    const state = stores.some(({ id }) => BigInt(id) === fields.id) ? StoreState.STORE_NORMAL : StoreState.STORE_OFFLINE
    found.set(fields.id, { ...create(StoreSchema, fields), state, lastSeenTimestamp: 0n })
  }
  return [...found.values()]
}

function addMaps(add: Add, cluster: FolderCluster, stores: readonly Store[], routedParts: Map<number, KeyPart>): void {
  const { method } = CoordinatorService
  const { metadata } = cluster
  const sourceOf = (range: KeyRange) => cluster.partsIn(range).find(({ replica }) => replica !== undefined)?.replica
  const usedIds = new Set(cluster.parts.map(({ region }) => region?.id))
  const newestRecords = [...groupBy(cluster.replicas.filter(hasKeys).sort(byNewest), ({ region }) => region.id)]
    .flatMap(([id, [newest]]) => (usedIds.has(id) && newest ? newest.record : []))
    .map(({ id, definition, regionType }) => ({
      id,
      definition,
      regionType,
      state: RegionState.REGION_NORMAL,
      createTimestamp: 0n,
    }))
  const regions = [...new Map([...newestRecords, ...(metadata?.regions ?? [])].map((each) => [each.id, each])).values()]
    .filter(({ definition }) => metadata?.droppedTableIds.has(definition?.tableId ?? 0n) !== true)
    .map(({ id, definition, regionType, state, createTimestamp }) => {
      const leaderStoreId = BigInt(sourceOf(keyRangeOf(definition?.range))?.store.id ?? 0)
      return { id, definition, regionType, state, createTimestamp, leaderStoreId }
    })
  const routeIds = new Map<KeyPart, number>()
  const routeOf = (part: KeyPart) => {
    const { id = 0, epoch = { confVersion: 1, version: 1 } } = part.region ?? {}
    const spareId = id === 0 || routedParts.has(id) ? FIRST_SPARE_ID + routedParts.size : id
    const regionId = getOrInsert(routeIds, part, () => spareId)
    routedParts.set(regionId, part)
    const leader = stores.find((store) => Number(store.id) === part.replica?.store.id)?.serverLocation ?? ANY_LOCATION
    const voters = part.replica?.record.definition?.peers.flatMap(({ serverLocation }) => serverLocation ?? []) ?? []
    const route = { range: wireRangeOf(part.range), regionEpoch: epochMessage(epoch), leader, voters }
    return { regionId: BigInt(regionId), ...route, status: { state: RegionState.REGION_NORMAL } }
  }
  // The first piece of a region gets its id.
  cluster.parts.forEach(routeOf)
  const distributionOf = (ownerId: bigint | undefined) => ({
    rangeDistribution: regions.flatMap(({ id, definition, state, regionType, leaderStoreId }) => {
      if (definition === undefined || (definition.indexId || definition.tableId) !== ownerId) return []
      const leader = stores.find((store) => store.id === leaderStoreId)?.serverLocation
      const voters = definition.peers.flatMap(({ serverLocation }) => serverLocation ?? [])
      const ids = { entityId: id, parentEntityId: definition.partId }
      return {
        id: ids,
        range: definition.range,
        regionEpoch: definition.epoch,
        leader,
        voters,
        status: { state, regionType },
      }
    }),
  })
  const reportOf = (store: StoreFolder) => {
    const reports = store.records.regions.map(({ id, state: storeRegionState, definition: regionDefinition }) => {
      const { rowCount = 0n, regionSize = 0n } = store.records.metrics.get(id) ?? {}
      return [String(id), { id, rowCount, regionSize, storeRegionState, regionDefinition }] as const
    })
    return { id: BigInt(store.id), regionMetricsMap: Object.fromEntries(reports) }
  }

  add(method.getCoordinatorMap, () => ({}))
  add(method.getStoreMap, () => ({ storemap: { stores: [...stores] } }))
  add(method.getStoreMetrics, ({ storeId }) => ({
    storeMetrics: cluster.stores.filter(({ id }) => storeId === 0n || id === Number(storeId)).map(reportOf),
  }))
  add(method.getRegionMap, () => ({ regionmap: { regions } }))
  add(method.getRegionCount, () => ({ regionCount: BigInt(regions.length) }))
  add(method.queryRegion, ({ regionId }) => {
    const region = regions.find(({ id }) => id === regionId)
    if (region !== undefined) return { region }
    throw dingoError(Errno.EREGION_NOT_FOUND, text('regionErrors.noRegion', { region: String(regionId) }))
  })
  add(method.scanRegions, ({ key, rangeEnd, limit }) => ({
    regions: cluster
      .partsIn({ start: key, end: rangeEnd.length === 0 ? keyAfter(key) : rangeEnd })
      .slice(0, Number(limit) || undefined)
      .map(routeOf),
  }))
  add(MetaService.method.getTableRange, ({ tableId }) => ({ tableRange: distributionOf(tableId?.entityId) }))
  add(MetaService.method.getIndexRange, ({ indexId }) => ({ indexRange: distributionOf(indexId?.entityId) }))
  if (metadata === undefined) return
  add(method.getJobList, ({ jobId, includeArchive, archiveStartId, archiveLimit }) => {
    const archived = metadata.archivedJobs.filter(({ id }) => includeArchive && id >= archiveStartId)
    if (jobId > 0n) return { jobList: [...metadata.jobs, ...archived].filter(({ id }) => id === jobId) }
    archived.sort((left, right) => Number(left.id - right.id))
    return { jobList: [...metadata.jobs, ...archived.slice(0, archiveLimit)] }
  })
}

/** Without a coordinator's folder there are no tables, and the reader names them after their regions. */
function addTables(add: Add, { metadata }: FolderCluster): void {
  const { method } = MetaService
  const { schemas = [], tables = [], indexes = [], tenants = [] } = metadata ?? {}
  const builtIn = BUILT_IN_SCHEMAS.map(({ id, name }) => ({ id: BigInt(id), name, tenantId: 0n }))
  const allSchemas = new Map([...builtIn, ...schemas].map((schema) => [schema.id, schema]))
  const indexesIn = (id: bigint | undefined) => indexes.filter(({ indexId }) => indexId?.parentEntityId === id)
  add(method.getTenants, () => ({ tenants: tenants.map(({ id, name }) => ({ id, name })) }))
  add(method.getSchemas, () => ({
    schemas: Array.from(allSchemas.values(), ({ id, name, tenantId }) => {
      const indexIds = indexesIn(id).flatMap(({ indexId }) => indexId ?? [])
      return { id: { entityType: EntityType.SCHEMA, entityId: id }, name, tenantId, indexIds }
    }),
  }))
  add(method.getTablesBySchema, ({ schemaId }) => ({
    tableDefinitionWithIds: tables
      .filter((table) => table.schemaId === schemaId?.entityId)
      .map(({ id, schemaId: parentEntityId, definition, tenantId }) => {
        const tableId = { entityType: EntityType.TABLE, parentEntityId, entityId: id }
        return { tableId, tableDefinition: definition, tenantId }
      }),
  }))
  add(method.getIndexes, ({ schemaId }) => ({ indexDefinitionWithIds: indexesIn(schemaId?.entityId) }))
}

function addStores(add: Add, cluster: FolderCluster, stores: readonly Store[]): void {
  const storeAt = (address: string) => {
    const there = stores.filter(({ serverLocation }) => addressOf(serverLocation) === address)
    const listed = there.find(({ state }) => state === StoreState.STORE_NORMAL)
    const store = cluster.stores.find(({ id }) => BigInt(id) === listed?.id)
    if (listed !== undefined && store !== undefined) return { ...store, listed }
    throw new SandboxError('NOT_SAVED', text('folders.noFolderOfStore'), { advice: text('folders.absent.advice') })
  }
  const replicasByStore = groupBy(cluster.replicas, ({ store }) => store.id)
  const replicasAt = (address: string, ids: readonly bigint[]) => {
    const wanted = new Set(ids)
    return (replicasByStore.get(storeAt(address).id) ?? []).filter(
      ({ record }) => ids.length === 0 || wanted.has(record.id),
    )
  }
  const replicaAt = (address: string, regionId: number | bigint): FolderReplica => {
    const [replica] = replicasAt(address, [BigInt(regionId)])
    if (replica !== undefined) return replica
    throw dingoError(Errno.EREGION_NOT_FOUND, text('dataErrors.noReplica', { region: String(regionId) }))
  }
  const stateOf = async (replica: FolderReplica) => {
    const { store, region } = replica
    const log = await store.folder.logs.logOf(region)
    if (log === undefined) return undefined
    const { term, vote, firstIndex, lastIndex } = log
    const appliedIndex = appliedIndexOf(replica)
    const voter = stores.find(({ raftLocation }) => addressOf(raftLocation) === addressOfPeer(String(vote)))
    const votedFor = typeof vote === 'number' ? vote : Number(voter?.id ?? 0n)
    const committedIndex = Math.max(log.committedIndex, appliedIndex)
    const indexes = { firstIndex, lastIndex, savedIndex: lastIndex, committedIndex, appliedIndex }
    return { log, state: { raftState: 'STATE_SHUTDOWN', term, votedFor, ...indexes } }
  }
  const logAt = async (address: string, regionId: number) => {
    const found = await stateOf(replicaAt(address, regionId))
    if (found !== undefined) return found
    throw new SandboxError('NOT_SAVED', text('folders.noLog', { region: String(regionId) }), {
      advice: text('folders.runDoctor'),
    })
  }

  add(NodeService.method.getNodeInfo, (_request, address) => {
    if (address === addressOf(ANY_LOCATION)) return { nodeInfo: { role: ClusterRole.STORE } }
    const { id, serverLocation, raftLocation } = storeAt(address).listed
    return { nodeInfo: { id, role: ClusterRole.STORE, serverLocation, raftLocation } }
  })
  add(NodeService.method.getRegionInfo, ({ regionIds }, address) => {
    const replicas =
      regionIds.length === 1 ? regionIds.map((id) => replicaAt(address, id)) : replicasAt(address, regionIds)
    return { regions: replicas.map(({ record }) => ({ ...record, leaderId: 0n })) }
  })
  add(NodeService.method.getRaftStatus, async ({ regionIds }, address) => {
    const entries = []
    for (const replica of replicasAt(address, regionIds)) {
      const { state } = (await stateOf(replica)) ?? {}
      if (state === undefined) continue
      const raftStatus = {
        raftState: RaftNodeState.STATE_SHUTDOWN,
        term: BigInt(state.term),
        firstIndex: BigInt(state.firstIndex),
        lastIndex: BigInt(state.lastIndex),
        diskIndex: BigInt(state.lastIndex),
        committedIndex: BigInt(state.committedIndex),
        knownAppliedIndex: BigInt(state.appliedIndex),
      }
      entries.push({ regionId: replica.record.id, raftStatus })
    }
    return { entries }
  })
  add(DebugService.method.debug, ({ type, regionIds }, address) => {
    const { records } = storeAt(address)
    const regions = replicasAt(address, regionIds).map(({ record }) => ({ ...record, leaderId: 0n }))
    const isWanted = ({ regionId }: { readonly regionId: bigint }) =>
      regionIds.length === 0 || regionIds.includes(regionId)
    if (type === DebugType.STORE_REGION_META_DETAILS) return { regionMetaDetails: { regions } }
    if (type === DebugType.STORE_REGION_META_STAT)
      return { regionMetaStat: { followerRegoinIds: regions.map(({ id }) => id) } }
    if (type === DebugType.STORE_RAFT_META)
      return { raftMeta: { raftMetas: [...records.applied.values()].filter(isWanted) } }
    if (type === DebugType.STORE_REGION_CHANGE_RECORD)
      return { regionChangeRecord: { records: records.changes.filter(isWanted) } }
    if (type === DebugType.STORE_REGION_CONTROL_COMMAND)
      return { regionControlCommand: { regionCmds: records.commands.filter(isWanted) } }
    throw notInFoldersError(DebugType[type])
  })

  const { method } = InspectionService
  add(method.getRegionRecord, ({ regionId }, address) => {
    const key = `META_REGION_${regionId}`
    return { key, record: replicaAt(address, regionId).store.records.regionBytes.get(key) ?? noBytes }
  })
  add(method.getRaftState, async ({ regionId }, address) => (await logAt(address, regionId)).state)
  add(method.readRaftLog, async ({ regionId, fromIndex, limit }, address) => {
    const { log, state } = await logAt(address, regionId)
    const entries = []
    let bytes = 0
    for await (const { data, ...entry } of log.entries(Math.max(fromIndex, log.firstIndex))) {
      entries.push({ ...entry, data: data.subarray(0, MAX_SHOWN_BYTES) })
      bytes += Math.min(data.length, MAX_SHOWN_BYTES)
      if (entries.length >= Math.min(limit, MAX_PAGE_ENTRIES) || bytes >= MAX_LOG_PAGE_BYTES) break
    }
    return { entries, state }
  })
  add(method.readRaftLogEntry, async ({ regionId, index }, address) => {
    const { log } = await logAt(address, regionId)
    const { firstIndex, lastIndex } = log
    if (index >= firstIndex)
      for await (const { record, ...entry } of log.entries(index))
        return { entry, record: record.subarray(0, MAX_SHOWN_BYTES) }
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('nodeErrors.noEntry', { index, firstIndex, lastIndex }))
  })
}

function addRows(
  add: Add,
  cluster: FolderCluster,
  clock: Pick<Clock, 'wallTimeMs'>,
  routedParts: ReadonlyMap<number, KeyPart>,
): void {
  const { method } = StoreService
  const hasCommitted = cluster.hasCommitted.bind(cluster)
  const readPage = async (range: KeyRange, limit: number, keysOnly = false) => {
    const source = cluster.sourceOf(range)
    if (source === undefined) return { rows: [], hasMore: false }
    const options = { limit, keysOnly, nowMs: clock.wallTimeMs(), hasCommitted, onDamage: source.onDamage }
    return readRows(source.folder, source.range, options)
  }
  const readKeys = async (keys: readonly Uint8Array[]) => {
    const rows: ExpiringPair[] = []
    for (const key of keys) pushAll(rows, (await readPage({ start: key, end: keyAfter(key) }, 1)).rows)
    return rows
  }
  async function* stored(family: string, start: Uint8Array, end: Uint8Array): AsyncGenerator<KeyValue> {
    const source = cluster.sourceOf({ start, end })
    if (source !== undefined) yield* storedPairs(source.folder, family, source.range, source.onDamage)
  }
  const collect = async <Item>(pairs: AsyncIterable<KeyValue>, limit: number, convert: (pair: KeyValue) => Item) => {
    const items: Item[] = []
    for await (const pair of pairs) if (items.push(convert(pair)) >= limit) break
    return items
  }

  const scans = new Map<bigint, { readonly range: KeyRange; readonly keysOnly: boolean }>()
  const continueScan = async ({ scanId, maxFetchCnt }: { readonly scanId: bigint; readonly maxFetchCnt: bigint }) => {
    const scan = scans.get(scanId)
    scans.delete(scanId)
    const { rows = [], hasMore = false } =
      (scan && (await readPage(scan.range, Number(maxFetchCnt), scan.keysOnly))) ?? {}
    if (scan && hasMore)
      scans.set(scanId, { ...scan, range: { ...scan.range, start: keyAfter(rows.at(-1)?.key ?? noBytes) } })
    const expires = rows.some(({ expiresAtMs }) => expiresAtMs !== undefined)
    return { kvs: rows, hasMore, sandbox: expires ? rows.map(({ expiresAtMs = 0 }) => BigInt(expiresAtMs)) : [] }
  }
  add(method.kvScanBeginV2, async (request) => {
    scans.set(request.scanId, { range: keyRangeOf(request.range?.range), keysOnly: request.keyOnly })
    const { kvs, sandbox } = await continueScan(request)
    return { scanId: request.scanId, kvs, sandbox }
  })
  add(method.kvScanContinueV2, continueScan)
  add(method.kvScanReleaseV2, ({ scanId }) => (scans.delete(scanId), {}))
  add(method.kvGet, async ({ key }) => ({ value: (await readKeys([key]))[0]?.value ?? noBytes }))
  add(method.kvBatchGet, async ({ keys }) => ({ kvs: await readKeys(keys) }))
  add(method.txnBatchGet, async ({ keys }) => {
    const kvs = []
    for (const key of keys) kvs.push((await readKeys([key]))[0] ?? { key })
    return { kvs }
  })
  add(method.txnScan, async ({ range, limit, keyOnly }) => {
    const { rows, hasMore } = await readPage(keyRangeOf(range?.range), limit, keyOnly)
    return { kvs: rows, hasMore, endKey: rows.at(-1)?.key ?? noBytes }
  })
  add(method.txnScanLock, async ({ startKey, endKey, limit }) => {
    const locks = await collect(stored(transactionFamilies.lock, startKey, endKey), limit, ({ value }) =>
      decodeLock(value),
    )
    return { locks, hasMore: locks.length === limit, endKey: locks.at(-1)?.key ?? noBytes }
  })
  add(method.txnDump, async ({ startKey, endKey }) => {
    const readFamily = (family: string) =>
      collect(stored(family, startKey, endKey), Infinity, ({ key, value }) => {
        return { key: decodeVersionKey(key), ts: versionTimestamp(key), value }
      })
    const values = await readFamily(transactionFamilies.data)
    const locks = await readFamily(transactionFamilies.lock)
    const writes = await readFamily(transactionFamilies.write)
    return {
      dataKeys: values.map(({ key, ts }) => ({ key, startTs: ts })),
      dataValues: values.map(({ value }) => ({ value })),
      lockKeys: locks.map(({ key }) => ({ key })),
      lockValues: locks.map(({ value }) => ({ lockInfo: decodeLock(value) })),
      writeKeys: writes.map(({ key, ts }) => ({ key, commitTs: ts })),
      writeValues: writes.map(({ value }) => ({ writeInfo: decodeWrite(value) })),
    }
  })
  const flags = { put: Flag.PUT, 'put-with-ttl': Flag.PUT_WITH_TTL, delete: Flag.DELETE }
  add(DebugService.method.dumpRegion, async ({ range, limit }) => {
    const { start, end } = keyRangeOf(range)
    const kvs = await collect(stored('default', start, end), Number(limit), ({ key, value: storedValue }) => {
      const { kind, value, expiresAtMs = 0 } = decodeValue(storedValue)
      return {
        key: decodeVersionKey(key),
        ts: versionTimestamp(key),
        flag: flags[kind],
        ttl: BigInt(expiresAtMs),
        value,
      }
    })
    return { data: { kvs } }
  })

  // A vector of this program is an ordinary row. Its requests name the region, and not its key.
  const vectorsIn = (regionId = 0n) => {
    const { region, range } = routedParts.get(Number(regionId)) ?? {}
    const shape = region?.vectorIndex ?? { type: 'flat' as const, dimension: 0 }
    const keyOf = (vectorId: bigint) =>
      vectorKey(range?.start[0] ?? 0, partitionIdOf(range?.start ?? noBytes) ?? 0, vectorId)
    const convert = (request: Parameters<typeof createVectorConverter>[1], rows: readonly KeyValue[]) =>
      rows
        .map(({ key, value }) => ({ id: vectorIdOf(key), value }))
        .map(createVectorConverter(shape, { ...request, sandbox: true }, {}))
    const rangeOf = (firstId: bigint, endId: bigint) =>
      range && intersectRanges(range, { start: keyOf(firstId), end: keyOf(endId) })
    return { keyOf, convert, rangeOf }
  }
  /** Reads up to `limit` rows of a range, even if they need several pages. */
  const readUpTo = async (
    range: KeyRange | undefined,
    limit: number,
    onRows: (rows: readonly KeyValue[]) => void,
    keysOnly = false,
  ) => {
    for (let rest = range, left = limit; rest !== undefined && left > 0;) {
      const { rows, hasMore } = await readPage(rest, left, keysOnly)
      onRows(rows)
      left -= rows.length
      rest = hasMore ? { ...rest, start: keyAfter(rows.at(-1)?.key ?? noBytes) } : undefined
    }
  }
  add(IndexService.method.vectorBatchQuery, async (request) => {
    const { keyOf, convert } = vectorsIn(request.context?.regionId)
    return { vectors: convert(request, await readKeys(request.vectorIds.map(keyOf))) }
  })
  add(IndexService.method.vectorScanQuery, async (request) => {
    const { rangeOf, convert } = vectorsIn(request.context?.regionId)
    const pages: Array<readonly KeyValue[]> = []
    await readUpTo(rangeOf(request.vectorIdStart, request.vectorIdEnd + 1n), Number(request.maxScanCount), (rows) =>
      pages.push(rows),
    )
    return { vectors: convert(request, pages.flat()) }
  })
  add(IndexService.method.vectorCount, async ({ context, vectorIdStart, vectorIdEnd }) => {
    let count = 0
    await readUpTo(
      vectorsIn(context?.regionId).rangeOf(vectorIdStart, vectorIdEnd),
      Infinity,
      (rows) => (count += rows.length),
      true,
    )
    return { count: BigInt(count) }
  })
}

/** Creates the NOT_SAVED error for a call that only a running node can answer. */
export const notInFoldersError = (method: string): SandboxError =>
  new SandboxError('NOT_SAVED', text('folders.needsNode', { method }), {
    advice: text(method === 'GetJobList' ? 'folders.addCoordinator' : 'folders.needsCluster'),
  })
