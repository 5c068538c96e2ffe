import { spawn } from 'node:child_process'
import { _electron, type ElectronApplication, type Page, type ViewportSize } from 'playwright-core'
import type { TestContext } from 'vitest'
import { projectDirectory, requireCapability } from '#test/support/capabilities'
import { showOnFailure } from '#test/support/failure-evidence'
import { until } from './until'

/** The built program in a real Electron. */
export interface WindowProgram {
  readonly app: ElectronApplication
  readonly page: Page
}

/** Linux chooses the language by these variables, and the other systems by `--lang`. */
const languageEnvironment = { LANG: 'C.UTF-8', LANGUAGE: 'en_US' }

/** Chromium cannot use its sandbox as root on Linux. */
function programArgs(userDataDirectory: string, more: readonly string[] = []): string[] {
  const asRoot = process.platform === 'linux' && process.getuid?.() === 0
  return [
    ...(asRoot ? ['--no-sandbox'] : []),
    projectDirectory,
    `--user-data-dir=${userDataDirectory}`,
    '--lang=en-US',
    ...more,
  ]
}

/**
 * Waits for the page.
 * @param more arguments. By default there is no cluster, which is faster
 */
export async function startWindow(
  context: TestContext,
  userDataDirectory: string,
  more: readonly string[] = ['--no-cluster'],
): Promise<WindowProgram> {
  const executablePath = await requireCapability(context, 'electron')
  await requireCapability(context, 'display')
  const env = { ...process.env, ...languageEnvironment } as Record<string, string>
  const app = await _electron.launch({ executablePath, args: programArgs(userDataDirectory, more), env })
  showOnFailure(() => app.windows())
  const page = await app.firstWindow()
  await page.getByRole('heading', { level: 1 }).waitFor()
  return { app, page }
}

/** Resizes the real window, and waits until the page has that width. An emulated size would not move the window's buttons. */
export async function resizeWindow({ app, page }: WindowProgram, size: ViewportSize): Promise<void> {
  await app.evaluate(
    ({ BrowserWindow }, to) => BrowserWindow.getAllWindows()[0]?.setContentSize(to.width, to.height),
    size,
  )
  // A small display may limit the size.
  const difference = async () => {
    const width = await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.getContentBounds().width)
    return Number(width) - (await page.evaluate<number>('innerWidth'))
  }
  await until('the page fills the window', async () => (await difference()) === 0)
}

/** A run without control over the window. */
export interface ProgramRun {
  /** Resolves with the exit code; null if it was killed. */
  readonly exit: Promise<number | null>
  readonly output: () => string
  /** Resolves when the output matches; rejects if the program ends before. */
  saying(pattern: RegExp): Promise<void>
  /** Default SIGKILL. */
  kill(signal?: NodeJS.Signals): void
}

export async function runWindow(
  context: TestContext,
  userDataDirectory: string,
  more: readonly string[] = [],
  workingDirectory = projectDirectory,
): Promise<ProgramRun> {
  const executablePath = await requireCapability(context, 'electron')
  await requireCapability(context, 'display')
  const child = spawn(executablePath, programArgs(userDataDirectory, more), {
    cwd: workingDirectory,
    env: { ...process.env, ...languageEnvironment },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  const listeners = new Set<() => void>()
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      output += chunk.toString()
      for (const listener of listeners) listener()
    })
  }
  const exit = new Promise<number | null>((resolve) => child.once('close', resolve))
  return {
    exit,
    output: () => output,
    saying: (pattern) =>
      new Promise((resolve, reject) => {
        const look = () => {
          if (pattern.test(output)) resolve()
        }
        listeners.add(look)
        look()
        void exit.then((code) => {
          look()
          reject(new Error(`The program ended with ${code} and did not say ${String(pattern)}:\n${output}`))
        })
      }),
    kill: (signal = 'SIGKILL') => child.kill(signal),
  }
}
