// The option `--where` of the commands that read a whole table.

import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { pluralize } from '#base/strings/pluralize'
import type { ClusterClient } from '#database/client/cluster-client'
import { english, text } from '#locales/app/text'
import { MAX_UNASKED_ROWS, parseConditions, type Condition } from '#tools/inspection/filter/common/conditions'
import { isRemoteCluster, stoppedFilterError, type RowFilter } from '#tools/inspection/filter/row-filter'
import type { PairScanOptions } from '#tools/inspection/keys/scan-pairs'
import { exitStatus, type CommandContext, type Output } from '../command'
import type { ReachOptions } from '../options'
import { askForConfirmation } from '../output/ask-for-confirmation'

/** The options that filter rows. */
export const whereOptions = {
  where: {
    placeholder: 'CONDITION',
    repeatable: true,
    help: 'only the rows that meet this condition, such as city=Ulm or "age >= 30 and name contains Ada"',
  },
  yes: { help: 'with --where: read more than a million rows of a remote cluster without asking' },
} as const satisfies OptionTable

/** The part of a command's help that explains {@link whereOptions}. */
export const WHERE_HELP = `The operators of --where are =, !=, <, <=, >, >=, contains, is null and is not null. Texts must match in case, too. A table without
columns has the columns key and value. A condition on the key narrows the range; otherwise all rows are read. In a shell, put
the whole condition in quotes.`

type WhereOptions = ReachOptions & Options<typeof whereOptions>

/** Returns the conditions of all `--where`, or undefined without one. @throws SandboxError INVALID_ARGUMENT */
export function conditionsOf({ where, yes }: Options<typeof whereOptions>): readonly Condition[] | undefined {
  if (where.length > 0) return where.flatMap((filter) => parseConditions(filter))
  if (yes) throw usageError('--yes needs --where.')
  return undefined
}

/** Whether the cluster that the options name must be spared. Through SSH, even 127.0.0.1 is another machine. */
export const isRemote = async (client: ClusterClient, options: ReachOptions, signal: AbortSignal): Promise<boolean> =>
  (options.ssh ?? options.connection) !== undefined || isRemoteCluster(client, signal)

/** Returns the pace of a scan. A filter pauses on a remote cluster, and asks before it reads too many rows there. */
export async function paceOf<Row>(
  filter: RowFilter<Row> | undefined,
  client: ClusterClient,
  options: WhereOptions,
  context: CommandContext,
): Promise<PairScanOptions['pace']> {
  if (filter === undefined || !(await isRemote(client, options, context.signal))) return 'ahead'
  if (!options.yes)
    filter.confirm = async () => {
      context.output.note(
        `The filter is about to read more than ${pluralize(MAX_UNASKED_ROWS, 'row')} of a remote cluster.`,
      )
      if (!(await askForConfirmation(context))) throw stoppedFilterError('To read them anyway, add --yes.')
    }
  return 'gentle'
}

/** Formats how far a filter has got, such as `12 matches in 40,000 rows`. */
export const filterProgress = ({ rowsRead }: Pick<RowFilter<unknown>, 'rowsRead'>, matches: number): string =>
  `${pluralize(matches, 'match', 'matches')} in ${pluralize(rowsRead, 'row')}`

/** Says if a filter could not judge some rows, and returns the exit status in place of `status`. */
export function reportFilter<Row>(filter: RowFilter<Row> | undefined, status: number, output: Output): number {
  if (filter === undefined || filter.undecidedRows === 0) return status
  output.note(english(text('filter.undecided', { count: filter.undecidedRows })))
  return exitStatus.incomplete
}
