interface Globals {
  readonly process?: { readonly platform: string }
  readonly navigator?: { readonly userAgent: string }
}

/** Whether the user types commands on Windows. It also works in the page, which has no `process`. */
export function isWindows(): boolean {
  const { process, navigator } = globalThis as Globals
  return process === undefined ? navigator?.userAgent.includes('Windows') === true : process.platform === 'win32'
}

/** Returns the command that runs Python 3. Its installer for Windows creates no `python3`. */
export const pythonCommand = (): string => (isWindows() ? 'python' : 'python3')

/** Adds the file extension that programs have on this system. */
export const executableName = (name: string): string => (isWindows() ? `${name}.exe` : name)
