import { compareBytes } from '#base/bytes/bytes'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import type { KvWriteOptions } from '#database/client/kv-client'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { Op } from '#proto/dingodb/store_pb'
import { checkExpiry, cannotExpireError } from '../check-expiry'

/**
 * Writes a pair, in a transaction of its own if the key is transactional.
 * @throws SandboxError as `KvClient.put` and `Transaction.commit`; INVALID_ARGUMENT for a transactional key with an
 * expiry
 */
export async function writePair(
  client: ClusterClient,
  key: Uint8Array,
  value: Uint8Array,
  { ttlMs, expiresAtMs, ...options }: KvWriteOptions = {},
): Promise<void> {
  checkExpiry(client, { key, value, expiresAtMs })
  if (!isTransactionalKey(key)) {
    await client.kv.put(key, value, { ttlMs, expiresAtMs, ...options })
    return
  }
  if (ttlMs !== undefined) throw cannotExpireError()
  await client.transactions.run((transaction) => transaction.put(key, value), options)
}

/**
 * Deletes a key, in a transaction if the key is transactional.
 *
 * @returns whether there was a value, and the timestamp that identifies the deletion
 */
export async function deletePair(
  client: ClusterClient,
  key: Uint8Array,
  options: OperationOptions = {},
): Promise<{ readonly existed: boolean; readonly timestamp: bigint }> {
  if (!isTransactionalKey(key)) return client.kv.delete(key, options)
  return client.transactions.run(async (transaction) => {
    const existed = (await transaction.get(key)) !== undefined
    if (existed) await transaction.delete(key)
    return { existed, timestamp: transaction.startTs }
  }, options)
}

/** The limit for the old and new value together, because compare-and-set sends both in one request. */
const MAX_COMPARED_LENGTH = 16 * 1024 * 1024

/**
 * Writes the value if the current one equals `expected`, and returns whether it did. Undefined means an absent key
 * in both. The operation is atomic, except for empty or very long raw values.
 */
export async function replacePair(
  client: ClusterClient,
  key: Uint8Array,
  expected: Uint8Array | undefined,
  value: Uint8Array | undefined,
  expiry: Pick<KvWriteOptions, 'ttlMs' | 'expiresAtMs'>,
): Promise<boolean> {
  if (!isTransactionalKey(key)) return replaceRawPair(client, key, expected, value, expiry)
  if ((expiry.ttlMs ?? expiry.expiresAtMs) !== undefined) throw cannotExpireError()
  return client.transactions.run(async (transaction) => {
    const isExpected = isSameValue(await transaction.get(key), expected)
    if (isExpected) await (value === undefined ? transaction.delete(key) : transaction.put(key, value))
    return isExpected
  })
}

async function replaceRawPair(
  { kv }: ClusterClient,
  key: Uint8Array,
  expected: Uint8Array | undefined,
  value: Uint8Array | undefined,
  expiry: Pick<KvWriteOptions, 'ttlMs' | 'expiresAtMs'>,
): Promise<boolean> {
  if (expected === undefined && value !== undefined) return kv.putIfAbsent(key, value, expiry)
  const length = (expected?.length ?? 0) + (value?.length ?? 0)
  const isComparable = expected?.length !== 0 && value?.length !== 0 && length <= MAX_COMPARED_LENGTH
  if (isComparable) return kv.compareAndSet(key, expected, value, expiry)
  // Compare in the client: the values are too long, or one is empty, which DingoDB's protocol reads as absent.
  if (!isSameValue(await kv.get(key), expected)) return false
  await (value === undefined ? kv.delete(key) : kv.put(key, value, expiry))
  return true
}

const isSameValue = (one: Uint8Array | undefined, other: Uint8Array | undefined): boolean =>
  one === undefined || other === undefined ? one === other : compareBytes(one, other) === 0

/**
 * Undoes the deletion of a transactional key, given the timestamp from {@link deletePair}. Returns undefined if the
 * store has already removed the old value.
 */
export function restoreTransactionalRow(
  client: ClusterClient,
  key: Uint8Array,
  deletionTs: bigint,
): Promise<'restored' | 'rewritten' | undefined> {
  return client.transactions.run(async (transaction) => {
    // A change after this read conflicts with the transaction, so it cannot be overwritten.
    const { writes, values } = await client.transactionalReads.versions(key)
    const [deletion, old] = writes.map(({ info }) => info).filter(({ op }) => op === Op.Put || op === Op.Delete)
    if (deletion?.startTs !== deletionTs) return 'rewritten'
    if (old?.op !== Op.Put) return undefined
    const longValue = values.find(({ startTs }) => startTs === old.startTs)?.value
    await transaction.put(key, longValue ?? old.shortValue)
    return 'restored'
  })
}

/** Undoes the deletion of a raw key. Returns undefined if the store has already removed the old value. */
export async function restoreRawPair({ kv, clock }: ClusterClient, key: Uint8Array, deletionTs: bigint) {
  const versions = await kv.versions(key, 2)
  if (versions.some(({ timestamp }) => timestamp > deletionTs)) return 'rewritten'
  const oldVersion = versions.find(({ timestamp }) => timestamp < deletionTs)
  if (oldVersion?.value === undefined) return undefined
  const { expiresAtMs } = oldVersion
  if (expiresAtMs !== undefined && expiresAtMs <= clock.wallTimeMs()) return 'expired'
  return (await kv.putIfAbsent(key, oldVersion.value, { expiresAtMs })) ? 'restored' : 'rewritten'
}
