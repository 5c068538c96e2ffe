import { crc32c } from '#base/bytes/crc32c'
import { SandboxError } from '#base/errors/sandbox-error'
import { encodeRowKey } from '#database/model/rows/encode-row'
import { pairFormat, pairOfCells, type FileTable } from './file-table'
import type { FileRow } from './read-rows'

/** The stand-in for keys that cannot be compared here. Batches with such rows wait for each other. */
export const ANY_KEY = 'any'

/** Returns a checksum of a row's key, as the `keyOf` of `importBatches`. A collision only delays a batch. */
export function rowKeyChecksum({ rows }: FileTable, { cells }: FileRow): number | string | undefined {
  if (cells === undefined) return undefined
  try {
    // Keys that are equal in one codec version are equal in the other.
    return crc32c(rows === pairFormat ? pairOfCells(cells.with(1, '')).key : encodeRowKey(rows, cells, 1))
  } catch (thrown) {
    // The writer refuses this row, and says why.
    if (SandboxError.is(thrown, 'INVALID_ARGUMENT')) return undefined
    throw thrown
  }
}
