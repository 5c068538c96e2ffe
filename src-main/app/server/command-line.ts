import { parseArgs } from 'node:util'
import { SandboxError } from '#base/errors/sandbox-error'
import { parseUserEngine, type UserEngine } from '#database/cluster/engines/user-engine'
import { text } from '#locales/app/text'
import type { Sentences } from '#locales/text'
import { optionsHelp, wrapHelp } from '../cli/common/help-layout'
import { serverOptionsUsage, startOptionsUsage } from '../cli/common/start-options-usage'
import { readStartOptions, startOptionTypes, type StartOptions } from '../session/start-options'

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
  const { values, positionals } = parseServeArgs(args)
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

function parseServeArgs(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        port: { type: 'string' },
        host: { type: 'string' },
        ...startOptionTypes,
        'user-data-dir': { type: 'string' },
        'test-engine': { type: 'string', multiple: true },
        open: { type: 'boolean' },
        json: { type: 'boolean' },
        version: { type: 'boolean' },
        help: { type: 'boolean' },
      },
    })
  } catch (cause) {
    throw usageError([SandboxError.from(cause).message.replace(/\.?$/, '.')], text('commandErrors.seeHelp'))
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

function usageError(problem: Sentences, advice: Sentences): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', problem, { advice })
}
