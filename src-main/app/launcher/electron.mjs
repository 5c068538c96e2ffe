import { scryptSync } from 'node:crypto'
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve, sep } from 'node:path'
import { projectDir, UserError } from './build.mjs'
import { downloadElectron } from './download-electron.mjs'
import { withLock } from './lock.mjs'

/**
 * Finds a program's package `electron`: its own, or one installed beside it. Unlike Node, it skips the folders above,
 * where another account may have put one, in any version.
 * @param {string} directory the folder of the program
 */
export function electronPackageOf(directory) {
  const [root] = directory.split(`${sep}node_modules${sep}`)
  return (createRequire(join(directory, 'package.json')).resolve.paths('electron') ?? [])
    .filter((folder) => folder.startsWith(`${root}${sep}node_modules`))
    .map((folder) => join(folder, 'electron'))
    .find((folder) => existsSync(folder))
}

/** Matches the names of the variables that affect the download. */
const DOWNLOAD_SETTING =
  /^(?:(?:npm_config_)?electron_.*|(?:https?|no)_proxy|node_(?:options|extra_ca_certs|use_system_ca))$/i
const RETRY_AFTER_MS = 24 * 60 * 60_000

/** Whether a window can be shown. macOS and Windows always have a display. */
export function hasDisplay() {
  const { DISPLAY, WAYLAND_DISPLAY } = process.env
  return process.platform === 'darwin' || process.platform === 'win32' || Boolean(DISPLAY || WAYLAND_DISPLAY)
}

/** Whether there is an Electron, or a package that can download it. */
export const hasElectron = () =>
  Boolean(process.env.ELECTRON_EXEC_PATH || process.env.ELECTRON_OVERRIDE_DIST_PATH || electronPackageOf(projectDir))

/**
 * Finds the Electron that the environment names, or the one of the package `electron`, which is downloaded if it is missing.
 *
 * @returns {Promise<string>} the path of the executable
 * @throws {UserError} if there is none
 */
export async function findElectron() {
  const { ELECTRON_EXEC_PATH, ELECTRON_OVERRIDE_DIST_PATH } = process.env
  const overridePath = ELECTRON_EXEC_PATH || (ELECTRON_OVERRIDE_DIST_PATH && executableIn(ELECTRON_OVERRIDE_DIST_PATH))
  if (!overridePath) {
    const packageDir = electronPackageOf(projectDir)
    if (!packageDir) throw new UserError('Electron is not installed.')
    return findInstalledExecutable(packageDir) ?? (await downloadTo(packageDir))
  }
  if (existsSync(overridePath)) return resolve(overridePath)
  const variable = ELECTRON_EXEC_PATH ? 'ELECTRON_EXEC_PATH' : 'ELECTRON_OVERRIDE_DIST_PATH'
  throw new UserError(`There is no Electron at ${overridePath}. Correct or unset ${variable}.`)
}

/**
 * Returns the path of the executable within a distribution of Electron.
 * @param {string} directory
 */
function executableIn(directory) {
  const names = /** @type {Record<string, string>} */ ({
    darwin: 'Electron.app/Contents/MacOS/Electron',
    win32: 'electron.exe',
  })
  return join(directory, names[process.platform] ?? 'electron')
}

/**
 * Returns the path of the package's executable, or null if it is not completely installed.
 * @param {string} packageDir
 */
function findInstalledExecutable(packageDir) {
  const path = executableIn(join(packageDir, 'dist'))
  // The installer writes path.txt last.
  return existsSync(join(packageDir, 'path.txt')) && existsSync(path) ? path : null
}

/**
 * Downloads Electron. After a failure it waits a day or until a setting changes, so that a restricted network does not delay every start.
 *
 * @param {string} packageDir
 */
async function downloadTo(packageDir) {
  if (process.env.ELECTRON_SKIP_BINARY_DOWNLOAD) {
    throw new UserError('Electron is not installed. To download it, unset ELECTRON_SKIP_BINARY_DOWNLOAD.')
  }
  const failureFile = join(packageDir, '.download-failed')
  const settingsHash = hashSettings(packageDir)
  return withLock(join(packageDir, '.download-lock'), async () => {
    const installedPath = findInstalledExecutable(packageDir)
    if (installedPath) return installedPath
    const earlierReason = recentFailure(failureFile, settingsHash)
    if (earlierReason) throw downloadError('The last download of Electron', earlierReason)
    rmSync(failureFile, { force: true })
    const reason = (await downloadElectron(packageDir)) ?? 'The archive has no executable for this system'
    const path = findInstalledExecutable(packageDir)
    if (path) return path
    writeFileSync(failureFile, `${settingsHash}\n${reason}`, { mode: 0o600 })
    throw downloadError('The download of Electron', reason)
  })
}

/**
 * Returns a hash that changes with the settings of the download. It is a password hash, because the address of a proxy can contain a password.
 *
 * @param {string} salt
 */
function hashSettings(salt) {
  const names = Object.keys(process.env).filter((name) => DOWNLOAD_SETTING.test(name))
  return scryptSync(JSON.stringify(process.env, names.sort()), salt, 16).toString('hex')
}

/**
 * Returns why the last download failed, or undefined if it is time to try again.
 *
 * @param {string} file
 * @param {string} settingsHash the hash of the current settings
 */
function recentFailure(file, settingsHash) {
  if (process.env.DINGO_SANDBOX_RETRY_DOWNLOAD || !existsSync(file)) return undefined
  const [failedSettings, reason] = readFileSync(file, 'utf8').split('\n')
  return failedSettings === settingsHash && Date.now() - statSync(file).mtimeMs < RETRY_AFTER_MS ? reason : undefined
}

const downloadError = (/** @type {string} */ subject, /** @type {string} */ reason) =>
  new UserError(
    `${subject} failed: ${reason}.\n` +
      'To try again, set or correct ELECTRON_MIRROR or HTTPS_PROXY, or set DINGO_SANDBOX_RETRY_DOWNLOAD=yes.',
  )
