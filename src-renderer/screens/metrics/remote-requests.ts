import { maxOf } from '#base/collections'
import type { NodeRequestMetrics } from '#tools/inspection/metrics/brpc-metrics'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import type { MetricChart, ChartSeries } from './metric-charts'

/** The interval over which nodes average the metrics that they publish. */
const INTERVAL_MS = 10_000

/** The services that clients call. The name of a method that this program does not know is in brpc's spelling. */
const CLIENT_SERVICE = /^(?:(?:Store|Index|Document|Util)Service\.|dingodb_pb_(?:store|index|document|util)_)/
/** The methods of these services with which tools, including this program, inspect a node. */
const INSPECTION_METHOD = /\.(?:Hello|GetMemoryInfo|TxnDump|TxnScanLock|VectorGetRegionMetrics)$/

/** Whether a method is a client's request, as opposed to inspection, and to the traffic between nodes. */
const isRequest = ({ method }: { readonly method: string }): boolean =>
  CLIENT_SERVICE.test(method) && !INSPECTION_METHOD.test(method)

/** Converts the metrics that the stores publish into a sample for the charts. */
export function sampleOfRequests(nodes: readonly NodeRequestMetrics[], overview: ClusterOverview): MetricsSample {
  return {
    atMs: overview.takenAtMs,
    intervalMs: INTERVAL_MS,
    stores: overview.stores.flatMap(({ storeId, regionCount, leaderCount }) => {
      const node = nodes.find(({ nodeId, role }) => role === 'store' && nodeId === storeId)
      if (node === undefined || node.failure !== undefined) return []
      return {
        storeId,
        methods: node.methods.filter(isRequest).map((method) => ({ ...method, p95Ms: undefined })),
        writtenRowsPerSecond: undefined,
        raft: { committedPerSecond: undefined, regionCount, leaderCount, largestLag: undefined },
        engine: { diskBytes: undefined, memtableBytes: undefined, pendingCompactionBytes: undefined },
        eventLoopMeanMs: undefined,
        eventLoopMaxMs: undefined,
        heapUsedBytes: undefined,
      }
    }),
    entriesBehind: [],
    host: undefined,
  }
}

export interface RequestTotals {
  readonly perSecond: number
  readonly errorsPerSecond: number
  /** The highest p99 latency of any store and method, in ms, or undefined if there were no requests. */
  readonly slowestMs: number | undefined
}

/** Returns the totals of all stores, or undefined if none has answered. */
export function requestTotals({ stores }: MetricsSample): RequestTotals | undefined {
  if (stores.length === 0) return undefined
  const methods = stores.flatMap((store) => store.methods)
  return {
    perSecond: methods.reduce((sum, { perSecond }) => sum + perSecond, 0),
    errorsPerSecond: methods.reduce((sum, { errorsPerSecond }) => sum + errorsPerSecond, 0),
    slowestMs:
      maxOf(
        methods.map(({ p99Ms = 0 }) => p99Ms),
        0,
      ) || undefined,
  }
}

/** Returns the charts of a remote cluster: requests, latency and errors. */
export function remoteCharts(samples: readonly MetricsSample[]): readonly MetricChart[] {
  const totals = samples.map(requestTotals)
  const clusterSeries = (values: ChartSeries['values'], isFilled: boolean): readonly ChartSeries[] => [
    { id: 'cluster', storeId: undefined, color: 'var(--color-accent)', dash: [], values, isFilled },
  ]
  const requests = totals.map((total) => total?.perSecond)
  const errors = totals.map((total) => total?.errorsPerSecond)
  return [
    { id: 'calls', unit: 'perSecond', lines: clusterSeries(requests, true) },
    {
      id: 'response',
      unit: 'ms',
      lines: clusterSeries(
        totals.map((total) => total?.slowestMs),
        false,
      ),
    },
    { id: 'allErrors', unit: 'perSecond', lines: clusterSeries(errors, true) },
  ]
}
