import { text } from '../../../words/database/text'
import { dingoError } from '../../rpc/errors/dingo-error'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { GenerateAutoIncrementRequest } from '../../rpc/generated/dingodb/meta_pb'
import type { MetaDraft } from '../meta/meta-state'
import type { MetaView } from '../meta/meta-table'
import { autoIncrements } from '../meta/meta-table'
import { requireCount } from './request-checks'

const MAX_VALUE = (1n << 63n) - 1n

/** The next auto-increment value of a table. @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_NOT_FOUND */
export function requireAutoIncrement(view: MetaView, tableId: number): bigint {
  const row = view.get(autoIncrements, tableId)
  if (row !== undefined) return row.value
  throw dingoError(Errno.EAUTO_INCREMENT_NOT_FOUND, text('tableErrors.noAutoIncrement', { table: tableId }))
}

/**
 * Accepts any table id: the SQL layer keeps its own catalogue. A repeated request succeeds.
 *
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_EXIST, EILLEGAL_PARAMTETERS
 */
export function createAutoIncrement(draft: MetaDraft, tableId: number, start: bigint): void {
  const row = { id: tableId, value: requirePositive(start, 'The first value') }
  const known = draft.get(autoIncrements, tableId)
  if (known === undefined) draft.put(autoIncrements, tableId, row)
  else if (known.value !== start) {
    const refused = text('tableErrors.autoIncrementExists', { table: tableId, next: String(known.value) })
    throw dingoError(Errno.EAUTO_INCREMENT_EXIST, refused)
  }
}

/**
 * @param isForced allows smaller values, which are then used again
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_NOT_FOUND, EILLEGAL_PARAMTETERS
 */
export function updateAutoIncrement(draft: MetaDraft, tableId: number, start: bigint, isForced: boolean): void {
  const current = requireAutoIncrement(draft, tableId)
  const next = requirePositive(start, 'The next value')
  if (!isForced && next < current) {
    const message = `The next value of table ${String(tableId)} is ${String(current)}. Set it to a greater value, or force the change to ${String(next)}.`
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
  }
  draft.put(autoIncrements, tableId, { id: tableId, value: next })
}

/**
 * Allocates `count` values that are `autoIncrementOffset` modulo `autoIncrementIncrement`; 0 means 1 for both.
 *
 * @returns the first value, and the one after the last
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_NOT_FOUND, EILLEGAL_PARAMTETERS
 */
export function generateAutoIncrement(
  draft: MetaDraft,
  tableId: number,
  request: GenerateAutoIncrementRequest,
): { readonly startId: bigint; readonly endId: bigint } {
  const next = requireAutoIncrement(draft, tableId)
  const count = BigInt(requireCount(Number(request.count), 'values'))
  const increment = BigInt(Math.max(1, request.autoIncrementIncrement))
  const offset = BigInt(Math.max(1, request.autoIncrementOffset)) % increment
  const startId = next + ((((offset - next) % increment) + increment) % increment)
  const endId = startId + count * increment
  if (endId > MAX_VALUE)
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.autoIncrementEnd', { table: tableId }))
  draft.put(autoIncrements, tableId, { id: tableId, value: endId })
  return { startId, endId }
}

function requirePositive(value: bigint, what: string): bigint {
  if (value > 0n) return value
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, `${what} must be positive, not ${String(value)}.`)
}
