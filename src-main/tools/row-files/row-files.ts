import { noBytes } from '#base/bytes/bytes'
import type { ClusterClient } from '#database/client/cluster-client'
import { codecForNewRows, PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { Cell } from '#database/model/rows/cells'
import { decodeRow } from '#database/model/rows/decode-row'
import { encodeRowValue, toStoredCell } from '#database/model/rows/encode-row'
import { equivalentRowKeys } from '#database/model/rows/possible-keys'
import type { CatalogueTable } from '../inspection/tables/catalogue'
import { expiryOfCells, withExpiry } from './common/extra-columns'
import { cellsOfPair, pairFormat, pairOfCells, type FileTable } from './common/file-table'

/** Describes a table for reading or writing its rows in a file. */
export const fileTableOf = ({ schema, name, rows = pairFormat }: CatalogueTable): FileTable => ({ schema, name, rows })

/** Decodes a stored pair into a file's cells. Returns undefined if the table has columns but the pair is not a row. */
export function rowOfPair(
  table: CatalogueTable,
  { key, value, expiresAtMs }: ExpiringPair,
): readonly Cell[] | undefined {
  const userKey = key.subarray(PARTITION_PREFIX_LENGTH)
  const cells =
    table.rows === undefined ? cellsOfPair({ key: userKey, value }) : decodeRow(table.rows, userKey, value)?.cells
  return cells && withExpiry(cells, expiresAtMs)
}

/** Returns whether rows of a table can have a time to live. Neither transactions nor the SQL layer give them one. */
export const canRowsExpire = (client: ClusterClient, table: CatalogueTable): boolean =>
  table.source !== 'sql' &&
  client.tables
    .keys(table)
    .ranges(noBytes, undefined)
    .some(({ start }) => !isTransactionalKey(start))

/** An encoded row, whose keys have no namespace and partition id. */
export interface RowPair {
  /** All keys that the row may already have; a new row gets the first one. */
  readonly keys: readonly Uint8Array[]
  readonly value: Uint8Array
  /** The wall time in ms at which the row expires. */
  readonly expiresAtMs?: number | undefined
}

/** Encodes a row from its values or their texts. @throws SandboxError INVALID_ARGUMENT as `encodeRow` does */
export function pairOfRow({ rows, definition }: CatalogueTable, cells: readonly Cell[]): RowPair {
  const expiresAtMs = expiryOfCells(rows ?? pairFormat, cells)
  if (rows === undefined) {
    const { key, value } = pairOfCells(cells)
    return { keys: [key], value, expiresAtMs }
  }
  const codecVersion = codecForNewRows(definition)
  // `equivalentRowKeys` also finds keys with more digits than their column has, which must not be written.
  for (const index of rows.keyColumns) if (rows.types[index]?.kind === 'decimal') toStoredCell(rows, index, cells)
  const keys = equivalentRowKeys(rows, cells, codecVersion)
  return { keys, value: encodeRowValue(rows, cells, { codecVersion, schemaVersion: definition.version }), expiresAtMs }
}
