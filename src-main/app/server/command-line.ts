import { optionsHelp, wrapHelp } from '../options/help-layout'
import { listOptions, type OptionValues } from '../options/option-table'
import { usageError } from '../options/parse-options'
import { parseScreenArguments, readStartOptions, type StartOptions } from '../options/screen-arguments'
import { serverOptions, startOptions } from '../options/start-options.mjs'

const serveOptions = {
  ...serverOptions,
  open: { help: 'open the screens in the default browser' },
  version: { help: 'print the version' },
  help: { help: 'print this' },
} as const

/** The parsed command line of the headless server. */
export type ServeArguments = OptionValues<typeof serveOptions> & StartOptions

export const usage = `Runs a cluster and serves the screens to a browser on this machine.

Usage: headless.cjs serve [options] [FILE]

${wrapHelp('FILE is a run, a saved cluster or a list of engine operations to open instead of a cluster, or a link.')}

${optionsHelp(listOptions({ ...startOptions, ...serveOptions }))}`

/**
 * Parses the arguments of the headless server.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseCommandLine(args: readonly string[]): ServeArguments {
  const options = parseScreenArguments(args, serveOptions)
  if (options.help || options.version) return options
  const [name, item, ...extraArgs] = options.positionals
  if (name !== 'serve' || extraArgs.length > 0) {
    const problem = name === undefined ? 'No command was given.' : `Unknown command "${options.positionals.join(' ')}".`
    throw usageError(problem, 'The only command is "serve".')
  }
  return { ...options, ...readStartOptions(options, item) }
}
