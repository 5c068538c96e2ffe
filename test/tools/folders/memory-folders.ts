// Folders in memory. This file does not import vitest, so scripts can use it, too.
import { readFile } from 'node:fs/promises'
import { gunzipSync } from 'node:zlib'
import type { FolderAccess, FolderEntry } from '#base/env/folder-access'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Files } from '#test/database/raw-engines/support/damaged-files'

/** Returns the files in a .tar.gz file. */
export async function readArchive(path: string): Promise<Files> {
  const files: Files = new Map()
  const archive = gunzipSync(await readFile(path))
  const field = (start: number, length: number) => archive.toString('utf8', start, start + length).replace(/\0.*/s, '')
  for (let at = 0, size; archive[at]; at += 512 + 512 * Math.ceil(size / 512)) {
    size = parseInt(field(at + 124, 12), 8)
    if (field(at + 156, 1) === '0') files.set(field(at, 100), archive.subarray(at + 512, at + 512 + size))
  }
  return files
}

/** Reads files in memory, and adds the path of each read to `reads`. */
export function accessTo(files: Files, reads: string[] = []): FolderAccess {
  const entryOf = (bytes?: Uint8Array): FolderEntry => ({
    isDirectory: !bytes,
    size: bytes?.length ?? 0,
    modifiedAtMs: 1,
  })
  return {
    list(directory) {
      const entries = new Map<string, FolderEntry>()
      for (const [path, bytes] of files) {
        if (!path.startsWith(`${directory}/`)) continue
        const [name = '', below] = path.slice(directory.length + 1).split('/')
        entries.set(name, entryOf(below === undefined ? bytes : undefined))
      }
      return Promise.resolve(entries.size === 0 ? undefined : entries)
    },
    read(path, position, length) {
      reads.push(path)
      const bytes = files.get(path)
      if (bytes === undefined) return Promise.reject(new SandboxError('DISK_NOT_FOUND', `${path} does not exist.`))
      return Promise.resolve({ ...entryOf(bytes), bytes: new Uint8Array(bytes.subarray(position, position + length)) })
    },
    isLocked: () => Promise.resolve(false),
  }
}
