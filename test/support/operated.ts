import type { ClusterClient, DefinedTable } from '#database/client/cluster-client'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { planDrop } from '#tools/operations/change-table'
import { findTableToDrop } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'

/** The cluster of a client, as operations take it. */
export const operated = (client: ClusterClient): OperatedCluster => new ClusterReader({ kind: 'local', client })

/** Drops a table or vector table, and waits for its stores. */
export async function dropAndWait(client: ClusterClient, { name }: Pick<DefinedTable, 'name'>, timeoutMs?: number) {
  const cluster = operated(client)
  await planDrop(cluster, await findTableToDrop(cluster, name, undefined)).run({ timeoutMs })
}
