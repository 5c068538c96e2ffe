// Scans the rows that transactions have committed. The scan follows the column family `write` page by page, and looks
// for locks only among the keys of each page. Every commit leaves the tombstone of its lock behind, so an iterator over
// all remaining locks would pass the tombstones of the rest of the region, again for each page.

import { compareBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import type { KeyRange } from '#database/model/key-range'
import type { RawReader } from '#database/raw-engines/raw-engine'
import { Op, type LockInfo } from '#proto/dingodb/store_pb'
import { AscendingReader } from '../mvcc/ascending-reader'
import { decodeVersionKey, encodeRange, isSameUserKey, versionKeyAt, versionTimestamp } from '../mvcc/version-codec'
import { isBlockedBy, isPutOrDelete, newestVisibleTs, type TransactionalRead } from './isolation'
import { decodeLock, decodeWrite, missingValueError, transactionFamilies as families } from './transaction-records'

/** The limits of one page. The row that reaches `bytes` is still included. */
export interface ScanLimits {
  readonly rows: number
  readonly bytes: number
  readonly keysOnly: boolean
}

/** One page of a transactional scan. */
export interface ScannedRows {
  readonly rows: readonly KeyValue[]
  /** The lock at which the scan stopped, if any. */
  readonly lock: LockInfo | undefined
  /** Whether a limit or a lock stopped the scan. As in DingoDB, it is also true if the last row filled the page. */
  readonly hasMore: boolean
  /** The key of the last row that was read, if that row filled the page. */
  readonly endKey: Uint8Array | undefined
}

/**
 * Reads rows in key order until a limit, the first lock that blocks the read, or the end of the range.
 * @throws SandboxError ENGINE_CORRUPTION for damaged records, and the errors of the engine
 */
export async function scanRows(
  snapshot: RawReader,
  range: KeyRange,
  read: TransactionalRead,
  limits: ScanLimits,
): Promise<ScannedRows> {
  const { start, end } = encodeRange(range)
  const writes = snapshot.iterate({ columnFamily: families.write, range: { start, end } })
  const longValues = new AscendingReader(snapshot, families.data, end)
  const newestTs = newestVisibleTs(read)
  const rows: KeyValue[] = []
  let bytes = 0
  let endKey: Uint8Array | undefined
  /** The last record that has decided whether its key has a row. */
  let decidingKey: Uint8Array = noBytes
  try {
    for (let locksStart = start; ;) {
      const page = await writes.nextPage()
      // Locks have the greatest timestamp, so the lock of a key comes before its commits.
      const locksEnd = page.at(-1)?.key ?? end
      const blocking = await findBlockingLock(snapshot, { start: locksStart, end: locksEnd }, read)
      locksStart = locksEnd
      for (const { key: storedKey, value: record } of page) {
        if (blocking !== undefined && compareBytes(blocking.storedKey, storedKey) < 0) break
        if (isSameUserKey(decidingKey, storedKey) || versionTimestamp(storedKey) > newestTs) continue
        const info = decodeWrite(record)
        if (!isPutOrDelete(info)) continue
        decidingKey = storedKey
        if (info.op === Op.Delete) continue
        // Like DingoDB, a full page still reports a lock that comes before the next row.
        if (endKey !== undefined) return { rows, lock: undefined, hasMore: true, endKey }
        const key = decodeVersionKey(storedKey)
        let value: Uint8Array | undefined = limits.keysOnly ? noBytes : info.shortValue
        if (!limits.keysOnly && value.length === 0)
          value = await readLongValue(snapshot, longValues, versionKeyAt(storedKey, info.startTs))
        if (value === undefined) throw missingValueError(key, info.startTs)
        rows.push({ key, value })
        bytes += key.length + value.length
        if (rows.length >= limits.rows || bytes >= limits.bytes) endKey = key
      }
      if (blocking !== undefined) return { rows, lock: blocking.lock, hasMore: true, endKey }
      if (page.length === 0) return { rows, lock: undefined, hasMore: endKey !== undefined, endKey }
    }
  } finally {
    await Promise.all([writes.close(), longValues.close()])
  }
}

async function findBlockingLock(
  snapshot: RawReader,
  range: KeyRange,
  read: TransactionalRead,
): Promise<{ readonly storedKey: Uint8Array; readonly lock: LockInfo } | undefined> {
  for await (const { key, value } of snapshot.iterate({ columnFamily: families.lock, range })) {
    const lock = decodeLock(value)
    if (isBlockedBy(lock, read)) return { storedKey: key, lock }
  }
  return undefined
}

/** Returns a value of the column family `data`. The iterator has skipped a large one, which might have been an old version. */
async function readLongValue(
  snapshot: RawReader,
  values: AscendingReader,
  storedKey: Uint8Array,
): Promise<Uint8Array | undefined> {
  const value = (await values.get(storedKey))?.value
  return value?.length === 0 ? snapshot.get(storedKey, { columnFamily: families.data }) : value
}
