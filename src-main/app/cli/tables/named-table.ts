import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { buildCatalogue, type Catalogue } from '#tools/inspection/tables/catalogue'
import type { ReachOptions } from '../options'

/**
 * Asks for the table of `--table` by its name, which saves listing all schemas and tables.
 *
 * @returns a catalogue with only this table. Undefined if the whole catalogue is needed: for other schemas, tables of the
 *   SQL layer, and names that are not exact
 * @throws the errors of the client, except DINGODB_ERROR
 */
export async function readNamedTable(
  client: ClusterClient,
  options: ReachOptions,
  signal: AbortSignal,
): Promise<Catalogue | undefined> {
  const name = nameInDefaultSchema(options)
  if (name === undefined) return undefined
  const table = await client.tables.findInDefaultSchema(name, { signal }).catch((thrown: unknown) => {
    // The list of all tables may still have it, or a similar one.
    if (SandboxError.is(thrown, 'DINGODB_ERROR')) return undefined
    throw thrown
  })
  if (table?.name !== name) return undefined
  const catalogue = buildCatalogue(
    [{ schemas: [], tables: [{ ...table, source: 'coordinator', indexes: [] }] }],
    'UTC',
    {
      unreadableEntries: 0,
      sqlError: undefined,
    },
  )
  // Timestamp columns need the whole catalogue: their time zone is that of the SQL layer, if that has tables.
  const hasTimestamps = catalogue.tables[0]?.rows?.types.some((type) => type?.kind === 'timestamp') ?? false
  return hasTimestamps ? undefined : catalogue
}

function nameInDefaultSchema(options: ReachOptions): string | undefined {
  const given = options.table ?? ''
  const schema = options.schema
  const fullName = schema === undefined && given.includes('.') ? given : `${schema ?? DEFAULT_SCHEMA}.${given}`
  const [schemaName, name, ...extraParts] = fullName.split('.')
  return schemaName === DEFAULT_SCHEMA && name !== '' && extraParts.length === 0 ? name : undefined
}
