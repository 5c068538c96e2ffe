import { MEBIBYTE } from '#base/budget'
import type { KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import type { RawSnapshot } from '#database/raw-engines/raw-engine'
import { text } from '#locales/database/text'
import { Op, type LockInfo, type WriteInfo } from '#proto/dingodb/store_pb'
import { toMapKey } from '../mvcc/newest-timestamp-cache'
import { decodeVersionKey, encodeRange, encodeVersionKey, versionTimestamp } from '../mvcc/version-codec'
import { isPutOrDelete, isBlockedBy, newestVisibleTs, type TransactionalRead } from './isolation'
import { readCommits, type CommitRecord } from './read-commits'
import { scanRows, type ScanLimits, type ScannedRows } from './scan-rows'
import {
  decodeLock,
  decodeWrite,
  lockKey,
  missingValueError,
  transactionFamilies as families,
} from './transaction-records'

/** The number of keys that `getMany` reads ahead. Callers stop at the first lock, or when their response is full. */
const KEYS_PER_BATCH = 1000
/** The records in one response must fit into the largest message. */
const MAX_RESPONSE_MEBIBYTES = 64
/** The overhead that is counted for each record, because each becomes several objects. */
const RECORD_OVERHEAD_BYTES = 100

/** A row, or the lock that prevents reading it. */
export type RowOrLock =
  | { readonly lock: LockInfo }
  /** Undefined if there is no row. */
  | { readonly lock?: undefined; readonly value: Uint8Array | undefined }

/** One page of a scan for locks. */
export interface ScannedLocks {
  readonly locks: readonly LockInfo[]
  /** Whether the limit was reached. */
  readonly hasMore: boolean
  /** The key of the last lock that was read, even if that is too new for `locks`. */
  readonly endKey: Uint8Array | undefined
}

/** Everything that is stored for some keys, in the order of each column family. */
export interface TransactionRecords {
  readonly values: ReadonlyArray<{ readonly key: Uint8Array; readonly startTs: bigint; readonly value: Uint8Array }>
  readonly locks: readonly LockInfo[]
  readonly writes: ReadonlyArray<{ readonly key: Uint8Array; readonly commitTs: bigint; readonly info: WriteInfo }>
}

/**
 * Reads rows, locks and versions that transactions have written. It needs a snapshot, because a lock and its commit
 * record change together.
 *
 * Every method throws SandboxError ENGINE_CORRUPTION for damaged records, and the errors of the engine.
 */
export class TransactionReader {
  readonly #snapshot: RawSnapshot
  #refCount = 1

  constructor(snapshot: RawSnapshot) {
    this.#snapshot = snapshot
  }

  /** Keeps the snapshot open until one more call of {@link release}. */
  retain(): this {
    this.#refCount += 1
    return this
  }

  /** Closes the snapshot, unless it is still retained. */
  async release(): Promise<void> {
    this.#refCount -= 1
    if (this.#refCount === 0) await this.#snapshot.close()
  }

  /** Returns the value of a key, or the lock that blocks the read. */
  async get(key: Uint8Array, read: TransactionalRead): Promise<RowOrLock> {
    for await (const [, result] of this.getMany([key], read)) return result
    return { value: undefined }
  }

  /** Yields the row or lock of each key, in the order of the keys. */
  async *getMany(
    keys: readonly Uint8Array[],
    read: TransactionalRead,
  ): AsyncGenerator<readonly [key: Uint8Array, found: RowOrLock], void, undefined> {
    const newestTs = newestVisibleTs(read)
    const isLast = ({ info }: CommitRecord) => isPutOrDelete(info)
    for (let from = 0; from < keys.length; from += KEYS_PER_BATCH) {
      const batch = keys.slice(from, from + KEYS_PER_BATCH)
      const locks = await this.#snapshot.getMany(batch.map(lockKey), { columnFamily: families.lock })
      const queries = new Map(batch.map((key) => [toMapKey(key), { key, newestTs, isLast }]))
      const commits = await readCommits(this.#snapshot, queries) // @stage rawEngine.get:getTransactional
      for (const [position, key] of batch.entries()) {
        const storedLock = locks[position]
        const lock = storedLock && decodeLock(storedLock)
        const info = commits.get(toMapKey(key))?.find(isLast)?.info
        if (lock !== undefined && isBlockedBy(lock, read)) yield [key, { lock }]
        else yield [key, { value: info && (await this.#valueOf(key, info)) }]
      }
    }
  }

  /** Reads rows in key order until a limit, the first lock that blocks the read, or the end of the range. */
  scan(range: KeyRange, read: TransactionalRead, limits: ScanLimits): Promise<ScannedRows> {
    return scanRows(this.#snapshot, range, read, limits)
  }

  /** Returns the locks of a range in key order, without those of transactions that began at or after `maxTs`. */
  async scanLocks(range: KeyRange, maxTs: bigint, limit: number): Promise<ScannedLocks> {
    const locks: LockInfo[] = []
    let endKey: Uint8Array | undefined
    for await (const { value } of this.#snapshot.iterate({ columnFamily: families.lock, range: encodeRange(range) })) {
      const lock = decodeLock(value)
      endKey = lock.key
      if (lock.lockTs < maxTs) locks.push(lock)
      if (locks.length === limit) return { locks, hasMore: true, endKey }
    }
    return { locks, hasMore: false, endKey }
  }

  /**
   * Returns the stored records from one version of a key up to another of the same or a later key, newer versions
   * first. Locks are selected by their keys alone.
   * @throws SandboxError INVALID_ARGUMENT if the records would not fit into a response
   */
  async scanRecords(
    start: { readonly key: Uint8Array; readonly ts: bigint },
    end: { readonly key: Uint8Array; readonly ts: bigint },
  ): Promise<TransactionRecords> {
    const versionRange = { start: encodeVersionKey(start.key, start.ts), end: encodeVersionKey(end.key, end.ts) }
    let bytes = 0
    const readFamily = async <Record>(columnFamily: string, decode: (entry: KeyValue) => Record): Promise<Record[]> => {
      const records: Record[] = []
      const range = columnFamily === families.lock ? { start: lockKey(start.key), end: lockKey(end.key) } : versionRange
      for await (const entry of this.#snapshot.iterate({ columnFamily, range })) {
        bytes += entry.key.length + entry.value.length + RECORD_OVERHEAD_BYTES
        if (bytes > MAX_RESPONSE_MEBIBYTES * MEBIBYTE) {
          throw new SandboxError(
            'INVALID_ARGUMENT',
            text('regionErrors.tooManyRecords', { size: MAX_RESPONSE_MEBIBYTES }),
          )
        }
        records.push(decode(entry))
      }
      return records
    }
    return {
      values: await readFamily(families.data, ({ key, value }) => ({
        key: decodeVersionKey(key),
        startTs: versionTimestamp(key),
        value,
      })),
      locks: await readFamily(families.lock, ({ value }) => decodeLock(value)),
      writes: await readFamily(families.write, ({ key, value }) => ({
        key: decodeVersionKey(key),
        commitTs: versionTimestamp(key),
        info: decodeWrite(value),
      })),
    }
  }

  async #valueOf(key: Uint8Array, { op, startTs, shortValue }: WriteInfo): Promise<Uint8Array | undefined> {
    if (op === Op.Delete) return undefined
    if (shortValue.length > 0) return shortValue
    const value = await this.#snapshot.get(encodeVersionKey(key, startTs), { columnFamily: families.data })
    if (value !== undefined) return value
    throw missingValueError(key, startTs)
  }
}
