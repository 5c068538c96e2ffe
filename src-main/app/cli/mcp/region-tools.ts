import { z } from 'zod'
import { usageError } from '#app/options/parse-options'
import { groupBy, maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import type { KeyRange } from '#database/model/key-range'
import { formatWallTime } from '#database/model/keys/timestamp'
import type { NodeNames } from '#database/model/node-names'
import { isIndexConcern } from '#database/model/region-choices'
import { roleOfReplicas, roleOfStore, storeRoleNouns, storeRoles } from '#database/model/store'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { examineRegion, quickCheckCluster, QUICK_CHECK_NOTE } from '#tools/inspection/diagnosis/examine'
import { readLogPage, type RaftLogEntryView } from '#tools/inspection/regions/raft-log'
import {
  readRegionDetail,
  type RegionDetail,
  type ReplicaFields,
  type ReplicaView,
} from '#tools/inspection/regions/region-detail'
import type { RegionFacts } from '#tools/inspection/regions/region-facts'
import { ownTableIdOf } from '#tools/inspection/regions/region-map'
import { regionRow } from '#tools/inspection/regions/region-row'
import type { Catalogue } from '#tools/inspection/tables/catalogue'
import { parseStore } from '../cluster/store-commands'
import type { CommandContext } from '../command'
import { withDiagnosticClient } from '../connection'
import { rangeTexts } from '../output/format'
import { readRegions } from '../regions/read-regions'
import { leaderHeading } from '../tables/table-regions'
import { problemHeadline, problemLines } from './doctor-tool'
import { formatClusterError, clusterLink, compactTable, quoteUntrusted } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

const MAX_LIST_LENGTH = 20
const id = z.int().min(1)
/** Accepts a store as `S1`, `store-1` or an id. */
const storeInput = z.union([id, z.string().max(20)])
const storeIdOf = (store: number | string | undefined) => (typeof store === 'string' ? parseStore(store) : store)
const region = id.describe('The id of the region, from overview or doctor')

const stateText = (state: string): string => state.replace(/^(?:STORE|REGION|STATE)_/, '').toLowerCase()
const nameText = (name: string | undefined): string | undefined =>
  name === undefined ? undefined : quoteUntrusted(name)

const formatKeyRange = (range: KeyRange | undefined, names: Catalogue): string =>
  rangeTexts(range, names)
    .map((end) => quoteUntrusted(end))
    .join(' to ')

/** Ranks user tables above the SQL layer's own. It has about fifty, which would fill the lists. */
const userTableRank = (table: { readonly schema: string } | undefined): number =>
  Number(table !== undefined && !/^(?:mysql|information_schema|meta)$/i.test(table.schema))

function listSection<Item>(noun: string, items: readonly Item[], table: (shown: readonly Item[]) => readonly string[]) {
  const limitNote = items.length > MAX_LIST_LENGTH ? `, the first ${MAX_LIST_LENGTH}` : ''
  return ['', `${pluralize(items.length, noun)}${limitNote}`, ...table(items.slice(0, MAX_LIST_LENGTH))]
}

/** Creates the tool that lists nodes, tables and regions with their ids. */
export const overviewTool = ({ options, showsRows }: McpSettings) =>
  defineTool({
    name: 'overview',
    title: 'Nodes, tables and regions',
    description:
      'Lists the coordinators, stores, index nodes, document nodes, tables and regions with their ids, leaders and sizes. A region is a range ' +
      'of keys with its own Raft group. Regions with problems come first, but only doctor finds all problems. ' +
      'With a filter, it lists only regions.',
    input: {
      table: z
        .string()
        .max(200)
        .optional()
        .describe('Only regions of tables whose name contains this (case-insensitive)'),
      store: storeInput.optional().describe('Only regions with a replica on this store, such as S1 or 20001'),
      skip: z.int().min(0).optional().describe('Skip this many regions, to see the next page'),
    },
    source: 'cluster',
    run: ({ table, store, skip = 0 }, context) =>
      withDiagnosticClient(context, options, 'reads', async (_client, { reader }) => {
        const { maps, regions } = await readRegions(reader, context.output)
        const storeId = storeIdOf(store)
        const { short } = reader.nodeNames
        const nameFilter = table?.toLowerCase() ?? ''
        const nameOf = ({ tableName, entry }: RegionFacts) => {
          const listed = maps.names.table(ownTableIdOf(entry))
          // The name of a table of another tenant already has its schema.
          return tableName && listed && listed.tenant === undefined ? `${listed.schema}.${tableName}` : tableName
        }
        const matchesFilter = (facts: RegionFacts) =>
          (nameOf(facts) ?? '').toLowerCase().includes(nameFilter) &&
          (storeId === undefined || facts.storeIds.includes(storeId))
        const priorityOf = ({ concerns, entry }: RegionFacts) =>
          concerns.includes('no-leader')
            ? 3
            : concerns.length > 0
              ? 2
              : userTableRank(maps.names.table(ownTableIdOf(entry)))
        const chosen = regions.filter(matchesFilter).sort((one, other) => priorityOf(other) - priorityOf(one))
        const headings = [
          'region',
          'table',
          leaderHeading(reader).toLowerCase(),
          'stores',
          'state',
          'bytes',
          'problems',
        ]
        const regionLines = listSection(skip === 0 ? 'region' : 'more region', chosen.slice(skip), (shownRegions) =>
          compactTable(
            [...headings, ...(showsRows ? ['keys'] : [])],
            shownRegions
              .map((facts) => ({ ...regionRow(facts, maps.names), tableName: nameOf(facts), range: facts.entry.range }))
              .map((row) => [
                row.regionId,
                nameText(row.tableName),
                row.leaderStoreId && short(row.leaderStoreId),
                row.storeIds.map(short).join(' '),
                stateText(row.state),
                row.sizeBytes,
                row.concerns.join(', ') || undefined,
                ...(showsRows ? [formatKeyRange(row.range, maps.names)] : []),
              ]),
          ),
        )
        const isFiltered = (table ?? store) !== undefined || skip > 0
        const nextSkip = skip + MAX_LIST_LENGTH
        return {
          lines: isFiltered
            ? regionLines.slice(1)
            : [...(await nodeAndTableLines(context, reader, regions)), ...regionLines],
          next: [
            ...(chosen.length > nextSkip ? [`For more regions, use a filter, or skip: ${nextSkip}.`] : []),
            clusterLink(isFiltered ? '/regions' : '/overview'),
          ],
        }
      }),
  })

async function nodeAndTableLines(
  context: CommandContext,
  reader: ClusterReader,
  regions: readonly RegionFacts[],
): Promise<readonly string[]> {
  const { overview, verdict } = await quickCheckCluster(reader, context.signal)
  const { coordinators, stores, folders } = overview
  const subject = folders ? 'The folders of stopped nodes, as they were' : 'A saved cluster, as it was'
  const { tables, vectorTables } = await reader.catalogue()
  const regionsByTable = groupBy(regions, ({ entry }) => ownTableIdOf(entry))
  const yesOrNo = (value: boolean) => (value ? 'yes' : 'no')
  // DingoDB's coordinators have no names.
  const { ownNodes } = reader.capabilities
  return [
    `${!reader.capabilities.live ? subject : 'The cluster'} at ${formatWallTime(reader.nowMs)} (UTC).`,
    ...verdict.problems.map((problem) => problemHeadline(problem, { nodes: reader.nodeNames })),
    QUICK_CHECK_NOTE,
    ...listSection('coordinator', coordinators, (rows) =>
      compactTable(
        [...(ownNodes ? ['coordinator'] : []), 'address', 'leads', 'answers'],
        rows.map(({ nodeId, serverAddress, isLeader, answers }) => [
          ...(ownNodes ? [reader.nodeNames.short(nodeId)] : []),
          quoteUntrusted(serverAddress),
          yesOrNo(isLeader),
          yesOrNo(answers),
        ]),
      ),
    ),
    ...storeRoles.flatMap((role) => {
      const nodes = stores.filter((node) => roleOfStore(node) === role)
      if (folders || (nodes.length === 0 && role !== 'store')) return []
      nodes.sort((one, other) => Number(one.answers) - Number(other.answers))
      return listSection(storeRoleNouns[role], nodes, (rows) =>
        compactTable(
          [storeRoleNouns[role], 'address', 'state', 'answers', 'replicas', 'leaders'],
          rows.map((node) => [
            node.name,
            quoteUntrusted(node.serverAddress),
            stateText(node.state),
            yesOrNo(node.answers),
            node.regionCount,
            node.leaderCount,
          ]),
        ),
      )
    }),
    ...listSection(
      'table',
      [...tables, ...vectorTables.map((table) => ({ ...table, tableId: table.indexId }))].sort(
        (one, other) => userTableRank(other) - userTableRank(one),
      ),
      (rows) =>
        compactTable(
          ['table', 'regions'],
          rows.map(({ schema, name, tableId }) => [
            quoteUntrusted(`${schema}.${name}`),
            regionsByTable.get(tableId)?.length ?? 0,
          ]),
        ),
    ),
  ]
}

async function readDetail(reader: ClusterReader, regionId: number): Promise<RegionDetail> {
  const { regions } = await reader.maps()
  if (regions.some(({ entry }) => entry.id === regionId)) return readRegionDetail(reader, regionId)
  throw usageError(`The coordinators have no region ${regionId}.`, 'The overview tool lists the ids.')
}

/** Returns the word for a region's nodes: `store`, `index node` or `document node`. */
async function nodeNounOf(reader: ClusterReader, regionId: number): Promise<string> {
  const { regions, stores } = await reader.maps()
  const mapRegion = regions.find(({ entry }) => entry.id === regionId)
  return storeRoleNouns[mapRegion === undefined ? 'store' : roleOfReplicas(mapRegion.entry, stores)]
}

const regionTitle = ({ row }: RegionDetail): string =>
  `Region ${row.regionId}${row.tableName === undefined ? '' : ` of table ${quoteUntrusted(row.tableName)}`}`

/** Creates the tool that compares the metadata of one region's replicas. */
export const compareReplicasTool = ({ options, showsRows }: McpSettings) =>
  defineTool({
    name: 'compare_replicas',
    title: "Compare the metadata of a region's replicas",
    description:
      'Asks each store of a region for its replica: Raft role, term, log positions, state, epoch, range and peers. Says where ' +
      'they differ from each other or from the coordinators. It does not compare stored rows, but checks that a vector index has all vectors.',
    input: { region },
    source: 'cluster',
    run: (input, context) =>
      withDiagnosticClient(context, options, 'reads', async (_client, { reader }) => {
        const detail = await readDetail(reader, input.region)
        const findings = (await examineRegion(reader, input.region, context.signal)).verdict.problems
        const regionFindings = findings.filter(({ regionIds }) => regionIds.includes(input.region))
        // Errors of the whole cluster can stop a region even if its replicas agree.
        const clusterFindings = findings.filter(
          ({ regionIds, severity, kind }) => regionIds.length === 0 && (severity === 'error' || kind === 'not-checked'),
        )
        const { row, replicas, differing } = detail
        const noun = await nodeNounOf(reader, row.regionId)
        const nodes = reader.nodeNames
        const problems = [
          // Index problems get their details, because the table of replicas below does not show vector indexes.
          ...regionFindings.flatMap((finding) =>
            isIndexConcern(finding.kind)
              ? problemLines(finding, showsRows, { nodes, program: context.program })
              : problemHeadline(finding, { nodes }),
          ),
          ...(row.hasRaft && !reader.folders && !replicas.some(({ raft }) => raft?.state === 'STATE_LEADER')
            ? ['No replica that answers is the leader.']
            : []),
          ...replicas.flatMap((replica) => replicaProblem(replica, replicas, nodes, showsRows) ?? []),
          ...differing.map((field) => differenceLine(field, detail, nodes, showsRows)),
        ]
        const table = compactTable(
          [noun, 'member', 'role', 'term', 'last index', 'committed', 'applied', 'state', 'epoch'],
          replicas.map(({ storeId, role, raft, fields }) => [
            nodes.short(storeId),
            role,
            raft && stateText(raft.state),
            raft?.term,
            raft?.lastIndex,
            raft?.committedIndex,
            raft?.appliedIndex,
            fields && stateText(fields.state),
            fields && `${fields.confVersion}-${fields.version}`,
          ]),
        )
        const verdict =
          problems.length === 0
            ? `its replicas${detail.isFromStores === true ? '' : ' and the coordinators'} agree on the metadata. Rows were not compared.`
            : ''
        const maps = await reader.maps()
        const range = maps.regions.find(({ entry }) => entry.id === row.regionId)?.entry.range
        const keys = showsRows ? [`Keys: ${formatKeyRange(range, maps.names)}`] : []
        return {
          lines: [
            `${regionTitle(detail)}: ${verdict}`.trimEnd(),
            ...problems,
            ...clusterFindings.map((finding) => problemHeadline(finding, { nodes })),
            ...keys,
            ...table,
          ],
          next: [
            ...(problems.length > 0 ? ['This is a single sample. doctor reports only differences that persist.'] : []),
            clusterLink(`/regions/${row.regionId}`),
          ],
        }
      }),
  })

function replicaProblem(
  { storeId, error, fields, raft }: ReplicaView,
  replicas: readonly ReplicaView[],
  nodes: NodeNames,
  showsRows: boolean,
): string | undefined {
  const store = nodes.subject(storeId)
  if (error !== undefined) {
    return `${store} ${error.code === 'DINGODB_ERROR' ? 'answered with an error' : 'gave no answer'}: ${formatClusterError(SandboxError.deserialize(error), showsRows, { nodes })}`
  }
  if (fields === undefined) return `${store} does not have its replica.`
  const committedIndex = maxOf(replicas.map((replica) => replica.raft?.committedIndex ?? 0))
  const applyLag = committedIndex - (raft?.appliedIndex ?? committedIndex)
  return applyLag > 0
    ? `${store} has not applied ${pluralize(applyLag, 'committed entry', 'committed entries')}.`
    : undefined
}

/** Lists each value of a differing field with the nodes that report it. Keys are hidden unless `showsRows` is set. */
function differenceLine(
  field: keyof ReplicaFields,
  { coordinator, replicas, isFromStores = false }: RegionDetail,
  nodes: NodeNames,
  showsRows: boolean,
) {
  const reports = [
    // The coordinators have other names for states than the stores, so their state is left out.
    ...(field === 'state' || isFromStores ? [] : [{ name: 'coordinators', value: coordinator[field] }]),
    ...replicas.flatMap(({ storeId, fields }) => (fields ? { name: nodes.short(storeId), value: fields[field] } : [])),
  ]
  const isHidden = !showsRows && (field === 'startKey' || field === 'endKey')
  const groups = [...groupBy(reports, ({ value }) => value)].map(([value = 'none'], index) => ({
    names: reports.filter((side) => (side.value ?? 'none') === value).map(({ name }) => name),
    shown: isHidden ? `hidden key ${index + 1}` : typeof value === 'string' ? quoteUntrusted(value) : String(value),
  }))
  return `${field} differs: ${groups.map(({ names, shown }) => `${shown} (${names.join(', ')})`).join('; ')}`
}

/** Creates the tool that lists entries of one replica's Raft log. */
export const regionLogTool = ({ options, showsRows }: McpSettings) =>
  defineTool({
    name: 'region_log',
    title: 'The Raft log of a region',
    description:
      "Lists entries of a region's Raft log with index, term and kind, by default the leader's newest. Only clusters of " +
      `this program show their logs, DingoDB does not. ${showsRows ? 'Includes the first key and value of each entry.' : 'Keys and values are hidden.'}`,
    input: {
      region,
      store: storeInput.optional().describe('The store whose replica to read, such as S1. Default: the leader'),
      from: id.optional().describe('The index of the first entry. Default: the newest entries'),
      limit: z.int().min(1).max(100).default(20).describe('The maximum number of entries'),
    },
    source: 'cluster',
    run: ({ region: regionId, store, from, limit }, context) =>
      withDiagnosticClient(context, options, 'reads', async (_client, { reader }) => {
        const detail = await readDetail(reader, regionId)
        const { storeId, raft } = replicaWithLog(detail, storeIdOf(store), reader.nodeNames)
        const fromIndex = Math.max(raft.firstIndex, from ?? raft.lastIndex - limit + 1, 1)
        const page = await readLogPage(reader, { regionId, storeId, fromIndex, limit }).catch((thrown: unknown) => {
          if (!isUnknownMethod(thrown) && !SandboxError.is(thrown, 'NOT_SAVED')) throw thrown
          throw usageError(
            !reader.capabilities.live && !reader.folders
              ? 'This saved cluster has no log entries.'
              : 'DingoDB stores do not expose their log entries.',
            'The compare_replicas tool shows the log positions.',
          )
        })
        const { firstIndex, lastIndex, committedIndex, appliedIndex } = page
        const content = ({ key, value }: RaftLogEntryView) => (showsRows ? [nameText(key), nameText(value)] : [])
        return {
          lines: [
            `${regionTitle(detail)} on ${reader.nodeNames.phrase(storeId)} (${stateText(raft.state)}, term ${raft.term}).`,
            `The log has entries ${firstIndex} to ${lastIndex}; committed: ${committedIndex}, applied: ${appliedIndex}.`,
            ...compactTable(
              ['index', 'term', 'kind', 'bytes', ...(showsRows ? ['first key', 'value'] : [])],
              page.entries.map((entry) => [entry.index, entry.term, entry.kind, entry.dataBytes, ...content(entry)]),
            ),
          ],
          next: [
            ...(showsRows ? [] : ['Keys and values are hidden, because the server was started without --rows.']),
            clusterLink(`/regions/${regionId}`),
          ],
        }
      }),
  })

/**
 * Chooses the replica whose log to read: that on the wanted store, or by default the leader or any that answers.
 * @throws SandboxError INVALID_ARGUMENT
 */
function replicaWithLog({ row, replicas }: RegionDetail, wantedStoreId: number | undefined, nodes: NodeNames) {
  const name = `region ${row.regionId}`
  if (!row.hasRaft) throw usageError(`There is no log, because ${name} does not use Raft.`, 'Choose another region.')
  const reachableReplicas = replicas.flatMap(({ storeId, raft }) => (raft === undefined ? [] : { storeId, raft }))
  const replica =
    wantedStoreId === undefined
      ? (reachableReplicas.find(({ raft }) => raft.state === 'STATE_LEADER') ?? reachableReplicas[0])
      : reachableReplicas.find(({ storeId }) => storeId === wantedStoreId)
  if (replica !== undefined) return replica
  const reachableStores = reachableReplicas.map(({ storeId }) => nodes.short(storeId)).join(', ')
  throw usageError(
    `The replica of ${name} does not answer, or does not exist.`,
    `Stores that answer: ${reachableStores || 'none'}.`,
  )
}
