import type { KeyValue } from '#base/bytes/bytes'
import type { KeyRange } from '#database/model/key-range'
import { defaultColumnFamily } from '#database/raw-engines/column-family'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { Op } from '#proto/dingodb/store_pb'
import { decodeWrite, isTransactional, transactionFamilies } from '../transactions/transaction-records'
import { versionKeyAt, visibleValue } from './version-codec'

/** The location of values that are stored in another column family than their versions. */
interface ExternalValues {
  readonly columnFamily: string
  /** Returns the key of a version's value in that column family, or undefined if it has no value there. */
  readonly keyOf: (version: KeyValue) => Uint8Array | undefined
}

/** The way a region stores its versions, which differs between raw and transactional regions. */
export interface VersionLayout {
  readonly columnFamily: string
  /**
   * Whether a key has a row if `value` is its newest version. A large value that was not read is empty, and counts as
   * visible even if it has expired.
   */
  readonly isVisible: (value: Uint8Array, nowMs: number) => boolean
  /** The location of values that are too long for `columnFamily`. */
  readonly longValues?: ExternalValues
}

const rawLayout: VersionLayout = {
  columnFamily: defaultColumnFamily,
  isVisible: (value, nowMs) => value.length === 0 || visibleValue(value, nowMs) !== undefined,
}

/** The layout of transactional regions. A rollback record counts as visible, so counts can include rows that never existed. */
const transactionalLayout: VersionLayout = {
  columnFamily: transactionFamilies.write,
  isVisible: (value) => decodeWrite(value).op !== Op.Delete,
  longValues: {
    columnFamily: transactionFamilies.data,
    keyOf: ({ key, value }) => {
      const { op, startTs, shortValue } = decodeWrite(value)
      return op === Op.Put && shortValue.length === 0 ? versionKeyAt(key, startTs) : undefined
    },
  },
}

/** Returns how the region with this range stores its versions. */
export const versionLayoutOf = (range: KeyRange): VersionLayout =>
  isTransactional(range) ? transactionalLayout : rawLayout

/** Returns the raw engine's estimate of the size of a range with encoded bounds. */
export async function estimateStoredBytes(
  rawEngine: Pick<RawEngine, 'approximateSize'>,
  encodedRange: KeyRange,
): Promise<number> {
  // Encoding keeps the first byte of a key, so `isTransactional` also works on an encoded range.
  if (!isTransactional(encodedRange)) return rawEngine.approximateSize(encodedRange)
  const families = [transactionFamilies.write, transactionFamilies.data]
  const sizes = families.map((columnFamily) => rawEngine.approximateSize(encodedRange, { columnFamily }))
  return (await Promise.all(sizes)).reduce((sum, bytes) => sum + bytes, 0)
}
