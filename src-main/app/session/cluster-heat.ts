import { MAX_REGIONS_PER_RESPONSE, type ClusterReader } from '#tools/inspection/cluster-reader'
import type { HeatMap, HeatSpot, HeatSpotQuery, HeatWindow } from '#tools/inspection/heat-map/common/heat-map'
import { HeatView, type HeatRecording } from '#tools/inspection/heat-map/heat-view'
import type { LogGrowth } from '#tools/inspection/heat-map/log-growth'
import { readRegionFacts } from '#tools/inspection/regions/region-facts'
import type { EventLister } from '#tools/inspection/timeline/event-lister'
import type { MetricsRecorder } from './metrics-recorder'

const LOCAL_INTERVAL_MS = 1_000
/** The usual interval between samples of a remote cluster. DingoDB's stores report their regions with every third heartbeat. */
const REMOTE_INTERVAL_MS = 20_000
const LARGE_CLUSTER_INTERVAL_MS = 300_000

export interface HeatSources {
  readonly reader: ClusterReader
  readonly metrics: Pick<MetricsRecorder, 'heatColumns'> | undefined
  /** The growth of a remote cluster's logs, which stands in for the counts of `metrics`. */
  readonly growth: LogGrowth | undefined
  readonly events: EventLister
}

/**
 * The heat map of the open cluster. It makes no extra calls to a remote cluster.
 *
 * `map` and `spot` throw the client's errors if its regions were never read.
 */
export class ClusterHeat {
  readonly #sources: HeatSources
  readonly #view: HeatView

  constructor(sources: HeatSources) {
    this.#sources = sources
    this.#view = new HeatView(sources.reader.clock)
  }

  /** Returns the load on the keys within a window of time and keys. The map is empty if nothing is recorded. */
  async map(window: HeatWindow): Promise<HeatMap> {
    const recording = await this.#readRecording()
    if (recording === undefined) return this.#emptyMap(window)
    return this.#view.map(recording, window, await this.#sources.events.recent())
  }

  /** Returns the metrics of a cell of the heat map, or undefined if there is no map. */
  async spot(query: HeatSpotQuery): Promise<HeatSpot | undefined> {
    const recording = await this.#readRecording()
    return recording && this.#view.spot(recording, query)
  }

  async #readRecording(): Promise<HeatRecording | undefined> {
    const { reader, metrics, growth } = this.#sources
    const columns = metrics?.heatColumns
    if (columns !== undefined) {
      const clusterFacts = await readRegionFacts(reader)
      const measures = ['writes', 'reads'] as const
      return { source: 'own', measures, columns, clusterFacts, usualIntervalMs: LOCAL_INTERVAL_MS }
    }
    if (growth?.clusterFacts === undefined) return undefined
    const { clusterFacts, history } = growth
    const usualIntervalMs =
      clusterFacts.facts.length > MAX_REGIONS_PER_RESPONSE ? LARGE_CLUSTER_INTERVAL_MS : REMOTE_INTERVAL_MS
    const measures = ['entries'] as const
    return { source: 'remote', measures, columns: history.columns, clusterFacts, usualIntervalMs }
  }

  /** Returns a map without data, for example for a remote cluster whose first overview has not been read yet. */
  #emptyMap({ measure, spanMs }: HeatWindow): HeatMap {
    const { source, nowMs } = this.#sources.reader
    const expectsData = source.kind === 'remote'
    const totals = {
      count: 0,
      regionCount: 0,
      activeRegionCount: 0,
      regionsWithHalf: 0,
      leastCount: 0,
      tablesWithHalf: [],
      regions: [],
      keys: [],
    }
    return {
      source: expectsData ? 'remote' : 'none',
      measure: expectsData ? 'entries' : measure,
      fromMs: nowMs - spanMs,
      untilMs: nowMs,
      ageMs: undefined,
      intervalMs: REMOTE_INTERVAL_MS,
      rows: [],
      endLabel: '',
      groups: [],
      columns: [],
      cells: [],
      most: 0,
      marks: [],
      totals,
      judged: { fromMs: nowMs - spanMs, toMs: nowMs, isCurrent: false, totals },
      around: { wider: undefined, above: undefined, below: undefined },
    }
  }
}
