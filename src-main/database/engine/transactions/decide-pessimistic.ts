import { create } from '@bufbuild/protobuf'
import type { TxnPessimisticLockRequest, TxnPessimisticRollbackRequest } from '../../rpc/generated/dingodb/store_pb'
import { LockInfoSchema, Op, WriteConflict_Reason as Reason } from '../../rpc/generated/dingodb/store_pb'
import type { KeyState, KeyStates } from './key-states'
import { newestCommit } from './key-states'
import type { Conflict } from './outcomes'
import { commitRecordOf, isPessimistic, lockedBy, rolledBack, writeConflict } from './outcomes'
import type { TransactionAnswers } from './transaction-request'

/** Locks keys before their new values are known. */
export function decidePessimisticLock(
  request: TxnPessimisticLockRequest,
  keys: KeyStates,
): TransactionAnswers['pessimisticLock'] {
  const { mutations, primaryLock, startTs, lockTtl, forUpdateTs, returnValues } = request
  const conflicts = mutations.flatMap(({ key }) => conflictOf(keys.of(key), request) ?? [])
  if (conflicts.length > 0) return { txnResult: conflicts }
  for (const { key, value } of mutations) {
    const before = keys.of(key).lock
    // A repeated request, or an earlier statement of the transaction.
    if (before !== undefined && before.forUpdateTs >= forUpdateTs) continue
    keys.lock(
      create(LockInfoSchema, {
        primaryLock,
        key,
        lockTs: startTs,
        forUpdateTs,
        lockType: Op.Lock,
        extraData: value,
        lockTtl: before !== undefined && before.lockTtl > lockTtl ? before.lockTtl : lockTtl,
        minCommitTs: before?.minCommitTs ?? 0n,
      }),
    )
  }
  if (!returnValues) return {}
  const kvs = mutations.map(({ key }) => {
    const value = keys.valueOf(key)
    return value === undefined ? { key } : { key, value }
  })
  return { kvs }
}

function conflictOf(
  state: KeyState,
  { startTs, forUpdateTs, primaryLock }: TxnPessimisticLockRequest,
): Conflict | undefined {
  const { key, lock, records } = state
  if (lock !== undefined) return lock.lockTs === startTs && isPessimistic(lock) ? undefined : lockedBy(lock)
  // The transaction has ended here, so this request is late.
  if (commitRecordOf(state, startTs) !== undefined) return rolledBack(key, startTs)
  const newest = newestCommit(records)
  if (newest === undefined || newest.commitTs <= forUpdateTs) return undefined
  return writeConflict(Reason.PessimisticRetry, { key, startTs, primaryKey: primaryLock }, newest.commitTs)
}

/** Removes pessimistic locks of a statement that failed. The transaction may lock the keys again. */
export function decidePessimisticRollback(
  { startTs, forUpdateTs, keys: asked }: TxnPessimisticRollbackRequest,
  keys: KeyStates,
): TransactionAnswers['pessimisticRollback'] {
  for (const key of asked) {
    const { lock } = keys.of(key)
    if (lock?.lockTs === startTs && isPessimistic(lock) && lock.forUpdateTs <= forUpdateTs) keys.unlock(key)
  }
  return {}
}
