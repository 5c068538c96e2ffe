import type { KeyValue } from '#base/bytes/bytes'

/** The number of rows that one response of a counting scan covers. Reading them takes about 50 ms. */
export const COUNTED_ROWS_PER_RESPONSE = 10_000

/** Returns the fields of a scan's response that hold its rows. A scan that only counts gets the last row, to continue after it. */
export function rowFields<Row extends KeyValue>(
  rows: readonly Row[],
  onlyCounts: boolean,
): { kvs: Row[]; responseInfo?: { sandbox: bigint } } {
  if (!onlyCounts || rows.length === 0) return { kvs: [...rows] }
  return { kvs: rows.slice(-1), responseInfo: { sandbox: BigInt(rows.length - 1) } }
}
