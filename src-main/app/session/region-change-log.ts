import { maxOf, minOf } from '#base/collections'
import type { ClusterClient } from '#database/client/cluster-client'
import { plainOf } from '#database/rpc/messages/plain'
import { decisionView } from '#tools/inspection/changes/scheduling-view'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { OwnChanges } from '#tools/inspection/heat-map/heat-marks'
import type { HourRecorder } from '#tools/inspection/last-hour/hour-recorder'
import {
  changesOfJobs,
  changeWithoutJob,
  readRegionHistory,
  type RegionHistory,
  type RegionHistoryEvent,
} from '#tools/inspection/regions/region-history'

/** The time for which the changes are cached. Schedulers decide only every five seconds. */
const CHANGES_TTL_MS = 2_000
const MAX_STALENESS_MS = 10_000
/** The maximum number of changes kept, which is the same as in the coordinators. */
const MAX_CHANGES = 1_000
/**
 * The time within which an observed change counts as the result of a remote cluster's job. The change appears only in a
 * later region map.
 */
const JOB_MATCH_WINDOW_MS = 600_000

interface CachedChanges extends OwnChanges {
  readonly atMs: number
  /** The id from which jobs must be read again. All earlier ones have finished. */
  readonly nextJobId: number
}

const NO_CHANGES: CachedChanges = { atMs: -Infinity, nextJobId: 0, decisions: [], jobs: [] }

/**
 * The history of splits, merges, moves and leader transfers in the open cluster. All methods throw CLUSTER_NOT_RUNNING
 * if no cluster is running.
 */
export class RegionChangeLog {
  readonly #reader: ClusterReader
  readonly #lastHour: Pick<HourRecorder, 'logGrowth'>
  readonly #cache = new WeakMap<ClusterClient, CachedChanges>()

  constructor(reader: ClusterReader, lastHour: Pick<HourRecorder, 'logGrowth'>) {
    this.#reader = reader
    this.#lastHour = lastHour
  }

  /**
   * Returns the changes of one region and its ancestors, or of all regions, newest first. For all regions of a remote cluster,
   * it makes no calls, and has only the changes that the program saw.
   *
   * @throws the errors of the client
   */
  async list(regionId?: number): Promise<RegionHistory> {
    const changes = await (this.#reader.isRemote ? this.#listRemote(regionId) : this.#listLocal(regionId))
    return changes.sort((left, right) => (right.atMs ?? 0) - (left.atMs ?? 0)).slice(0, MAX_CHANGES)
  }

  /**
   * Returns the recent changes for the heat map. A page that keeps polling gets the cached ones at once, so that its
   * map advances even while the coordinators do not answer.
   */
  async recent(): Promise<OwnChanges> {
    const client = this.#reader.client()
    const atMs = this.#reader.clock.monotonicMs()
    const cachedChanges = this.#cache.get(client) ?? NO_CHANGES
    if (atMs - cachedChanges.atMs >= CHANGES_TTL_MS) {
      this.#cache.set(client, { ...cachedChanges, atMs })
      // A failure is ignored, because the next heat map tries again.
      const refresh = this.#refreshCache(client).catch(() => undefined)
      if (atMs - cachedChanges.atMs > MAX_STALENESS_MS) await refresh
    }
    return this.#cache.get(client) ?? cachedChanges
  }

  async #listLocal(regionId: number | undefined): Promise<RegionHistory> {
    const client = this.#reader.client()
    const [{ jobs, decisions }, names] = await Promise.all([this.#refreshCache(client), this.#reader.catalogue()])
    const decisionsByJobId = new Map(decisions.map((decision) => [decision.id, decisionView(decision, names)]))
    const jobChanges =
      regionId === undefined
        ? changesOfJobs(jobs, this.#reader.lastNames)
        : await readRegionHistory(this.#reader, regionId)
    return [...jobChanges.map((change) => ({ ...change, decision: decisionsByJobId.get(change.jobId) }))]
  }

  async #listRemote(regionId: number | undefined): Promise<RegionHistory> {
    const jobChanges = regionId === undefined ? [] : await readRegionHistory(this.#reader, regionId)
    const growth = this.#lastHour.logGrowth()
    if (growth?.clusterFacts === undefined) return jobChanges
    const { names } = growth.clusterFacts.maps
    const observedChanges = growth.changes.filter(isOfRegion(regionId)).map((change) => changeWithoutJob(change, names))
    return [...jobChanges, ...observedChanges.filter((change) => !jobChanges.some((job) => isResultOf(change, job)))]
  }

  /** Refreshes the decisions and jobs of a local cluster. It reads only the jobs that may have changed since the last time. */
  async #refreshCache(client: ClusterClient): Promise<CachedChanges> {
    const cachedChanges = this.#cache.get(client) ?? NO_CHANGES
    const atMs = this.#reader.clock.monotonicMs()
    const options = { timeoutMs: CHANGES_TTL_MS }
    const [{ decisions }, jobs] = await Promise.all([
      client.scheduling.read(options),
      client.inspection.jobsFrom(cachedChanges.nextJobId, options),
    ])
    const unfinishedJobIds = jobs.flatMap(({ id, finishedAtMs }) => (finishedAtMs === undefined ? id : []))
    const successorIds = jobs.map(({ id }) => id + 1)
    const changes = {
      atMs,
      decisions: decisions.map((decision) => plainOf(decision)),
      jobs: [...cachedChanges.jobs.filter(({ id }) => id < cachedChanges.nextJobId), ...jobs].slice(-MAX_CHANGES),
      nextJobId: minOf([...unfinishedJobIds, maxOf(successorIds, cachedChanges.nextJobId)]),
    }
    this.#cache.set(client, changes)
    return changes
  }
}

const isOfRegion = (regionId: number | undefined) => (change: { readonly regionId: number }) =>
  regionId === undefined || change.regionId === regionId

const isResultOf = (seen: RegionHistoryEvent, job: RegionHistoryEvent): boolean =>
  job.kind === seen.kind && job.state !== 'failed' && Math.abs((seen.atMs ?? 0) - (job.atMs ?? 0)) < JOB_MATCH_WINDOW_MS
