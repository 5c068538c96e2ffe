import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildWhenStale, projectDir, UserError } from '../src-main/app/launcher/build.mjs'
import { findElectron } from '../src-main/app/launcher/electron.mjs'

const installerDir = import.meta.dirname
const REFUSED =
  'The installers were not built. That needs downloads from GitHub, which some networks refuse. ' +
  'To build only the folder with the program, run: npm run dist -- --dir'

const usage = `Usage: npm run dist -- [options]
Builds the installers for this system, in dist/.

  --dir  build only the folder with the program, with the Electron of this machine

All other options go to electron-builder. More: docs/contributing/releasing.md#installers`

/**
 * Builds installers, or with `--dir` a folder with the program. The folder contains the Electron of this machine, an installer always the
 * one that `package.json` names.
 *
 * @param {readonly string[]} args `--dir` and options of electron-builder
 * @returns {Promise<number>} the exit status
 * @throws {UserError} if the program or an installer cannot be built
 */
export async function buildInstallers(args) {
  if (args.includes('--help') || args.includes('-h')) {
    console.log(usage)
    return 0
  }
  const isFolder = args.includes('--dir')
  const options = isFolder ? [...args, `--config.electronDist=${distributionOf(await findElectron())}`] : args
  await buildWhenStale()
  await installTools()
  const builder = join(installerDir, 'node_modules/electron-builder/cli.js')
  const config = join(installerDir, 'electron-builder.yml')
  const status = await run(process.execPath, [builder, '--config', config, '--publish', 'never', ...options])
  if (status !== 0 && !isFolder) throw new UserError(REFUSED)
  return status
}

/** The folder that contains an executable, on macOS with its bundle. */
const distributionOf = (/** @type {string} */ electron) =>
  process.platform === 'darwin' ? join(dirname(electron), '../../..') : dirname(electron)

/** The first time, and after each change of their versions. */
async function installTools() {
  const versions = (/** @type {string} */ path) => {
    const file = join(installerDir, path)
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')).packages : {}
  }
  const name = 'node_modules/electron-builder'
  if (versions('node_modules/.package-lock.json')[name]?.version === versions('package-lock.json')[name].version) return
  console.error('Installing electron-builder (60 MB).')
  const options = ['--no-audit', '--no-fund', '--loglevel=error']
  const status = await run('npm', ['ci', ...options], { cwd: installerDir, shell: process.platform === 'win32' })
  if (status !== 0) throw new UserError('electron-builder could not be installed.')
}

/**
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import('node:child_process').SpawnOptions} options
 * @returns {Promise<number>} the exit status
 */
async function run(command, args, options = {}) {
  const child = spawn(command, args, { cwd: projectDir, stdio: 'inherit', ...options })
  const [status] = await once(child, 'close')
  return status ?? 1
}
