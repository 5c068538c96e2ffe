import { vectorIdOf } from '#database/model/keys/vector-key'
import type { VectorRow } from '#database/model/vector-row'
import type { ClusterClient } from '../cluster-client'
import type { ClusterSnapshot } from '../cluster-snapshot'
import { readVerifiedPage } from '../verified-page'
import type { VectorListOptions } from './vector-reads'
import type { VectorTable } from './vector-table'

/**
 * Returns the rows with the lowest ids within the bounds, even if the table is partitioned by hash, and their snapshot.
 * @throws the errors of a scan
 */
export async function firstVectors(
  client: Pick<ClusterClient, 'open'>,
  table: VectorTable,
  options: VectorListOptions & { readonly limit: number },
): Promise<{ readonly rows: VectorRow[]; readonly snapshot: ClusterSnapshot }> {
  const { partitions } = table
  const isRangePartitioned = new Set(partitions.map(({ range }) => vectorIdOf(range.start))).size === partitions.length
  const parts = isRangePartitioned ? [table] : partitions.map((partition) => ({ ...table, partitions: [partition] }))
  return readVerifiedPage(client, async (snapshot) => {
    const rows: VectorRow[] = []
    for (const part of parts) for await (const row of snapshot.scanVectors(part, options)) rows.push(row)
    return { rows: rows.sort((left, right) => Number(left.id - right.id)).slice(0, options.limit), snapshot }
  })
}
