import { english, hiddenKeys, render, type Rendering } from '#locales/text'
import type { Problem } from '#tools/inspection/diagnosis/common/problem'
import { affectedTablesLine, findingOf } from '#tools/inspection/diagnosis/findings'
import { connectAndDiagnose, connectionHint } from '../doctor/doctor-command'
import { clusterLink, quoteUntrusted, sanitizeLine } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

const MAX_DETAILS = 5
const MAX_DETAIL_LENGTH = 200

/** Creates the tool that runs the checks of the `doctor` command. */
export const doctorTool = ({ options, showsRows }: McpSettings) =>
  defineTool({
    name: 'doctor',
    title: 'What is wrong with the cluster?',
    description:
      'Finds the problems of the cluster, the most serious first, and says what to do: nodes that are down, regions without a ' +
      'leader, replicas that disagree or lag, refused writes, stuck jobs, old locks, deadlocks, broken vector indexes. Takes 10 to 20 s ' +
      'if there are problems, because it checks them twice.',
    input: {},
    source: 'cluster',
    async run(_input, context) {
      const { diagnosis } = await connectAndDiagnose(context, options)
      const { problems, nodes, summary } = diagnosis
      const lines = problems.flatMap((problem) => problemLines(problem, showsRows, { nodes, program: context.program }))
      if (summary === undefined) return { lines, next: [] }
      const hasRegions = problems.some(({ regionIds }) => regionIds.length > 0)
      const hidesKey = !showsRows && problems.some(({ advice }) => render(advice, hiddenKeys) !== english(advice))
      return {
        lines: [summary, ...affectedTablesLine(diagnosis), ...lines],
        next: [
          ...connectionHint(problems, options),
          ...(hidesKey ? [`KEY is hidden without --rows. The user sees it with "${context.program} doctor".`] : []),
          ...(hasRegions ? ['compare_replicas shows one region in detail.'] : []),
          clusterLink('/overview'),
        ],
      }
    },
  })

/** Formats the severity, kind, title and effect of a problem as one line, which never shows a key. */
export const problemHeadline = (problem: Problem, rendering: Rendering): string =>
  `${problem.severity} ${problem.kind}: ${sanitizeLine(findingOf({ ...problem, details: [] }, { ...rendering, ...hiddenKeys }).message)}`

/** Formats a problem with its details and advice. Keys, and details that may quote them, are hidden unless `showsRows` is set. */
export function problemLines(problem: Problem, showsRows: boolean, rendering: Rendering): readonly string[] {
  const { hasSafeDetails = false, link, regionIds, storeIds } = problem
  const finding = findingOf(problem, { ...rendering, ...(!showsRows && hiddenKeys) })
  const details = showsRows || hasSafeDetails ? [...new Set(finding.details)] : []
  // The other details name their regions and stores themselves.
  const needsIds = !hasSafeDetails || link?.to === 'locks'
  const idLines = (name: string, ids: ReadonlyArray<number | string>) =>
    needsIds && ids.length > 0
      ? [`  ${name}: ${ids.slice(0, MAX_DETAILS).join(', ')}${ids.length > MAX_DETAILS ? ', …' : ''}`]
      : []
  return [
    problemHeadline(problem, rendering),
    ...details.slice(0, MAX_DETAILS).map((detail) => `  ${quoteUntrusted(detail, MAX_DETAIL_LENGTH)}`),
    ...(details.length > MAX_DETAILS ? [`  and ${details.length - MAX_DETAILS} more`] : []),
    ...idLines('Regions', regionIds),
    ...idLines(
      'Stores',
      storeIds.map((id) => rendering.nodes?.short(id) ?? id),
    ),
    `  What to do: ${sanitizeLine(finding.advice)}`,
  ]
}
