import type { MetricsSample } from '#tools/inspection/metrics/metrics'

/** The request metrics of all stores together. They are undefined until some store has been sampled twice. */
export interface ClusterTotals {
  readonly callsPerSecond: number | undefined
  /** The rate of written rows. */
  readonly writesPerSecond: number | undefined
  readonly errorsPerSecond: number | undefined
  /** The highest p99 latency of any store and method, in ms, or undefined if there were no calls. */
  readonly slowestMs: number | undefined
}

/** Whether the totals count a method. Collectors and this program's screens look for locks all the time, which would hide the clients' requests. */
export const isClientMethod = (method: string): boolean => !/^txnScanLock$/i.test(method)

/** Adds up the request metrics of all stores in a sample. */
export function totalsOf({ stores }: MetricsSample): ClusterTotals {
  const measuredStores = stores.filter(({ raft }) => raft.committedPerSecond !== undefined)
  if (measuredStores.length === 0) {
    return { callsPerSecond: undefined, writesPerSecond: undefined, errorsPerSecond: undefined, slowestMs: undefined }
  }
  let calls = 0
  const writes = measuredStores.reduce((sum, { writtenRowsPerSecond = 0 }) => sum + writtenRowsPerSecond, 0)
  let errors = 0
  let slowestMs: number | undefined
  for (const { method, perSecond, errorsPerSecond, p99Ms } of measuredStores.flatMap(({ methods }) => methods)) {
    if (!isClientMethod(method)) continue
    calls += perSecond
    errors += errorsPerSecond
    if (p99Ms !== undefined) slowestMs = Math.max(slowestMs ?? 0, p99Ms)
  }
  return { callsPerSecond: calls, writesPerSecond: writes, errorsPerSecond: errors, slowestMs }
}
