import type { KeyValue } from '../../shared/bytes'
import type { KeyRange } from '../../shared/model/key-range'
import { Op } from '../../rpc/generated/dingodb/store_pb'
import { defaultColumnFamily } from '../../raw-engines/column-family'
import type { RawEngine } from '../../raw-engines/raw-engine'
import { decodeWrite, isTransactional, transactionFamilies } from '../transactions/transaction-records'
import { versionKeyAt, visibleValue } from './version-codec'

/** Where the versions of a region's keys are. */
export interface StoredVersions {
  readonly columnFamily: string
  /** Whether the key has a row if this is its newest version. An unread large value is empty, and may have expired. */
  readonly isVisible: (value: Uint8Array, nowMs: number) => boolean
  /** Values that are too long for `columnFamily`. */
  readonly longValues?: {
    readonly columnFamily: string
    /** Undefined if the value is in the version itself. */
    readonly keyOf: (version: KeyValue) => Uint8Array | undefined
  }
}

const ofPairs: StoredVersions = {
  columnFamily: defaultColumnFamily,
  isVisible: (value, nowMs) => value.length === 0 || visibleValue(value, nowMs) !== undefined,
}

/** A rollback says nothing about the row. Counts may be too high by those that never existed. */
const ofTransactions: StoredVersions = {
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

export const storedVersionsOf = (range: KeyRange): StoredVersions => (isTransactional(range) ? ofTransactions : ofPairs)

/** As estimated by the raw engine. @param encoded with encoded bounds */
export async function storedBytes(rawEngine: Pick<RawEngine, 'approximateSize'>, encoded: KeyRange): Promise<number> {
  // The first byte of an encoded key is that of the key.
  if (!isTransactional(encoded)) return rawEngine.approximateSize(encoded)
  const { write, data } = transactionFamilies
  const sizes = [write, data].map((columnFamily) => rawEngine.approximateSize(encoded, { columnFamily }))
  return (await Promise.all(sizes)).reduce((sum, bytes) => sum + bytes, 0)
}
