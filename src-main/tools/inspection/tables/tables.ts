import { create } from '@bufbuild/protobuf'
import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import { groupBy } from '#base/collections'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { DeletionCount } from '#database/client/regions/region-deletions'
import { regionIdIn, undefinedOnErrno } from '#database/client/table-calls'
import type { DefinedTable } from '#database/client/table-client'
import {
  codecForNewRows,
  createTablesRequest,
  type TableReplication,
  PARTITION_PREFIX_LENGTH,
  rowColumnsOf,
  engineNameOfTable,
  type TableKeys,
} from '#database/client/table-description'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import type { RowFormat } from '#database/model/rows/row-columns'
import {
  checkTable,
  DEFAULT_SCHEMA,
  partitionCountOf,
  tableProblem,
  type TableDescription,
  type TableProblem,
} from '#database/model/rows/table-description'
import { describedRowFormat } from '#database/model/rows/table-rows'
import { keyRangeOf } from '#database/rpc/messages/region'
import { Errno } from '#proto/dingodb/error_pb'
import {
  CreateTablesRequestSchema,
  ReservedSchemaIds,
  TableDefinitionSchema,
  type RangeDistribution,
} from '#proto/dingodb/meta_pb'
import type { ClusterReader } from '../cluster-reader'
import { exampleTable } from '../common/example-table'
import { keyViewOf, type TableNames, type TableSource } from '../keys/key-view'
import { formatUserKey } from '../keys/row-names'
import { rowTable } from '../keys/row-view'
import { readStores, runningStoreIds } from '../nodes/read-stores'
import { messageJson } from '../plain-message'
import { runningLeader } from '../regions/region-facts'
import { vectorIdRange } from '../regions/region-keys'
import { hasKeysWithoutRegion, type Catalogue, type CatalogueTable } from './catalogue'
import type {
  DropPreview,
  PartitionView,
  PlannedRegionView,
  SchemaNode,
  TableDetail,
  TableNode,
  TablePreview,
  TableSizeView,
} from './table-view-types'

/** The creation or deletion of a table. It continues even if no page is open. */
export interface TableJob {
  readonly jobId: string
  readonly kind: 'create' | 'drop'
  readonly schema: string
  readonly table: string
  readonly tableId: number | undefined
  /**
   * The id of the job's trace, which the Live screen shows. Remote clusters, the example table and tables with more
   * than 64 regions have none.
   */
  readonly traceId?: string | undefined
  readonly state: 'running' | 'done' | 'failed' | 'given-up'
  readonly startedAtMs: number
  readonly elapsedMs: number
  /** The table's regions. While it is dropped, these are only those that still exist. */
  readonly regions: ReadonlyArray<{
    readonly regionId: number
    readonly partitionId: number
    readonly state: string
    readonly leaderStoreId: number | undefined
    readonly storeIds: readonly number[]
  }>
  /** The number of regions that have a leader or, when dropping, are gone. */
  readonly ready: number
  readonly total: number
  /** The stores' deletion reports for the slowest region, while a drop waits. DingoDB does not count them. */
  readonly deletion?: DeletionCount | undefined
  /** The error that ended the job or, while it runs, the one that delays it. */
  readonly error: SerializedSandboxError | undefined
}

/** Groups tables by schema. Omits the root schema, which cannot have tables. */
export function tableTree({ schemas, tables, vectorTables, table }: Catalogue): SchemaNode[] {
  const vectorEntries = [
    ...vectorTables.flatMap(({ indexId }) => table(indexId) ?? []),
    ...tables.flatMap(({ indexes }) => indexes.filter(({ vectors }) => vectors !== undefined)),
  ]
  const tablesBySchema = groupBy([...tables, ...vectorEntries], ({ schema }) => schema)
  // Merge schemas by name, because the coordinators and the SQL layer can each have one of the same name.
  return [...groupBy(schemas, ({ name }) => name)]
    .map(([name, [schema]]) => ({ schemaId: schema?.schemaId ?? 0, name, tenant: schema?.tenant }))
    .filter(({ schemaId }) => schemaId !== (ReservedSchemaIds.ROOT_SCHEMA as number))
    .sort((left, right) => left.schemaId - right.schemaId)
    .map((schema) => ({
      ...schema,
      tables: (tablesBySchema.get(schema.name) ?? [])
        .map(tableNode)
        .sort((left, right) => (left.name < right.name ? -1 : 1)),
    }))
}

const tableNode = ({
  tableId,
  name,
  schema,
  tenant,
  isDocumentIndex,
  definition,
  source,
  rows,
  indexes,
  vectors,
}: CatalogueTable): TableNode => ({
  tableId,
  name,
  schema,
  tenant,
  source,
  rowFormat: vectors === undefined ? rowFormatName(source, rows, isDocumentIndex) : 'vectors',
  ...(vectors && { vectorIndex: vectors.index }),
  indexes: indexes.map((index) => ({ tableId: index.tableId, name: index.name })),
  partitions: definition.tablePartition?.partitions.length ?? 0,
  replicas: definition.replica,
  engine: engineNameOfTable(definition),
  ...(definition.comment === exampleTable.comment && { isExample: true }),
})

function rowFormatName(
  source: TableSource,
  rowFormat: RowFormat | undefined,
  isDocumentIndex = false,
): TableNode['rowFormat'] {
  if (isDocumentIndex) return 'documents'
  if (rowFormat !== undefined) return 'columns'
  return source === 'regions' ? 'unknown' : 'key-value'
}

/** Reads a table's regions, and combines them with its definition. @throws the errors of the client */
export async function readTableDetail(
  client: ClusterClient,
  table: CatalogueTable,
  names: TableNames,
  reader: Pick<ClusterReader, 'clock' | 'capabilities' | 'askLeaders'>,
): Promise<TableDetail> {
  const { clock } = reader
  const [regions, stores] = await Promise.all([readTableRegions(client, table), readStores(client, clock.wallTimeMs())])
  const runningStores = runningStoreIds(stores)
  const leaders = !reader.capabilities.hosted ? await reader.askLeaders(stores, regions) : undefined
  const leaderOf = (region: MappedRegion) => runningLeader(region, runningStores, leaders)
  regions.sort((left, right) => compareBytes(left.entry.range.start, right.entry.range.start))
  const keyEncoder = client.tables.keys(table)
  return {
    takenAtMs: clock.wallTimeMs(),
    table: tableNode(table),
    columns: rowColumnsOf(table.definition),
    strategy: keyEncoder.layout.strategy,
    partitions: table.partitions.flatMap(({ partitionId, range }, index) => {
      const own = regions.filter(({ entry }) => entry.partitionId === partitionId)
      const toUserRange = (keyRange: KeyRange) =>
        table.vectors ? vectorIdRange(keyRange, table.partitions) : userRangeOf(keyEncoder, index, table.rows)
      // A split partition has several regions, a new one none.
      if (own.length === 0) return [partitionView(partitionId, undefined, range, toUserRange(range), names, leaderOf)]
      return own.map((region) =>
        partitionView(partitionId, region, region.entry.range, toUserRange(region.entry.range), names, leaderOf),
      )
    }),
    rawPrefixes: rawPrefixesOf(table, keyEncoder),
    newRows: newRowLayoutOf(table, keyEncoder),
    lacksRegions: hasKeysWithoutRegion(
      table,
      regions.map(({ entry }) => entry.range),
    ),
    ...sizeOfRegions(regions),
    json: messageJson(TableDefinitionSchema, table.definition),
  }
}

function newRowLayoutOf(table: CatalogueTable, { layout, prefixes }: TableKeys): TableDetail['newRows'] {
  // Only the SQL layer writes to tables with a hash ring.
  if (layout.strategy === 'unknown' || (layout.strategy === 'hash' && layout.ring !== undefined)) return undefined
  return {
    tableId: table.tableId,
    prefixes,
    boundaries: layout.strategy === 'range' ? layout.boundaries : undefined,
    codecVersion: codecForNewRows(table.definition),
    rowTable: rowTable(table),
  }
}

function rawPrefixesOf({ partitions }: CatalogueTable, keys: TableKeys): TableDetail['rawPrefixes'] {
  const { layout } = keys
  if (layout.strategy !== 'range' && layout.strategy !== 'single') return undefined
  if (partitions.some(({ range }) => isTransactionalKey(range.start))) return undefined
  const starts = [noBytes, ...(layout.strategy === 'range' ? layout.boundaries : [])]
  return starts.map((start) => ({ start, prefix: keys.encode(start).slice(0, PARTITION_PREFIX_LENGTH) }))
}

function userRangeOf({ layout }: TableKeys, index: number, rows: RowFormat | undefined): PartitionView['userRange'] {
  if (layout.strategy !== 'range') return undefined
  const { boundaries } = layout
  const formatBoundary = (boundaryIndex: number) => formatUserKey(boundaries[boundaryIndex] ?? noBytes, rows)
  return { from: formatBoundary(index - 1), to: formatBoundary(index) }
}

function partitionView(
  partitionId: number,
  region: MappedRegion | undefined,
  range: KeyRange,
  userRange: PartitionView['userRange'],
  tableNames: TableNames,
  leaderOf: (region: MappedRegion) => number | undefined,
): PartitionView {
  return {
    partitionId,
    regionId: region?.entry.id,
    startKey: keyViewOf(range.start, tableNames),
    endKey: keyViewOf(range.end, tableNames),
    userRange,
    leaderStoreId: region && leaderOf(region),
    storeIds: region === undefined ? [] : storeIdsOf(region.entry),
    state: region?.entry.state,
    sizeBytes: region?.status.size?.sizeBytes,
    keyCount: region?.status.size?.keyCount,
    isTransactional: isTransactionalKey(range.start),
  }
}

/** Adds up the sizes that the stores have last reported for the regions of a table. */
export function sizeOfRegions(regions: readonly MappedRegion[]): TableSizeView {
  return {
    sizeBytes: sumIfAllKnown(regions.map(({ status }) => status.size?.sizeBytes)),
    keyCount: sumIfAllKnown(regions.map(({ status }) => status.size?.keyCount)),
    isTransactional: regions.some(({ entry }) => isTransactionalKey(entry.range.start)),
  }
}

function sumIfAllKnown(values: ReadonlyArray<number | undefined>): number | undefined {
  const known = values.filter((value) => value !== undefined)
  return known.length === 0 || known.length < values.length ? undefined : known.reduce((sum, value) => sum + value, 0)
}

/** Reads the regions and the amount of data that dropping a table would delete. @throws the errors of the client */
export async function readDropPreview(client: ClusterClient, table: CatalogueTable): Promise<DropPreview> {
  const regions = await readTableRegions(client, table)
  return { regionIds: regions.map(({ entry }) => entry.id), ...sizeOfRegions(regions) }
}

const MAX_PARALLEL_READS = 8

/** Reads the regions of a table, in any order; empty if the table was dropped. @throws the errors of the client */
export async function readTableRegions(
  client: ClusterClient,
  table: DefinedTable & Partial<Pick<CatalogueTable, 'source' | 'vectors'>>,
  options: OperationOptions = {},
): Promise<MappedRegion[]> {
  if ((table.source ?? 'coordinator') !== 'coordinator') return readRegionsByRange(client, table, options)
  return readRegionsById(client, (await readRangesOfTable(client, table, options))?.map(regionIdIn) ?? [], options)
}

/** Reads the regions that the coordinators list for one of their tables. Returns undefined if it was dropped. */
export function readRangesOfTable(
  { tables, vectors }: ClusterClient,
  table: DefinedTable & Pick<CatalogueTable, 'vectors'>,
  options: OperationOptions,
): Promise<RangeDistribution[] | undefined> {
  const isIndex = table.vectors !== undefined || table.isDocumentIndex === true
  return undefinedOnErrno(isIndex ? Errno.EINDEX_NOT_FOUND : Errno.ETABLE_NOT_FOUND, () =>
    table.vectors ? vectors.regions(table.vectors, options) : tables.regions(table, options),
  )
}

/** Finds a table's regions by key range, because the coordinators do not know the SQL layer's tables. */
async function readRegionsByRange(
  client: ClusterClient,
  table: DefinedTable,
  options: OperationOptions,
): Promise<MappedRegion[]> {
  const ranges = (table.definition.tablePartition?.partitions ?? []).flatMap(({ range }) => range ?? [])
  const semaphore = new Semaphore(MAX_PARALLEL_READS)
  const budgetedOptions = { ...options, budget: new Budget('regions') }
  const regionsByRange = await Promise.all(
    ranges.map((range) => semaphore.run(() => client.regions.scan(keyRangeOf(range), budgetedOptions))),
  )
  return readRegionsById(client, [...new Set(regionsByRange.flat().map(({ id }) => id))], options)
}

/** Reads regions in the order of the ids, without missing ones. @throws the errors of the client */
export async function readRegionsById(
  client: ClusterClient,
  regionIds: readonly number[],
  options: OperationOptions = {},
): Promise<MappedRegion[]> {
  const regions: Array<MappedRegion | undefined> = []
  const pendingIds = regionIds.entries()
  const budgetedOptions = { ...options, budget: new Budget('regions', { bytes: 256 * MEBIBYTE, entries: 5_000_000 }) }
  const runWorker = async (): Promise<void> => {
    for (const [position, regionId] of pendingIds) {
      regions[position] = await client.regions.get(regionId, budgetedOptions).catch(undefinedIfMissing)
    }
  }
  await Promise.all(Array.from({ length: MAX_PARALLEL_READS }, runWorker))
  return regions.filter((region) => region !== undefined)
}

function undefinedIfMissing(thrown: unknown): undefined {
  if (!SandboxError.is(thrown, 'CLIENT_NOT_FOUND')) throw thrown
}

/**
 * Checks a table against the cluster, and shows its regions, without creating it. The coordinators assign ids at the
 * creation: here they are 0 in the request, and 1, 2, 3 for the partitions in keys and names of regions.
 *
 * @throws the errors of the client
 */
export async function previewTable(client: ClusterClient, description: TableDescription): Promise<TablePreview> {
  const { name, schema = DEFAULT_SCHEMA, engine } = description
  const [schemas, existingTable, allStores, defaultReplicas, engineProblem, isReplicated] = await Promise.all([
    client.tables.schemas(),
    name === '' || schema === '' ? undefined : client.tables.get(name, { schema }).catch(undefinedIfMissing),
    client.inspection.stores(),
    client.regions.defaultReplicas(engine),
    client.inspection.engineProblem(engine ?? 'raft', description.namespace === 'x'),
    client.inspection.isReplicatedEngine(engine ?? 'raft'),
  ])
  const stores = allStores.filter(
    ({ state, inState, type }) => type === 'NODE_TYPE_STORE' && state === 'STORE_NORMAL' && inState === 'STORE_IN',
  ).length
  const targetSchema = schemas.find((candidate) => candidate.name === schema && candidate.tenant === undefined)
  const schemaId = targetSchema?.id ?? 0
  const replicas = description.replicas ?? defaultReplicas

  const descriptionProblems = checkTable(description)
  const hasProblemIn = (field: string) => descriptionProblems.some(({ path }) => path === field)
  const problems: TableProblem[] = []
  const hasIndexes = targetSchema?.hasIndexes ?? false
  const existingVectorTable =
    hasIndexes && name !== '' ? await client.vectors.table(name, { schema }).catch(undefinedIfMissing) : undefined
  if ((existingTable ?? existingVectorTable) !== undefined && !hasProblemIn('name'))
    problems.push(tableProblem('name', 'nameTaken', { name, schema }))
  if (schemaId === 0) problems.push(tableProblem('schema', 'schemaUnknown', { schema }))
  if (!hasProblemIn('replicas')) {
    if (replicas > 1 && !isReplicated) problems.push(tableProblem('replicas', 'replicasWithoutRaft'))
    else if (replicas > stores) problems.push(tableProblem('replicas', 'replicasAboveStores', { stores }))
  }
  if (engineProblem !== undefined) problems.push(engineProblem)
  const isValid = descriptionProblems.length === 0 && problems.length === 0
  return {
    problems,
    requestJson: isValid ? requestJson(description, schemaId, { replicas, isReplicated }) : undefined,
    replicas,
    regions: descriptionProblems.some(({ path }) => path.startsWith('partitions')) ? [] : plannedRegions(description),
  }
}

const placeholderIds = (description: TableDescription): number[] =>
  Array.from({ length: partitionCountOf(description) }, (_, index) => index + 1)

function requestJson(description: TableDescription, schemaId: number, replication: TableReplication): string {
  const ids = { schemaId, tableId: 0, partitionIds: placeholderIds(description) }
  const request = create(CreateTablesRequestSchema, createTablesRequest(description, ids, replication))
  for (const { id } of request.tableDefinitionWithIds[0]?.tableDefinition?.tablePartition?.partitions ?? []) {
    if (id !== undefined) id.entityId = 0n
  }
  return messageJson(CreateTablesRequestSchema, request)
}

function plannedRegions(description: TableDescription): PlannedRegionView[] {
  const { partitions } = description
  const ids = placeholderIds(description)
  const rowFormat = describedRowFormat(description)
  const boundaries =
    typeof partitions === 'object' ? partitions.boundaries.map((boundary) => formatUserKey(boundary, rowFormat)) : []
  return ids.map((_id, index) => ({
    from: boundaries[index - 1] ?? '',
    to: boundaries[index] ?? '',
    hashOf: typeof partitions === 'number' && ids.length > 1 ? { remainder: index, count: ids.length } : undefined,
  }))
}
