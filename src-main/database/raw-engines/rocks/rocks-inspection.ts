import type RocksDB from 'rocksdb-native'
import { noBytes } from '#base/bytes/bytes'
import { hexToBytes } from '#base/bytes/hex'
import type { Disk } from '#base/env'
import { systemColumnFamily } from '../column-family'
import type {
  ColumnFamilyProperties,
  RocksBlockCache,
  RocksColumnFamilyInspection,
  RocksCompaction,
  RocksInspection,
  RocksLevel,
  RocksMemtables,
  SstFile,
  WalFile,
  WrittenBytes,
} from '../raw-engine-properties'

/**
 * The size of a memtable. RocksDB keeps two per family, and one process runs several stores. With RocksDB's own 64 MiB,
 * three stores that take writes hold more than 700 MiB.
 */
export const WRITE_BUFFER_BYTES = 16 * 1024 * 1024

/** Collects the state of RocksDB's memtables, levels and files. It blocks the thread for a few ms, so use it only for display. */
export async function inspectRocks(
  sessions: ReadonlyMap<string, RocksDB>,
  disk: Disk,
  directory: string,
  writtenByFamily: ReadonlyMap<string, WrittenBytes> | undefined,
): Promise<RocksInspection> {
  const columnFamilies: RocksColumnFamilyInspection[] = []
  for (const [name, session] of sessions) {
    const written = writtenByFamily && (writtenByFamily.get(name) ?? { flushedBytes: 0, compactedBytes: 0 })
    columnFamilies.push({ ...(await inspectFamily(name, session)), ...(written && { written }) })
  }
  columnFamilies.sort(
    (left, right) => Number(left.name === systemColumnFamily) - Number(right.name === systemColumnFamily),
  )
  const files = await listWalFiles(disk, directory)
  const writeAheadLog = { files, bytes: files.reduce((sum, file) => sum + file.bytes, 0) }
  return { columnFamilies, writeAheadLog }
}

async function inspectFamily(name: string, session: RocksDB): Promise<RocksColumnFamilyInspection> {
  const stat = (property: string): Promise<number | undefined> => numberProperty(session, `rocksdb.${property}`)
  const flag = async (property: string): Promise<boolean | undefined> => {
    const value = await stat(property)
    return value === undefined ? undefined : value !== 0
  }
  const files = parseSstFiles((await session.getProperty('rocksdb.sstables')) ?? '')
  return {
    name,
    levels: await inspectLevels(session, files),
    files,
    memtables: omitUndefined<RocksMemtables>({
      activeBytes: await stat('cur-size-active-mem-table'),
      unflushedBytes: await stat('cur-size-all-mem-tables'),
      activeEntries: await stat('num-entries-active-mem-table'),
      immutableCount: await stat('num-immutable-mem-table'),
      immutableEntries: await stat('num-entries-imm-mem-tables'),
      flushPending: await flag('mem-table-flush-pending'),
      capacityBytes: WRITE_BUFFER_BYTES,
    }),
    blockCache: omitUndefined<RocksBlockCache>({
      capacityBytes: await stat('block-cache-capacity'),
      usedBytes: await stat('block-cache-usage'),
    }),
    compaction: omitUndefined<RocksCompaction>({
      estimatedPendingBytes: await stat('estimate-pending-compaction-bytes'),
      running: await stat('num-running-compactions'),
      runningFlushes: await stat('num-running-flushes'),
    }),
    ...omitUndefined<Pick<RocksColumnFamilyInspection, 'estimatedEntries' | 'estimatedLiveBytes'>>({
      estimatedEntries: await stat('estimate-num-keys'),
      estimatedLiveBytes: await stat('estimate-live-data-size'),
    }),
  }
}

/** Returns the stats of each level. Sizes are summed from the files, because RocksDB's own table rounds to MiB. */
async function inspectLevels(session: RocksDB, files: readonly SstFile[]): Promise<RocksLevel[]> {
  const levels: RocksLevel[] = []
  for (const level of parseLevelStats((await session.getProperty('rocksdb.levelstats')) ?? '')) {
    const levelFiles = files.filter((file) => file.level === level)
    const bytes = levelFiles.reduce((sum, file) => sum + file.bytes, 0)
    levels.push({ level, files: levelFiles.length, bytes })
  }
  return levels
}

async function listWalFiles(disk: Disk, directory: string): Promise<WalFile[]> {
  const files: WalFile[] = []
  for (const { name } of await disk.list(directory)) {
    if (!/^\d+\.log$/.test(name)) continue
    const status = await disk.status(`${directory}/${name}`)
    if (status !== undefined) files.push({ name, bytes: status.size })
  }
  return files
}

const shownProperties = [
  'rocksdb.estimate-num-keys',
  'rocksdb.estimate-live-data-size',
  'rocksdb.total-sst-files-size',
  'rocksdb.cur-size-all-mem-tables',
  'rocksdb.num-immutable-mem-table',
  'rocksdb.compaction-pending',
  'rocksdb.estimate-pending-compaction-bytes',
  'rocksdb.block-cache-usage',
  'rocksdb.levelstats',
  'rocksdb.cfstats-no-file-histogram',
] as const

/** Returns a numeric property of RocksDB, or undefined if it is unknown or not a number. */
export async function numberProperty(session: RocksDB, name: string): Promise<number | undefined> {
  const text = await session.getProperty(name)
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : undefined
}

/** Returns a copy of an object without its undefined fields. */
export function omitUndefined<T extends object>(fields: { readonly [K in keyof T]: T[K] | undefined }): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T
}

export async function familyProperties(name: string, session: RocksDB): Promise<ColumnFamilyProperties> {
  return {
    name,
    ...omitUndefined<Omit<ColumnFamilyProperties, 'name'>>({
      estimatedEntries: await numberProperty(session, 'rocksdb.estimate-num-keys'),
      storedBytes: await numberProperty(session, 'rocksdb.total-sst-files-size'),
      memtableBytes: await numberProperty(session, 'rocksdb.cur-size-all-mem-tables'),
    }),
  }
}

/** Returns the RocksDB properties that are shown as raw text. */
export async function nativeProperties(session: RocksDB): Promise<Array<[name: string, value: string]>> {
  const properties: Array<[string, string]> = []
  for (const name of shownProperties) {
    const value = await session.getProperty(name)
    if (value !== undefined) properties.push([name, value])
  }
  return properties
}

// RocksDB reports many details only as text. These parsers skip what they do not recognize, so that a new format shows
// less data instead of wrong data.

const levelHeadingPattern = /^--- level (\d+) ---/
/** Matches a line such as `15:293762[7681 .. 10240]['6B3330' seq:7681, type:1 .. '6B3339' seq:10084, type:1](0)`. */
const fileLinePattern =
  /^\s*(\d+):(\d+)\[(\d+) \.\. (\d+)\]\['([0-9A-F]*)' seq:\d+, type:\d+ \.\. '([0-9A-F]*)' seq:\d+, type:\d+\]/

/** Parses `rocksdb.sstables`. */
export function parseSstFiles(text: string): SstFile[] {
  const files: SstFile[] = []
  let level: number | undefined
  for (const line of text.split('\n')) {
    const heading = levelHeadingPattern.exec(line)
    if (heading !== null) level = Number(heading[1])
    const match = fileLinePattern.exec(line)
    if (match === null || level === undefined) continue
    const [, number, bytes, smallestSequence, largestSequence, smallestKey, largestKey] = match as unknown as string[]
    files.push({
      number: Number(number),
      level,
      bytes: Number(bytes),
      smallestSequence: BigInt(smallestSequence as string),
      largestSequence: BigInt(largestSequence as string),
      smallestKey: hexToBytes(smallestKey as string) ?? noBytes,
      largestKey: hexToBytes(largestKey as string) ?? noBytes,
    })
  }
  return files
}

/** Returns the numbers of the levels in `rocksdb.levelstats`. */
export function parseLevelStats(text: string): number[] {
  const rows = text.split('\n').map((line) => /^\s*(\d+)\s+\d+\s+\d+\s*$/.exec(line)?.[1])
  return rows.filter((level) => level !== undefined).map(Number)
}

/** Parses the counters of `rocksdb.options-statistics`, without histograms. */
export function parseCounters(text: string): Record<string, number> {
  const counters: Record<string, number> = {}
  for (const [, name, count] of text.matchAll(/^([\w.-]+) COUNT : (\d+)$/gm)) {
    if (name !== undefined) counters[name] = Number(count)
  }
  return counters
}
