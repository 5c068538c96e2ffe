// One store's copy of the cluster's data, and the two calls that read it on a follower, too.

import { compareBytes, keyAfter, largerKey, noBytes, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { decodeVersionKey, encodeRange, encodeVersionKey, versionTimestamp } from '#database/engine/mvcc/version-codec'
import {
  decodeLock,
  decodeWrite,
  transactionFamilies as families,
} from '#database/engine/transactions/transaction-records'
import { rangeContains, rangesOverlap } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { RawEngine, RawIterator, RawReader } from '#database/raw-engines/raw-engine'
import type { FakeRegion } from './regions'

/** The part of an engine from which a store answers. */
export type StoreData = RawReader & Pick<RawEngine, 'snapshot'>

/** How the data of one store differs from the cluster's. */
export interface DataDifferences {
  /** The first key whose block in an SST file is damaged. The block is in the family of raw rows, or in that of commits. */
  readonly damagedKey: Uint8Array | undefined
  /** The key at which that block ends. Default: the block has one key. */
  readonly damagedUntil: Uint8Array | undefined
  /** The stored keys that it lacks, each as the name of its family, if any, and its hex. */
  readonly lostKeys: ReadonlySet<string>
}

/**
 * Reads as a store with these differences. An iterator ends at a damaged block, and one that begins in it finds nothing. Neither
 * fails, because no read looks at its status (mvcc::Iterator::Status in mvcc/iterator.cc, TxnIterator in engine/txn_engine_helper.cc).
 */
export function withDifferences(data: StoreData, { damagedKey, damagedUntil, lostKeys }: DataDifferences): StoreData {
  if (damagedKey === undefined && lostKeys.size === 0) return data
  const block = damagedKey && { start: damagedKey, end: damagedUntil ?? keyAfter(damagedKey) }
  const blockIn = (family: string | undefined) =>
    family === undefined ? block : family === families.write ? block && encodeRange(block) : undefined
  const isLost = (key: Uint8Array, family = '') => lostKeys.has(family + bytesToHex(key))
  const wrap = (reader: RawReader): RawReader => {
    const get: RawReader['get'] = async (key, options) => {
      const damaged = blockIn(options?.columnFamily)
      const isHidden = isLost(key, options?.columnFamily) || (damaged !== undefined && rangeContains(damaged, key))
      return isHidden ? undefined : reader.get(key, options)
    }
    return {
      get,
      getMany: (keys, options) => Promise.all(keys.map((key) => get(key, options))),
      iterate(options = {}) {
        const damaged = blockIn(options.columnFamily)
        const { start = noBytes, end } = options.range ?? {}
        const meetsBlock = damaged !== undefined && end !== undefined && rangesOverlap({ start, end }, damaged)
        const iterator = reader.iterate(
          meetsBlock ? { ...options, range: { start, end: largerKey(start, damaged.start) } } : options,
        )
        return lostKeys.size === 0 ? iterator : filtered(iterator, (key) => !isLost(key, options.columnFamily))
      },
    }
  }
  return {
    ...wrap(data),
    snapshot() {
      const snapshot = data.snapshot()
      return { ...wrap(snapshot), close: () => snapshot.close() }
    },
  }
}

function filtered(iterator: RawIterator, keeps: (key: Uint8Array) => boolean): RawIterator {
  const next = async (): Promise<KeyValue | undefined> => {
    let entry = await iterator.next()
    while (entry !== undefined && !keeps(entry.key)) entry = await iterator.next()
    return entry
  }
  return {
    next,
    async nextPage() {
      for (;;) {
        const page = await iterator.nextPage()
        const kept = page.filter(({ key }) => keeps(key))
        if (kept.length > 0 || page.length === 0) return kept
      }
    },
    seek: (key) => iterator.seek(key),
    close: () => iterator.close(),
    async *[Symbol.asyncIterator]() {
      for await (const entry of iterator) if (keeps(entry.key)) yield entry
    },
  }
}

/** Raw rows are kept under their plain keys, and get the timestamp of their last write here. */
export async function entriesIn(
  data: RawReader,
  { range, writtenAt }: FakeRegion,
  columnFamily?: string,
): Promise<KeyValue[]> {
  const entries: KeyValue[] = []
  const options = columnFamily === undefined ? { range } : { columnFamily, range: encodeRange(range) }
  const iterator = data.iterate(options)
  for (let page = await iterator.nextPage(); page.length > 0; page = await iterator.nextPage()) entries.push(...page)
  if (columnFamily !== undefined) return entries
  return entries.map(({ key, value }) => ({ key: encodeVersionKey(key, writtenAt?.get(bytesToHex(key)) ?? 1n), value }))
}

/**
 * Counts the keys of the fullest column family and the bytes of all. `min_key` is the first key of the first family that has
 * one, and `max_key` the greatest of all; both are stored keys (GetRegionActualMetrics in server/debug_service.cc).
 */
export async function countReplica(data: RawReader, region: FakeRegion) {
  const { id, range } = region
  const read = (name?: string) => entriesIn(data, region, name)
  const byFamily = isTransactionalKey(range.start)
    ? await Promise.all([families.data, families.lock, families.write].map(read))
    : [[...(await read()), ...(await read(families.write))].sort((left, right) => compareBytes(left.key, right.key))]
  const entries = byFamily.flat()
  return {
    id: BigInt(id),
    rowCount: BigInt(Math.max(...byFamily.map(({ length }) => length))),
    regionSize: BigInt(entries.reduce((sum, { key, value }) => sum + key.length + value.length, 0)),
    ...(entries[0] && {
      minKey: entries[0].key,
      maxKey: entries.reduce((last, entry) => (compareBytes(entry.key, last.key) > 0 ? entry : last)).key,
    }),
  }
}

/** Returns the same part of each column family, and ignores the request's range (DumpRawKvRegion and DumpTxn in server/debug_service.cc). */
export async function dumpReplica(data: RawReader, region: FakeRegion, offset: number, limit: number) {
  const dump = async (family?: string) =>
    (await entriesIn(data, region, family))
      .slice(offset, offset + limit)
      .map(({ key, value }) => ({ key: decodeVersionKey(key), ts: versionTimestamp(key), value }))
  if (!isTransactionalKey(region.range.start)) return { kvs: await dump() }
  return {
    txn: {
      datas: await dump(families.data),
      locks: (await dump(families.lock)).map(({ key, value }) => ({ key, lockInfo: decodeLock(value) })),
      writes: (await dump(families.write)).map(({ key, ts, value }) => ({ key, ts, writeInfo: decodeWrite(value) })),
    },
  }
}
