import type {
  TxnCheckSecondaryLocksRequest,
  TxnCheckTxnStatusRequest,
  TxnHeartBeatRequest,
} from '../../rpc/generated/dingodb/store_pb'
import { Action } from '../../rpc/generated/dingodb/store_pb'
import { compareBytes } from '../../../base/bytes/bytes'
import { LOGICAL_BITS } from '../../model/keys/timestamp'
import type { KeyStates } from './key-states'
import { commitRecordOf, commitTsOf, isPessimistic, isRollback, lockedBy } from './outcomes'
import type { TransactionAnswers } from './transaction-request'
import { markCovered } from '../../../base/coverage-points'

/** Whether a transaction is alive, asked at its primary key. Rolls it back if its time is over. */
export function decideStatus(request: TxnCheckTxnStatusRequest, keys: KeyStates): TransactionAnswers['checkTxnStatus'] {
  const { primaryKey: key, lockTs: startTs, callerStartTs, currentTs, forceSyncCommit, rollbackIfNotExist } = request
  const state = keys.of(key)
  const { lock } = state
  // DingoDB looks at the lock first. If one was set after the commit and expires, others roll back the remaining keys.
  const commitTs = commitTsOf(state, startTs)
  if (commitTs !== undefined) return { commitTs, action: Action.LockNotExistDoNothing }
  if (lock?.lockTs !== startTs) {
    const end = commitRecordOf(state, startTs)
    if (end === undefined && !rollbackIfNotExist) return { txnResult: { txnNotFound: { startTs, primaryKey: key } } }
    // A late prewrite must fail.
    if (end === undefined) {
      markCovered('a transaction is ended before its first lock')
      keys.rollBack(key, startTs)
    }
    return { action: Action.LockNotExistRollback }
  }
  if (compareBytes(lock.primaryLock, key) !== 0) return { txnResult: { primaryMismatch: { lockInfo: lock } } }
  // Its secondary keys may already say that it is committed.
  if (lock.useAsyncCommit && !forceSyncCommit) return { txnResult: lockedBy(lock) }
  const { lockTtl } = lock
  const found = isPessimistic(lock) ? { txnResult: lockedBy(lock) } : {}
  if (lockTtl < currentTs >> LOGICAL_BITS) {
    markCovered('the lock of a client that is gone expires')
    keys.rollBack(key, startTs)
    return { ...found, action: Action.TTLExpireRollback }
  }
  // DingoDB also moves the commit past a reader from the far future. The writer then keeps its locks and tries for ever.
  const isFromFuture = callerStartTs > currentTs && callerStartTs >> LOGICAL_BITS > lockTtl
  if (isFromFuture || lock.minCommitTs >= callerStartTs) return { ...found, lockTtl }
  keys.lock({ ...lock, minCommitTs: callerStartTs })
  return { ...found, lockTtl, action: Action.MinCommitTSPushed }
}

/** Prolongs a lock. */
export function decideHeartBeat(
  { primaryLock: key, startTs, adviseLockTtl }: TxnHeartBeatRequest,
  keys: KeyStates,
): TransactionAnswers['heartBeat'] {
  const { lock } = keys.of(key)
  if (lock?.lockTs !== startTs) return { txnResult: { txnNotFound: { startTs } } }
  if (adviseLockTtl <= lock.lockTtl) return { lockTtl: lock.lockTtl }
  keys.lock({ ...lock, lockTtl: adviseLockTtl })
  return { lockTtl: adviseLockTtl }
}

/**
 * Whether a transaction with asynchronous commit has locked all its keys, and so is committed. If it has not, it can no
 * longer do it, unless the answer names a pessimistic lock. The answer has the locks up to the first key that is not prewritten.
 */
export function decideSecondaryLocks(
  { keys: asked, startTs }: TxnCheckSecondaryLocksRequest,
  keys: KeyStates,
): TransactionAnswers['checkSecondaryLocks'] {
  const locks = []
  for (const key of asked) {
    const state = keys.of(key)
    const { lock } = state
    if (lock?.lockTs === startTs) {
      if (isPessimistic(lock)) return { locks, txnResult: lockedBy(lock) }
      locks.push(lock)
      continue
    }
    const end = commitRecordOf(state, startTs)
    if (end !== undefined) return isRollback(end) ? { locks } : { locks, commitTs: end.commitTs }
    markCovered('an asynchronous commit is ended before its last lock')
    keys.rollBack(key, startTs)
    return { locks, txnResult: { txnNotFound: { startTs, primaryKey: key } } }
  }
  markCovered('the locks of an asynchronous commit decide about it')
  return { locks }
}
