import type { MessageInitShape } from '@bufbuild/protobuf'
import type { Schema, Table } from '#database/model/table'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { messageOf } from '#database/rpc/messages/plain'
import { tableDefinitionMessage, type TableEntry } from '#database/rpc/messages/table'
import { text } from '#locales/database/text'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import {
  EntityType,
  MetaService,
  ReservedSchemaIds,
  TableMetricsSchema,
  type DingoCommonId,
  type SchemaSchema,
  type TableDefinitionWithId,
  type TableDefinitionWithIdSchema,
} from '#proto/dingodb/meta_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { deletedTables, type MetaView } from '../meta/meta-table'
import { vectorTablesOf } from '../model/indexes'
import { requireCount } from '../model/request-checks'
import {
  createSchema,
  dropSchema,
  listSchemas,
  requireSchema,
  requireSchemaByName,
  requireTableSchema,
} from '../model/schemas'
import { createTable, dropTable, nextTableId, regionsOfTable, requireTable, tablesOf } from '../model/tables'
import { allocateIds, planJobs } from './allocate-ids'
import { indexIdMessage } from './index-handlers'
import { commonIdMessage, requestFields, requireField, requireSchemaId, requireTableId } from './request-fields'
import { memoryInfoOf, type GetServiceContext } from './service-context'

/** Creates the MetaService handlers for schemas and tables. */
export function metaHandlers(service: GetServiceContext): ServiceHandlers<typeof MetaService> {
  return {
    async hello(request) {
      const { leadership, machine } = service()
      await leadership.ready()
      return request.getMemoryInfo ? { memoryInfo: memoryInfoOf(machine) } : {}
    },

    getSchemas(request) {
      return service().control.read((state) => ({
        schemas: listSchemas(state, requestFields(request).tenantId).map((schema) => schemaMessage(state, schema)),
      }))
    },

    getSchema(request) {
      return service().control.read((state) => ({
        schema: schemaMessage(state, requireSchema(state, requireSchemaId(request.schemaId))),
      }))
    },

    getSchemaByName(request) {
      return service().control.read((state) => ({
        schema: schemaMessage(state, requireSchemaByName(state, requestFields(request).tenantId, request.schemaName)),
      }))
    },

    createSchema(request, call) {
      const { schemaId: id, schemaName: name, tenantId } = requestFields(request)
      return allocateIds(service(), call, (draft) => ({
        schema: schemaMessage(draft, createSchema(draft, { id, name, tenantId })),
      }))
    },

    dropSchema(request) {
      return service().control.run((draft) => {
        dropSchema(draft, requireSchemaId(request.schemaId))
        return {}
      })
    },

    getTablesBySchema(request) {
      return service().control.read((state) => ({
        tableDefinitionWithIds: tablesOfRequestedSchema(state, request.schemaId).map(tableMessage),
      }))
    },

    getTablesCount(request) {
      return service().control.read((state) => ({
        tablesCount: BigInt(tablesOfRequestedSchema(state, request.schemaId).length),
      }))
    },

    getTable(request) {
      return service().control.read((state) => ({
        tableDefinitionWithId: tableMessage(requestedTable(state, requireTableOrIndexId(request.tableId))),
      }))
    },

    getTables(request) {
      // DingoDB returns a table with its indexes. No index belongs to a table here, so this is the table alone.
      return service().control.read((state) => ({
        tableDefinitionWithIds: [tableMessage(requestedTable(state, requireTableOrIndexId(request.tableId)))],
      }))
    },

    getTableByName(request) {
      return service().control.read((state) => {
        if (request.tableName === '')
          throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noTableNamed'))
        const schema = requireSchema(state, requireSchemaId(request.schemaId))
        const table = tablesOf(state, schema).find(({ name }) => name === request.tableName)
        if (table !== undefined) return { tableDefinitionWithId: tableMessage(table) }
        const message = text('coordinatorRequests.noTable', { schema: schema.name, tableName: request.tableName })
        throw dingoError(Errno.ETABLE_NOT_FOUND, message)
      })
    },

    getTableRange(request) {
      const { control, messages } = service()
      return control.read((state) => {
        const table = requestedTable(state, request.tableId)
        const rangeDistribution = regionsOfTable(state, table.id).map((region) => messages.distribution(state, region))
        return { tableRange: { rangeDistribution } }
      })
    },

    getTableMetrics(request) {
      const { control, reports } = service()
      return control.read((state) => {
        const table = requestedTable(state, request.tableId)
        const tableRegions = regionsOfTable(state, table.id)
        const regionStats = tableRegions.flatMap(({ id }) => reports.leaderReport(id)?.stats ?? [])
        const tableMetrics = messageOf(TableMetricsSchema, {
          rowsCount: regionStats.reduce((sum, { keyCount }) => sum + keyCount, 0),
          tableSize: regionStats.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
          partCount: table.definition.tablePartition?.partitions.length,
          minKey: regionStats.find(({ minKey }) => minKey !== undefined)?.minKey,
          maxKey: regionStats.findLast(({ maxKey }) => maxKey !== undefined)?.maxKey,
        })
        return { tableMetrics: { id: tableId(table), tableMetrics } }
      })
    },

    createTableId(request, call) {
      return allocateIds(service(), call, (draft) => {
        const schema = requireSchema(draft, requireSchemaId(request.schemaId), Errno.EILLEGAL_PARAMTETERS)
        return { tableId: newTableId(draft, schema.id) }
      })
    },

    createTableIds(request, call) {
      const { count } = requestFields(request)
      return allocateIds(service(), call, (draft) => {
        const schema = requireSchema(draft, requireSchemaId(request.schemaId), Errno.EILLEGAL_PARAMTETERS)
        requireCount(count, text('coordinatorRequests.nouns.ids'))
        return { tableIds: Array.from({ length: count }, () => newTableId(draft, schema.id)) }
      })
    },

    generateTableIds(request, call) {
      return allocateIds(service(), call, (draft) => {
        const schema = requireSchema(draft, requireSchemaId(request.schemaId), Errno.EILLEGAL_PARAMTETERS)
        const { hasTable, tablePartCount, indexCount, indexPartCount } = requireField(request.count, 'count')
        if (indexPartCount.length !== indexCount) {
          throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noPartitionCount'))
        }
        const partCounts = [...(hasTable ? [tablePartCount] : []), ...indexPartCount]
        if (partCounts.length === 0) return {}
        requireCount(
          partCounts.reduce((sum, partCount) => sum + partCount + 1, 0),
          text('coordinatorRequests.nouns.ids'),
        )
        const ids = partCounts.map((partCount, position) => {
          const ownerId = nextTableId(draft)
          const entityType = hasTable && position === 0 ? EntityType.TABLE : EntityType.INDEX
          const newPartId = () => commonIdMessage(EntityType.PART, ownerId, draft.nextId(IdEpochType.ID_NEXT_TABLE))
          return {
            tableId: commonIdMessage(entityType, schema.id, ownerId),
            partIds: Array.from({ length: partCount }, newPartId),
          }
        })
        return { ids }
      })
    },

    async createTable(request, call) {
      const { context } = service()
      const metaCall = { operation: 'CreateTable', method: MetaService.method.createTable, request, call } as const
      const tableRequest = { tenantId: 0n, ...request }
      const table = await planJobs(service(), metaCall, (draft) =>
        createRequestedTable(draft, context, request.schemaId, tableRequest),
      )
      return { tableId: tableId(table) }
    },

    async createTables(request, call) {
      const { context } = service()
      const metaCall = { operation: 'CreateTable', method: MetaService.method.createTables, request, call } as const
      const createdTables = await planJobs(service(), metaCall, (draft) => {
        // Unlike the other calls that create tables, this one reports an unknown schema as ESCHEMA_NOT_FOUND.
        requireSchema(draft, requireSchemaId(request.schemaId))
        return requireOneTable(request.tableDefinitionWithIds).map((tableRequest) =>
          createRequestedTable(draft, context, request.schemaId, tableRequest),
        )
      })
      return { tableIds: createdTables.map(tableId) }
    },

    /** Refuses every table, as DingoDB does (meta_service.cc), so that clients do not come to rely on this call. */
    dropTable(request) {
      return service().control.read((state) => {
        const { name } = requestedTable(state, request.tableId)
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.useDropTables', { name }))
      })
    },

    async dropTables(request, call) {
      const { context } = service()
      const metaCall = { operation: 'DropTable', method: MetaService.method.dropTables, request, call } as const
      await planJobs(service(), metaCall, (draft) =>
        request.tableIds.map((id) => dropTable(draft, context, requestedTable(draft, requireTableOrIndexId(id)).id)),
      )
      return {}
    },

    getDeletedTable(request) {
      const requestedId = requestFields(request).tableId?.entityId ?? 0
      return service().control.read((state) => ({
        tableDefinitionWithIds: state
          .list(deletedTables)
          .filter(({ id }) => requestedId === 0 || id === requestedId)
          .map(tableMessage),
      }))
    },
  }
}

/** Returns the table that a request names. As in DingoDB, the id's parent must be a schema, but need not be the table's. */
function requestedTable(view: MetaView, id: DingoCommonId | undefined): TableEntry {
  const { parentEntityId, entityId } = requestFields(requireField(id, 'table_id'))
  requireSchema(view, parentEntityId, parentEntityId < 0 ? Errno.EILLEGAL_PARAMTETERS : Errno.ESCHEMA_NOT_FOUND)
  return requireTable(view, entityId)
}

/** Returns the tables of the schema that a request names. As in DingoDB, the id of ROOT is invalid here. */
function tablesOfRequestedSchema(view: MetaView, id: DingoCommonId | undefined): readonly TableEntry[] {
  return tablesOf(view, requireSchema(view, requireField(requireSchemaId(id), 'schema_id')))
}

function requireTableOrIndexId(id: DingoCommonId | undefined): DingoCommonId {
  requireTableId(id)
  if (id?.entityType === EntityType.TABLE || id?.entityType === EntityType.INDEX) return id
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.entityType'))
}

function requireOneTable(definitions: readonly TableDefinitionWithId[]): readonly TableDefinitionWithId[] {
  const ofTables = definitions.filter(({ tableId: id }) => requireTableOrIndexId(id).entityType === EntityType.TABLE)
  if (definitions.length > 0 && ofTables.length <= 1) return definitions
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.severalTables'))
}

function createRequestedTable(
  draft: MetaDraft,
  context: ControlContext,
  schemaId: DingoCommonId | undefined,
  tableRequest: Pick<TableDefinitionWithId, 'tableId' | 'tableDefinition' | 'tenantId'>,
): TableEntry {
  const schema = requireTableSchema(draft, requireSchemaId(schemaId))
  return createTable(draft, context, schema, {
    id: requireTableId(tableRequest.tableId),
    tenantId: toNumber(tableRequest.tenantId, 'The tenant id'),
    definition: tableRequest.tableDefinition,
  })
}

function newTableId(draft: MetaDraft, schemaId: number): DingoCommonId {
  return tableId({ id: nextTableId(draft), schemaId })
}

function tableId({ id, schemaId }: Pick<Table, 'id' | 'schemaId'>): DingoCommonId {
  return commonIdMessage(EntityType.TABLE, schemaId, id)
}

function tableMessage(table: TableEntry): MessageInitShape<typeof TableDefinitionWithIdSchema> {
  return { tableId: tableId(table), tableDefinition: tableDefinitionMessage(table), tenantId: BigInt(table.tenantId) }
}

function schemaMessage(view: MetaView, schema: Schema): MessageInitShape<typeof SchemaSchema> {
  return {
    id: commonIdMessage(EntityType.SCHEMA, ReservedSchemaIds.ROOT_SCHEMA, schema.id),
    name: schema.name,
    tableIds: tablesOf(view, schema).map(tableId),
    indexIds: vectorTablesOf(view, schema).map(indexIdMessage),
    tenantId: BigInt(schema.tenantId),
  }
}
