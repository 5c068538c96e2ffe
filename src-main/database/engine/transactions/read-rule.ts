import type { LockInfo, WriteInfo } from '../../rpc/generated/dingodb/store_pb'
import { Op } from '../../rpc/generated/dingodb/store_pb'
import { MAX_TS } from './transaction-records'

/** How a request reads. */
export interface TransactionalRead {
  readonly startTs: bigint
  /**
   * `snapshot`: the versions that were committed at `startTs`, if no older transaction can still commit below it.
   * `read-committed`: the newest versions, for any `startTs`.
   */
  readonly isolation: 'snapshot' | 'read-committed'
  /** Transactions, by start_ts, that the client has checked: they have ended, or will commit above `startTs`. */
  readonly resolvedLocks: ReadonlySet<bigint>
}

/** Whether the transaction that holds the lock could still commit a version that this read must return. */
export function isBlockedBy(lock: LockInfo, { startTs, isolation, resolvedLocks }: TransactionalRead): boolean {
  if (isolation === 'read-committed' || resolvedLocks.has(lock.lockTs)) return false
  // A pessimistic lock has no value yet. Its transaction commits only after a prewrite, which gets a later timestamp.
  if (lock.lockType === Op.Lock) return false
  return lock.lockTs < startTs && lock.minCommitTs <= startTs
}

/** The newest commit timestamp that a read sees. */
export const newestVisibleTs = ({ startTs, isolation }: TransactionalRead): bigint =>
  isolation === 'snapshot' ? startTs : MAX_TS

/** Whether the record says what the key's value is. Rollbacks do not. */
export const decidesValue = ({ op }: WriteInfo): boolean => op === Op.Put || op === Op.Delete
