import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { messageOf, plainOf, type Plain } from '#database/rpc/messages/plain'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { DingoCommonIdSchema, type DingoCommonId, type EntityType } from '#proto/dingodb/meta_pb'

/**
 * Returns the fields of a request with numbers instead of bigints, without `request_info`, whose id may use all 63
 * bits.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for a value above 2^53
 */
export function requestFields<Request extends object>(request: Request): Omit<Plain<Request>, 'requestInfo'> {
  return plainOf<Request>({ ...request, requestInfo: undefined })
}

/**
 * Returns a request's schema id as a number.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the request names no schema.
 */
export function requireSchemaId(id: DingoCommonId | undefined): number {
  if (id !== undefined && id.entityId >= 0n) return toNumber(id.entityId, 'The schema id')
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noSchemaNamed'))
}

/**
 * Returns a request's table id as a number.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS unless the id is positive.
 */
export function requireTableId(id: DingoCommonId | undefined): number {
  const tableId = toNumber(id?.entityId ?? 0n, 'The table id')
  if (tableId > 0) return tableId
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noTableId'))
}

/**
 * Refuses a request that lacks a field. An id below 1 counts as missing.
 *
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function requireField<Value extends object | number>(value: Value | undefined, field: string): Value {
  if (value !== undefined && (typeof value !== 'number' || value > 0)) return value
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.invalidField', { field }))
}

/** Creates DingoDB's id of a schema, table, index or partition, which also names its parent. */
export function commonIdMessage(entityType: EntityType, parentEntityId: number, entityId: number): DingoCommonId {
  return messageOf(DingoCommonIdSchema, { entityType, parentEntityId, entityId })
}
