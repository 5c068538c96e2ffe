import { checkName, limitsOfStores } from '#database/engine/cluster-limits'
import type { Schema } from '#database/model/table'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { ReservedSchemaIds } from '#proto/dingodb/meta_pb'
import { MAX_RESERVED_ID, type MetaDraft } from '../meta/meta-state'
import { indexes, schemas, stores, tables, type MetaView } from '../meta/meta-table'

const ROOT_ID: number = ReservedSchemaIds.ROOT_SCHEMA

/** The schemas that every cluster has. */
export const BUILT_IN_SCHEMAS: readonly Schema[] = [
  [ReservedSchemaIds.ROOT_SCHEMA, 'ROOT'] as const,
  [ReservedSchemaIds.META_SCHEMA, 'META'] as const,
  [ReservedSchemaIds.DINGO_SCHEMA, 'DINGO'] as const,
  [ReservedSchemaIds.MYSQL_SCHEMA, 'MYSQL'] as const,
  [ReservedSchemaIds.INFORMATION_SCHEMA, 'INFORMATION_SCHEMA'] as const,
].map(([id, name]) => ({ id, name, tenantId: 0 }))

/** Returns the schemas of a tenant, or of all tenants for a negative id. The built-in ones come first. */
export function listSchemas(view: MetaView, tenantId: number): readonly Schema[] {
  return [...BUILT_IN_SCHEMAS, ...view.list(schemas)].filter((schema) => tenantId < 0 || schema.tenantId === tenantId)
}

/**
 * Returns the schema with this id.
 * @throws SandboxError DINGODB_ERROR with `errno` if there is none.
 */
export function requireSchema(view: MetaView, schemaId: number, errno = Errno.ESCHEMA_NOT_FOUND): Schema {
  const schema = BUILT_IN_SCHEMAS.find((builtInSchema) => builtInSchema.id === schemaId) ?? view.get(schemas, schemaId)
  if (schema !== undefined) return schema
  throw dingoError(errno, text('tableErrors.noSchema', { schema: schemaId }))
}

/**
 * Returns a schema that may contain tables, which is any but ROOT.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, also for an unknown schema, as in DingoDB
 */
export function requireTableSchema(view: MetaView, schemaId: number): Schema {
  const schema = requireSchema(view, schemaId, Errno.EILLEGAL_PARAMTETERS)
  if (schema.id !== ROOT_ID) return schema
  const advice = text('advice.otherSchema')
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.rootSchema'), { advice })
}

/**
 * Returns the tenant's schema with this name.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, ESCHEMA_NOT_FOUND
 */
export function requireSchemaByName(view: MetaView, tenantId: number, name: string): Schema {
  if (name === '') throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noSchemaNamed'))
  const schema = listSchemas(view, tenantId).find((candidate) => candidate.name === name)
  if (schema !== undefined) return schema
  throw dingoError(Errno.ESCHEMA_NOT_FOUND, text('tableErrors.noSchemaNamed', { schema: name }))
}

/**
 * Creates a schema and returns it. The id 0 selects the next unused id.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, ESCHEMA_EXISTS
 */
export function createSchema(draft: MetaDraft, requestedSchema: Schema): Schema {
  const { name, tenantId } = requestedSchema
  if (tenantId !== 0) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noTenant', { tenantId }))
  }
  if (name === '') throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.noSchemaName'))
  checkName(name, limitsOfStores(draft.list(stores)))
  if (listSchemas(draft, tenantId).some((schema) => schema.name === name)) {
    throw dingoError(Errno.ESCHEMA_EXISTS, text('tableErrors.schemaExists', { schema: name }))
  }
  const schema = { ...requestedSchema, id: chooseSchemaId(draft, requestedSchema.id) }
  draft.put(schemas, schema.id, schema)
  return schema
}

/**
 * Drops a schema that is empty and not built in.
 * @throws SandboxError DINGODB_ERROR ESCHEMA_NOT_FOUND, EILLEGAL_PARAMTETERS, ESCHEMA_NOT_EMPTY
 */
export function dropSchema(draft: MetaDraft, schemaId: number): void {
  const isReserved = schemaId <= MAX_RESERVED_ID
  const schema = requireSchema(draft, schemaId, isReserved ? Errno.EILLEGAL_PARAMTETERS : Errno.ESCHEMA_NOT_FOUND)
  if (isReserved) {
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.schemaBuiltIn', { schema: schema.name }))
  }
  if ([...draft.list(tables), ...draft.list(indexes)].some((table) => table.schemaId === schemaId)) {
    const message = text('tableErrors.schemaNotEmpty', { schema: schema.name })
    throw dingoError(Errno.ESCHEMA_NOT_EMPTY, message, { advice: text('advice.dropTables') })
  }
  draft.delete(schemas, schema.id)
}

function chooseSchemaId(draft: MetaDraft, requestedId: number): number {
  if (requestedId === 0) {
    let schemaId = draft.nextId(IdEpochType.ID_NEXT_SCHEMA)
    while (draft.get(schemas, schemaId) !== undefined) schemaId = draft.nextId(IdEpochType.ID_NEXT_SCHEMA)
    return schemaId
  }
  if (requestedId <= MAX_RESERVED_ID) {
    const message = text('coordinatorRequests.schemaIdReserved', { requestedId, max: MAX_RESERVED_ID })
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
  }
  if (draft.get(schemas, requestedId) === undefined) return requestedId
  throw dingoError(Errno.ESCHEMA_EXISTS, text('coordinatorRequests.schemaIdUsed', { requestedId }))
}
