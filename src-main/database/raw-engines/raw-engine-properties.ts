/** The stats of one column family. A field is missing if the engine does not report it. */
export interface ColumnFamilyProperties {
  readonly name: string
  /** The estimated number of entries, which may include deleted and overwritten ones. */
  readonly estimatedEntries?: number
  /** The bytes in table files, or in memory for engines without files. */
  readonly storedBytes?: number
  /** The size of the data that is not in table files yet. */
  readonly memtableBytes?: number
}

/** The sizes and counts that every raw engine reports. */
export interface RawEngineProperties {
  readonly engine: string
  readonly directory?: string
  readonly columnFamilies: readonly ColumnFamilyProperties[]
  /** The size of all files in the directory. */
  readonly diskBytes?: number
  readonly openSnapshots: number
  readonly openIterators: number
  /** The number of calls in flight, not counting the call of `properties` itself. */
  readonly operationsUnderWay: number
  /** The library's own properties, by its names for them. */
  readonly native: Readonly<Record<string, string>>
}

/** A table file (SST) of RocksDB, or of a user's engine. */
export interface SstFile {
  /** The number in the file's name: 12 for `000012.sst`. In level 0, a newer file has a higher number. */
  readonly number: number
  /** The name that a user's engine has given. RocksDB's names follow from `number`. */
  readonly name?: string
  readonly level: number
  readonly bytes: number
  readonly smallestSequence?: bigint
  readonly largestSequence?: bigint
  readonly smallestKey: Uint8Array
  readonly largestKey: Uint8Array
  /** The other column family in which a shared file begins. Then `smallestKey` is only a bound. */
  readonly firstFamily?: string
  /** The other column family in which a shared file ends. Then `largestKey` is only a bound. */
  readonly lastFamily?: string
}

/** One level of RocksDB's LSM tree. */
export interface RocksLevel {
  readonly level: number
  readonly files: number
  readonly bytes: number
}

export interface RocksMemtables {
  readonly activeBytes?: number
  /** The size of the active memtable and of those that wait for a flush. */
  readonly unflushedBytes?: number
  readonly activeEntries?: number
  readonly immutableCount?: number
  readonly immutableEntries?: number
  readonly flushPending?: boolean
  /** The size at which a memtable is flushed. */
  readonly capacityBytes?: number
}

export interface RocksBlockCache {
  readonly capacityBytes?: number
  readonly usedBytes?: number
}

export interface RocksCompaction {
  /** The estimated bytes that must be rewritten until all levels have their target size. */
  readonly estimatedPendingBytes?: number
  /** The number of running compactions, in all column families. */
  readonly running?: number
  /** The number of running flushes, in all column families. */
  readonly runningFlushes?: number
}

export interface RocksColumnFamilyInspection {
  readonly name: string
  readonly levels: readonly RocksLevel[]
  readonly files: readonly SstFile[]
  readonly memtables: RocksMemtables
  readonly blockCache: RocksBlockCache
  readonly compaction: RocksCompaction
  readonly estimatedEntries?: number
  /** RocksDB's estimate of the size without deleted and overwritten data. */
  readonly estimatedLiveBytes?: number
  /** Missing if the engine does not count them. */
  readonly written?: WrittenBytes
}

export interface WalFile {
  readonly name: string
  readonly bytes: number
}

/** The internal state of RocksDB or of a user's engine, for display. A field is missing if the engine does not report it. */
export interface RocksInspection {
  /** The state of each column family, with the system family last. */
  readonly columnFamilies: readonly RocksColumnFamilyInspection[]
  readonly writeAheadLog: {
    readonly files: readonly WalFile[]
    readonly bytes: number
  }
}

/**
 * The location of a key: the memtable, or a file. The number is the file's position among those whose range covers the
 * key, in the order in which a read checks them.
 */
export type KeyPosition = 'memtable' | number

/** The bytes of the table files that a column family has got since the engine was opened. */
export interface WrittenBytes {
  readonly flushedBytes: number
  readonly compactedBytes: number
}
