// The public parts of rocksdb-native 3.18.1 that are used here. The package has no types.

declare module 'rocksdb-native' {
  /** The bounds of an iteration. A missing, null or empty bound is unlimited. */
  export interface RocksRange {
    readonly gt?: Uint8Array | null
    readonly gte?: Uint8Array | null
    readonly lt?: Uint8Array | null
    readonly lte?: Uint8Array | null
  }

  export interface RocksIteratorOptions {
    readonly reverse?: boolean
    /** Whether to read values. If not, each value is null. Default true. */
    readonly values?: boolean
    /** The maximum number of entries per call of the thread pool. Default 8. */
    readonly capacity?: number
  }

  export interface RocksEntry {
    readonly key: Buffer
    readonly value: Buffer | null
  }

  export interface BatchOptions {
    /** The number of operations for which the batch initially has room. Default 8. */
    readonly capacity?: number
    /** Whether the batch destroys itself after its flush. Default false. */
    readonly autoDestroy?: boolean
  }

  export interface ReadBatch {
    /** Queues a read, which resolves after the flush with the value, or with null if the key does not exist. */
    get(key: Uint8Array): Promise<Buffer | null>
    flush(): Promise<void>
    /** Works like `flush`, but returns no promise. */
    tryFlush(): void
    destroy(): void
  }

  /** A batch of writes. It does not copy keys and values. */
  export interface WriteBatch {
    tryPut(key: Uint8Array, value: Uint8Array): void
    tryDelete(key: Uint8Array): void
    tryDeleteRange(start: Uint8Array, end: Uint8Array): void
    /** Applies the batch. It rejects with `Batch was not applied` and RocksDB's error as the cause. */
    flush(): Promise<void>
    destroy(): void
  }

  /** An encoding as in the package compact-encoding. `preencode` adds the length to `end`, and `encode` then fills `buffer`. */
  export interface KeyEncoding {
    preencode(state: { end: number }, key: string): void
    encode(state: { start: number; readonly buffer: Buffer }, key: string): void
  }

  export interface RocksOptions {
    readonly keyEncoding?: KeyEncoding
    readonly columnFamilies?: readonly string[]
    /** The size at which a memtable is flushed. Default 64 MiB. */
    readonly writeBufferSize?: number
    readonly maxBackgroundJobs?: number
    /** The maximum number of open table files. The default, -1, is unlimited. */
    readonly maxOpenFiles?: number
    /** Whether to enable the property `rocksdb.options-statistics`. Default false. */
    readonly enableStatistics?: boolean
    /** The level of statistics, as in `setStatsLevel`. Default 1. */
    readonly statsLevel?: number
  }

  export interface SessionOptions {
    readonly columnFamily?: string
    /** Null makes keys bytes. By default, the encoding is inherited. */
    readonly keyEncoding?: null
    /** Whether to take a snapshot, or to share that of the parent session if it has one. */
    readonly snapshot?: boolean
  }

  /** A database, or a session of one: a view with a column family and possibly a snapshot. */
  export default class RocksDB {
    constructor(path: string, options?: RocksOptions)
    /** Resolves when the database is open. It rejects with RocksDB's message and a libuv error code, mostly EIO or EINVAL. */
    ready(): Promise<void>
    session(options?: SessionOptions): RocksDB
    columnFamily(name: string): RocksDB
    /** Closes the session or database. A database first waits until every batch and iterator is destroyed. */
    close(): Promise<void>
    get(key: Uint8Array): Promise<Buffer | null>
    read(options?: BatchOptions): ReadBatch
    write(options?: BatchOptions): WriteBatch
    /** Returns a streamx Readable. Do not change the memory of the bounds while it exists. */
    iterator(range: RocksRange & RocksIteratorOptions, options?: RocksIteratorOptions): AsyncIterable<RocksEntry>
    /** Flushes only the session's column family. */
    flush(): Promise<void>
    compact(): Promise<void>
    /** Like `approximateSize`, it encodes its bounds with the `keyEncoding` of the database, and not of the session. */
    compactRange(start: string, end: string): Promise<void>
    approximateSize(start: string, end: string, options?: { readonly includeMemtables?: boolean }): Promise<number>
    /** Returns a RocksDB property, or undefined for an unknown name. */
    getProperty(name: string): Promise<string | undefined>
    /** Sets the level of statistics: 0 counts nothing, 1 only counts, and higher levels also measure times. */
    setStatsLevel(level: number): Promise<void>
  }
}
