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

/** Commits all keys, or none. The answer has a timestamp only if they were committed before, at another one. */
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
    } else if (end !== undefined) {
      if (isRollback(end)) conflict = rolledBack(key, startTs)
      // DingoDB denies a commit that has another timestamp, so the user would repeat a transaction that has taken effect.
      else if (end.commitTs !== attemptedCommitTs) commitTs = end.commitTs
    } else if (lock !== undefined) conflict = lockedBy(lock)
    else conflict = { txnNotFound: { startTs, key } }
    if (conflict !== undefined) return { txnResult: conflict }
  }
  for (const lock of new Set(locks)) keys.commit(lock, attemptedCommitTs)
  return commitTs === attemptedCommitTs ? {} : { commitTs }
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

/**
 * Rolls back a transaction, also on keys that it has not reached yet. It changes nothing if a key has a pessimistic lock, or
 * the lock of another transaction.
 */
export function decideRollback(
  { startTs, keys: asked }: TxnBatchRollbackRequest,
  keys: KeyStates,
): TransactionAnswers['batchRollback'] {
  const obstacle = keys.locksOf(asked).find((lock) => lock.lockTs !== startTs || isPessimistic(lock))
  if (obstacle !== undefined) return { txnResult: lockedBy(obstacle) }
  for (const key of asked) if (commitRecordOf(keys.of(key), startTs) === undefined) keys.rollBack(key, startTs)
  return {}
}

/** Commits or rolls back the locks that a transaction has left on some keys. It changes nothing if one is pessimistic. */
export function decideResolve(
  { startTs, commitTs, keys: asked }: TxnResolveLockRequest,
  keys: KeyStates,
): TransactionAnswers['resolveLock'] {
  const locks = keys.locksOf(asked).filter(({ lockTs }) => lockTs === startTs)
  const unwritten = locks.find(isPessimistic)
  if (unwritten !== undefined) {
    if (commitTs === 0n || asked.length > 1) return { txnResult: lockedBy(unwritten) }
    // DingoDB refuses this, too. But its SQL layer knows no other way to remove the lock of a committed transaction, and
    // would ask for ever.
    keys.unlock(unwritten.key)
    return {}
  }
  for (const lock of new Set(locks)) {
    if (commitTs === 0n) keys.rollBack(lock.key, startTs)
    else keys.commit(lock, commitTs)
  }
  return {}
}
