import { create } from '@bufbuild/protobuf'
import type { LockInfo, Mutation, TxnPrewriteRequest } from '../../rpc/generated/dingodb/store_pb'
import {
  LockInfoSchema,
  Op,
  TxnPrewriteRequest_PessimisticCheck as PessimisticCheck,
  WriteConflict_Reason as Reason,
  WriteInfoSchema,
} from '../../rpc/generated/dingodb/store_pb'
import { compareBytes, noBytes } from '../../../base/bytes/bytes'
import { nameOfKey } from '../mvcc/newest-timestamps'
import type { KeyState, KeyStates } from './key-states'
import { MAX_SHORT_VALUE_BYTES, newestCommit } from './key-states'
import type { Conflict } from './outcomes'
import { commitRecordOf, isPessimistic, isRollback, lockedBy, rolledBack, writeConflict } from './outcomes'
import type { CommitRecord } from './read-commits'
import type { TransactionAnswers } from './transaction-request'
import { markCovered } from '../../../base/coverage-points'

/** How a prewrite commits. `ordinary`: the client does it afterwards. */
export type CommitMode = 'ordinary' | 'async' | 'one-phase'

/**
 * Returns how a prewrite commits. Without secondaries, the transaction has one key, and nothing to commit
 * asynchronously.
 */
export function commitModeOf({ tryOnePc, useAsyncCommit, secondaries }: TxnPrewriteRequest): CommitMode {
  if (tryOnePc) return 'one-phase'
  return useAsyncCommit && secondaries.length > 0 ? 'async' : 'ordinary'
}

interface AskedMutation {
  readonly mutation: Mutation
  /** Whether a lock request has checked that the key did not change. */
  readonly wasLocked: boolean
  /** The `for_update_ts` of the key's pessimistic lock, if the client knows it. */
  readonly expectedForUpdateTs: bigint | undefined
  /** The client's data that is stored with the new lock. */
  readonly extraData: Uint8Array | undefined
}

interface PlannedMutation {
  readonly asked: AskedMutation
  /** The state of the key, which also follows the changes of this request. */
  readonly state: KeyState
  /** The transaction's own prewrite lock, of an earlier attempt. */
  readonly isRepeated: boolean
}

/**
 * Locks all keys of a request and stores their new values, or does nothing.
 *
 * @param leaderTs for a commit that is not ordinary; 0 if the leader got no timestamp
 */
export function decidePrewrite(
  request: TxnPrewriteRequest,
  keys: KeyStates,
  leaderTs: bigint,
): TransactionAnswers['prewrite'] {
  const { startTs } = request
  const asked = commitModeOf(request)
  const conflicts: Conflict[] = []
  const existing: Array<{ readonly key: Uint8Array }> = []
  const planned: PlannedMutation[] = []
  for (const each of lastOfEachKey(request)) {
    const { key, op } = each.mutation
    const state = keys.of(key)
    const end = commitRecordOf(state, startTs)
    if (end !== undefined && !isRollback(end)) return answerOf(asked, end.commitTs)
    const conflict = conflictOf(request, each, state, end)
    if (conflict !== undefined) conflicts.push(conflict)
    else {
      const isRepeated = state.lock !== undefined && !isPessimistic(state.lock)
      const mustBeNew = op === Op.PutIfAbsent || op === Op.CheckNotExists
      if (mustBeNew && !isRepeated && newestCommit(state.records)?.info.op === Op.Put) existing.push({ key })
      else if (op !== Op.CheckNotExists) planned.push({ asked: each, state, isRepeated })
    }
  }
  if (conflicts.length > 0 || existing.length > 0) return { txnResult: conflicts, keysAlreadyExist: existing }

  const isTooEarly = request.minCommitTs > leaderTs || planned.some((each) => mustWait(each, asked, leaderTs))
  const mode = isTooEarly || leaderTs === 0n ? 'ordinary' : asked
  if (isTooEarly && asked !== 'ordinary')
    markCovered('a transaction cannot commit early, because a reader has passed it')
  for (const each of planned) {
    const { state } = each
    const { mutation } = each.asked
    if (each.isRepeated) {
      markCovered('a lock is set twice')
      continue
    }
    if (mode === 'one-phase') commitAtOnce(mutation, state, startTs, leaderTs, keys)
    else keys.lock(newLock(request, each.asked, state.lock, mode === 'async' ? leaderTs : 0n), valueOf(mutation))
  }
  if (mode === 'one-phase') return { onePcCommitTs: leaderTs }
  // Keys that are only checked allow any commit. 0 would mean that the transaction must commit in two phases.
  if (planned.length === 0) return answerOf(asked, startTs + 1n)
  const locks = planned.map(({ state }) => state.lock)
  // As soon as all locks of the transaction are asynchronous, others may commit it at the greatest of these timestamps.
  if (locks.some((lock) => lock?.useAsyncCommit !== true)) return {}
  return { minCommitTs: locks.reduce((greatest, lock) => greater(greatest, lock?.minCommitTs ?? 0n), 0n) }
}

function answerOf(mode: CommitMode, commitTs: bigint): TransactionAnswers['prewrite'] {
  if (mode === 'one-phase') return { onePcCommitTs: commitTs }
  return mode === 'async' ? { minCommitTs: commitTs } : {}
}

/** If a key occurs twice, its last mutation counts. */
function lastOfEachKey(request: TxnPrewriteRequest): Iterable<AskedMutation> {
  const checks = byPosition(request.forUpdateTsChecks)
  const extras = byPosition(request.lockExtraDatas)
  const last = new Map<string, AskedMutation>()
  for (const [position, mutation] of request.mutations.entries()) {
    last.set(nameOfKey(mutation.key), {
      mutation,
      wasLocked: request.pessimisticChecks[position] === PessimisticCheck.DO_PESSIMISTIC_CHECK,
      expectedForUpdateTs: checks.get(position)?.expectedForUpdateTs,
      extraData: extras.get(position)?.extraData,
    })
  }
  return last.values()
}

/** If a position occurs twice, the first item counts. */
const byPosition = <Item extends { readonly index: bigint }>(items: readonly Item[]): Map<number, Item> =>
  new Map(items.toReversed().map((item) => [Number(item.index), item]))

/** @param end of the transaction on the key */
function conflictOf(
  { startTs, primaryLock: primaryKey }: TxnPrewriteRequest,
  { wasLocked, expectedForUpdateTs: expected }: AskedMutation,
  { key, lock, records }: KeyState,
  end: CommitRecord | undefined,
): Conflict | undefined {
  if (lock !== undefined) {
    if (lock.lockTs !== startTs) return lockedBy(lock)
    if (!isPessimistic(lock)) return undefined
    return wasLocked && (expected === undefined || expected === lock.forUpdateTs) ? undefined : lockedBy(lock)
  }
  if (end !== undefined) {
    markCovered('a lock comes after the end of its transaction')
    return rolledBack(key, startTs)
  }
  const newest = newestCommit(records)
  if (newest === undefined || newest.commitTs < startTs) return undefined
  // A pessimistic lock that was lost protects nothing anymore.
  const reason = wasLocked ? Reason.PessimisticRetry : Reason.Optimistic
  return writeConflict(reason, { key, startTs, primaryKey }, newest.commitTs)
}

/**
 * Whether this key prevents that the transaction commits at the leader's timestamp: an earlier attempt has locked it in
 * another way, or a reader that has passed its pessimistic lock counts on a later commit.
 */
function mustWait({ state: { lock }, isRepeated }: PlannedMutation, asked: CommitMode, leaderTs: bigint): boolean {
  if (lock === undefined) return false
  if (isRepeated) return asked === 'one-phase' || !lock.useAsyncCommit
  return lock.minCommitTs > leaderTs || lock.forUpdateTs >= leaderTs
}

/** @param commitTs the least timestamp of an asynchronous commit; 0 for an ordinary one */
function newLock(
  { primaryLock, startTs, lockTtl, txnSize, minCommitTs, secondaries }: TxnPrewriteRequest,
  { mutation: { key, op }, extraData }: AskedMutation,
  before: LockInfo | undefined,
  commitTs: bigint,
): LockInfo {
  const isPrimary = compareBytes(key, primaryLock) === 0
  return create(LockInfoSchema, {
    primaryLock,
    key,
    lockTs: startTs,
    txnSize,
    lockType: op === Op.Delete ? Op.Delete : Op.Put,
    lockTtl: greater(before?.lockTtl ?? 0n, lockTtl),
    forUpdateTs: before?.forUpdateTs ?? 0n,
    minCommitTs: greater(greater(before?.minCommitTs ?? 0n, minCommitTs), commitTs),
    extraData: extraData ?? before?.extraData ?? noBytes,
    useAsyncCommit: commitTs > 0n,
    secondaries: commitTs > 0n && isPrimary ? secondaries : [],
  })
}

function commitAtOnce(mutation: Mutation, state: KeyState, startTs: bigint, commitTs: bigint, keys: KeyStates): void {
  const { key } = mutation
  const value = valueOf(mutation)
  const isShort = value !== undefined && value.length <= MAX_SHORT_VALUE_BYTES
  if (value !== undefined && !isShort) keys.putValue(key, startTs, value)
  const op = value === undefined ? Op.Delete : Op.Put
  keys.record(key, commitTs, create(WriteInfoSchema, { startTs, op, shortValue: isShort ? value : noBytes }))
  if (state.lock !== undefined) keys.unlock(key)
}

const valueOf = ({ op, value }: Mutation): Uint8Array | undefined => (op === Op.Delete ? undefined : value)
const greater = (one: bigint, other: bigint): bigint => (one > other ? one : other)
