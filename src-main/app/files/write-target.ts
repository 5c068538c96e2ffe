import { constants, type Stats } from 'node:fs'
import { lstat, readdir, readlink, realpath, stat } from 'node:fs/promises'
import { basename, dirname, isAbsolute, sep } from 'node:path'
import { systemErrorName } from '#base/env/real/disk-io-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/app/text'

/**
 * The thing that a path leads to after all links:
 * - `file` is a regular file, or a name that is still free.
 * - `descriptor` is a file that this process has open, such as /dev/stdout.
 * - `stream` is anything else, such as a pipe or a device.
 */
export type WriteTarget =
  | { readonly kind: 'file'; readonly path: string; readonly exists: boolean }
  | { readonly kind: 'descriptor'; readonly descriptor: number }
  | { readonly kind: 'stream'; readonly path: string }

const DESCRIPTOR_FOLDER = /^\/(?:dev|proc\/(\d+)(?:\/task\/\d+)?)\/fd$/
const STANDARD_DESCRIPTORS: ReadonlySet<number> = new Set([1, 2])

/** Finds out how a path must be written. @throws SandboxError DISK_IO; the errors of the file system */
export async function findWriteTarget(path: string, platform = process.platform): Promise<WriteTarget> {
  if (platform === 'win32') {
    // Node would create a file with the name of the device, and `stat` would use up a connection to a named pipe.
    if (/^(?:nul|con|prn|aux|com[1-9]|lpt[1-9])$/i.test(path)) return { kind: 'stream', path: `\\\\.\\${path}` }
    if (/^[\\/]{2}[.?][\\/](?:pipe[\\/]|[^\\/]+$)/i.test(path)) return { kind: 'stream', path }
  }
  // This call fails for a loop of links, and for a link that the system forbids this account to follow.
  const stats = await unlessMissing(stat(path))
  if (stats !== undefined && /^\d+$/.test(basename(path)) && platform !== 'win32') {
    const [folder, processId = process.pid] = DESCRIPTOR_FOLDER.exec(await realpath(dirname(path))) ?? []
    if (folder !== undefined)
      return Number(processId) === process.pid ? ownDescriptorTarget(path, stats) : { kind: 'stream', path }
  }
  if ((await unlessMissing(lstat(path)))?.isSymbolicLink() === true) {
    const next = await readlink(path)
    // `join` would shorten `link/..` without following the link.
    return findWriteTarget(isAbsolute(next) ? next : (await realpath(dirname(path))) + sep + next, platform)
  }
  return stats === undefined || stats.isFile()
    ? { kind: 'file', path, exists: stats !== undefined }
    : { kind: 'stream', path }
}

async function ownDescriptorTarget(path: string, stats: Stats): Promise<WriteTarget> {
  const descriptor = Number(basename(path))
  if (stats.isFile() || STANDARD_DESCRIPTORS.has(descriptor)) return { kind: 'descriptor', descriptor }
  // If the caller has not passed this number, it may be a pipe that Node itself reads, and the bytes would be lost.
  for (const name of stats.isFIFO() ? await readdir(dirname(path)) : [basename(path)]) {
    if (await isReaderOf(dirname(path) + sep + name, stats))
      throw new SandboxError('DISK_IO', text('fileErrors.notAnOutput', { path }))
  }
  // Opening the path again fails if the number belongs to a connection of this program.
  return { kind: 'stream', path }
}

/** Returns whether a descriptor has this file open only for reading. Linux shows that in the mode of its link. */
async function isReaderOf(descriptorPath: string, { dev, ino }: Stats): Promise<boolean> {
  try {
    const [link, file] = await Promise.all([lstat(descriptorPath), stat(descriptorPath)])
    return (link.mode & constants.S_IWUSR) === 0 && file.dev === dev && file.ino === ino
  } catch {
    // The descriptor was closed after it was listed.
    return false
  }
}

async function unlessMissing<Result>(work: Promise<Result>): Promise<Result | undefined> {
  try {
    return await work
  } catch (thrown) {
    if (systemErrorName(thrown) === 'ENOENT') return undefined
    throw thrown
  }
}
