import { fileURLToPath } from 'node:url'
import { isLink } from '#tools/lab/common/links'
import { omitOptions } from '../options/option-table'
import { usageError } from '../options/parse-options'
import { parseScreenArguments, readStartOptions, type StartOptions } from '../options/screen-arguments'
import { serverOptions } from '../options/start-options.mjs'

/** Options of the HTTP server, which the launcher starts if no window opens, and the folder that Chromium reads itself. */
const ignoredOptions = omitOptions(serverOptions, 'json')

/** The switches that desktops, installers, debuggers and test drivers add, which know nothing of `--chromium`. */
const ADDED_SWITCH = /^(?:--(?:no-sandbox|updated|lang|inspect(?:-brk)?|remote-debugging-port)(?:=|$)|-psn_)/

/**
 * Parses the arguments of the desktop program, without its own path.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseWindowCommandLine(args: readonly string[]): StartOptions {
  // The link may come from a stranger, who must not be able to add options.
  const link = args.find(isLink)
  if (link !== undefined) return { item: link }
  const ownArgs = args.filter((arg, at) => !ADDED_SWITCH.test(arg) || args[at - 1] === '--chromium')
  const options = parseScreenArguments(ownArgs, ignoredOptions)
  const { positionals } = options
  if (positionals.length > 1)
    throw usageError(`The program opens one file at its start, but got: ${positionals.join(', ')}.`)
  return readStartOptions(options, pathOf(positionals[0]))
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
