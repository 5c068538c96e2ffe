import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { addAbortSignal } from 'node:stream'
import { setFlagsFromString } from 'node:v8'
import { MEBIBYTE } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import { readableError } from '../../files/file-errors'

/**
 * Yields the content of a file in chunks. The path `-` means standard input.
 * @throws SandboxError CANCELLED, DISK_NOT_FOUND, DISK_IO
 */
export async function* readChunks(path: string, signal: AbortSignal): AsyncGenerator<Uint8Array, void, undefined> {
  const input = path === '-' ? process.stdin : createReadStream(path)
  try {
    let lineBytes = 0
    for await (const chunk of addAbortSignal(signal, input) as AsyncIterable<Buffer>) {
      lineBytes = chunk.includes('\n') ? 0 : lineBytes + chunk.length
      // Each step of an import leaves a copy of a long value behind, and V8 would let its heap grow to hold them all.
      if (lineBytes > MEBIBYTE) setFlagsFromString('--optimize-for-size')
      yield chunk
    }
  } catch (thrown) {
    if (signal.aborted) throw new SandboxError('CANCELLED', 'Reading the file was interrupted.', { cause: thrown })
    throw readableError(`read ${path}`, thrown)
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
