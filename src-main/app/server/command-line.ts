import { parseUserEngine, type UserEngine } from '#database/cluster/engines/user-engine'
import { text } from '#locales/app/text'
import { optionsHelp, wrapHelp } from '../cli/common/help-layout'
import { serverOptionsUsage, startOptionsUsage } from '../cli/common/start-options-usage'
import { parseScreenArguments } from '../session/screen-arguments'
import { readStartOptions, startOptionTypes, usageError, type StartOptions } from '../session/start-options'

/** The parsed command line of the headless server. */
export type HeadlessCommand =
  | { readonly kind: 'help' }
  | { readonly kind: 'version' }
  | {
      readonly kind: 'serve'
      /** The port to listen on, or 0 for any free port. */
      readonly port: number
      readonly bindHost: string
      readonly start: StartOptions
      readonly userDataDirectory: string | undefined
      readonly testEngines: readonly UserEngine[]
      readonly openBrowser: boolean
      readonly json: boolean
    }

const optionTypes = {
  port: { type: 'string' },
  host: { type: 'string' },
  ...startOptionTypes,
  'user-data-dir': { type: 'string' },
  'test-engine': { type: 'string', multiple: true },
  open: { type: 'boolean' },
  json: { type: 'boolean' },
  version: { type: 'boolean' },
  help: { type: 'boolean' },
} as const

const serveOptions = [
  ...startOptionsUsage,
  ...serverOptionsUsage,
  { name: 'open', help: 'open the screens in the default browser' },
  { name: 'version', help: 'print the version' },
  { name: 'help', help: 'print this' },
]

export const usage = `Runs a cluster and serves the screens to a browser on this machine.

Usage: headless.cjs serve [options] [FILE]

${wrapHelp('FILE is a run, a saved cluster or a list of engine operations to open instead of a cluster, or a link.')}

${optionsHelp(serveOptions)}`

/**
 * Parses the arguments of the headless server.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseCommandLine(args: readonly string[]): HeadlessCommand {
  const { values, positionals } = parseScreenArguments(args, optionTypes)
  if (values.help) return { kind: 'help' }
  if (values.version) return { kind: 'version' }
  const [name, item, ...extraArgs] = positionals
  if (name !== 'serve' || extraArgs.length > 0) {
    throw usageError(
      positionals.length === 0
        ? text('commandErrors.noCommand')
        : text('commandErrors.unknownCommand', { command: positionals.join(' ') }),
      text('commandErrors.onlyServe'),
    )
  }
  return {
    kind: 'serve',
    port: parsePort(values.port),
    bindHost: values.host ?? '127.0.0.1',
    start: readStartOptions(values, item),
    userDataDirectory: values['user-data-dir'],
    testEngines: (values['test-engine'] ?? []).map(parseUserEngine),
    openBrowser: values.open ?? false,
    json: values.json ?? false,
  }
}

function parsePort(given: string | undefined): number {
  const port = given === undefined ? 0 : Number(given)
  if (given?.trim() === '' || !Number.isInteger(port) || port < 0 || port > 65_535) {
    throw usageError(
      text('commandErrors.invalidPort', { given: String(given) }),
      text('commandErrors.invalidPortAdvice'),
    )
  }
  return port
}
