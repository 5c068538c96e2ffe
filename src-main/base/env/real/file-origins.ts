import type { Stats } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import type { FileOrigins } from '../env'

/** The most by which a file system's clocks for creating and for writing a file differ. */
const CLOCK_SKEW_MS = 50

const statIfPossible = (path: string) => stat(path).catch(() => undefined)
const contentOf = ({ ino, birthtimeMs, mtimeMs }: Stats) => [ino, birthtimeMs, mtimeMs].join()
const accessOf = ({ mode, uid, gid, nlink }: Stats) => [mode, uid, gid, nlink].join()

/** The {@link FileOrigins} of the real disk. */
export const fileOrigins: FileOrigins = {
  async stampOf(path) {
    const stats = await statIfPossible(path)
    // A copy often gets the inode of the file that it replaces, but no program can set the time of the last change.
    return stats && `${contentOf(stats)} ${accessOf(stats)} ${stats.ctimeMs}`
  },

  async hasOnlyNewAccess(path, stamp) {
    const stats = await statIfPossible(path)
    const [content, access] = stamp.split(' ')
    return stats !== undefined && contentOf(stats) === content && accessOf(stats) !== access
  },

  async hasBackdatedFile(directory, since) {
    const [folder, marker] = await Promise.all([statIfPossible(directory), statIfPossible(since)])
    // Where the system has no birth times, Node reports the time of the last change instead.
    if (folder === undefined || marker === undefined || folder.birthtimeMs === folder.ctimeMs) return false
    for (const name of await readdir(directory, { recursive: true }).catch(() => [])) {
      const file = await statIfPossible(`${directory}/${name}`)
      // Some file systems round the time of a write down to whole seconds.
      if (file?.isFile() !== true || file.mtimeMs % 1_000 === 0) continue
      if (file.birthtimeMs >= marker.ctimeMs && file.birthtimeMs > file.mtimeMs + CLOCK_SKEW_MS) return true
    }
    return false
  },
}
