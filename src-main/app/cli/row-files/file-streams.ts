import { createReadStream } from 'node:fs'
import { open, realpath, rename, rm, stat } from 'node:fs/promises'
import { addAbortSignal } from 'node:stream'
import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import type { Text } from '#locales/text'

/** A file that is written in chunks. Every method can throw SandboxError DISK_IO. */
export interface FileWriter {
  write(bytes: Uint8Array): Promise<void>
  /** Syncs and closes the file, and gives it its final name. */
  finish(): Promise<void>
  /** Closes an incomplete file. Returns the path of the partial file, or undefined if none is left. */
  abandon(): Promise<string | undefined>
}

/**
 * Yields the content of a file in chunks. The path `-` means standard input.
 * @throws SandboxError CANCELLED, DISK_NOT_FOUND, DISK_IO
 */
export async function* readChunks(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array, void, undefined> {
  const input = path === '-' ? process.stdin : createReadStream(path)
  try {
    for await (const chunk of addAbortSignal(signal, input)) yield chunk as Uint8Array
  } catch (thrown) {
    if (signal.aborted) throw new SandboxError('CANCELLED', text('commandErrors.readInterrupted'), { cause: thrown })
    throw readableError(text('commandErrors.readFile', { path }), thrown)
  }
}

/**
 * Returns a file's size in bytes, or undefined for `-`, pipes, devices, and an unreadable path, which {@link readChunks}
 * then reports.
 */
export async function regularFileSize(path: string): Promise<number | undefined> {
  // On macOS, a file that is opened as /dev/stdin or /dev/fd/N continues where it was left.
  if (path === '-' || /^\/dev\/(?:stdin|fd\/)/.test(path)) return undefined
  const stats = await stat(path).catch(() => undefined)
  return stats?.isFile() === true ? stats.size : undefined
}

/**
 * Opens a file for writing. Its name ends with `.partial` until it is complete, and only then replaces an existing
 * file.
 * @throws SandboxError DISK_NOT_FOUND for a missing folder, DISK_IO
 */
export async function openWriter(path: string): Promise<FileWriter> {
  const action = text('commandErrors.writeFile', { path })
  const stats = await stat(path).catch(() => undefined)
  const isFile = stats?.isFile() ?? false
  const finalPath = isFile ? await withReadableError(action, realpath(path)) : path
  // Pipes and devices cannot be replaced.
  const writePath = isFile || stats === undefined ? `${finalPath}.partial` : path
  // Only the owner may read the file, because rows may be confidential.
  const file = await withReadableError(action, open(writePath, 'w', 0o600))
  let isEmpty = true
  const finish = async () => {
    if (writePath !== finalPath) await file.sync()
    await file.close()
    if (writePath !== finalPath) await rename(writePath, finalPath)
  }
  const abandon = async () => {
    await file.close()
    if (writePath === finalPath) return undefined
    if (!isEmpty) return writePath
    await rm(writePath)
    return undefined
  }
  return {
    write: (bytes) => {
      isEmpty = false
      // On a file handle, `writeFile` continues where the previous write ended.
      return withReadableError(action, file.writeFile(bytes))
    },
    finish: () => withReadableError(action, finish()),
    abandon: () => withReadableError(action, abandon()),
  }
}

const codes: Readonly<Record<string, ErrorCode>> = { ENOENT: 'DISK_NOT_FOUND', EEXIST: 'DISK_ALREADY_EXISTS' }

/**
 * Awaits a file operation, and converts its error into one that reads like `Cannot write rows.csv: …`.
 * @throws SandboxError DISK_NOT_FOUND, DISK_ALREADY_EXISTS, DISK_IO
 */
export async function withReadableError<Result>(action: Text, work: Promise<Result>): Promise<Result> {
  try {
    return await work
  } catch (thrown) {
    throw readableError(action, thrown)
  }
}

function readableError(action: Text, thrown: unknown): SandboxError {
  if (SandboxError.is(thrown)) return thrown
  const { code = '', message } = thrown as NodeJS.ErrnoException
  const reason = code === 'ENOENT' ? text('commandErrors.noSuchFile') : message
  return new SandboxError(codes[code] ?? 'DISK_IO', text('commandErrors.fileFailed', { action, reason }), {
    cause: thrown,
  })
}
