/** The metrics of a cluster over one sampling interval. */
export interface MetricsSample {
  /** Wall time at the end of the interval. */
  readonly atMs: number
  readonly intervalMs: number
  readonly stores: readonly StoreSample[]
  /** The replication lag of each store, even one that is down. Omits stores that have a leaderless region. */
  readonly entriesBehind: ReadonlyArray<{ readonly storeId: number; readonly entries: number }>
  /** The metrics of this program's process, or undefined for a remote cluster. */
  readonly host: HostSample | undefined
}

/** The metrics of one store over one sampling interval. */
export interface StoreSample {
  readonly storeId: number
  /** The rates and latencies of each method. */
  readonly methods: ReadonlyArray<{
    readonly method: string
    readonly perSecond: number
    readonly p50Ms: number | undefined
    readonly p95Ms: number | undefined
    readonly p99Ms: number | undefined
    readonly errorsPerSecond: number
  }>
  /** The rows that requests have written per second. A batch counts with all its rows. */
  readonly writtenRowsPerSecond: number | undefined
  readonly raft: {
    /** The entries committed per second in the groups that this store leads. */
    readonly committedPerSecond: number | undefined
    readonly leaderCount: number
    /** The largest number of entries that any replica has in its log, but has not applied. */
    readonly largestLag: number | undefined
  }
  readonly engine: {
    readonly diskBytes: number | undefined
    readonly memtableBytes: number | undefined
    readonly pendingCompactionBytes: number | undefined
  }
  readonly eventLoopMeanMs: number | undefined
  readonly eventLoopMaxMs: number | undefined
  readonly heapUsedBytes: number | undefined
}

/** The metrics of this program's own process. */
export interface HostSample {
  readonly residentBytes: number
  readonly heapUsedBytes: number
  readonly eventLoopMeanMs: number
  readonly eventLoopMaxMs: number
  /** The CPU usage, where 1 is one whole core. */
  readonly cpuShare: number
}
