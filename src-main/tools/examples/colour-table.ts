import type { ClusterClient } from '#database/client/cluster-client'
import { undefinedOnErrno } from '#database/client/table-calls'
import type { VectorTable } from '#database/client/vectors/vector-table'
import { DEFAULT_SCHEMA } from '#database/model/rows/table-description'
import { Errno } from '#proto/dingodb/error_pb'
import { colourRows } from './common/colour-rows'
import { COLOUR_DEFINITION, COLOUR_TABLE, isColourTable } from './common/colour-vector'

/**
 * Creates the example `colours` unless it exists, and adds the colours that it lacks. Another table of that name is left alone: the
 * example is then `colours_2`.
 *
 * @throws the errors of the client
 */
export async function ensureColourTable(client: ClusterClient): Promise<VectorTable> {
  // Another client may create the table at the same time. The second attempt then finds it.
  const firstAttempt = await undefinedOnErrno(Errno.EINDEX_EXISTS, () => findOrCreate(client))
  const table = firstAttempt ?? (await findOrCreate(client))
  const rows = colourRows()
  const ids = rows.map(({ id }) => id)
  const existingRows = await client.vectors.get(table, ids, { idsOnly: true })
  const missingRows = rows.filter((_, index) => existingRows[index] === undefined)
  await client.vectors.put(table, missingRows)
  return table
}

async function findOrCreate({ tables, vectors }: ClusterClient): Promise<VectorTable> {
  const listOptions = { schema: DEFAULT_SCHEMA }
  const [keyValueTables, vectorTables] = await Promise.all([tables.list(listOptions), vectors.list(listOptions)])
  const existingTable = vectorTables.find(isColourTable)
  if (existingTable !== undefined) return existingTable
  const takenNames = new Set([...keyValueTables, ...vectorTables].map(({ name }) => name.toLowerCase()))
  let name = COLOUR_TABLE
  for (let suffix = 2; takenNames.has(name); suffix++) name = `${COLOUR_TABLE}_${suffix}`
  return vectors.create({ name, ...COLOUR_DEFINITION })
}
