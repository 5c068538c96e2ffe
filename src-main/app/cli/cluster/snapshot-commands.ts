import { basename, resolve } from 'node:path'
import { omitOptions } from '#app/options/option-table'
import { usageError } from '#app/options/parse-options'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { formatWallTime } from '#database/model/keys/timestamp'
import { NodeNames } from '#database/model/node-names'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { compareClusters, type ClusterDifference } from '#tools/inspection/saved-cluster/compare-clusters'
import { MAX_KEYS_PER_REGION } from '#tools/inspection/saved-cluster/file-limit'
import { saveCluster, type MissingParts } from '#tools/inspection/saved-cluster/save-cluster'
import { SAVED_CLUSTER_SUFFIX } from '#tools/inspection/saved-cluster/saved-file'
import { writeWhole } from '../../files/file-writer'
import { defineCommand, exitStatus, printResult } from '../command'
import { withClient } from '../connection'
import { clusterOptions, jsonOption } from '../options'
import { noCompareOption, readCheckJson, reportReadCheck } from '../rows/read-check'
import { openSavedFile } from './saved-file'

const saveCommand = defineCommand({
  details: `The file has nodes, regions, replicas, jobs, metrics and tables. Keys and values are left out, except the boundaries of
regions, which are keys: --hide-keys replaces them by their order. Locks, secrets and accounts are never saved,
nor the vectors and documents of DingoDB's index nodes and document nodes.
If --keys reaches the end of a region in DingoDB, its replicas are compared as in "table export".`,
  options: {
    'hide-keys': { help: 'replace the boundaries of regions by their order' },
    keys: {
      placeholder: 'N',
      range: [1, MAX_KEYS_PER_REGION],
      help: 'also save the first N keys of each region, with their values',
    },
    ...noCompareOption,
    ...omitOptions(clusterOptions, 'saved', 'folder'),
  },
  acceptsDash: true,
  async run(options, context) {
    const [file = ''] = options.expectPositionals('FILE')
    if (file === '-' && options.json)
      throw usageError('The file and the result of --json cannot both go to standard output.')
    const keysPerRegion = options.keys ?? 0
    const { bytes, missing, check, nodes } = await withClient(context, options, 'reads', async (client, { reader }) => {
      const nodeNames = reader.nodeNames
      const savedCluster = await saveCluster(client, context.env.clock, {
        name: file === '-' ? 'cluster' : basename(file, SAVED_CLUSTER_SUFFIX),
        keysPerRegion,
        hideKeys: options['hide-keys'],
        skipsComparison: options['no-compare'],
        signal: context.signal,
        onProgress: (part) => context.output.progress(`Reading ${part}`),
      })
      return { ...savedCluster, nodes: nodeNames }
    })
    const missingLines = describeMissingParts(missing, nodes)
    if (file === '-') {
      for (const line of missingLines) context.output.note(line)
      await context.output.write(bytes)
      return reportReadCheck(check, context.output)
    }
    await writeWhole(await context.openWriter(file), [bytes])
    await printResult(context, options, { file, bytes: bytes.length, missing, ...readCheckJson(check) }, () =>
      [`Saved to ${file}, ${bytes.length} bytes.`, ...missingLines].join('\n'),
    )
    return reportReadCheck(check, context.output)
  },
})

const openCommand = defineCommand({
  options: { headless: { help: 'always use a browser' } },
  async run(options, context) {
    const [file = ''] = options.expectPositionals('FILE')
    // Open the file first, so that an invalid one is reported before the program starts.
    await openSavedFile(context, file)
    return context.startProgram([...(options.headless ? ['--headless'] : []), resolve(file)])
  },
})

const diffCommand = defineCommand({
  details:
    'The older one comes first. Ranges are not compared if one of the files hides keys. The exit status is 0 in any case.',
  options: { ...jsonOption },
  async run(options, context) {
    const files = options.expectPositionals('FILE', 'FILE')
    const [before, after] = await Promise.all(files.map((file) => openSavedFile(context, file)))
    if (before === undefined || after === undefined) return exitStatus.usage
    const differences = await compareClusters(before, after, context.env.clock)
    const nodeNames = new NodeNames(capabilitiesOf(after).ownNodes)
    const json = { beforeMs: before.savedAtMs, afterMs: after.savedAtMs, differences }
    return printResult(context, options, json, () =>
      [
        `${formatWallTime(before.savedAtMs)} to ${formatWallTime(after.savedAtMs)} (UTC)`,
        ...(differences.length === 0
          ? ['Nodes, tables and regions are the same.']
          : differences.map((difference) => printableLine(describeClusterDifference(difference, nodeNames)))),
      ].join('\n'),
    )
  },
})

function describeMissingParts({ storeIds, regionIds, sqlTables }: MissingParts, nodes: NodeNames): readonly string[] {
  return [
    ...storeIds.map((id) => `${nodes.subject(id)} could not be read: what it knows about its replicas is missing.`),
    ...(regionIds.length > 0 ? [`The rows of ${pluralize(regionIds.length, 'region')} could not be read.`] : []),
    ...(sqlTables ? ['The list of SQL tables could not be read.'] : []),
  ]
}

/** The `snapshot` commands, which save, open and compare files with the state of a cluster. */
export const snapshotCommands = { save: saveCommand, open: openCommand, diff: diffCommand }

/** Describes a difference in a sentence, such as `Region 80001 (people): leader is S2, was S1.` */
export function describeClusterDifference(
  { thing, id, name, field, before, after }: ClusterDifference,
  nodeNames: NodeNames,
): string {
  const noun = `${thing.charAt(0).toUpperCase()}${thing.slice(1)}`
  const subject =
    (thing === 'store' ? nodeNames.subject(Number(id)) : `${noun} ${id}`) + (name === '' ? '' : ` (${name})`)
  if (field === undefined) return `${subject} is ${after === undefined ? 'gone' : 'new'}.`
  const formatValue = (value = '') => {
    if (field === 'replicas') return value.replace(/\d+/g, (storeId) => nodeNames.short(Number(storeId)))
    return field === 'leader' && value !== '' ? nodeNames.phrase(Number(value.split(' ')[1])) : value
  }
  return `${subject}: ${field} is ${formatValue(after) || 'none'}, was ${formatValue(before) || 'none'}.`
}
