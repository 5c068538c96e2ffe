import type { VectorTable } from '#database/client/cluster-client'
import { neverExpires, areScalarsSafe } from '#database/client/vectors/vector-reads'

/**
 * Marks what may be read of a vector table's rows. A node of DingoDB can crash when it reads the scalar values or the
 * `table_data` of a vector that expires, so the result is then `withoutScalars`, unless the user allows them.
 */
export function readableVectors(
  table: VectorTable,
  { isDingoDb, allowsScalars }: { readonly isDingoDb: boolean; readonly allowsScalars: boolean },
): VectorTable {
  if (!isDingoDb || neverExpires(table)) return { ...table, withTableData: true }
  return allowsScalars || areScalarsSafe(table) ? table : { ...table, withoutScalars: true }
}
