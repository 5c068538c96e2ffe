import type {
  TxnBatchRollbackRequest,
  TxnCommitRequest,
  TxnResolveLockRequest,
} from '../../rpc/generated/dingodb/store_pb'
import type { KeyState, KeyStates } from './key-states'
import type { Conflict } from './outcomes'
import { commitRecordOf, isPessimistic, isRollback, lockedBy, rolledBack } from './outcomes'
import type { TransactionAnswers } from './transaction-request'
import { markCovered } from '../../../base/coverage-points'

/** Commits all keys, or none. */
export function decideCommit(
  { startTs, commitTs: attemptedCommitTs, keys: asked }: TxnCommitRequest,
  keys: KeyStates,
): TransactionAnswers['commit'] {
  const locks = []
  let commitTs = attemptedCommitTs
  for (const key of asked) {
    const state = keys.of(key)
    const { lock } = state
    const end = commitRecordOf(state, startTs)
    let conflict: Conflict | undefined
    if (lock?.lockTs === startTs) {
      const { minCommitTs } = lock
      if (isPessimistic(lock)) conflict = lockedBy(lock)
      else if (attemptedCommitTs >= minCommitTs) locks.push(lock)
      else {
        markCovered('a reader has passed a lock before its commit')
        conflict = { commitTsExpired: { startTs, attemptedCommitTs, key, minCommitTs } }
      }
    } else if (end !== undefined && !isRollback(end)) commitTs = end.commitTs
    // Another transaction could lock the key only after this one had ended.
    else if (end !== undefined || lock !== undefined) conflict = rolledBack(key, startTs)
    else conflict = { txnNotFound: { startTs, key } }
    if (conflict !== undefined) return { txnResult: conflict }
  }
  for (const lock of new Set(locks)) keys.commit(lock, attemptedCommitTs)
  return { commitTs }
}

/**
 * Whether an earlier attempt may have committed, and its record was removed since. {@link decideCommit} would answer that the
 * transaction was rolled back.
 */
export function mayBeForgotten(
  { startTs, commitTs, keys: asked }: TxnCommitRequest,
  keys: KeyStates,
  safePoint: bigint,
): boolean {
  const isUnknown = (state: KeyState) => {
    const end = commitRecordOf(state, startTs)
    // A rollback proves nothing: a late reader writes one if it finds no record.
    return state.lock?.lockTs !== startTs && (end === undefined || isRollback(end))
  }
  return commitTs <= safePoint && asked.some((key) => isUnknown(keys.of(key)))
}

/** Rolls back a transaction, also on keys that it has not reached yet. */
export function decideRollback(
  { startTs, keys: asked }: TxnBatchRollbackRequest,
  keys: KeyStates,
): TransactionAnswers['batchRollback'] {
  for (const key of asked) if (commitRecordOf(keys.of(key), startTs) === undefined) keys.rollBack(key, startTs)
  return {}
}

/** Commits or rolls back the locks that a transaction has left on some keys. */
export function decideResolve(
  { startTs, commitTs, keys: asked }: TxnResolveLockRequest,
  keys: KeyStates,
): TransactionAnswers['resolveLock'] {
  const locks = asked.flatMap((key) => keys.of(key).lock ?? []).filter(({ lockTs }) => lockTs === startTs)
  for (const lock of new Set(locks)) {
    if (commitTs === 0n) keys.rollBack(lock.key, startTs)
    // The transaction has committed without writing the key. DingoDB's SQL layer knows no other way to remove the lock.
    else if (isPessimistic(lock)) keys.unlock(lock.key)
    else keys.commit(lock, commitTs)
  }
  return {}
}
