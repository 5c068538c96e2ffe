import { maxOf, minOf } from '#base/collections'
import { endsWithin } from '#base/env/ends-within'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { plainOf } from '#database/rpc/messages/plain'
import { decisionView } from '#tools/inspection/changes/scheduling-view'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { OwnChanges } from '#tools/inspection/heat-map/heat-marks'
import { changesOfJobs, readRegionHistory, type RegionHistoryEvent } from '#tools/inspection/regions/region-history'

/** The time for which the changes are cached. Schedulers decide only every five seconds. */
const CHANGES_TTL_MS = 2_000
const MAX_STALENESS_MS = 10_000
/** The maximum number of changes kept, which is the same as in the coordinators. */
const MAX_CHANGES = 1_000
/** How long the list waits for the coordinators. A fault must appear at once, even if they are its victims. */
const MAX_WAIT_MS = 500

interface CachedChanges extends OwnChanges {
  readonly atMs: number
  /** The id from which jobs must be read again. All earlier ones have finished. */
  readonly nextJobId: number
  /** Why the last read has failed. */
  readonly error?: SandboxError
}

/** The changes that the coordinators' jobs have made. */
export interface KnownChanges {
  readonly changes: readonly RegionHistoryEvent[]
  /** Why changes may be missing. */
  readonly error?: SandboxError | undefined
  /** Whether the coordinators have just answered. */
  readonly isCurrent: boolean
}

const NO_CHANGES: CachedChanges = { atMs: -Infinity, nextJobId: 0, decisions: [], jobs: [] }

/**
 * The history of splits, merges, moves and leader transfers in the open cluster. All methods throw CLUSTER_NOT_RUNNING
 * if no cluster is running.
 */
export class RegionChangeLog {
  readonly #reader: ClusterReader
  readonly #cache = new WeakMap<ClusterClient, CachedChanges>()

  constructor(reader: ClusterReader) {
    this.#reader = reader
  }

  /**
   * Returns the changes of all regions, oldest first. A remote cluster would have to send all its jobs, so it is asked only for
   * the history of one region.
   */
  async list(regionId: number | undefined): Promise<KnownChanges> {
    const client = this.#reader.client
    if (this.#reader.capabilities.hosted) return this.#listLocal(client)
    try {
      const changes = regionId === undefined ? [] : await readRegionHistory(this.#reader, regionId)
      return { changes: changes.reverse(), isCurrent: true }
    } catch (thrown) {
      return { changes: [], error: SandboxError.from(thrown), isCurrent: false }
    }
  }

  /**
   * Returns the recent changes for the heat map. A page that keeps polling gets the cached ones at once, so that its
   * map advances even while the coordinators do not answer.
   */
  async recent(): Promise<OwnChanges> {
    const client = this.#reader.client
    const atMs = this.#reader.clock.monotonicMs()
    const cachedChanges = this.#cache.get(client) ?? NO_CHANGES
    if (atMs - cachedChanges.atMs >= CHANGES_TTL_MS) {
      this.#cache.set(client, { ...cachedChanges, atMs })
      const refresh = this.#refreshCache(client)
      if (atMs - cachedChanges.atMs > MAX_STALENESS_MS) await refresh
    }
    return this.#cache.get(client) ?? cachedChanges
  }

  async #listLocal(client: ClusterClient): Promise<KnownChanges> {
    const isCurrent = await endsWithin(this.#reader.clock, MAX_WAIT_MS, this.#refreshCache(client))
    const { jobs, decisions, error } = this.#cache.get(client) ?? NO_CHANGES
    const names = this.#reader.lastNames
    const decisionsByJobId = new Map(decisions.map((decision) => [decision.id, decisionView(decision, names)]))
    const changes = changesOfJobs(jobs, names)
      .reverse()
      .map((change) => ({ ...change, decision: decisionsByJobId.get(change.jobId) }))
    return { changes, error, isCurrent: isCurrent && error === undefined }
  }

  /** Refreshes the decisions and jobs of a local cluster. After a failure, the cache keeps them, and has the error. */
  async #refreshCache(client: ClusterClient): Promise<void> {
    const changes = await this.#readChanges(client).catch((thrown: unknown) => ({
      ...(this.#cache.get(client) ?? NO_CHANGES),
      error: SandboxError.from(thrown),
    }))
    this.#cache.set(client, changes)
  }

  /** Reads only the jobs that may have changed since the last time. */
  async #readChanges(client: ClusterClient): Promise<CachedChanges> {
    const cachedChanges = this.#cache.get(client) ?? NO_CHANGES
    const atMs = this.#reader.clock.monotonicMs()
    const options = { timeoutMs: CHANGES_TTL_MS }
    const [{ decisions }, jobs] = await Promise.all([
      client.scheduling.read(options),
      client.inspection.jobsFrom(cachedChanges.nextJobId, options),
    ])
    const unfinishedJobIds = jobs.flatMap(({ id, finishedAtMs }) => (finishedAtMs === undefined ? id : []))
    const successorIds = jobs.map(({ id }) => id + 1)
    return {
      atMs,
      decisions: decisions.map((decision) => plainOf(decision)),
      jobs: [...cachedChanges.jobs.filter(({ id }) => id < cachedChanges.nextJobId), ...jobs].slice(-MAX_CHANGES),
      nextJobId: minOf([...unfinishedJobIds, maxOf(successorIds, cachedChanges.nextJobId)]),
    }
  }
}
