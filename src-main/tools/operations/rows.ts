// Reads and changes single rows. Reads use the cluster's writer, too, so that they wait while the user steps.

import { noBytes, concatBytes, type KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import type { OperationOptions } from '#database/client/cluster-client'
import type { KvWriteOptions } from '#database/client/kv-client'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import type { Transaction } from '#database/client/transactions/transaction'
import type { VectorCondition } from '#database/client/vectors/vector-client'
import type { VectorTable } from '#database/client/vectors/vector-table'
import { rangeContains } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { decodeRow } from '#database/model/rows/decode-row'
import type { VectorRow } from '#database/model/vector-row'
import type { Sentences } from '#locales/text'
import { text } from '#locales/tools/text'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { keyViewOf } from '../inspection/keys/key-view'
import type { ExpiryOptions } from '../inspection/keys/keyspace'
import { readValue, firstExistingKey, readKeyExpiry } from '../inspection/keys/scan-pairs'
import { type PossibleKeys, storeKeysOf } from '../inspection/keys/typed-key'
import { assertTableWritable, findTableById } from '../inspection/tables/catalogue'
import { fullName } from './find-table'
import { type OperatedCluster, writerOf } from './operated-cluster'
import { checkMayChange } from './steps/changeable-key'
import { writePair, replacePair, deletePair, restoreTransactionalRow, restoreRawPair } from './steps/write-pair'

type SignalOption = Pick<OperationOptions, 'signal'>

/** The result of reading a row. */
export interface ReadRow {
  /** The key that has the value, or else the likeliest one, as the caller gave it. */
  readonly key: Uint8Array
  readonly storeKey: Uint8Array
  /** The value with its passwords hidden, or undefined if there is none. */
  readonly value: Uint8Array | undefined
}

/**
 * Reads the first of the keys that has a value.
 * @throws SandboxError CLIENT_INCOMPLETE_READ if none has one in a table whose definition is unknown, because the row may
 * still exist; the errors of a read
 */
export async function readRow(
  cluster: OperatedCluster,
  row: PossibleKeys,
  {
    readStored,
    ...options
  }: SignalOption & {
    /** Reads a key in place of its present value, and returns undefined if the search should continue. */
    readonly readStored?: (storeKey: Uint8Array) => Promise<Uint8Array | undefined>
  } = {},
): Promise<ReadRow> {
  const client = writerOf(cluster)
  const catalogue = await cluster.catalogue()
  const read = async (key: Uint8Array, storeKey: Uint8Array) => ({
    key,
    storeKey,
    value: await (readStored?.(storeKey) ?? readValue(client, catalogue, storeKey, options)),
  })
  if (row.table?.source === 'regions') return searchAllPartitions(row.table, row.keys, read)
  let likeliest: ReadRow | undefined
  for (const [index, storeKey] of storeKeysOf(client, row).entries()) {
    const result = await read(row.keys[index] ?? noBytes, storeKey)
    if (result.value !== undefined) return result
    likeliest ??= result
  }
  assert(likeliest !== undefined, 'An input means at least one key')
  return likeliest
}

async function searchAllPartitions(
  { name, partitions }: CatalogueTable,
  keys: readonly Uint8Array[],
  read: (key: Uint8Array, storeKey: Uint8Array) => Promise<ReadRow>,
): Promise<ReadRow> {
  const failures: unknown[] = []
  for (const { range } of partitions) {
    const reads = keys.flatMap((key) => {
      const storeKey = concatBytes(range.start.subarray(0, PARTITION_PREFIX_LENGTH), key)
      return rangeContains(range, storeKey) ? [read(key, storeKey)] : []
    })
    // A wrong guess can fall into a region that does not answer, which must not hide the right one.
    for (const result of await Promise.allSettled(reads)) {
      if (result.status === 'rejected') failures.push(result.reason)
      else if (result.value.value !== undefined) return result.value
    }
  }
  if (failures.length > 0) throw failures[0]
  throw new SandboxError('CLIENT_INCOMPLETE_READ', text('operations.keyMayExist', { table: name }))
}

/**
 * Returns the key of the store that a change of the row must use: the one that has a value, or else the likeliest.
 * @throws SandboxError INVALID_ARGUMENT if the key belongs to the SQL layer, another tenant, or a table that this program
 * cannot list; the errors of a read
 */
export async function findKeyToChange(
  cluster: OperatedCluster,
  row: PossibleKeys,
  options: SignalOption = {},
): Promise<Uint8Array> {
  const client = cluster.client
  if (row.table !== undefined) assertTableWritable(row.table)
  const keys = storeKeysOf(client, row)
  // A read-only client refuses every change itself.
  if (row.table === undefined && !client.isReadOnly) await checkMayChange(cluster, keys[0] ?? noBytes, options)
  return keys.length > 1 ? firstExistingKey(client, await cluster.catalogue(), keys, options) : (keys[0] ?? noBytes)
}

/**
 * Checks that a key and a value that a user has typed are fit for a table. One with columns takes only encoded rows.
 * @param advice says how the caller takes a row
 * @throws SandboxError INVALID_ARGUMENT
 */
export function expectPairFits(table: CatalogueTable | undefined, { key, value }: KeyValue, advice?: Sentences): void {
  if (table?.rows === undefined || decodeRow(table.rows, key, value) !== undefined) return
  throw new SandboxError('INVALID_ARGUMENT', text('operations.needsRow', { table: fullName(table) }), { advice })
}

/**
 * Writes a value, in a transaction of its own if the key is transactional, and returns the key of the store.
 * @throws as {@link findKeyToChange} and {@link writePair}
 */
export async function putRow(
  cluster: OperatedCluster,
  row: PossibleKeys,
  value: Uint8Array,
  options: KvWriteOptions = {},
): Promise<Uint8Array> {
  const key = await findKeyToChange(cluster, row, { signal: options.signal })
  await writePair(writerOf(cluster), key, value, options)
  return key
}

/**
 * Writes a value if the current one equals `expected`, and returns whether it did. An undefined `expected` means that
 * the key is absent.
 * @throws as {@link findKeyToChange} and {@link replacePair}
 */
export async function replaceRow(
  cluster: OperatedCluster,
  row: PossibleKeys,
  { expected, value }: { readonly expected: Uint8Array | undefined; readonly value: Uint8Array | undefined },
  { timeToLiveMs, expiresAtMs }: ExpiryOptions = {},
): Promise<boolean> {
  const client = writerOf(cluster)
  const key = await findKeyToChange(cluster, row)
  const keepsExpiry = timeToLiveMs === undefined && expected !== undefined && value !== undefined
  const newExpiresAtMs = expiresAtMs ?? (keepsExpiry ? await readKeyExpiry(client, key) : undefined)
  const expiry = { ttlMs: timeToLiveMs ?? undefined, expiresAtMs: newExpiresAtMs ?? undefined }
  return replacePair(client, key, expected, value, expiry)
}

/**
 * Deletes a row. The result has the timestamp that {@link restoreRow} needs.
 * @param options.keepsCopy also returns a `copy` of a raw value, for DingoDB, which cannot list its versions
 * @throws as {@link findKeyToChange}; the errors of a write
 */
export async function deleteRow(
  cluster: OperatedCluster,
  row: PossibleKeys,
  { keepsCopy = false, signal }: SignalOption & { readonly keepsCopy?: boolean } = {},
) {
  const client = writerOf(cluster)
  const storeKey = await findKeyToChange(cluster, row, { signal })
  const needsCopy = keepsCopy && !isTransactionalKey(storeKey) && !client.isReadOnly
  const copy = needsCopy ? await client.kv.get(storeKey, { signal }) : undefined
  return { storeKey, copy, ...(await deletePair(client, storeKey, { signal })) }
}

/**
 * Undoes a deletion unless the key was written since (`rewritten`) or the old value has expired. The value keeps its
 * time of expiry. It is read from the old version in the store, so deleting a large value needs no copy.
 * @throws SandboxError CLIENT_NOT_FOUND if the store has removed the old version; as {@link findKeyToChange}
 */
export async function restoreRow(
  cluster: OperatedCluster,
  row: PossibleKeys,
  deletionTs: bigint,
): Promise<'restored' | 'rewritten' | 'expired'> {
  const key = await findKeyToChange(cluster, row)
  const restore = isTransactionalKey(key) ? restoreTransactionalRow : restoreRawPair
  const result = await restore(writerOf(cluster), key, deletionTs)
  if (result !== undefined) return result
  const { text: keyText } = keyViewOf(key, await cluster.catalogue())
  throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.valueRemoved', { key: text.key(keyText) }))
}

/**
 * Checks that a table's rows can be part of a transaction. Those of the SQL layer cannot, even for reading, because a
 * transaction does not hide passwords.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function expectTransactional(table: CatalogueTable): void {
  assertTableWritable(table)
  const { name, partitions } = table
  if (partitions.every(({ range }) => isTransactionalKey(range.start))) return
  throw new SandboxError('INVALID_ARGUMENT', text('operations.notTransactional', { table: name }), {
    advice: text('operations.useNamespaceX'),
  })
}

/**
 * Does the work of {@link findKeyToChange} within a transaction, which sees its own writes and waits for none of its locks.
 * @throws as {@link findKeyToChange}
 */
export async function findKeyInTransaction(
  cluster: OperatedCluster,
  transaction: Pick<Transaction, 'get'>,
  row: PossibleKeys,
  options: SignalOption = {},
): Promise<Uint8Array> {
  const likeliestKey = await findKeyToChange(cluster, { ...row, keys: row.keys.slice(0, 1) }, options)
  if (row.keys.length < 2) return likeliestKey
  for (const key of storeKeysOf(cluster.client, row)) if ((await transaction.get(key)) !== undefined) return key
  return likeliestKey
}

/**
 * Writes a whole row of a vector table.
 * @throws SandboxError INVALID_ARGUMENT for a row that does not fit or has expired, and as {@link assertTableWritable};
 * CLIENT_KEY_EXISTS with `ifAbsent`; CLIENT_CONFLICT if the row no longer has its fingerprint
 */
export async function putVector(
  cluster: OperatedCluster,
  table: VectorTable,
  row: VectorRow,
  options: OperationOptions & VectorCondition = {},
): Promise<void> {
  await checkVectorPut(cluster, table, row)
  if ((await writerOf(cluster).vectors.put(table, [row], options)).size === 0) return
  if (options.fingerprints?.has(row.id) === true)
    throw new SandboxError('CLIENT_CONFLICT', text('vectorTables.changedMeanwhile', { id: String(row.id) }))
  throw new SandboxError('CLIENT_KEY_EXISTS', text('vectorTables.idTaken', { id: String(row.id) }))
}

/** Makes the checks of {@link putVector}, for a caller that traces the write. */
export async function checkVectorPut(cluster: OperatedCluster, table: VectorTable, row: VectorRow): Promise<void> {
  assertTableWritable(await findTableById(cluster, table.indexId))
  cluster.client.vectors.check(table, row)
}

/** Deletes a row of a vector table, and returns whether it existed. @throws as {@link assertTableWritable} */
export async function deleteVector(
  cluster: OperatedCluster,
  table: VectorTable,
  id: bigint,
  options: SignalOption = {},
) {
  assertTableWritable(await findTableById(cluster, table.indexId))
  const [existed = false] = await writerOf(cluster).vectors.delete(table, [id], options)
  return existed
}
