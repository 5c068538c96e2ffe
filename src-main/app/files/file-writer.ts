// Commands and the window write every file that the user names through this module. A regular file is replaced
// atomically. Nothing else is replaced or truncated: links are followed, and pipes, devices and open files get the bytes.

import { constants, fstatSync, write } from 'node:fs'
import { access, open, rename, rm, stat, type FileHandle } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { systemErrorName } from '#base/env/real/disk-io-error'
import { retryWhileBusy } from '#base/env/real/retry-while-busy'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'
import { withReadableError } from './file-errors'
import { findWriteTarget } from './write-target'

/** A file that is written in chunks. Every method can throw SandboxError DISK_*. */
export interface FileWriter {
  /** Whether the path leads to the standard output of this process. */
  readonly isStandardOutput?: boolean | undefined
  /** Whether it is a regular file, so that nothing sees its bytes before `finish`. */
  readonly isRegularFile?: boolean | undefined
  write(bytes: Uint8Array): Promise<void>
  /** Syncs and closes the file, and gives it its final name. */
  finish(): Promise<void>
  /** Closes an incomplete file. Returns the path of the partial file, or undefined if none is left. */
  abandon(partialFile?: 'keep' | 'remove'): Promise<string | undefined>
}

/** Only the owner may read a saved file, because rows, values and traces may be confidential. */
const PRIVATE_MODE = 0o600
const MAX_POLL_MS = 50
/** Most file systems allow names of 255 bytes, which must include the ending of a partial file. */
const MAX_STEM_BYTES = 240

/**
 * Opens a path for writing. The name of a regular file ends with `.partial` until it is complete.
 * @param signal ends the wait for the reader of a pipe
 * @throws SandboxError INVALID_ARGUMENT for an empty path, DISK_NOT_FOUND for a missing folder, DISK_FULL, DISK_IO, CANCELLED
 */
export async function openWriter(path: string, signal?: AbortSignal): Promise<FileWriter> {
  if (path === '') throw new SandboxError('INVALID_ARGUMENT', text('fileErrors.emptyPath'))
  const action = text('fileErrors.writeFile', { path })
  const writer = await withReadableError(action, openTarget(path, signal))
  return {
    isStandardOutput: writer.isStandardOutput,
    isRegularFile: writer.isRegularFile,
    write: (bytes) => withReadableError(action, writer.write(bytes)),
    finish: () => withReadableError(action, writer.finish()),
    abandon: (partialFile) => withReadableError(action, writer.abandon(partialFile)),
  }
}

/** Writes all chunks and finishes the file. A failure leaves no partial file. @throws the errors of the writer and the chunks */
export async function writeWhole(
  writer: FileWriter,
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<void> {
  try {
    for await (const chunk of chunks) await writer.write(chunk)
    await writer.finish()
  } catch (thrown) {
    // The first error says why the file was not saved.
    await writer.abandon('remove').catch(() => undefined)
    throw thrown
  }
}

async function openTarget(path: string, signal: AbortSignal | undefined): Promise<FileWriter> {
  const target = await findWriteTarget(path)
  if (target.kind === 'file') {
    // A rename would also replace a file that the user has made read-only.
    if (target.exists) await access(target.path, constants.W_OK)
    return openReplacement(target.path)
  }
  // A shared descriptor keeps the position at which the caller continues, and must stay open.
  const stream =
    target.kind === 'stream'
      ? await openStream(target.path, signal)
      : { fd: target.descriptor, close: () => Promise.resolve() }
  return {
    isStandardOutput: leadsToStandardOutput(stream.fd),
    async write(bytes) {
      for (let offset = 0; offset < bytes.length;) {
        const rest = bytes.subarray(offset)
        offset += (await pollWhile('EAGAIN', signal, () => promisify(write)(stream.fd, rest))).bytesWritten
      }
    },
    finish: () => stream.close(),
    abandon: () => stream.close().then(() => undefined),
  }
}

/** Another descriptor can have the same pipe or file open, as after `3>&1`. */
function leadsToStandardOutput(descriptor: number): boolean {
  if (descriptor === 1 || process.platform === 'win32') return descriptor === 1
  const file = fstatSync(descriptor, { bigint: true })
  const output = fstatSync(1, { bigint: true })
  return !file.isCharacterDevice() && file.dev === output.dev && file.ino === output.ino
}

async function openStream(path: string, signal: AbortSignal | undefined): Promise<FileHandle> {
  const { O_WRONLY, O_APPEND, O_NONBLOCK } = constants
  if (process.platform === 'win32') return open(path, O_WRONLY)
  if (!(await stat(path)).isFIFO()) return open(path, O_WRONLY | O_APPEND)
  // Ctrl+C could not end a call that blocks until the pipe has a reader.
  return pollWhile('ENXIO', signal, () => open(path, O_WRONLY | O_NONBLOCK))
}

async function pollWhile<Result>(
  errorName: string,
  signal: AbortSignal | undefined,
  work: () => Promise<Result>,
): Promise<Result> {
  for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, MAX_POLL_MS)) {
    try {
      return await work()
    } catch (thrown) {
      if (systemErrorName(thrown) !== errorName) throw thrown
    }
    if (signal?.aborted === true) throw new SandboxError('CANCELLED', text('fileErrors.interrupted'))
    await sleep(pauseMs)
  }
}

async function openReplacement(path: string): Promise<FileWriter> {
  const { file, partialPath } = await createPartialFile(path)
  let isEmpty = true
  return {
    isRegularFile: true,
    write(bytes) {
      isEmpty &&= bytes.length === 0
      // On a file handle, `writeFile` continues where the previous write ended.
      return file.writeFile(bytes)
    },
    async finish() {
      await file.sync()
      await file.close()
      await retryWhileBusy(() => rename(partialPath, path))
      await syncFolder(dirname(path))
    },
    async abandon(partialFile = 'keep') {
      await file.close()
      if (partialFile === 'keep' && !isEmpty) return partialPath
      await rm(partialPath)
      return undefined
    },
  }
}

/** Creates a file under a free name. An existing one may be a link, be readable by others, or have another writer. */
async function createPartialFile(path: string): Promise<{ file: FileHandle; partialPath: string }> {
  let stem = path
  while (Buffer.byteLength(basename(stem)) > MAX_STEM_BYTES) stem = stem.replace(/.$/su, '')
  for (let attempt = 1; ; attempt += 1) {
    const partialPath = attempt === 1 ? `${stem}.partial` : `${stem}.${attempt}.partial`
    try {
      return { file: await open(partialPath, 'wx', PRIVATE_MODE), partialPath }
    } catch (thrown) {
      if (systemErrorName(thrown) !== 'EEXIST') throw thrown
    }
  }
}

async function syncFolder(path: string): Promise<void> {
  try {
    const folder = await open(path, 'r')
    await folder.sync().finally(() => folder.close())
  } catch {
    // The file is already saved, and Windows and some network file systems cannot sync a folder.
  }
}
