import { constants, promises as fs, type Stats } from 'node:fs'
import { SandboxError } from '#base/errors/sandbox-error'
import type { FolderAccess, FolderEntry } from '../folder-access'
import { diskIoError, systemErrorName } from './disk-io-error'

const entryOf = (stats: Stats): FolderEntry => ({
  isDirectory: stats.isDirectory(),
  size: stats.size,
  modifiedAtMs: stats.mtimeMs,
})

/** The errors of a path that leads to nothing, as a broken link does. */
const isAbsent = (error: unknown): boolean => ['ENOENT', 'ENOTDIR', 'ELOOP'].includes(systemErrorName(error) ?? '')

/** Reads the folders of this machine. */
export const realFolderAccess: FolderAccess = {
  async list(path) {
    const unlessAbsent = (error: unknown): undefined => {
      if (!isAbsent(error)) throw diskIoError('list', path, error)
    }
    const names = await fs.readdir(path).catch(unlessAbsent)
    if (names === undefined) return undefined
    const entries = new Map<string, FolderEntry>()
    for (const name of names.sort()) {
      const stats = await fs.stat(`${path}/${name}`).catch(unlessAbsent)
      // A read of a pipe or a device may never end.
      if (stats?.isFile() === true || stats?.isDirectory() === true) entries.set(name, entryOf(stats))
    }
    return entries
  },

  async read(path, position, length) {
    let file: fs.FileHandle | undefined
    try {
      file = await fs.open(path, constants.O_RDONLY | constants.O_NONBLOCK)
      const bytes = new Uint8Array(length)
      let count = 0
      for (let added = -1; added !== 0 && count < length; count += added)
        added = (await file.read(bytes, count, length - count, position + count)).bytesRead
      return { ...entryOf(await file.stat()), bytes: bytes.subarray(0, count) }
    } catch (cause) {
      const error = diskIoError('read', path, cause)
      throw systemErrorName(cause) === 'EIO' ? new SandboxError('ENGINE_CORRUPTION', error.fullText, { cause }) : error
    } finally {
      await file?.close()
    }
  },

  async isLocked(path) {
    try {
      // Elsewhere the file must not be opened: closing it would release a lock that this process holds.
      if (process.platform === 'win32') return await fs.readFile(path).then(() => false)
      const { dev, ino } = await fs.stat(path, { bigint: true })
      // Linux names the file as MAJOR:MINOR:INODE. Layered file systems report another device to `stat`.
      const isLayered = ((dev >> 8n) & 0xfffn) === 0n
      const hex = (number: bigint) => number.toString(16).padStart(2, '0')
      const device = `${hex((dev >> 8n) & 0xfffn)}:${hex((dev & 0xffn) | ((dev >> 12n) & 0xfff00n))}`
      return (await fs.readFile('/proc/locks', 'utf8')).includes(isLayered ? `:${ino} ` : ` ${device}:${ino} `)
    } catch (error) {
      // Without the file, or without /proc, nothing is known.
      return systemErrorName(error) === 'EBUSY'
    }
  },
}
