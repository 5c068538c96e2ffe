import type { RowColumn } from '#database/model/rows/row-columns'
import type { StoredValue } from '#renderer/parts/tables/row-store'
import type { CellValues } from '../grid/grid-columns'
import { previewOfValue, previewOfCell, previewOfPair } from '../values/value-preview'

/**
 * The reason why a row was not written: another client has added, changed or deleted it since the user saw it, or
 * the user has typed over a value that was still `unread`.
 */
export interface WriteConflict {
  readonly kind: 'exists' | 'changed' | 'deleted' | 'unread'
  readonly differences: readonly ConflictingValue[]
}

/** A stored value beside the one that the user wanted to write. */
export interface ConflictingValue {
  /** The column's name, or undefined for the value of a pair without columns. */
  readonly column?: string
  readonly present: string
  /** The user's value, or undefined for a column that the user has not changed. */
  readonly mine?: string | undefined
}

/** The three versions of a row in a conflict: the one that the user saw, the stored one, and the user's own. */
export interface ConflictVersions {
  /** The value as the user last saw it; undefined for a new row. */
  readonly before: StoredValue | undefined
  readonly present: StoredValue
  readonly mine: Uint8Array
  readonly columns: readonly RowColumn[] | undefined
  /** The values that the user has typed. */
  readonly cells: CellValues
}

/** Classifies a failed compare-and-set, and lists the values that another client has changed. */
export function conflictOf({ before, present, mine, columns, cells }: ConflictVersions): WriteConflict {
  const { value, row } = present
  if (value === undefined) return { kind: 'deleted', differences: [] }
  const kind = before === undefined ? 'exists' : 'changed'
  if (row === undefined || columns === undefined) {
    return { kind, differences: [{ present: previewOfPair({ value, row }), mine: previewOfValue(mine) }] }
  }
  const differences = columns.flatMap(({ name, keyPosition }, index): readonly ConflictingValue[] => {
    const storedText = previewOfCell(row.cells[index] ?? null)
    const oldText = before?.row && previewOfCell(before.row.cells[index] ?? null)
    const typedText = cells.has(index) ? previewOfCell(cells.get(index) ?? null) : undefined
    const isExpected =
      before === undefined ? typedText === undefined || typedText === storedText : storedText === oldText
    return keyPosition !== undefined || isExpected ? [] : [{ column: name, present: storedText, mine: typedText }]
  })
  return { kind, differences }
}
