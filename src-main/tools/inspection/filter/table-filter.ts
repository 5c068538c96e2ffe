import { noBytes, type KeyValue } from '#base/bytes/bytes'
import type { ClusterClient } from '#database/client/cluster-client'
import { PARTITION_PREFIX_LENGTH } from '#database/client/table-description'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import type { Cell } from '#database/model/rows/cells'
import { decodeRow } from '#database/model/rows/decode-row'
import { findColumnIndex, isVisibleColumn, type RowFormat } from '#database/model/rows/row-columns'
import { text } from '#locales/tools/text'
import { pairFormat } from '#tools/row-files/common/file-table'
import type { CatalogueTable } from '../tables/catalogue'
import { cellTestOf, type CellTest } from './cell-test'
import { invalidFilter, type Condition } from './common/conditions'
import { rangeOfPairs, rangesOfRows, type ColumnCondition } from './key-bounds'
import { RowFilter } from './row-filter'

const MAX_NAMED_COLUMNS = 30

/** A filter for the stored pairs of a table. A table without columns has the texts `key` and `value`. */
export class TableFilter extends RowFilter<KeyValue> {
  /** Whether a condition is about a column that is not in the key. */
  readonly needsValues: boolean
  readonly #table: CatalogueTable
  readonly #storedFormat: RowFormat | undefined
  readonly #conditions: ReadonlyArray<ColumnCondition & { readonly test: CellTest }>

  /** @throws SandboxError INVALID_ARGUMENT for a column that the table lacks, or a value that does not suit its column */
  constructor(table: CatalogueTable, conditions: readonly Condition[]) {
    super()
    const format = table.rows ?? pairFormat
    this.#table = table
    this.#conditions = conditions.map((condition) => {
      const index = findColumnIndex(format.columns, condition.column)
      const column = format.columns[index]
      if (column === undefined || !isVisibleColumn(column)) throw noColumnError(table, condition.column)
      const test = cellTestOf(condition, { sqlType: column.sqlType, type: format.types[index], format })
      return { ...condition, index, test }
    })
    const isTested = (column: number) => this.#conditions.some(({ index }) => index === column)
    // Columns are stored one after the other, so decoding can end with the last one that is tested.
    const untilLastTested = (columns: readonly number[]) => columns.slice(0, columns.findLastIndex(isTested) + 1)
    const keyColumns = untilLastTested(format.keyColumns)
    const valueColumns = untilLastTested(format.valueColumns)
    this.#storedFormat = table.rows && { ...table.rows, keyColumns, valueColumns, hasStoredValues: true }
    this.needsValues = valueColumns.length > 0
  }

  /** Returns the parts of ranges in which rows can match. By default, these are the table's partitions. */
  ranges(client: ClusterClient, within?: readonly KeyRange[]): readonly KeyRange[] {
    const { rows } = this.#table
    const keys = client.tables.keys(this.#table)
    const userRanges =
      rows === undefined
        ? [rangeOfPairs(this.#conditions.filter(({ index }) => index === 0))]
        : rangesOfRows(rows, this.#conditions)
    const allowed = userRanges.flatMap(({ start, end }) => keys.ranges(start, end))
    return (within ?? keys.ranges(noBytes, undefined)).flatMap((range) =>
      allowed.flatMap((other) => intersectRanges(range, other) ?? []),
    )
  }

  protected test({ key, value }: KeyValue): boolean | undefined {
    const userKey = key.subarray(PARTITION_PREFIX_LENGTH)
    const format = this.#storedFormat
    const cells: readonly Cell[] | undefined = format ? decodeRow(format, userKey, value)?.cells : [userKey, value]
    // A pair that is no row has no columns that could match.
    if (cells === undefined) return false
    let result: boolean | undefined = true
    for (const { index, test } of this.#conditions) {
      const isMet = test(cells[index] ?? null)
      // As in SQL, a condition that is false decides, even if another is unknown.
      if (isMet === false) return false
      result &&= isMet
    }
    return result
  }
}

function noColumnError({ schema, name, rows = pairFormat }: CatalogueTable, column: string): Error {
  const names = rows.columns.filter(isVisibleColumn).map((each) => each.name)
  const listed = names.length > MAX_NAMED_COLUMNS ? [...names.slice(0, MAX_NAMED_COLUMNS), '…'] : names
  return invalidFilter(
    text('tableErrors.noColumn', { table: `${schema}.${name}`, column }),
    /^\(|^not\s|\snot$/i.test(column)
      ? text('filter.advice.noNot')
      : text('filter.advice.columns', { names: listed.join(', ') }),
  )
}
