import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterControl } from '#database/cluster/cluster-control'
import { EventLoopDelayMeter } from '#database/cluster/node/event-loop-delay-meter'
import type { ProcessMetrics } from '#database/cluster/process-metrics'
import type { GetMetricsResponse } from '#proto/sandbox/inspection_pb'
import type { RecordedColumn } from '#tools/inspection/heat-map/heat-history'
import { StoreCounts } from '#tools/inspection/heat-map/store-counts'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import { MetricsSamples, type MetricsReading } from './metrics-samples'

/** The sampling interval while a page draws the samples or a write load runs. */
export const FAST_INTERVAL_MS = 250
/** The sampling interval while the stores handle requests. */
export const BUSY_INTERVAL_MS = 2_000
/** The sampling interval while there are no requests. It is also the interval of older samples. */
export const QUIET_INTERVAL_MS = 10_000
/** The time to wait for a store's counters. A slower store is missing from the sample. */
const STORE_TIMEOUT_MS = 1_500

export interface MetricsRecorderOptions {
  readonly clock: Clock
  readonly client: ClusterClient
  readonly host: Pick<ClusterControl, 'nodes' | 'subscribe'>
  readonly hostMetrics: () => ProcessMetrics
}

/** Samples the metrics of a local cluster and this process, even without a page, so pages can show the past. */
export class MetricsRecorder {
  readonly #options: MetricsRecorderOptions
  readonly #sampleEmitter = new Emitter<MetricsSample>()
  readonly onSample = this.#sampleEmitter.event
  readonly #meter: EventLoopDelayMeter
  readonly #samples: MetricsSamples
  readonly #heat: StoreCounts
  readonly #unsubscribe: () => void
  #watcherCount = 0
  /** Whether the stores have been idle since the previous sample. */
  #isQuiet = false
  #isClosed = false
  /** The timer of the next sample, or undefined while a sample is being taken. */
  #timer: Timer | undefined

  /** Starts sampling. */
  constructor(options: MetricsRecorderOptions) {
    const { clock, host } = options
    this.#options = options
    this.#meter = new EventLoopDelayMeter(clock)
    this.#meter.start()
    this.#samples = new MetricsSamples(this.#createReading(new Map()))
    this.#heat = new StoreCounts(clock.wallTimeMs(), clock)
    this.#unsubscribe = host.subscribe(() => {
      if (!this.#isQuiet) return
      this.#isQuiet = false
      if (this.#timer !== undefined) this.#scheduleNext(0)
    })
    this.#scheduleNext(0)
  }

  /** The samples of the last hour, oldest first; see {@link MetricsSamples}. */
  get samples(): readonly MetricsSample[] {
    return this.#samples.all
  }

  /** The columns of the heat map, oldest first. */
  get heatColumns(): readonly RecordedColumn[] {
    return this.#heat.history.columns
  }

  /** Raises the rate to four samples per second, until the returned function is called. */
  watch(): () => void {
    this.#watcherCount += 1
    if (this.#watcherCount === 1 && this.#timer !== undefined) this.#scheduleNext(0)
    return () => {
      this.#watcherCount -= 1
    }
  }

  /** Stops sampling. May be called twice. */
  close(): void {
    this.#isClosed = true
    this.#unsubscribe()
    this.#meter.stop()
    this.#timer?.cancel()
  }

  #scheduleNext(lastSampleDurationMs: number): void {
    if (this.#isClosed) return
    const { clock } = this.#options
    const intervalMs = this.#watcherCount > 0 ? FAST_INTERVAL_MS : this.#isQuiet ? QUIET_INTERVAL_MS : BUSY_INTERVAL_MS
    this.#timer?.cancel()
    this.#timer = clock.setTimer(Math.max(intervalMs / 2, intervalMs - lastSampleDurationMs), () => {
      this.#timer = undefined
      const startedAtMs = clock.monotonicMs()
      void this.#takeSample().finally(() => this.#scheduleNext(clock.monotonicMs() - startedAtMs))
    })
  }

  /** Reads the counters of all stores and adds a sample. Never rejects. */
  async #takeSample(): Promise<void> {
    const counters = await this.#readCounters()
    if (this.#isClosed) return
    const sample = this.#samples.add(this.#createReading(counters))
    this.#isQuiet = sample.stores.every(
      ({ methods, raft }) => raft.committedPerSecond === 0 && methods.every(({ perSecond }) => perSecond === 0),
    )
    this.#sampleEmitter.fire(sample)
  }

  #createReading(stores: MetricsReading['stores']): MetricsReading {
    const { clock, hostMetrics } = this.#options
    return {
      takenMs: clock.monotonicMs(),
      atMs: clock.wallTimeMs(),
      host: hostMetrics(),
      eventLoopDelay: this.#meter.read(),
      stores,
    }
  }

  /** Returns the counters of the stores that answer, by store id. Adds a column to the heat map when one is due. */
  async #readCounters(): Promise<Map<number, GetMetricsResponse>> {
    const { client, host, clock } = this.#options
    const requestedAtMs = clock.wallTimeMs()
    const takesKeyLoads = this.#heat.isDue(requestedAtMs)
    const stores = host.nodes().filter(({ role, state }) => role === 'store' && state === 'running')
    const responses = await Promise.allSettled(
      stores.map(async ({ nodeId, serverAddress }): Promise<[number, GetMetricsResponse]> => {
        return [
          nodeId,
          await client.inspection.node(serverAddress).metrics({ timeoutMs: STORE_TIMEOUT_MS, takesKeyLoads }),
        ]
      }),
    )
    const counters = new Map(responses.flatMap((response) => (response.status === 'fulfilled' ? [response.value] : [])))
    const loads = new Map(stores.map(({ nodeId }) => [nodeId, counters.get(nodeId)?.keyLoads]))
    if (takesKeyLoads) await this.#heat.add(loads, requestedAtMs)
    return counters
  }
}
