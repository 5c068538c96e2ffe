import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, VectorTable } from '#database/client/cluster-client'
import type { VectorRow } from '#database/model/vector-row'
import { text } from '#locales/tools/text'
import type { FileVector } from '../row-files/common/read-vectors'
import { ImportRecovery } from './import-recovery'
import { explainShortRows, mayReplace, type ImportOptions, type RefusedRow } from './import-rows'

/**
 * Writes the valid vectors of a batch. DingoDB has no put-if-absent for vectors, so without `replaces` it reads first.
 * There, it may overwrite a vector that another client writes meanwhile.
 * @returns the refused vectors, in the order of their lines
 * @throws the errors of the client
 */
export async function importVectors(
  client: ClusterClient,
  table: VectorTable,
  batch: readonly FileVector[],
  { isDry, checkedKeys, signal, recovery = new ImportRecovery(), ...options }: ImportOptions,
): Promise<RefusedRow[]> {
  const { vectors } = client
  const ids = batch.filter((vector) => !mayReplace(vector, options)).flatMap(({ row }) => row?.id ?? [])
  const existingRows = await recovery.retry(client, () => vectors.get(table, ids, { signal, idsOnly: true }))
  const existingIds = new Set(existingRows.map((row) => row?.id))
  const acceptedById = new Map<bigint, { readonly line: number; readonly key: Uint8Array; readonly row: VectorRow }>()
  const refusedRows: RefusedRow[] = []
  for (const { line, row, isShort, error } of batch) {
    const replaces = mayReplace({ isShort }, options)
    try {
      if (row === undefined) throw error
      vectors.check(table, row)
      if (!replaces && (existingIds.has(row.id) || acceptedById.has(row.id))) {
        throw idExistsError()
      }
      const duplicateError = checkedKeys?.add(String(row.id), line)
      if (!replaces && duplicateError !== undefined) throw duplicateError
      acceptedById.set(row.id, { line, key: vectors.key(table, row.id), row })
    } catch (thrown) {
      refusedRows.push({ line, error: SandboxError.from(thrown) })
    }
  }
  const acceptedRows = [...acceptedById.values()]
  const rows = acceptedRows.map(({ row }) => row)
  const write = async (failure: SandboxError | undefined) => {
    const keptIds = [...(await vectors.put(table, rows, { signal, ifAbsent: !options.replaces }))]
    // After a lost response, a vector that exists may be the import's own.
    const storedRows = failure === undefined ? [] : await vectors.get(table, keptIds, { signal })
    return keptIds.filter((id, index) => !isSameVector(storedRows[index], acceptedById.get(id)?.row))
  }
  for (const id of isDry ? [] : await recovery.retryOverwrite(client, acceptedRows, write))
    refusedRows.push({ line: acceptedById.get(id)?.line ?? 0, error: idExistsError() })
  refusedRows.sort((one, other) => one.line - other.line)
  return options.replaces ? explainShortRows(refusedRows) : refusedRows
}

const idExistsError = () => new SandboxError('CLIENT_KEY_EXISTS', text('vectorTables.idExists'))

const isSameVector = (stored: VectorRow | undefined, row: VectorRow | undefined): boolean =>
  stored !== undefined && stored.values.join() === row?.values.join()
