import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { HealthMonitor, JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import { withLoadPause } from '#tools/inspection/load-pause'
import type { StoreStatus } from '#tools/inspection/overview/overview'
import type { RemoteCluster } from './connections/remote-cluster'

const ACTIVE_INTERVAL_MS = 1_000
/** With this interval and the timeouts of one read, an outage of a local cluster shows within 15 s. */
const IDLE_INTERVAL_MS = 8_000
const IDLE_AFTER_MS = 10_000
/** The interval for remote clusters. With the timeouts of one check, an outage shows within 15 s. */
const REMOTE_INTERVAL_MS = 5_000
/** Changes in a heartbeat's age are not reported below this age. */
const NORMAL_HEARTBEAT_AGE_MS = 3_000

export interface OverviewPollerOptions {
  readonly reader: Pick<ClusterReader, 'clock' | 'client' | 'capabilities'>
  /** The connection of a remote cluster. */
  readonly connection?: Pick<RemoteCluster, 'view' | 'onChange'> | undefined
  /** Checks the connection, and returns whether the overview can be read. It puts no load on the cluster. */
  readonly connect: () => Promise<boolean>
  readonly monitor: Pick<HealthMonitor, 'read' | 'latest' | 'invalidate' | 'onVerdict'>
  /** Subscribes to what makes a change of the overview likely, such as a fault, an election or a table job. */
  readonly onActivity: (listener: () => void) => () => void
}

/**
 * Polls a cluster while there are listeners, and reports the overviews that look different. A poll checks the
 * connection, and then starts a read unless one is in flight or the cluster needs a pause. It does not wait for the read,
 * so neither a read that hangs nor a long pause can hide an outage.
 */
export class OverviewPoller {
  readonly #options: OverviewPollerOptions
  readonly #clock: Clock
  readonly #overviews = new Emitter<JudgedOverview>()
  #unsubscribe: (() => void) | undefined
  #timer: Timer | undefined
  /** The check and the read in flight. The result of a read that is no longer here is ignored. */
  #check: Promise<unknown> | undefined
  #read: Promise<JudgedOverview> | undefined
  /** The end of the last check. Like the next two times, it is on the monotonic clock. */
  #lastCheckEndedAtMs = Number.NEGATIVE_INFINITY
  #nextReadAtMs = Number.NEGATIVE_INFINITY
  #activeUntilMs = Number.NEGATIVE_INFINITY
  /** The last overview that was reported, without the values that always change. */
  #lastFingerprint = ''
  #lastComparisonId: number | undefined

  constructor(options: OverviewPollerOptions) {
    this.#options = options
    this.#clock = options.reader.clock
  }

  /** Adds a listener and starts polling. Returns a function that removes it; polling stops with the last listener. */
  onOverview(listener: (overview: JudgedOverview) => void): () => void {
    // The new listener needs the next overview even if nothing has changed.
    this.#lastFingerprint = ''
    const removeListener = this.#overviews.event(listener)
    this.#unsubscribe ??= this.#subscribe()
    this.#pollFaster()
    return () => {
      removeListener()
      if (this.#overviews.hasListeners) return
      this.#unsubscribe?.()
      this.#unsubscribe = undefined
      this.#timer?.cancel()
    }
  }

  /**
   * Checks the connection and reads the cluster at once, without caches. It joins a read that is in flight.
   * @throws the errors of {@link HealthMonitor.read}
   */
  refresh(): Promise<JudgedOverview> {
    if (this.#read === undefined) this.#options.monitor.invalidate()
    const read = this.#read ?? this.#startRead()
    this.#lastCheckEndedAtMs = Number.NEGATIVE_INFINITY
    this.#pollFaster()
    return read
  }

  get #isRemote(): boolean {
    return !this.#options.reader.capabilities.control
  }

  /** Speeds up polling after every activity and change of the connection. Returns a function that unsubscribes. */
  #subscribe(): () => void {
    const { connection, monitor, onActivity } = this.#options
    let state = connection?.view.state
    const unsubscribers = [
      connection?.onChange(() => {
        if (connection.view.state !== state) {
          // The read in flight may wait for minutes, and its data is from before the change.
          this.#forgetRead()
          monitor.invalidate()
        }
        state = connection.view.state
        if (connection.view.error !== undefined) this.#reportLatest()
        this.#pollFaster()
      }),
      monitor.onVerdict(() => this.#reportLatest()),
      onActivity(() => this.#pollFaster()),
    ]
    return () => {
      for (const unsubscribe of unsubscribers) unsubscribe?.()
    }
  }

  #forgetRead(): void {
    this.#read = undefined
    this.#nextReadAtMs = Number.NEGATIVE_INFINITY
  }

  #pollFaster(): void {
    this.#activeUntilMs = this.#clock.monotonicMs() + IDLE_AFTER_MS
    this.#scheduleNextPoll()
  }

  /** Schedules the next poll. If a check is in flight, that check schedules the next poll when it ends. */
  #scheduleNextPoll(): void {
    this.#timer?.cancel()
    if (!this.#overviews.hasListeners || this.#check !== undefined) return
    const nowMs = this.#clock.monotonicMs()
    const isActive = this.#lastFingerprint === '' || this.#read !== undefined || nowMs < this.#activeUntilMs
    const intervalMs = this.#isRemote ? REMOTE_INTERVAL_MS : isActive ? ACTIVE_INTERVAL_MS : IDLE_INTERVAL_MS
    const waitMs = this.#lastCheckEndedAtMs + intervalMs - nowMs
    if (waitMs > 0) this.#timer = this.#clock.setTimer(waitMs, () => this.#poll())
    else this.#poll()
  }

  #poll(): void {
    const { connect } = this.#options
    const finish = (isConnected: boolean) => {
      this.#check = undefined
      this.#lastCheckEndedAtMs = this.#clock.monotonicMs()
      // A local cluster must show the user's changes at once. The cache of its maps protects it.
      const isDue = this.#read === undefined && (!this.#isRemote || this.#clock.monotonicMs() >= this.#nextReadAtMs)
      if (isConnected && isDue && this.#overviews.hasListeners) this.#startRead().catch(() => undefined)
      else this.#scheduleNextPoll()
    }
    // The errors of the check and the read are dropped, because the session reports why the cluster cannot be read.
    this.#check = connect().then(finish, () => finish(false))
  }

  #startRead(): Promise<JudgedOverview> {
    const { reader, monitor } = this.#options
    const read: Promise<JudgedOverview> = withLoadPause(reader.client, () => monitor.read())
      .then(({ result, pauseMs }) => {
        if (this.#read !== read) return result
        this.#nextReadAtMs = this.#clock.monotonicMs() + pauseMs
        this.#report(result)
        return result
      })
      .finally(() => {
        if (this.#read !== read) return
        this.#read = undefined
        this.#scheduleNextPoll()
      })
    this.#read = read
    this.#scheduleNextPoll()
    return read
  }

  #reportLatest(): void {
    const overview = this.#overviews.hasListeners ? this.#options.monitor.latest() : undefined
    if (overview !== undefined) this.#report(overview)
  }

  #report(overview: JudgedOverview): void {
    const fingerprint = fingerprintOf(overview)
    if (fingerprint !== this.#lastFingerprint) {
      this.#lastFingerprint = fingerprint
      this.#activeUntilMs = this.#clock.monotonicMs() + IDLE_AFTER_MS
    } else if (!this.#isRemote && overview.comparisonId === this.#lastComparisonId) return
    this.#lastComparisonId = overview.comparisonId
    // Pages show the age of a remote cluster's data, so they need even an unchanged overview.
    this.#overviews.fire(overview)
  }
}

/** Rounds a store's free space in steps of 1% of the disk, and finer when it is nearly full. */
function roundedFreeSpace({ freeBytes, totalBytes }: StoreStatus): unknown {
  if (freeBytes === undefined || totalBytes === undefined) return undefined
  return [Math.round((100 * freeBytes) / totalBytes), Math.round(4 * Math.log2(freeBytes + 1))]
}

/** Returns the overview as a text to compare, without the time and the ages of timely heartbeats. */
function fingerprintOf(overview: JudgedOverview): string {
  const stores = overview.stores.map((store) => {
    const { heartbeatAgeMs = 0, answers } = store
    // For a store that is down, the page counts the age of the last heartbeat itself.
    const isLate = answers && heartbeatAgeMs >= NORMAL_HEARTBEAT_AGE_MS
    const lateSeconds = isLate ? Math.round(heartbeatAgeMs / 1000) : 0
    // Memory use changes with every report.
    return { ...store, peakMemoryBytes: 0, freeBytes: 0, room: roundedFreeSpace(store), heartbeatAgeMs: lateSeconds }
  })
  return JSON.stringify({ ...overview, takenAtMs: 0, judgedAtMs: 0, comparisonId: 0, stores }, (key, value: unknown) =>
    key === 'evidenceAtMs' ? 0 : value,
  )
}
