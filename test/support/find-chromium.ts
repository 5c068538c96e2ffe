import { existsSync } from 'node:fs'
import { join } from 'node:path'

const headlessShell = '/usr/bin/chromium-headless-shell'

function fullBrowsers(): string[] {
  const onLinux = ['google-chrome', 'chromium', 'chromium-browser', 'microsoft-edge'].map((name) => `/usr/bin/${name}`)
  const onMacOs = ['Google Chrome', 'Chromium', 'Microsoft Edge'].map(
    (name) => `/Applications/${name}.app/Contents/MacOS/${name}`,
  )
  const programFolders = ['ProgramFiles', 'ProgramFiles(x86)', 'LOCALAPPDATA'].flatMap(
    (name) => process.env[name] ?? [],
  )
  const onWindows = ['Google/Chrome/Application/chrome.exe', 'Microsoft/Edge/Application/msedge.exe'].flatMap((file) =>
    programFolders.map((folder) => join(folder, file)),
  )
  return [...onWindows, ...onMacOs, ...onLinux]
}

/**
 * Returns the path in CHROMIUM_PATH, or that of an installed Chrome, Chromium or Edge, or undefined.
 *
 * @param preferred Tests prefer the headless shell, which is faster. Screenshots and benchmarks prefer a full browser,
 * because users have one.
 */
export function findChromium(preferred: 'shell' | 'full'): string | undefined {
  const installed = preferred === 'shell' ? [headlessShell, ...fullBrowsers()] : [...fullBrowsers(), headlessShell]
  return [process.env['CHROMIUM_PATH'], ...installed].find((path) => path && existsSync(path))
}
