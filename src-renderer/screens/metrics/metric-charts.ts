import { groupBy, maxOf } from '#base/collections'
import { storeHue } from '#renderer/ui/store-hue'
import type { HostSample, MetricsSample, StoreSample } from '#tools/inspection/metrics/metrics'
import { totalsOf } from './cluster-totals'

export type MetricUnit = 'perSecond' | 'ms' | 'bytes' | 'count' | 'entries' | 'share'

export type MetricId =
  | 'writes'
  | 'response'
  | 'allErrors'
  | 'behind'
  | 'calls'
  | 'errors'
  | 'methodCalls'
  | 'methodLatency'
  | 'committed'
  | 'leaders'
  | 'lag'
  | 'disk'
  | 'memtable'
  | 'pending'
  | 'loop'
  | 'heap'
  | 'hostLoop'
  | 'hostMemory'
  | 'hostCpu'

/** One line of a chart. */
export interface ChartSeries {
  /** The untranslated name of the series, such as `S1`, `p99` or `mean`. */
  readonly id: string
  /** The store that the series belongs to, or undefined for a measure such as `p99`. */
  readonly storeId: number | undefined
  /** The line's CSS colour. */
  readonly color: string
  /** Lengths of dashes and gaps in px; empty for a solid line. */
  readonly dash: readonly number[]
  /** The value at each sample, or undefined for a gap. */
  readonly values: ReadonlyArray<number | undefined>
  /** Whether the area below is tinted. */
  readonly isFilled?: boolean
}

/** The data of one chart: a metric, its unit and its series. */
export interface MetricChart {
  readonly id: MetricId
  readonly unit: MetricUnit
  readonly lines: readonly ChartSeries[]
  /** The RPC method, if the chart shows the latency of only one. */
  readonly method?: string
}

/** A store with the name and number that label and colour its series. */
export interface ChartedStore {
  readonly storeId: number
  /** The store's number, from 1. */
  readonly ordinal: number
  readonly name: string
}

/** The metrics of one RPC method in one interval, across all stores. */
export interface MethodTotals {
  readonly method: string
  readonly perSecond: number
  readonly errorsPerSecond: number
  /** The median latency, in ms. Like the other percentiles, it is the maximum over all stores. */
  readonly p50Ms: number | undefined
  readonly p95Ms: number | undefined
  readonly p99Ms: number | undefined
}

const SMOOTHED_WITHIN_MS = 600
const DASHED = [6, 3]
const DOTTED = [2, 3]

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0)
function maxDefined(values: ReadonlyArray<number | undefined>): number | undefined {
  const knownValues = values.filter((value) => value !== undefined)
  return knownValues.length === 0 ? undefined : maxOf(knownValues)
}

function perStore(
  id: MetricId,
  unit: MetricUnit,
  samples: readonly MetricsSample[],
  stores: readonly ChartedStore[],
  pick: (store: StoreSample) => number | undefined,
): MetricChart {
  const lines = stores.map((store) =>
    storeSeries(store, samples, ({ stores: storeSamples }) => {
      const sample = storeSamples.find(({ storeId }) => storeId === store.storeId)
      return sample === undefined ? undefined : pick(sample)
    }),
  )
  return { id, unit, lines }
}

function storeSeries(
  { storeId, ordinal, name }: ChartedStore,
  samples: readonly MetricsSample[],
  valueOf: (sample: MetricsSample) => number | undefined,
): ChartSeries {
  return {
    id: name,
    storeId,
    color: storeHue(ordinal).line,
    dash: [],
    values: samples.map(valueOf),
  }
}

function measureSeries(
  id: string,
  color: string,
  dash: readonly number[],
  values: ReadonlyArray<number | undefined>,
): ChartSeries {
  return { id, storeId: undefined, color, dash, values }
}

/** Applies a moving average of about one second, because short samples are noisy. Keeps gaps and zeros. */
function smoothRates(rates: ChartSeries['values'], samples: readonly MetricsSample[]): ChartSeries['values'] {
  return rates.map((rate, at) => {
    if (rate === undefined || rate === 0) return rate
    const atMs = samples[at]?.atMs ?? 0
    const nearbyRates = [at - 2, at - 1, at, at + 1, at + 2].flatMap((otherIndex) => {
      const isNear = Math.abs((samples[otherIndex]?.atMs ?? Infinity) - atMs) <= SMOOTHED_WITHIN_MS
      return isNear ? (rates[otherIndex] ?? []) : []
    })
    return sum(nearbyRates) / nearbyRates.length
  })
}

/** Returns the four charts that show the cost of a fault: writes, latency, errors and replication lag. */
export function clusterCharts(
  samples: readonly MetricsSample[],
  stores: readonly ChartedStore[],
): readonly MetricChart[] {
  const totals = samples.map(totalsOf)
  const line = (values: ChartSeries['values'], isFilled: boolean, color = 'var(--color-accent)') => [
    { ...measureSeries('cluster', color, [], values), isFilled },
  ]
  const lagSeries = stores.map((store) =>
    storeSeries(
      store,
      samples,
      ({ entriesBehind }) => entriesBehind.find(({ storeId }) => storeId === store.storeId)?.entries,
    ),
  )
  return [
    {
      id: 'writes',
      unit: 'perSecond',
      lines: line(
        smoothRates(
          totals.map(({ writesPerSecond }) => writesPerSecond),
          samples,
        ),
        true,
      ),
    },
    {
      id: 'response',
      unit: 'ms',
      lines: line(
        totals.map(({ slowestMs }) => slowestMs),
        false,
      ),
    },
    {
      id: 'allErrors',
      unit: 'perSecond',
      lines: line(
        totals.map(({ errorsPerSecond }) => errorsPerSecond),
        true,
        'var(--color-alarm)',
      ),
    },
    { id: 'behind', unit: 'entries', lines: lagSeries },
  ]
}

/** Returns the charts of calls and errors per store. */
export function requestCharts(
  samples: readonly MetricsSample[],
  stores: readonly ChartedStore[],
): readonly MetricChart[] {
  return [
    perStore('calls', 'perSecond', samples, stores, ({ methods }) => sum(methods.map(({ perSecond }) => perSecond))),
    perStore('errors', 'perSecond', samples, stores, ({ methods }) =>
      sum(methods.map(({ errorsPerSecond }) => errorsPerSecond)),
    ),
  ]
}

/** Returns the charts of one RPC method: calls per store, and latency percentiles. */
export function methodCharts(
  samples: readonly MetricsSample[],
  stores: readonly ChartedStore[],
  method: string,
): readonly MetricChart[] {
  const methodTotals = samples.map((sample) => totalsByMethod(sample).find((entry) => entry.method === method))
  return [
    perStore(
      'methodCalls',
      'perSecond',
      samples,
      stores,
      ({ methods }) => methods.find((entry) => entry.method === method)?.perSecond ?? 0,
    ),
    {
      id: 'methodLatency',
      method,
      unit: 'ms',
      lines: [
        measureSeries(
          'p50',
          'var(--color-text-muted)',
          DOTTED,
          methodTotals.map((entry) => entry?.p50Ms),
        ),
        measureSeries(
          'p95',
          'var(--color-text-muted)',
          DASHED,
          methodTotals.map((entry) => entry?.p95Ms),
        ),
        measureSeries(
          'p99',
          'var(--color-text)',
          [],
          methodTotals.map((entry) => entry?.p99Ms),
        ),
      ],
    },
  ]
}

/** Returns the charts of commits, leaders and replication lag per store. */
export function raftCharts(samples: readonly MetricsSample[], stores: readonly ChartedStore[]): readonly MetricChart[] {
  return [
    perStore('committed', 'perSecond', samples, stores, ({ raft }) => raft.committedPerSecond),
    perStore('leaders', 'count', samples, stores, ({ raft }) => raft.leaderCount),
    perStore('lag', 'count', samples, stores, ({ raft }) => raft.largestLag),
  ]
}

/** Returns the charts of disk usage, memtable size and pending compaction per store. */
export function engineCharts(
  samples: readonly MetricsSample[],
  stores: readonly ChartedStore[],
): readonly MetricChart[] {
  return [
    perStore('disk', 'bytes', samples, stores, ({ engine }) => engine.diskBytes),
    perStore('memtable', 'bytes', samples, stores, ({ engine }) => engine.memtableBytes),
    perStore('pending', 'bytes', samples, stores, ({ engine }) => engine.pendingCompactionBytes),
  ]
}

/** Returns the charts of event-loop delay and heap usage per store. */
export function nodeCharts(samples: readonly MetricsSample[], stores: readonly ChartedStore[]): readonly MetricChart[] {
  return [
    perStore('loop', 'ms', samples, stores, ({ eventLoopMaxMs }) => eventLoopMaxMs),
    perStore('heap', 'bytes', samples, stores, ({ heapUsedBytes }) => heapUsedBytes),
  ]
}

/** Returns the charts of the program's own process: event-loop delay, memory and CPU. */
export function processCharts(samples: readonly MetricsSample[]): readonly MetricChart[] {
  const line = (id: string, dash: readonly number[], pick: (host: HostSample) => number) =>
    measureSeries(
      id,
      dash.length === 0 ? 'var(--color-text)' : 'var(--color-text-muted)',
      dash,
      samples.map(({ host }) => host && pick(host)),
    )
  return [
    {
      id: 'hostLoop',
      unit: 'ms',
      lines: [
        line('mean', DASHED, ({ eventLoopMeanMs }) => eventLoopMeanMs),
        line('max', [], ({ eventLoopMaxMs }) => eventLoopMaxMs),
      ],
    },
    {
      id: 'hostMemory',
      unit: 'bytes',
      lines: [
        line('heap', DASHED, ({ heapUsedBytes }) => heapUsedBytes),
        line('resident', [], ({ residentBytes }) => residentBytes),
      ],
    },
    { id: 'hostCpu', unit: 'share', lines: [line('cpu', [], ({ cpuShare }) => cpuShare)] },
  ]
}

/** Aggregates the stores' metrics by method, busiest first. */
export function totalsByMethod(sample: MetricsSample): readonly MethodTotals[] {
  const allMetrics = sample.stores.flatMap(({ methods }) => methods)
  return [...groupBy(allMetrics, ({ method }) => method)]
    .map(([method, metrics]) => ({
      method,
      perSecond: sum(metrics.map(({ perSecond }) => perSecond)),
      errorsPerSecond: sum(metrics.map(({ errorsPerSecond }) => errorsPerSecond)),
      p50Ms: maxDefined(metrics.map(({ p50Ms }) => p50Ms)),
      p95Ms: maxDefined(metrics.map(({ p95Ms }) => p95Ms)),
      p99Ms: maxDefined(metrics.map(({ p99Ms }) => p99Ms)),
    }))
    .sort((left, right) => right.perSecond - left.perSecond || (left.method < right.method ? -1 : 1))
}

/** Returns each method's metrics in one sample, with zeros for methods called only in other samples. */
export function methodsOfWindow(samples: readonly MetricsSample[], sampleIndex: number): readonly MethodTotals[] {
  const sample = samples[sampleIndex]
  const sampleTotals = sample === undefined ? [] : totalsByMethod(sample)
  const activeMethods = new Set(sampleTotals.map(({ method }) => method))
  const idle = new Set<string>()
  for (const { stores } of samples) {
    for (const { methods } of stores) for (const { method } of methods) if (!activeMethods.has(method)) idle.add(method)
  }
  const zeroTotals = { perSecond: 0, errorsPerSecond: 0, p50Ms: undefined, p95Ms: undefined, p99Ms: undefined }
  return [...sampleTotals, ...[...idle].sort().map((method) => ({ method, ...zeroTotals }))]
}
