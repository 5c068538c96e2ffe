import { SandboxError } from '#base/errors/sandbox-error'
import type { VectorTable } from '#database/client/cluster-client'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { text } from '#locales/tools/text'
import { type CatalogueTable, assertTableWritable, findTableById } from '../inspection/tables/catalogue'
import type { OperatedCluster } from './operated-cluster'

/** Returns a table's name as `SCHEMA.NAME`. */
export const fullName = ({ schema, name }: Pick<CatalogueTable, 'schema' | 'name'>): string => `${schema}.${name}`

/** Returns a table's name as users type it, without the schema DINGO. */
export const shortName = (table: Pick<CatalogueTable, 'schema' | 'name'>): string =>
  table.schema === DEFAULT_SCHEMA ? table.name : fullName(table)

type TableQuery = readonly [cluster: OperatedCluster, name: string, schema: string | undefined]

/**
 * Finds a table or index for reading, among those of the coordinators and of DingoDB's SQL layer. The name is `NAME` or
 * `SCHEMA.NAME`. As is usual in SQL, a table of the SQL layer is also found in another case or without its schema, if
 * only one matches. The coordinators can have both `people` and PEOPLE, so their tables need the exact name.
 * @throws SandboxError CLIENT_NOT_FOUND, INVALID_ARGUMENT for a vector table; the errors of the client
 */
export async function findTable(...query: TableQuery): Promise<CatalogueTable> {
  const { toRead, missing } = await matchTables(...query)
  if (toRead === undefined) throw missing
  return toRead
}

/**
 * Finds a table by its exact name, for a change. Repeating `table drop people` must not drop PEOPLE, or a table of
 * another schema.
 */
export async function findTableToChange(...query: TableQuery): Promise<CatalogueTable> {
  const { exact, missing } = await matchTables(...query)
  if (exact === undefined) throw missing
  return exact
}

/**
 * Works like {@link findTableToChange}, and also checks that the table may be changed.
 * @throws SandboxError INVALID_ARGUMENT as {@link assertTableWritable}
 */
export async function findWritableTable(...query: TableQuery): Promise<CatalogueTable> {
  const table = await findTableToChange(...query)
  assertTableWritable(table)
  return table
}

/**
 * Finds a vector table by its exact name. Returns undefined if there is none, or if an ordinary table has the same
 * name, which DingoDB's clients allow.
 */
export async function findVectorTable(...[cluster, name, schema]: TableQuery): Promise<VectorTable | undefined> {
  const { tables, vectorTables } = await cluster.catalogue()
  return tables.some(isNamed(name, schema)) ? undefined : vectorTables.find(isNamed(name, schema))
}

/** Finds a vector index of the SQL layer, matching names like {@link findTable}. Returns undefined for other names. */
export async function findSqlVectors(...query: TableQuery): Promise<VectorTable | undefined> {
  const [cluster] = query
  const { toRead, hasSqlTables } = await matchTables(...query)
  if (toRead !== undefined || hasSqlTables || cluster.maps === undefined) return toRead?.vectors
  // Without the SQL layer's list of tables, its indexes can only be found in the region map.
  await cluster.maps()
  return (await matchTables(...query)).toRead?.vectors
}

/** Finds a table or a vector table by its exact name. @throws as {@link findTableToChange} */
export async function findTableToDrop(...query: TableQuery): Promise<CatalogueTable> {
  const vectors = await findVectorTable(...query)
  return vectors === undefined ? findTableToChange(...query) : findTableById(query[0], vectors.indexId)
}

const isNamed = (name: string, schema: string | undefined) => (table: Pick<CatalogueTable, 'schema' | 'name'>) =>
  schema === undefined ? fullName(table) === name || shortName(table) === name : fullName(table) === `${schema}.${name}`

const endsWithName = (table: CatalogueTable, wantedName: string): boolean =>
  ['.', '/'].some((separator) =>
    fullName(table)
      .toUpperCase()
      .endsWith(separator + wantedName.toUpperCase()),
  )

/** Without the coordinators, their tables are known by their regions, too. Only the SQL layer uses the namespace `t`. */
const isOfSqlLayer = ({ source, partitions }: CatalogueTable): boolean =>
  source === 'sql' || (source === 'regions' && partitions.some(({ range }) => range.start[0] === 't'.charCodeAt(0)))

/** Returns the table with exactly this name, the one that a read may take, and the error to throw if none will do. */
async function matchTables(...[cluster, name, schema]: TableQuery) {
  const catalogue = await cluster.catalogue()
  const all = catalogue.tables.flatMap((table) => [table, ...table.indexes])
  const wanted = schema === undefined ? name : `${schema}.${name}`
  const exact = all.find(isNamed(name, schema))
  if (exact === undefined && catalogue.vectorTables.some(isNamed(name, schema)))
    throw new SandboxError('INVALID_ARGUMENT', text('operations.isVectorTable', { table: wanted }))
  const findByName = (normalize: (text: string) => string) =>
    all.filter((table) => {
      // A table of another tenant is only found with the name of the tenant.
      const names =
        schema === undefined && table.tenant === undefined ? [fullName(table), table.name] : [fullName(table)]
      return names.map(normalize).includes(normalize(wanted))
    })
  const sameCaseMatches = findByName((text) => text)
  const similar = sameCaseMatches.length > 0 ? sameCaseMatches : findByName((text) => text.toUpperCase())
  const suggestions = [
    ...similar,
    // Regions name only the id of their schema.
    ...all.filter(
      (table) => table.source === 'regions' && !similar.includes(table) && wanted.endsWith(`.${table.name}`),
    ),
    ...(similar.length > 0 ? [] : all.filter((table) => table.tenant !== undefined && endsWithName(table, wanted))),
    ...catalogue.vectorTables.filter((table) => table.name.toUpperCase() === name.toUpperCase()),
  ]
  const hints = [
    ...(catalogue.sqlError ? [text('operations.unreadSqlTables', { reason: catalogue.sqlError.fullText })] : []),
    ...(suggestions.length > 0
      ? [text('operations.didYouMean', { names: suggestions.map(shortName).join(' or ') })]
      : []),
  ]
  const advice = hints.length > 1 ? hints : hints[0]
  const reason = catalogue.sqlError ? 'tableNotFound' : cluster.client.outage ? 'noTableOnStores' : 'noTable'
  const missing = new SandboxError('CLIENT_NOT_FOUND', text(`operations.${reason}`, { table: wanted }), {
    advice,
    details: { table: name, ...(schema !== undefined && { schema }), ...(catalogue.sqlError && { mayExist: true }) },
  })
  const toRead = exact ?? (similar.length === 1 ? similar.find(isOfSqlLayer) : undefined)
  return { exact, toRead, missing, hasSqlTables: all.some(({ source }) => source !== 'coordinator') }
}
