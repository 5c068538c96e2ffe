import { SandboxError } from '#base/errors/sandbox-error'
import type { VectorTable } from '#database/client/cluster-client'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { text } from '#locales/app/text'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { assertTableWritable, type CatalogueTable } from '#tools/inspection/tables/catalogue'
import { unlessInterrupted } from '../command'
import { usageError, type ParsedOptions } from '../options'

/** Returns a table's name as `SCHEMA.NAME`. */
export const fullName = ({ schema, name }: Pick<CatalogueTable, 'schema' | 'name'>): string => `${schema}.${name}`

/** Returns a table's name as users type it, without the schema DINGO. */
export const shortName = (table: Pick<CatalogueTable, 'schema' | 'name'>): string =>
  table.schema === DEFAULT_SCHEMA ? table.name : fullName(table)

/** The part of a cluster reader in which commands look up tables. */
export type TableReader = Pick<ClusterReader, 'catalogue' | 'client'> & Partial<Pick<ClusterReader, 'maps'>>

type TableQuery = readonly [reader: TableReader, name: string, schema: string | undefined, signal: AbortSignal]

/**
 * Finds a table or index for reading, among those of the coordinators and of DingoDB's SQL layer. The name is `NAME` or
 * `SCHEMA.NAME`. As is usual in SQL, a table of the SQL layer is also found in another case or without its schema, if
 * only one matches. The coordinators can have both `people` and PEOPLE, so their tables need the exact name.
 * @throws SandboxError CLIENT_NOT_FOUND, CANCELLED; the errors of the client
 */
export async function findTable(...query: TableQuery): Promise<CatalogueTable> {
  const { exact, similar, missing } = await matchTables(...query)
  const table = exact ?? (similar.length === 1 ? similar.find(({ source }) => source !== 'coordinator') : undefined)
  if (table === undefined) throw missing
  return table
}

/**
 * Finds a table by its exact name, for a command that changes it. Repeating `table drop people` must not drop PEOPLE,
 * or a table of another schema.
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
export async function findVectorTable(...[reader, name, schema, signal]: TableQuery): Promise<VectorTable | undefined> {
  const { tables, vectorTables } = await unlessInterrupted(reader.catalogue(), signal)
  return tables.some(isNamed(name, schema)) ? undefined : vectorTables.find(isNamed(name, schema))
}

/** Finds a vector index of the SQL layer, matching names like {@link findTable}. Returns undefined for other names. */
export async function findSqlVectors(...query: TableQuery): Promise<VectorTable | undefined> {
  const [reader, , , signal] = query
  let found = await matchTables(...query)
  if (found.exact === undefined && found.similar.length === 0 && !found.hasSqlTables && reader.maps !== undefined) {
    // Without the SQL layer's list of tables, its indexes can only be found in the region map.
    await unlessInterrupted(reader.maps(), signal)
    found = await matchTables(...query)
  }
  const { exact, similar } = found
  return (exact ?? (similar.length === 1 ? similar[0] : undefined))?.vectors
}

/** Calls {@link findVectorTable} with the name in `--table`, if there is one. */
export async function findSelectedVectorTable(reader: TableReader, options: ParsedOptions, signal: AbortSignal) {
  const name = options.text('table')
  return name === undefined ? undefined : findVectorTable(reader, name, options.text('schema'), signal)
}

const isNamed = (name: string, schema: string | undefined) => (table: Pick<CatalogueTable, 'schema' | 'name'>) =>
  schema === undefined ? fullName(table) === name || shortName(table) === name : fullName(table) === `${schema}.${name}`

const endsWithName = (table: CatalogueTable, wantedName: string): boolean =>
  ['.', '/'].some((separator) =>
    fullName(table)
      .toUpperCase()
      .endsWith(separator + wantedName.toUpperCase()),
  )

/** Returns the exact and the similar matches for a table name, and in `missing` the error to throw if none will do. */
async function matchTables(...[reader, name, schema, signal]: TableQuery) {
  const catalogue = await unlessInterrupted(reader.catalogue(), signal)
  const all = catalogue.tables.flatMap((table) => [table, ...table.indexes])
  const wanted = schema === undefined ? name : `${schema}.${name}`
  const exact = all.find(isNamed(name, schema))
  if (exact === undefined && catalogue.vectorTables.some(isNamed(name, schema))) {
    throw usageError(text('commandErrors.notForVectors', { wanted }), text('commandErrors.notForVectorsAdvice'))
  }
  const findByName = (normalize: (text: string) => string) =>
    all.filter((table) => {
      // A table of another tenant is only found with the name of the tenant.
      const names =
        schema === undefined && table.tenant === undefined ? [fullName(table), table.name] : [fullName(table)]
      return names.map(normalize).includes(normalize(wanted))
    })
  const sameCaseMatches = findByName((text) => text)
  const similar = sameCaseMatches.length > 0 ? sameCaseMatches : findByName((text) => text.toUpperCase())
  let advice = text('commandErrors.seeTables')
  const suggestions = [
    ...similar,
    // Regions name only the id of their schema.
    ...all.filter(
      (table) => table.source === 'regions' && !similar.includes(table) && wanted.endsWith(`.${table.name}`),
    ),
    ...(similar.length > 0 ? [] : all.filter((table) => table.tenant !== undefined && endsWithName(table, wanted))),
    ...catalogue.vectorTables.filter((table) => table.name.toUpperCase() === name.toUpperCase()),
  ]
  if (suggestions.length > 0)
    advice = text('commandErrors.didYouMeanTable', { suggestions: suggestions.map(shortName).join(' or ') })
  else if (catalogue.sqlError !== undefined) {
    advice = text('commandErrors.unreadSqlTables', { message: catalogue.sqlError.message })
  }
  const details = { table: name, ...(schema !== undefined && { schema }) }
  const missing = new SandboxError(
    'CLIENT_NOT_FOUND',
    [
      reader.client().outage
        ? text('commandErrors.noTableOnStores', { table: wanted })
        : text('commandErrors.noTable', { table: wanted }),
      advice,
    ],
    { details },
  )
  return { exact, similar, missing, hasSqlTables: all.some(({ source }) => source !== 'coordinator') }
}

/** Finds a table or a vector table by its exact name. @throws as {@link findWritableTable} */
export async function findTableToDrop(...query: Parameters<typeof findWritableTable>) {
  return (await findVectorTable(...query)) ?? (await findWritableTable(...query))
}
