import { compareBytes } from '#base/bytes/bytes'
import type { KeyRange } from '#database/model/key-range'
import type { Region, RegionEntry } from '#database/model/region'
import { ENGINE_PROPERTY, MAX_PARTITIONS, STORE_PROPERTY } from '#database/model/rows/table-description'
import type { Schema, Table } from '#database/model/table'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { enumName } from '#database/rpc/messages/enums'
import { toNumber } from '#database/rpc/messages/int64'
import { keyRangeOf } from '#database/rpc/messages/region'
import type { TableEntry } from '#database/rpc/messages/table'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Engine, IndexType, StorageEngine } from '#proto/dingodb/common_pb'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { TableDefinition } from '#proto/dingodb/meta_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { autoIncrements, deletedTables, indexes, regions, tables, type MetaView } from '../meta/meta-table'
import { documentsNotSupported } from './index-parameters'
import { requireFreeRange } from './key-ranges'
import { dropRegions } from './plan-drop'
import { nextRegionId, planRegion, requireRoomForRegions, requireWritable } from './regions'
import { replicaCount, requireKnown } from './request-checks'
import { LeaderOrder, requireAddedEngine, selectStores } from './stores'

/**
 * Returns the table with this id.
 * @throws SandboxError DINGODB_ERROR ETABLE_NOT_FOUND
 */
export function requireTable(view: MetaView, tableId: number): TableEntry {
  const table = view.get(tables, tableId)
  if (table !== undefined) return table
  throw dingoError(Errno.ETABLE_NOT_FOUND, text('tableErrors.noTable', { table: tableId }))
}

/** Returns the tables of a schema, in id order. */
export function tablesOf(view: MetaView, schema: Schema): readonly TableEntry[] {
  return view.list(tables).filter(({ schemaId }) => schemaId === schema.id)
}

/** Returns the regions of a table, sorted by partition and then by key. */
export function regionsOfTable(view: MetaView, tableId: number): readonly RegionEntry[] {
  return view
    .list(regions)
    .filter((region) => region.tableId === tableId)
    .sort((left, right) => left.partitionId - right.partitionId || compareBytes(left.range.start, right.range.start))
}

/** Allocates the next unused table id. Partitions take their ids from the same counter. */
export function nextTableId(draft: MetaDraft): number {
  let tableId = draft.nextId(IdEpochType.ID_NEXT_TABLE)
  while (isUsedTableId(draft, tableId)) tableId = draft.nextId(IdEpochType.ID_NEXT_TABLE)
  return tableId
}

/** Whether a table, a deleted table or a vector table has this id. They share ids, because auto-increments are keyed by them. */
export const isUsedTableId = (view: MetaView, id: number): boolean =>
  (view.get(tables, id) ?? view.get(deletedTables, id) ?? view.get(indexes, id)) !== undefined

/**
 * Plans a table: its row, one region per partition, all on the same stores, and a job for each region.
 *
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, ETABLE_DEFINITION_ILLEGAL, ETABLE_EXISTS,
 * ESYSTEM_CLUSTER_READ_ONLY, EREGION_COUNT_EXCEED_LIMIT, EREGION_UNAVAILABLE
 */
export function createTable(
  draft: MetaDraft,
  context: ControlContext,
  schema: Schema,
  { id, tenantId, ...request }: Pick<Table, 'id' | 'tenantId'> & { readonly definition: TableDefinition | undefined },
): TableEntry {
  const definition = requireDefinition(request.definition)
  const { name, storeEngine, replica } = definition
  requireNewTable(draft, schema, id, name) // @stage coordinator.validateTable
  const partitions = requirePartitions(draft, definition)
  requireWritable(draft)
  requireRoomForRegions(draft, context, partitions.length)
  const addedEngine = definition.properties[ENGINE_PROPERTY]
  const ranges = partitions.map(({ range }) => range)
  if (addedEngine !== undefined) requireAddedEngine(draft, addedEngine, storeEngine, ranges)

  const table = {
    id,
    name,
    schemaId: schema.id,
    tenantId,
    createdAtMs: context.wallTimeMs(),
    deletedAtMs: 0,
    definition,
  }
  draft.put(tables, id, table)
  const count = replicaCount(storeEngine, replica)
  const pinnedStoreId = definition.properties[STORE_PROPERTY]
  const storeIds = pinnedStoreId === undefined ? [] : [Number(pinnedStoreId)]
  const peers = selectStores(draft, context, { count, storeType: 'NODE_TYPE_STORE', storeIds, addedEngine }) // @stage coordinator.planRegions
  const leaderOrder = new LeaderOrder(draft, peers)
  for (const { partitionId, range } of partitions) {
    const regionId = nextRegionId(draft)
    planRegion(draft, context, {
      type: 'STORE_REGION',
      id: regionId,
      name: `T_${schema.name}_${name}_part_${partitionId}[${regionId}]`,
      range,
      peers: leaderOrder.next(),
      rawEngine: rawEngineOf(definition.engine),
      storeEngine: enumName(StorageEngine, storeEngine),
      addedEngine,
      schemaId: schema.id,
      tableId: id,
      partitionId,
      indexId: 0,
      indexParameter: undefined,
      tenantId,
    })
  }
  if (definition.columns.some(({ isAutoIncrement }) => isAutoIncrement)) {
    draft.put(autoIncrements, id, { id, value: definition.autoIncrement })
  }
  return table
}

/**
 * Drops a table and its regions at once. DingoDB drops the regions up to a minute later.
 *
 * @throws SandboxError DINGODB_ERROR ETABLE_NOT_FOUND
 */
export function dropTable(draft: MetaDraft, context: ControlContext, id: number): TableEntry {
  const table = requireTable(draft, id) // @stage coordinator.validateDrop
  draft.delete(tables, table.id)
  draft.delete(autoIncrements, table.id)
  draft.put(deletedTables, table.id, { ...table, deletedAtMs: context.wallTimeMs() })
  dropRegions(draft, context, regionsOfTable(draft, table.id))
  return table
}

function requireNewTable(view: MetaView, schema: Schema, tableId: number, name: string): void {
  if (isUsedTableId(view, tableId)) {
    const message = text('tableErrors.tableIdInUse', { table: tableId })
    throw dingoError(Errno.ETABLE_EXISTS, message, { advice: text('advice.newTableId') })
  }
  if (!tablesOf(view, schema).some((table) => table.name === name)) return
  throw dingoError(Errno.ETABLE_EXISTS, text('tableErrors.tableExists', { schema: schema.name, table: name }))
}

function requireDefinition(definition: TableDefinition | undefined): TableDefinition {
  if (definition === undefined) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noDefinition'))
  requireKnown(StorageEngine, definition.storeEngine, text('coordinatorRequests.nouns.engine'))
  if (definition.indexParameter?.indexType === IndexType.DOCUMENT) throw documentsNotSupported()
  if (definition.indexParameter?.indexType === IndexType.VECTOR) {
    throw dingoError(Errno.ENOT_SUPPORT, text('coordinatorRequests.indexInTable'))
  }
  const autoIncrementCount = definition.columns.filter(({ isAutoIncrement }) => isAutoIncrement).length
  if (autoIncrementCount > 1) throw illegalDefinition(text('coordinatorRequests.autoIncrementTwice'))
  if (autoIncrementCount === 1 && definition.autoIncrement < 1n) {
    throw illegalDefinition(text('coordinatorRequests.noFirstValue'))
  }
  return definition
}

interface PlannedPartition {
  readonly partitionId: number
  readonly range: KeyRange
}

/** Validates the ids and ranges of a table's partitions, and returns them in id order. */
function requirePartitions(view: MetaView, definition: TableDefinition): readonly PlannedPartition[] {
  const partitions = definition.tablePartition?.partitions ?? []
  const { length: count } = partitions
  if (count === 0) throw illegalDefinition(text('tableErrors.noPartitions', { table: definition.name }))
  if (count > MAX_PARTITIONS) {
    throw illegalDefinition(text('tableErrors.tooManyPartitions', { most: MAX_PARTITIONS, count }))
  }
  const plannedPartitions = partitions.map(({ id, range }): PlannedPartition => {
    const partitionId = toNumber(id?.entityId ?? 0n, 'The partition id')
    if (partitionId <= 0) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noPartitionId'))
    if (range === undefined || range.startKey.length === 0 || range.endKey.length === 0) {
      throw illegalDefinition(text('coordinatorRequests.noPartitionRange'))
    }
    return { partitionId, range: requireFreeRange(view, keyRangeOf(range)) }
  })
  const byStart = plannedPartitions.toSorted((left, right) => compareBytes(left.range.start, right.range.start))
  for (const [position, { partitionId, range }] of byStart.entries()) {
    const nextPartition = byStart[position + 1]
    if (nextPartition === undefined || compareBytes(range.end, nextPartition.range.start) <= 0) continue
    throw dingoError(
      Errno.EILLEGAL_PARAMTETERS,
      text('tableErrors.overlappingPartition', { partition: Math.max(partitionId, nextPartition.partitionId) }),
    )
  }
  const byId = plannedPartitions.toSorted((left, right) => left.partitionId - right.partitionId)
  if (byId.some(({ partitionId }, position) => partitionId !== (byId[0]?.partitionId ?? 0) + position)) {
    throw illegalDefinition(text('coordinatorRequests.tablePartitionIds'))
  }
  return byId
}

/** Returns the raw engine for the regions of a table with this engine. */
export function rawEngineOf(engine: Engine): Region['rawEngine'] {
  const isBTree = engine === Engine.ENG_BDB || engine === Engine.BTREE || engine === Engine.TXN_BTREE
  return isBTree ? 'RAW_ENG_BDB' : 'RAW_ENG_ROCKSDB'
}

function illegalDefinition(reason: Text): Error {
  return dingoError(Errno.ETABLE_DEFINITION_ILLEGAL, reason)
}
