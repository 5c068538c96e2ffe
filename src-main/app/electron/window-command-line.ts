import { fileURLToPath } from 'node:url'
import { text } from '#locales/app/text'
import { isLink } from '#tools/lab/common/links'
import { parseScreenArguments } from '../session/screen-arguments'
import { readStartOptions, startOptionTypes, usageError, type StartOptions } from '../session/start-options'

/** Options of the HTTP server, which the launcher starts if no window opens, and the folder that Chromium reads itself. */
const ignoredOptions = {
  port: { type: 'string' },
  host: { type: 'string' },
  'test-engine': { type: 'string' },
  'user-data-dir': { type: 'string' },
} as const

/** The switches that desktops, installers, debuggers and test drivers add, which know nothing of `--chromium`. */
const ADDED_SWITCH = /^(?:--(?:no-sandbox|updated|lang|inspect(?:-brk)?|remote-debugging-port)(?:=|$)|-psn_)/

/**
 * Parses the arguments of the desktop program, without its own path.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseWindowCommandLine(args: readonly string[]): StartOptions {
  // The link may come from a stranger, who must not be able to add options.
  const link = args.find(isLink)
  if (link !== undefined) return readStartOptions({}, link)
  const ownArgs = args.filter((arg, at) => !ADDED_SWITCH.test(arg) || args[at - 1] === '--chromium')
  const { values, positionals } = parseScreenArguments(ownArgs, { ...startOptionTypes, ...ignoredOptions })
  if (positionals.length > 1) throw usageError(text('programErrors.oneFile', { files: positionals.join(', ') }))
  return readStartOptions(values, pathOf(positionals[0]))
}

/** Converts a `file:` URL, as file managers on Linux pass it, into a path. Returns other arguments unchanged. */
function pathOf(file: string | undefined): string | undefined {
  try {
    return file?.startsWith('file:') === true ? fileURLToPath(file) : file
  } catch {
    // The URL may name another machine, for example. The error from opening it will quote it.
    return file
  }
}
