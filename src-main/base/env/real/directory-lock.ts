import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import * as fs from 'node:fs/promises'
import { LOCK_FILE_NAME, type DiskLock } from '../disk'
import { joinPath } from '../disk-path'
import { diskIoError, systemErrorName } from './disk-io-error'
import { releaseLock, lockedError, acquireLock, type LockBackend } from './lock-protocol'
import { PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE, belongsTo, isTrustedDirectory, ownAccount } from './ownership'
import { isAliveForCertain, mayBeAlive, ownIdentity, type ProcessIdentity } from './processes/process-identity'
import { retryWhileBusy } from './retry-while-busy'

/** The prefix of a holder's token. No other file is removed from a lock, which may be a link to any folder. */
const TOKEN_PREFIX = 'holder-'

/** Stands for the token if the lock is a single file, as in workspace formats 6 and 7. */
const WHOLE_FILE = ''

/** Detects a second holder here even if the user has deleted the lock. */
const lockedDirectories = new Set<string>()

/**
 * Locks a directory with a lock folder. Node has no lock that ends with the process, so the folder names its holder, and
 * {@link acquireLock} replaces that of a dead one. A holder on another machine or in another container counts as alive.
 * @throws SandboxError DISK_LOCKED, DISK_IO
 */
export async function lockDirectory(directory: string): Promise<DiskLock> {
  const realPath = await fs.realpath(directory)
  const lockFile = joinPath(directory, LOCK_FILE_NAME)
  if (lockedDirectories.has(realPath)) throw lockedError(lockFile, `this program (process ${process.pid})`)
  lockedDirectories.add(realPath)
  const ownProcess = await ownIdentity()
  const token = TOKEN_PREFIX + randomUUID()
  const backend = fileLockBackend(lockFile, ownProcess)
  try {
    await acquireLock(backend, lockFile, token)
  } catch (error) {
    lockedDirectories.delete(realPath)
    throw error
  }
  let releasePromise: Promise<void> | undefined
  return {
    release: () => {
      releasePromise ??= releaseLock(backend, token).finally(() => lockedDirectories.delete(realPath))
      return releasePromise
    },
  }
}

/** The process that holds the lock of a directory. */
export interface LockingProcess {
  readonly pid: number
  /** False if `pid` may have been reused, or if another machine or account may have written the lock file. */
  readonly isCertain: boolean
}

/**
 * Returns the holder of a directory's lock, or undefined if the lock is free or its holder is dead.
 * @param account the account that must own the directory and the process for the result to be certain
 * @throws SandboxError DISK_IO
 */
export async function lockHolder(directory: string, account = ownAccount()): Promise<LockingProcess | undefined> {
  const lockFile = joinPath(directory, LOCK_FILE_NAME)
  const ownProcess = await ownIdentity()
  const holder = (await fileLockBackend(lockFile, ownProcess).read())[0]?.process
  if (holder === undefined || !(await mayBeAlive(holder, ownProcess))) return undefined
  const isOurs = (await isTrustedDirectory(account, directory)) && (await belongsTo(account, `/proc/${holder.pid}`))
  return { pid: holder.pid, isCertain: isOurs && (await isAliveForCertain(holder, ownProcess)) }
}

function fileLockBackend(lockFile: string, ownProcess: ProcessIdentity): LockBackend<ProcessIdentity> {
  /** Runs a file operation, and returns undefined if it fails with one of the `expected` system errors. */
  const attempt = <Result>(work: () => Promise<Result>, ...expected: readonly string[]) =>
    retryWhileBusy(work).catch((error: unknown) => {
      if (expected.includes(systemErrorName(error) ?? '')) return undefined
      throw diskIoError('lock', lockFile, error)
    })
  const moveIntoPlace = (draft: string) =>
    fs.rename(draft, lockFile).then(
      () => true,
      (error: unknown) => {
        // Windows reports an existing folder like a busy one, and each file system has its own error.
        if (existsSync(lockFile)) return false
        throw error
      },
    )
  return {
    async create(token) {
      // On Windows, the rename could replace a lock that is a single file.
      if (existsSync(lockFile)) return false
      const draft = `${lockFile}.${token}`
      try {
        await attempt(() => fs.mkdir(draft, PRIVATE_DIRECTORY_MODE))
        await attempt(() => writeDurably(joinPath(draft, token), JSON.stringify(ownProcess)))
        return (await attempt(() => moveIntoPlace(draft), 'ENOTEMPTY', 'EEXIST')) ?? false
      } finally {
        await attempt(() => fs.rm(draft, { recursive: true, force: true }))
      }
    },
    async read() {
      const names = await attempt(() => fs.readdir(lockFile), 'ENOENT', 'ENOTDIR')
      if (names === undefined) {
        const content = await attempt(() => fs.readFile(lockFile, 'utf8'), 'ENOENT', 'ENOTDIR', 'EISDIR')
        // Without hard links, such a file is empty until its holder has written it. So an unreadable one stays.
        const process = parseHolder(content ?? '', 'process')
        return process === undefined ? [] : [{ token: WHOLE_FILE, process }]
      }
      const readRecord = async (token: string) => {
        const content = await attempt(() => fs.readFile(joinPath(lockFile, token), 'utf8'), 'ENOENT')
        return { token, process: parseHolder(content ?? '') }
      }
      return Promise.all(names.filter((name) => name.startsWith(TOKEN_PREFIX)).map(readRecord))
    },
    removeFile: (token) =>
      token === WHOLE_FILE
        ? // It fails for the folder of the next holder.
          attempt(() => fs.unlink(lockFile), 'ENOENT', 'EISDIR', 'EPERM')
        : attempt(() => fs.unlink(joinPath(lockFile, token)), 'ENOENT'),
    removeIfEmpty: () => attempt(() => fs.rmdir(lockFile), 'ENOENT', 'ENOTDIR', 'ENOTEMPTY', 'EEXIST'),
    mayBeAlive: (holder) => mayBeAlive(holder, ownProcess),
    describe: ({ pid, host }) => `process ${pid} on ${host}`,
  }
}

/** Writes and syncs a file, so that another machine which shares the disk reads all of it. */
async function writeDurably(path: string, content: string): Promise<void> {
  const handle = await fs.open(path, 'w', PRIVATE_FILE_MODE)
  try {
    await handle.writeFile(content)
    await handle.sync()
  } finally {
    await handle.close()
  }
}

const IDENTITY_STRING_FIELDS = ['host', 'machineId', 'bootId', 'pidNamespace', 'startTicks', 'pipeId'] as const

/** Parses the JSON of a holder, which is the whole content or one `field` of it. */
function parseHolder(content: string, field?: string): ProcessIdentity | undefined {
  try {
    const record = JSON.parse(content) as Record<string, unknown>
    const holder = (field === undefined ? record : record[field]) as ProcessIdentity
    const isValid =
      typeof holder.pid === 'number' && IDENTITY_STRING_FIELDS.every((name) => typeof holder[name] === 'string')
    return isValid ? holder : undefined
  } catch {
    // A power loss has damaged the file, or its holder has just removed it.
    return undefined
  }
}
