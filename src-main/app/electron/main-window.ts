import { BrowserWindow, nativeTheme, screen, app, dialog } from 'electron'
import { program } from '#database/cluster/program'
import type { ProgramLog } from '../session/program-log'
import { labels, type MenuLanguage } from './menu/labels'
import { APP_ORIGIN } from './security'
import { fitToDisplays, MINIMUM_SIZE, readWindowState, writeWindowState, type Bounds } from './window-state'

/** The colours of the window's frame. They repeat `--color-bar` and `--color-text-muted` of src-renderer/ui/tokens.css. */
export const frameColors = {
  light: { frame: '#efeff1', symbols: '#5a5e68', panel: '#ffffff' },
  dark: { frame: '#191a1e', symbols: '#a0a4ae', panel: '#1a1c20' },
} as const

const currentColors = () => frameColors[nativeTheme.shouldUseDarkColors ? 'dark' : 'light']

/** The bottom of the page's title row, in pixels from the top. The system draws the window's buttons over that row. */
const TITLE_ROW_BOTTOM = 52

/** Whether the system places and colours the window's buttons itself, as macOS does. */
const hasNativeButtons = process.platform === 'darwin'

const titleBarOverlay = () => ({
  // The colour is transparent, so a dialog's backdrop shows through. It still determines the hover colour.
  color: `${currentColors().panel}00`,
  symbolColor: currentColors().symbols,
  height: TITLE_ROW_BOTTOM,
})

export interface MainWindowOptions {
  readonly preloadPath: string
  readonly iconPath: string
  /** The file that stores the window's position and size. */
  readonly statePath: string
}

/** Creates the main window at its saved position. The window appears once its page has painted. */
export function openMainWindow({ preloadPath, iconPath, statePath }: MainWindowOptions): BrowserWindow {
  const state = fitToDisplays(readWindowState(statePath), workAreas())
  const window = new BrowserWindow({
    ...state.bounds,
    minWidth: Math.min(MINIMUM_SIZE.width, state.bounds.width),
    minHeight: Math.min(MINIMUM_SIZE.height, state.bounds.height),
    show: false,
    title: program.title,
    icon: iconPath,
    backgroundColor: currentColors().frame,
    titleBarStyle: 'hidden',
    titleBarOverlay: hasNativeButtons || titleBarOverlay(),
    webPreferences: {
      preload: preloadPath,
      sandbox: true,
      contextIsolation: true,
      nodeIntegration: false,
      nodeIntegrationInSubFrames: false,
      nodeIntegrationInWorker: false,
      webSecurity: true,
      webviewTag: false,
      // The checker would download dictionaries.
      spellcheck: false,
    },
  })
  if (state.maximized) window.maximize()
  window.once('ready-to-show', () => window.show())
  window.on('close', () => {
    writeWindowState(statePath, { bounds: window.getNormalBounds(), maximized: window.isMaximized() })
  })
  window.setMenuBarVisibility(false)
  const applyTheme = () => {
    window.setBackgroundColor(currentColors().frame)
    if (!hasNativeButtons) window.setTitleBarOverlay(titleBarOverlay())
  }
  nativeTheme.on('updated', applyTheme)
  window.once('closed', () => nativeTheme.off('updated', applyTheme))
  window.loadURL(`${APP_ORIGIN}/`).catch((error: unknown) => {
    // Loading is expected to fail if the user quits early.
    if (!window.isDestroyed()) process.stderr.write(`Cannot load the page: ${String(error)}\n`)
  })
  return window
}

function workAreas(): [Bounds, ...Bounds[]] {
  const primaryDisplay = screen.getPrimaryDisplay()
  const otherDisplays = screen.getAllDisplays().filter(({ id }) => id !== primaryDisplay.id)
  return [primaryDisplay.workArea, ...otherDisplays.map(({ workArea }) => workArea)]
}

const MAX_RELOADS = 3
const RELOAD_WINDOW_MS = 60_000

/** Limits automatic reloads of a crashed page to three a minute. */
export class ReloadBudget {
  readonly #reloadTimesMs: number[] = []

  /** Counts a reload and returns true, or returns false if the budget is used up. */
  spend(nowMs: number): boolean {
    while (this.#reloadTimesMs.length > 0 && nowMs - (this.#reloadTimesMs[0] ?? 0) > RELOAD_WINDOW_MS)
      this.#reloadTimesMs.shift()
    if (this.#reloadTimesMs.length >= MAX_RELOADS) return false
    this.#reloadTimesMs.push(nowMs)
    return true
  }
}

/** Reloads a crashed page, and asks the user if it keeps crashing. */
export function recoverFromCrashes(window: BrowserWindow, log: ProgramLog, language: () => MenuLanguage): void {
  const budget = new ReloadBudget()
  window.webContents.on('render-process-gone', (_event, { reason, exitCode }) => {
    if (reason === 'clean-exit' || window.isDestroyed()) return
    log.write('error', 'page.gone', { reason, exitCode })
    process.stderr.write(`The page's process has ended (${reason}, exit code ${exitCode}).\n`)
    // Reloading inside this event handler crashes the whole program in Electron 41 (electron#51900).
    if (budget.spend(Date.now())) setImmediate(reload)
    else void askUser()
  })

  function reload(): void {
    if (!window.isDestroyed()) window.webContents.reload()
  }

  async function askUser(): Promise<void> {
    const messages = labels[language()]
    const { response } = await dialog.showMessageBox(window, {
      type: 'error',
      message: messages.pageCrashed,
      detail: messages.pageCrashedDetail,
      buttons: [messages.reload, messages.quit],
      defaultId: 0,
    })
    if (response === 0) reload()
    else app.quit()
  }
}
