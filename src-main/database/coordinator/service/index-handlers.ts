import { clone, type MessageInitShape } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { isVectorBoundary, vectorIdOf } from '#database/model/keys/vector-key'
import { ALL_TENANTS } from '#database/model/region'
import type { Schema } from '#database/model/table'
import type { CallContext, ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { messageOf } from '#database/rpc/messages/plain'
import { cppScalarTypeOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import {
  EntityType,
  IndexDefinitionSchema,
  IndexMetricsSchema,
  MetaService,
  ReservedSchemaIds,
  type DingoCommonId,
  type IndexDefinition,
  type IndexDefinitionWithIdSchema,
} from '#proto/dingodb/meta_pb'
import type { MetaView } from '../meta/meta-table'
import type { IndexEntry } from '../meta/row-codecs'
import {
  createIndex,
  dropIndex,
  vectorTablesOf,
  regionsOfIndex,
  requireVectorTable,
  requireRoomForIndex,
} from '../model/indexes'
import { listSchemas, requireSchema } from '../model/schemas'
import { nextTableId } from '../model/tables'
import { allocateIds, planJobs } from './allocate-ids'
import { commonIdMessage, requireSchemaId } from './request-fields'
import type { GetServiceContext } from './service-context'

/**
 * The longest wait for a new index's regions, which are usually ready much sooner. A call that timed out would be
 * retried, and fail with EINDEX_EXISTS.
 */
const NEW_REGIONS_WAIT_MS = 4_000

/** Creates the MetaService handlers for vector tables, which DingoDB calls indexes. */
export function indexHandlers(service: GetServiceContext): ServiceHandlers<typeof MetaService> {
  const indexesInSchema = (view: MetaView, id: DingoCommonId | undefined) =>
    vectorTablesOf(view, requireSchema(view, requireSchemaId(id)))
  return {
    getIndexes: ({ schemaId }, call) =>
      service().control.read((state) => ({
        indexDefinitionWithIds: indexesInSchema(state, schemaId).map((index) => indexMessage(index, call)),
      })),

    getIndexesCount: ({ schemaId }) =>
      service().control.read((state) => ({ indexesCount: BigInt(indexesInSchema(state, schemaId).length) })),

    getIndex: ({ indexId }, call) =>
      service().control.read((state) => {
        const { index, schemaId } = requestedIndex(state, indexId)
        // The SDK always names the schema DINGO, and DingoDB answers with the one that was named.
        return { indexDefinitionWithId: indexMessage({ ...index, schemaId: schemaId || index.schemaId }, call) }
      }),

    getIndexByName: ({ schemaId, indexName }, call) =>
      service().control.read((state) => {
        if (indexName === '') throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noIndexNamed'))
        const index = indexesInSchema(state, schemaId).find(({ definition }) => definition.name === indexName)
        if (index !== undefined) return { indexDefinitionWithId: indexMessage(index, call) }
        throw dingoError(Errno.EINDEX_NOT_FOUND, text('vectorTables.noTable', { table: indexName }))
      }),

    getIndexRange({ indexId }) {
      const { control, messages } = service()
      return control.read((state) => {
        const regions = regionsOfIndex(state, requestedIndex(state, indexId).index)
        return { indexRange: { rangeDistribution: regions.map((region) => messages.distribution(state, region)) } }
      })
    },

    getIndexMetrics({ indexId }) {
      const { control, reports } = service()
      return control.read((state) => {
        const { index } = requestedIndex(state, indexId)
        const reported = regionsOfIndex(state, index).flatMap(({ id }) => reports.leaderReport(id) ?? [])
        const regionStats = reported.flatMap(({ stats }) => stats ?? [])
        const rowsCount = regionStats.reduce((sum, { keyCount }) => sum + keyCount, 0)
        const minKey = regionStats.find((stats) => stats.minKey !== undefined)?.minKey
        const maxKey = regionStats.findLast((stats) => stats.maxKey !== undefined)?.maxKey
        const indexMetrics = messageOf(IndexMetricsSchema, {
          rowsCount,
          currentCount: rowsCount,
          minKey,
          maxKey,
          minId: vectorIdOf(minKey ?? noBytes),
          maxId: vectorIdOf(maxKey ?? noBytes),
          partCount: index.definition.indexPartition?.partitions.length,
          vectorIndexType: index.definition.indexParameter?.vectorIndexParameter?.vectorIndexType,
        })
        return { indexMetrics: { id: indexIdMessage(index), indexMetrics } }
      })
    },

    createIndexId: ({ schemaId }, call) =>
      allocateIds(service(), call, (draft) => ({
        indexId: indexIdMessage({
          schemaId: requireIndexSchema(draft, requireSchemaId(schemaId)).id,
          id: nextTableId(draft),
        }),
      })),

    async createIndex(request, call) {
      const { context, control, waitingCalls } = service()
      const metaCall = { operation: 'CreateTable', method: MetaService.method.createIndex, request, call } as const
      const index = await planJobs(service(), metaCall, (draft) => {
        requireRoomForIndex(draft)
        const schema = requireIndexSchema(draft, requireSchemaId(request.schemaId))
        return createIndex(draft, context, schema, idsOf(request.indexId).id, request.indexDefinition)
      })
      // The Python SDK 0.1.0 does not retry EREGION_NEW. Other clients wait themselves, and can show the progress.
      if (call.isCppSdk === true) {
        const isServed = () => regionsOfIndex(control.state, index).every(({ state }) => state !== 'REGION_NEW')
        // Ignore a failed wait: the index exists even if this coordinator stops leading.
        await waitingCalls.waitUntil(call, () => isServed() || undefined, NEW_REGIONS_WAIT_MS).catch(() => undefined)
      }
      return { indexId: indexIdMessage(index) }
    },

    async dropIndex(request, call) {
      const { context } = service()
      const metaCall = { operation: 'DropTable', method: MetaService.method.dropIndex, request, call } as const
      const { id, schemaId } = idsOf(request.indexId)
      await planJobs(service(), metaCall, (draft) => {
        const schema = requireIndexSchema(draft, schemaId)
        const index = requireVectorTable(draft, id)
        if (index.schemaId !== schema.id) {
          const message = text('coordinatorRequests.otherSchema', { id, schemaId, actualSchemaId: index.schemaId })
          throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
        }
        dropIndex(draft, context, index)
        return index
      })
      return {}
    },
  }
}

const idsOf = (id: DingoCommonId | undefined) => ({
  id: toNumber(id?.entityId ?? 0n, 'The index id'),
  schemaId: toNumber(id?.parentEntityId ?? 0n, 'The schema id'),
})

/** Returns the index that a request names. The schema in the id must exist, but need not be that of the index. */
function requestedIndex(view: MetaView, indexId: DingoCommonId | undefined) {
  const { id, schemaId } = idsOf(indexId)
  requireSchema(view, schemaId)
  return { index: requireVectorTable(view, id), schemaId }
}

/** Returns the schema in which to create or drop an index. As in DingoDB, an unknown one is EILLEGAL_PARAMTETERS. */
function requireIndexSchema(view: MetaView, schemaId: number): Schema {
  const isRoot = schemaId === (ReservedSchemaIds.ROOT_SCHEMA as number)
  const schema = listSchemas(view, ALL_TENANTS).find(({ id }) => id === schemaId)
  if (schema !== undefined && !isRoot) return schema
  const message = isRoot ? text('tableErrors.rootSchema') : text('tableErrors.noSchema', { schema: schemaId })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
}

/** Returns the id of a vector table in the form of DingoDB's protocol. */
export const indexIdMessage = ({ id, schemaId }: Pick<IndexEntry, 'id' | 'schemaId'>): DingoCommonId =>
  commonIdMessage(EntityType.INDEX, schemaId, id)

function indexMessage(
  index: IndexEntry,
  { isCppSdk }: CallContext,
): MessageInitShape<typeof IndexDefinitionWithIdSchema> {
  const { id, schemaId, definition } = index
  const starts = (definition.indexPartition?.partitions ?? []).map(({ range }) => range?.startKey ?? noBytes)
  const hasPartitions =
    starts.length > 0 && starts.every(isVectorBoundary) && new Set(starts.map(vectorIdOf)).size === starts.length
  assert(
    id > 0 && schemaId > 0 && definition.name !== '' && hasPartitions,
    "the definition of an index cannot end the process of DingoDB's SDK",
    { indexId: id },
  )
  const indexDefinition = isCppSdk === true ? withCppScalarTypes(definition) : definition
  return { indexId: indexIdMessage(index), indexDefinition, tenantId: BigInt(index.tenantId) }
}

/** Returns a copy of a definition with the scalar types in which stores return values to the C++ SDK. */
function withCppScalarTypes(definition: IndexDefinition): IndexDefinition {
  const copy = clone(IndexDefinitionSchema, definition)
  const schema = copy.indexParameter?.vectorIndexParameter?.scalarSchema
  if (schema === undefined) return copy
  schema.fields = schema.fields.flatMap((field) => {
    const fieldType = cppScalarTypeOf(field.fieldType)
    return fieldType === undefined ? [] : { ...field, fieldType }
  })
  return copy
}
