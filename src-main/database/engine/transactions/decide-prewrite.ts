import { create } from '@bufbuild/protobuf'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import { maxBigInt } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import { dingoError, toErrorMessage } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import {
  LockInfoSchema,
  Op,
  TxnPrewriteRequest_PessimisticCheck as PessimisticCheck,
  WriteConflict_Reason as Reason,
  type LockInfo,
  type Mutation,
  type TxnPrewriteRequest,
} from '#proto/dingodb/store_pb'
import { MAX_SHORT_VALUE_BYTES, newestCommit, writeInfoOf, type KeyState, type KeyStates } from './key-states'
import {
  commitRecordOf,
  commitTsOf,
  isPessimistic,
  lockedBy,
  rolledBack,
  writeConflict,
  type Conflict,
} from './outcomes'
import type { TransactionResponses } from './transaction-request'

/** The protocol by which a prewrite commits. `ordinary` is plain two-phase commit, in which the client commits afterwards. */
export type CommitMode = 'ordinary' | 'async' | 'one-phase'

/** Returns the commit mode that a prewrite asks for. Async commit needs secondary keys. */
export function commitModeOf(request: TxnPrewriteRequest): CommitMode {
  if (request.tryOnePc) return 'one-phase'
  return allowsAsync(request) ? 'async' : 'ordinary'
}

const allowsAsync = ({ useAsyncCommit, secondaries }: TxnPrewriteRequest) => useAsyncCommit && secondaries.length > 0

type PrewriteResponse = TransactionResponses['prewrite']

interface RequestedMutation {
  readonly mutation: Mutation
  /** Whether the client took a pessimistic lock on the key, which has already checked it for write conflicts. */
  readonly wasLocked: boolean
  /** The `for_update_ts` of the key's pessimistic lock, if the client knows it. */
  readonly expectedForUpdateTs: bigint | undefined
  /** The client's data that is stored with the new lock. */
  readonly extraData: Uint8Array | undefined
}

interface PlannedMutation {
  readonly input: RequestedMutation
  /** The state of the key, which also follows the changes of this request. */
  readonly state: KeyState
  /** Whether an earlier attempt of the same transaction has already prewritten the key. */
  readonly isRepeated: boolean
}

interface PrewritePlan {
  /** The write for each key. If a key occurs twice, its last write counts. */
  readonly writes: Map<KeyState, PlannedMutation>
  readonly conflicts: Conflict[]
  readonly existingKeys: Array<{ readonly key: Uint8Array }>
  /** Whether the existence of a key was checked without a write. */
  hasChecks: boolean
  /** The commit timestamp, if this request arrives after the commit. */
  committedTs?: bigint | undefined
  error?: PrewriteResponse['error']
}

/**
 * Runs the first phase of Percolator's two-phase commit: locks all keys of the request and stores their new values, or
 * does nothing. The response has an `error` if the request reaches an invalid mutation.
 * @param leaderTs the leader's timestamp for a one-phase or async commit; 0 if it got none
 */
export function decidePrewrite(request: TxnPrewriteRequest, keys: KeyStates, leaderTs: bigint): PrewriteResponse {
  const { startTs } = request
  const { writes, conflicts, existingKeys, hasChecks, committedTs, error } = planPrewrite(request, keys)
  if (error !== undefined) return { error }
  const refusal =
    conflicts.length + existingKeys.length > 0 ? { txnResult: conflicts, keysAlreadyExist: existingKeys } : undefined
  if (committedTs !== undefined) return { ...refusal, ...committedResponse(request, committedTs) }

  const plannedWrites = [...writes.values()]
  const requestedMode = commitModeOf(request)
  const isTooEarly =
    request.minCommitTs > leaderTs || plannedWrites.some((each) => forcesTwoPhaseCommit(each, requestedMode, leaderTs))
  const mode = isTooEarly || leaderTs === 0n ? 'ordinary' : requestedMode
  // Keys that are only checked allow any commit. 0 would mean that the transaction must commit in two phases.
  const checkOnlyTs = hasChecks ? startTs + 1n : 0n
  if (refusal !== undefined) {
    if (mode === 'ordinary' || !allowsAsync(request) || plannedWrites.some((each) => each.isRepeated)) return refusal
    return { ...refusal, minCommitTs: plannedWrites.length > 0 ? leaderTs : checkOnlyTs }
  }
  if (plannedWrites.length === 0) return committedResponse(request, checkOnlyTs)
  if (isTooEarly && requestedMode !== 'ordinary')
    markCovered('a transaction cannot commit early, because a reader has passed it')
  for (const { input: each, state, isRepeated } of plannedWrites) {
    if (isRepeated) markCovered('a lock is set twice')
    else if (mode === 'one-phase') commitInOnePhase(each.mutation, state, startTs, leaderTs, keys)
    else keys.lock(newLock(request, each, state.lock, mode === 'async' ? leaderTs : 0n), valueOf(each.mutation))
  }
  return mode === 'one-phase' ? committedResponse(request, leaderTs) : lockedResponse(plannedWrites)
}

const committedResponse = (request: TxnPrewriteRequest, commitTs: bigint): PrewriteResponse => ({
  ...(request.tryOnePc && { onePcCommitTs: commitTs }),
  ...(allowsAsync(request) && { minCommitTs: commitTs }),
})

/**
 * Returns the response after all keys are locked. For an async commit, it has the greatest `minCommitTs` of the locks,
 * at which other clients may commit the transaction. DingoDB leaves that out for a repeated request, so the client
 * would commit some keys at another timestamp.
 */
function lockedResponse(plannedWrites: readonly PlannedMutation[]): PrewriteResponse {
  const locks = plannedWrites.map(({ state }) => state.lock)
  if (locks.some((lock) => lock?.useAsyncCommit !== true)) return {}
  return { minCommitTs: locks.reduce((greatest, lock) => maxBigInt(greatest, lock?.minCommitTs ?? 0n), 0n) }
}

/**
 * Checks the mutations in order. It collects all conflicting locks, so that the client can resolve them at once, but
 * stops at a write that can never succeed.
 */
function planPrewrite(request: TxnPrewriteRequest, keys: KeyStates): PrewritePlan {
  const { startTs } = request
  const plan: PrewritePlan = { writes: new Map(), conflicts: [], existingKeys: [], hasChecks: false }
  for (const input of mutationsOf(request, keys)) {
    const { key, op } = input.mutation
    const state = keys.get(key)
    // DingoDB skips this for a key that was locked pessimistically, and would write it again over later commits.
    plan.committedTs = commitTsOf(state, startTs)
    if (plan.committedTs !== undefined) break
    const conflict = lockConflictOf(startTs, input, state) ?? writeConflictOf(startTs, input, state)
    if (conflict !== undefined) {
      plan.conflicts.push(conflict)
      if (conflict.locked === undefined) break
      continue
    }
    const mustBeNew = op === Op.PutIfAbsent || op === Op.CheckNotExists
    if (mustBeNew && newestCommit(state.records)?.info.op === Op.Put) {
      plan.existingKeys.push({ key })
      if (op === Op.PutIfAbsent) break
    }
    const isRepeated = state.lock !== undefined && !isPessimistic(state.lock)
    plan.error = mutationError(input, isRepeated)
    if (plan.error !== undefined) break
    if (op === Op.CheckNotExists && !isRepeated) plan.hasChecks = true
    else plan.writes.set(state, { input, state, isRepeated })
  }
  return plan
}

function mutationsOf(request: TxnPrewriteRequest, keys: KeyStates): readonly RequestedMutation[] {
  const checks = byPosition(request.forUpdateTsChecks)
  const extras = byPosition(request.lockExtraDatas.filter(({ extraData }) => extraData.length > 0))
  const mutations = request.mutations.map((mutation, position) => ({
    mutation,
    wasLocked: request.pessimisticChecks[position] === PessimisticCheck.DO_PESSIMISTIC_CHECK,
    expectedForUpdateTs: checks.get(position)?.expectedForUpdateTs,
    extraData: extras.get(position)?.extraData,
  }))
  const writes = mutations.filter(({ mutation }) => mutation.op !== Op.CheckNotExists)
  const isCommitted = ({ mutation }: RequestedMutation) =>
    commitTsOf(keys.get(mutation.key), request.startTs) !== undefined
  // A check leaves no record. DingoDB repeats it after the commit, and can then report that the transaction has failed.
  return writes.length < mutations.length && writes.some(isCommitted) ? writes : mutations
}

const byPosition = <Item extends { readonly index: bigint }>(items: readonly Item[]): Map<number, Item> =>
  new Map(items.map((item) => [Number(item.index), item]))

function lockConflictOf(
  startTs: bigint,
  { wasLocked, expectedForUpdateTs: expectedTs }: RequestedMutation,
  { lock }: KeyState,
): Conflict | undefined {
  if (lock === undefined) return undefined
  const isExpected = wasLocked && (expectedTs === undefined || expectedTs === lock.forUpdateTs)
  return lock.lockTs === startTs && (isExpected || !isPessimistic(lock)) ? undefined : lockedBy(lock)
}

/**
 * Returns the conflict with a newer commit or with the transaction's own rollback, if any. The caller has checked that
 * the transaction has not committed the key.
 */
function writeConflictOf(
  startTs: bigint,
  { wasLocked, expectedForUpdateTs = startTs }: RequestedMutation,
  state: KeyState,
): Conflict | undefined {
  const { key, lock, records } = state
  if (commitRecordOf(state, startTs) !== undefined) {
    markCovered('a lock comes after the end of its transaction')
    return rolledBack(key, startTs)
  }
  const newestTs = newestCommit(records)?.commitTs ?? 0n
  if (newestTs < startTs) return undefined
  if (!wasLocked) return writeConflict(Reason.Optimistic, key, startTs, newestTs)
  // DingoDB trusts a pessimistic lock that is gone, and overwrites what others have committed since.
  const isUnprotected = lock === undefined && newestTs >= expectedForUpdateTs
  return isUnprotected ? writeConflict(Reason.PessimisticRetry, key, startTs, newestTs) : undefined
}

function mutationError(
  { mutation: { op, value }, wasLocked }: RequestedMutation,
  isRepeated: boolean,
): PrewriteResponse['error'] {
  if (op === Op.CheckNotExists) {
    const reason = text('storeRequests.mutation.lockedCheck')
    return wasLocked ? toErrorMessage(dingoError(Errno.EILLEGAL_PARAMTETERS, reason)) : undefined
  }
  if (isRepeated || op === Op.Delete) return undefined
  if (op !== Op.Put && op !== Op.PutIfAbsent) {
    const reason = text('storeRequests.mutation.operation', { operation: Op[op] ?? String(op) })
    return toErrorMessage(dingoError(Errno.EINTERNAL, reason))
  }
  const reason = text('storeRequests.mutation.emptyValue')
  return value.length === 0 ? toErrorMessage(dingoError(Errno.EVALUE_EMPTY, reason)) : undefined
}

/**
 * Whether this key rules out a commit at the leader's timestamp: an earlier attempt has locked it in another mode, or a
 * reader that has passed its pessimistic lock relies on a later commit.
 */
function forcesTwoPhaseCommit(
  { state: { lock }, isRepeated }: PlannedMutation,
  requestedMode: CommitMode,
  leaderTs: bigint,
): boolean {
  if (lock === undefined) return false
  if (isRepeated) return requestedMode === 'one-phase' || !lock.useAsyncCommit
  return lock.minCommitTs > leaderTs || lock.forUpdateTs >= leaderTs
}

/**
 * Builds the prewrite lock of a key, keeping fields of its pessimistic lock if it has one.
 * @param commitTs the minimum timestamp of an async commit; 0 for an ordinary one
 */
function newLock(
  { primaryLock, startTs, lockTtl, txnSize, minCommitTs, secondaries }: TxnPrewriteRequest,
  { mutation: { key, op }, extraData }: RequestedMutation,
  pessimisticLock: LockInfo | undefined,
  commitTs: bigint,
): LockInfo {
  const isPrimary = compareBytes(key, primaryLock) === 0
  return create(LockInfoSchema, {
    primaryLock,
    key,
    lockTs: startTs,
    txnSize,
    lockType: op === Op.Delete ? Op.Delete : Op.Put,
    lockTtl,
    forUpdateTs: pessimisticLock?.forUpdateTs ?? 0n,
    minCommitTs: maxBigInt(maxBigInt(pessimisticLock?.minCommitTs ?? 0n, minCommitTs), commitTs),
    extraData: extraData ?? pessimisticLock?.extraData ?? noBytes,
    useAsyncCommit: commitTs > 0n,
    secondaries: commitTs > 0n && isPrimary ? secondaries : [],
  })
}

function commitInOnePhase(
  mutation: Mutation,
  state: KeyState,
  startTs: bigint,
  commitTs: bigint,
  keys: KeyStates,
): void {
  const { key } = mutation
  const value = valueOf(mutation)
  const isShort = value !== undefined && value.length <= MAX_SHORT_VALUE_BYTES
  if (value !== undefined && !isShort) keys.putValue(key, startTs, value)
  const op = value === undefined ? Op.Delete : Op.Put
  keys.putRecord(key, commitTs, writeInfoOf(startTs, op, isShort ? value : noBytes))
  if (state.lock !== undefined) keys.unlock(key)
}

const valueOf = ({ op, value }: Mutation): Uint8Array | undefined => (op === Op.Delete ? undefined : value)
