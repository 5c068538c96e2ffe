import { noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import { textOfBytes, truncateUtf8 } from '#base/strings/visible-text'
import { TIMESTAMP_BYTES, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeMemcomparable, GROUP_BYTES, ENCODED_GROUP_BYTES } from '#database/model/keys/memcomparable'
import {
  MAX_SHOWN_KEY_BYTES,
  PARTITION_ID_OFFSET,
  partitionIdOf,
  USER_KEY_OFFSET,
} from '#database/model/keys/store-key'
import { VECTOR_KEY_BYTES, vectorIdOf } from '#database/model/keys/vector-key'
import type { RowFormat } from '#database/model/rows/row-columns'
import type { VectorIndexDefinition } from '#database/model/vector-index'
import type { KeyParameter } from '#locales/text'
import { tableLabel } from '../common/table-label'
import { formatUserKey } from './row-names'

export type KeyPartKind = 'namespace' | 'partition' | 'region' | 'user' | 'timestamp' | 'padding' | 'unknown'

/** A run of bytes in a key that has one meaning. The parts of a key cover it without gaps. */
export interface KeyPart {
  readonly kind: KeyPartKind
  /** The offset of the first byte. The part covers `[start, end)`. */
  readonly start: number
  readonly end: number
  /** The part as text, such as `r`, `60002`, `user-42`, `\x00ff`. */
  readonly text: string
}

/** A key in readable form. */
export interface KeyView {
  readonly bytes: Uint8Array
  /** The key as text: `users/user-42`, `orders/7` for a row with columns, or `r/60002/user-42` if the table is unknown. */
  readonly text: string
  readonly parts: readonly KeyPart[]
  readonly tableId: number | undefined
  readonly tableName: string | undefined
}

/**
 * The origin of a table's definition: the catalogue of the coordinators, that of the SQL layer, or, if the latter
 * cannot be read, the region map, which gives only names and regions.
 */
export type TableSource = 'coordinator' | 'sql' | 'regions'

/** A lookup from partition ids to tables, used to decode keys. */
export interface TableNames {
  /** Returns the table that owns a partition, or undefined if the partition is unknown. */
  tableOfPartition(partitionId: number): NamedTable | undefined
  /** Returns the vector table that owns a partition, if there is one. */
  vectorTableOfPartition?(
    partitionId: number,
  ): { readonly name: string; readonly index: VectorIndexDefinition } | undefined
}

interface NamedTable {
  readonly tableId: number
  readonly name: string
  readonly schema?: string | undefined
  readonly tenant?: string | undefined
  /** The format of the rows, or undefined for a key-value table. */
  readonly rows?: RowFormat | undefined
  readonly source?: TableSource | undefined
}

/** An empty lookup, for decoding keys when no tables are known. */
export const NO_TABLES: TableNames = { tableOfPartition: () => undefined }

/** Decodes a plain key into namespace, partition id and user key. Without that prefix, it uses {@link textOfBytes}. */
export function keyViewOf(bytes: Uint8Array, tables: TableNames): KeyView {
  const partitionId = partitionIdOf(bytes)
  if (partitionId === undefined) {
    const text = textOfBytes(bytes)
    const parts = bytes.length === 0 ? [] : [part('unknown', 0, bytes.length, text)]
    return { bytes, text, parts, tableId: undefined, tableName: undefined }
  }
  const namespace = String.fromCharCode(bytes[0] ?? 0)
  const table = tables.tableOfPartition(partitionId)
  const vectorTable = bytes.length >= VECTOR_KEY_BYTES ? tables.vectorTableOfPartition?.(partitionId) : undefined
  const userText = vectorTable ? vectorKeyText(bytes) : formatUserKey(bytes.subarray(USER_KEY_OFFSET), table?.rows)
  const parts = [
    part('namespace', 0, PARTITION_ID_OFFSET, namespace),
    part('partition', PARTITION_ID_OFFSET, USER_KEY_OFFSET, String(partitionId)),
  ]
  if (userText !== '') parts.push(part('user', USER_KEY_OFFSET, bytes.length, userText))
  // Without a user key, show the partition id: all boundaries of a table would otherwise look the same.
  const tableName = table && tableLabel(table)
  const ownerName = tableName ?? vectorTable?.name
  const path = userText === '' || ownerName === undefined ? `${namespace}/${partitionId}` : ownerName
  const text = userText === '' ? path : `${path}/${userText}`
  return { bytes, text, parts, tableId: table?.tableId, tableName }
}

/** Formats a vector's key as its id. In DingoDB's `vector_scalar_key_speed_up`, a scalar's name follows: `7 colour`. */
const vectorKeyText = (key: Uint8Array): string =>
  `${vectorIdOf(key)} ${textOfBytes(key.subarray(VECTOR_KEY_BYTES))}`.trimEnd()

/**
 * Decodes a key as a raw engine stores it: padded and, for an MVCC version, followed by a timestamp. Falls back to
 * {@link keyViewOf} for other keys.
 */
export function decodeStoredKey(bytes: Uint8Array, tables: TableNames): KeyView {
  const encodedLength = encodedLengthOf(bytes)
  const plainKey = decodeMemcomparable(bytes.subarray(0, encodedLength))
  if (plainKey === undefined) return keyViewOf(bytes, tables)
  const plainView = keyViewOf(plainKey, tables)
  const parts = encodedParts(plainView.parts, plainKey.length, encodedLength)
  if (encodedLength === bytes.length) return { ...plainView, bytes, parts }
  const timestamp = String(versionTimestamp(bytes))
  parts.push(part('timestamp', encodedLength, bytes.length, timestamp))
  return { ...plainView, bytes, parts, text: `${plainView.text} @ ${timestamp}` }
}

/** Returns only the user's part, such as `ada`, of a key in plain or stored form. */
export function userKeyText(bytes: Uint8Array, tables = NO_TABLES): string {
  const { parts, text } = decodeStoredKey(bytes, tables)
  return parts.find(({ kind }) => kind === 'user' || kind === 'unknown')?.text ?? text
}

/** Returns the plain form of a key that is in plain or stored form. */
export const plainFormOf = (key: Uint8Array): Uint8Array =>
  decodeMemcomparable(key.subarray(0, encodedLengthOf(key))) ?? key

/**
 * Returns the words for a key in a message: `people/ada` for `r/1002/ada`, and column values for hex. The client and the
 * stores cannot do this, because they do not know tables.
 */
export function keyNameOf({ key, hex }: KeyParameter, tables: TableNames): string {
  const bytes = hexToBytes(hex ?? '') ?? noBytes
  const shownBytes = truncateUtf8(bytes, MAX_SHOWN_KEY_BYTES)
  const partitionId = bytes.length > USER_KEY_OFFSET ? partitionIdOf(bytes) : undefined
  const table = partitionId === undefined ? undefined : tables.tableOfPartition(partitionId)
  if (partitionId === undefined || table === undefined) return key
  const isTruncated = shownBytes.length < bytes.length
  const keyText =
    bytes.length >= VECTOR_KEY_BYTES && tables.vectorTableOfPartition?.(partitionId) !== undefined
      ? vectorKeyText(shownBytes)
      : formatUserKey(shownBytes.subarray(USER_KEY_OFFSET), table.rows, isTruncated)
  return `${tableLabel(table)}/${keyText}${isTruncated && !keyText.endsWith('…') ? '…' : ''}`
}

/** Returns the length of a stored key without its timestamp. */
const encodedLengthOf = ({ length }: Uint8Array): number =>
  length % ENCODED_GROUP_BYTES === TIMESTAMP_BYTES ? length - TIMESTAMP_BYTES : length

/** Maps the parts of a plain key to their offsets in the padded key, splitting parts that span groups. */
function encodedParts(plainParts: readonly KeyPart[], plainLength: number, encodedLength: number): KeyPart[] {
  const parts: KeyPart[] = []
  for (let groupStart = 0; groupStart < encodedLength; groupStart += ENCODED_GROUP_BYTES) {
    const plainStart = (groupStart / ENCODED_GROUP_BYTES) * GROUP_BYTES
    const plainEnd = Math.min(plainStart + GROUP_BYTES, plainLength)
    for (const { kind, start, end, text } of plainParts) {
      const from = Math.max(start, plainStart)
      const to = Math.min(end, plainEnd)
      if (from < to) parts.push(part(kind, groupStart + from - plainStart, groupStart + to - plainStart, text))
    }
    const paddingStart = groupStart + plainEnd - plainStart
    parts.push(part('padding', paddingStart, groupStart + ENCODED_GROUP_BYTES, `${plainEnd - plainStart} of 8`))
  }
  return parts
}

const part = (kind: KeyPartKind, start: number, end: number, text: string): KeyPart => ({ kind, start, end, text })
