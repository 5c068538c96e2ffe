import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Timer } from '#base/env'
import { decideTransaction, keysToLoad } from '#database/engine/transactions/decide-transaction'
import { KeyStates } from '#database/engine/transactions/key-states'
import type {
  TransactionRequestOf,
  TransactionResponses,
  TransactionKind,
} from '#database/engine/transactions/transaction-request'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { keyRangeOf } from '#database/rpc/messages/region'
import { RegionType } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { IndexService } from '#proto/dingodb/index_pb'
import { EntityType, type MetaService, type PartitionRule, type TableDefinitionWithId } from '#proto/dingodb/meta_pb'
import type { Context, StoreService } from '#proto/dingodb/store_pb'
import { clusterStateOf } from './cluster-state'
import { createRegion } from './fake-changes'
import type { FakeDingoDB } from './fake-dingodb'
import { fakeVectorRegion } from './fake-indexes'
import type { FakeStore } from './fake-store'
import { listedIndexMessage } from './fake-tenants'
import { putCommitted } from './recorded-data'
import type { FakeRegion } from './regions'
import { entriesIn } from './replica-data'

const FIRST_TABLE_ID = 70_001
/** Of keys or vectors in one request. */
const MAX_ITEMS = 4_096
const COUNT_INTERVAL_MS = 300_000
const VECTOR_BOUND_BYTES = [9, 17]

const illegal = (message: string) => dingoError(Errno.EILLEGAL_PARAMTETERS, message)

/**
 * Lets the fake create and drop tables, and write rows. It makes the checks of DingoDB's meta_service.cc, store_service.cc and
 * index_service.cc. Our own engine decides about conflicts of transactions, and vectors are only counted.
 */
export class FakeWrites {
  /** The tables that clients have created. */
  readonly tables: TableDefinitionWithId[] = []
  readonly #cluster: FakeDingoDB
  readonly #countTimers = new Map<number, Timer>()
  #nextId = FIRST_TABLE_ID
  #lastTimestamp = 0n

  constructor(cluster: FakeDingoDB) {
    this.#cluster = cluster
  }

  /** The first timestamp that has not been allocated. */
  get nextTimestamp(): bigint {
    const now = this.#cluster.timestamp()
    return now > this.#lastTimestamp ? now : this.#lastTimestamp + 1n
  }

  /** Returns the answer to OP_GEN_TSO. */
  newTimestamp() {
    const { coordinators } = this.#cluster
    requireMajority(coordinators.filter(({ reachesPeers }) => !reachesPeers).length, coordinators.length)
    this.#lastTimestamp = this.nextTimestamp
    const physical = this.#lastTimestamp >> 18n
    return { startTimestamp: { physical, logical: this.#lastTimestamp - (physical << 18n) }, count: 1n }
  }

  metaHandlers(requireLeader: () => void): ServiceHandlers<typeof MetaService> {
    const { entities } = this.#cluster.listing
    return {
      generateTableIds: ({ count }) => {
        requireLeader()
        if (count === undefined) throw illegal('schema_id or count is not provided.')
        const [tableId = {}, ...partIds] = this.#newIds(1 + count.tablePartCount)
        return { ids: [{ tableId, partIds }] }
      },
      createTableIds: ({ count }) => {
        requireLeader()
        if (count <= 0n) throw illegal('count is illegal')
        return { tableIds: this.#newIds(Number(count)) }
      },
      createTables: ({ schemaId, tableDefinitionWithIds: [table] }) => {
        requireLeader()
        if (table?.tableDefinition === undefined) throw illegal('schema id or definition size.')
        if (table.tableId?.entityType !== EntityType.TABLE) throw illegal('entity type is illegal')
        const { name, tablePartition, replica } = table.tableDefinition
        if (this.tables.some(({ tableDefinition }) => tableDefinition?.name === name))
          throw dingoError(Errno.ETABLE_EXISTS, `table_name[${name}] is exist in get`)
        const owner = { schemaId: Number(schemaId?.entityId), tableId: Number(table.tableId.entityId) }
        this.#createRegions(`T_${owner.schemaId}_${name}`, tablePartition, replica, owner)
        this.tables.push(table)
        return { tableIds: [table.tableId] }
      },
      dropTables: ({ tableIds: [id] }) => {
        requireLeader()
        const at = this.tables.findIndex(({ tableId }) => tableId?.entityId === id?.entityId)
        if (at < 0 || id?.entityType !== EntityType.TABLE) throw illegal('cannot find in table_index_map_')
        this.tables.splice(at, 1)
        this.#dropRegions(({ tableId }) => tableId === Number(id.entityId))
        return {}
      },
      createIndex: ({ schemaId: schema, indexId, indexDefinition }) => {
        requireLeader()
        if (indexDefinition?.indexParameter?.vectorIndexParameter === undefined) throw illegal('index_type is NONE')
        const { name, indexPartition, replica } = indexDefinition
        if (entities.some((each) => each.name === name))
          throw dingoError(Errno.EINDEX_EXISTS, `index_name[${name}] is exist in get`)
        const bounds = (indexPartition?.partitions ?? []).flatMap(({ range }) => [range?.startKey, range?.endKey])
        if (bounds.some((key = noBytes) => !VECTOR_BOUND_BYTES.includes(key.length)))
          throw dingoError(Errno.EREGION_UNAVAILABLE, 'vector index region range start_key size is not 8 or 16 bytes')
        const schemaId = Number(schema?.entityId)
        const id = Number(indexId?.entityId)
        const index = { ...fakeVectorRegion([]).index, stored: 0, indexed: 0, deleted: 0 }
        const owner = { schemaId, indexId: id, type: RegionType.INDEX_REGION, index }
        const [regionId = 0] = this.#createRegions(`I_${schemaId}_${name}`, indexPartition, replica, owner)
        entities.push({ kind: 'vectors', name, schemaId, id, regionId })
        return {}
      },
      getIndexByName: ({ indexName }) => {
        requireLeader()
        const found = entities.find(({ kind, name }) => kind !== 'table' && name === indexName)
        if (found === undefined) throw dingoError(Errno.EINDEX_NOT_FOUND, 'index_name not found')
        return { indexDefinitionWithId: listedIndexMessage(found) }
      },
      dropIndex: ({ indexId: wanted }) => {
        requireLeader()
        const at = entities.findIndex(({ id }) => id === Number(wanted?.entityId))
        if (at < 0) throw dingoError(Errno.EINDEX_NOT_FOUND, 'index_id not found')
        if (entities[at]?.schemaId !== Number(wanted?.parentEntityId)) throw illegal('schema_id not match')
        entities.splice(at, 1)
        this.#dropRegions(({ indexId }) => indexId === Number(wanted?.entityId))
        return {}
      },
    }
  }

  storeHandlers(store: FakeStore): ServiceHandlers<typeof StoreService> {
    const { data } = this.#cluster
    const put = (key: Uint8Array, value: Uint8Array, ttl: bigint) => {
      if (ttl > 0n && value.length === 0) this.#cluster.fatalKeys.add(bytesToHex(key))
      return data.write(new RawWriteBatch().put(key, value))
    }
    return {
      kvPut: async ({ context, kv, ttl }) => {
        const { key = noBytes, value = noBytes } = kv ?? {}
        this.#check(store, context, [key])
        await put(key, value, ttl)
        return {}
      },
      kvPutIfAbsent: async ({ context, kv, ttl }) => {
        const { key = noBytes, value = noBytes } = kv ?? {}
        this.#check(store, context, [key])
        const isAbsent = (await data.get(key)) === undefined
        if (isAbsent) await put(key, value, ttl)
        return { keyState: isAbsent }
      },
      kvBatchPut: async ({ context, kvs, ttl }) => {
        this.#check(
          store,
          context,
          kvs.map(({ key }) => key),
        )
        for (const { key, value } of kvs) await put(key, value, ttl)
        return {}
      },
      kvBatchPutIfAbsent: async ({ context, kvs, ttl, isAtomic }) => {
        const keys = kvs.map(({ key }) => key)
        this.#check(store, context, keys)
        const absent = (await data.getMany(keys)).map((value) => value === undefined)
        const keyStates = absent.map((isAbsent) => isAbsent && !(isAtomic && absent.includes(false)))
        for (const [place, { key, value }] of kvs.entries()) {
          if (keyStates[place] === true) await put(key, value, ttl)
        }
        return { keyStates }
      },
      // A read-only cluster still deletes.
      kvBatchDelete: async ({ context, keys }) => {
        this.#noteWrite(store.regionFor(context, keys), keys)
        const values = await data.getMany(keys)
        const batch = new RawWriteBatch()
        // A deletion stays as a version, which counts include (Storage::KvDelete in engine/storage.cc). No raw read looks there.
        for (const key of keys) putCommitted(batch.delete(key), key, undefined, this.#cluster.timestamp())
        await data.write(batch)
        return { keyStates: values.map((value) => value !== undefined) }
      },
      txnPrewrite: (value) => {
        const { primaryLock, startTs, lockTtl, txnSize, mutations } = value
        requireSet({ mutations, primary_lock: primaryLock, start_ts: startTs, lock_ttl: lockTtl, txn_size: txnSize })
        this.#cluster.garbageCollection.check(store, store.regionFor(value.context, []), startTs, 'Prewrite')
        return this.#transact(store, value.context, { case: 'prewrite', value })
      },
      txnPessimisticLock: (value) => {
        const { primaryLock, startTs, lockTtl, forUpdateTs } = value
        requireSet({ primary_lock: primaryLock, start_ts: startTs, lock_ttl: lockTtl, for_update_ts: forUpdateTs })
        return this.#transact(store, value.context, { case: 'pessimisticLock', value })
      },
      txnCommit: (value) => {
        requireSet({ start_ts: value.startTs, commit_ts: value.commitTs, keys: value.keys })
        return this.#transact(store, value.context, { case: 'commit', value })
      },
      txnCheckTxnStatus: (value) => {
        const { primaryKey, lockTs, callerStartTs, currentTs } = value
        requireSet({ primary_key: primaryKey, lock_ts: lockTs, caller_start_ts: callerStartTs, current_ts: currentTs })
        return this.#transact(store, value.context, { case: 'checkTxnStatus', value })
      },
      txnResolveLock: (value) => this.#transact(store, value.context, { case: 'resolveLock', value }),
      txnBatchRollback: (value) => {
        requireSet({ keys: value.keys, start_ts: value.startTs })
        return this.#transact(store, value.context, { case: 'batchRollback', value })
      },
      txnPessimisticRollback: (value) => {
        requireSet({ keys: value.keys, start_ts: value.startTs, for_update_ts: value.forUpdateTs })
        return this.#transact(store, value.context, { case: 'pessimisticRollback', value })
      },
    }
  }

  indexHandlers(store: FakeStore): ServiceHandlers<typeof IndexService> {
    return {
      vectorAdd: ({ context, vectors }) => {
        const { index } = this.#check(store, context, [])
        if (vectors.length === 0) throw dingoError(Errno.EVECTOR_EMPTY, 'Vector quantity is empty')
        if (vectors.length > MAX_ITEMS) throw illegal('Param vectors size is exceed max batch count')
        if (vectors.some(({ id }) => id <= 0n)) throw illegal('Invalid vector id.')
        if (index !== undefined) {
          index.stored += vectors.length
          // DingoDB stores a vector without its dimension, but cannot index it later.
          index.indexed += vectors.filter(({ vector }) => (vector?.dimension ?? 0) > 0).length
        }
        return { keyStates: vectors.map(() => true) }
      },
      vectorDelete: ({ context, ids }) => {
        store.regionFor(context, [])
        if (ids.length === 0) throw dingoError(Errno.EVECTOR_EMPTY, 'Vector id quantity is empty')
        return { keyStates: ids.map(() => true) }
      },
    }
  }

  #newIds(count: number) {
    return Array.from({ length: count }, () => ({ entityId: BigInt(this.#nextId++) }))
  }

  /** @returns the ids of the regions */
  #createRegions(prefix: string, rule: PartitionRule | undefined, replicas: number, owner: Partial<FakeRegion>) {
    const partitions = rule?.partitions ?? []
    const firstId = Number(partitions[0]?.id?.entityId ?? 0n)
    if (firstId <= 0) throw dingoError(Errno.ETABLE_DEFINITION_ILLEGAL, 'no partition provided')
    return partitions.map(({ id, range }, at) => {
      const partitionId = Number(id?.entityId)
      if (partitionId !== firstId + at || range === undefined)
        throw dingoError(Errno.ETABLE_DEFINITION_ILLEGAL, 'part_id is not continuous')
      const name = `${prefix}_part_${partitionId}`
      createRegion(this.#cluster, { ...owner, id: partitionId, name, partitionId, range: keyRangeOf(range) }, replicas)
      return partitionId
    })
  }

  #dropRegions(isOwned: (region: FakeRegion) => boolean): void {
    const { regions } = this.#cluster
    for (const region of regions.values()) if (isOwned(region)) regions.delete(region.id)
  }

  #check(store: FakeStore, context: Context | undefined, keys: readonly Uint8Array[]): FakeRegion {
    if (keys.some(({ length }) => length === 0)) throw dingoError(Errno.EKEY_EMPTY, 'key is empty')
    if (keys.length > MAX_ITEMS) throw illegal(`keys size is too large, max=${MAX_ITEMS}`)
    const region = store.regionFor(context, keys)
    requireMajority(store.peersOutOfReach(region).length, region.storeIds.length)
    const { clusterIsReadOnly, clusterIsForceReadOnly } = clusterStateOf(this.#cluster)
    if (clusterIsReadOnly || clusterIsForceReadOnly)
      throw dingoError(Errno.ESYSTEM_CLUSTER_READ_ONLY, 'cluster is set to read-only')
    region.isNeverWritten = false
    this.#noteWrite(region, keys)
    return region
  }

  /**
   * A leader counts the rows of a raw region every five minutes if its log has grown, with an ordinary scan
   * (StoreRegionMetrics::CollectMetrics in metrics/store_metrics_manager.cc).
   */
  #noteWrite({ id }: FakeRegion, keys: readonly Uint8Array[]): void {
    const cluster = this.#cluster
    const region = cluster.region(id)
    region.writeCount = (region.writeCount ?? 0) + 1
    if (isTransactionalKey(region.range.start)) return
    for (const key of keys) (region.writtenAt ??= new Map()).set(bytesToHex(key), cluster.timestamp())
    if (this.#countTimers.has(id)) return
    const count = async () => {
      this.#countTimers.delete(id)
      const counted = cluster.regions.get(id)
      if (counted === undefined || counted.leaderStoreId === 0) return
      const data = cluster.store(counted.leaderStoreId).dataOf({ regionId: BigInt(id) })
      counted.reportedRows = (await entriesIn(data, counted)).length
    }
    this.#countTimers.set(
      id,
      cluster.clock.setTimer(COUNT_INTERVAL_MS, () => void count()),
    )
  }

  close(): void {
    for (const timer of this.#countTimers.values()) timer.cancel()
  }

  async #transact<Kind extends TransactionKind>(
    store: FakeStore,
    context: Context | undefined,
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponses[Kind]> {
    const { data } = this.#cluster
    const wanted = keysToLoad(request)
    const keys = wanted.map(({ key }) => key)
    this.#check(store, context, keys)
    const batch = new RawWriteBatch()
    // Without a timestamp of the leader, clients commit in a second request.
    const answer = decideTransaction(request, await KeyStates.open(data, wanted, batch), 0n)
    await data.write(batch)
    return answer as TransactionResponses[Kind]
  }
}

/** A leader that has not stepped down yet accepts a request, but cannot commit it. */
function requireMajority(outOfReach: number, members: number): void {
  if (outOfReach >= members / 2) throw dingoError(Errno.ERAFT_COMMITLOG, 'The entry was not committed.')
}

function requireSet(fields: Readonly<Record<string, bigint | { readonly length: number }>>): void {
  for (const [name, value] of Object.entries(fields)) {
    if (value === 0n) throw illegal(`${name} is 0`)
    if (typeof value !== 'bigint' && value.length === 0) throw illegal(`${name} is empty`)
  }
}
