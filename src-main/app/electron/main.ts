// The entry point of Electron's main process. It opens the sandbox, the API and the main window.

import { join } from 'node:path'
import { app, BrowserWindow, dialog, nativeTheme, session, shell } from 'electron'
import { escapeOutput, exitAtOnce } from '#base/env/real'
import { addToolFoldersToPath } from '#base/env/real/processes/tool-folders'
import { SandboxError } from '#base/errors/sandbox-error'
import { printableText } from '#base/strings/visible-text'
import { hostEnv } from '#database/cluster/host-env'
import { program } from '#database/cluster/program'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { createApi } from '../api/api'
import { assetsOnDisk, type Assets } from '../api/assets'
import { developmentContentSecurityPolicy } from '../api/security-headers'
import type { StartOptions } from '../options/screen-arguments'
import { createNativeMachine } from '../session/native-machine'
import { openSandbox, type Sandbox } from '../session/open-sandbox'
import { logDefect } from '../session/program-log'
import { openItem } from '../session/second-instance'
import { closeLogWithDeadline, FatalErrorHandler, describeFatalError, closeWithDeadline } from '../session/shutdown'
import { openAtStart } from '../session/start-options'
import { askToRunEngine, showAbout, chooseDirectory, chooseEngine, chooseSavePath, showError } from './dialogs'
import { saveOwnDownloads } from './downloads'
import { GracefulQuit } from './graceful-quit'
import { recoverFromCrashes, openMainWindow } from './main-window'
import type { CommandTarget } from './menu/commands'
import { addContextMenu } from './menu/context-menu'
import { labels, resolveMenuLanguage, type MenuLabelKey } from './menu/labels'
import { showMenu } from './menu/menu'
import { findCheckout, openCode } from './open-code'
import { OpenedItems } from './opened-items'
import { COMMAND_CHANNEL } from './preload/window-host'
import {
  responsePath,
  handleSecondInstance,
  encodeStartMessage,
  createStartMessage,
  waitForResponse,
} from './second-instance'
import { registerAppScheme, serveAppScheme, openExternally, confineContents, denyPermissions } from './security'
import { askBeforeUnload, mayChangeCluster, mayClosePage } from './unsaved-input'
import { parseWindowCommandLine } from './window-command-line'

/** The time after which the cluster starts even if the page has not loaded. */
const PAGE_LOAD_TIMEOUT_MS = 3000

function main(): void {
  escapeOutput()
  const options = readCommandLine()
  if (options === undefined) return app.exit(2)
  addToolFoldersToPath()
  const fatalErrors = new FatalErrorHandler({
    clock: hostEnv().clock,
    async showMessage(sentence) {
      // Linux shows no dialogs before the app is ready, and users who start it from the desktop see no terminal.
      await app.whenReady()
      dialog.showErrorBox(program.title, printableText(sentence))
    },
    exit: () => app.exit(1),
  }).install()
  app.setName(program.name)
  // Windows shows a program's notifications only if it has an application id.
  app.setAppUserModelId(program.name)
  registerAppScheme()
  // On Linux, root has to pass --no-sandbox, and Chromium crashes if both are set.
  if (!app.commandLine.hasSwitch('no-sandbox')) app.enableSandbox()
  app.on('web-contents-created', (_event, contents) => confineContents(contents))

  const message = createStartMessage(programArguments())
  if (!app.requestSingleInstanceLock(encodeStartMessage(message))) {
    const { sentence, isDone } = waitForResponse(responsePath(app.getPath('userData'), message))
    const stream = isDone ? process.stdout : process.stderr
    stream.write(`${program.title} is already running. ${sentence}\n`)
    app.exit(isDone ? 0 : 1)
    return
  }
  const openedItems = new OpenedItems()
  openedItems.listen(app)
  start(options, fatalErrors, openedItems).catch((error: unknown) => fatalErrors.handle(error, 'start'))
}

/** Returns the program's own arguments. During development, Electron's options and the program's path precede them. */
function programArguments(): readonly string[] {
  const args = process.argv.slice(1)
  return process.defaultApp ? args.slice(args.findIndex((arg) => !arg.startsWith('-')) + 1) : args
}

/** Returns the start options, or reports why the command line is refused and returns undefined. */
function readCommandLine(): StartOptions | undefined {
  try {
    return parseWindowCommandLine(programArguments())
  } catch (thrown) {
    const { code, message } = SandboxError.from(thrown)
    process.stderr.write(`${code}: ${message}\n`)
    // An installed program has no terminal on Windows.
    if (process.platform === 'win32' && app.isPackaged) dialog.showErrorBox(program.title, printableText(message))
    return undefined
  }
}

async function start(options: StartOptions, fatalErrors: FatalErrorHandler, items: OpenedItems): Promise<void> {
  const userDataDirectory = app.getPath('userData')
  const env = hostEnv()
  let markPageUsable: () => void = () => undefined
  const allowOtherAccounts = options['allow-other-accounts']
  const { labEngines } = options
  const machine = createNativeMachine({ host: 'electron', env, built: __dirname, allowOtherAccounts, labEngines })
  const opening: Promise<Sandbox> = openSandbox(machine, {
    userDataDirectory,
    askToRun: async (engine) => {
      const sandbox = await opening
      // Opening a workspace can need this dialog before Electron is ready to show one.
      await app.whenReady()
      return askToRunEngine(mainWindow(), menuLanguage(sandbox), engine)
    },
    startsAfter: new Promise((resolve) => (markPageUsable = resolve)),
  })
  const quit = setUpGracefulQuit(opening)
  handleSignals(quit)
  // Lock the workspace while Chromium starts. The nodes start only after the page has loaded: starting both at once
  // gains nothing.
  let openQueue = opening.then(
    async (sandbox) => {
      if (process.platform === 'darwin') await app.whenReady()
      const item = items.takeFirst() ?? options.item
      await openCluster(sandbox, { ...options, item }, userDataDirectory, quit.signal)
    },
    // The error is reported below, where `sandboxPromise` is awaited.
    () => undefined,
  )
  const program = { userDataDirectory, stopping: quit.signal, mayChangeCluster: () => mayChangeCluster(mainWindow()) }
  /** Opens an item after those that came before it are open. */
  const openNext = (open: (sandbox: Sandbox) => Promise<void>) => {
    focusWindow()
    openQueue = openQueue.then(async () => {
      const readySandbox = await opening
      await open(readySandbox).catch((error: unknown) => reportDefect(readySandbox, error, 'opening'))
    })
  }
  app.on('second-instance', (_event, _args, _directory, data) =>
    openNext((readySandbox) => handleSecondInstance(readySandbox, data, program)),
  )
  // The page shows the errors of opening an item.
  void openQueue.then(() =>
    items.subscribe((item) => openNext((readySandbox) => openItem(readySandbox, item, program).catch(() => undefined))),
  )
  const sandbox = await opening
  fatalErrors.logTo(sandbox.log)
  await app.whenReady()
  // Chromium has replaced the signal handlers with its own, which would ask the user before quitting.
  handleSignals(quit)
  if (quit.signal.aborted) return
  const api = createApi({
    sandbox,
    ...pageAssetOptions(sandbox),
    chooseDirectory: () => chooseDirectory(mainWindow(), menuLanguage(sandbox)),
    chooseEngine: () => chooseEngine(mainWindow(), menuLanguage(sandbox)),
    openCode,
    checkout: findCheckout(__dirname),
    report: (error, where) => reportDefect(sandbox, error, where),
  })
  void Promise.race([api.whenSubscribed(), env.clock.sleep(PAGE_LOAD_TIMEOUT_MS)]).then(markPageUsable)

  denyPermissions(session.defaultSession)
  saveOwnDownloads(session.defaultSession, {
    choosePath: (name) => chooseSavePath(mainWindow(), menuLanguage(sandbox), name),
    readFolders: () => sandbox.session.view.remote?.folders ?? [],
    showFailure: (reason) => void showError(mainWindow(), menuLanguage(sandbox), 'fileNotSaved', reason),
  })
  serveAppScheme(session.defaultSession.protocol, api)
  applyPreferences(sandbox)
  openWindow(sandbox, quit)
  app.on('window-all-closed', () => app.quit())
  app.once('will-quit', () => api.close())
}

/** Opens the first cluster. A failure is printed to standard error, and the window shows it, too. */
async function openCluster(
  sandbox: Sandbox,
  options: StartOptions,
  userDataDirectory: string,
  quitSignal: AbortSignal,
): Promise<void> {
  const startContext = { environment: process.env, workingDirectory: process.cwd(), userDataDirectory }
  try {
    await openAtStart(sandbox, options, startContext, quitSignal)
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'CANCELLED')) process.stderr.write(`${describeFatalError(thrown)}\n`)
  }
}

/** Returns the source of the page's files: the build, or the development server that electron-vite names in a variable. */
function pageAssetOptions(sandbox: Sandbox) {
  const devServerUrl = process.env['ELECTRON_RENDERER_URL']
  if (devServerUrl === undefined || app.isPackaged) {
    return { assets: assetsOnDisk(sandbox.env.disk, toDiskPath(join(__dirname, '..', 'renderer'))) }
  }
  return { assets: assetsFromServer(devServerUrl), contentSecurityPolicy: developmentContentSecurityPolicy }
}

/** Proxies a development server such as `http://localhost:5173`, so that the page keeps its usual origin. */
function assetsFromServer(address: string): Assets {
  return async (path, query) => {
    const response = await fetch(new URL(path + query, address))
    if (response.status === 404) return undefined
    const contentType = response.headers.get('content-type') ?? 'text/plain'
    return new Response(await response.arrayBuffer(), {
      status: response.status,
      headers: { 'content-type': contentType, 'cache-control': 'no-store' },
    })
  }
}

function openWindow(sandbox: Sandbox, quit: GracefulQuit): void {
  const window = openMainWindow({
    preloadPath: join(__dirname, '..', 'preload', 'preload.cjs'),
    iconPath: join(__dirname, '..', '..', 'resources', 'icon.png'),
    statePath: join(app.getPath('userData'), 'window-state.json'),
  })
  recoverFromCrashes(window, sandbox.log, () => menuLanguage(sandbox))
  addContextMenu(window, () => menuLanguage(sandbox))
  askBeforeUnload(window, () => menuLanguage(sandbox), quit.signal)
  // The window stays open to show how the cluster stops.
  window.on('close', (event) => {
    if (!quit.requestExit()) event.preventDefault()
  })
}

function mainWindow(): BrowserWindow | undefined {
  return BrowserWindow.getAllWindows()[0]
}

function focusWindow(): void {
  const window = mainWindow()
  if (window === undefined) return
  if (window.isMinimized()) window.restore()
  window.show()
  window.focus()
}

/** Applies the preferences to native dialogs and the menu, now and after each change. */
function applyPreferences(sandbox: Sandbox): void {
  const { preferences } = sandbox
  const target = commandTarget(sandbox)
  const apply = () => {
    nativeTheme.themeSource = preferences.current.theme
    showMenu(menuLanguage(sandbox), target)
  }
  apply()
  preferences.onChange(apply)
}

function commandTarget(sandbox: Sandbox): CommandTarget {
  const { preferences, log } = sandbox
  const showFailure = (messageKey: MenuLabelKey, detail: string) =>
    void showError(mainWindow(), menuLanguage(sandbox), messageKey, detail)
  const openFolder = async (directory: string) => {
    const problem = await shell.openPath(directory)
    if (problem !== '') showFailure('folderNotOpened', `${directory}\n\n${problem}`)
  }
  return {
    preferences: () => preferences.current,
    changePreferences: (choices) => {
      preferences.change(choices).catch((error: unknown) => reportDefect(sandbox, error, 'changing preferences'))
    },
    openWorkspaceFolder: () => {
      const directory = sandbox.session.view.workspace?.directory
      if (directory === undefined)
        showFailure('noWorkspaceFolder', labels[menuLanguage(sandbox)].noWorkspaceFolderDetail)
      else void openFolder(directory)
    },
    openLogsFolder: () => void openFolder(log.directory),
    quit: () => app.quit(),
    openExternally,
    showAbout: () => {
      const window = mainWindow()
      if (window !== undefined) void showAbout(window, sandbox.runtime, menuLanguage(sandbox))
    },
    runInPage,
  }
}

function runInPage(id: string): void {
  const page = mainWindow()?.webContents
  // The empty script runs as a user gesture, which the page needs to open a file dialog.
  void page?.executeJavaScript('undefined', true).then(() => page.send(COMMAND_CHANNEL, id))
}

function menuLanguage(sandbox: Sandbox) {
  return resolveMenuLanguage(sandbox.preferences.current.language, app.getLocale())
}

function setUpGracefulQuit(sandboxPromise: Promise<Sandbox>): GracefulQuit {
  const quit = new GracefulQuit({
    async mayQuit() {
      const window = mainWindow()
      if (window === undefined) return true
      const sandbox = await sandboxPromise
      return mayClosePage(window, () => menuLanguage(sandbox), sandbox.env.clock)
    },
    async shutDown() {
      const sandbox = await sandboxPromise
      await closeWithDeadline(sandbox, sandbox.env.clock)
    },
    exit: () => app.quit(),
    exitAtOnce: () => exitAtOnce('SIGKILL'),
    async report(error) {
      process.stderr.write(`${describeFatalError(error)}\n`)
      const sandbox = await sandboxPromise.catch(() => undefined)
      if (sandbox === undefined) return
      logDefect(sandbox.log, error, 'quitting')
      await closeLogWithDeadline(sandbox.log, sandbox.env.clock)
    },
  })
  // This also covers Quit in the Dock of macOS.
  app.on('before-quit', (event) => {
    if (!quit.requestExit()) event.preventDefault()
  })
  return quit
}

function handleSignals({ quitAtSignal }: GracefulQuit): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.removeAllListeners(signal).on(signal, quitAtSignal)
  }
}

function reportDefect(sandbox: Sandbox, error: unknown, where: string): void {
  logDefect(sandbox.log, error, where)
  process.stderr.write(`${where}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`)
}

main()
