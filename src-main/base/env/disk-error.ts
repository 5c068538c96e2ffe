import { text } from '#locales/base/text'
import type { Text } from '#locales/text'
import type { ErrorCode } from '../errors/error-codes'
import { SandboxError } from '../errors/sandbox-error'
import type { OpenOptions } from './disk'

export type DiskErrorCode = Extract<ErrorCode, `DISK_${string}`>

/** The operations of a disk, as faults, traces and errors name them. */
export type DiskOperation =
  | 'open'
  | 'create'
  | 'read'
  | 'write'
  | 'truncate'
  | 'sync'
  | 'size'
  | 'close'
  | 'rename'
  | 'remove'
  | 'list'
  | 'make-directory'
  | 'make-private'
  | 'status'
  | 'capacity'
  | 'sync-directory'
  | 'lock'

/** Creates the error for a failed disk operation, with the operation and the path in its message and details. */
export function diskError(
  code: DiskErrorCode,
  operation: DiskOperation,
  path: string,
  reason: Text | string = text(`diskErrors.${code}`),
  cause?: unknown,
  advice?: Text,
): SandboxError {
  return new SandboxError(code, text('diskErrors.failed', { operation, path, reason }), {
    advice,
    details: { operation, path },
    ...(cause !== undefined && { cause }),
  })
}

/**
 * Checks that a position or length is a safe integer of at least 0.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkByteCount(value: number, label: string, path: string): void {
  if (Number.isSafeInteger(value) && value >= 0) return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.byteCount', { label, path, value }), {
    details: { path },
  })
}

/**
 * Checks that a file was not opened read-only.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkWritable(readOnly: boolean, operation: DiskOperation, path: string): void {
  if (!readOnly) return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.readOnlyFile', { operation, path }), {
    details: { operation, path },
  })
}

/**
 * Checks that `readOnly` is not combined with a mode that creates the file.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkOpenOptions({ mode, readOnly }: OpenOptions, path: string): void {
  if (readOnly !== true || mode === 'open') return
  throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.readOnlyMode', { path }), { details: { path } })
}

/** Turns DISK_NOT_FOUND into undefined, for use in `catch`. It rethrows any other error. */
export function ignoreNotFound(thrown: unknown): undefined {
  if (!SandboxError.is(thrown, 'DISK_NOT_FOUND')) throw thrown
}
