import { concatBytes, noBytes } from '#base/bytes/bytes'
import { textOfBytes } from '#base/strings/visible-text'
import { partitionByHash, partitionByRange } from '#database/model/keys/partition-of-key'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { cellText, type Cell } from '#database/model/rows/cells'
import { encodeRowKey } from '#database/model/rows/encode-row'
import { rowFormatOf } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import type { UnsavedPair } from '#renderer/parts/tables/row-store'
import type { NewRowLayout } from '#tools/inspection/tables/table-view-types'

// The page encodes the key of a new row itself, so that the row has its place in the list before the cluster answers.

/**
 * Returns an empty row with this key.
 * @param table the table whose prefix the key lacks, or undefined for a whole key
 */
export function newPair(userKey: Uint8Array, table?: NewRowLayout, name = textOfBytes(userKey)): UnsavedPair {
  const { prefixes = [noBytes], boundaries } = table ?? {}
  const partition = boundaries ? partitionByRange(userKey, boundaries) : partitionByHash(userKey, prefixes.length)
  const bytes = concatBytes(prefixes[partition] ?? noBytes, userKey)
  const parts = [
    { kind: 'namespace', start: 0, end: 1, text: String.fromCharCode(bytes[0] ?? 0) },
    { kind: 'user', start: USER_KEY_OFFSET, end: bytes.length, text: name },
  ] as const
  const key = { bytes, text: name, parts: table ? parts : [], tableId: table?.tableId, tableName: undefined }
  return { key, value: noBytes, valueBytes: 0, isUnsaved: true }
}

/**
 * Returns a row of a table with columns that has these cells.
 * @throws SandboxError INVALID_ARGUMENT if a key column cannot have its value, with its index in `details.column`
 */
export function newRow(cells: readonly Cell[], layout: NewRowLayout): UnsavedPair {
  const { columns = [], timeZone = 'UTC', schemaVersion = 1 } = layout.rowTable ?? {}
  const { codecVersion, tableId } = layout
  const format = rowFormatOf(columns, new TimeZone(timeZone))
  const name = format.keyColumns.map((index) => cellText(cells[index] ?? null)).join(', ')
  const pair = newPair(encodeRowKey(format, cells, codecVersion), layout, name)
  return { ...pair, row: { cells, tableId, codecVersion, schemaVersion, unread: [], shortened: [] } }
}
