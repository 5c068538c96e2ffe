import type { ColumnFamilyView, EngineView, KeyPlace, TableFileView } from '#tools/inspection/engines/engine'

const bytesOf = (text: string) => new TextEncoder().encode(text)

/** An SST file with text keys. */
export function someFile(name: string, level: number, from: string, to: string, bytes = 1024): TableFileView {
  return {
    name,
    level,
    bytes,
    smallestKey: bytesOf(from),
    largestKey: bytesOf(to),
    smallestText: from,
    largestText: to,
    endNames: [from, to],
    smallestSequence: '1',
    largestSequence: '9',
  }
}

export function someFamily(name: string, files: TableFileView[]): ColumnFamilyView {
  return {
    name,
    estimatedEntries: 1200,
    liveBytes: 4096,
    storedBytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    memtable: {
      activeBytes: 65_536,
      activeEntries: 70,
      immutableCount: 0,
      unflushedBytes: 65_536,
      capacityBytes: 16 * 1024 * 1024,
    },
    files,
    sortedRuns: {
      firstLevelFiles: files.filter(({ level }) => level === 0).length,
      levels: new Set(files.flatMap(({ level }) => (level === 0 ? [] : level))).size,
    },
    flushedBytes: undefined,
    compactedBytes: undefined,
    pendingCompactionBytes: 0,
    blockCache: { usedBytes: 1024, capacityBytes: 8_388_608 },
  }
}

/** A RocksDB engine. */
export function someEngine(families: ColumnFamilyView[], nodeId = 20001): EngineView {
  return {
    nodeId,
    takenAtMs: 1_000_000,
    engine: 'RocksDB',
    directory: `/data/store-${nodeId}/raw`,
    diskBytes: 123_456,
    openSnapshots: 0,
    openIterators: 1,
    columnFamilies: families,
    writeAheadLog: { bytes: 2048, files: [{ name: '000004.log', bytes: 2048 }] },
    runningCompactions: 0,
    runningFlushes: 0,
    oldVersions: { safePointMs: undefined, removedVersions: 0, removedBytes: 0 },
    native: { 'rocksdb.levelstats': 'Level Files Size(MB)', 'default/rocksdb.num-keys': '1200' },
  }
}

/**
 * A key in `default`.
 *
 * @param files whose range covers it
 * @param holder the one that has it
 */
export function somePlace(key: string, files: readonly string[], holder: string | undefined): KeyPlace {
  const storedKey = { bytes: bytesOf(key), text: key, parts: [], tableId: undefined, tableName: undefined }
  return {
    columnFamily: 'default',
    storedKey,
    value: Uint8Array.of(1, 2),
    valueBytes: 2,
    versionAtMs: undefined,
    timestamp: undefined,
    isDeletion: false,
    path: files.map((file) => ({ file, level: 0, hasKey: file === holder })),
  }
}
