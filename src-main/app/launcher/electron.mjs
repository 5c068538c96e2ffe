import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve, sep } from 'node:path'
import { projectDir, UserError } from './build.mjs'
import { withLock } from './lock.mjs'

/**
 * Finds the package `electron` of a program: its own, or one that is installed beside it. Node would also look in the folders above, where
 * other accounts may have put one, and where any version may be.
 *
 * @param {string} directory of the program
 */
export function electronPackageOf(directory) {
  const [root] = directory.split(`${sep}node_modules${sep}`)
  return (createRequire(join(directory, 'package.json')).resolve.paths('electron') ?? [])
    .filter((folder) => folder.startsWith(`${root}${sep}node_modules`))
    .map((folder) => join(folder, 'electron'))
    .find((folder) => existsSync(folder))
}

const packageDir = electronPackageOf(projectDir)
/** Electron's downloader reads these. */
const DOWNLOAD_SETTINGS = ['ELECTRON_MIRROR', 'npm_config_electron_mirror', 'HTTPS_PROXY', 'https_proxy']
const RETRY_AFTER_MS = 24 * 60 * 60_000

/** Whether a window can be shown. macOS and Windows always have a display. */
export function hasDisplay() {
  const { DISPLAY, WAYLAND_DISPLAY } = process.env
  return process.platform === 'darwin' || process.platform === 'win32' || Boolean(DISPLAY || WAYLAND_DISPLAY)
}

/** Whether there is an Electron, or a package that can download it. */
export const hasElectron = () =>
  Boolean(process.env.ELECTRON_EXEC_PATH || process.env.ELECTRON_OVERRIDE_DIST_PATH || packageDir)

/**
 * Finds the Electron that the environment names, or the one of the package `electron`, which is downloaded if it is missing.
 *
 * @returns {Promise<string>} the path of the executable
 * @throws {UserError} if there is none
 */
export async function findElectron() {
  const { ELECTRON_EXEC_PATH, ELECTRON_OVERRIDE_DIST_PATH } = process.env
  const named = ELECTRON_EXEC_PATH || (ELECTRON_OVERRIDE_DIST_PATH && executableIn(ELECTRON_OVERRIDE_DIST_PATH))
  if (!named) {
    if (!packageDir) throw new UserError('Electron is not installed.')
    return installedIn(packageDir) ?? (await downloadTo(packageDir))
  }
  if (existsSync(named)) return resolve(named)
  const variable = ELECTRON_EXEC_PATH ? 'ELECTRON_EXEC_PATH' : 'ELECTRON_OVERRIDE_DIST_PATH'
  throw new UserError(`There is no Electron at ${named}. Correct or unset ${variable}.`)
}

/** @param {string} directory */
function executableIn(directory) {
  const names = /** @type {Record<string, string>} */ ({
    darwin: 'Electron.app/Contents/MacOS/Electron',
    win32: 'electron.exe',
  })
  return join(directory, names[process.platform] ?? 'electron')
}

/** @param {string} packageDir */
function installedIn(packageDir) {
  const path = executableIn(join(packageDir, 'dist'))
  // The installer writes path.txt last.
  return existsSync(join(packageDir, 'path.txt')) && existsSync(path) ? path : null
}

/**
 * Runs the installer of the package `electron`. After a failure it waits a day, so that a restricted network does not delay every start.
 *
 * @param {string} packageDir
 */
async function downloadTo(packageDir) {
  const failure = join(packageDir, '.download-failed')
  const settings = DOWNLOAD_SETTINGS.map((name) => process.env[name] ?? '').join('\n')
  const hasFailed = () =>
    !process.env.DINGO_SANDBOX_RETRY_DOWNLOAD &&
    existsSync(failure) &&
    readFileSync(failure, 'utf8') === settings &&
    Date.now() - statSync(failure).mtimeMs < RETRY_AFTER_MS
  if (!process.env.ELECTRON_SKIP_BINARY_DOWNLOAD && !hasFailed()) {
    await withLock(join(packageDir, '.download-lock'), async () => {
      if (installedIn(packageDir) || hasFailed()) return
      console.error('Downloading Electron (110 MB). To use a browser instead, run: npm start -- --headless')
      await once(spawn(process.execPath, [join(packageDir, 'install.js')], { stdio: 'ignore' }), 'close')
      if (installedIn(packageDir)) rmSync(failure, { force: true })
      else writeFileSync(failure, settings)
    })
  }
  const path = installedIn(packageDir)
  if (path) return path
  throw new UserError('Electron is not installed and could not be downloaded. To see why, run: npx install-electron')
}
