/** Fields are missing if the engine does not report them. */
export interface ColumnFamilyProperties {
  readonly name: string
  /** May include deleted and overwritten entries. */
  readonly estimatedEntries?: number
  /** The bytes in table files, or in memory for engines without files. */
  readonly storedBytes?: number
  /** The size of the data that is not in table files yet. */
  readonly memtableBytes?: number
}

export interface RawEngineProperties {
  readonly engine: string
  /** Undefined for an engine without a directory. */
  readonly directory?: string
  readonly columnFamilies: readonly ColumnFamilyProperties[]
  /** Size of all files in the directory. */
  readonly diskBytes?: number
  readonly openSnapshots: number
  readonly openIterators: number
  /** Calls in flight, without this one. */
  readonly operationsUnderWay: number
  /** The library's own properties, by its names for them. */
  readonly native: Readonly<Record<string, string>>
}

export interface SstFile {
  /** The number in the file's name: 12 for `000012.sst`. */
  readonly number: number
  readonly level: number
  readonly bytes: number
  readonly smallestSequence: bigint
  readonly largestSequence: bigint
  readonly smallestKey: Uint8Array
  readonly largestKey: Uint8Array
}

export interface RocksLevel {
  readonly level: number
  readonly files: number
  readonly bytes: number
  /** Uncompressed by compressed size; undefined for an empty level. */
  readonly compressionRatio?: number
}

export interface RocksMemtables {
  readonly activeBytes?: number
  /** Includes memtables waiting for a flush. */
  readonly unflushedBytes?: number
  /** Includes memtables kept for readers. */
  readonly allBytes?: number
  readonly activeEntries?: number
  readonly activeDeletes?: number
  readonly immutableCount?: number
  readonly immutableEntries?: number
  readonly flushPending?: boolean
  /** A memtable of this size is flushed. */
  readonly capacityBytes?: number
}

export interface RocksBlockCache {
  readonly capacityBytes?: number
  readonly usedBytes?: number
  readonly pinnedBytes?: number
}

export interface RocksCompaction {
  readonly pending?: boolean
  /** The estimated bytes that must be rewritten until all levels have their target size. */
  readonly estimatedPendingBytes?: number
  /** The compactions that are running, in all column families. */
  readonly running?: number
  /** The flushes that are running, in all column families. */
  readonly runningFlushes?: number
  /** Current limit of the write rate; 0 if unlimited. */
  readonly delayedWriteBytesPerSecond?: number
  readonly writesStopped?: boolean
  /** The number of write stalls since opening, by RocksDB's name of the cause. */
  readonly stallCounts?: Readonly<Record<string, number>>
}

export interface RocksTables {
  readonly dataBlocks?: number
  readonly entries?: number
  readonly deletions?: number
  readonly rangeDeletions?: number
  readonly rawKeyBytes?: number
  readonly rawValueBytes?: number
  readonly indexBytes?: number
  readonly filterBytes?: number
}

export interface RocksColumnFamilyInspection {
  readonly name: string
  readonly levels: readonly RocksLevel[]
  readonly files: readonly SstFile[]
  readonly memtables: RocksMemtables
  readonly blockCache: RocksBlockCache
  readonly compaction: RocksCompaction
  readonly tables: RocksTables
  readonly estimatedEntries?: number
  /** Estimated by RocksDB, without deleted and overwritten data. */
  readonly estimatedLiveBytes?: number
  /** The level that level 0 is compacted into. */
  readonly baseLevel?: number
}

export interface WalFile {
  readonly name: string
  readonly number: number
  readonly bytes: number
}

/** Fields are missing if RocksDB does not report them. */
export interface RocksInspection {
  /** Includes the system family, as the last one. */
  readonly columnFamilies: readonly RocksColumnFamilyInspection[]
  readonly writeAheadLog: {
    readonly files: readonly WalFile[]
    readonly bytes: number
    /** Logs with lower numbers are obsolete. */
    readonly oldestNeededNumber?: number
  }
  readonly snapshots?: number
  readonly backgroundErrors?: number
}

/**
 * Where a key is: in the memtable, or in a file. The number is the file's position among those whose range covers the
 * key, in the order in which a read checks them.
 */
export type KeyPosition = 'memtable' | number
