import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { WriteConflict_Reason, type TxnResultInfo } from '#proto/dingodb/store_pb'

/** Returns the error for a transaction that reaches its time limit while it waits for a lock. */
export const rowLockedError = (): SandboxError => new SandboxError('CLIENT_CONFLICT', text('requestErrors.rowLocked'))

/** Returns the CLIENT_CONFLICT for a store's refusal. */
export function conflictFromResult({ writeConflict, txnNotFound }: TxnResultInfo): SandboxError {
  const key = writeConflict?.key ?? txnNotFound?.key ?? new Uint8Array()
  const wasRolledBack = writeConflict === undefined || writeConflict.reason === WriteConflict_Reason.SelfRolledBack
  if (wasRolledBack) return conflictError(key, text('requestErrors.rolledBack'))
  return conflictError(key, text('requestErrors.keyChanged', { key: text.key(key) }))
}

interface ConflictDetails {
  /** Whether the client gave up only to avoid a defect of DingoDB, and not because of another transaction. */
  readonly isPrecaution: true
}

/** Returns a CLIENT_CONFLICT, which says that nothing was written. */
export const conflictError = (key: Uint8Array, reason: Text, details?: ConflictDetails): SandboxError =>
  new SandboxError('CLIENT_CONFLICT', [reason, text('requestErrors.nothingWritten')], {
    advice: text('advice.beginAgain'),
    details: { key: bytesToHex(key), ...details },
  })

/** Returns the CLIENT_KEY_EXISTS for an insertion that has found a row. */
export function keyExistsError(key: Uint8Array): SandboxError {
  const message = text('requestErrors.keyExists', { key: text.key(key) })
  return new SandboxError('CLIENT_KEY_EXISTS', [message, text('requestErrors.nothingWritten')], {
    details: { key: bytesToHex(key) },
  })
}

/** Returns the CLIENT_CONFLICT for a transaction that gives up, because a late request could damage its commit. */
export const lateRequestConflict = (key: Uint8Array, details?: ConflictDetails): SandboxError =>
  conflictError(key, text('requestErrors.lateRequest', { key: text.key(key) }), details)

/** Returns the CLIENT_STILL_LOCKED for a transaction that has committed, but could not remove all its locks. */
export const stillLockedError = (): SandboxError =>
  new SandboxError('CLIENT_STILL_LOCKED', text('requestErrors.stillLocked'), { advice: text('advice.resolveLocks') })

/** Whether a store no longer knows if a transaction has committed. DingoDB's protocol has no error number for that. */
export function isCommitForgotten(thrown: unknown): boolean {
  const reason = SandboxError.from(thrown).text
  return reason !== undefined && 'id' in reason && reason.id === 'storeErrors.commitForgotten'
}
