import { startOptions } from '../options/start-options.mjs'
import { buildWhenStale, ensurePackages, generate, UserError } from './build.mjs'
import { findElectron, hasDisplay, hasElectron } from './electron.mjs'
import { developInBrowser, developInWindow, openWindow, runServer } from './run.mjs'

const usage = `npm start -- [options]     open the window, or serve the screens to a browser
npm run dev -- [options]   the same, but rebuild and reload on every change

  --headless       serve the screens and print their address, but open nothing
  --port <number>  the port for the browser, 0 for any free port
  --json           like --headless, but print the address as JSON
  --print-runtime  print which Electron would be used, as JSON, and exit
  --help           print this and exit

All other options go to the program, such as --workspace, --ephemeral, --stores, --add-engine
and --test-engine. "npx . --help" lists them.
Put --chromium before each switch of Chromium.

More: ${new URL('../../../docs/use/start.md', import.meta.url).href}`

const launcherOptions = ['--dev', '--headless']
/** The options that would be lost without an error. npm takes `--workspace` and `--engine` for its own, which fails. */
const optionsThatNpmKeeps = ['headless', ...Object.keys(startOptions)].filter(
  (name) => !/^(?:workspace|engine)$/.test(name),
)

/**
 * Opens the window, or serves the same screens to a browser if that is not possible.
 *
 * @param {readonly string[]} args the options after `npm start --`
 * @returns {Promise<number>} the exit status
 */
export async function launch(args) {
  const hasFlag = (/** @type {string} */ option) => args.includes(option)
  if (hasFlag('--help') || hasFlag('-h')) {
    console.log(usage)
    return 0
  }
  // Without `--`, npm turns an option into a variable, and the program would open the last workspace.
  const script = process.env.npm_lifecycle_event
  const settings = Object.keys(process.env).flatMap((name) => /^npm_config_(.+)/.exec(name)?.[1] ?? [])
  const keptOption = optionsThatNpmKeeps.find((option) => settings.some((setting) => isSpeltAlike(setting, option)))
  if (keptOption !== undefined && (script === 'start' || script === 'dev')) {
    const command = script === 'start' ? 'npm start' : 'npm run dev'
    console.error(
      `npm has kept an option like --${keptOption} for itself. Put -- before the options: ${command} -- --${keptOption}`,
    )
    return 2
  }
  await ensurePackages()
  if (hasFlag('--print-runtime')) return printElectron()
  const isDevelopment = hasFlag('--dev')
  // Only the server prints JSON or the version.
  const isHeadless = hasFlag('--headless') || hasFlag('--json') || hasFlag('--version')
  const wantsWindow = !isHeadless && hasElectron()
  // Electron downloads while the program is built. A failure is reported afterwards.
  const electronPromise = wantsWindow && hasDisplay() ? findElectron() : undefined
  electronPromise?.catch(() => undefined)
  await (isDevelopment ? generate() : buildWhenStale())

  const programArgs = args.filter((arg) => !launcherOptions.includes(arg))
  if (wantsWindow) {
    try {
      if (!electronPromise) throw new UserError('There is no display. To use a virtual one, run: xvfb-run -a npm start')
      const open = isDevelopment ? developInWindow : openWindow
      return await open(await electronPromise, programArgs)
    } catch (error) {
      console.error(`No window can be opened, so the screens are served to a browser. ${messageOf(error)}`)
    }
  }
  if (!isHeadless && !hasElectron()) console.error('Electron is not installed, so the screens are served to a browser.')
  if (isDevelopment) return developInBrowser(programArgs)
  const opensBrowser = !isHeadless && hasDisplay()
  return runServer(opensBrowser ? ['--open', ...programArgs] : programArgs)
}

/** Returns whether two names become equal if each loses up to one letter, or two if the option is long. */
function isSpeltAlike(/** @type {string} */ typed, /** @type {string} */ option) {
  const shorten = (/** @type {string} */ word) => [
    word,
    ...[...word].map((_, at) => word.slice(0, at) + word.slice(at + 1)),
  ]
  const variants = (/** @type {string} */ name) =>
    shorten(name.replace(/^no|[-_]/g, '')).flatMap((word) => (option.length >= 8 ? shorten(word) : word))
  const ofOption = new Set(variants(option))
  return variants(typed).some((word) => ofOption.has(word))
}

async function printElectron() {
  try {
    console.log(JSON.stringify({ path: await findElectron() }))
    return 0
  } catch (error) {
    console.log(JSON.stringify({ path: null, reason: messageOf(error) }))
    return 1
  }
}

const messageOf = (/** @type {unknown} */ error) => (error instanceof Error ? error.message : String(error))
