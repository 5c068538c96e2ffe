import { keyAfter } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { isTransactionalKey, partitionIdOf } from '#database/model/keys/store-key'
import { text } from '#locales/tools/text'
import { ownTableIdOf } from '#tools/inspection/regions/region-map'
import { assertTableWritable, mayHaveSqlLayer } from '#tools/inspection/tables/catalogue'
import type { OperatedCluster } from '../operated-cluster'

/**
 * Checks that a user may change a key: it must belong to a table of the coordinators, or to a region without a table.
 * @throws SandboxError INVALID_ARGUMENT for a key of the SQL layer, or of a table or index that the catalogue lacks;
 * the errors of the client
 */
export async function checkMayChange(
  reader: OperatedCluster,
  key: Uint8Array,
  options: OperationOptions = {},
): Promise<void> {
  const names = await reader.catalogue()
  const partitionId = partitionIdOf(key)
  let table = names.tableOfPartition(partitionId ?? 0)
  if (table === undefined) {
    // Such a key may belong to the SQL layer's own catalogue, or to a table that it has just created.
    if (isTransactionalKey(key) && mayHaveSqlLayer(names)) {
      throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.keyOfSqlLayer'), { advice: text('advice.useSql') })
    }
    const tableId = partitionId === undefined ? 0 : await tableIdAt(reader.client, key, options)
    if (tableId === 0) return
    // The table may be newer than the catalogue.
    table = names.table(tableId) ?? (await reader.catalogue(0)).table(tableId)
    if (table === undefined) {
      throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.keyOfUnlisted', { table: tableId }), {
        advice: text('advice.useOwner'),
        details: { tableId },
      })
    }
  }
  assertTableWritable(table)
}

/** Returns the id of the table or index whose region has a key, or 0 if there is none. */
async function tableIdAt({ regions }: ClusterClient, key: Uint8Array, options: OperationOptions): Promise<number> {
  const [route] = await regions.scan({ start: key, end: keyAfter(key) }, options)
  return route === undefined ? 0 : ownTableIdOf((await regions.get(route.id, options)).entry)
}
