import { spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { withLock } from './lock.mjs'
import { printNote, printsJson } from './print.mjs'

export const projectDir = resolve(fileURLToPath(import.meta.url), '../../../..')

/** Whether the sources are present. The npm package contains only the built program. */
const hasSources = existsSync(join(projectDir, 'src-renderer'))

/** The files and folders that go into a build. */
export const BUILD_INPUTS = [
  'src-main',
  'src-renderer',
  'docs',
  'proto',
  'resources',
  'electron.vite.config.ts',
  'tsconfig.base.json',
  'package.json',
  'package-lock.json',
]
/** The generated code, which the fingerprint skips because it is made from other inputs. */
export const GENERATED_FOLDER = 'src-main/database/rpc/generated'

const BUILD_OUTPUTS = [
  'main/electron.cjs',
  'main/headless.cjs',
  'main/dingo-sandbox.cjs',
  'preload/preload.cjs',
  'renderer/index.html',
]
const outDir = join(projectDir, 'out')
/** The file with the fingerprint of the sources that `out` was built from. */
const stampPath = join(outDir, '.build-stamp')

/** A failure that the user can fix. It has no stack trace, so that only the message is printed. `SandboxError` is not built yet. */
export class UserError extends Error {
  code = 'BUILD_FAILED'

  /** @param {string} message what failed and what to do */
  constructor(message) {
    super(message)
    this.stack = message
  }
}

/** npm writes this file when it has installed all packages. */
const INSTALLED_LOCK_FILE = 'node_modules/.package-lock.json'
/** Exists while the launcher installs the packages, and after that has failed or was interrupted. */
const unfinishedInstallPath = join(outDir, '.unfinished-install')

/**
 * Runs `npm ci` in a clone that has no packages yet, and checks that the installed ones are those of `package-lock.json`.
 * @throws {UserError} if the installation fails, or the packages differ
 */
export async function ensurePackages() {
  if (!hasSources) return
  if (needsInstall()) {
    mkdirSync(outDir, { recursive: true })
    await withLock(join(outDir, '.install-lock'), async () => {
      if (needsInstall()) await installPackages()
    })
  }
  const installedPackages = packagesIn(INSTALLED_LOCK_FILE)
  for (const [path, { version, optional }] of Object.entries(packagesIn('package-lock.json'))) {
    // npm leaves out optional packages for other operating systems.
    if (path === '' || installedPackages[path]?.version === version || (optional && !installedPackages[path])) continue
    throw new UserError('The installed packages are not those of package-lock.json. Run: npm ci')
  }
}

/** `npm ci` deletes `node_modules`, so it replaces only a folder that an unfinished installation of ours has left. */
const needsInstall = () =>
  !existsSync(join(projectDir, 'node_modules')) ||
  (existsSync(unfinishedInstallPath) && !existsSync(join(projectDir, INSTALLED_LOCK_FILE)))

async function installPackages() {
  printNote('Installing the packages with "npm ci". This is needed only once, and can take a few minutes.')
  writeFileSync(unfinishedInstallPath, '')
  // The options override NODE_ENV=production, which would leave out the compiler, and the --silent of a calling npm.
  // On Windows, npm is a script that only a shell can run.
  await waitForStep(
    spawn('npm ci --include=dev --no-audit --no-fund --loglevel=error', { ...stepOptions, shell: true }),
    'The packages could not be installed, because "npm ci" failed with the error above. It downloads them, so check ' +
      "the network and npm's settings for the proxy and the registry. Then run your command again.",
  )
  rmSync(unfinishedInstallPath)
}

/**
 * Returns the packages that a lock file lists, by path.
 * @param {string} lockFile
 * @returns {Record<string, { version?: string, optional?: boolean }>}
 */
function packagesIn(lockFile) {
  const path = join(projectDir, lockFile)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')).packages : {}
}

/**
 * Returns a hash that changes with the files. It is taken from paths, sizes and times only, because every start needs it.
 *
 * @param {readonly string[]} inputs files and folders, relative to the project
 */
export function fingerprint(inputs = BUILD_INPUTS) {
  const hash = createHash('sha256')
  const addToHash = (/** @type {string} */ path) => {
    const stats = statSync(join(projectDir, path), { throwIfNoEntry: false })
    // Linux and Windows report different fractions of a millisecond for the same file.
    if (stats?.isFile()) hash.update(`${path} ${stats.size} ${Math.floor(stats.mtimeMs)}\n`)
    if (!stats?.isDirectory() || path === GENERATED_FOLDER) return
    for (const name of readdirSync(join(projectDir, path)).sort()) addToHash(`${path}/${name}`)
  }
  inputs.forEach(addToHash)
  return hash.digest('hex')
}

/**
 * Installs the packages if there are none, and builds the program if its sources have changed since the last build.
 *
 * @param {{ anyBuildWillDo?: boolean, anyPackagesWillDo?: boolean }} options with `anyBuildWillDo`, only if there is no build
 * at all. `anyPackagesWillDo` accepts packages that differ from the lock file, which another project's settings can turn off
 * @throws {UserError} if the packages cannot be installed or the build fails; npm or the compiler has then printed the reason
 */
export async function buildWhenStale({ anyBuildWillDo = false, anyPackagesWillDo = false } = {}) {
  const isBuilt = () => BUILD_OUTPUTS.every((path) => existsSync(join(outDir, path)))
  if (!hasSources) {
    if (isBuilt()) return
    throw new UserError("The package has no build. Turn off npm's setting ignore-scripts, and install it again.")
  }
  if (!anyPackagesWillDo || needsInstall()) await ensurePackages()
  const isUsable = () =>
    isBuilt() && (anyBuildWillDo || (existsSync(stampPath) && readFileSync(stampPath, 'utf8') === fingerprint()))
  if (isUsable()) return
  mkdirSync(outDir, { recursive: true })
  await withLock(join(outDir, '.build-lock'), async () => {
    if (!isUsable()) await build()
  })
}

async function build() {
  printNote('Building the program.')
  invalidateBuild()
  // Take the fingerprint before the build, so that a file that changes meanwhile causes another build.
  const sourceFingerprint = fingerprint()
  await generate()
  await runStep(
    ['node_modules/electron-vite/bin/electron-vite.js', 'build', '--logLevel', 'error'],
    'The build failed.',
  )
  writeFileSync(stampPath, sourceFingerprint)
}

/**
 * Brings the generated code up to date, as `npm run generate` does.
 *
 * @throws {UserError} if that fails; the generator has then printed the reason
 */
export const generate = () => runStep(['src-main/app/launcher/generate.mjs'], 'Generating the code failed.')

/**
 * Runs a script with Node in the project's folder.
 *
 * @param {readonly string[]} command the script and its arguments
 * @param {string} failureMessage the message of the error
 * @throws {UserError} unless the script exits with status 0
 */
export const runStep = (command, failureMessage) =>
  waitForStep(spawn(process.execPath, command, stepOptions), failureMessage)

const stepOutput = printsJson ? 'pipe' : process.stderr
/**
 * Steps print to standard error, because standard output belongs to the program that is started afterwards.
 * @type {import('node:child_process').SpawnOptions}
 */
const stepOptions = { cwd: projectDir, stdio: ['ignore', stepOutput, stepOutput] }

/**
 * @param {import('node:child_process').ChildProcess} child
 * @param {string} failureMessage
 */
async function waitForStep(child, failureMessage) {
  for (const input of [child.stdout, child.stderr]) if (input) createInterface({ input }).on('line', printNote)
  const [status] = await once(child, 'close')
  if (status !== 0) throw new UserError(failureMessage)
}

/** Makes the next start build, because something else is about to write to `out`. */
export function invalidateBuild() {
  rmSync(stampPath, { force: true })
}
