import type { MessageInitShape } from '@bufbuild/protobuf'
import type { TxnResultInfoSchema } from '#proto/dingodb/store_pb'

type Conflict = MessageInitShape<typeof TxnResultInfoSchema>

const NO_CONFLICTS: readonly Conflict[] = []

/** Returns the conflicts with transactions that a response reports. */
export function conflictsOf(response: object): readonly Conflict[] {
  const { txnResult } = response as { readonly txnResult?: Conflict | readonly Conflict[] }
  return txnResult === undefined ? NO_CONFLICTS : [txnResult].flat()
}

/** Returns whether a response without an error has served its request, or another transaction was in the way. */
export function outcomeOfResponse(
  { startTs }: { readonly startTs?: bigint },
  response: object,
): 'served' | 'locked' | 'conflict' {
  for (const { locked, writeConflict } of conflictsOf(response)) {
    // A transaction can meet its own locks, and a check of a transaction's status asks for the lock.
    if (locked !== undefined && startTs !== undefined && locked.lockTs !== startTs) return 'locked'
    if (writeConflict !== undefined) return 'conflict'
  }
  return 'served'
}
