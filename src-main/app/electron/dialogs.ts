import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { app, clipboard, dialog, type BrowserWindow } from 'electron'
import { pythonCommand } from '#base/strings/platform'
import { execLine } from '#base/strings/shell-words'
import { printableText } from '#base/strings/visible-text'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import { program, type RuntimeDescription } from '#database/cluster/program'
import { labels, type MenuLanguage, type MenuLabelKey } from './menu/labels'

/** Shows an error dialog with a translated message, and the system's reason as `detail`. */
export async function showError(
  window: BrowserWindow | undefined,
  language: MenuLanguage,
  messageKey: MenuLabelKey,
  detail: string,
): Promise<void> {
  const messages = labels[language]
  const options = {
    type: 'error',
    message: messages[messageKey],
    detail,
    buttons: [messages.ok],
  } satisfies Electron.MessageBoxOptions
  await showMessage(window, options)
}

/** Shows a message box, and returns the index of the chosen button. The detail is escaped, because it may be untrusted. */
async function showMessage(window: BrowserWindow | undefined, options: Electron.MessageBoxOptions): Promise<number> {
  const escapedOptions = { ...options, detail: printableText(options.detail ?? '') }
  const { response } = await (window === undefined
    ? dialog.showMessageBox(escapedOptions)
    : dialog.showMessageBox(window, escapedOptions))
  return response
}

/** The folder in which the next dialog opens. By default, Electron would open Downloads each time. */
let lastFolder = homedir()

/** Shows an open dialog, and returns the chosen absolute path, or undefined if the user cancels. */
async function choosePath(
  window: BrowserWindow | undefined,
  options: Electron.OpenDialogOptions,
): Promise<string | undefined> {
  const dialogOptions = { ...options, defaultPath: lastFolder }
  const { canceled, filePaths } = await (window === undefined
    ? dialog.showOpenDialog(dialogOptions)
    : dialog.showOpenDialog(window, dialogOptions))
  const [path] = filePaths
  if (canceled || path === undefined) return undefined
  lastFolder = dirname(path)
  return path
}

/** Lets the user choose a workspace folder, and returns its absolute path, or undefined if the user cancels. */
export function chooseDirectory(
  window: BrowserWindow | undefined,
  language: MenuLanguage,
): Promise<string | undefined> {
  const messages = labels[language]
  return choosePath(window, {
    title: messages.chooseWorkspace,
    buttonLabel: messages.chooseThis,
    properties: ['openDirectory', 'createDirectory'],
  })
}

/** The folder of the last saved file. */
let lastSaveFolder: string | undefined

/** Asks where to save a file with this name, and returns the absolute path, or undefined if the user cancels. */
export async function chooseSavePath(
  window: BrowserWindow | undefined,
  language: MenuLanguage,
  name: string,
): Promise<string | undefined> {
  const options = {
    title: labels[language].saveFile,
    defaultPath: join(lastSaveFolder ?? app.getPath('downloads'), name),
    properties: ['createDirectory', 'showOverwriteConfirmation'],
  } satisfies Electron.SaveDialogOptions
  const { canceled, filePath } = await (window === undefined
    ? dialog.showSaveDialog(options)
    : dialog.showSaveDialog(window, options))
  if (canceled) return undefined
  lastSaveFolder = dirname(filePath)
  return filePath
}

/**
 * Lets the user choose an engine: a module, or an executable that speaks its protocol. Returns undefined if the
 * user cancels.
 */
export async function chooseEngine(
  window: BrowserWindow | undefined,
  language: MenuLanguage,
): Promise<UserEngine | undefined> {
  const messages = labels[language]
  const path = await choosePath(window, {
    title: messages.chooseEngine,
    buttonLabel: messages.chooseThis,
    properties: ['openFile'],
  })
  if (path === undefined) return undefined
  if (/\.[cm]?[jt]s$/.test(path)) return { module: path }
  return { command: /\.py$/i.test(path) ? [pythonCommand(), path] : [path] }
}

/** Asks whether to run the code of an engine, and returns whether the user agrees. The default button is Cancel. */
export async function askToRunEngine(
  window: BrowserWindow | undefined,
  language: MenuLanguage,
  engine: UserEngine,
): Promise<boolean> {
  const messages = labels[language]
  const options = {
    type: 'warning',
    message: messages.runEngine,
    detail: `${'module' in engine ? engine.module : execLine(engine.command)}\n\n${messages.runEngineDetail}`,
    buttons: [messages.runThis, messages.cancel],
    defaultId: 1,
    cancelId: 1,
  } satisfies Electron.MessageBoxOptions
  return (await showMessage(window, options)) === 0
}

/** Formats the versions of the runtime and the system, for bug reports. */
export function versionLines({ versions, operatingSystem, architecture }: RuntimeDescription): string {
  const { electron, chromium, node, v8 } = versions
  return [
    `Electron ${electron ?? '–'}`,
    `Chromium ${chromium ?? '–'}`,
    `Node.js ${node}`,
    `V8 ${v8}`,
    `${operatingSystem} ${architecture}`,
  ].join('\n')
}

/** Shows the About dialog, with a button that copies the versions. */
export async function showAbout(
  window: BrowserWindow,
  runtime: RuntimeDescription,
  language: MenuLanguage,
): Promise<void> {
  const messages = labels[language]
  const message = `${program.title} ${program.version}`
  const detail = versionLines(runtime)
  const response = await showMessage(window, {
    type: 'info',
    title: messages.about,
    message,
    detail: `${messages.purpose}\n\n${detail}\n\n${messages.license}`,
    buttons: [messages.ok, messages.copyVersions],
    defaultId: 0,
    cancelId: 0,
  })
  if (response === 1) await clipboard.writeText(`${message}\n${detail}`)
}
