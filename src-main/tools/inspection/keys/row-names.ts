// Formats keys and rows for all screens. Stores know only bytes; a table's columns give them meaning.
//
// In a table with columns, a key is either a row's key or a boundary with only the first key columns. Either can begin
// a region, so both decodings are tried. Logs, traces and samples keep only the beginning of long keys and values,
// whose text then ends with `…`.

import type { KeyValue } from '#base/bytes/bytes'
import { decodeText, textOfBytes, visibleText } from '#base/strings/visible-text'
import { MAX_SAMPLED_KEY_LENGTH } from '#database/model/key-range'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { cellText, isUnreadable, type Cell } from '#database/model/rows/cells'
import { decodeTruncatedKey, decodeKeyPrefix, decodeRow, decodeRowKey } from '#database/model/rows/decode-row'
import type { RowFormat } from '#database/model/rows/row-columns'

/** The size of the length prefix of a text in a row's value. */
const LENGTH_BYTES = 4

/**
 * Formats a key or a boundary, such as `ada`, `7` or `"berlin", 7`. Falls back to hex.
 * @param userKey the key without namespace and partition id
 * @param rows undefined for a key-value table
 * @param isTruncated whether the key may be truncated; by default, whether it is as long as a truncated sample
 */
export function formatUserKey(
  userKey: Uint8Array,
  rows: RowFormat | undefined,
  isTruncated = userKey.length === MAX_SAMPLED_KEY_LENGTH - USER_KEY_OFFSET,
): string {
  // A table with columns can also have key-value pairs.
  const text = decodeText(userKey)
  if (text !== undefined) return visibleText(text)
  const ofRow = rows && decodeRowKey(rows, userKey)
  // A boundary at the number 1 or 2 ends like a row key, so a key with unreadable cells is retried as a prefix.
  const cells = ofRow?.some(isUnreadable) === false ? ofRow : ((rows && decodeKeyPrefix(rows, userKey)) ?? ofRow)
  if (cells !== undefined && cells.length > 0) return formatKeyCells(cells)
  if (!isTruncated) return textOfBytes(userKey)
  const leadingCells = rows === undefined ? [] : decodeTruncatedKey(rows, userKey)
  const prefixText = leadingCells.length > 0 ? formatKeyCells(leadingCells) : decodeTruncatedText(userKey)
  return prefixText === undefined ? textOfBytes(userKey) : `${prefixText}…`
}

function formatKeyCells(cells: readonly Cell[]): string {
  const texts = cells.map((cell) => visibleText(cellText(cell)))
  if (texts.length === 1 && texts[0] !== '') return texts.join('')
  return texts.map((text, index) => (typeof cells[index] === 'string' ? `"${text}"` : text)).join(', ')
}

/**
 * Formats a row's non-key columns, such as `Ada, 36`, or its key columns if it has no others. The value of a pair
 * without columns is shown as text.
 * @param pair a pair whose key has no namespace and no partition id
 * @param isTruncated whether the value may be truncated
 */
export function formatRowValue({ key, value }: KeyValue, rows: RowFormat | undefined, isTruncated: boolean): string {
  const row = rows && decodeText(value) === undefined ? decodeRow(rows, key, value, isTruncated) : undefined
  if (rows === undefined || row === undefined) {
    return isTruncated ? `${decodeTruncatedText(value) ?? textOfBytes(value)}…` : textOfBytes(value)
  }
  const texts: string[] = []
  for (const index of rows.valueColumns.length > 0 ? rows.valueColumns : rows.keyColumns) {
    const cell = row.cells[index] ?? null
    if (isTruncated && isUnreadable(cell)) {
      const nullMarkerBytes = row.codecVersion === 1 && rows.columns[index]?.nullable === true ? 1 : 0
      const isText = rows.types[index]?.kind === 'text'
      const prefixText = isText ? decodeTruncatedText(cell.bytes.subarray(nullMarkerBytes + LENGTH_BYTES)) : undefined
      return [...texts, `${prefixText ?? ''}…`].join(', ')
    }
    texts.push(visibleText(cellText(cell)))
  }
  return texts.join(', ')
}

/** Decodes truncated UTF-8, whose last character may lack up to three bytes. */
function decodeTruncatedText(bytes: Uint8Array): string | undefined {
  for (let end = bytes.length; end > Math.max(0, bytes.length - 4); end -= 1) {
    const text = decodeText(bytes.subarray(0, end))
    if (text !== undefined) return visibleText(text)
  }
  return undefined
}
