import { constants } from 'node:fs'
import { lstat, open } from 'node:fs/promises'
import { systemErrorName } from './disk-io-error'

/** Only the owner has access. Windows ignores modes. */
export const PRIVATE_DIRECTORY_MODE = 0o700
export const PRIVATE_FILE_MODE = 0o600

const OTHERS = 0o077
const OTHERS_WRITE = 0o022
const STICKY = 0o1000

/** Undefined on Windows, where folders in a user profile are private by inheritance. */
export const ownAccount = (): number | undefined => process.geteuid?.()

/** Checks the path itself, not a link's target. True on Windows, false if missing. */
export async function belongsTo(account: number | undefined, path: string): Promise<boolean> {
  if (account === undefined) return true
  return lstat(path).then(
    ({ uid }) => uid === account,
    // Ownership is not proven.
    () => false,
  )
}

/** See {@link Disk.isTrusted}. */
export async function isTrustedDirectory(account: number | undefined, path: string): Promise<boolean> {
  try {
    const status = await lstat(path)
    if (!status.isDirectory()) return false
    return account === undefined || (status.uid === account && (status.mode & OTHERS_WRITE) === 0)
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes(systemErrorName(error) ?? '')) return false
    throw error
  }
}

/** See {@link Disk.makePrivate}. */
export async function makeDirectoryPrivate(account: number | undefined, path: string): Promise<void> {
  if (account === undefined) return
  // The same handle, so that the directory cannot be swapped in between.
  const handle = await open(path, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    const { uid, mode } = await handle.stat()
    if (uid !== account || (mode & STICKY) !== 0 || (mode & OTHERS) === 0) return
    await handle.chmod(mode & 0o7777 & ~OTHERS)
  } catch (error) {
    // File systems without modes, such as FAT, refuse this.
    if (!['EPERM', 'ENOTSUP', 'EOPNOTSUPP', 'EROFS'].includes(systemErrorName(error) ?? '')) throw error
  } finally {
    await handle.close()
  }
}
