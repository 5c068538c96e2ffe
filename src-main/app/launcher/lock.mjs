import { readFileSync, rmSync, statSync, utimes, writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { setTimeout } from 'node:timers/promises'

const HEARTBEAT_MS = 2_000
const MAX_SILENCE_MS = 30_000

/**
 * Does some work while no other process does work under the same lock file.
 *
 * @template Result
 * @param {string} path of the lock file, in an existing folder
 * @param {() => Promise<Result>} work
 * @returns {Promise<Result>}
 */
export async function withLock(path, work) {
  for (let hasWaited = false; !tryLock(path); hasWaited = true) {
    if (!hasWaited) console.error('Waiting for another start of this program, which is doing the same work.')
    await setTimeout(100)
  }
  const heartbeat = setInterval(() => utimes(path, new Date(), new Date(), () => undefined), HEARTBEAT_MS)
  try {
    return await work()
  } finally {
    clearInterval(heartbeat)
    rmSync(path, { force: true })
  }
}

/** @param {string} path */
function tryLock(path) {
  if (isAbandoned(path)) rmSync(path, { force: true })
  try {
    writeFileSync(path, `${hostname()} ${process.pid}`, { flag: 'wx' })
    return true
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EEXIST') throw error
    return false
  }
}

/**
 * Whether the process that made the lock was killed. Its process id shows that at once, but only on this machine and not if another process
 * has the same id now.
 *
 * @param {string} path
 */
function isAbandoned(path) {
  try {
    if (Date.now() - statSync(path).mtimeMs > MAX_SILENCE_MS) return true
    const [host, pid] = readFileSync(path, 'utf8').split(' ')
    if (host === hostname()) process.kill(Number(pid), 0)
    return false
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'ESRCH'
  }
}
