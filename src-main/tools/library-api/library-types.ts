// The types that the package exports. Its declarations are generated from this file, which therefore imports no other
// types of the program than the error codes. docs/reference/library.md describes them for users.

import type { ErrorCode } from '#base/errors/error-codes'

/** The error of every function and method. Compare its `code`; the message may change. */
export interface SandboxError extends Error {
  readonly code: ErrorCode
  /** Facts about the failure, such as `regionId`. */
  readonly details: Readonly<Record<string, unknown>>
}

/** A key or a value. A string is encoded as UTF-8. In a table with columns, it names a row by its key, as in `get`. */
export type Bytes = string | Uint8Array

/**
 * A single value of a column. Results have a `bigint` for BIGINT, a `number` for other numbers except DECIMAL, a Buffer
 * for BINARY, and a string for texts, DECIMAL, dates and times. Arguments can also be the text of a value.
 */
export type Scalar = boolean | number | bigint | string | Uint8Array

/** A row by the names of its columns. A cell that cannot be decoded has its `problem` and `bytes`. */
export type TypedRow = Readonly<
  Record<
    string,
    Scalar | readonly Scalar[] | { readonly problem: string; readonly bytes: Uint8Array } | null | undefined
  >
>

/** A row that is written. Without a type of your own, the table checks it only when it runs. */
export type RowToWrite<Columns> = string extends keyof Columns ? object : Columns

/** The value of the key column, or a list with one value for each. */
export type RowKey = Scalar | readonly Scalar[]

/** The options of a write. */
export interface WriteOptions {
  /** The time after which the value expires. By default it never does, and a transactional table refuses it. */
  readonly ttlMs?: number | undefined
}

/** A node: its name, such as `S1` or `C2`, or its id, such as 20001. */
export type NodeName = string | number

/**
 * A raw engine: `rocksdb`, `level`, `memory`, the path or file URL of your module, or `exec:` and a command. Paths are
 * relative to the working directory. Your own engine runs in a child process with your permissions, and gets `settings` when it opens.
 */
export type RawEngine =
  | string
  | URL
  | { readonly engine: string | URL; readonly settings?: Readonly<Record<string, string>> | undefined }

/** The options of `startCluster`. */
export interface ClusterOptions {
  /** The number of stores, 1 to 9. Default: 3. */
  readonly stores?: number | undefined
  /** The number of coordinators, 1 to 5. Default: 3. */
  readonly coordinators?: number | undefined
  /** The raw engine of all nodes. Default: `rocksdb`. */
  readonly engine?: RawEngine | undefined
  /** Other raw engines for the last stores, one for each. */
  readonly storeEngines?: readonly RawEngine[] | undefined
  /** The modules of your own Engines, which all stores load. A table chooses one by its name. */
  readonly addedEngines?: ReadonlyArray<string | URL> | undefined
  /** A folder that keeps the data after `close`, and from which a later start continues. Default: a temporary one. */
  readonly directory?: string | undefined
  /** Whether a new cluster splits, merges and moves regions by itself. Default: false. */
  readonly schedulers?: boolean | undefined
  /** Whether other accounts of this machine, as in containers, may connect. Linux refuses them by default. */
  readonly allowOtherAccounts?: boolean | undefined
  /** The time limit of each operation of `client`. Default: 10,000. */
  readonly timeoutMs?: number | undefined
}

/** The members that a real and a simulated cluster share, so that one test runs on both. */
export interface ClusterUnderTest extends ClusterFaults {
  /** A client that may change this cluster. It closes with the cluster. */
  readonly client: Client
  /** Returns the coordinators and then the stores, with their present state. */
  nodes(): readonly ClusterNode[]
  /** Runs `work` while random faults hit the calls of `client`. It repairs them before it returns the result of `work`. */
  withFaults<Result>(work: () => Result | PromiseLike<Result>): Promise<Result>
}

/** A running cluster with real disks and real connections. */
export interface Cluster extends ClusterUnderTest, AsyncDisposable {
  /** The `host:port` of each node, in the order of their ids. DingoDB's SDKs need those of the coordinators. */
  readonly addresses: { readonly coordinators: readonly string[]; readonly stores: readonly string[] }
  /** The folder with the data of all nodes. */
  readonly directory: string
  /**
   * Serves all screens for this cluster on 127.0.0.1 until it closes, and returns their address. An address opens one
   * browser; call it again for another.
   */
  watch(options?: WatchOptions): Promise<string>
  /** Stops all nodes, frees their ports and threads, and deletes a temporary folder. It may be called twice. */
  close(): Promise<void>
}

/** The options of {@link Cluster.watch}. */
export interface WatchOptions {
  /**
   * Whether to print the address to standard error, and to resolve only when you click "Continue the test" there, or the
   * cluster closes. Default: false.
   */
  readonly wait?: boolean | undefined
}

/** The faults that a test can cause. */
export interface ClusterFaults {
  /** Ends a node at once, without notice to the others. */
  kill(node: NodeName): Promise<void>
  /** Stops a node after it has handed over its leaderships. */
  stop(node: NodeName): Promise<void>
  /** Starts a node that is down, and resolves when it runs. */
  start(node: NodeName): Promise<void>
  /** Stops a node if it runs, and starts it. */
  restart(node: NodeName): Promise<void>
  /** Freezes a node: it neither processes nor sends anything until it is resumed. */
  pause(node: NodeName): Promise<void>
  /** Lets a paused node continue. */
  resume(node: NodeName): Promise<void>
  /**
   * Drops the messages between two nodes, or between one node and all others. Clients still reach them. With `oneWay`,
   * only messages from the first node to the second are lost.
   */
  disconnect(node: NodeName, other?: NodeName, options?: { readonly oneWay?: boolean | undefined }): Promise<void>
  /** Delays the messages from one node to another by up to 60,000 ms. 0 ends the delay. */
  delay(from: NodeName, to: NodeName, delayMs: number): Promise<void>
  /** Reconnects all nodes, and ends the delays of their messages. */
  reconnect(): Promise<void>
  /** Delays each sync of a node's Raft log by up to 10,000 ms. 0 ends the delay. */
  slowDisk(node: NodeName, delayMs: number): Promise<void>
  /** Ends all faults: it reconnects, resumes and starts nodes, and ends the delays. */
  repair(): Promise<void>
}

/** A node of a {@link Cluster}. */
export interface ClusterNode {
  /** Its name, such as `S1` or `C2`. */
  readonly name: string
  readonly id: number
  readonly role: 'coordinator' | 'store'
  /** Its state, such as `running`, `paused`, `stopped`, `killed` or `failed`. */
  readonly state: string
  /** The `host:port` at which it serves clients. */
  readonly address: string
}

/** The options of `connect`. */
export interface ConnectOptions {
  /** Whether the client may change the cluster. Without it, a change fails with CLIENT_READ_ONLY. Default: false. */
  readonly allowChanges?: boolean | undefined
  /** The time limit of each operation. Default: 10,000, and scans, `putMany` and `putRows` also wait for DingoDB's elections. */
  readonly timeoutMs?: number | undefined
  /** The addresses to use in place of those that nodes announce, such as `{ '172.17.0.2:20001': '127.0.0.1:20001' }`. */
  readonly addresses?: Readonly<Record<string, string>> | undefined
}

/** A client of a cluster of this program, or of DingoDB. */
export interface Client extends AsyncDisposable {
  /** Returns the names of all tables without vectors, as {@link table} takes them. */
  tables(): Promise<readonly string[]>
  /**
   * Finds a table by its name, which can be `SCHEMA.NAME`. Tables of DingoDB's SQL layer can only be read.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  table<Columns = TypedRow>(name: string): Promise<Table<Columns>>
  /**
   * Creates a table, and resolves when each of its regions has a leader.
   * @throws SandboxError INVALID_ARGUMENT; DINGODB_ERROR if it exists
   */
  createTable<Columns = TypedRow>(name: string, options?: TableOptions): Promise<Table<Columns>>
  /**
   * Runs `work` in a transaction and commits it. After a conflict with another transaction, `work` runs again. If it
   * throws, nothing is written.
   * @throws SandboxError CLIENT_CONFLICT at the end of the time limit; CLIENT_OUTCOME_UNKNOWN; the error of `work`
   */
  transaction<Result>(work: (transaction: Transaction) => Promise<Result>): Promise<Result>
  /** Examines the cluster as the command `doctor` does. It takes 10 to 30 s if something must be confirmed. */
  doctor(): Promise<Diagnosis>
  /** Closes the connections. Running operations fail with CLIENT_CLOSED, and sent writes with CLIENT_OUTCOME_UNKNOWN. */
  close(): Promise<void>
}

/** The options of a new table. */
export interface TableOptions {
  /** The SQL type of each column, such as `{ id: 'BIGINT', name: 'VARCHAR' }`. Default: a table of keys and values. */
  readonly columns?: Readonly<Record<string, string>> | undefined
  /** The names of the key columns. Default: the first column. */
  readonly key?: readonly string[] | undefined
  /** The ascending keys, or values of the first key column, at which each region but the first begins. Default: one region. */
  readonly splitAt?: readonly Scalar[] | undefined
  /** The number of replicas of each region. Default: 3, or the number of stores if there are fewer. */
  readonly replicas?: number | undefined
  /** Whether its rows can be part of a transaction. Default: false. */
  readonly transactional?: boolean | undefined
  /** The Engine: `raft`, which is the default, `rocks`, `memory`, or the name of one of `addedEngines`. */
  readonly engine?: string | undefined
}

/** The keys of a scan. By default, it reads the whole table. */
export interface ScanOptions {
  /** The first key. */
  readonly start?: Bytes | undefined
  /** The key before which the scan ends. */
  readonly end?: Bytes | undefined
  /**
   * The conditions that rows must meet, such as `city = Ulm and age >= 30`. The operators are `=`, `!=`, `<`, `<=`, `>`, `>=`,
   * `contains`, `is null` and `is not null`. A table without columns has `key` and `value`. Put a text of unknown origin in
   * double quotes, and double those in it.
   */
  readonly where?: string | undefined
  /** True lets `where` read more than a million rows of a remote cluster. Otherwise it fails there with CLIENT_INCOMPLETE_READ. */
  readonly readAll?: boolean | undefined
  /** False accepts the rows of DingoDB even if they are short of its count. The default is true. */
  readonly compareReplicas?: boolean | undefined
}

/** The rows of `scanRows`. A bound can have the values of only the first key columns. */
export interface RowScanOptions extends Omit<ScanOptions, 'start' | 'end'> {
  readonly start?: RowKey | undefined
  /** The key before which the scan ends. */
  readonly end?: RowKey | undefined
}

/** A row as a scan yields it. */
export interface Row {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/**
 * A table. Its methods retry while a region has no leader, until the client's time limit ends with CLIENT_TIMED_OUT.
 * `Columns` is your type of its rows, which is not compared with the table's columns.
 */
export interface Table<Columns = TypedRow> {
  readonly name: string
  /** The columns with their SQL types and their places in the key, or undefined in a table of keys and values. */
  readonly columns:
    | ReadonlyArray<{ readonly name: string; readonly type: string; readonly keyPosition: number | undefined }>
    | undefined
  /**
   * Writes a value. With `ttlMs`, it expires after that time.
   * @throws SandboxError CLIENT_OUTCOME_UNKNOWN if the answer is lost, so that it may or may not have been written
   */
  put(key: Bytes, value: Bytes, options?: WriteOptions): Promise<void>
  /** Writes a value unless the key has one, atomically, and returns whether it wrote. @throws as {@link put} */
  putIfAbsent(key: Bytes, value: Bytes, options?: WriteOptions): Promise<boolean>
  /**
   * Writes a value if the key has the expected one, atomically, and returns whether it wrote.
   * @param expected undefined or null if the key must have no value
   * @param value null deletes the key
   * @throws as {@link put}; INVALID_ARGUMENT for an empty value, which DingoDB's protocol cannot compare
   */
  compareAndSet(
    key: Bytes,
    expected: Bytes | null | undefined,
    value: Bytes | null,
    options?: WriteOptions,
  ): Promise<boolean>
  /** Writes pairs. Only in a transactional table is that atomic; in others, some may be written after an error. */
  putMany(pairs: Iterable<readonly [key: Bytes, value: Bytes]>, options?: WriteOptions): Promise<void>
  /** Returns the value of each key, in their order. Only in a transactional table are all from the same moment. */
  getMany(keys: Iterable<Bytes>): Promise<Array<Uint8Array | undefined>>
  /** Works like {@link put} in a table with columns. It writes the whole row, and missing columns are NULL. */
  putRow(row: RowToWrite<Columns>, options?: WriteOptions): Promise<void>
  /** Works like {@link putIfAbsent} in a table with columns. */
  putRowIfAbsent(row: RowToWrite<Columns>, options?: WriteOptions): Promise<boolean>
  /** Works like {@link putMany} in a table with columns. */
  putRows(rows: Iterable<RowToWrite<Columns>>, options?: WriteOptions): Promise<void>
  /** Works like {@link get} in a table with columns. */
  getRow(key: RowKey): Promise<Columns | undefined>
  /** Works like {@link getMany} in a table with columns. */
  getRows(keys: Iterable<RowKey>): Promise<Array<Columns | undefined>>
  /** Works like {@link delete} in a table with columns. */
  deleteRow(key: RowKey): Promise<boolean>
  /** Works like {@link scan} in a table with columns. */
  scanRows(options?: RowScanOptions): Scan<Columns>
  /** Returns the value of a key, or undefined if it has none. */
  get(key: Bytes): Promise<Uint8Array | undefined>
  /** Deletes a key, and returns whether it had a value. @throws as {@link put} */
  delete(key: Bytes): Promise<boolean>
  /**
   * Yields the rows as they were when the scan began, in key order. A table with hash partitions yields one after another.
   * @throws SandboxError CLIENT_INCOMPLETE_READ at the end of the loop if rows were missing
   */
  scan(options?: ScanOptions): Scan
  /** Returns the regions in key order. */
  regions(): Promise<readonly Region[]>
  /** Returns the store that leads the region of a key. During an election, it waits for the winner. */
  leaderOf(key: RowKey): Promise<string>
  /** Splits the region of a key before that key, and returns the id of the new region, which gets the smaller keys. */
  split(key: RowKey): Promise<number>
  /**
   * Moves a replica of one of the table's regions. With `to` alone, the region gets one more; with `from` alone, one fewer.
   * @throws SandboxError CLIENT_UNSAFE_MOVE if a replica in DingoDB lacks rows, or cannot be checked
   */
  move(
    regionId: number,
    stores: { readonly from?: NodeName | undefined; readonly to?: NodeName | undefined },
  ): Promise<void>
  /**
   * Writes a value as {@link put} does, and returns its stages on all nodes. It needs a cluster of this program on this machine.
   * @throws SandboxError TRACING_BUSY while a window or another program traces the cluster
   */
  tracePut(key: Bytes, value: Bytes): Promise<Trace>
  /** Reads a value as {@link get} does, and returns it with its stages. It needs what {@link tracePut} needs. */
  traceGet(key: Bytes): Promise<Trace & { readonly value: Uint8Array | undefined }>
  /** Drops the table with its rows. In a cluster of this program, it waits until a majority of the stores have deleted them. */
  drop(): Promise<void>
}

/** A region of a table. Stores have their names in a cluster of this program, and their ids in DingoDB. */
export interface Region {
  readonly id: number
  /** Its first key, which is empty at the start of the table or of a hash partition. */
  readonly start: Uint8Array
  /** The key before which it ends, or undefined at the end of the table or of a hash partition. */
  readonly end: Uint8Array | undefined
  readonly stores: readonly string[]
  /** The leader that the stores confirm, if there is one. */
  readonly leader: string | undefined
}

/** The rows of a table. */
export interface Scan<Item = Row> extends AsyncIterableIterator<Item> {
  /** After the loop, the sentences that say what DingoDB does not guarantee for these rows. Our own clusters have none. */
  readonly notes: readonly string[]
}

/** A transaction over rows of any transactional tables. It sees its own writes, and no later commits of others. */
export interface Transaction {
  get<Columns>(table: Table<Columns>, key: Bytes): Promise<Uint8Array | undefined>
  put<Columns>(table: Table<Columns>, key: Bytes, value: Bytes): Promise<void>
  delete<Columns>(table: Table<Columns>, key: Bytes): Promise<void>
  scan<Columns>(table: Table<Columns>, options?: ScanOptions): AsyncIterableIterator<Row>
  getRow<Columns>(table: Table<Columns>, key: RowKey): Promise<Columns | undefined>
  putRow<Columns>(table: Table<Columns>, row: RowToWrite<Columns>): Promise<void>
  deleteRow<Columns>(table: Table<Columns>, key: RowKey): Promise<void>
  scanRows<Columns>(table: Table<Columns>, options?: RowScanOptions): AsyncIterableIterator<Columns>
}

/** The stages through which one request went. */
export interface Trace {
  readonly stages: ReadonlyArray<{
    /** The name of the stage, such as `raft.send`. */
    readonly stage: string
    /** The node on which it ran, such as `S1`, or `client`. */
    readonly node: string
    /** The time from the start of the request to the start of the stage. */
    readonly atMs: number
    /** A sentence that says why it ran. */
    readonly cause: string
  }>
}

/** The result of {@link Client.doctor}. */
export interface Diagnosis {
  /** `incomplete` means that nothing was found, but a check could not be made. */
  readonly verdict: 'healthy' | 'problems' | 'incomplete'
  /** The problems and warnings, the most serious first. */
  readonly findings: ReadonlyArray<{
    readonly severity: 'error' | 'warning'
    /** The kind of the problem, such as `store-down`. Unlike the sentences, it does not change. */
    readonly problem: string
    readonly message: string
    readonly details: readonly string[]
    readonly advice: string
    readonly regionIds: readonly number[]
    readonly storeIds: readonly number[]
  }>
}

/** A kind of test. */
export type RunName =
  | 'differential'
  | 'conformance'
  | 'power-loss'
  | 'disk-faults'
  | 'corruption'
  | 'concurrency'
  | 'volume'
  | 'resources'

/** The options of both a test and a replay. */
interface CommonOptions {
  /** The settings that the engine gets when it opens. */
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** The files and folders that a module may read and change. With `['all']`, it has all your permissions. */
  readonly allow?: readonly string[] | undefined
  /** A signal that ends the test and its processes, such as the one that the test runner passes. */
  readonly signal?: AbortSignal | undefined
}

/** The options of a search for defects, as with `engine test`. */
export interface SearchOptions extends CommonOptions {
  /** The runs to start. Default: all. */
  readonly only?: readonly RunName[] | undefined
  /** The runs to leave out. */
  readonly skip?: readonly RunName[] | undefined
  /** The time for each run, in whole seconds. Default: 10 or 20, depending on the run; a replicated Engine gets 20 seeds. */
  readonly seconds?: number | undefined
  /** The seed from which each run counts upwards. Default: `DINGO_SANDBOX_FIRST_SEED`, or else a random one. */
  readonly firstSeed?: number | undefined
  /** The file system, which decides what a power loss can destroy. Default: `ext4`. */
  readonly fileSystem?: 'ext4' | 'strict' | undefined
  readonly replay?: undefined
}

/** The options of a replay, as with `engine replay`. */
export interface ReplayOptions extends CommonOptions {
  /** The text of an `.ops` file. */
  readonly replay: string
}
