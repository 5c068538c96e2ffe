import { truncateUtf8, textOfBytes } from '#base/strings/visible-text'

// A key of the store has a namespace byte, a partition id (8 bytes, big-endian) and the user key.

/** The namespace bytes: `r` for the SQL layer and `w` for other clients, or `t` and `x` for their transactional data. */
const NAMESPACES: ReadonlySet<number> = new Set(['r', 'w', 't', 'x'].map((letter) => letter.charCodeAt(0)))
export const PARTITION_ID_OFFSET = 1

/** Whether only transactions read and write the key. */
export const isTransactionalKey = (key: Uint8Array | undefined): boolean =>
  key?.[0] === 't'.charCodeAt(0) || key?.[0] === 'x'.charCodeAt(0)

/** The partitions in which the SQL layer keeps schema versions and table definitions. It finds only the first region of each. */
const SQL_CATALOGUE_PARTITIONS: ReadonlySet<number | undefined> = new Set([0, 3])

/** Whether a key belongs to the catalogue of DingoDB's SQL layer. */
export const isSqlCatalogueKey = (key: Uint8Array): boolean =>
  key[0] === 't'.charCodeAt(0) && SQL_CATALOGUE_PARTITIONS.has(partitionIdOf(key))

/** The offset of the user key in a store key, after the namespace and the partition id. */
export const USER_KEY_OFFSET = 9
/** Messages show only this many bytes of a key. */
export const MAX_SHOWN_KEY_BYTES = 64

/** Returns the partition id in a store key, or undefined if the key has another layout. */
export function partitionIdOf(bytes: Uint8Array): number | undefined {
  if (bytes.length < USER_KEY_OFFSET || !NAMESPACES.has(bytes[0] ?? 0)) return undefined
  const id = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getBigUint64(PARTITION_ID_OFFSET)
  return id > BigInt(Number.MAX_SAFE_INTEGER) ? undefined : Number(id)
}

/** Formats and shortens a key for messages: `r/60002/user-42`, as screens show keys without a known table. */
export function formatStoreKey(key: Uint8Array): string {
  const truncatedKey = truncateUtf8(key, MAX_SHOWN_KEY_BYTES)
  const partitionId = partitionIdOf(truncatedKey)
  const prefixText = partitionId === undefined ? '' : `${String.fromCharCode(truncatedKey[0] ?? 0)}/${partitionId}`
  const userKey = textOfBytes(prefixText === '' ? truncatedKey : truncatedKey.subarray(USER_KEY_OFFSET))
  return [prefixText, userKey].filter((part) => part !== '').join('/') + (truncatedKey.length < key.length ? '…' : '')
}

/** Returns the row's part of a formatted key, which may contain slashes: `a/b` for `people/a/b` and for `r/60002/a/b`. */
export const rowOfKeyText = (text: string): string => text.replace(/^(?:[rwtx]\/\d+|[^/]+)\//, '')
