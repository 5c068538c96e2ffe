import { columnTypeOf, type RowColumn } from '#database/model/rows/row-columns'
import type { RowTable } from '#tools/inspection/keys/row-view'

/** Formats a column's type, such as `VARCHAR(40)`, `DECIMAL(10, 2)` or `INTEGER ARRAY`. */
export function formatColumnType({ sqlType, elementType, precision, scale }: RowColumn): string {
  // Omit a scale of 0, which text types have.
  const typeArguments = [precision, scale || undefined].filter((count) => count !== undefined).join(', ')
  const name = elementType === undefined ? sqlType : elementType
  const type = typeArguments === '' ? name : `${name}(${typeArguments})`
  return elementType === undefined ? type : `${type} ${sqlType}`
}

/** Formats a column's type, with the time zone in which a TIMESTAMP is shown. */
export const formatColumnTypeWithZone = (column: RowColumn, { timeZone }: RowTable): string =>
  columnTypeOf(column)?.kind === 'timestamp' ? `${formatColumnType(column)}, ${timeZone}` : formatColumnType(column)
