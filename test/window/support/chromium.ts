import { existsSync } from 'node:fs'
import { chromium } from 'playwright-core'
import type { Browser, LaunchOptions } from 'playwright-core'

/** On Linux. CHROMIUM_PATH overrides them. Screenshots and benchmarks prefer a full browser, because users have one. */
const places = [
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/usr/bin/chromium-headless-shell',
]

/**
 * Returns the path and the arguments that start the installed Chromium.
 *
 * @throws Error that explains how to install Chromium
 */
export function chromiumOptions(): LaunchOptions {
  const executablePath = [process.env['CHROMIUM_PATH'], ...places].find((path) => path && existsSync(path))
  if (executablePath === undefined) {
    throw new Error(
      'There is no Chromium; on Debian and Ubuntu: sudo apt-get install chromium. CHROMIUM_PATH names one.',
    )
  }
  return { executablePath, args: chromiumArgs() }
}

/** Chromium cannot use its sandbox as root on Linux. */
export function chromiumArgs(): string[] {
  return process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : []
}

/**
 * Starts the installed Chromium. Call this before you start the program: if a script fails, its browser ends with it,
 * but the program would keep running.
 *
 * @throws Error if Chromium is missing or does not start
 */
export function launchChromium(): Promise<Browser> {
  return chromium.launch(chromiumOptions())
}
