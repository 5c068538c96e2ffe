import { Emitter } from '#base/emitter'
import type { ClusterClient } from '#database/client/cluster-client'
import { namesCoordinators } from '#database/client/common/coordinator-outage'
import type { ClusterReader } from '../cluster-reader'
import type { Reading } from '../diagnosis/check'
import { verdictOf } from '../diagnosis/verdict'
import { LogGrowth, type PlacedChange } from '../heat-map/log-growth'
import type { ClusterOverview } from '../overview/overview'
import { readRemoteOverview, type RemoteOverview } from '../overview/remote-overview'
import { ChangeDetector } from './change-detector'
import type { HourEvent, LastHour } from './common/last-hour'
import { findNodeFailures, findRegionFailures, createFailure, UnresponsiveStoreTracker } from './find-failures'
import { HourLog } from './hour-log'

/** The cluster at the worst moment of a failure. */
export interface PastCluster {
  readonly overview: ClusterOverview
  readonly regions: RemoteOverview
}

/** The longest pause between reads that is not a gap. The connection is checked every 5 to 10 s. */
const MAX_PAUSE_MS = 20_000
/** A duration beyond every timeout. If a read takes longer, the machine was asleep. */
const MAX_READ_MS = 5 * 60_000

/** The kinds of event that only count the changes of regions. */
const countedKinds: ReadonlySet<HourEvent['kind']> = new Set(['split', 'merged', 'moved', 'led'])

interface Recording {
  readonly log: HourLog<Promise<PastCluster>>
  readonly changeDetector: ChangeDetector
  readonly storeTracker: UnresponsiveStoreTracker
  readonly growth: LogGrowth
  /** For each change of a region, the id of the event after which it was found. */
  readonly previousEventIds: WeakMap<PlacedChange, number>
  readsInFlight: number
  /** Wall time at which the next read is overdue. */
  overdueAtMs: number
  /** The wall time at which the last recorded maps were read. */
  mapsTakenAtMs: number | undefined
}

/** Records the last hour of a remote cluster from the overviews that are read anyway. Ignores other clusters. */
export class HourRecorder {
  readonly #reader: ClusterReader
  readonly #recordings = new WeakMap<ClusterClient, Recording>()
  readonly #savedHours = new WeakMap<ClusterClient, LastHour>()
  readonly #hourEmitter = new Emitter<LastHour>()
  /** Fires after each poll of the open cluster. */
  readonly onHour = this.#hourEmitter.event

  constructor(reader: ClusterReader) {
    this.#reader = reader
  }

  /** Returns the last hour of the open cluster, if it is recorded. @throws SandboxError CLUSTER_NOT_RUNNING */
  view(): LastHour | undefined {
    const client = this.#reader.client
    return this.#savedHours.get(client) ?? this.#recordings.get(client)?.log.view
  }

  /**
   * Returns the events in the order in which they were found, with each change of a region in place of their counts. A
   * saved cluster has only the counts.
   * @throws SandboxError CLUSTER_NOT_RUNNING
   */
  eventsByRegion(): ReadonlyArray<HourEvent | PlacedChange> {
    const recording = this.#recordings.get(this.#reader.client)
    if (recording === undefined) return this.view()?.events ?? []
    const { log, growth, previousEventIds } = recording
    const positionOf = (each: HourEvent | PlacedChange) => ('id' in each ? each.id : (previousEventIds.get(each) ?? 0))
    const events = log.view.events.filter(({ kind }) => !countedKinds.has(kind))
    return [...events, ...growth.changes].sort((left, right) => positionOf(left) - positionOf(right))
  }

  /**
   * Returns the growth of the logs for the heat map, or undefined if the open cluster is not recorded.
   * @throws SandboxError CLUSTER_NOT_RUNNING
   */
  logGrowth(): LogGrowth | undefined {
    return this.#recordings.get(this.#reader.client)?.growth
  }

  /** Returns the cluster at an event's worst moment, if still kept. @throws SandboxError CLUSTER_NOT_RUNNING */
  async past(eventId: number): Promise<PastCluster | undefined> {
    return this.#recordings.get(this.#reader.client)?.log.pastOf(eventId)
  }

  /** Sets the hour of a saved cluster. */
  restore(client: ClusterClient, hour: LastHour): void {
    this.#savedHours.set(client, hour)
  }

  /** Runs `check`, which returns whether the coordinators answer, and records a failure if they do not. */
  async recordCheck(check: () => Promise<boolean>): Promise<boolean> {
    const recording = this.#currentRecording()
    const isReachable = await this.#trackRead(recording, check)
    if (!isReachable && this.#isCurrent(recording)) this.recordNoResponse()
    return isReachable
  }

  /** Records that the coordinators of the open cluster do not answer. */
  recordNoResponse(): void {
    const recording = this.#currentRecording()
    if (recording === undefined) return
    const nowMs = this.#reader.nowMs
    this.#recordGapIfOverdue(recording, nowMs)
    recording.overdueAtMs = Math.max(recording.overdueAtMs, nowMs + MAX_PAUSE_MS)
    recording.log.recordFailures('connection', [createFailure('no-coordinator')], nowMs)
    this.#hourEmitter.fire(recording.log.view)
  }

  /** Runs `read`, and records the failures and changes in its overview. @throws the errors of `read` */
  async recordOverview(read: () => Promise<Reading>): Promise<Reading> {
    const recording = this.#currentRecording()
    const reading = await this.#trackRead(recording, read)
    if (!this.#isCurrent(recording)) return reading
    // Without a connection, all calls fail at once, and say nothing about the nodes.
    if (reading.overview.error !== undefined || this.#reader.isDisconnected) this.recordNoResponse()
    else await this.#recordFindings(recording, reading)
    return reading
  }

  async #recordFindings(recording: Recording, reading: Reading): Promise<void> {
    const { overview, known: facts } = reading
    const { problems } = verdictOf(reading, overview.takenAtMs)
    const { log, changeDetector, mapsTakenAtMs: lastMapsMs } = recording
    const { clock } = this.#reader
    const mapsMs = facts.maps.takenAtMs
    let pastCluster: Promise<PastCluster> | undefined
    const past = () => (pastCluster ??= readRemoteOverview(facts, clock).then((regions) => ({ overview, regions })))
    const areCoordinatorsLost = overview.outage !== undefined && namesCoordinators(overview.outage)
    log.recordFailures('connection', areCoordinatorsLost ? [createFailure('no-coordinator')] : [], overview.takenAtMs)
    // A slow overview can end after one with newer maps.
    const isOutdated = lastMapsMs !== undefined && mapsMs < lastMapsMs && lastMapsMs <= overview.takenAtMs
    log.recordFailures('nodes', findNodeFailures(overview, problems, recording.storeTracker), overview.takenAtMs, past)
    if (!isOutdated) {
      recording.mapsTakenAtMs = mapsMs
      // Skip cached maps. Use the overview's time, or region failures would precede the node failures that caused them.
      if (mapsMs !== lastMapsMs) log.recordFailures('regions', findRegionFailures(overview), overview.takenAtMs, past)
      log.recordChanges(
        await changeDetector.detect(facts, overview.stores, clock),
        lastMapsMs ?? mapsMs,
        overview.takenAtMs,
      )
      const regionChanges = changeDetector.takePlacedChanges()
      for (const change of regionChanges) recording.previousEventIds.set(change, log.lastId)
      await recording.growth.update(facts, regionChanges, clock)
    }
    if (this.#isCurrent(recording)) this.#hourEmitter.fire(log.view)
  }

  /** Runs a read, records a gap if it is overdue, and sets when the next is due. Waiting for a response is not a gap. */
  async #trackRead<Result>(recording: Recording | undefined, read: () => Promise<Result>): Promise<Result> {
    if (recording === undefined) return read()
    const { clock } = this.#reader
    const startedMs = clock.wallTimeMs()
    this.#recordGapIfOverdue(recording, startedMs)
    recording.readsInFlight += 1
    try {
      return await read()
    } finally {
      recording.readsInFlight -= 1
      const nowMs = clock.wallTimeMs()
      const hasMachineSlept = nowMs - startedMs > MAX_READ_MS
      if (hasMachineSlept) this.#recordGapIfOverdue(recording, nowMs)
      recording.overdueAtMs = Math.max(recording.overdueAtMs, nowMs + MAX_PAUSE_MS)
    }
  }

  #recordGapIfOverdue(recording: Recording, nowMs: number): void {
    if (nowMs <= recording.overdueAtMs + (recording.readsInFlight > 0 ? MAX_READ_MS : 0)) return
    recording.log.recordGap(nowMs)
    recording.overdueAtMs = nowMs + MAX_PAUSE_MS
  }

  #currentRecording(): Recording | undefined {
    if (this.#reader.capabilities.hosted || !this.#reader.capabilities.live) return undefined
    const client = this.#reader.client
    const { nowMs } = this.#reader
    const recording = this.#recordings.get(client) ?? {
      log: new HourLog(nowMs),
      changeDetector: new ChangeDetector(),
      storeTracker: new UnresponsiveStoreTracker(),
      growth: new LogGrowth(),
      previousEventIds: new WeakMap(),
      readsInFlight: 0,
      overdueAtMs: nowMs + MAX_PAUSE_MS,
      mapsTakenAtMs: undefined,
    }
    this.#recordings.set(client, recording)
    return recording
  }

  #isCurrent(recording: Recording | undefined): recording is Recording {
    return recording !== undefined && recording === this.#currentRecording()
  }
}
