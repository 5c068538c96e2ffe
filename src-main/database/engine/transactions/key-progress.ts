// On each of its keys, a transaction of Percolator goes from `absent` through `prewritten` to `committed`. A pessimistic
// one is `reserved` before it is prewritten. Until it has committed, it can become `rolled-back`.
//
// Three requests depend mainly on this progress. DingoDB's clients expect these effects:
//
//   progress      commit              status of the primary key    check of a secondary key
//   absent        refused             rolled back, if so asked     rolled back
//   reserved      refused             alive until it expires       undecided
//   prewritten    committed, if late  alive until it expires       counts towards the commit
//                 enough for readers
//   committed     nothing to do       reported                     reported
//   rolled-back   refused             reported                     reported

import type { LockInfo } from '#proto/dingodb/store_pb'
import type { KeyState } from './key-states'
import { commitRecordOf, isPessimistic, isRollback } from './outcomes'

/** The phase that one transaction has reached on one key. */
export type KeyProgress = { readonly key: Uint8Array } & (
  | { readonly phase: 'absent'; readonly otherLock: LockInfo | undefined }
  | { readonly phase: 'reserved'; readonly lock: LockInfo }
  | { readonly phase: 'prewritten'; readonly lock: LockInfo }
  | { readonly phase: 'committed'; readonly commitTs: bigint }
  | { readonly phase: 'rolled-back' }
)

/**
 * Returns the phase of a transaction on a key. If a late request has locked the key after the transaction's end, the
 * lock takes precedence.
 */
export function progressOnKey(state: KeyState, startTs: bigint): KeyProgress {
  const { key, lock } = state
  if (lock?.lockTs === startTs) return { key, phase: isPessimistic(lock) ? 'reserved' : 'prewritten', lock }
  const record = commitRecordOf(state, startTs)
  if (record === undefined) return { key, phase: 'absent', otherLock: lock }
  return isRollback(record) ? { key, phase: 'rolled-back' } : { key, phase: 'committed', commitTs: record.commitTs }
}

/**
 * Whether a key looks as it would after garbage collection has removed the transaction's commit record. A rollback
 * record proves nothing: a late rollback writes one if it finds no record.
 */
export const mayHideCommit = ({ phase }: KeyProgress): boolean => phase === 'absent' || phase === 'rolled-back'
