import { dingoError } from '../../rpc/errors/dingo-error'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { DingoCommonId } from '../../rpc/generated/dingodb/meta_pb'
import { DingoCommonIdSchema } from '../../rpc/generated/dingodb/meta_pb'
import type { EntityType } from '../../rpc/generated/dingodb/meta_pb'
import { toNumber } from '../../rpc/messages/int64'
import type { Plain } from '../../rpc/messages/plain'
import { messageOf, plainOf } from '../../rpc/messages/plain'

/**
 * The fields of a request with numbers instead of bigints. Leaves out `request_info`, whose id may use all 63 bits.
 *
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for a value above 2^53
 */
export function requestFields<Request extends object>(request: Request): Omit<Plain<Request>, 'requestInfo'> {
  return plainOf<Request>({ ...request, requestInfo: undefined })
}

/** @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the request names no schema */
export function requireSchemaId(id: DingoCommonId | undefined): number {
  if (id !== undefined && id.entityId >= 0n) return toNumber(id.entityId, 'The schema id')
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, 'The request names no schema.')
}

/** @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS unless the id is positive */
export function requireTableId(id: DingoCommonId | undefined): number {
  const tableId = toNumber(id?.entityId ?? 0n, 'The table id')
  if (tableId > 0) return tableId
  throw dingoError(
    Errno.EILLEGAL_PARAMTETERS,
    'The request has no table id. Get one from CreateTableId or GenerateTableIds.',
  )
}

/**
 * Refuses a request that lacks a field. An id below 1 counts as missing.
 *
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS
 */
export function requireField<Value extends object | number>(value: Value | undefined, field: string): Value {
  if (value !== undefined && (typeof value !== 'number' || value > 0)) return value
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, `The request needs a valid ${field}.`)
}

/** DingoDB's id of a schema, table, index or partition, which also names its parent. */
export function commonIdMessage(entityType: EntityType, parentEntityId: number, entityId: number): DingoCommonId {
  return messageOf(DingoCommonIdSchema, { entityType, parentEntityId, entityId })
}
