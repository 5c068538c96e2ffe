import type { MessageInitShape } from '@bufbuild/protobuf'
import type { TxnResultInfoSchema } from '#proto/dingodb/store_pb'

type Conflict = MessageInitShape<typeof TxnResultInfoSchema>

const NO_CONFLICTS: readonly Conflict[] = []

/** Returns the conflicts with transactions that a response reports. */
export function conflictsOf(response: object): readonly Conflict[] {
  const { txnResult } = response as { readonly txnResult?: Conflict | readonly Conflict[] }
  return txnResult === undefined ? NO_CONFLICTS : [txnResult].flat()
}

/** Returns whether a response without an error has served its request, or the rules of transactions have refused it. */
export function outcomeOfResponse(
  { startTs }: { readonly startTs?: bigint },
  response: object,
): 'served' | 'locked' | 'conflict' | 'refused' {
  // A check of a transaction's status has no `start_ts`. A lock or a missing transaction is the answer to its question.
  if (startTs === undefined) return 'served'
  for (const { locked, writeConflict, txnNotFound, primaryMismatch, commitTsExpired } of conflictsOf(response)) {
    // A transaction can meet its own locks.
    if (locked !== undefined && locked.lockTs !== startTs) return 'locked'
    if (writeConflict !== undefined) return 'conflict'
    if ((txnNotFound ?? primaryMismatch ?? commitTsExpired) !== undefined) return 'refused'
  }
  const { keysAlreadyExist = [] } = response as { readonly keysAlreadyExist?: readonly unknown[] }
  return keysAlreadyExist.length > 0 ? 'refused' : 'served'
}
