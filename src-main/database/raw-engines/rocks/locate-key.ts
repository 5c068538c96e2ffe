import type RocksDB from 'rocksdb-native'
import { compareBytes } from '#base/bytes/bytes'
import type { KeyPosition, SstFile } from '../raw-engine-properties'
import { parseCounters, parseSstFiles } from './rocks-inspection'

const STATS_LEVEL_OFF = 0
const STATS_LEVEL_COUNTERS = 1
const MAX_ATTEMPTS = 5
/** With so few files, all in level 0, RocksDB asks their filters without a look at their ranges (`FilePicker` in db/version_set.cc). */
const MAX_FILES_WITHOUT_RANGE_CHECK = 3

/** The work of one read, as RocksDB's statistics have counted it. */
export interface ReadCounts {
  readonly isInMemtable: boolean
  /** The files whose Bloom filter has ruled the key out. */
  readonly filteredFiles: number
  /** The files whose Bloom filter has let the key pass. */
  readonly passedFiles: number
  /** The data blocks that it needed, from the block cache or the disk. */
  readonly blocks: number
}

/**
 * Runs one point read or one seek while the statistics count. They count the whole database, including its compactions, so
 * two runs must agree. Returns undefined if other reads have disturbed too many. Only one call may run at a time.
 */
export async function countRead(session: RocksDB, read: () => Promise<unknown>): Promise<ReadCounts | undefined> {
  const readCounters = async () => parseCounters((await session.getProperty('rocksdb.options-statistics')) ?? '')
  const earlierCounts = new Set<string>()
  try {
    await session.setStatsLevel(STATS_LEVEL_COUNTERS)
    for (let attempt = 0; attempt <= MAX_ATTEMPTS; attempt++) {
      const before = await readCounters()
      await read()
      const after = await readCounters()
      const count = (name: string) => (after[`rocksdb.${name}`] ?? 0) - (before[`rocksdb.${name}`] ?? 0)
      if (count('number.multiget.keys.read') + count('number.db.seek') !== 1) continue
      const counts = {
        isInMemtable: count('memtable.hit') === 1,
        filteredFiles: count('bloom.filter.useful'),
        passedFiles: count('bloom.filter.full.positive'),
        blocks: count('block.cache.data.hit') + count('block.cache.data.miss'),
      }
      if (earlierCounts.has(JSON.stringify(counts))) return counts
      earlierCounts.add(JSON.stringify(counts))
    }
    return undefined
  } finally {
    await session.setStatsLevel(STATS_LEVEL_OFF)
  }
}

/** Returns the table files of a column family in the order of a read: level by level, and in level 0 the newest first. */
export const listFiles = async (session: RocksDB): Promise<readonly SstFile[]> =>
  parseSstFiles((await session.getProperty('rocksdb.sstables')) ?? '')

const covers = ({ smallestKey, largestKey }: SstFile, key: Uint8Array): boolean =>
  compareBytes(smallestKey, key) <= 0 && compareBytes(key, largestKey) <= 0

/** Returns the files whose Bloom filters a point read asks, in order, until it finds the key. */
export function candidateFiles(files: readonly SstFile[], key: Uint8Array): readonly SstFile[] {
  const checksRanges = files.length > MAX_FILES_WITHOUT_RANGE_CHECK || files.some(({ level }) => level > 0)
  return checksRanges ? files.filter((file) => covers(file, key)) : files
}

/** Finds where RocksDB stores a key. Returns undefined if there is no such key, or if other reads have disturbed the count. */
export async function locateKey(session: RocksDB, key: Uint8Array): Promise<KeyPosition | undefined> {
  if ((await session.get(key)) === null) return undefined
  const counts = await countRead(session, () => session.get(key))
  if (counts === undefined) return undefined
  if (counts.isInMemtable) return 'memtable'
  const askedFiles = candidateFiles(await listFiles(session), key).slice(0, counts.filteredFiles + counts.passedFiles)
  return askedFiles.filter((file) => covers(file, key)).length - 1
}
