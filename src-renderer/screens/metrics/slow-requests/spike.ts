// A chart and the list of slow requests have different sources: the chart's samples outlive a store's restart, and its list
// does not. So the list explains a figure only with a request that can have caused it.

import { groupBy } from '#base/collections'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import type { SlowRequest } from '#tools/inspection/slow-requests/common/slow-request'
import { isClientMethod } from '../cluster-totals'
import type { Period } from '../fault-cost'

/** The highest p99 latency of a period, with the store and the method that had it. */
export interface LatencySpike {
  readonly kind: 'latency'
  readonly ms: number
  readonly storeId: number
  readonly method: string
}

/** The errors of a period, and the store that answered with most of them. */
export interface ErrorSpike {
  readonly kind: 'errors'
  readonly count: number
  readonly storeId: number
  readonly countOnStore: number
}

export type Spike = LatencySpike | ErrorSpike

/** A chart shows the upper bound of a histogram's bucket, which is up to 1/8 above a request's duration. */
const BUCKET_FACTOR = 9 / 8
/** The sum of a request's waits has rounding errors. */
const TOLERANCE_MS = 0.01

/** Returns the figure that the charts show for a period, or undefined if they have none. `method` limits it to one method. */
export function spikeOf(
  samples: readonly MetricsSample[],
  { fromMs, toMs }: Period,
  kind: Spike['kind'],
  method?: string,
): Spike | undefined {
  const figures = samples
    .filter(({ atMs, intervalMs }) => atMs - intervalMs >= fromMs && atMs <= toMs)
    .flatMap(({ stores, intervalMs }) =>
      stores.flatMap(({ storeId, methods }) =>
        methods
          .filter((each) => (method === undefined ? isClientMethod(each.method) : each.method === method))
          .map((each) => ({
            storeId,
            method: each.method,
            ms: each.p99Ms ?? 0,
            errors: (each.errorsPerSecond * intervalMs) / 1000,
          })),
      ),
    )
  if (kind === 'latency') {
    const [top] = figures.sort((left, right) => right.ms - left.ms)
    return top?.ms ? { kind, ms: top.ms, storeId: top.storeId, method: top.method } : undefined
  }
  const countOf = (some: typeof figures) => Math.round(some.reduce((total, { errors }) => total + errors, 0))
  const [top] = Array.from(
    groupBy(figures, ({ storeId }) => storeId),
    ([storeId, ofStore]) => ({ storeId, countOnStore: countOf(ofStore) }),
  ).sort((left, right) => right.countOnStore - left.countOnStore)
  return top?.countOnStore ? { kind, count: countOf(figures), ...top } : undefined
}

/** Returns the request whose duration is nearest to a spike's, among those that can have caused it. */
export const causeOfLatency = (
  slowestFirst: readonly SlowRequest[],
  { ms, storeId, method }: LatencySpike,
): SlowRequest | undefined => {
  const candidates = slowestFirst.filter(
    (request) =>
      request.storeId === storeId &&
      isSameMethod(request.method, method) &&
      request.durationMs * BUCKET_FACTOR + TOLERANCE_MS >= ms,
  )
  return candidates.find(({ durationMs }) => durationMs <= ms) ?? candidates.at(-1)
}

/** Counters name a method as the code does, and requests as the protocol does. */
const isSameMethod = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase()

/** The failure that some requests have most often. */
export interface CommonFailure {
  readonly example: SlowRequest
  readonly count: number
  /** The number of all requests that were considered. */
  readonly keptCount: number
}

/** Returns the most frequent failure among some requests. For a spike, only the errors of its store count. */
export function commonFailureOf(requests: readonly SlowRequest[], spike?: ErrorSpike): CommonFailure | undefined {
  const failed = requests.filter(({ storeId, outcome, error }) =>
    spike ? storeId === spike.storeId && error !== undefined : outcome !== 'served',
  )
  // The same error names other regions and keys each time.
  const groups = groupBy(failed, ({ outcome, error }) =>
    [outcome, error?.code, error?.message.replace(/\d+/g, '')].join(),
  )
  const [largest = []] = [...groups.values()].sort((left, right) => right.length - left.length)
  return largest[0] && { example: largest[0], count: largest.length, keptCount: failed.length }
}
