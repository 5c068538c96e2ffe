import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import type { VectorTable } from '#database/client/cluster-client'
import { neverExpires } from '#database/client/vectors/vector-reads'
import { english, text } from '#locales/app/text'
import { readableVectors } from '#tools/inspection/vectors/readable-vectors'
import { findSqlVectors, findVectorTable } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import type { CommandContext } from '../command'
import type { schemaOption } from '../options'

/** The option `--scalars`, which every command that calls {@link findVectorTableToRead} must offer. */
export const scalarsOption = {
  scalars: { help: 'read the scalar values of vectors from DingoDB, even though that can crash a node' },
} as const satisfies OptionTable

const CRASH_WARNING = 'a DingoDB 4.0 node crashes when it reads them for a vector that has a ttl but no scalar values'
const SCALARS_ADVICE = 'If the table has no such vectors, add --scalars.'

/**
 * Works like `findVectorTable`, but also finds the vector indexes of the SQL layer, and leaves out scalar values and
 * `table_data` if reading them could crash a node.
 * @param scalarUse how much the command needs them: without them, it prints a note, or fails
 * @throws SandboxError INVALID_ARGUMENT if they are `needed`, and the user has not allowed reading them
 */
export async function findVectorTableToRead(
  reader: OperatedCluster,
  name: string | undefined,
  scalarUse: 'unused' | 'printed' | 'needed',
  options: Options<typeof scalarsOption, typeof schemaOption>,
  { signal, output }: CommandContext,
): Promise<VectorTable | undefined> {
  const find = async (tableName: string) => {
    const query = [reader, tableName, options.schema] as const
    return (await findVectorTable(...query)) ?? (await findSqlVectors(...query))
  }
  const table = name === undefined ? undefined : await find(name)
  if (table === undefined && options.scalars) throw usageError('--scalars needs a vector table.', 'See "table list".')
  if (table === undefined || scalarUse === 'unused') return table
  const isDingoDb = !neverExpires(table) && !(await reader.client.inspection.isSandbox({ signal }))
  const readable = readableVectors(table, { isDingoDb, allowsScalars: options.scalars })
  if (readable.withoutScalars !== true) return readable
  if (scalarUse === 'needed')
    throw usageError(text.inline`This needs the scalar values, and ${CRASH_WARNING}.`, SCALARS_ADVICE)
  output.note(`Scalar values are left out: ${english(CRASH_WARNING)}. ${english(SCALARS_ADVICE)}`)
  return readable
}
