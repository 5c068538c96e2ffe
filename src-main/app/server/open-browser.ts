import { spawn } from 'node:child_process'

interface BrowserCommand {
  readonly command: string
  readonly args: readonly string[]
  /** The text for its standard input. */
  readonly input?: string
}

/** Returns the command that opens an address in the default browser of an operating system. */
export function browserCommand(operatingSystem: string, address: string): BrowserCommand {
  switch (operatingSystem) {
    case 'darwin':
      // `ps` would show an argument of `open` to other accounts, and macOS does not report whose browser uses it.
      return { command: 'osascript', args: ['-'], input: `open location ${JSON.stringify(address)}\n` }
    case 'win32':
      return { command: 'rundll32', args: ['url.dll,FileProtocolHandler', address] }
    default:
      return { command: 'xdg-open', args: [address] }
  }
}

/** Opens an address in the default browser. Resolves with an error message, or undefined on success. */
export function openBrowser(address: string): Promise<string | undefined> {
  const { command, args, input } = browserCommand(process.platform, address)
  return new Promise((resolve) => {
    const child = spawn(command, args, { stdio: ['pipe', 'ignore', 'ignore'], detached: true })
    // A command that has ended reads no input.
    child.stdin.on('error', () => undefined).end(input)
    child.once('error', (error) => resolve(`Cannot open a browser (${error.message}). Open the address yourself.`))
    child.once('spawn', () => {
      child.unref()
      resolve(undefined)
    })
  })
}
