import { pluralize } from '#base/strings/pluralize'
import { english, text } from '#locales/app/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { differencesAsCsv } from '#tools/inspection/comparison/common/differences-csv'
import {
  differenceKinds,
  filterDifferences,
  formatStoreValue,
  withNamedStores,
  type RegionDifference,
} from '#tools/inspection/comparison/common/region-differences'
import { compareCluster, type ComparisonOptions } from '#tools/inspection/comparison/compare-cluster'
import { defineCommand, exitStatus, printResult, type CommandContext } from '../command'
import { withClient } from '../connection'
import { clusterOptions } from '../options'
import { textTable } from '../output/format'
import { noteOmittedRegions } from '../regions/read-regions'
import { readRegionId } from '../regions/region-commands'
import { runRowComparison } from './compare-rows-command'
import { parseStore } from './store-commands'

const PROGRESS_DELAY_MS = 1_000

/** The `region compare` command, which lists where the coordinators and the stores disagree. */
export const compareCommand = defineCommand({
  details: `Lists missing and unexpected replicas, differences in epoch, range, state and leader, keys of tables without a region,
and vector indexes that are not ready or lack vectors.
Without ID, differences are checked again after ten seconds, because stores report changes late. "doctor" explains what to
do about them. The exit status is 5 if there are differences, or if a store does not answer, and 6 if anything else was left out.
With --rows, it compares the stored rows of all replicas instead, and names the first key that differs in each region. Writes continue
meanwhile. The exit status is then 0 only if all replicas were compared and are equal, and otherwise 5. In DingoDB, each store reads
its whole replica, and only the numbers of stored versions and bytes are compared.`,
  options: {
    rows: {
      help: 'compare the rows of the replicas; except in DingoDB, adds one entry to the Raft log of each region',
    },
    problem: {
      placeholder: 'KIND',
      choices: differenceKinds,
      repeatable: true,
      help: `only this kind: ${differenceKinds.join(', ')}`,
    },
    table: { placeholder: 'NAME', help: 'only tables with this text in their name' },
    store: { placeholder: 'STORE', help: 'only this store, such as S1 or 20001' },
    csv: { help: 'print CSV instead of text' },
    ...clusterOptions,
  },
  async run(options, context) {
    const regionId = options.positionals.length === 0 ? undefined : readRegionId(options)
    const store = options.store
    const filter = {
      kinds: options.problem,
      text: options.table ?? '',
      storeId: store === undefined ? undefined : parseStore(store),
    }
    options.refuseTogether('rows', ['problem', 'csv', 'saved', 'folder'])
    if (options.rows)
      return runRowComparison(context, options, { regionId, storeId: filter.storeId, table: filter.text })
    options.refuseTogether('csv', ['json'])
    return withClient(context, options, 'reads', async (_client, { reader }) => {
      const comparison = await withComparisonProgress(context, (progress) =>
        compareCluster(reader, { regionId, withCounts: true, ...progress }),
      )
      const { uncountedIndexes: count = 0 } = comparison
      if (count > 0) context.output.note(english(text('indexState.uncounted', { count })))
      noteOmittedRegions(context.output, comparison.regionsLeftOut)
      const differences = filterDifferences(comparison.differences, filter)
      const unread = comparison.unread.filter(
        ({ storeId }) => filter.storeId === undefined || storeId === filter.storeId,
      )
      for (const { storeId, error } of unread) {
        context.output.note(
          `${reader.nodeNames.subject(storeId)} was not compared: ${reader.nodeNames.messageOf(error)}`,
        )
      }
      const { replicaCoverage, ...facts } = comparison
      const gap =
        comparison.unread.length === 0 && typeof replicaCoverage === 'object'
          ? reader.nodeNames.english(replicaCoverage)
          : undefined
      if (gap !== undefined) context.output.note(`The comparison is incomplete. ${gap}`)
      if (options.csv) {
        await context.output.write(new TextEncoder().encode(differencesAsCsv(differences)))
      } else {
        const json = { ...facts, unread, differences, notChecked: gap }
        await printResult(context, options, json, (width) =>
          formatDifferences(differences, unread.length === 0 && gap === undefined, reader, width),
        )
      }
      if (differences.length + unread.length > 0) return exitStatus.findings
      const isComplete = gap === undefined && count === 0 && comparison.hasAllTables && !comparison.regionsLeftOut
      return isComplete && !reader.folders ? exitStatus.ok : exitStatus.incomplete
    })
  },
})

/** Runs an action that compares the replicas, and shows its progress on a terminal. */
export async function withComparisonProgress<Result>(
  { output, clock, signal }: Pick<CommandContext, 'output' | 'clock' | 'signal'>,
  compare: (options: Pick<ComparisonOptions, 'signal' | 'onRepeat'>) => Promise<Result>,
): Promise<Result> {
  const progressTimer = clock.setTimer(PROGRESS_DELAY_MS, () => {
    output.progress('Asking all stores about their regions')
  })
  const onRepeat = (count: number) => {
    progressTimer.cancel()
    output.progress(`Checking ${pluralize(count, 'difference')} again in ten seconds`)
  }
  try {
    return await compare({ signal, onRepeat })
  } finally {
    progressTimer.cancel()
  }
}

function formatDifferences(
  differences: readonly RegionDifference[],
  isComplete: boolean,
  { nodeNames: nodes, capabilities, folders }: ClusterReader,
  width: number | undefined,
): string {
  if (differences.length === 0) {
    if (folders?.folders.length === 1) return 'One folder has nothing to be compared with.'
    if (folders) return 'The records in these folders agree. Rows were not compared.'
    const verdict = isComplete
      ? 'The coordinators and the stores agree on the metadata.'
      : 'No differences were found in the metadata of the stores that answer.'
    return `${verdict} Rows were not compared${capabilities.live ? '; for that, add --rows' : ''}.`
  }
  const idText = (id: number | undefined) => (id === undefined ? '' : String(id))
  const rows = differences
    .map((difference) => withNamedStores(difference, nodes))
    .map((difference) => [
      difference.severity,
      difference.kind,
      idText(difference.regionId),
      difference.tableName ?? '',
      difference.storeId === undefined ? '' : nodes.short(difference.storeId),
      difference.coordinators,
      formatStoreValue(difference),
    ])
  return textTable(['SEVERITY', 'PROBLEM', 'REGION', 'TABLE', 'STORE', 'COORDINATORS SAY', 'STORE SAYS'], rows, width)
}
