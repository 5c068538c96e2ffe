import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import type { TextValue } from '#locales/text'

const codes: Readonly<Record<string, ErrorCode>> = {
  ENOENT: 'DISK_NOT_FOUND',
  EEXIST: 'DISK_ALREADY_EXISTS',
  ENOSPC: 'DISK_FULL',
}

/**
 * Awaits a file operation, and converts its error into one that reads like `Cannot write rows.csv: …`.
 * @throws SandboxError DISK_NOT_FOUND, DISK_ALREADY_EXISTS, DISK_FULL, DISK_IO
 */
export async function withReadableError<Result>(action: TextValue, work: Promise<Result>): Promise<Result> {
  try {
    return await work
  } catch (thrown) {
    throw readableError(action, thrown)
  }
}

/** Converts the error of a file operation, as {@link withReadableError} does. */
export function readableError(action: TextValue, thrown: unknown): SandboxError {
  if (SandboxError.is(thrown)) return thrown
  const { code = '', message } = thrown as NodeJS.ErrnoException
  const reason = code === 'ENOENT' ? text('fileErrors.noSuchFile') : message
  return new SandboxError(codes[code] ?? 'DISK_IO', text('fileErrors.fileFailed', { action, reason }), {
    cause: thrown,
  })
}
