import type { OptionTable } from '#app/options/option-table'
import { usageError, type ParsedOptions } from '#app/options/parse-options'
import { formatBytes, formatCount } from '#base/strings/number-format'
import { printableLine } from '#base/strings/visible-text'
import { formatEpoch } from '#database/model/epoch'
import { describeIndexSummary, invalidVectorsText, type IndexSummary } from '#database/model/index-summary'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { NodeNames } from '#database/model/node-names'
import type { Region, RegionEntry } from '#database/model/region'
import { regionConcerns, type RegionConcern } from '#database/model/region-choices'
import { english, text } from '#locales/app/text'
import { render } from '#locales/text'
import { problemTexts } from '#locales/tools/problem-text'
import type { ClusterMaps, ClusterReader } from '#tools/inspection/cluster-reader'
import { differingRowLines } from '#tools/inspection/comparison/differing-row-text'
import { probeReplicasForKeys, runningSplits } from '#tools/inspection/regions/orphan-regions'
import { readRegionDetail } from '#tools/inspection/regions/region-detail'
import type { RegionFacts } from '#tools/inspection/regions/region-facts'
import { vectorIdRange } from '#tools/inspection/regions/region-keys'
import { isPlanned, ownTableIdOf } from '#tools/inspection/regions/region-map'
import type { Catalogue } from '#tools/inspection/tables/catalogue'
import { examineIndex } from '#tools/inspection/vectors/count-vectors'
import { regionNotFound } from '#tools/operations/change-region'
import { createRegion, dropRegion } from '#tools/operations/create-and-drop-region'
import { defineCommand, printResult, unlessInterrupted, type CommandContext } from '../command'
import { withClient } from '../connection'
import { clusterOptions, writingOptions } from '../options'
import { addressJson, rangeTexts, stateName, textTable } from '../output/format'
import { parseBytesArgument, hexOption } from '../rows/byte-arguments'
import {
  engineOption,
  readEngineOption,
  readName,
  readReplicas,
  replicasOption,
  replicaOptionsOf,
} from '../tables/creation-options'
import { deletionDetails, dropAndReport, noDeletionWaitOption } from '../tables/deletion-wait'
import { leaderHeading } from '../tables/table-regions'
import { readDifferingRows, readRegions } from './read-regions'
import { regionFieldLines, regionJson } from './region-output'
import { recordsText, replicasJson, replicasText } from './replica-text'

const problemsOf = (
  { entry, concerns }: Pick<RegionFacts, 'entry' | 'concerns'>,
  differingRows: ReadonlyMap<number, unknown>,
) => (differingRows.has(entry.id) ? ['rows-differ', ...concerns] : concerns)

/** No stopped store leads, so the JSON of a region in folders says from which store its rows come. */
const sourceJson = ({ folders }: ClusterReader, { leaderStoreId }: RegionFacts) =>
  folders && { leaderStoreId: null, rowsFromStoreId: leaderStoreId === undefined ? null : String(leaderStoreId) }

function noteUncheckedFiles({ folders }: ClusterReader, { output }: CommandContext): void {
  if (folders !== undefined) output.note('This command does not read the rows. Run "doctor" to find damaged ones.')
}

const listCommand = defineCommand({
  options: clusterOptions,
  async run(options, context) {
    options.expectPositionals()
    return withClient(context, options, 'reads', async (_client, { reader }) => {
      const { regions, maps } = await readRegions(reader, context.output)
      const differingRows = await readDifferingRows(reader, maps)
      const headings = ['ID', 'NAME', 'STATE', 'PROBLEMS', 'EPOCH', leaderHeading(reader), 'STORES', 'START', 'END']
      if (regions.some(({ index }) => index !== undefined)) headings.push('INDEX')
      const { short } = reader.nodeNames
      const rowOf = ({ entry, concerns, leaderStoreId, storeIds, index }: RegionFacts) => [
        String(entry.id),
        entry.name,
        stateName(entry.state),
        problemsOf({ entry, concerns }, differingRows).join(' '),
        formatEpoch(entry.epoch),
        leaderStoreId === undefined ? 'none' : short(leaderStoreId),
        storeIds
          .toSorted((one, other) => one - other)
          .map(short)
          .join(' '),
        ...formatBounds(entry, maps.names),
        index === undefined ? '' : english(describeIndexSummary(index)),
      ]
      const json = {
        regions: regions.map((facts) => ({
          ...regionJson(facts),
          ...sourceJson(reader, facts),
          problems: problemsOf(facts, differingRows),
        })),
      }
      noteUncheckedFiles(reader, context)
      return printResult(context, options, json, (width) => textTable(headings, regions.map(rowOf), width))
    })
  },
})

const showCommand = defineCommand({
  details: `It asks the coordinators and each store of the region, and prints their states, the two numbers of the epoch, and where
they differ. A value that all of them share is printed once. "region compare" checks all regions.`,
  options: {
    record: { help: 'also print the record META_REGION_ID that each store has saved; --folder always does' },
    ...clusterOptions,
  },
  async run(options, context) {
    const regionId = readRegionId(options)
    return withClient(context, options, 'reads', async (client, { reader }) => {
      const { regions, maps } = await readRegions(reader, context.output)
      const plannedRegion = maps.regions.find(({ entry }) => entry.id === regionId && isPlanned(entry))?.entry
      if (plannedRegion !== undefined) {
        const jobId = (await runningSplits(client, { signal: context.signal })).get(regionId)
        // The split may have ended after the map was read.
        const isOrphan =
          jobId === undefined &&
          !(await probeReplicasForKeys(client, plannedRegion, { signal: context.signal })).includes(true)
        const json = { id: String(regionId), state: stateName(plannedRegion.state), isOrphan, jobId }
        return printResult(context, options, json, () =>
          describePlannedRegion(plannedRegion, jobId, isOrphan, context.program),
        )
      }
      const region = regions.find(({ entry }) => entry.id === regionId)
      if (region === undefined) throw regionNotFound(client, regionId)
      const [{ index, isUncounted }, detail, differingRows] = await Promise.all([
        examineIndex(client, region, maps, context.signal),
        unlessInterrupted(readRegionDetail(reader, regionId), context.signal),
        readDifferingRows(reader, maps),
      ])
      if (isUncounted) context.output.note(english(text('indexState.uncounted', { count: 1 })))
      const facts = withIndex(region, index)
      const nodes = new NodeNames(reader.capabilities.ownNodes, maps.stores)
      const withRecords = options.record || reader.folders !== undefined
      noteUncheckedFiles(reader, context)
      const row = differingRows.get(regionId)
      const rowLines = (row ? differingRowLines(row) : []).map((line) =>
        render(line, { nodes: reader.nodeNames, program: context.program }),
      )
      const json = {
        ...regionJson(facts),
        ...sourceJson(reader, facts),
        problems: problemsOf(facts, differingRows),
        ...replicasJson(detail, nodes, withRecords),
      }
      return printResult(context, options, json, (width) =>
        [
          regionText(facts, maps, context.program),
          ...(row ? [['Problem: the replicas have different rows', ...rowLines].join('\n')] : []),
          replicasText(detail, nodes, width),
          peersText(reader.folders ? { ...facts, leaderStoreId: undefined } : facts, nodes, width),
          ...(withRecords ? [recordsText(detail, nodes)] : []),
        ].join('\n\n'),
      )
    })
  },
})

const createCommand = defineCommand({
  details: (
    program,
  ) => `START and END must begin with the same namespace byte (r, t, w or x) and have at least 8 bytes, for instance:
${program} region create mine w0000001 w0000002`,
  options: {
    ...hexOption,
    ...replicasOption,
    ...engineOption,
    'no-wait': { help: 'do not wait for a leader' },
    ...writingOptions,
  },
  async run(options, context) {
    const [nameText = '', start = '', end = ''] = options.expectPositionals('NAME', 'START', 'END')
    const name = readName(nameText)
    const range = {
      start: parseBytesArgument('START', start, options, context.output),
      end: parseBytesArgument('END', end, options, context.output),
    }
    const requestedSettings = { replicas: readReplicas(options), engine: readEngineOption(options) }
    return withClient(context, options, 'writes', async (_client, { cluster }) => {
      const description = { name, range, ...requestedSettings }
      const { regionId, replicas } = await createRegion(cluster, description, {
        ...replicaOptionsOf(context),
        wait: !options['no-wait'],
        timeoutMs: options.timeout ?? 30_000,
        onProgress: ({ entry }) => {
          context.output.progress(`Region ${entry.id} is ${stateName(entry.state)}`)
        },
      })
      const json = { id: String(regionId), name, replicas, created: true }
      return printResult(context, options, json, () => `Created region ${regionId}.`)
    })
  },
})

const dropCommand = defineCommand({
  details: `"table drop" also drops the regions of the table. To drop one of them alone, add --force.
An empty region that a cancelled or failed split has left behind needs no --force while all its stores answer.
With --force, the command does not wait for stores that are down or were removed.

${deletionDetails}`,
  options: {
    force: { help: 'drop it even if it belongs to a table, which can then no longer store keys in that range' },
    ...noDeletionWaitOption,
    ...writingOptions,
  },
  async run(options, context) {
    const regionId = readRegionId(options)
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const dropTarget = { name: `region ${regionId}`, json: { id: String(regionId) } }
      return dropAndReport(client, options, context, dropTarget, (waitOptions) =>
        dropRegion(cluster, regionId, { ...waitOptions, force: options.force }),
      )
    })
  },
})

/** The commands `region list`, `region show`, `region create` and `region drop`. */
export const regionCommands = { list: listCommand, show: showCommand, create: createCommand, drop: dropCommand }

/** The option of the commands that change a region. */
export const forceChangeOption = {
  force: { help: 'change the region even if it belongs to a table that this program cannot list' },
} as const satisfies OptionTable

/** Returns the command's only positional argument as a region id. */
export function readRegionId(options: ParsedOptions): number {
  const [idText = ''] = options.expectPositionals('ID')
  return parseRegionId(idText)
}

/**
 * Parses a region id.
 * @throws SandboxError INVALID_ARGUMENT unless it is a positive integer.
 */
export function parseRegionId(idText: string): number {
  const regionId = Number(idText)
  if (/^\d+$/.test(idText) && Number.isSafeInteger(regionId) && regionId > 0) return regionId
  throw usageError(`"${idText}" is not a region id.`, 'Give a whole number above 0; see "region list".')
}

/** Returns the start and end of a region as texts. For a vector region, these are ids. */
function formatBounds(region: Region, names: Catalogue): readonly [start: string, end: string] {
  if (region.vectorIndex === undefined) return rangeTexts(region.range, names)
  const { from, to } = vectorIdRange(region.range, names.table(ownTableIdOf(region))?.partitions ?? [])
  return [`id ${from || '1'}`, to === '' ? 'the end' : `id ${to}`]
}

function withIndex(facts: RegionFacts, index: IndexSummary | undefined): RegionFacts {
  const problem = index?.state === 'incomplete' ? 'index-incomplete' : undefined
  const concerns = regionConcerns.filter((concern) => concern === problem || facts.concerns.includes(concern))
  return { ...facts, index, concerns }
}

function indexLines({ entry, index }: RegionFacts, program: string): readonly string[] {
  if (index === undefined) return []
  const cause = index.invalidIds === undefined ? [] : [english(invalidVectorsText(index.invalidIds))]
  const isBroken = index.state === 'incomplete' || index.state.endsWith('failed')
  const advice = isBroken ? [`To rebuild it: ${program} region rebuild-index ${entry.id}`] : []
  return [`Index: ${english(describeIndexSummary(index))}`, ...cause, ...advice]
}

const reportedConcerns: ReadonlySet<RegionConcern> = new Set(['degraded', 'replication-lag', 'other-epoch'])

function regionText(facts: RegionFacts, { names, incompleteInFolders }: ClusterMaps, program: string): string {
  const { entry, concerns, leaderStoreId } = facts
  const [start, end] = formatBounds(entry, names)
  const leader = leaderStoreId === undefined && !incompleteInFolders ? ', no leader' : ''
  const problems = concerns.map((concern) => {
    const source = reportedConcerns.has(concern) ? ' (from the last reports; the answers below are newer)' : ''
    return `Problem: ${problemTexts.problem[concern].label}${source}`
  })
  return [
    `Region ${entry.id}: ${stateName(entry.state)}${leader}, epoch ${formatEpoch(entry.epoch)}`,
    `from ${start} up to ${end}`,
    `Name: ${printableLine(entry.name)}`,
    ...(incompleteInFolders ? [] : [sizeText(facts)]),
    ...regionFieldLines(facts),
    ...indexLines(facts, program),
    ...problems,
  ].join('\n')
}

function peersText({ entry, leaderStoreId }: RegionFacts, nodes: NodeNames, width: number | undefined): string {
  const peers = entry.peers
    .toSorted((one, other) => one.storeId - other.storeId)
    .map((peer) => [
      nodes.short(peer.storeId),
      peer.role.toUpperCase(),
      addressJson(peer.serverLocation) ?? '',
      addressJson(peer.raftLocation) ?? '',
      peer.storeId === leaderStoreId ? 'leader' : '',
    ])
  return textTable(['STORE', 'ROLE', 'SERVER', 'RAFT', ''], peers, width)
}

/** Describes a region that a split has created, but that has no keys yet. `jobId` is the split's job, if it still runs. */
function describePlannedRegion(
  { id, state, name, epoch }: RegionEntry,
  jobId: number | undefined,
  isOrphan: boolean,
  program: string,
): string {
  const afterSplit = isOrphan
    ? `A split that was cancelled or failed has left this region behind. It has no keys. To drop it: ${program} region drop ${id}`
    : 'A split has just given it keys, which the coordinators learn within seconds. Run this command again.'
  return [
    `Region ${id}: ${stateName(state)}, epoch ${formatEpoch(epoch)}`,
    `Name: ${printableLine(name)}`,
    jobId === undefined
      ? afterSplit
      : `It has no keys yet: job ${jobId} is still splitting another region. See "jobs".`,
  ].join('\n')
}

function sizeText({ entry, stats }: RegionFacts): string {
  const { sizeBytes, keyCount } = stats ?? {}
  const unknownText = 'not reported yet'
  // DingoDB never counts the rows of a transactional region.
  const uncountedText = isTransactionalKey(entry.range.start) ? 'not counted' : unknownText
  const size = sizeBytes === undefined ? unknownText : formatBytes(sizeBytes, 'en')
  return `Size: ${size}, rows: ${keyCount === undefined ? uncountedText : `about ${formatCount(keyCount, 'en')}`}`
}
