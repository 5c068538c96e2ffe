// The sizes of the files and pipes that are read whole. docs/reference/limits.md lists them with all other limits of input.

import { text } from '#locales/base/text'
import { MEBIBYTE } from './budget'
import { SandboxError } from './errors/sandbox-error'

/** The largest size of each kind of input, in bytes. */
export const maxInputBytes = {
  savedCluster: 512 * MEBIBYTE,
  statements: 256 * MEBIBYTE,
  value: 64 * MEBIBYTE,
  operations: 64 * MEBIBYTE,
  code: 64 * MEBIBYTE,
  message: 10 * MEBIBYTE,
  run: 4 * MEBIBYTE,
  vector: 4 * MEBIBYTE,
  configuration: MEBIBYTE,
  secrets: MEBIBYTE,
} as const

export type InputKind = keyof typeof maxInputBytes

/**
 * Checks the size of an input, or of the part that has arrived.
 * @param name the name of the file, or undefined for standard input
 * @throws SandboxError RUN_FILE_INVALID for a run or operations, otherwise INVALID_ARGUMENT
 */
export function checkInputSize(kind: InputKind, bytes: number, name?: string): void {
  const maxBytes = maxInputBytes[kind]
  if (bytes <= maxBytes) return
  const message = text('inputErrors.tooLarge', {
    input: name ?? text('inputErrors.standardInput'),
    size: maxBytes / MEBIBYTE,
    what: text(`inputErrors.kinds.${kind}`),
  })
  const code = kind === 'run' || kind === 'operations' ? 'RUN_FILE_INVALID' : 'INVALID_ARGUMENT'
  throw new SandboxError(code, message, { details: { maxBytes } })
}

/** Reads a file that a user has named. @throws SandboxError DISK_*, the errors of {@link checkInputSize} */
export async function readInputFile(
  disk: {
    readFile(path: string): Promise<Uint8Array>
    status(path: string): Promise<{ readonly size: number } | undefined>
  },
  path: string,
  kind: InputKind,
): Promise<Uint8Array> {
  checkInputSize(kind, (await disk.status(path))?.size ?? 0, path)
  return disk.readFile(path)
}
