import type { KeyValue } from '#base/bytes/bytes'
import { partitionIdOf, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { formatStoredVector } from '../vectors/common/format-stored-vector'
import { plainFormOf, userKeyText, type TableNames } from './key-view'
import { mayHavePasswords } from './passwords'
import { formatRowValue, formatUserKey } from './row-names'

/** A row as users read it, without its table. */
export interface RowText {
  readonly key: string
  readonly value: string
}

/**
 * Formats a row whose key is in plain or stored form.
 * @param isTruncated whether the value may be truncated, or the key if there is no value
 */
export function rowTextOf({ key, value }: KeyValue, tables: TableNames, isTruncated: boolean): RowText {
  const plainKey = plainFormOf(key)
  const table = tables.tableOfPartition(partitionIdOf(plainKey) ?? 0)
  const userKey = plainKey.subarray(USER_KEY_OFFSET)
  const index = tables.vectorTableOfPartition?.(partitionIdOf(plainKey) ?? 0)?.index
  const rowValue =
    (index && formatStoredVector(index, value)) ?? formatRowValue({ key: userKey, value }, table?.rows, isTruncated)
  return {
    key: isTruncated && value.length === 0 ? formatUserKey(userKey, table?.rows, true) : userKeyText(key, tables),
    value: mayHavePasswords(plainKey, table) ? '…' : rowValue,
  }
}
