import { compareBytes } from '#base/bytes/bytes'
import { markCovered } from '#base/coverage-points'
import { LOGICAL_BITS } from '#database/model/keys/timestamp'
import {
  Action,
  type LockInfo,
  type TxnCheckSecondaryLocksRequest,
  type TxnCheckTxnStatusRequest,
  type TxnHeartBeatRequest,
} from '#proto/dingodb/store_pb'
import { mayHideCommit, progressOnKey } from './key-progress'
import type { KeyStates } from './key-states'
import { commitTsOf, lockedBy } from './outcomes'
import type { TransactionRequest, TransactionResponses } from './transaction-request'

type TransactionStatus = Pick<TransactionResponses['checkTxnStatus'], 'txnResult' | 'commitTs' | 'lockTtl' | 'action'>

/** Returns the status of a transaction, as its primary key shows it, and rolls it back if its lock has expired. */
export function decideStatus(request: TxnCheckTxnStatusRequest, keys: KeyStates): TransactionStatus {
  const { primaryKey, lockTs: startTs } = request
  const state = keys.get(primaryKey)
  // DingoDB looks at the lock first. If one was set after the commit and expires, others roll back the remaining keys.
  const commitTs = commitTsOf(state, startTs)
  const progress = commitTs === undefined ? progressOnKey(state, startTs) : ({ phase: 'committed', commitTs } as const)
  switch (progress.phase) {
    case 'absent':
      if (!request.rollbackIfNotExist) return { txnResult: { txnNotFound: { startTs, primaryKey } } }
      markCovered('a transaction is ended before its first lock')
      // The rollback record makes a late prewrite fail.
      keys.rollBack(primaryKey, startTs)
      return { action: Action.LockNotExistRollback }
    case 'reserved':
      return { txnResult: lockedBy(progress.lock), ...statusOfLock(progress.lock, request, keys) }
    case 'prewritten':
      return statusOfLock(progress.lock, request, keys)
    case 'committed':
      return { commitTs: progress.commitTs, action: Action.LockNotExistDoNothing }
    case 'rolled-back':
      return { action: Action.LockNotExistRollback }
  }
}

/**
 * Returns the status of a transaction whose primary key is locked. Where this lock alone can decide, it rolls the
 * transaction back or pushes its `minCommitTs`, so that the caller need not wait.
 */
function statusOfLock(lock: LockInfo, request: TxnCheckTxnStatusRequest, keys: KeyStates): TransactionStatus {
  const { callerStartTs, currentTs, forceSyncCommit } = request
  const { key, lockTs, lockTtl } = lock
  const isExpiredAt = (ts: bigint) => ts >> LOGICAL_BITS > lockTtl
  if (compareBytes(lock.primaryLock, key) !== 0) return { txnResult: { primaryMismatch: { lockInfo: lock } } }
  // With async commit, the secondary keys may already show that the transaction is committed.
  if (lock.useAsyncCommit && !forceSyncCommit) return { txnResult: lockedBy(lock) }
  if (isExpiredAt(currentTs)) {
    markCovered('the lock of a client that is gone expires')
    keys.rollBack(key, lockTs)
    return { action: Action.TTLExpireRollback }
  }
  // DingoDB also moves the commit past a reader from the far future. The writer then keeps its locks and tries for ever.
  if (isExpiredAt(callerStartTs) || lock.minCommitTs >= callerStartTs) return { lockTtl }
  keys.lock({ ...lock, minCommitTs: callerStartTs })
  return { lockTtl, action: Action.MinCommitTSPushed }
}

/** Extends the TTL of a transaction's primary lock. It never shortens it. */
export function decideHeartBeat(
  { primaryLock: key, startTs, adviseLockTtl }: TxnHeartBeatRequest,
  keys: KeyStates,
): TransactionResponses['heartBeat'] {
  const { lock } = keys.get(key)
  if (lock?.lockTs !== startTs) return { txnResult: { txnNotFound: { startTs } } }
  if (adviseLockTtl <= lock.lockTtl) return { lockTtl: lock.lockTtl }
  keys.lock({ ...lock, lockTtl: adviseLockTtl })
  return { lockTtl: adviseLockTtl }
}

/**
 * Checks whether an async-commit transaction has prewritten all given keys; once it has prewritten every key, it counts
 * as committed. If it has not, it no longer can, unless the response names a pessimistic lock. The response has the
 * locks up to the first key that is not prewritten.
 */
export function decideSecondaryLocks(
  { keys: requestedKeys, startTs }: TxnCheckSecondaryLocksRequest,
  keys: KeyStates,
): TransactionResponses['checkSecondaryLocks'] {
  const keyProgress = requestedKeys.map((key) => progressOnKey(keys.get(key), startTs))
  const decidingKey = keyProgress.find((each) => each.phase !== 'prewritten')
  const precedingKeys = decidingKey === undefined ? keyProgress : keyProgress.slice(0, keyProgress.indexOf(decidingKey))
  const locks = precedingKeys.filter((each) => each.phase === 'prewritten').map(({ lock }) => lock)
  switch (decidingKey?.phase) {
    case undefined:
      markCovered('the locks of an asynchronous commit decide about it')
      return { locks }
    case 'absent':
      markCovered('an asynchronous commit is ended before its last lock')
      keys.rollBack(decidingKey.key, startTs)
      return { locks, txnResult: { txnNotFound: { startTs, primaryKey: decidingKey.key } } }
    case 'reserved':
      return { locks, txnResult: lockedBy(decidingKey.lock) }
    case 'committed':
      return { locks, commitTs: decidingKey.commitTs }
    case 'rolled-back':
      return { locks }
  }
}

/**
 * Returns the start timestamp of a transaction whose status a request checks, if its commit record may have been
 * garbage-collected. The check would then wrongly report a rollback.
 */
export function findForgottenTransaction(
  { case: kind, value: request }: TransactionRequest,
  keys: KeyStates,
  safePoint: bigint,
): bigint | undefined {
  if (kind !== 'checkTxnStatus' && kind !== 'checkSecondaryLocks') return undefined
  const startTs = kind === 'checkTxnStatus' ? request.lockTs : request.startTs
  const checkedKeys = kind === 'checkTxnStatus' ? [request.primaryKey] : request.keys
  const decidingKey = checkedKeys
    .map((key) => progressOnKey(keys.get(key), startTs))
    .find(({ phase }) => phase !== 'prewritten')
  return startTs <= safePoint && decidingKey !== undefined && mayHideCommit(decidingKey) ? startTs : undefined
}
