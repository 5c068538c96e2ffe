import type { MessageInitShape } from '@bufbuild/protobuf'
import type { LockInfo, TxnResultInfoSchema } from '../../rpc/generated/dingodb/store_pb'
import { Op, WriteConflict_Reason as Reason } from '../../rpc/generated/dingodb/store_pb'
import { noBytes } from '../../../base/bytes/bytes'
import type { KeyState } from './key-states'
import type { CommitRecord } from './read-commits'

/** Why a request had no effect: a conflict with another transaction, or with the end of its own. */
export type Conflict = MessageInitShape<typeof TxnResultInfoSchema>

/** How a transaction has ended on a key; undefined if it has not, or was never there. */
export function commitRecordOf({ records }: KeyState, startTs: bigint): CommitRecord | undefined {
  return records.find(({ commitTs, info }) => info.startTs === startTs && commitTs >= startTs)
}

export const isRollback = ({ info }: CommitRecord): boolean => info.op === Op.Rollback
/** A pessimistic lock has no value yet. */
export const isPessimistic = ({ lockType }: LockInfo): boolean => lockType === Op.Lock

/** Returns the conflict with a lock. It leaves out the lock's value, which is not committed. */
export const lockedBy = (lock: LockInfo): Conflict => ({ locked: { ...lock, shortValue: noBytes } })

export function writeConflict(
  reason: Reason,
  {
    key,
    startTs,
    primaryKey,
  }: { readonly key: Uint8Array; readonly startTs: bigint; readonly primaryKey?: Uint8Array },
  conflictTs: bigint,
): Conflict {
  const primary = primaryKey === undefined ? {} : { primaryKey }
  return { writeConflict: { reason, startTs, conflictTs, conflictCommitTs: conflictTs, key, ...primary } }
}

export const rolledBack = (key: Uint8Array, startTs: bigint): Conflict =>
  writeConflict(Reason.SelfRolledBack, { key, startTs }, startTs)
