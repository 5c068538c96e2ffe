// The parts of rocksdb-native 3.18.1 that are used here. The package has no types.

declare module 'rocksdb-native' {
  /** A missing, null or empty bound is unlimited. */
  export interface RocksRange {
    readonly gt?: Uint8Array | null
    readonly gte?: Uint8Array | null
    readonly lt?: Uint8Array | null
    readonly lte?: Uint8Array | null
  }

  export interface RocksIteratorOptions {
    readonly reverse?: boolean
    /** False returns null for every value. Default true. */
    readonly values?: boolean
    /** Maximum number of entries per call of the thread pool. Default 8. */
    readonly capacity?: number
  }

  export interface RocksEntry {
    readonly key: Buffer
    readonly value: Buffer | null
  }

  /**
   * A streamx Readable. Do not change the memory of the bounds while it exists. The members below are internal, but the
   * only way to control how much to read. The pinned version and the conformance suite protect against changes.
   */
  export interface RocksIterator extends AsyncIterable<RocksEntry> {
    _open(callback: (error?: Error | null) => void): Promise<void>
    /** Pushes up to `_capacity` entries, then null if there were fewer. */
    _read(callback: (error?: Error | null) => void): Promise<void>
    _destroy(callback: (error?: Error | null) => void): Promise<void>
    /** The most entries of the next read. It must not exceed the iterator's `capacity` at its creation. */
    _capacity: number
    push: (entry: RocksEntry | null) => boolean
  }

  export interface BatchOptions {
    /** Initial number of operations. Default 8. */
    readonly capacity?: number
    /** Default false. */
    readonly autoDestroy?: boolean
  }

  export interface ReadBatch {
    /** Null if the key does not exist; settles after the flush. */
    get(key: Uint8Array): Promise<Buffer | null>
    flush(): Promise<void>
    /** Works like `flush`, but returns no promise. */
    tryFlush(): void
    destroy(): void
  }

  /** Does not copy keys and values. */
  export interface WriteBatch {
    tryPut(key: Uint8Array, value: Uint8Array): void
    tryDelete(key: Uint8Array): void
    tryDeleteRange(start: Uint8Array, end: Uint8Array): void
    /** Rejects with `Batch was not applied` and RocksDB's error as its cause. */
    flush(): Promise<void>
    destroy(): void
  }

  export interface RocksOptions {
    readonly columnFamilies?: readonly string[]
    /** Size at which a memtable is flushed. Default 64 MiB. */
    readonly writeBufferSize?: number
    readonly maxBackgroundJobs?: number
    /** Open table files. Default -1: unlimited. */
    readonly maxOpenFiles?: number
    /** Enables the property `rocksdb.options-statistics`. Default false. */
    readonly enableStatistics?: boolean
    /** The level of statistics, as in `setStatsLevel`. Default 1. */
    readonly statsLevel?: number
  }

  export interface SessionOptions {
    readonly columnFamily?: string
    /** True takes a snapshot, or shares that of the parent session. */
    readonly snapshot?: boolean
  }

  /** A session is a view with a column family and possibly a snapshot. */
  export default class RocksDB {
    constructor(path: string, options?: RocksOptions)
    /** Rejects with RocksDB's message and a libuv error code, mostly EIO or EINVAL. */
    ready(): Promise<void>
    session(options?: SessionOptions): RocksDB
    columnFamily(name: string): RocksDB
    /** The database first waits until every batch and iterator is destroyed. */
    close(): Promise<void>
    get(key: Uint8Array): Promise<Buffer | null>
    read(options?: BatchOptions): ReadBatch
    write(options?: BatchOptions): WriteBatch
    iterator(range: RocksRange, options?: RocksIteratorOptions): RocksIterator
    /** Flushes only the session's column family. */
    flush(): Promise<void>
    compact(): Promise<void>
    compactRange(start: Uint8Array | null, end: Uint8Array | null): Promise<void>
    approximateSize(
      start: Uint8Array,
      end: Uint8Array,
      options?: { readonly includeMemtables?: boolean },
    ): Promise<number>
    /** Undefined for an unknown property. */
    getProperty(name: string): Promise<string | undefined>
    /** 0 counts nothing, 1 only counts, higher levels also measure times. */
    setStatsLevel(level: number): Promise<void>

    /**
     * Read at each `tryPut`, `tryDelete` and `tryDeleteRange`. Internal, but the only way to write several families in
     * one batch.
     */
    _columnFamily: unknown
  }
}
