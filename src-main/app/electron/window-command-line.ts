import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { isLink } from '#tools/lab/common/links'
import { readStartOptions, startOptionTypes, type StartOptions } from '../session/start-options'

/** Options of the HTTP server and of Chromium. Their values are not files to open. */
const ignoredOptions = {
  port: { type: 'string' },
  host: { type: 'string' },
  'test-engine': { type: 'string' },
  'user-data-dir': { type: 'string' },
} as const

/**
 * Parses the arguments of the desktop program, without its own path. Unknown options are ignored.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseWindowCommandLine(args: readonly string[]): StartOptions {
  const options = { ...startOptionTypes, ...ignoredOptions }
  const { values, positionals } = parseArgs({ args: [...args], strict: false, allowPositionals: true, options })
  // The link may come from a stranger, who must not be able to add options.
  const link = positionals.find(isLink)
  return link === undefined ? readStartOptions(values, pathOf(positionals[0])) : readStartOptions({}, link)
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
