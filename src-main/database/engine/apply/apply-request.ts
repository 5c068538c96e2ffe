import { compareBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import type { SandboxError } from '#base/errors/sandbox-error'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { CommandRequest } from '../command/command-codec'
import type { PendingChanges } from './pending-changes'

/** The result of a request: one state per key, if its kind has any, or the error that refuses the whole command. */
export type RequestResult = readonly boolean[] | { readonly refusedWith: SandboxError }

const NO_STATES: readonly boolean[] = []

/** Returns the plain keys whose current values a request needs. */
export function keysRead({ kind, entries, keys }: CommandRequest): readonly Uint8Array[] {
  if (kind === 'delete-batch') return keys
  return kind === 'put-if-absent' || kind === 'compare-and-set' ? entries.map(({ key }) => key) : []
}

/**
 * Adds the changes of a request. They must depend only on the request and the previous state, so that they are the same on
 * all replicas. As in DingoDB, all conditions refer to the state before the request, even if it repeats a key.
 */
export function applyRequest(request: CommandRequest, changes: PendingChanges): RequestResult {
  const { keys, decidedAtMs } = request
  switch (request.kind) {
    case 'put':
      // The entry has each key with its timestamp, as `encodeCommand` wrote it.
      for (const { key, value } of request.entries) changes.putVersion(key, value)
      return NO_STATES
    case 'put-if-absent':
      return putIfAbsent(request, changes)
    case 'compare-and-set':
      return request.isAtomic ? compareAndSetAtomically(request, changes) : compareAndSetEach(request, changes)
    case 'delete-batch': {
      const existed = keys.map((key) => changes.valueOf(key, decidedAtMs) !== undefined)
      for (const key of keys) changes.delete(key, request)
      return existed
    }
    case 'delete-range':
      for (const range of request.ranges) changes.deleteRange(range)
      changes.historyStartTs = request.ts
      return NO_STATES
    case 'delete-versions':
      changes.raiseSafePoint(request.ts)
      for (const key of keys) changes.deleteVersion(key)
      return NO_STATES
  }
}

function putIfAbsent(request: CommandRequest, changes: PendingChanges): RequestResult {
  const { entries, isAtomic, decidedAtMs } = request
  const areAbsent = entries.map(({ key }) => changes.valueOf(key, decidedAtMs) === undefined)
  if (isAtomic && areAbsent.includes(false)) return entries.map(() => false)
  for (const { key, value } of entries.filter((_, position) => areAbsent[position])) changes.put(key, value, request)
  return areAbsent
}

function compareAndSetEach(request: CommandRequest, changes: PendingChanges): RequestResult {
  const { entries, expectedValues, decidedAtMs } = request
  const areExpected = entries.map(
    ({ key }, position) => compare(changes.valueOf(key, decidedAtMs), expectedValues[position]) === 'equal',
  )
  for (const entry of entries.filter((_, position) => areExpected[position])) putOrDelete(entry, request, changes)
  return areExpected
}

function compareAndSetAtomically(request: CommandRequest, changes: PendingChanges): RequestResult {
  const { entries, expectedValues, decidedAtMs } = request
  for (const [position, { key }] of entries.entries()) {
    const outcome = compare(changes.valueOf(key, decidedAtMs), expectedValues[position])
    if (outcome === 'equal') continue
    if (outcome === 'different') return entries.map(() => false)
    return {
      refusedWith: dingoError(Errno.EKEY_NOT_FOUND, text('storeErrors.missingKey'), { details: { position } }),
    }
  }
  for (const entry of entries) putOrDelete(entry, request, changes)
  return entries.map(() => true)
}

/** An empty expected value matches a missing key or an empty value. */
function compare(
  currentValue: Uint8Array | undefined,
  expectedValue: Uint8Array = noBytes,
): 'equal' | 'different' | 'missing' {
  if (currentValue === undefined) return expectedValue.length === 0 ? 'equal' : 'missing'
  return compareBytes(currentValue, expectedValue) === 0 ? 'equal' : 'different'
}

/** Writes the new value of a compare-and-set, or deletes the key if the value is empty. */
function putOrDelete({ key, value }: KeyValue, request: CommandRequest, changes: PendingChanges): void {
  if (value.length === 0) changes.delete(key, request)
  else changes.put(key, value, request)
}
