import { parseKeepVersions } from '#database/cluster/node/keep-versions'
import { isLink } from '#tools/lab/common/links'
import { listOptions, type OptionTable, type OptionValues } from './option-table'
import { parseOptions, usageError, type Options } from './parse-options'
import { newClusterOptions, startOptions } from './start-options.mjs'

/** The options that say what the program opens at its start. Paths may be relative to the working directory. */
export interface StartOptions extends Partial<OptionValues<typeof startOptions>> {
  /** A link, or a file to open instead of a cluster. */
  readonly item?: string | undefined
  /** Whether one of `newClusterOptions` was given. */
  readonly shapesCluster?: boolean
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
  const shapingName = listOptions(newClusterOptions).find((option) => options.has(option))?.name
  const clusterName = (['workspace', 'ephemeral'] as const).find((name) => options.has(name)) ?? shapingName
  if (options['no-cluster'] && clusterName) throw usageError(`--no-cluster cannot be combined with --${clusterName}.`)
  // A file opens instead of a cluster, so the option would have no effect.
  if (item && !isLink(item) && clusterName)
    throw usageError(
      `--${clusterName} is an option of a cluster, but ${item} opens instead of a cluster. Give only one of them.`,
    )
  if (options['keep-versions'] !== undefined) parseKeepVersions(options['keep-versions'])
  return { ...options, item: item || undefined, shapesCluster: shapingName !== undefined }
}
