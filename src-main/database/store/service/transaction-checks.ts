import type { TransactionalRead } from '#database/engine/transactions/isolation'
import { MAX_SHORT_VALUE_BYTES } from '#database/engine/transactions/key-states'
import { MAX_TS } from '#database/engine/transactions/transaction-records'
import { isEmptyRange, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { RawEngineLimits } from '#database/raw-engines/limits'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import {
  IsolationLevel,
  Op,
  type Context,
  type Mutation,
  type TxnPessimisticLockRequest,
  type TxnPrewriteRequest,
} from '#proto/dingodb/store_pb'
import { checkKey, checkValue, describeBytes, describeRange } from './request-checks'

/** The maximum number of keys or mutations in a request. */
export const MAX_REQUEST_KEYS = 4_096
/** The maximum number of rows or locks in a response. */
const MAX_RESPONSE_ROWS = 40_960
/** The approximate size limit of a response. */
export const MAX_RESPONSE_BYTES = 60 * 1024 * 1024
const MAX_EXTRA_DATA_BYTES = 8_192
/** The space in a lock for its numbers and a short value. */
const LOCK_OVERHEAD_BYTES = 128 + MAX_SHORT_VALUE_BYTES
/** The space for the tag and the length of a key in a lock. */
const KEY_HEADER_BYTES = 4

// The checks below throw SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, unless noted.

/** Checks that required fields are set: bytes must not be empty, and numbers must be from 1 to `MAX_TS`. */
export function checkRequired(fields: Readonly<Record<string, bigint | Uint8Array>>): void {
  for (const [name, value] of Object.entries(fields)) {
    const isSet = typeof value === 'bigint' ? value > 0n : value.length > 0
    if (!isSet) throw illegalParameter(text('storeRequests.missingField', { name }))
    // Some requests have unsigned fields, but a lock stores them as signed.
    if (typeof value !== 'bigint' || value <= MAX_TS) continue
    throw illegalParameter(text('storeRequests.timestampTooLarge', { name, value: String(value), max: String(MAX_TS) }))
  }
}

/** Checks that required numbers are not 0. As in DingoDB, they may be negative. */
export function checkNotZero(fields: Readonly<Record<string, bigint>>): void {
  for (const [name, value] of Object.entries(fields))
    if (value === 0n) throw illegalParameter(text('storeRequests.missingField', { name }))
}

/**
 * Checks that a range has both bounds, and is not empty.
 * @throws SandboxError DINGODB_ERROR with `errno` for an empty range
 */
export function checkRangeOrder(range: KeyRange, errno: Errno): void {
  checkRequired({ start_key: range.start, end_key: range.end })
  if (isEmptyRange(range))
    throw dingoError(errno, text('storeRequests.emptyRange', { range: text.key(describeRange(range)) }))
}

/** Checks that a request has at least one key or mutation, and not too many. */
export function checkCount(count: number, fieldName: string): void {
  if (count === 0) throw illegalParameter(text('storeRequests.missingField', { name: fieldName }))
  if (count > MAX_REQUEST_KEYS)
    throw illegalParameter(text('storeRequests.tooManyKeys', { count, fieldName, max: MAX_REQUEST_KEYS }))
}

/** Checks the row limits of a scan, and returns the one that applies: the stream's, if it is set. */
export function checkRowLimit(limit: number, streamLimit = 0): number {
  const effectiveLimit = streamLimit > 0 ? streamLimit : limit
  if (effectiveLimit > 0 && limit <= MAX_RESPONSE_ROWS && streamLimit <= MAX_RESPONSE_ROWS) return effectiveLimit
  throw illegalParameter(text('storeRequests.invalidLimit', { effectiveLimit, max: MAX_RESPONSE_ROWS }))
}

export function checkCommitTs(startTs: bigint, commitTs: bigint): void {
  if (commitTs > startTs) return
  throw illegalParameter(text('storeRequests.earlyCommit', { commitTs: String(commitTs), startTs: String(startTs) }))
}

/**
 * Checks a lock's primary and secondary keys. Other clients resolve the lock through them, so an invalid one would
 * leave it in place forever.
 */
function checkLockKeys(keys: readonly Uint8Array[], mutations: readonly Mutation[], limits: RawEngineLimits): void {
  for (const key of keys) {
    checkKey(key, limits)
    if (isTransactionalKey(key)) continue
    throw illegalParameter(text('storeRequests.rawKeyInLock', { key: text.key(describeBytes(key)) }))
  }
  const bytes = keys.reduce((sum, key) => sum + KEY_HEADER_BYTES + key.length, 0)
  for (const { key } of mutations) checkLockPart(bytes + key.length, limits)
}

/** Keys and extra data each get half of a lock, because a prewrite can keep the data of an earlier request. */
function checkLockPart(bytes: number, { maxValueBytes }: RawEngineLimits): void {
  const most = Math.floor((maxValueBytes - LOCK_OVERHEAD_BYTES) / 2)
  if (bytes > most) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeErrors.longLock', { bytes, most }))
}

/**
 * Checks a prewrite's primary and secondary keys, the sizes of its values and locks, and its number of pessimistic checks.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, EKEY_INVALID
 */
export function checkPrewrite(
  { mutations, pessimisticChecks, primaryLock, secondaries, lockExtraDatas }: TxnPrewriteRequest,
  limits: RawEngineLimits,
): void {
  checkLockKeys([primaryLock, ...secondaries], mutations, limits)
  for (const { value } of mutations) checkValue(value, limits)
  for (const { extraData } of lockExtraDatas) checkLockPart(extraData.length, limits)
  if (pessimisticChecks.length > 0 && pessimisticChecks.length !== mutations.length) {
    throw illegalParameter(
      text('storeRequests.checkCount', { checks: pessimisticChecks.length, mutations: mutations.length }),
    )
  }
}

/**
 * Checks the primary key and the mutations of a request for pessimistic locks.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, EKEY_INVALID
 */
export function checkPessimisticLock(
  { mutations, primaryLock }: TxnPessimisticLockRequest,
  limits: RawEngineLimits,
): void {
  checkLockKeys([primaryLock], mutations, limits)
  for (const { op, value } of mutations) {
    if (op !== Op.Lock) throw illegalParameter(text('storeRequests.notLock', { op: Op[op] ?? String(op) }))
    checkLockPart(value.length, limits)
    if (value.length <= MAX_EXTRA_DATA_BYTES) continue
    throw illegalParameter(text('storeRequests.longLockData', { bytes: value.length, max: MAX_EXTRA_DATA_BYTES }))
  }
}

/** Returns the options of a transactional read. The request must name its isolation level. */
export function readOptionsOf(context: Context | undefined, startTs: bigint): TransactionalRead {
  const level = context?.isolationLevel
  if (level !== IsolationLevel.SnapshotIsolation && level !== IsolationLevel.ReadCommitted) {
    throw illegalParameter(text('storeRequests.noIsolation'))
  }
  const isolation = level === IsolationLevel.SnapshotIsolation ? 'snapshot' : 'read-committed'
  return { startTs, isolation, resolvedLocks: new Set(context?.resolvedLocks) }
}

const illegalParameter = (message: Text): Error => dingoError(Errno.EILLEGAL_PARAMTETERS, message)
