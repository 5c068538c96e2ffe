import { shellQuote } from '#base/strings/shell-words'
import type { NodeNames } from '#database/model/node-names'
import { diagnoseCluster, diagnoseOutage, type Diagnosis } from '#tools/inspection/doctor/diagnose'
import { formatDoctorFinding, type DoctorFinding } from '#tools/inspection/doctor/findings'
import { withComparisonProgress } from '../cluster/compare-command'
import { exitStatus, printResult, type Command, type CommandContext } from '../command'
import { withDiagnosticClient } from '../connection'
import { clusterOptions, type ParsedOptions } from '../options'

const statusByOutcome = { healthy: exitStatus.ok, problems: exitStatus.findings, incomplete: exitStatus.incomplete }

/** The `doctor` command, which examines a cluster and suggests a fix for each problem. */
export const doctorCommand: Command = {
  details: `Checks whether all nodes answer or report faults, and whether the cluster accepts writes, hands out timestamps and collects garbage.
Compares what the coordinators and the stores say about every region. Also finds regions with too few replicas, jobs that keep failing or do not end,
deadlocks, and transactions that have locked rows for more than ten minutes, or for 25 seconds with locks that have not expired. Changes nothing.
Asks DingoDB's index nodes whether their vector indexes are ready, and have all stored vectors. For that, each counts
the keys of at most 200 regions, and stops after two million vectors.
Differences are checked again after ten seconds, because stores report changes late. "region compare" lists them one by one.
The exit status is 5 if there are problems, and 6 if none was found, but a check is incomplete. --json has the result of each check, and the steps of the advice.
It does not compare the rows of replicas, but reports the differences that "region compare --rows" or a regular check has found.`,
  options: clusterOptions,
  async run(options, context) {
    options.expectPositionals()
    const { namedFindings, summary, ...result } = (await connectAndDiagnose(context, options)).diagnosis
    await printResult(context, options, result, () =>
      [...namedFindings.map(formatDoctorFinding), ...connectionHint(namedFindings, options), summary ?? []]
        .flat()
        .join('\n\n'),
    )
    return statusByOutcome[result.verdict]
  },
}

/** Connects to the cluster that the options name, and returns its diagnosis and the names of its nodes. */
export const connectAndDiagnose = (
  context: CommandContext,
  options: ParsedOptions,
): Promise<{ readonly diagnosis: Diagnosis; readonly nodes?: NodeNames }> =>
  withDiagnosticClient(context, options, 'reads', async (client, { reader }) => ({
    diagnosis: await withComparisonProgress(context, (progress) => diagnoseCluster(client, { reader, ...progress })),
    nodes: reader.nodeNames,
  })).catch((thrown: unknown) => ({ diagnosis: diagnoseOutage(thrown, context.env.clock.wallTimeMs()) }))

/** Returns a note on the options that reach this cluster. Without them, suggested commands go to a local one. */
export function connectionHint(findings: readonly DoctorFinding[], options: ParsedOptions): readonly string[] {
  if (!findings.some(({ advice }) => /"(?:dingo-sandbox|jobs) /.test(advice))) return []
  const given = ['coordinators', 'node', 'ssh', 'address'].flatMap((name) =>
    options.texts(name).map((value) => `--${name} ${shellQuote(value)}`),
  )
  if (options.text('connection') !== undefined || options.text('saved') !== undefined) {
    return ['To send the suggested commands to this cluster, name its coordinators with --coordinators.']
  }
  return given.length === 0 ? [] : [`To send the suggested commands to this cluster, add: ${given.join(' ')}`]
}
