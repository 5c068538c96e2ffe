import { listOptions, omitOptions } from '#app/options/option-table'
import { shellJoin } from '#base/strings/shell-words'
import { printableLine } from '#base/strings/visible-text'
import { english, render } from '#locales/text'
import type { Problem } from '#tools/inspection/diagnosis/common/problem'
import { diagnoseCluster, diagnoseOutage, type Diagnosis } from '#tools/inspection/diagnosis/diagnose'
import { affectedTablesLine, formatProblem, verdictJson } from '#tools/inspection/diagnosis/findings'
import type { FolderSource } from '#tools/inspection/folder-source'
import type { Catalogue } from '#tools/inspection/tables/catalogue'
import { fullName, shortName } from '#tools/operations/find-table'
import { withComparisonProgress } from '../cluster/compare-command'
import { defineCommand, exitStatus, printResult, type CommandContext } from '../command'
import { withDiagnosticClient } from '../connection'
import { clusterOptions, writingOptions, type ReachOptions } from '../options'

const statusByOutcome = { healthy: exitStatus.ok, problems: exitStatus.findings, incomplete: exitStatus.incomplete }

/** The `doctor` command, which examines a cluster and suggests a fix for each problem. */
export const doctorCommand = defineCommand({
  details: `Checks whether all nodes answer or report faults, and whether the cluster accepts writes, hands out timestamps and collects garbage.
Compares what the coordinators and the stores say about every region. Also finds regions with too few replicas, jobs that keep failing or do not end,
deadlocks, and transactions that have locked rows for more than ten minutes, or for 25 seconds with locks that have not expired. Changes nothing.
Asks DingoDB's index nodes whether their vector indexes are ready, and have all stored vectors. For that, each counts
the keys of at most 200 regions, and stops after two million vectors.
Differences are checked again after ten seconds, because stores report changes late. "region compare" lists them one by one.
The exit status is 5 if there are problems, and 6 if none was found, but a check is incomplete. --json has the result of each check, and the steps of the advice.
It does not compare the rows of replicas, but reports the differences that "region compare --rows" or a regular check has found.
With --folder, it checks every block of every file, and names the damaged files with their regions and keys.`,
  options: clusterOptions,
  async run(options, context) {
    options.expectPositionals()
    const { diagnosis, tablesInFolders = [] } = await connectAndDiagnose(context, options)
    const { problems, nodes, summary, regionCount, storeCount } = diagnosis
    const { program } = context
    const result = { ...verdictJson(diagnosis, program), regionCount, storeCount }
    await printResult(context, options, result, () =>
      [
        ...problems.map((problem) => formatProblem(problem, { nodes, program })),
        ...affectedTablesLine(diagnosis),
        ...connectionHint(problems, options),
        ...exportHint(tablesInFolders, options, program),
        summary ?? [],
      ]
        .flat()
        .join('\n\n'),
    )
    return statusByOutcome[result.verdict]
  },
})

/** Connects to the cluster that the options name, and returns its diagnosis. */
export const connectAndDiagnose = (
  context: CommandContext,
  options: ReachOptions,
): Promise<{
  readonly diagnosis: Diagnosis
  readonly tablesInFolders?: readonly string[]
}> =>
  withDiagnosticClient(context, options, 'reads', async (client, { reader }) => ({
    diagnosis: await withComparisonProgress(context, (progress) =>
      diagnoseCluster(client, {
        reader,
        ...progress,
        onVerified: (share) => {
          context.output.progress(`Checking files: ${Math.floor(100 * share)} %`)
        },
      }),
    ),
    ...(reader.folders && { tablesInFolders: readableTableNames(await reader.catalogue(), reader.folders) }),
  })).catch((thrown: unknown) => ({ diagnosis: diagnoseOutage(thrown, context.env.clock.wallTimeMs()) }))

/** Returns a note on the options that reach this cluster. Without them, suggested commands go to a local one. */
export function connectionHint(problems: readonly Problem[], options: ReachOptions): readonly string[] {
  // Only a command of this program changes with its name.
  if (problems.every(({ advice }) => render(advice, { program: '' }) === english(advice))) return []
  const given = options.argumentsFor(listOptions(omitOptions(writingOptions, 'timeout', 'json')))
  if (options.connection !== undefined || options.saved !== undefined) {
    return ['To send the suggested commands to this cluster, name its coordinators with --coordinators.']
  }
  return given.length === 0 ? [] : [`To send the suggested commands to this cluster, add: ${shellJoin(given)}`]
}

const MAX_EXPORT_HINTS = 20

const readableTableNames = ({ tables, vectorTables }: Catalogue, folders: FolderSource) =>
  [...tables, ...vectorTables]
    .filter(({ partitions }) => folders.storesOf(partitions.map(({ range }) => range)).length > 0)
    // A name must not look like an option.
    .map((table) => (table.name.startsWith('-') ? fullName(table) : shortName(table)))

/** Returns the commands that save the rows of folders. */
function exportHint(tables: readonly string[], options: ReachOptions, program: string): readonly string[] {
  const folders = (options.folder ?? []).flatMap((path) => ['--folder', path])
  const line = (...words: readonly string[]) => `  ${program} ${printableLine(shellJoin(['table', ...words]))}`
  const lines = tables.slice(0, MAX_EXPORT_HINTS).map((name) => {
    return line('export', name, ...folders, '--output', `${name.replace(/[^\p{L}\p{N}_.]|^\./gu, '_')}.jsonl`)
  })
  if (tables.length > lines.length) lines.push('For the other tables, see:', line('list', ...folders))
  return lines.length === 0 ? [] : [['To save the rows that can be read:', ...lines].join('\n')]
}
