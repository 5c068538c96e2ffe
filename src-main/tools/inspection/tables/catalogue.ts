import { compareBytes, endOfPrefix, largerKey, smallerKey } from '#base/bytes/bytes'
import { groupBy } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { expectNoDocuments } from '#database/client/document-indexes'
import { TRANSIENT_ERROR_CODES } from '#database/client/regions/region-creations'
import type { NamedSchema } from '#database/client/table-calls'
import type { DefinedTable } from '#database/client/table-client'
import { isKeyValueTable, PARTITION_PREFIX_LENGTH, rowColumnsOf } from '#database/client/table-description'
import { expectDefaultTenant, type SchemaName } from '#database/client/tenants'
import type { ListedIndexes } from '#database/client/vectors/vector-client'
import { vectorTableOfDefinition, type VectorTable } from '#database/client/vectors/vector-table'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { Region, RegionEntry } from '#database/model/region'
import { rowFormatOf, type RowFormat } from '#database/model/rows/row-columns'
import { DEFAULT_SCHEMA, ENGINE_PROPERTY } from '#database/model/rows/table-description'
import { TimeZone } from '#database/model/rows/time-zone'
import { enumValue } from '#database/rpc/messages/enums'
import { messageOf } from '#database/rpc/messages/plain'
import { keyRangeOf, wireRangeOf } from '#database/rpc/messages/region'
import { indexParameterMessage } from '#database/rpc/messages/vector-index'
import { text } from '#locales/tools/text'
import { StorageEngine } from '#proto/dingodb/common_pb'
import { ReservedSchemaIds, TableDefinitionSchema } from '#proto/dingodb/meta_pb'
import { foldersOf } from '../cluster-source'
import { tableLabel } from '../common/table-label'
import type { TableNames, TableSource } from '../keys/key-view'
import { listedTableIdOf, ownTableIdOf } from '../regions/region-map'

/** A table or index with its row format and partitions. */
export interface CatalogueTable extends DefinedTable {
  /** Why the definition could not be read, if only regions name the table. */
  readonly unreadReason?: SandboxError['fullText']
  readonly source: TableSource
  /** The row format, or undefined for a key-value table or if the columns are unknown. */
  readonly rows: RowFormat | undefined
  /** The vector definition of a vector table, or of a vector index of the SQL layer. */
  readonly vectors?: VectorTable | undefined
  /** The partitions, in the order of the definition. */
  readonly partitions: readonly TablePartition[]
  /** The table's indexes in the SQL layer, each of which is a table of its own. */
  readonly indexes: readonly CatalogueTable[]
}

export interface TablePartition {
  /** The partition's id, or 0 if the definition has none. */
  readonly partitionId: number
  readonly range: KeyRange
}

export interface ListedSchema extends SchemaName {
  readonly schemaId: number
}

export const listedSchemaOf = ({ id, name, tenant }: NamedSchema): ListedSchema => ({ schemaId: id, name, tenant })

/** All tables of a cluster. */
export interface Catalogue extends TableNames {
  readonly schemas: readonly ListedSchema[]
  /** All tables without their indexes, and the coordinators' document indexes. */
  readonly tables: readonly CatalogueTable[]
  /** The coordinators' vector tables. They are not among `tables`, because they have neither SQL rows nor key-value pairs. */
  readonly vectorTables: readonly VectorTable[]
  /** Finds the vector table to which a partition belongs. */
  vectorTableOfPartition(partitionId: number): VectorTable | undefined
  /** Finds a table, a vector table or an index by its id. */
  table(tableId: number): CatalogueTable | undefined
  /** Finds the table or index to which a partition belongs. */
  tableOfPartition(partitionId: number): CatalogueTable | undefined
  /** The number of entries in the SQL layer's catalogue that could not be read. */
  readonly unreadableEntries: number
  /** The error from reading the SQL layer's catalogue. Its tables are then missing, stale, or known by name only. */
  readonly sqlError: SandboxError | undefined
  /** The error from listing the vector tables and document indexes, which are then missing. */
  readonly indexError?: SandboxError | undefined
}

/** A table as a source lists it. */
export interface ListedTable extends DefinedTable {
  readonly source: TableSource
  readonly indexes: readonly DefinedTable[]
}

/** The schemas and tables from one source. */
export interface TableList {
  readonly schemas: readonly ListedSchema[]
  readonly tables: readonly ListedTable[]
  readonly vectorTables?: readonly VectorTable[]
  readonly indexError?: SandboxError | undefined
}

/**
 * Merges the lists of all sources into one catalogue, indexed by table id and partition id.
 * @param timeZone the zone of TIMESTAMP columns; UTC is used if this system does not know it
 */
export function buildCatalogue(
  lists: readonly TableList[],
  timeZone: string,
  problems: Pick<Catalogue, 'unreadableEntries' | 'sqlError' | 'indexError'>,
): Catalogue {
  const zone = timeZoneOf(timeZone)
  const toCatalogueTable = (
    table: DefinedTable,
    source: TableSource,
    indexes: readonly CatalogueTable[],
  ): CatalogueTable => {
    const vectors = vectorTableOfDefinition(table)
    const lacksColumns = source === 'regions' || vectors !== undefined || isKeyValueTable(table.definition)
    const rows =
      lacksColumns || table.isDocumentIndex === true ? undefined : rowFormatOf(rowColumnsOf(table.definition), zone)
    const partitions = (table.definition.tablePartition?.partitions ?? []).map(({ id, range }) => ({
      partitionId: Number(id?.entityId ?? 0n),
      range: keyRangeOf(range),
    }))
    const unreadReason = source === 'regions' ? problems.sqlError?.fullText : undefined
    return {
      ...table,
      source,
      rows,
      partitions,
      indexes,
      ...(vectors && { vectors }),
      ...(unreadReason && { unreadReason }),
    }
  }
  const tables = lists.flatMap((list) =>
    list.tables.map((table) => {
      const indexes = table.indexes.map((index) => toCatalogueTable(index, table.source, []))
      return toCatalogueTable(table, table.source, indexes)
    }),
  )
  const tablesById = new Map<number, CatalogueTable>()
  const tablesByPartition = new Map<number, CatalogueTable>()
  const vectorTables = lists.flatMap((list) => list.vectorTables ?? [])
  const vectorEntries = vectorTables.map((table) => toCatalogueTable(definedVectorTable(table), 'coordinator', []))
  for (const table of [...vectorEntries, ...tables.flatMap((each) => [each, ...each.indexes])]) {
    tablesById.set(table.tableId, table)
    for (const { partitionId } of table.partitions) if (partitionId !== 0) tablesByPartition.set(partitionId, table)
  }
  return {
    vectorTables,
    vectorTableOfPartition: (partitionId) => tablesByPartition.get(partitionId)?.vectors,
    schemas: lists.flatMap(({ schemas }) => schemas),
    tables,
    table: (tableId) => tablesById.get(tableId),
    tableOfPartition: (partitionId) => tablesByPartition.get(partitionId),
    ...problems,
  }
}

/** Returns whether a table is a view of the SQL layer, which has no rows and needs no regions. */
export const isSqlView = ({ definition }: Partial<DefinedTable>): boolean =>
  definition?.tableType.endsWith('VIEW') === true

/** Returns whether the `ranges` of a table's regions leave some of its keys uncovered. */
export function hasKeysWithoutRegion(table: CatalogueTable | VectorTable, ranges: readonly KeyRange[]): boolean {
  if (isSqlView(table)) return false
  const sortedRanges = ranges.toSorted((left, right) => compareBytes(left.start, right.start))
  return table.partitions.some(({ range: { start, end } }) => {
    let coveredUpTo = start
    for (const range of sortedRanges) if (rangeContains(range, coveredUpTo)) coveredUpTo = range.end
    return compareBytes(coveredUpTo, end) < 0
  })
}

/** Returns the key ranges in which tables and their indexes keep pairs. A part without a region means missing rows. */
export const rangesOfTables = (tables: readonly CatalogueTable[]): readonly KeyRange[] =>
  tables
    .flatMap((table) => [table, ...table.indexes])
    .filter((table) => table.vectors === undefined && table.isDocumentIndex !== true && !isSqlView(table))
    .flatMap(({ partitions }) => partitions.map(({ range }) => range))

/** Returns the {@link tableLabel} of a table or index; undefined if the catalogue lacks it. */
export function labelOfTable(catalogue: Pick<Catalogue, 'table'>, tableId: number): string | undefined {
  const table = catalogue.table(tableId)
  return table && tableLabel(table)
}

/** Describes a vector table in the form of other tables, and of the SQL layer's vector indexes. */
export function definedVectorTable(table: VectorTable): DefinedTable {
  const { indexId: tableId, name, schemaId, schema, tenant, replicas: replica } = table
  const tablePartition = { partitions: table.partitions.map(partitionMessage) }
  const definition = messageOf(TableDefinitionSchema, { name, replica, tablePartition })
  definition.indexParameter = indexParameterMessage(table.index)
  return { tableId, name, schemaId, schema, tenant, definition }
}

const partitionMessage = ({ partitionId, range }: TablePartition) => ({
  id: { entityId: partitionId },
  range: wireRangeOf(range),
})

/**
 * Lists the vector tables and document indexes. Returns none, and the error, if the cluster refuses the call.
 * @throws if the cluster does not answer
 */
export async function readListedIndexes(
  client: ClusterClient,
  options: OperationOptions,
): Promise<ListedIndexes & { readonly error?: SandboxError }> {
  try {
    return await client.vectors.listWithDocuments(options)
  } catch (thrown) {
    if (TRANSIENT_ERROR_CODES.has(SandboxError.from(thrown).code)) throw thrown
    return { vectorTables: [], documentIndexes: [], error: SandboxError.from(thrown) }
  }
}

function timeZoneOf(name: string): TimeZone {
  try {
    return new TimeZone(name)
  } catch {
    return new TimeZone('UTC')
  }
}

/**
 * Matches region names such as `T_1006_PRODUCTS_part_1098[80051]`, and `I_1006_PRODUCTS.BY_TITLE_part_1102[80053]` for
 * an index. This program's coordinators write the schema's name in place of its id.
 */
const REGION_NAME_PATTERN = /^[TI]_[^_]+_(.+)_part_\d+(?:\[\d+\])?$/

/**
 * Derives tables from their regions: names and partitions, but no columns.
 * @param isListed identifies the tables to leave out, because their definitions are known
 */
export function tablesOfRegions(
  regions: readonly Region[],
  isListed: (tableId: number) => boolean,
  hasAllRegions = true,
): TableList {
  const unlistedRegions = regions.filter((region) => !isListed(listedTableIdOf(region)))
  const schemas = new Map<number, ListedSchema>()
  const tablesById = new Map<number, DefinedTable & { readonly parentId: number }>()
  for (const [ownerId, ownerRegions] of groupBy(unlistedRegions, ownTableIdOf)) {
    const [{ name: regionName, schemaId, tableId } = { name: '', schemaId: 0, tableId: 0 }] = ownerRegions
    const [, name] = REGION_NAME_PATTERN.exec(regionName) ?? []
    if (name === undefined || ownerId === 0) continue
    const vectorIndex = ownerRegions[0]?.vectorIndex
    const partitions = (hasAllRegions || vectorIndex ? mergePartitionRanges : wholePartitionsOf)(ownerRegions)
      .sort((left, right) => left.partitionId - right.partitionId)
      .map(partitionMessage)
    const { peers = [], storeEngine = 'STORE_ENG_RAFT_STORE', addedEngine } = ownerRegions[0] ?? {}
    const definition = messageOf(TableDefinitionSchema, { name, replica: peers.length, tablePartition: { partitions } })
    definition.storeEngine = enumValue(StorageEngine, storeEngine)
    if (addedEngine !== undefined) definition.properties[ENGINE_PROPERTY] = addedEngine
    if (vectorIndex !== undefined) definition.indexParameter = indexParameterMessage(vectorIndex)
    const schema = schemaId === (ReservedSchemaIds.DINGO_SCHEMA as number) ? DEFAULT_SCHEMA : String(schemaId)
    schemas.set(schemaId, { schemaId, name: schema })
    tablesById.set(ownerId, { tableId: ownerId, name, schemaId, schema, definition, parentId: tableId })
  }
  const allTables = [...tablesById.values()]
  const tablesByParent = groupBy(allTables, ({ parentId }) => parentId)
  return {
    schemas: [...schemas.values()],
    tables: allTables
      // A vector index can be read without its table.
      .filter(({ tableId, parentId, definition }) =>
        tablesById.has(parentId) ? tableId === parentId : definition.indexParameter !== undefined,
      )
      .map((table) => ({
        ...table,
        source: 'regions',
        indexes: (tablesByParent.get(table.tableId) ?? []).filter(({ tableId }) => tableId !== table.tableId),
      })),
  }
}

const mergePartitionRanges = (regions: readonly Region[]): TablePartition[] =>
  [...groupBy(regions, ({ partitionId }) => partitionId)].map(([partitionId, partitionRegions]) => ({
    partitionId,
    range: partitionRegions
      .map(({ range }) => range)
      .reduce((all, { start, end }) => ({ start: smallerKey(all.start, start), end: largerKey(all.end, end) })),
  }))

/**
 * Returns the partitions of a table of which regions may be missing, so that a read notices these. A partition can
 * begin after its prefix, at a boundary, but only a region that was never split proves that.
 */
const wholePartitionsOf = (regions: readonly Region[]): TablePartition[] =>
  mergePartitionRanges(
    regions.map((region) => {
      if (region.epoch.version <= 1) return region
      const prefix = region.range.start.subarray(0, PARTITION_PREFIX_LENGTH)
      return { ...region, range: { start: prefix, end: endOfPrefix(prefix) ?? region.range.end } }
    }),
  )

/** Whether a region is like those that the SQL layer creates for a vector index. */
export const isSqlVectorRegion = ({ vectorIndex, range, state }: RegionEntry): boolean =>
  vectorIndex !== undefined && isTransactionalKey(range.start) && !state.startsWith('REGION_DELET')

/**
 * Works like {@link tablesOfRegions}, but leaves out the indexes that the coordinators list. All `regions` must satisfy
 * {@link isSqlVectorRegion}.
 */
export function vectorIndexesOfRegions(regions: readonly Region[], { vectorTables = [] }: TableList): TableList {
  const listedIndexIds = new Set(vectorTables.map(({ indexId }) => indexId))
  return tablesOfRegions(
    regions.filter(({ indexId }) => !listedIndexIds.has(indexId)),
    () => false,
  )
}

/**
 * Refuses changes to tables of the SQL layer, to those of other tenants, and to document indexes.
 *
 * @throws SandboxError INVALID_ARGUMENT
 */
export function assertTableWritable(table: CatalogueTable): void {
  if (table.source !== 'coordinator') throw managedBySqlError(table)
  expectDefaultTenant(table)
  expectNoDocuments(table)
}

/**
 * Checks that a table's definition was read. Without it, neither its columns nor all its partitions are known.
 * @throws SandboxError CLIENT_NOT_FOUND
 */
export function expectDefinition(client: ClusterClient, { source, schema, name, unreadReason }: CatalogueTable): void {
  // A store's folder never gets the definition, and its pairs are better than nothing.
  if (source !== 'regions' || foldersOf(client) !== undefined) return
  const reason = unreadReason === undefined ? [] : [text('requestErrors.lastError', { reason: unreadReason })]
  throw new SandboxError('CLIENT_NOT_FOUND', [text('tableErrors.noDefinition', { schema, table: name }), ...reason], {
    details: { mayExist: true },
    advice: text('advice.soon'),
  })
}

/** Creates the error for a change that bypasses the SQL layer, which would damage its indexes and catalogue. */
function managedBySqlError({ schema, name, tableId }: CatalogueTable): SandboxError {
  return new SandboxError('INVALID_ARGUMENT', text('tableErrors.ofSqlLayer', { schema, table: name }), {
    advice: text('advice.useSql'),
    details: { tableId },
  })
}

/** Whether DingoDB's SQL layer may use the cluster: it has tables there, or its catalogue cannot be read. */
export const mayHaveSqlLayer = ({ tables, sqlError, unreadableEntries }: Catalogue): boolean =>
  sqlError !== undefined || unreadableEntries > 0 || tables.some(({ source }) => source !== 'coordinator')

/**
 * Finds a table, a vector table or an index by its id, even if it is newer than the cached catalogue.
 * @param maxAgeMs how old the catalogue may be; with 0, it is read again
 * @throws SandboxError CLIENT_NOT_FOUND
 */
export async function findTableById(
  reader: { catalogue(maxAgeMs?: number): Promise<Catalogue> },
  tableId: number,
  maxAgeMs?: number,
): Promise<CatalogueTable> {
  const table = (await reader.catalogue(maxAgeMs)).table(tableId)
  if (table !== undefined) return table
  if (maxAgeMs !== 0) return findTableById(reader, tableId, 0)
  throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.noTable', { table: tableId }), { details: { tableId } })
}
