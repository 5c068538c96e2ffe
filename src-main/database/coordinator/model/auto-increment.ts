import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { GenerateAutoIncrementRequest } from '#proto/dingodb/meta_pb'
import type { MetaDraft } from '../meta/meta-state'
import { autoIncrements, type MetaView } from '../meta/meta-table'
import { requireCount } from './request-checks'

const MAX_VALUE = (1n << 63n) - 1n
const MAX_STEP = 65_535

/**
 * Returns the next auto-increment value of a table.
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_NOT_FOUND
 */
export function requireAutoIncrement(view: MetaView, tableId: number): bigint {
  const row = view.get(autoIncrements, tableId)
  if (row !== undefined) return row.value
  throw dingoError(Errno.EAUTO_INCREMENT_NOT_FOUND, text('tableErrors.noAutoIncrement', { table: tableId }))
}

/**
 * Creates a table's auto-increment counter; a repeated request succeeds. Any table id is accepted, as in DingoDB.
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_EXIST
 */
export function createAutoIncrement(draft: MetaDraft, tableId: number, start: bigint): void {
  const counter = draft.get(autoIncrements, tableId)
  if (counter === undefined) draft.put(autoIncrements, tableId, { id: tableId, value: start })
  else if (counter.value !== start) {
    const message = text('tableErrors.autoIncrementExists', { table: tableId, next: String(counter.value) })
    throw dingoError(Errno.EAUTO_INCREMENT_EXIST, message)
  }
}

/**
 * Sets the next auto-increment value of a table. Only `isForced` allows lowering it, which reuses values.
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_NOT_FOUND, EILLEGAL_PARAMTETERS
 */
export function updateAutoIncrement(draft: MetaDraft, tableId: number, nextValue: bigint, isForced: boolean): void {
  const currentValue = requireAutoIncrement(draft, tableId)
  if (!isForced && nextValue <= currentValue) {
    const message = text('coordinatorRequests.valueDecreases', {
      tableId,
      currentValue: String(currentValue),
      nextValue: String(nextValue),
    })
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
  }
  draft.put(autoIncrements, tableId, { id: tableId, value: nextValue })
}

/**
 * Allocates `count` values that are `autoIncrementOffset` modulo `autoIncrementIncrement`. As in MySQL, an offset above
 * the increment counts as 1.
 *
 * @returns the range that contains the values. The client finds the first one (DingoDB, auto_increment_control.cc).
 * @throws SandboxError DINGODB_ERROR EAUTO_INCREMENT_NOT_FOUND, EILLEGAL_PARAMTETERS
 */
export function generateAutoIncrement(
  draft: MetaDraft,
  tableId: number,
  request: GenerateAutoIncrementRequest,
): { readonly startId: bigint; readonly endId: bigint } {
  const startId = requireAutoIncrement(draft, tableId)
  const count = BigInt(requireCount(Number(request.count), text('coordinatorRequests.nouns.values')))
  const increment = requireStep(request.autoIncrementIncrement, 'auto_increment_increment')
  const offset = requireStep(request.autoIncrementOffset, 'auto_increment_offset')
  const endId = firstValueFrom(startId, increment, offset > increment ? 1n : offset) + count * increment
  if (endId > MAX_VALUE)
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('tableErrors.autoIncrementEnd', { table: tableId }))
  draft.put(autoIncrements, tableId, { id: tableId, value: endId })
  return { startId, endId }
}

/**
 * Returns the first value from `start` on that is `offset` modulo `increment`. Like DingoDB, it skips a fitting `start`
 * if the offset equals the increment.
 */
function firstValueFrom(start: bigint, increment: bigint, offset: bigint): bigint {
  if (increment === 1n) return start
  const candidate = (start / increment) * increment + offset
  return candidate < start ? candidate + increment : candidate
}

function requireStep(value: number, field: string): bigint {
  if (value >= 1 && value <= MAX_STEP) return BigInt(value)
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.invalidStep', { field, value, max: MAX_STEP }))
}
