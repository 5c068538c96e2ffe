import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, unlinkSync, utimes, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { hostname } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { printNote } from './print.mjs'

const HEARTBEAT_MS = 2_000
const STALE_AFTER_MS = 30_000

/**
 * Runs `work` while holding a lock that excludes other processes.
 *
 * @template Result
 * @param {string} path of the lock, in an existing folder; the names of its files begin with it
 * @param {() => Promise<Result>} work
 * @returns {Promise<Result>}
 */
export async function withLock(path, work) {
  const ownLockFile = `${path}.${randomUUID()}`
  // A suspended process has no heartbeat, but keeps its port.
  const listener = await listen(0)
  const address = /** @type {import('node:net').AddressInfo | undefined} */ (listener?.address())
  const holder = `${hostname()} ${process.pid} ${address?.port ?? 0}`
  for (let hasWaited = false; !(await tryLock(path, ownLockFile, holder)); hasWaited = true) {
    if (!hasWaited) printNote('Waiting for another start of this program, which is doing the same work.')
    // The random delay keeps two processes that both backed off from colliding again.
    await setTimeout(50 + Math.random() * 100)
  }
  const heartbeat = setInterval(() => utimes(ownLockFile, new Date(), new Date(), () => undefined), HEARTBEAT_MS)
  try {
    return await work()
  } finally {
    clearInterval(heartbeat)
    removeLockFile(ownLockFile)
    listener?.close()
  }
}

/**
 * Listens on a local port, or returns undefined if that fails.
 * @param {number} port 0 for any free port
 */
function listen(port) {
  const server = createServer((socket) => socket.destroy()).unref()
  return once(server.listen(port, '127.0.0.1'), 'listening').then(
    () => server,
    () => undefined,
  )
}

/**
 * Tries to take the lock, and returns whether it succeeded. Each process creates its own file and then looks for
 * others, so at most one finds itself alone. With one shared file, a process that removes an abandoned lock could
 * remove the next holder's instead.
 * @param {string} path
 * @param {string} ownLockFile the lock file of this process
 * @param {string} holder its content
 */
async function tryLock(path, ownLockFile, holder) {
  if (await hasOtherHolder(path, ownLockFile)) return false
  writeFileSync(ownLockFile, holder)
  if (!(await hasOtherHolder(path, ownLockFile))) return true
  removeLockFile(ownLockFile)
  return false
}

/**
 * Returns whether another process has a lock file, and removes abandoned ones.
 *
 * @param {string} path
 * @param {string} ownLockFile
 */
async function hasOtherHolder(path, ownLockFile) {
  for (const name of readdirSync(dirname(path))) {
    if (!name.startsWith(`${basename(path)}.`) || name === basename(ownLockFile)) continue
    const otherLockFile = join(dirname(path), name)
    if (!(await isAbandoned(otherLockFile))) return true
    removeLockFile(otherLockFile)
  }
  return false
}

/**
 * Removes a lock file, and ignores errors.
 * @param {string} path
 */
function removeLockFile(path) {
  try {
    unlinkSync(path)
  } catch {
    // Another process has removed it, or Windows is still reading it. A leftover file eventually counts as abandoned.
  }
}

/**
 * Whether the holder of a lock file has died: its process is gone, or its heartbeat has stopped and its port is free.
 * The process id shows that at once, but only on this machine and until the id is reused.
 * @param {string} path
 */
async function isAbandoned(path) {
  try {
    const [host, pid, port = 0] = readFileSync(path, 'utf8').split(' ')
    const isStale = Date.now() - statSync(path).mtimeMs > STALE_AFTER_MS
    if (host !== hostname()) return isStale
    if (isStale && (Number(port) === 0 || (await listen(Number(port)))?.close() !== undefined)) return true
    process.kill(Number(pid), 0)
    return false
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'ESRCH'
  }
}
