import { compareBytes } from '#base/bytes/bytes'
import type { KeyRange } from '#database/model/key-range'
import { vectorIdOf } from '#database/model/keys/vector-key'
import type { RegionEntry } from '#database/model/region'
import { MAX_PARTITIONS } from '#database/model/rows/table-description'
import type { Schema } from '#database/model/table'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { keyRangeOf } from '#database/rpc/messages/region'
import { indexFieldsOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { StorageEngine } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { IndexDefinition } from '#proto/dingodb/meta_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { autoIncrements, indexes, regions, type MetaView } from '../meta/meta-table'
import type { IndexEntry } from '../meta/row-codecs'
import { requireIndexParameter, requireVectorRange, illegalParameters } from './index-parameters'
import { requireFreeRange } from './key-ranges'
import { dropRegions } from './plan-drop'
import { nextRegionId, planRegion, requireRoomForRegions, requireWritable } from './regions'
import { replicaCount } from './request-checks'
import { LeaderOrder, selectStores } from './stores'
import { isUsedTableId, rawEngineOf } from './tables'

const MAX_INDEXES = 10_000

/**
 * Returns the vector table with this id.
 * @throws SandboxError DINGODB_ERROR EINDEX_NOT_FOUND
 */
export function requireVectorTable(view: MetaView, indexId: number): IndexEntry {
  const index = view.get(indexes, indexId)
  if (index !== undefined) return index
  throw dingoError(Errno.EINDEX_NOT_FOUND, text('vectorTables.noTable', { table: indexId }))
}

/** Returns the vector tables of a schema, in id order. */
export const vectorTablesOf = (view: MetaView, schema: Schema): readonly IndexEntry[] =>
  view.list(indexes).filter(({ schemaId }) => schemaId === schema.id)

/** Returns the regions of an index in key order. It leaves out those of an earlier index with the same id. */
export function regionsOfIndex(view: MetaView, { id }: IndexEntry): readonly RegionEntry[] {
  return view
    .list(regions)
    .filter(({ indexId, tableId, state }) => indexId === id && tableId === 0 && state !== 'REGION_DELETING')
    .sort((left, right) => compareBytes(left.range.start, right.range.start))
}

/**
 * Checks that the cluster is below its limit of vector tables.
 * @throws SandboxError DINGODB_ERROR EINDEX_COUNT_EXCEED_LIMIT
 */
export function requireRoomForIndex(view: MetaView): void {
  if (view.list(indexes).length < MAX_INDEXES) return
  throw dingoError(Errno.EINDEX_COUNT_EXCEED_LIMIT, text('vectorTables.tooMany', { most: MAX_INDEXES }))
}

/**
 * Plans a vector table: its row, one region per partition, all on the same stores, and a job for each region. The
 * checks run in DingoDB's order.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, ENOT_SUPPORT, ETABLE_DEFINITION_ILLEGAL, EINDEX_EXISTS,
 * ESYSTEM_CLUSTER_READ_ONLY, EREGION_COUNT_EXCEED_LIMIT, EREGION_UNAVAILABLE
 */
export function createIndex(
  draft: MetaDraft,
  context: ControlContext,
  schema: Schema,
  id: number,
  requestedDefinition: IndexDefinition | undefined,
): IndexEntry {
  const definition = requireIndexDefinition(requestedDefinition)
  const { name } = definition
  const partitions = requireIndexPartitions(definition)
  if (vectorTablesOf(draft, schema).some((index) => index.definition.name === name)) {
    throw dingoError(Errno.EINDEX_EXISTS, text('tableErrors.tableExists', { schema: schema.name, table: name }))
  }
  if (id <= 0) throw illegalParameters(text('coordinatorRequests.noIndexId'))
  if (isUsedTableId(draft, id)) throw illegalParameters(text('tableErrors.tableIdInUse', { table: id }))
  requireWritable(draft)
  requireRoomForRegions(draft, context, partitions.length)
  const count = replicaCount(StorageEngine.STORE_ENG_RAFT_STORE, definition.replica)
  const leaders = new LeaderOrder(draft, selectStores(draft, context, { count, storeType: 'NODE_TYPE_STORE' }))
  for (const { partitionId, range } of partitions) requireVectorRange(requireFreeRange(draft, range), partitionId)
  // Partitions with the same first id are hash partitions, which crash the Python SDK when it reads the definition.
  if (new Set(partitions.map(({ range }) => vectorIdOf(range.start))).size < partitions.length) {
    throw dingoError(Errno.ENOT_SUPPORT, text('vectorTables.noHashing'))
  }

  const index = { id, schemaId: schema.id, tenantId: schema.tenantId, definition }
  draft.put(indexes, id, index)
  for (const { partitionId, range } of partitions) {
    const regionId = nextRegionId(draft)
    planRegion(draft, context, {
      type: 'INDEX_REGION',
      id: regionId,
      name: `I_${schema.id}_${name}_part_${partitionId}[${regionId}]`,
      range,
      peers: leaders.next(),
      rawEngine: rawEngineOf(definition.engine),
      storeEngine: 'STORE_ENG_RAFT_STORE',
      schemaId: schema.id,
      tableId: 0,
      indexId: id,
      partitionId,
      tenantId: schema.tenantId,
      ...indexFieldsOf(definition.indexParameter),
    })
  }
  if (definition.autoIncrement > 0n || definition.withAutoIncrment) {
    draft.put(autoIncrements, id, { id, value: definition.autoIncrement > 0n ? definition.autoIncrement : 1n })
  }
  return index
}

/** Drops a vector table and its regions at once. */
export function dropIndex(draft: MetaDraft, context: ControlContext, index: IndexEntry): void {
  draft.delete(indexes, index.id)
  draft.delete(autoIncrements, index.id)
  dropRegions(draft, context, regionsOfIndex(draft, index))
}

function requireIndexDefinition(definition: IndexDefinition | undefined): IndexDefinition {
  if (definition === undefined || definition.name === '') throw illegalParameters(text('tableErrors.noTableName'))
  return { ...definition, indexParameter: requireIndexParameter(definition.indexParameter) }
}

/** Validates the partitions of an index, and returns them in id order. */
function requireIndexPartitions({
  name,
  indexPartition,
}: IndexDefinition): ReadonlyArray<{ readonly partitionId: number; readonly range: KeyRange }> {
  const partitions = indexPartition?.partitions ?? []
  const { length: count } = partitions
  if (count === 0) throw illegalParameters(text('tableErrors.noPartitions', { table: name }))
  const refused = (reason: Text) => dingoError(Errno.ETABLE_DEFINITION_ILLEGAL, reason)
  if (count > MAX_PARTITIONS) throw refused(text('tableErrors.tooManyPartitions', { most: MAX_PARTITIONS, count }))
  const byId = partitions
    .map(({ id, range }) => {
      const partitionId = toNumber(id?.entityId ?? 0n, 'The partition id')
      if (partitionId <= 0 || range === undefined) throw refused(text('coordinatorRequests.invalidIndexPartition'))
      return { partitionId, range: keyRangeOf(range) }
    })
    .sort((left, right) => left.partitionId - right.partitionId)
  if (byId.every(({ partitionId }, position) => partitionId === (byId[0]?.partitionId ?? 0) + position)) return byId
  throw refused(text('coordinatorRequests.indexPartitionIds'))
}
