import { resolve } from 'node:path'
import { refuseEngineName } from '#app/options/engine-layers'
import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { EXECUTABLE_PREFIX, parseUserEngine, type RawEngineSpec } from '#database/cluster/engines/user-engine'
import { hostEnv } from '#database/cluster/host-env'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { rawEngineNames } from '#database/model/raw-engine-names'

/** The option `--exec`, which names an engine that is an executable. */
export const execOption = {
  exec: {
    placeholder: 'COMMAND',
    help: `instead of ENGINE, a raw engine that is an executable, with its arguments: "./my-engine --flag"; elsewhere "${EXECUTABLE_PREFIX}./my-engine --flag"`,
  },
} as const satisfies OptionTable

/**
 * Returns the engine that the argument ENGINE or `--exec` names.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readEngineArgument(options: Options<typeof execOption>): string {
  const command = options.exec
  const [engine = ''] = command === undefined ? options.expectPositionals('ENGINE') : options.expectPositionals()
  return command === undefined ? engine : `${EXECUTABLE_PREFIX}${command}`
}

/**
 * Returns the engine that `--engine` or `--exec` names.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readRawEngineOption(options: Options<typeof execOption & { engine: { placeholder: string } }>): string {
  options.refuseTogether('engine', ['exec'])
  const command = options.exec
  const engine = command === undefined ? options.engine : `${EXECUTABLE_PREFIX}${command}`
  if (engine !== undefined) return engine
  throw usageError(`--engine is missing.`, 'Name the engine: --engine ./my-engine.ts, or --exec ./my-engine.')
}

/**
 * Parses the name of a built-in engine, the path of a module, or `exec:` and a command.
 * @param settings the settings of a user's engine, each as `NAME=VALUE`
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseRawEngine(given: string, settings: readonly string[]): RawEngineSpec {
  const builtInName = rawEngineNames.find((name) => name === given)
  if (builtInName !== undefined) return builtInName
  refuseEngineName(given)
  // A misspelt name must not become a path.
  if (!given.startsWith(EXECUTABLE_PREFIX) && !/[/\\.]/.test(given)) {
    throw usageError(
      `There is no raw engine "${given}".`,
      `Use ${rawEngineNames.join(', ')}, or a path such as ./my-engine.ts.`,
    )
  }
  return { ...parseUserEngine(given), settings: parseEngineSettings(settings) }
}

/**
 * Reads the engine of a single store, as {@link parseRawEngine} does. The files of a command get absolute paths, because
 * the cluster may run in another working directory.
 * @throws SandboxError INVALID_ARGUMENT, also if a module does not exist
 */
export async function resolveStoreEngine(given: string, settings: readonly string[]): Promise<RawEngineSpec> {
  const engine = parseRawEngine(given, settings)
  if (typeof engine === 'string') return engine
  const { disk } = hostEnv()
  const isFile = async (path: string) =>
    (await disk.status(toDiskPath(resolve(path))).catch(() => undefined))?.kind === 'file'
  if ('module' in engine) {
    if (await isFile(engine.module)) return engine
    throw usageError(`There is no file ${engine.module}.`, 'Check the path of the engine.')
  }
  const resolvedArguments = engine.command.map(async (argument, index) => {
    const isPath = index === 0 ? /[/\\]/.test(argument) : /[/\\.]/.test(argument) && (await isFile(argument))
    return isPath ? resolve(argument) : argument
  })
  return { ...engine, command: await Promise.all(resolvedArguments) }
}

/** Refuses `--set` and `--allow` if none of the engines is the user's own. @throws SandboxError INVALID_ARGUMENT */
export function refuseUnusedSettings(
  options: Options<unknown, Record<'set' | 'allow', { placeholder: string; repeatable: true }>>,
  engines: ReadonlyArray<RawEngineSpec | undefined>,
): void {
  const option = (['set', 'allow'] as const).find((name) => options.has(name))
  if (option !== undefined && !engines.some((engine) => typeof engine === 'object')) {
    throw usageError(`--${option} needs an engine of your own.`, 'Omit it, or name an engine such as ./my-engine.ts.')
  }
}

/**
 * Parses `NAME=VALUE` pairs.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseEngineSettings(settings: readonly string[]): Readonly<Record<string, string>> {
  const pairs = settings.map((setting) => {
    const equalsIndex = setting.indexOf('=')
    if (equalsIndex < 1) throw usageError(`--set is NAME=VALUE, not "${setting}".`)
    return [setting.slice(0, equalsIndex), setting.slice(equalsIndex + 1)]
  })
  return Object.fromEntries(pairs) as Record<string, string>
}
