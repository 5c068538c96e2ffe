import type { Options } from '#app/options/parse-options'
import { groupBy } from '#base/collections'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { ownNodeNames } from '#database/model/node-names'
import { english, text } from '#locales/app/text'
import { render } from '#locales/text'
import {
  compareReplicaRows,
  type RegionRowComparison,
  type RowComparisonOptions,
} from '#tools/inspection/comparison/compare-replica-rows'
import { differingRowLines } from '#tools/inspection/comparison/differing-row-text'
import { exitStatus, printResult, type CommandContext } from '../command'
import { withClient } from '../connection'
import type { clusterOptions } from '../options'

const MAX_NAMED_REGIONS = 5

/** Runs `region compare --rows`, and returns its exit status. */
export function runRowComparison(
  context: CommandContext,
  options: Options<typeof clusterOptions>,
  selection: RowComparisonOptions,
): Promise<number> {
  return withClient(context, options, 'reads', async (client, { reader }) => {
    // DingoDB only counts, but our nodes add an entry to the Raft log. A saved connection stays read-only.
    if (reader.capabilities.ownNodes && !options.has('connection')) client.isReadOnly = false
    const regions = await compareReplicaRows(reader, {
      ...selection,
      signal: context.signal,
      timeoutMs: options.timeout,
      onProgress: (done, total) => {
        context.output.progress(`Comparing rows: ${done} of ${pluralize(total, 'region')}`)
      },
    })
    await printResult(context, options, { regions: regions.map(comparisonToJson) }, () =>
      formatComparison(regions, context.program),
    )
    const outcomes = new Set(regions.map(({ outcome }) => outcome))
    const areEqual = outcomes.has('equal') && !outcomes.has('different') && !outcomes.has('incomplete')
    return areEqual ? exitStatus.ok : exitStatus.findings
  })
}

const comparisonToJson = ({ notCompared, difference, lacking, ...region }: RegionRowComparison) => ({
  ...region,
  notCompared: notCompared.map((reason) => english(reason)),
  lacking: lacking && { ...lacking, description: english(lacking.description) },
  difference: difference && {
    ...difference,
    replicas: difference.replicas.map((replica) => ({ ...replica, version: english(replica.version) })),
  },
})

function formatComparison(regions: readonly RegionRowComparison[], program: string): string {
  const differenceLines = regions.flatMap(({ regionId, tableName, difference, lacking }) => {
    const region = `Region ${regionId}${tableName === undefined ? '' : ` (${tableName})`}`
    if (lacking !== undefined)
      return [
        `${region}: the replicas have different rows.`,
        ...lacking.description.map((line) => `  ${english(line)}`),
        '',
      ]
    if (difference === undefined) return []
    const title = `${region}: the replicas have different rows at log entry ${difference.logIndex}.`
    return [
      title,
      ...differingRowLines(difference).map((line) => `  ${render(line, { nodes: ownNodeNames, program })}`),
      '',
    ]
  })
  const reasons = regions.flatMap(({ regionId, notCompared }) => notCompared.map((reason) => ({ regionId, reason })))
  const notComparedLines = Array.from(
    groupBy(reasons, ({ reason }) => english(reason)),
    ([reason, group]) => {
      const ids = group
        .slice(0, MAX_NAMED_REGIONS)
        .map(({ regionId }) => regionId)
        .join(', ')
      const moreSuffix = group.length > MAX_NAMED_REGIONS ? ` and ${group.length - MAX_NAMED_REGIONS} more` : ''
      return `${group.length === 1 ? 'Region' : 'Regions'} ${ids}${moreSuffix}: ${reason}`
    },
  )
  return [...differenceLines, ...notComparedLines, formatSummary(regions)].map((line) => printableLine(line)).join('\n')
}

function formatSummary(regions: readonly RegionRowComparison[]): string {
  const byOutcome = groupBy(regions, ({ outcome, onlyEnds }) => (outcome === 'equal' && onlyEnds ? 'ends' : outcome))
  const sentence = (outcome: RegionRowComparison['outcome'] | 'ends', describe: (regions: string) => string) => {
    const count = byOutcome.get(outcome)?.length ?? 0
    return count === 0 ? [] : [describe(pluralize(count, 'region'))]
  }
  const versions = (byOutcome.get('equal') ?? []).reduce((sum, { versionCount }) => sum + versionCount, 0)
  const onlyNumbers = regions.some((region) => region.onlyNumbers === true && region.comparedStoreIds.length > 1)
  const subject = onlyNumbers ? 'number of rows' : 'rows'
  const sentences = [
    ...sentence('different', (regionCount) => `The rows differ in ${regionCount}.`),
    ...sentence('incomplete', (regionCount) => `The comparison is incomplete in ${regionCount}.`),
    ...sentence(
      'equal',
      (regionCount) =>
        `All replicas have the same ${subject} in ${regionCount} (${pluralize(versions, 'stored version')}).`,
    ),
    ...(onlyNumbers ? [english(text('rowComparison.count.onlyNumbers'))] : []),
    ...sentence('ends', (regionCount) => `All replicas have the same first and last rows in ${regionCount}.`),
    ...(byOutcome.has('ends') ? [english(text('rowComparison.count.onlyEnds'))] : []),
  ]
  return sentences.join(' ') || 'No rows were compared: no selected region has more than one replica.'
}
