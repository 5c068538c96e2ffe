import { constants } from 'node:fs'
import * as fs from 'node:fs/promises'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { DirectoryEntry, Disk, DiskCapacity, DiskFile, DiskLock, FileStatus, OpenOptions } from '../disk'
import { checkOpenOptions, diskError, type DiskOperation } from '../disk-error'
import { compareNames, isAtOrBelow, normalizePath } from '../disk-path'
import { FileReplacer, readWholeFile } from '../replace-file'
import { diskIoError, systemErrorName } from './disk-io-error'
import { makeDirectories } from './make-directories'
import { isTrustedDirectory, makeDirectoryPrivate, ownAccount, PRIVATE_FILE_MODE } from './ownership'
import { RealDiskFile } from './real-disk-file'
import { retryWhileBusy } from './retry-while-busy'

/**
 * A {@link Disk} on the operating system's file system. Only this account can read new files. Windows cannot sync
 * directories, so names there are as durable as the NTFS journal makes them.
 */
export class RealDisk implements Disk {
  readonly #replacer = new FileReplacer(this)
  readonly #account: number | undefined

  /** `account` is the user id whose directories are trusted. Default: that of this process. */
  constructor(options: { readonly account?: number } = {}) {
    this.#account = options.account ?? ownAccount()
  }

  open(path: string, options: OpenOptions): Promise<DiskFile> {
    return run('open', path, async (diskPath) => {
      checkOpenOptions(options, diskPath)
      const { mode, readOnly = false } = options
      const handle = await fs.open(diskPath, openFlags(mode, readOnly), PRIVATE_FILE_MODE)
      // Every system lets us open a directory for reading, and Windows even for writing.
      if (await isDirectory(handle)) {
        await handle.close()
        throw diskError('DISK_IO', 'open', diskPath, 'it is a directory')
      }
      return new RealDiskFile(diskPath, handle, readOnly)
    })
  }

  rename(from: string, to: string): Promise<void> {
    return run('rename', from, async (source) => {
      const target = normalizePath(to)
      const sourceStatus = await statusOf(source)
      if (sourceStatus === undefined) throw diskError('DISK_NOT_FOUND', 'rename', source)
      if (source === target) return
      if (isAtOrBelow(target, source)) {
        throw new SandboxError('INVALID_ARGUMENT', text('argumentErrors.moveIntoItself', { source, target }), {
          details: { from: source, to: target },
        })
      }
      // Systems differ in what may replace a directory, so nothing may.
      const targetStatus = await statusOf(target)
      if (targetStatus !== undefined && (targetStatus.kind === 'directory' || sourceStatus.kind === 'directory')) {
        throw diskError('DISK_ALREADY_EXISTS', 'rename', target)
      }
      await retryWhileBusy(() => fs.rename(source, target))
    })
  }

  remove(path: string): Promise<void> {
    return run('remove', path, (diskPath) => retryWhileBusy(() => fs.rm(diskPath, { recursive: true })))
  }

  removeEmptyDirectory(path: string): Promise<void> {
    return run('remove', path, (diskPath) => fs.rmdir(diskPath))
  }

  list(path: string): Promise<readonly DirectoryEntry[]> {
    return run('list', path, async (diskPath) => {
      const entries = await fs.readdir(diskPath, { withFileTypes: true })
      return entries
        .map((entry): DirectoryEntry => ({ name: entry.name, kind: entry.isDirectory() ? 'directory' : 'file' }))
        .sort((left, right) => compareNames(left.name, right.name))
    })
  }

  makeDirectory(path: string): Promise<void> {
    return run('make-directory', path, async (diskPath) => {
      try {
        await makeDirectories(diskPath)
      } catch (error) {
        if (!['ENOTDIR', 'EEXIST'].includes(systemErrorName(error) ?? '')) throw error
        throw diskError('DISK_ALREADY_EXISTS', 'make-directory', diskPath, 'a part of the path is a file', error)
      }
    })
  }

  isTrusted(directory: string): Promise<boolean> {
    return run('status', directory, (diskPath) => isTrustedDirectory(this.#account, diskPath))
  }

  makePrivate(directory: string): Promise<void> {
    return run('make-private', directory, (diskPath) => makeDirectoryPrivate(this.#account, diskPath))
  }

  status(path: string): Promise<FileStatus | undefined> {
    return run('status', path, statusOf)
  }

  capacity(path: string): Promise<DiskCapacity> {
    return run('capacity', path, async (diskPath) => {
      const { bsize, blocks, bavail } = await fs.statfs(diskPath)
      return { totalBytes: bsize * blocks, freeBytes: bsize * bavail }
    })
  }

  syncDirectory(path: string): Promise<void> {
    return run('sync-directory', path, async (diskPath) => {
      if ((await statusOf(diskPath))?.kind !== 'directory') {
        throw diskError('DISK_NOT_FOUND', 'sync-directory', diskPath, 'the directory does not exist')
      }
      if (process.platform === 'win32') return
      const handle = await fs.open(diskPath, 'r')
      try {
        await handle.sync()
      } finally {
        await handle.close()
      }
    })
  }

  readFile(path: string): Promise<Uint8Array> {
    return readWholeFile(this, path)
  }

  replaceFile(path: string, bytes: Uint8Array): Promise<void> {
    return run('write', path, (diskPath) => this.#replacer.replace(diskPath, bytes))
  }

  lock(directory: string): Promise<DiskLock> {
    return run('lock', directory, async (diskPath) => {
      if ((await statusOf(diskPath))?.kind !== 'directory') {
        throw diskError('DISK_NOT_FOUND', 'lock', diskPath, 'the directory does not exist')
      }
      // Short commands lock nothing, and start faster without this code.
      return (await import('./directory-lock')).lockDirectory(diskPath)
    })
  }
}

function openFlags(mode: OpenOptions['mode'], readOnly: boolean): number {
  if (readOnly) return constants.O_RDONLY
  switch (mode) {
    case 'open':
      return constants.O_RDWR
    case 'create':
      return constants.O_RDWR | constants.O_CREAT | constants.O_EXCL
    case 'open-or-create':
      return constants.O_RDWR | constants.O_CREAT
  }
}

async function isDirectory(handle: fs.FileHandle): Promise<boolean> {
  return (await handle.stat()).isDirectory()
}

const STAT_BLOCK_BYTES = 512
/** The unallocated size from which a file counts as sparse. Some file systems keep short files without any block. */
const MIN_HOLE_BYTES = 1024 * 1024

async function statusOf(path: string): Promise<FileStatus | undefined> {
  try {
    const stats = await fs.stat(path)
    if (stats.isDirectory()) return { kind: 'directory', size: 0 }
    const allocatedBytes = stats.blocks * STAT_BLOCK_BYTES
    return { kind: 'file', size: stats.size, ...(stats.size - allocatedBytes >= MIN_HOLE_BYTES && { allocatedBytes }) }
  } catch (error) {
    const name = systemErrorName(error)
    if (name === 'ENOENT' || name === 'ENOTDIR') return undefined
    throw error
  }
}

async function run<T>(operation: DiskOperation, path: string, body: (diskPath: string) => Promise<T>): Promise<T> {
  const diskPath = normalizePath(path)
  try {
    return await body(diskPath)
  } catch (error) {
    throw error instanceof SandboxError ? error : diskIoError(operation, diskPath, error)
  }
}
