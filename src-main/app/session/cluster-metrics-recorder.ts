import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import { EventLoopDelayMeter } from '#database/cluster/node/event-loop-delay-meter'
import type { ProcessMetrics } from '#database/cluster/process-metrics'
import type { GetMetricsResponse } from '#proto/sandbox/inspection_pb'
import type { RecordedColumn } from '#tools/inspection/heat-map/heat-history'
import { StoreCounts } from '#tools/inspection/heat-map/store-counts'
import type { MetricsSample } from '#tools/inspection/metrics/metrics'
import { MetricsSamples, type MetricsReading } from './metrics-samples'
import type { Session } from './session'

/** The sampling interval while a page draws the samples or a write load runs. */
export const FAST_INTERVAL_MS = 250
/** The sampling interval while the stores handle requests. */
export const BUSY_INTERVAL_MS = 2_000
/** The sampling interval while there are no requests. It is also the interval of older samples. */
export const QUIET_INTERVAL_MS = 10_000
/** The time to wait for a store's counters. A slower store is missing from the sample. */
const STORE_TIMEOUT_MS = 1_500

export interface RecorderParts {
  readonly clock: Clock
  readonly session: Pick<Session, 'view' | 'onChange' | 'running'>
  readonly hostMetrics: () => ProcessMetrics
}

interface SamplingRun {
  readonly meter: EventLoopDelayMeter
  readonly samples: MetricsSamples
  readonly heat: StoreCounts
  /** Whether the stores have been idle since the previous sample. */
  isQuiet: boolean
  /** The timer of the next sample, or undefined while a sample is being taken. */
  timer: Timer | undefined
}

/** Samples the metrics of the open local cluster and this process, even without a page, so pages can show the past. */
export class ClusterMetricsRecorder {
  readonly #parts: RecorderParts
  readonly #sampleEmitter = new Emitter<MetricsSample>()
  readonly onSample = this.#sampleEmitter.event
  readonly #unsubscribeFromSession: () => void
  readonly #recordsByClient = new WeakMap<object, Pick<SamplingRun, 'samples' | 'heat'>>()
  #watcherCount = 0
  /** The samples of the latest run, which remain after the cluster has closed. */
  #samples: MetricsSamples | undefined
  #currentRun: SamplingRun | undefined

  constructor(parts: RecorderParts) {
    this.#parts = parts
    this.#unsubscribeFromSession = parts.session.onChange(() => {
      this.#onSessionChange()
    })
    this.#onSessionChange()
  }

  /** Returns the samples of the last hour, oldest first; see {@link MetricsSamples}. */
  history(): readonly MetricsSample[] {
    // The samples belong to the local cluster, so hide them while a remote cluster is shown.
    return this.#parts.session.view.remote === undefined ? (this.#samples?.all ?? []) : []
  }

  /** Returns the columns of the heat map, oldest first, or undefined unless a running local cluster is shown. */
  heatColumns(): readonly RecordedColumn[] | undefined {
    return this.#currentRun?.heat.history.columns
  }

  /** Raises the rate to four samples per second, until the returned function is called. */
  watch(): () => void {
    this.#watcherCount += 1
    if (this.#watcherCount === 1 && this.#currentRun?.timer !== undefined) this.#scheduleNext(this.#currentRun, 0)
    return () => {
      this.#watcherCount -= 1
    }
  }

  /** Stops sampling. May be called twice. */
  close(): void {
    this.#unsubscribeFromSession()
    this.#stopSampling()
  }

  #onSessionChange(): void {
    const { phase, remote } = this.#parts.session.view
    const isRunning = phase === 'running' && remote === undefined
    if (!isRunning) this.#stopSampling()
    else if (this.#currentRun === undefined) this.#startSampling()
    else if (this.#currentRun.isQuiet) {
      this.#currentRun.isQuiet = false
      if (this.#currentRun.timer !== undefined) this.#scheduleNext(this.#currentRun, 0)
    }
  }

  #startSampling(): void {
    const meter = new EventLoopDelayMeter(this.#parts.clock)
    meter.start()
    const { clock, session } = this.#parts
    const { client } = session.running()
    // The cluster may have kept running while the Lab's or a lesson's cluster was shown.
    const { samples, heat } = this.#recordsByClient.get(client) ?? {
      samples: new MetricsSamples(this.#createReading(meter, new Map())),
      heat: new StoreCounts(clock.wallTimeMs(), clock),
    }
    this.#recordsByClient.set(client, { samples, heat })
    this.#samples = samples
    this.#currentRun = { meter, samples, heat, isQuiet: false, timer: undefined }
    this.#scheduleNext(this.#currentRun, 0)
  }

  #stopSampling(): void {
    this.#currentRun?.meter.stop()
    this.#currentRun?.timer?.cancel()
    this.#currentRun = undefined
  }

  #scheduleNext(run: SamplingRun, lastSampleDurationMs: number): void {
    if (this.#currentRun !== run) return
    const { clock, session } = this.#parts
    const isFast = this.#watcherCount > 0 || session.view.writeLoad !== undefined
    const intervalMs = isFast ? FAST_INTERVAL_MS : run.isQuiet ? QUIET_INTERVAL_MS : BUSY_INTERVAL_MS
    run.timer?.cancel()
    run.timer = clock.setTimer(Math.max(intervalMs / 2, intervalMs - lastSampleDurationMs), () => {
      run.timer = undefined
      const startedAtMs = clock.monotonicMs()
      void this.#takeSample(run).finally(() => {
        this.#scheduleNext(run, clock.monotonicMs() - startedAtMs)
      })
    })
  }

  /** Reads the counters of all stores and adds a sample. Never rejects. */
  async #takeSample(run: SamplingRun): Promise<void> {
    const counters = await this.#readCounters(run)
    if (this.#currentRun !== run) return
    const sample = run.samples.add(this.#createReading(run.meter, counters))
    run.isQuiet = sample.stores.every(
      ({ methods, raft }) => raft.committedPerSecond === 0 && methods.every(({ perSecond }) => perSecond === 0),
    )
    this.#sampleEmitter.fire(sample)
  }

  #createReading(meter: EventLoopDelayMeter, stores: MetricsReading['stores']): MetricsReading {
    const { clock, hostMetrics } = this.#parts
    return {
      takenMs: clock.monotonicMs(),
      atMs: clock.wallTimeMs(),
      host: hostMetrics(),
      eventLoopDelay: meter.read(),
      stores,
    }
  }

  /** Returns the counters of the stores that answer, by store id. Adds a column to the heat map when one is due. */
  async #readCounters({ heat }: SamplingRun): Promise<Map<number, GetMetricsResponse>> {
    const { session, clock } = this.#parts
    const requestedAtMs = clock.wallTimeMs()
    const takesKeyLoads = heat.isDue(requestedAtMs)
    const stores = session.view.nodes.filter(({ role, state }) => role === 'store' && state === 'running')
    const responses = await Promise.allSettled(
      stores.map(async ({ nodeId, serverAddress }): Promise<[number, GetMetricsResponse]> => {
        const { inspection } = session.running().client
        return [nodeId, await inspection.node(serverAddress).metrics({ timeoutMs: STORE_TIMEOUT_MS, takesKeyLoads })]
      }),
    )
    const counters = new Map(responses.flatMap((response) => (response.status === 'fulfilled' ? [response.value] : [])))
    const loads = new Map(stores.map(({ nodeId }) => [nodeId, counters.get(nodeId)?.keyLoads]))
    if (takesKeyLoads) await heat.add(loads, requestedAtMs)
    return counters
  }
}
