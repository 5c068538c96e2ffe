import type { EventLoopDelay } from '#database/cluster/node/node-status'
import type { ProcessMetrics } from '#database/cluster/process-metrics'
import type { GetMetricsResponse, MethodCounters, RaftLogs } from '#proto/sandbox/inspection_pb'
import type { HostSample, MetricsSample, StoreSample } from '#tools/inspection/metrics/metrics'

/** The period for which every sample is kept. Older ones are downsampled. */
export const FULL_RESOLUTION_MS = 60_000
export const DOWNSAMPLED_INTERVAL_MS = 10_000
export const RETENTION_MS = 3_600_000

/** All counters at one moment. */
export interface MetricsReading {
  /** The monotonic time of the reading. */
  readonly takenMs: number
  /** The wall time of the reading. */
  readonly atMs: number
  readonly host: ProcessMetrics
  readonly eventLoopDelay: EventLoopDelay
  /** The metrics of the stores that answered, by store id. */
  readonly stores: ReadonlyMap<number, GetMetricsResponse>
}

interface TimedSample {
  /** The monotonic time at which the sample ends. */
  readonly endMs: number
  readonly sample: MetricsSample
}

/**
 * Keeps every sample of the last minute, and one for every ten seconds of the last hour. A downsampled one has the true
 * rates and latencies of its ten seconds, because it is calculated from the counters.
 */
export class MetricsSamples {
  #lastReading: MetricsReading
  #lastDownsampledReading: MetricsReading
  #recentSamples: readonly TimedSample[] = []
  #coarseSamples: readonly TimedSample[] = []
  /** The last known Raft logs by store id, including those of stores that no longer answer. */
  readonly #logs = new Map<number, RaftLogs>()

  constructor(firstReading: MetricsReading) {
    this.#lastReading = firstReading
    this.#lastDownsampledReading = firstReading
  }

  /** The samples, oldest first, without gaps and overlaps. */
  get all(): readonly MetricsSample[] {
    const firstRecentEndMs = this.#recentSamples[0]?.endMs ?? 0
    const olderSamples = this.#coarseSamples.filter(({ endMs }) => endMs < firstRecentEndMs)
    return [...olderSamples, ...this.#recentSamples].map(({ sample }) => sample)
  }

  /** Adds a reading, and returns the sample for the time since the previous one. */
  add(reading: MetricsReading): MetricsSample {
    const endMs = reading.takenMs
    for (const [storeId, { raftLogs }] of reading.stores) if (raftLogs) this.#logs.set(storeId, raftLogs)
    const entriesBehind = entriesBehindLeaders(this.#logs, reading)
    const sample = { ...sampleBetween(this.#lastReading, reading), entriesBehind }
    this.#lastReading = reading
    if (endMs - this.#lastDownsampledReading.takenMs >= DOWNSAMPLED_INTERVAL_MS) {
      this.#coarseSamples = [
        ...this.#coarseSamples.filter((entry) => entry.endMs > endMs - RETENTION_MS),
        { endMs, sample: { ...sampleBetween(this.#lastDownsampledReading, reading), entriesBehind } },
      ]
      this.#lastDownsampledReading = reading
    }
    const cutoffMs =
      this.#coarseSamples.findLast((entry) => entry.endMs <= endMs - FULL_RESOLUTION_MS)?.endMs ?? -Infinity
    this.#recentSamples = [...this.#recentSamples.filter((entry) => entry.endMs > cutoffMs), { endMs, sample }]
    return sample
  }
}

/**
 * Returns how many log entries each store is behind its leaders. It omits a store unless its number of logs matches the
 * leaders' reports, as when a region has no leader, or two.
 */
function entriesBehindLeaders(
  logs: ReadonlyMap<number, RaftLogs>,
  { stores }: MetricsReading,
): MetricsSample['entriesBehind'] {
  const allLeaderLogs = [...stores.values()].flatMap(({ ledLogs }) => ledLogs)
  return [...logs].flatMap(([storeId, storeLogs]) => {
    const leaderLogs = allLeaderLogs.filter(({ nodeId }) => nodeId === storeId)
    const sum = (pick: (each: RaftLogs) => number) => leaderLogs.reduce((total, each) => total + pick(each), 0)
    if (sum(({ count }) => count) !== storeLogs.count) return []
    // The difference can be negative, because the stores are not read at exactly the same time.
    return { storeId, entries: Math.max(0, sum(({ entries }) => entries) - storeLogs.entries) }
  })
}

function sampleBetween(before: MetricsReading, after: MetricsReading): Omit<MetricsSample, 'entriesBehind'> {
  const intervalMs = Math.max(1, after.takenMs - before.takenMs)
  return {
    atMs: after.atMs,
    intervalMs,
    stores: [...after.stores].map(([storeId, counters]) => storeSample(storeId, before.stores.get(storeId), counters)),
    host: hostSample(before, after, intervalMs),
  }
}

function hostSample(before: MetricsReading, { host, eventLoopDelay }: MetricsReading, intervalMs: number): HostSample {
  return {
    residentBytes: host.residentBytes,
    heapUsedBytes: host.heapUsedBytes,
    eventLoopMeanMs: eventLoopDelay.meanMs,
    eventLoopMaxMs: eventLoopDelay.maxMs,
    cpuShare: (host.cpuMs - before.host.cpuMs) / intervalMs,
  }
}

type MethodRate = StoreSample['methods'][number]

/** Returns a store's rates between two readings. There are no rates for the first reading, or after the store has restarted. */
export function storeSample(
  storeId: number,
  before: GetMetricsResponse | undefined,
  after: GetMetricsResponse,
): StoreSample {
  const baseline = before === undefined || hasRestarted(before, after) ? undefined : before
  // Use the store's own clock, because its responses may be late.
  const intervalMs = Math.max(1, after.readAtMs - (baseline?.readAtMs ?? 0))
  return {
    storeId,
    methods: baseline === undefined ? [] : methodRates(baseline, after, intervalMs),
    writtenRowsPerSecond: baseline && perSecond(after.writtenRows - baseline.writtenRows, intervalMs),
    raft: {
      committedPerSecond:
        baseline === undefined ? undefined : perSecond(after.committedEntries - baseline.committedEntries, intervalMs),
      leaderCount: after.leaderCount,
      largestLag: after.largestLag,
    },
    engine: {
      diskBytes: after.engineDiskBytes,
      memtableBytes: after.engineMemtableBytes,
      pendingCompactionBytes: after.enginePendingCompactionBytes,
    },
    eventLoopMeanMs: after.eventLoopDelayMeanMs,
    eventLoopMaxMs: after.eventLoopDelayMaxMs,
    heapUsedBytes: after.heapUsedBytes,
  }
}

function hasRestarted(before: GetMetricsResponse, after: GetMetricsResponse): boolean {
  if (after.readAtMs < before.readAtMs || after.committedEntries < before.committedEntries) return true
  const calls = new Map(after.methods.map((each) => [each.method, each.calls]))
  return before.methods.some(({ method, calls: callsBefore }) => (calls.get(method) ?? 0) < callsBefore)
}

function methodRates(before: GetMetricsResponse, after: GetMetricsResponse, intervalMs: number): MethodRate[] {
  const previousCounters = new Map(before.methods.map((each) => [each.method, each]))
  return after.methods.map((counters) => methodRate(previousCounters.get(counters.method), counters, intervalMs))
}

function methodRate(before: MethodCounters | undefined, after: MethodCounters, intervalMs: number): MethodRate {
  const calls = after.calls - (before?.calls ?? 0)
  const quantile = quantilesBetween(before, after)
  return {
    method: after.method,
    perSecond: perSecond(calls, intervalMs),
    p50Ms: quantile(0.5),
    p95Ms: quantile(0.95),
    p99Ms: quantile(0.99),
    errorsPerSecond: perSecond(after.errors - (before?.errors ?? 0), intervalMs),
  }
}

/** Returns a function that gives a latency quantile in ms for the calls between two readings, or undefined if there were none. */
function quantilesBetween(
  before: MethodCounters | undefined,
  after: MethodCounters,
): (share: number) => number | undefined {
  const previousCounts = new Map(before?.boundsMs.map((bound, index) => [bound, before.counts[index] ?? 0]))
  const buckets = after.boundsMs.map((upToMs, index) => ({
    upToMs,
    count: (after.counts[index] ?? 0) - (previousCounts.get(upToMs) ?? 0),
  }))
  const total = buckets.reduce((sum, { count }) => sum + count, 0)
  return (share) => {
    if (total === 0) return undefined
    let remainingCalls = Math.ceil(total * share)
    for (const { upToMs, count } of buckets) {
      remainingCalls -= count
      if (remainingCalls <= 0) return upToMs
    }
    return buckets.at(-1)?.upToMs
  }
}

const perSecond = (count: number, intervalMs: number): number => (count * 1000) / intervalMs
