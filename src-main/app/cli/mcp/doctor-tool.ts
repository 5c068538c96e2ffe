import { NodeNames } from '#database/model/node-names'
import type { DoctorFinding } from '#tools/inspection/diagnosis/findings'
import { connectAndDiagnose, connectionHint } from '../doctor/doctor-command'
import { clusterLink, quoteUntrusted, sanitizeLine } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

const MAX_DETAILS = 5
const MAX_DETAIL_LENGTH = 200

const WHOLE_LINE = /^.*$/s
const LOCK_HOLDER = /by transaction \d+ since [\d :.-]+ \(UTC\)$/

/** The patterns that match the part of a problem's details that has no key. Details of unlisted problems need `--rows`. */
const keylessPatterns: Partial<Record<DoctorFinding['problem'], RegExp>> = {
  'store-offline': WHOLE_LINE,
  'store-stopped': WHOLE_LINE,
  'store-not-reached': WHOLE_LINE,
  'disk-full': WHOLE_LINE,
  'other-node': WHOLE_LINE,
  'coordinator-offline': WHOLE_LINE,
  'coordinator-not-reached': WHOLE_LINE,
  'coordinator-cut-off': WHOLE_LINE,
  'versions-differ': WHOLE_LINE,
  degraded: WHOLE_LINE,
  'under-replicated': WHOLE_LINE,
  'region-on-no-store': WHOLE_LINE,
  'region-replaced': WHOLE_LINE,
  'no-leader': WHOLE_LINE,
  'unknown-region': WHOLE_LINE,
  'missing-replica': WHOLE_LINE,
  'extra-replica': WHOLE_LINE,
  'apply-lag': WHOLE_LINE,
  'replication-lag': WHOLE_LINE,
  'other-state': WHOLE_LINE,
  'other-epoch': WHOLE_LINE,
  'other-leader': WHOLE_LINE,
  'index-not-ready': WHOLE_LINE,
  'index-incomplete': /^.*?, index \d+(?:; bad dimension)?/,
  'old-locks': LOCK_HOLDER,
  'blocking-locks': LOCK_HOLDER,
  'locks-hold-gc': LOCK_HOLDER,
  'not-checked': /^[^.]*\./,
  deadlock: /^transaction \d+ waits for \d+/,
}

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
      const { diagnosis, nodes } = await connectAndDiagnose(context, options)
      const { namedFindings: findings, summary } = diagnosis
      const lines = findings.flatMap((finding) => findingLines(finding, showsRows, nodes))
      if (summary === undefined) return { lines, next: [] }
      const hasRegions = findings.some(({ regionIds }) => regionIds.length > 0)
      const hidesKey = !showsRows && findings.some(({ advice }) => advice.includes('--hex '))
      return {
        lines: [summary, ...lines],
        next: [
          ...connectionHint(findings, options),
          ...(hidesKey ? ['KEY is hidden without --rows. The user sees it with "dingo-sandbox doctor".'] : []),
          ...(hasRegions ? ['compare_replicas shows one region in detail.'] : []),
          clusterLink('/overview'),
        ],
      }
    },
  })

/** Formats the severity, kind and message of a finding as one line. */
export const findingHeadline = ({ severity, problem, message }: DoctorFinding): string =>
  `${severity} ${problem}: ${sanitizeLine(message)}`

/** Formats a finding with its details and advice. Keys are hidden unless `showsRows` is set. */
export function findingLines(
  found: DoctorFinding,
  showsRows: boolean,
  nodes = new NodeNames(false),
): readonly string[] {
  const { problem, advice, regionIds, storeIds } = found
  const keyless = keylessPatterns[problem]
  const details = showsRows ? found.details : [...new Set(found.details.flatMap((line) => keyless?.exec(line) ?? []))]
  const idLines = (name: string, ids: ReadonlyArray<number | string>) =>
    keyless === WHOLE_LINE || ids.length === 0
      ? []
      : [`  ${name}: ${ids.slice(0, MAX_DETAILS).join(', ')}${ids.length > MAX_DETAILS ? ', …' : ''}`]
  return [
    findingHeadline(found),
    ...details.slice(0, MAX_DETAILS).map((detail) => `  ${quoteUntrusted(detail, MAX_DETAIL_LENGTH)}`),
    ...(details.length > MAX_DETAILS ? [`  and ${details.length - MAX_DETAILS} more`] : []),
    ...idLines('Regions', regionIds),
    ...idLines('Stores', storeIds.map(nodes.short)),
    `  What to do: ${sanitizeLine(showsRows ? advice : advice.replace(/--hex [\da-f]+/g, '--hex KEY'))}`,
  ]
}
