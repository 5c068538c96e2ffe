import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { truncateUtf8, textOfBytes } from '#base/strings/visible-text'
import type { DifferingRow } from '#database/client/common/differing-rows'
import { decodeValue, decodeVersionKey, TIMESTAMP_BYTES, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeLock, decodeWrite, transactionFamilies } from '#database/engine/transactions/transaction-records'
import { partitionIdOf, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { cellText } from '#database/model/rows/cells'
import { decodeRow } from '#database/model/rows/decode-row'
import { enumName } from '#database/rpc/messages/enums'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { Op } from '#proto/dingodb/store_pb'
import type { RowDifference, VersionDigest } from '#proto/sandbox/consistency_pb'
import { decodeStoredKey, type TableNames } from '../keys/key-view'
import { mayHavePasswords } from '../keys/passwords'

const MAX_SHOWN_BYTES = 120
const SHOWN_CHECKSUM_BYTES = 4
/** The maximum length of a name. Like the number of replicas, it is untrusted input from another machine. */
const MAX_NAME_LENGTH = 100
const MAX_REPLICAS = 20
/** The latest time that a JavaScript Date can represent. */
const MAX_TIME_MS = 8.64e15

/** Returns the newest of the stores' reports for each region, in the order of region ids. */
export function newestDifferingRows(reported: readonly RowDifference[], names: TableNames): DifferingRow[] {
  const sortedDifferences = reported.toSorted((left, right) =>
    Number(left.regionId - right.regionId || left.foundAtMs - right.foundAtMs),
  )
  const newestByRegion = new Map(sortedDifferences.map((difference) => [difference.regionId, difference]))
  return Array.from(newestByRegion.values(), (difference) => differingRowOf(difference, names))
}

/** Decodes the key and the values of a difference. It never throws, although a faulty engine can return any bytes. */
export function differingRowOf(difference: RowDifference, names: TableNames): DifferingRow {
  const { key, columnFamily } = difference
  const replicas = key.length === 0 ? [] : difference.replicas.slice(0, MAX_REPLICAS)
  // A replica that lacks exactly this key gets an empty checksum.
  const checksums = replicas.map(({ version }) =>
    version && compareBytes(version.key, key) === 0 ? bytesToHex(version.checksum) : '',
  )
  const haveDifferentValues = new Set(checksums.filter((checksum) => checksum !== '')).size > 1
  const describeVersion = (version: VersionDigest | undefined, checksum = ''): Text => {
    if (version === undefined) return text('rowComparison.version.missing')
    const value = describeStoredValue(columnFamily, version, names)
    if (checksum === '') return text('rowComparison.version.older', { value, timestamp: timestampText(version.key) })
    // If values differ, show their checksums, too: they can differ in a part that is not shown.
    if (!haveDifferentValues) return text('rowComparison.version.present', { value })
    return text('rowComparison.version.withChecksum', { value, checksum: checksum.slice(0, 2 * SHOWN_CHECKSUM_BYTES) })
  }
  return {
    regionId: Number(difference.regionId),
    logIndex: Number(difference.logIndex),
    foundAtMs: Math.min(Math.abs(Number(difference.foundAtMs)), MAX_TIME_MS),
    columnFamily: columnFamily.slice(0, MAX_NAME_LENGTH),
    storedKeyHex: bytesToHex(key),
    key: decodeStoredKey(key, names).text.replace(/ @ \d+$/, ''),
    timestamp: timestampText(key),
    ...(difference.isUnconfirmed && { isUnconfirmed: true }),
    ...(difference.mayBeRestore && { mayBeRestore: true }),
    replicas: replicas.map(({ storeId, engine, version }, index) => ({
      storeId: Number(storeId),
      engine: engine.slice(0, MAX_NAME_LENGTH),
      version: describeVersion(version, checksums[index]),
      isSuspect: 2 * checksums.filter((checksum) => checksum === checksums[index]).length <= replicas.length,
    })),
  }
}

const timestampText = (storedKey: Uint8Array): string =>
  storedKey.length < TIMESTAMP_BYTES ? '0' : String(versionTimestamp(storedKey))

/** Describes a value as a raw engine stores it: a row, a lock, or the record of a transaction. */
export function describeStoredValue(
  columnFamily: string,
  { key, value, valueBytes: count }: Pick<VersionDigest, 'key' | 'value' | 'valueBytes'>,
  names: TableNames,
): Text {
  if (value.length < count) return text('rowComparison.value.bytes', { count })
  const describeRow = (row: Uint8Array) => quoteRow(decodeVersionKey(key), row, names)
  try {
    switch (columnFamily) {
      case transactionFamilies.data:
        return describeRow(value)
      case transactionFamilies.lock:
        return text('rowComparison.value.lock', { transaction: String(decodeLock(value).lockTs) })
      case transactionFamilies.write: {
        const { op, startTs, shortValue } = decodeWrite(value)
        if (shortValue.length > 0) return describeRow(shortValue)
        return text('rowComparison.value.record', { kind: enumName(Op, op), transaction: String(startTs) })
      }
      default: {
        const { kind, value: row } = decodeValue(value)
        if (kind === 'delete') return text('rowComparison.value.deletion')
        return kind === 'put' ? describeRow(row) : text('rowComparison.value.expiring', { value: describeRow(row) })
      }
    }
  } catch {
    // Bytes that cannot be decoded are themselves the finding.
    return text('rowComparison.value.damaged', { count })
  }
}

/** Quotes the beginning of a value, or of its columns. Vectors and rows with passwords only get their length. */
function quoteRow(key: Uint8Array, value: Uint8Array, names: TableNames): Text {
  const partitionId = partitionIdOf(key) ?? 0
  const table = names.tableOfPartition(partitionId)
  if (mayHavePasswords(key, table) || names.vectorTableOfPartition?.(partitionId) !== undefined) {
    return text('rowComparison.value.bytes', { count: value.length })
  }
  const cells = table?.rows && decodeRow(table.rows, key.subarray(USER_KEY_OFFSET), value)?.cells
  const bytes = cells === undefined ? value : new TextEncoder().encode(cells.map((cell) => cellText(cell)).join(', '))
  const shownText = textOfBytes(truncateUtf8(bytes, MAX_SHOWN_BYTES)) + (bytes.length > MAX_SHOWN_BYTES ? '…' : '')
  return text('rowComparison.value.quoted', { value: shownText })
}
