import type { MessageInitShape } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import type { ManagedNode, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { KeyLoad } from '#database/store/inspection/key-load'
import type { MethodMetrics, StoreMetrics } from '#database/store/inspection/store-metrics'
import type { GetMetricsResponseSchema, MethodCountersSchema, RaftLogsSchema } from '#proto/sandbox/inspection_pb'
import type { EventLoopDelay } from '../node-status'

/** The engine's stats are cached, because reading them is expensive. */
const ENGINE_STATS_TTL_MS = 10_000

export interface NodeMetricsOptions {
  /**
   * A clock that keeps running while the node's clock is frozen. Otherwise a write that the user steps through would
   * count as thousands per second.
   */
  readonly clock: Clock
  readonly raftManager: RaftNodeManager
  readonly regionsWithoutRaft: () => ReadonlySet<number>
  readonly rawEngine: RawEngine
  /** The metrics of the store's RPCs, or undefined in a coordinator. */
  readonly calls: StoreMetrics | undefined
  readonly eventLoopDelay: () => EventLoopDelay
  readonly heapUsedBytes: () => number
}

interface EngineStats {
  readonly engineDiskBytes?: number
  readonly engineMemtableBytes?: number
  readonly enginePendingCompactionBytes?: number
}

/** A group that this node led when the metrics were last read. */
interface LedGroup {
  readonly term: number
  readonly committedIndex: number
}

/** Collects the metrics of a node. Reading resets no counter except the key loads, so readers do not disturb each other. */
export class NodeMetrics {
  readonly #options: NodeMetricsOptions
  #ledGroups = new Map<number, LedGroup>()
  #committedEntries = 0
  #loadsTakenAtMs: number
  #engineStatsCache: { readonly atMs: number; readonly stats: Promise<EngineStats> } | undefined

  constructor(options: NodeMetricsOptions) {
    this.#options = options
    this.#loadsTakenAtMs = options.clock.monotonicMs()
  }

  /**
   * Returns the current metrics. With `takesKeyLoads`, it also returns and resets the load per key range.
   * @throws SandboxError ENGINE_*
   */
  async read(takesKeyLoads = false): Promise<MessageInitShape<typeof GetMetricsResponseSchema>> {
    const { clock, calls, eventLoopDelay, heapUsedBytes } = this.#options
    const engineStats = await this.#cachedEngineStats()
    const delay = eventLoopDelay()
    return {
      methods: (calls?.calledMethods() ?? []).map(countersMessage),
      writtenRows: calls?.keyLoads.write.totalCount ?? 0,
      ...this.#raftMetrics(),
      ...engineStats,
      eventLoopDelayMeanMs: delay.meanMs,
      eventLoopDelayMaxMs: delay.maxMs,
      heapUsedBytes: heapUsedBytes(),
      readAtMs: clock.monotonicMs(),
      ...(takesKeyLoads && calls !== undefined && { keyLoads: this.#takeKeyLoads(calls) }),
    }
  }

  #takeKeyLoads({ keyLoads }: StoreMetrics) {
    const sinceMs = this.#loadsTakenAtMs
    this.#loadsTakenAtMs = this.#options.clock.monotonicMs()
    const take = (load: KeyLoad) =>
      load.take().map(({ range, count, keys }) => ({ startKey: range.start, endKey: range.end, count, keys }))
    return { spanMs: this.#loadsTakenAtMs - sinceMs, writes: take(keyLoads.write), reads: take(keyLoads.read) }
  }

  #raftMetrics() {
    const nonRaftRegionCount = this.#options.regionsWithoutRaft().size
    let regionCount = nonRaftRegionCount
    let largestLag = 0
    const ledGroups = new Map<number, LedGroup>()
    const logs = new LogCounts()
    const ledLogs = new LogCounts()
    for (const node of this.#options.raftManager.nodes) {
      const { lastIndex } = node.log
      regionCount += 1
      largestLag = Math.max(largestLag, lastIndex - node.applied.index)
      logs.add(node.id, lastIndex)
      if (!node.isLeader) continue
      ledGroups.set(node.regionId, this.#countCommitted(node))
      const { voters, learners } = node.membership
      for (const id of [...voters, ...learners]) ledLogs.add(id, lastIndex)
    }
    this.#ledGroups = ledGroups
    return {
      committedEntries: this.#committedEntries,
      regionCount,
      leaderCount: nonRaftRegionCount + ledGroups.size,
      largestLag,
      ...(logs.all[0] && { raftLogs: logs.all[0] }),
      ledLogs: ledLogs.all,
    }
  }

  /** Counts newly committed entries, but only if this node has led the group since the last read. */
  #countCommitted({ regionId, term, log, applied }: ManagedNode): LedGroup {
    const before = this.#ledGroups.get(regionId)
    // Applied entries are committed.
    const committedIndex = Math.min(applied.index, log.lastIndex)
    if (before?.term === term) this.#committedEntries += Math.max(0, committedIndex - before.committedIndex)
    return { term, committedIndex }
  }

  #cachedEngineStats(): Promise<EngineStats> {
    const nowMs = this.#options.clock.monotonicMs()
    if (this.#engineStatsCache === undefined || nowMs - this.#engineStatsCache.atMs >= ENGINE_STATS_TTL_MS) {
      const stats = readEngineStats(this.#options.rawEngine)
      const cacheEntry = { atMs: nowMs, stats }
      this.#engineStatsCache = cacheEntry
      stats.catch(() => {
        // A failure is not cached, so the next read tries again.
        if (this.#engineStatsCache === cacheEntry) this.#engineStatsCache = undefined
      })
    }
    return this.#engineStatsCache.stats
  }
}

/** Counts Raft logs and their entries for each node. */
class LogCounts {
  readonly #counts = new Map<number, { count: number; entries: number }>()

  add(nodeId: number, lastIndex: number): void {
    const nodeCounts = this.#counts.get(nodeId)
    if (nodeCounts === undefined) this.#counts.set(nodeId, { count: 1, entries: lastIndex })
    else {
      nodeCounts.count += 1
      nodeCounts.entries += lastIndex
    }
  }

  get all(): Array<MessageInitShape<typeof RaftLogsSchema>> {
    return [...this.#counts].map(([nodeId, counts]) => ({ nodeId, ...counts }))
  }
}

async function readEngineStats(rawEngine: RawEngine): Promise<EngineStats> {
  const { diskBytes, columnFamilies } = await rawEngine.properties()
  const inspection = rawEngine.supports.inspection ? await rawEngine.inspect() : undefined
  const memtableBytes = sum(columnFamilies.map((family) => family.memtableBytes))
  const pendingBytes = sum((inspection?.columnFamilies ?? []).map((family) => family.compaction.estimatedPendingBytes))
  return {
    ...(diskBytes !== undefined && { engineDiskBytes: diskBytes }),
    ...(memtableBytes !== undefined && { engineMemtableBytes: memtableBytes }),
    ...(pendingBytes !== undefined && { enginePendingCompactionBytes: pendingBytes }),
  }
}

/** Adds up the known values. Returns undefined if none is known. */
function sum(values: ReadonlyArray<number | undefined>): number | undefined {
  const knownValues = values.filter((value) => value !== undefined)
  return knownValues.length === 0 ? undefined : Math.round(knownValues.reduce((total, value) => total + value, 0))
}

function countersMessage({ method, latency, errors }: MethodMetrics): MessageInitShape<typeof MethodCountersSchema> {
  const buckets = latency.filledBuckets()
  return {
    method,
    calls: latency.count,
    errors,
    boundsMs: buckets.map(({ upToMs }) => upToMs),
    counts: buckets.map(({ count }) => count),
  }
}
