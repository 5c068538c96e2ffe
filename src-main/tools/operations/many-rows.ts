// Reads and writes several rows of one table, and single rows under a condition.

import { keyAfter, type KeyValue } from '#base/bytes/bytes'
import { BytesMap } from '#base/bytes/bytes-map'
import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import { Semaphore } from '#base/queues'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { redactPasswords } from '../inspection/keys/passwords'
import { storeKeysOf, type PossibleKeys } from '../inspection/keys/typed-key'
import { rangesOfTables, type CatalogueTable } from '../inspection/tables/catalogue'
import { cannotExpireError } from './check-expiry'
import type { OperatedCluster } from './operated-cluster'
import { readRow } from './rows'
import { replacePair } from './steps/write-pair'

const MAX_CONCURRENT_READS = 32

/**
 * Returns the pair of each row, with its key in the table, or undefined if it has none. A transactional table is read
 * at one timestamp. In another, each region answers with its newest values.
 * @throws as {@link readRow}
 */
export async function readRows(
  cluster: OperatedCluster,
  table: CatalogueTable,
  rows: readonly PossibleKeys[],
): Promise<Array<KeyValue | undefined>> {
  const client = cluster.client
  // Without the table's definition, a key can be in any partition.
  if (table.source === 'regions') {
    const reads = new Semaphore(MAX_CONCURRENT_READS)
    const results = await Promise.all(rows.map((row) => reads.run(() => readRow(cluster, row))))
    return results.map(({ key, value }) => value && { key, value })
  }
  const catalogue = await cluster.catalogue()
  const keysByRow = rows.map((row) => storeKeysOf(client, row))
  const keys = [...new Map(keysByRow.flat().map((key) => [bytesToHex(key), key])).values()]
  const pairs = await readPairs(client, table, keys)
  const values = new Map(pairs.map((pair) => [bytesToHex(pair.key), redactPasswords(pair, catalogue).value]))
  return keysByRow.map((storeKeys, row) => {
    const found = storeKeys.map((key) => values.get(bytesToHex(key)))
    const index = found.findIndex((value) => value !== undefined)
    const key = rows[row]?.keys[index]
    const value = found[index]
    return key && value && { key, value }
  })
}

/** Returns the pairs of the keys that exist, in any order. */
async function readPairs(
  client: ClusterClient,
  table: CatalogueTable,
  keys: readonly Uint8Array[],
): Promise<KeyValue[]> {
  if (!keys.some(isTransactionalKey)) return client.kv.batchGet(keys)
  if (!client.isReadOnly && table.source === 'coordinator')
    return client.transactions.run((transaction) => transaction.batchGet(keys))
  // A transaction would take a timestamp and resolve locks, which are changes. A snapshot needs a call for each key.
  const required = rangesOfTables([table])
  const snapshot = client.open(ClusterSnapshot, 'copy', { ranges: required, required })
  const pairs: KeyValue[] = []
  const read = async (start: Uint8Array) => {
    for await (const page of snapshot.scanRows({ start, end: keyAfter(start) }, { required, limit: 1 }))
      pushAll(pairs, page)
  }
  const reads = new Semaphore(MAX_CONCURRENT_READS)
  await Promise.all(keys.map((key) => reads.run(() => read(key))))
  await snapshot.verify()
  return pairs
}

/**
 * Writes pairs of one table: in one transaction if it is transactional, and otherwise in batches, of which some may fail.
 * Of two pairs with the same key, the later one wins.
 * @throws the errors of `KvClient.batchPut` and `Transaction.commit`, or that of a pair that a store has refused
 */
export async function writePairs(client: ClusterClient, given: readonly KeyValue[], ttlMs?: number): Promise<void> {
  const pairsByKey = new BytesMap<KeyValue>()
  for (const pair of given) pairsByKey.set(pair.key, pair)
  const pairs = pairsByKey.values()
  if (pairs.some(({ key }) => isTransactionalKey(key))) {
    if (ttlMs !== undefined) throw cannotExpireError()
    return client.transactions.run(async (transaction) => {
      for (const { key, value } of pairs) await transaction.put(key, value)
    })
  }
  const expiresAtMs = ttlMs === undefined ? undefined : Math.round(client.clock.wallTimeMs()) + ttlMs
  const [refused] = await client.kv.batchPut(pairs.map(({ key, value }) => ({ key, value, expiresAtMs })))
  if (refused?.error !== undefined) throw refused.error
}

/**
 * Works like {@link replacePair}, but refuses what would not be atomic.
 * @throws SandboxError INVALID_ARGUMENT for an empty raw value, unless `expected` is undefined
 */
export function replacePairAtomically(...[client, key, expected, value, expiry]: Parameters<typeof replacePair>) {
  return isTransactionalKey(key) || expected === undefined
    ? replacePair(client, key, expected, value, expiry)
    : client.kv.compareAndSet(key, expected, value, expiry)
}
