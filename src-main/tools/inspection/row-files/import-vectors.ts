import type { VectorRow } from '../../../database/model/vector-row'
import type { FileVector } from './common/read-vectors'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { text } from '../../../words/tools/text'
import type { ClusterClient, VectorTable } from '../../../database/client/cluster-client'
import type { ImportOptions, RefusedRow } from './import-rows'

/**
 * Writes the valid vectors of a batch. Stores cannot write a vector only if it is absent, so without `replaces` it looks first, and
 * may replace one that another client writes meanwhile.
 *
 * @returns the refused ones, by line
 * @throws the errors of the client
 */
export async function importVectors(
  { vectors }: ClusterClient,
  table: VectorTable,
  batch: readonly FileVector[],
  { replaces, isDry, signal }: ImportOptions,
): Promise<RefusedRow[]> {
  const ids = replaces ? [] : batch.flatMap(({ row }) => row?.id ?? [])
  const existing = new Set((await vectors.get(table, ids, { signal, idsOnly: true })).map((row) => row?.id))
  const accepted = new Map<bigint, VectorRow>()
  const refused: RefusedRow[] = []
  for (const { line, row, error } of batch) {
    try {
      if (row === undefined) throw error
      vectors.check(table, row)
      if (!replaces && (existing.has(row.id) || accepted.has(row.id))) {
        throw new SandboxError('CLIENT_KEY_EXISTS', text('vectorTables.idExists'))
      }
      accepted.set(row.id, row)
    } catch (thrown) {
      refused.push({ line, error: SandboxError.from(thrown) })
    }
  }
  if (!isDry) await vectors.put(table, [...accepted.values()], { signal })
  return refused
}
