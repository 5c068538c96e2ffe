import { markCovered } from '#base/coverage-points'
import type { TxnBatchRollbackRequest, TxnCommitRequest, TxnResolveLockRequest } from '#proto/dingodb/store_pb'
import { mayHideCommit, progressOnKey, type KeyProgress } from './key-progress'
import type { KeyStates } from './key-states'
import { commitRecordOf, isPessimistic, lockedBy, rolledBack, type Conflict } from './outcomes'
import type { TransactionResponses } from './transaction-request'

/**
 * Runs the second phase of two-phase commit, for all keys or none. The response has a timestamp only if the keys were
 * already committed at a different one.
 */
export function decideCommit(request: TxnCommitRequest, keys: KeyStates): TransactionResponses['commit'] {
  const { startTs, commitTs } = request
  const found = request.keys.map((key) => progressOnKey(keys.get(key), startTs))
  for (const progress of found) {
    const txnResult = findCommitConflict(progress, request)
    if (txnResult !== undefined) return { txnResult }
  }
  const locks = found.filter((each) => each.phase === 'prewritten').map(({ lock }) => lock)
  for (const lock of new Set(locks)) keys.commit(lock, commitTs)
  // DingoDB refuses a repeated commit with another timestamp. We accept it, so that the user does not repeat a
  // transaction that has taken effect.
  const earlier = found.filter((each) => each.phase === 'committed').findLast((each) => each.commitTs !== commitTs)
  return earlier === undefined ? {} : { commitTs: earlier.commitTs }
}

function findCommitConflict(progress: KeyProgress, { startTs, commitTs }: TxnCommitRequest): Conflict | undefined {
  const { key } = progress
  switch (progress.phase) {
    case 'absent':
      return progress.otherLock === undefined ? { txnNotFound: { startTs, key } } : lockedBy(progress.otherLock)
    case 'reserved':
      return lockedBy(progress.lock)
    case 'prewritten': {
      const { minCommitTs } = progress.lock
      if (commitTs >= minCommitTs) return undefined
      markCovered('a reader has passed a lock before its commit')
      return { commitTsExpired: { startTs, attemptedCommitTs: commitTs, key, minCommitTs } }
    }
    case 'committed':
      return undefined
    case 'rolled-back':
      return rolledBack(key, startTs)
  }
}

/**
 * Whether an earlier attempt may have committed and its record has been garbage-collected since. {@link decideCommit}
 * would then wrongly report a rollback.
 */
export function mayHaveLostCommitRecord(
  { startTs, commitTs, keys: requestedKeys }: TxnCommitRequest,
  keys: KeyStates,
  safePoint: bigint,
): boolean {
  return commitTs <= safePoint && requestedKeys.some((key) => mayHideCommit(progressOnKey(keys.get(key), startTs)))
}

/**
 * Rolls back a transaction, also on keys that it has not reached yet. It changes nothing if a key has a pessimistic lock, or
 * the lock of another transaction.
 */
export function decideRollback(
  { startTs, keys: requestedKeys }: TxnBatchRollbackRequest,
  keys: KeyStates,
): TransactionResponses['batchRollback'] {
  const blockingLock = keys.locksOf(requestedKeys).find((lock) => lock.lockTs !== startTs || isPessimistic(lock))
  if (blockingLock !== undefined) return { txnResult: lockedBy(blockingLock) }
  for (const key of requestedKeys) if (commitRecordOf(keys.get(key), startTs) === undefined) keys.rollBack(key, startTs)
  return {}
}

/** Commits or rolls back the locks that a transaction has left on some keys. It changes nothing if one is pessimistic. */
export function decideResolve(
  { startTs, commitTs, keys: requestedKeys }: TxnResolveLockRequest,
  keys: KeyStates,
): TransactionResponses['resolveLock'] {
  const locks = keys.locksOf(requestedKeys).filter(({ lockTs }) => lockTs === startTs)
  const pessimisticLock = locks.find(isPessimistic)
  if (pessimisticLock !== undefined) {
    if (commitTs === 0n || requestedKeys.length > 1) return { txnResult: lockedBy(pessimisticLock) }
    // DingoDB refuses this case as well. But its SQL layer has no other way to remove the lock of a committed
    // transaction, and would retry forever.
    keys.unlock(pessimisticLock.key)
    return {}
  }
  for (const lock of new Set(locks)) {
    if (commitTs === 0n) keys.rollBack(lock.key, startTs)
    else keys.commit(lock, commitTs)
  }
  return {}
}
