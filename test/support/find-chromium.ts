import { existsSync } from 'node:fs'

const fullBrowsers = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome']
const headlessShell = '/usr/bin/chromium-headless-shell'

/**
 * Returns the path in CHROMIUM_PATH, or that of a Chromium installed on Linux, or undefined.
 *
 * @param preferred Tests prefer the headless shell, which is faster. Screenshots and benchmarks prefer a full browser,
 * because users have one.
 */
export function findChromium(preferred: 'shell' | 'full'): string | undefined {
  const installed = preferred === 'shell' ? [headlessShell, ...fullBrowsers] : [...fullBrowsers, headlessShell]
  return [process.env['CHROMIUM_PATH'], ...installed].find((path) => path && existsSync(path))
}
