import { MEBIBYTE } from '#base/budget'
import type { Cell } from '#database/model/rows/cells'
import type { FileRow } from './read-rows'

/** The maximum number of rows in a batch. DingoDB accepts up to 4,096 keys in a call of a transaction. */
export const MAX_BATCH_ROWS = 1_000
const MAX_BATCH_BYTES = 8 * MEBIBYTE

/** Groups rows into batches of at most `maxRows` rows and 8 MiB. A larger row is a batch of its own. */
export async function* batchBySize<Row>(
  rows: AsyncIterable<Row>,
  maxRows: number,
  bytesOf: (row: Row) => number,
): AsyncGenerator<readonly Row[], void, undefined> {
  let batch: Row[] = []
  let batchBytes = 0
  for await (const row of rows) {
    const rowBytes = bytesOf(row)
    if (batch.length > 0 && batchBytes + rowBytes > MAX_BATCH_BYTES) {
      yield batch
      batch = []
      batchBytes = 0
    }
    batchBytes += rowBytes
    if (batch.push(row) < maxRows) continue
    yield batch
    batch = []
    batchBytes = 0
  }
  if (batch.length > 0) yield batch
}

/** Groups rows into batches that a cluster can write at once. */
export const inBatches = (rows: AsyncIterable<FileRow>): AsyncGenerator<readonly FileRow[], void, undefined> =>
  batchBySize(rows, MAX_BATCH_ROWS, ({ cells = [] }) => maxEncodedBytes(cells))

const maxEncodedBytes = (cells: readonly Cell[]): number =>
  cells.reduce((sum: number, cell) => sum + cellBytes(cell), 0)

/** Returns an upper bound of a cell's encoded size: 3 bytes per character, and 8 for a number or a length. */
function cellBytes(cell: Cell): number {
  if (Array.isArray(cell)) return maxEncodedBytes(cell as readonly Cell[])
  if (typeof cell === 'string') return 8 + 3 * cell.length
  return 8 + (cell instanceof Uint8Array ? cell.length : 0)
}
