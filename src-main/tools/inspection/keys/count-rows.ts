import { ReadPoints } from '#database/client/read-points'
import type { KeyRange } from '#database/model/key-range'
import type { ClusterReader } from '../cluster-reader'
import { inspectNode } from '../nodes/inspect-node'

const TIMEOUT_MS = 3_000

/**
 * Asks stores for the exact row counts of regions; their reports are estimates and can be a minute old. Counting reads
 * every key, so a remote cluster is never asked.
 * @returns the counts by region id, without regions whose store did not answer or whose range has changed. It
 * is empty if one of several regions had a write meanwhile, because the sum could then be a number that the table never had.
 */
export async function countRegionRows(
  reader: ClusterReader,
  replicas: ReadonlyArray<{ readonly regionId: number; readonly storeId: number } & KeyRange>,
): Promise<Map<number, number>> {
  const counts = new Map<number, number>()
  if (!reader.capabilities.hosted) return counts
  const readLastWrites = async () =>
    replicas.length > 1 ? (await reader.client.open(ReadPoints).peek(replicas, { timeoutMs: TIMEOUT_MS })).join() : ''
  const lastWrites = await readLastWrites()
  await Promise.allSettled(
    replicas.map(async ({ regionId, storeId, start, end }) => {
      const { node } = await inspectNode(reader, storeId)
      const rows = await node.countRows(regionId, { start, end }, { timeoutMs: TIMEOUT_MS })
      if (rows !== undefined) counts.set(regionId, rows)
    }),
  )
  return lastWrites === (await readLastWrites()) ? counts : new Map()
}
