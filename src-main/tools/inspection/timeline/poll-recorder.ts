import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { namesCoordinators, outageOf } from '#database/client/common/coordinator-outage'
import type { ClusterReader } from '../cluster-reader'
import type { Reading } from '../diagnosis/check'
import { verdictOf } from '../diagnosis/verdict'
import { LogGrowth } from '../heat-map/log-growth'
import type { ClusterOverview } from '../overview/overview'
import { readRemoteOverview, type RemoteOverview } from '../overview/remote-overview'
import { ChangeDetector } from './change-detector'
import { newEvent, periodAt } from './common/timeline-event'
import { FailureTracker } from './failure-tracker'
import {
  coordinatorAt,
  findNodeFailures,
  findRegionFailures,
  findSilentCoordinators,
  noCoordinator,
  SilentStoreTracker,
} from './find-failures'
import type { Timeline } from './timeline'

/** The cluster at the worst moment of a failure. */
export interface PastCluster {
  readonly overview: ClusterOverview
  readonly regions: RemoteOverview
}

/** The longest pause between reads that is not a gap. The connection is checked every 5 to 10 s. */
const MAX_PAUSE_MS = 20_000
/** A duration beyond every timeout. If a read takes longer, the machine was asleep. */
const MAX_READ_MS = 5 * 60_000

/** Records the failures and changes of a running remote cluster, from the overviews that are read anyway. */
export class PollRecorder {
  /** The growth of the regions' logs, for the heat map. */
  readonly growth = new LogGrowth()
  readonly #timeline: Timeline
  readonly #reader: ClusterReader
  readonly #failures: FailureTracker<Promise<PastCluster>>
  readonly #silentStores = new SilentStoreTracker()
  readonly #changes = new ChangeDetector()
  readonly #coordinatorIds = new Map<string, number>()
  #readsInFlight = 0
  /** The wall time at which the next read is overdue. */
  #overdueAtMs: number
  /** The monotonic time at which the newest recorded read began. An earlier read proves nothing about the present. */
  #newestReadAtMs = -Infinity
  /** The wall time at which the last recorded maps were read. */
  #mapsTakenAtMs: number | undefined

  constructor(timeline: Timeline, reader: ClusterReader) {
    this.#timeline = timeline
    this.#reader = reader
    this.#failures = new FailureTracker(timeline)
    this.#overdueAtMs = reader.nowMs + MAX_PAUSE_MS
    timeline.commit(reader.nowMs)
  }

  /** Returns the cluster at an event's worst moment, if it is still kept. */
  async past(eventId: number): Promise<PastCluster | undefined> {
    return this.#failures.pastOf(eventId)
  }

  /** Runs `check`, which returns whether the coordinators answer, and records a failure if they do not. */
  async recordCheck(check: () => Promise<boolean>): Promise<boolean> {
    const isReachable = await this.#trackRead(check)
    if (!isReachable) this.recordNoResponse()
    return isReachable
  }

  /** Records that the coordinators do not answer, and which of them are silent if the error says so. */
  recordNoResponse(
    error: Pick<SerializedSandboxError, 'code' | 'details'> | undefined = this.#reader.connectionError,
  ): void {
    const { nowMs, clock } = this.#reader
    this.#recordGapIfOverdue(nowMs)
    this.#overdueAtMs = Math.max(this.#overdueAtMs, nowMs + MAX_PAUSE_MS)
    this.#newestReadAtMs = clock.monotonicMs()
    this.#failures.record('connection', [noCoordinator], nowMs)
    const silent = findSilentCoordinators({ outage: error && outageOf(error) }, this.#coordinatorIds)
    if (silent.length > 0) this.#failures.record('coordinators', silent, nowMs)
    this.#timeline.commit(nowMs)
  }

  /** Runs `read`, and records the failures and changes in its overview. @throws the errors of `read` */
  async recordRead(read: () => Promise<Reading>): Promise<Reading> {
    const startedAtMs = this.#reader.clock.monotonicMs()
    const reading = await this.#trackRead(read)
    if (startedAtMs < this.#newestReadAtMs || this.#timeline.signal.aborted) return reading
    this.#newestReadAtMs = startedAtMs
    // Without a connection, all calls fail at once, and say nothing about the nodes.
    if (reading.overview.error !== undefined || this.#reader.isDisconnected)
      this.recordNoResponse(reading.overview.error)
    else await this.#recordPoll(reading)
    return reading
  }

  async #recordPoll(reading: Reading): Promise<void> {
    const { overview, known: facts } = reading
    const { clock } = this.#reader
    const { takenAtMs: atMs, outage } = overview
    // The hour can be saved during each `await` below.
    this.#timeline.extendTo(atMs)
    const coordinatorIds = this.#coordinatorIds
    // In an outage, the overview only guesses the id of a coordinator that is silent.
    for (const { serverAddress, nodeId, answers } of overview.hasOwnNodes === false ? [] : overview.coordinators)
      if (answers || outage === undefined) coordinatorIds.set(serverAddress, nodeId)
    const poll = { overview, maps: facts.maps, verdict: verdictOf(reading, atMs), coordinatorIds }
    let pastCluster: Promise<PastCluster> | undefined
    const capture = () => (pastCluster ??= readRemoteOverview(facts, clock).then((regions) => ({ overview, regions })))
    const areCoordinatorsLost = outage !== undefined && namesCoordinators(outage)
    this.#failures.record('connection', areCoordinatorsLost ? [noCoordinator] : [], atMs, poll)
    this.#failures.record('nodes', findNodeFailures(poll, this.#silentStores), atMs, poll, capture)
    this.#failures.record('coordinators', findSilentCoordinators(overview, coordinatorIds), atMs, poll, capture)
    const lastMapsMs = this.#mapsTakenAtMs
    const mapsMs = facts.maps.takenAtMs
    // An earlier read can have fetched newer maps.
    if (lastMapsMs === undefined || mapsMs >= lastMapsMs || atMs < lastMapsMs) {
      this.#mapsTakenAtMs = mapsMs
      // Skip cached maps. Use the overview's time, or region failures would precede the node failures that caused them.
      if (mapsMs !== lastMapsMs) this.#failures.record('regions', findRegionFailures(poll), atMs, poll, capture)
      const period = periodAt(Math.min(lastMapsMs ?? mapsMs, atMs), atMs)
      for (const change of await this.#changes.detect(facts, overview.stores, clock)) {
        const leader = change.kind === 'coordinator-elected' && coordinatorAt(change.name ?? '', coordinatorIds)
        this.#timeline.add(newEvent(change.kind, atMs, { ...change, ...leader, period }))
      }
      await this.growth.update(facts, clock)
    }
    this.#timeline.commit(atMs)
  }

  /** Runs a read, records a gap if it is overdue, and sets when the next is due. Waiting for a response is not a gap. */
  async #trackRead<Result>(read: () => Promise<Result>): Promise<Result> {
    const { clock } = this.#reader
    const startedMs = clock.wallTimeMs()
    this.#recordGapIfOverdue(startedMs)
    this.#readsInFlight += 1
    try {
      return await read()
    } finally {
      this.#readsInFlight -= 1
      const nowMs = clock.wallTimeMs()
      const hasMachineSlept = nowMs - startedMs > MAX_READ_MS
      if (hasMachineSlept) this.#recordGapIfOverdue(nowMs)
      this.#overdueAtMs = Math.max(this.#overdueAtMs, nowMs + MAX_PAUSE_MS)
    }
  }

  #recordGapIfOverdue(nowMs: number): void {
    if (nowMs <= this.#overdueAtMs + (this.#readsInFlight > 0 ? MAX_READ_MS : 0)) return
    this.#failures.recordGap(nowMs)
    this.#timeline.commit(nowMs)
    this.#overdueAtMs = nowMs + MAX_PAUSE_MS
  }
}
