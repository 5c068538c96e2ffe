import type { KeyValue } from '../../../base/bytes/bytes'
import type { FileTable } from './common/file-table'
import { cellsOfPair, pairFormat, pairOfCells } from './common/file-table'
import type { Cell } from '../../../database/model/rows/cells'
import { encodeRowValue, storedCell } from '../../../database/model/rows/encode-row'
import { equalRowKeys } from '../../../database/model/rows/possible-keys'
import { codecForNewRows, PARTITION_PREFIX_LENGTH } from '../../../database/client/table-description'
import type { CatalogueTable } from '../tables/catalogue'
import { rowView } from '../keys/row-view'

/** Describes a table for reading or writing its rows in a file. */
export const fileTableOf = ({ schema, name, rows = pairFormat }: CatalogueTable): FileTable => ({ schema, name, rows })

/** @param pair as in the store @returns undefined if it is not a row, although the table has columns */
export function rowOfPair(table: CatalogueTable, { key, value }: KeyValue): readonly Cell[] | undefined {
  return table.rows === undefined
    ? cellsOfPair({ key: key.subarray(PARTITION_PREFIX_LENGTH), value })
    : rowView(table, key, value)?.cells
}

/** Keys without namespace and partition id. */
export interface RowPair {
  /** All keys that the row may already have; a new row gets the first one. */
  readonly keys: readonly Uint8Array[]
  readonly value: Uint8Array
}

/** @param cells values, or their texts @throws SandboxError INVALID_ARGUMENT as `encodeRow` */
export function pairOfRow({ rows, definition }: CatalogueTable, cells: readonly Cell[]): RowPair {
  if (rows === undefined) {
    const { key, value } = pairOfCells(cells)
    return { keys: [key], value }
  }
  const codecVersion = codecForNewRows(definition)
  // `equalRowKeys` also finds keys with more digits than their column has, which must not be written.
  for (const index of rows.keyColumns) if (rows.types[index]?.kind === 'decimal') storedCell(rows, index, cells)
  const keys = equalRowKeys(rows, cells, codecVersion)
  return { keys, value: encodeRowValue(rows, cells, { codecVersion, schemaVersion: definition.version }) }
}
