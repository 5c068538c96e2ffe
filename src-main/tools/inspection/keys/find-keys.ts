import { Budget } from '#base/budget'
import { keyOfVector, type VectorTable } from '#database/client/vectors/vector-table'
import { prefixRange } from '#database/model/key-range'
import type { ClusterReader } from '../cluster-reader'
import { rangesOfTables, type CatalogueTable } from '../tables/catalogue'
import { keyViewOf, type KeyView } from './key-view'
import { scanPairs } from './scan-pairs'

/** The search runs for each typed character, so it must stay cheap. */
const MAX_PARTITIONS = 100
const MAX_KEYS_PER_PARTITION = 8
/** The time limit for one partition, so that a region without a leader does not delay the others. */
const TIMEOUT_MS = 1_000

/**
 * Finds the first keys in each partition that begin with one of `prefixesOf(table)`. Searches up to 100 partitions and
 * skips those that do not answer within a second. Finds nothing in a remote cluster, where 100 calls for each typed
 * character would be too many.
 * @param vectors the vector tables to search, and the id to look up in each
 * @throws the error of a failed partition if no other has a match, because the result is then unknown
 */
export async function findKeys(
  reader: ClusterReader,
  tables: readonly CatalogueTable[],
  prefixesOf: (table: CatalogueTable) => readonly Uint8Array[],
  vectors: ReadonlyArray<{ readonly table: VectorTable; readonly id: bigint }>,
): Promise<readonly KeyView[]> {
  if (!reader.capabilities.hosted) return []
  const client = reader.client
  const names = await reader.catalogue()
  const options = {
    required: rangesOfTables(tables),
    keysOnly: true,
    limit: MAX_KEYS_PER_PARTITION,
    timeoutMs: TIMEOUT_MS,
    budget: new Budget('rows'),
  }

  const failures: unknown[] = []

  async function scanPrefix(prefix: Uint8Array, matches: Uint8Array[]): Promise<void> {
    const { start = prefix, end = prefix } = prefixRange(prefix)
    for await (const { key } of scanPairs(client, names, { start, end }, options)) matches.push(key)
  }

  async function findVector({ table, id }: (typeof vectors)[number], matches: Uint8Array[]): Promise<void> {
    const [row] = await client.vectors.get(table, [id], { idsOnly: true, timeoutMs: TIMEOUT_MS })
    if (row !== undefined) matches.push(keyOfVector(table, id))
  }

  async function collect(search: (matches: Uint8Array[]) => Promise<void>): Promise<readonly KeyView[]> {
    const matches: Uint8Array[] = []
    // Other partitions may still answer.
    await search(matches).catch((thrown: unknown) => failures.push(thrown))
    return matches.map((key) => keyViewOf(key, names))
  }

  const prefixes = tables.flatMap((table) =>
    prefixesOf(table).flatMap((start) => client.tables.keys(table).encodePrefix(start)),
  )
  const searches = [
    ...prefixes.map((prefix) => (matches: Uint8Array[]) => scanPrefix(prefix, matches)),
    ...vectors.map((vector) => (matches: Uint8Array[]) => findVector(vector, matches)),
  ]
  const keys = (await Promise.all(searches.slice(0, MAX_PARTITIONS).map(collect))).flat()
  if (keys.length === 0 && failures.length > 0) throw failures[0]
  return keys
}
