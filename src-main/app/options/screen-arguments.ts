import { EXECUTABLE_PREFIX } from '#database/cluster/engines/user-engine'
import { parseKeepVersions } from '#database/cluster/node/keep-versions'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { isLink } from '#tools/lab/common/links'
import { checkAddedEngines, refuseEngineName } from './engine-layers'
import { listOptions, type OptionTable, type OptionValues } from './option-table'
import { parseOptions, usageError, type Options } from './parse-options'
import { newClusterOptions, startOptions } from './start-options.mjs'

/** The options that say what the program opens at its start. Paths may be relative to the working directory. */
export interface StartOptions extends Partial<OptionValues<typeof startOptions>> {
  /** A link, or a file to open instead of a cluster. */
  readonly item?: string | undefined
  /** Whether one of `newClusterOptions` was given. */
  readonly shapesCluster?: boolean
  /** The user's own engines among the options, which the Lab uses, too. Undefined if there are none. */
  readonly labEngines?:
    | { readonly engine: { readonly name: string } | undefined; readonly addedEngines: readonly string[] }
    | undefined
}

/**
 * Parses the arguments with which the screens are started, in a window or for a browser. It leaves out each switch that
 * follows `--chromium`: Chromium reads the same command line, and has no list of its switches.
 * @param table the options besides the start options
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseScreenArguments<Table extends OptionTable>(allArgs: readonly string[], table: Table) {
  const args = allArgs.filter((arg, at) => {
    if (arg !== '--chromium') return allArgs[at - 1] !== '--chromium'
    const name = /^--([^=]+)/.exec(allArgs[at + 1] ?? '')?.[1]
    if (name === undefined || name in startOptions)
      throw usageError('--chromium needs one switch of Chromium after it, as in: --chromium --disable-gpu.')
    return false
  })
  return parseOptions<typeof startOptions & Table>(args, listOptions({ ...startOptions, ...table }), {
    startsScreens: true,
  })
}

/**
 * Checks that the start options fit each other and the file or link to open.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readStartOptions(options: Options<typeof startOptions>, item: string | undefined): StartOptions {
  options.refuseTogether('ephemeral', ['workspace'])
  const shapingNames = listOptions(newClusterOptions).flatMap((option) => (options.has(option) ? option.name : []))
  const clusterNames = [...(['workspace', 'ephemeral'] as const).filter((name) => options.has(name)), ...shapingNames]
  const [clusterName] = clusterNames
  if (options['no-cluster'] && clusterName) throw usageError(`--no-cluster cannot be combined with --${clusterName}.`)
  const { engine, 'add-engine': addedEngines } = options
  const ownEngine = engine !== undefined && isModulePath(engine) ? { name: engine } : undefined
  if (engine !== undefined) refuseEngineName(engine)
  checkAddedEngines(addedEngines)
  // A misspelt name must not become a path.
  if (engine !== undefined && ownEngine === undefined && !rawEngineNames.some((name) => name === engine))
    throw usageError(`--engine is ${rawEngineNames.join(', ')} or a path such as ./my-engine.ts, not "${engine}".`)
  // A file opens instead of a cluster, so the option would have no effect. But a run may need the user's engines.
  const labOptions = ownEngine === undefined ? ['add-engine'] : ['engine', 'add-engine']
  const unusedName = clusterNames.find((name) => !labOptions.includes(name))
  if (item && !isLink(item) && unusedName)
    throw usageError(
      `--${unusedName} is an option of a cluster, but ${item} opens instead of a cluster. Give only one of them.`,
    )
  if (options['keep-versions'] !== undefined) parseKeepVersions(options['keep-versions'])
  const labEngines =
    ownEngine !== undefined || addedEngines.length > 0 ? { engine: ownEngine, addedEngines } : undefined
  return { ...options, item: item || undefined, shapesCluster: shapingNames.length > 0, labEngines }
}

const isModulePath = (engine: string): boolean => /[/\\.]/.test(engine) && !engine.startsWith(EXECUTABLE_PREFIX)
