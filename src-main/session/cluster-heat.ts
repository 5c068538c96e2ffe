import type { ClusterClient } from '../client/cluster-client'
import type { ClusterReader } from '../inspection/cluster-reader'
import { MAX_REGIONS_IN_ONE_ANSWER } from '../inspection/cluster-reader'
import type { OwnChanges } from '../inspection/heat-map/heat-marks'
import type { HeatRecording, HeatView } from '../inspection/heat-map/heat-view'
import type { HourRecorder } from '../inspection/last-hour/hour-recorder'
import { readRegionFacts } from '../inspection/region-facts'
import { plainOf } from '../rpc/messages/plain'
import { maxOf, minOf } from '../shared/collections'
import type { HeatMap, HeatSpot, HeatSpotQuery, HeatWindow } from '../shared/model/heat-map'
import type { ClusterMetricsRecorder } from './cluster-metrics-recorder'

const OWN_INTERVAL_MS = 1_000
/** DingoDB's stores report their regions with every third heartbeat. */
const REMOTE_INTERVAL_MS = 20_000
const LARGE_INTERVAL_MS = 300_000
/** Schedulers decide every five seconds. */
const CHANGES_TTL_MS = 2_000
const OUTDATED_MS = 10_000
/** The coordinators keep the same number. */
const MOST_CHANGES = 1_000

export interface ClusterHeatParts {
  readonly reader: ClusterReader
  readonly metrics: Pick<ClusterMetricsRecorder, 'heatColumns'>
  readonly lastHour: Pick<HourRecorder, 'logGrowth'>
}

interface KnownChanges extends Omit<OwnChanges, 'transfers'> {
  readonly atMs: number
  /** All jobs before this one have finished. */
  readonly nextJobId: number
}

const NO_CHANGES: KnownChanges = { atMs: -Infinity, nextJobId: 0, decisions: [], jobs: [] }

/**
 * The heat map of the open cluster. It makes no extra calls to a remote cluster.
 *
 * `map` and `spot` throw CLUSTER_NOT_RUNNING without a cluster, and the client's errors if its regions were never read.
 */
export class ClusterHeat {
  readonly #parts: ClusterHeatParts
  readonly #changes = new WeakMap<ClusterClient, KnownChanges>()
  readonly #transfers = new WeakMap<ClusterClient, OwnChanges['transfers']>()
  readonly #views = new WeakMap<ClusterClient, HeatView>()

  constructor(parts: ClusterHeatParts) {
    this.#parts = parts
  }

  async map(window: HeatWindow): Promise<HeatMap> {
    const recording = await this.#recording()
    if (recording === undefined) return this.#emptyMap(window)
    const changes = recording.source === 'own' ? await this.#readChanges() : recording.changes
    return (await this.#view()).map({ ...recording, changes }, window)
  }

  /** Undefined if there is no map. */
  async spot(query: HeatSpotQuery): Promise<HeatSpot | undefined> {
    const recording = await this.#recording()
    return recording && (await this.#view()).spot(recording, query)
  }

  /** Marks a transfer that bypasses the coordinators. @throws the errors of `transfer` */
  async markTransfer(regionId: number, toStoreId: number, transfer: Promise<void>): Promise<void> {
    const { reader } = this.#parts
    const client = reader.client()
    await transfer
    const made = {
      kind: 'transfer',
      atMs: reader.clock.wallTimeMs(),
      regionId,
      toStoreId,
      decision: undefined,
    } as const
    this.#transfers.set(client, [...(this.#transfers.get(client) ?? []), made].slice(-MOST_CHANGES))
  }

  async #view(): Promise<HeatView> {
    const { reader } = this.#parts
    const client = reader.client()
    const loaded = await import('../inspection/heat-map/heat-view')
    const view = this.#views.get(client) ?? new loaded.HeatView(reader.clock)
    this.#views.set(client, view)
    return view
  }

  async #recording(): Promise<HeatRecording | undefined> {
    const { reader, metrics, lastHour } = this.#parts
    const columns = metrics.heatColumns()
    if (columns !== undefined) {
      const known = await readRegionFacts(reader)
      const measures = ['writes', 'reads'] as const
      return { source: 'own', measures, columns, known, usualIntervalMs: OWN_INTERVAL_MS, changes: [] }
    }
    const growth = lastHour.logGrowth()
    if (growth?.known === undefined) return undefined
    const { known, changes, history } = growth
    const usualIntervalMs = known.facts.length > MAX_REGIONS_IN_ONE_ANSWER ? LARGE_INTERVAL_MS : REMOTE_INTERVAL_MS
    const measures = ['entries'] as const
    return { source: 'remote', measures, columns: history.columns, known, usualIntervalMs, changes }
  }

  /** A page that keeps asking gets the last ones at once, so that its map moves on while the coordinators do not answer. */
  async #readChanges(): Promise<OwnChanges> {
    const { reader } = this.#parts
    const [client, atMs] = [reader.client(), reader.clock.monotonicMs()]
    const last = this.#changes.get(client) ?? NO_CHANGES
    if (atMs - last.atMs >= CHANGES_TTL_MS) {
      this.#changes.set(client, { ...last, atMs })
      const reading = readOwnChanges(client, last)
        .then((next) => this.#changes.set(client, { ...next, atMs }))
        // The next map tries again.
        .catch(() => undefined)
      if (atMs - last.atMs > OUTDATED_MS) await reading
    }
    return { ...(this.#changes.get(client) ?? last), transfers: this.#transfers.get(client) ?? [] }
  }

  /** Also for a remote cluster before its first overview. */
  #emptyMap({ measure, spanMs }: HeatWindow): HeatMap {
    const { isRemote, isSaved, nowMs } = this.#parts.reader
    const isComing = isRemote && !isSaved
    const totals = {
      ...{ count: 0, regionCount: 0, activeRegionCount: 0, regionsWithHalf: 0, leastCount: 0 },
      ...{ tablesWithHalf: [], regions: [], keys: [], stores: [] },
    }
    return {
      source: isComing ? 'remote' : 'none',
      measure: isComing ? 'entries' : measure,
      measures: isComing ? ['entries'] : [],
      ...{ fromMs: nowMs - spanMs, untilMs: nowMs, ageMs: undefined, intervalMs: REMOTE_INTERVAL_MS },
      ...{ rows: [], endLabel: '', groups: [], columns: [], cells: [], most: 0, marks: [] },
      totals,
      judged: { fromMs: nowMs - spanMs, toMs: nowMs, isCurrent: false, totals },
      around: { wider: undefined, above: undefined, below: undefined },
    }
  }
}

/** Reads only the jobs that may have changed since the last time. */
async function readOwnChanges(client: ClusterClient, last: KnownChanges): Promise<Omit<KnownChanges, 'atMs'>> {
  const options = { timeoutMs: CHANGES_TTL_MS }
  const [{ decisions }, jobs] = await Promise.all([
    client.scheduling.read(options),
    client.inspection.jobsFrom(last.nextJobId, options),
  ])
  const openIds = jobs.flatMap(({ id, finishedAtMs }) => (finishedAtMs === undefined ? id : []))
  const earlier = last.jobs.filter(({ id }) => id < last.nextJobId)
  return {
    decisions: decisions.map((each) => plainOf(each)),
    jobs: [...earlier, ...jobs.filter(({ status }) => status === 'DONE')].slice(-MOST_CHANGES),
    nextJobId: minOf([
      ...openIds,
      maxOf(
        jobs.map(({ id }) => id + 1),
        last.nextJobId,
      ),
    ]),
  }
}
