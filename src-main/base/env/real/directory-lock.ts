import { randomUUID } from 'node:crypto'
import * as fs from 'node:fs/promises'
import { setTimeout as sleep } from 'node:timers/promises'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import { LOCK_FILE_NAME, type DiskLock } from '../disk'
import { diskError } from '../disk-error'
import { joinPath } from '../disk-path'
import { diskIoError, systemErrorName } from './disk-io-error'
import { releaseLock, lockedError, acquireLock, type LockRecord, type LockBackend } from './lock-protocol'
import { PRIVATE_FILE_MODE, belongsTo, isTrustedDirectory, ownAccount } from './ownership'
import { isAliveForCertain, mayBeAlive, ownIdentity, type ProcessIdentity } from './processes/process-identity'
import { retryWhileBusy } from './retry-while-busy'

/** The delays between attempts to read a lock file. Without hard links, a new one is empty until its holder has written it. */
const REREAD_PAUSES_MS = [10, 50, 200, 800, 0]

/** Detects a second holder here even if the user has deleted the lock file. */
const lockedDirectories = new Set<string>()

/**
 * Locks a directory with a lock file. Node has no lock that ends with the process, so the file names its holder, and
 * {@link acquireLock} replaces that of a dead one. A holder on another machine or in another container counts as alive.
 * @throws SandboxError DISK_LOCKED, DISK_IO
 */
export async function lockDirectory(directory: string): Promise<DiskLock> {
  const realPath = await fs.realpath(directory)
  const lockFile = joinPath(directory, LOCK_FILE_NAME)
  if (lockedDirectories.has(realPath)) throw lockedError(lockFile, `this program (process ${process.pid})`)
  lockedDirectories.add(realPath)
  const ownProcess = await ownIdentity()
  const ownRecord: LockRecord<ProcessIdentity> = { token: randomUUID(), process: ownProcess }
  const backend = fileLockBackend(lockFile, ownProcess)
  try {
    await acquireLock(backend, lockFile, ownRecord)
  } catch (error) {
    lockedDirectories.delete(realPath)
    throw error
  }
  let releasePromise: Promise<void> | undefined
  return {
    release: () => {
      releasePromise ??= releaseLock(backend, lockFile, ownRecord).finally(() => lockedDirectories.delete(realPath))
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
 * @throws SandboxError DISK_LOCKED, DISK_IO
 */
export async function lockHolder(directory: string, account = ownAccount()): Promise<LockingProcess | undefined> {
  const lockFile = joinPath(directory, LOCK_FILE_NAME)
  const ownProcess = await ownIdentity()
  const holder = (await fileLockBackend(lockFile, ownProcess).read(lockFile))?.process
  if (holder === undefined || !(await mayBeAlive(holder, ownProcess))) return undefined
  const isOurs = (await isTrustedDirectory(account, directory)) && (await belongsTo(account, `/proc/${holder.pid}`))
  return { pid: holder.pid, isCertain: isOurs && (await isAliveForCertain(holder, ownProcess)) }
}

function fileLockBackend(lockFile: string, ownProcess: ProcessIdentity): LockBackend<ProcessIdentity> {
  const toLockError = (error: unknown): SandboxError => diskIoError('lock', lockFile, error)
  return {
    async createExclusively(name, record) {
      const tempPath = `${lockFile}.${record.token}.new`
      const content = JSON.stringify(record)
      try {
        await createDurably(tempPath, content)
        // With a link, the file appears with its content, so that a crash cannot leave an empty one.
        await fs.link(tempPath, name).catch((error: unknown) => {
          if (systemErrorName(error) === 'EEXIST') throw error
          // exFAT and some network drives have no hard links. Each system reports that with a different error.
          return retryWhileBusy(() => createDurably(name, content))
        })
        return true
      } catch (error) {
        if (systemErrorName(error) === 'EEXIST') return false
        throw toLockError(error)
      } finally {
        await removeFile(tempPath)
      }
    },
    async read(name) {
      for (const pauseMs of REREAD_PAUSES_MS) {
        try {
          const record = parseRecord(await retryWhileBusy(() => fs.readFile(name, 'utf8')))
          if (record !== undefined) return record
        } catch (error) {
          if (systemErrorName(error) === 'ENOENT') return undefined
          throw toLockError(error)
        }
        await sleep(pauseMs)
      }
      return throwDamagedLock(name)
    },
    rename: (from, to) =>
      retryWhileBusy(() => fs.rename(from, to)).catch((error: unknown) => {
        throw toLockError(error)
      }),
    remove: removeFile,
    mayBeAlive: (holder) => mayBeAlive(holder, ownProcess),
    describe: ({ pid, host }) => `process ${pid} on ${host}`,
  }
}

const removeFile = (path: string): Promise<void> => retryWhileBusy(() => fs.rm(path, { force: true }))

/** Creates and syncs a file, or fails with EEXIST. It leaves no file behind if the write fails, as on a full disk. */
async function createDurably(path: string, text: string): Promise<void> {
  const handle = await fs.open(path, 'wx', PRIVATE_FILE_MODE)
  try {
    await handle.writeFile(text)
    await handle.sync()
  } catch (error) {
    await removeFile(path)
    throw error
  } finally {
    await handle.close()
  }
}

const IDENTITY_STRING_FIELDS = ['host', 'machineId', 'bootId', 'pidNamespace', 'startTicks', 'pipeId'] as const

function parseRecord(text: string): LockRecord<ProcessIdentity> | undefined {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    // The caller treats an unreadable record as a living holder.
    return undefined
  }
  if (!isObject(value) || typeof value['token'] !== 'string') return undefined
  const holder = value['process']
  if (!isObject(holder) || typeof holder['pid'] !== 'number') return undefined
  if (IDENTITY_STRING_FIELDS.some((name) => typeof holder[name] !== 'string')) return undefined
  return { token: value['token'], process: holder as unknown as ProcessIdentity }
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null
}

function throwDamagedLock(name: string): never {
  const { details } = diskError('DISK_LOCKED', 'lock', name)
  throw new SandboxError('DISK_LOCKED', text('diskErrors.damagedLock', { file: name }), {
    advice: text('diskErrors.deleteLock'),
    details,
  })
}
