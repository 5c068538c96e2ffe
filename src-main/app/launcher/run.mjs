import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { constants } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { BUILD_INPUTS, buildWhenStale, fingerprint, invalidateBuild, projectDir, UserError } from './build.mjs'

/** The harmless lines that Chromium prints on every machine without D-Bus or a graphics card. */
const NOISE_PATTERNS = [
  /:ERROR:[\w/]*(bus|object_proxy)\.cc[(:]/,
  /:ERROR:[\w/]*(viz_main_impl|gpu_\w+|gl_\w+|angle_platform_impl|command_buffer_proxy_impl|vaapi_wrapper)\.cc[(:]/,
  /:ERROR:[\w/]*(x11_software_bitmap_presenter|surface_manager)\.cc[(:]/,
  /:(ERROR|WARNING):[\w/]*(vulkan|skia)\w*\.cc[(:]/,
  /^(libva (info|error)|(libGL|MESA)(-LOADER)?( error)?):/,
  /^(Gtk-(Message|WARNING)|\(.*\): (Gtk|GLib|dconf|dbind)(-\w+)?-(WARNING|CRITICAL) \*\*:)/,
]

/** The known reasons why Electron does not start, each with the line that it prints and the advice for the user. */
const STARTUP_PROBLEMS = [
  {
    pattern: /error while loading shared libraries/,
    advice:
      'Electron needs more system libraries. On Debian and Ubuntu, run as root: apt-get install libgtk-3-0 libnss3 ' +
      'libgbm1 libatomic1 libasound2 (since Debian 13 and Ubuntu 24.04: libasound2t64)',
  },
  {
    pattern: /Missing X server|cannot open display|Failed to connect to Wayland display/i,
    advice: 'The display does not answer. To use a virtual one, run: xvfb-run -a npm start',
  },
  {
    pattern: /No usable sandbox|SUID sandbox helper/,
    advice:
      'The system forbids the sandbox of Electron. To allow it until the next restart, run as root: ' +
      'sysctl -w kernel.apparmor_restrict_unprivileged_userns=0',
  },
  {
    pattern: /GLIBC_[\d.]+' not found/,
    advice: 'Electron needs a newer system. To use an older Electron, set ELECTRON_EXEC_PATH.',
  },
]

const NPM_CHECK_MS = 500
/** Matches the script of `npm start`, or of `npx` with nothing but this program, as in src-main/app/cli/process.ts. */
const NPM_SCRIPT_PATTERN = /launcher\/start\.mjs|^['"]?dingo-sandbox['"]?(?: [^&;|]*)?$/
/**
 * The process id of npm's shell, if npm has started this program. Other parents are not watched: a shell may start a
 * service and exit, and a container's first process never ends.
 */
const npmShellPid =
  NPM_SCRIPT_PATTERN.test(process.env.npm_lifecycle_script ?? '') && process.ppid !== 1 ? process.ppid : undefined

/**
 * Starts a program that receives the signals that this process receives. It also ends with npm, because npm passes a signal only
 * to its shell.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {import('node:child_process').SpawnOptions} options
 */
export function spawnWithSignals(command, args, options = {}) {
  const signals = /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])
  // This flag keeps the timer below from sending a second signal, which would end the program at once.
  let isEnding = false
  const forward = (/** @type {NodeJS.Signals} */ signal) => {
    isEnding = true
    // Windows has no signals. Ctrl-C does not reach a window there, so it is asked to close.
    if (process.platform === 'win32') spawn('taskkill', ['/pid', String(child.pid)], { stdio: 'ignore' })
    // Ctrl-C in a terminal reaches the program without us.
    else if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal)
  }
  // Install the handlers before the program starts: a signal in between would end only this process.
  for (const signal of signals) process.on(signal, forward)
  const child = spawn(command, args, { stdio: 'inherit', ...options })
  const timer = setInterval(() => {
    if (npmShellPid === undefined || process.ppid === npmShellPid || isEnding) return
    isEnding = true
    child.kill('SIGTERM')
  }, NPM_CHECK_MS)
  child.once('exit', () => {
    clearInterval(timer)
    for (const signal of signals) process.off(signal, forward)
  })
  return child
}

/**
 * Waits until a program ends, and returns its exit status as a shell counts it.
 *
 * @param {import('node:child_process').ChildProcess} child
 */
export async function waitForExit(child) {
  const [code, signal] = /** @type {[number | null, NodeJS.Signals]} */ (await once(child, 'close'))
  return code ?? 128 + constants.signals[signal]
}

/**
 * Opens the window and waits until it is closed.
 *
 * @param {string} electron path of the executable
 * @param {readonly string[]} args
 * @returns {Promise<number>} the exit status
 * @throws {UserError} if Electron cannot start on this machine
 */
export function openWindow(electron, args) {
  return runElectron(electron, [electronEntry(), ...sandboxArgs(), ...args])
}

/** Electron resolves a folder like a module, so it would load NAME.json or NAME.js beside the folder NAME. */
function electronEntry() {
  const isShadowed = ['.js', '.json', '.node'].some((extension) => existsSync(resolve(projectDir) + extension))
  return isShadowed ? join(projectDir, 'out/main/electron.cjs') : projectDir
}

/**
 * Opens the window for development: changed pages are replaced, and the program restarts when the main process changes. Parameters as for
 * {@link openWindow}.
 *
 * @param {string} electron
 * @param {readonly string[]} args
 */
export function developInWindow(electron, args) {
  invalidateBuild()
  const builder = join(projectDir, 'node_modules/electron-vite/bin/electron-vite.js')
  const env = { ELECTRON_EXEC_PATH: electron, ELECTRON_ENTRY: electronEntry() }
  return runElectron(process.execPath, [builder, 'dev', '--watch', '--', ...sandboxArgs(), ...args], env)
}

/** Returns `--no-sandbox` for root on Linux, where Chromium's sandbox does not work. */
const sandboxArgs = () => (process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : [])

/**
 * Runs Electron without the noise on its standard error, and returns its exit status.
 * @param {string} command
 * @param {string[]} args
 * @param {NodeJS.ProcessEnv} extraEnv
 * @throws {UserError} for a known startup problem
 */
async function runElectron(command, args, extraEnv = {}) {
  // The terminals of editors that are Electron programs set this variable, which makes Electron a plain Node.
  const env = { ...process.env, ELECTRON_RUN_AS_NODE: undefined, ...extraEnv }
  const child = spawnWithSignals(command, args, { env, stdio: ['inherit', 'inherit', 'pipe'] })
  /** @type {string | undefined} */
  let startupAdvice
  createInterface({ input: /** @type {import('node:stream').Readable} */ (child.stderr) }).on('line', (line) => {
    startupAdvice ??= STARTUP_PROBLEMS.find(({ pattern }) => pattern.test(line))?.advice
    if (!NOISE_PATTERNS.some((pattern) => pattern.test(line))) console.error(line)
  })
  const status = await waitForExit(child)
  if (status !== 0 && startupAdvice) throw new UserError(startupAdvice)
  return status
}

const startServer = (/** @type {readonly string[]} */ args) =>
  spawnWithSignals(process.execPath, [join(projectDir, 'out/main/headless.cjs'), 'serve', ...args])

/**
 * Serves the screens to a browser until the program is stopped. The server prints the address.
 *
 * @param {readonly string[]} args
 */
export const runServer = (args) => waitForExit(startServer(args))

/**
 * Serves the screens to a browser, and rebuilds the program whenever its sources change. If a build fails, the last one continues to run.
 *
 * @param {readonly string[]} args
 */
export async function developInBrowser(args) {
  const pageInputs = ['src-renderer', 'docs']
  const readFingerprints = () => ({
    pages: fingerprint(pageInputs),
    server: fingerprint(BUILD_INPUTS.filter((input) => !pageInputs.includes(input))),
  })
  let lastFingerprints = readFingerprints()
  let runningFingerprint = lastFingerprints.server
  await buildWhenStale()
  let server = startServer(args)
  // The loop ends when the user stops the server. A server that crashed starts again after the next change.
  while (server.exitCode !== 0 && !server.signalCode) {
    await setTimeout(500)
    const fingerprints = readFingerprints()
    if (fingerprints.pages === lastFingerprints.pages && fingerprints.server === lastFingerprints.server) continue
    lastFingerprints = fingerprints
    try {
      await buildWhenStale()
    } catch (error) {
      console.error(error instanceof UserError ? error.message : error)
      continue
    }
    if (fingerprints.server === runningFingerprint) {
      console.error('The pages have changed. Reload them.')
      continue
    }
    runningFingerprint = fingerprints.server
    if (server.exitCode === null) {
      server.kill()
      await once(server, 'exit')
    }
    server = startServer(args)
  }
  return 0
}
