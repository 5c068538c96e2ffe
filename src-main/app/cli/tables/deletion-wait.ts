import type { OptionTable } from '#app/options/option-table'
import type { Options } from '#app/options/parse-options'
import type { ClusterClient } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { DELETION_TIMEOUT_MS, deletionCountText, type DeletionOptions } from '#database/client/regions/region-deletions'
import { english } from '#locales/app/text'
import { printResult, type CommandContext } from '../command'
import type { writingOptions } from '../options'

export const noDeletionWaitOption = {
  'no-wait': { help: 'do not wait until the stores have deleted it' },
} as const satisfies OptionTable

/** The part of the help that `table drop` and `region drop` share. */
export const deletionDetails = `The command waits until more than half of the stores of each region have deleted it. If the time runs out, the
exit status is 4, and the cluster continues. DingoDB does not wait for its stores, so there the command returns at once.`

/**
 * Runs a drop, prints whether the stores have confirmed it, and returns the exit status.
 * @param target the name of the dropped thing, such as `table people`, and its fields for `--json`
 * @param drop performs the drop, and waits for the stores if `wait` is set
 */
export async function dropAndReport(
  client: ClusterClient,
  options: Options<typeof noDeletionWaitOption & typeof writingOptions>,
  context: CommandContext,
  target: { readonly name: string; readonly json: object },
  drop: (
    waitOptions: Omit<DeletionOptions, 'onObstacle'> & { readonly wait: boolean; readonly isOwnCluster: boolean },
  ) => Promise<void>,
): Promise<number> {
  const { signal, output } = context
  const isOwnCluster = isSandboxVersion(await client.inspection.versionTag({ signal }))
  const wait = isOwnCluster && !options['no-wait']
  await drop({
    wait,
    isOwnCluster,
    signal,
    timeoutMs: options.timeout ?? DELETION_TIMEOUT_MS,
    onProgress: ({ left, count }) => {
      const regions = left.length > 1 ? `${left.length} regions are left. In the slowest, ` : ''
      output.progress(count && regions + english(deletionCountText(count)))
    },
  })
  const line = isOwnCluster && !wait ? `Started deleting ${target.name}.` : `Dropped ${target.name}.`
  const status = await printResult(context, options, { ...target.json, dropped: true, confirmed: wait }, () => line)
  if (!isOwnCluster && !options.json) {
    // DingoDB looks for the regions of dropped tables once a minute, and the jobs end within seconds.
    output.note(
      `DingoDB deletes the data later, and does not wait for its stores. Its DropRegion jobs begin within about a minute. Then list them with: ${context.program} jobs --finished`,
    )
  }
  return status
}
