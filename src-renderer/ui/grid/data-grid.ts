/** The definition of one column of a `DataGrid`. */
export interface GridColumn<Row> {
  /** A stable id, which also names the slot `cell-<id>`. */
  readonly id: string
  readonly title: string
  /** The width in px. Columns that `grow`, or else the last one, take the rest. */
  readonly width: number
  readonly grow?: boolean
  readonly align?: 'start' | 'end'
  /** Whether the text is monospaced, as for ids, keys and numbers. */
  readonly mono?: boolean
  readonly sortable?: boolean
  /** Whether the slot's elements have no state, and so can be reused for another row. */
  readonly stateless?: boolean
  /** The tooltip of the title. */
  readonly hint?: string
  /** Returns the tooltip of a cell. */
  detail?(row: Row): string
  /** Returns the cell's text for copying, screen readers and columns without a slot. */
  text(row: Row): string
}

export interface GridSort {
  readonly id: string
  readonly descending: boolean
}

/** The range of rows in view, `[from, to)`. */
export interface GridRange {
  readonly from: number
  readonly to: number
}

/** A visible column with its position. */
export interface ShownColumn<Row> {
  readonly column: GridColumn<Row>
  /** The column's position, from 1, counting all columns. */
  readonly place: number
  /** The distance from the left edge of the first column. */
  readonly leftPx: number
  /** The column's inline CSS, as one string so that Vue can compare it cheaply. */
  readonly style: string
}

/** The step to which the horizontal scroll position is rounded. */
export const HORIZONTAL_STEP_PX = 120

/**
 * Lays out the columns in or near the view at the scroll position `scrolledPx`. If all fit, or `widthPx` is 0
 * (unknown), it returns them all, and the growing ones fill the remaining space.
 */
export function columnsInView<Row>(
  columns: ReadonlyArray<GridColumn<Row>>,
  scrolledPx: number,
  widthPx: number,
): ReadonlyArray<ShownColumn<Row>> {
  const neededPx = columns.reduce((sum, { width }) => sum + width, 0)
  const allColumnsFit = widthPx === 0 || neededPx <= widthPx
  const hasGrowingColumn = columns.some(({ grow }) => grow)
  let leftPx = 0
  const placedColumns = columns.map((column, index) => {
    const grows = allColumnsFit && (column.grow ?? (!hasGrowingColumn && index === columns.length - 1))
    const placedColumn = { column, place: index + 1, leftPx, style: `flex: ${grows ? 1 : 0} 0 ${column.width}px` }
    leftPx += column.width
    return placedColumn
  })
  if (allColumnsFit) return placedColumns
  return placedColumns.filter(
    (placedColumn) =>
      placedColumn.leftPx + placedColumn.column.width >= scrolledPx - HORIZONTAL_STEP_PX &&
      placedColumn.leftPx <= scrolledPx + widthPx + 2 * HORIZONTAL_STEP_PX,
  )
}
