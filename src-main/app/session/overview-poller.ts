import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import type { HealthMonitor, JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import { withLoadPause } from '#tools/inspection/load-pause'
import type { StoreView } from '#tools/inspection/overview/overview'
import type { Session } from './session'

const ACTIVE_INTERVAL_MS = 1_000
/** With this interval and the timeouts of one read, an outage of a local cluster shows within 15 s. */
const IDLE_INTERVAL_MS = 8_000
const IDLE_AFTER_MS = 10_000
/** The interval for remote clusters. With the timeouts of one check, an outage shows within 15 s. */
const REMOTE_INTERVAL_MS = 5_000
/** Changes in a heartbeat's age are not reported below this age. */
const NORMAL_HEARTBEAT_AGE_MS = 3_000

export interface OverviewPollerParts {
  readonly clock: Clock
  readonly session: Pick<Session, 'view' | 'onChange' | 'running'>
  /** Checks the connection, and returns whether the overview can be read. It puts no load on the cluster. */
  readonly connect: () => Promise<boolean>
  readonly monitor: Pick<HealthMonitor, 'read' | 'latest' | 'invalidate' | 'onCompared'>
  /** Subscribes to the progress of table jobs, which the session does not report. */
  readonly onTableJob?: ((listener: () => void) => () => void) | undefined
  /** Subscribes to the elections of a local cluster, which also follow the changes that other programs make. */
  readonly onLeaderChange?: ((listener: () => void) => () => void) | undefined
}

/**
 * Polls a running cluster while there are listeners, and reports the overviews that look different. A poll checks the
 * connection, and then starts a read unless one is in flight or the cluster needs a pause. It does not wait for the read,
 * so neither a read that hangs nor a long pause can hide an outage.
 */
export class OverviewPoller {
  readonly #parts: OverviewPollerParts
  readonly #overviews = new Emitter<JudgedOverview>()
  #unsubscribe: (() => void) | undefined
  #timer: Timer | undefined
  /** The check and the read in flight. The result of one that is no longer here is ignored. */
  #check: Promise<unknown> | undefined
  #read: Promise<JudgedOverview> | undefined
  /** The end of the last check. Like the next two times, it is on the monotonic clock. */
  #lastCheckEndedAtMs = Number.NEGATIVE_INFINITY
  #nextReadAtMs = Number.NEGATIVE_INFINITY
  #activeUntilMs = Number.NEGATIVE_INFINITY
  /** The last known state of the connection to a remote cluster. */
  #connectionState: string | undefined
  /** The last overview that was reported, without the values that always change. */
  #lastFingerprint = ''
  #lastComparisonId: number | undefined

  constructor(parts: OverviewPollerParts) {
    this.#parts = parts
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
    if (this.#read === undefined) this.#parts.monitor.invalidate()
    const read = this.#read ?? this.#startRead()
    this.#lastCheckEndedAtMs = Number.NEGATIVE_INFINITY
    this.#pollFaster()
    return read
  }

  get #shouldPoll(): boolean {
    return this.#overviews.hasListeners && this.#parts.session.view.phase === 'running'
  }

  get #isRemote(): boolean {
    return this.#parts.session.view.remote !== undefined
  }

  /** Speeds up polling after every change of the session, a table job or a leader. Returns a function that unsubscribes. */
  #subscribe(): () => void {
    const { session, monitor, onTableJob, onLeaderChange } = this.#parts
    this.#connectionState = session.view.remote?.state
    const unsubscribers = [
      session.onChange(({ phase, remote }) => {
        if (phase !== 'running') this.#reset()
        else if (this.#connectionState !== undefined && remote?.state !== this.#connectionState) {
          // The read in flight may wait for minutes, and its data is from before the change.
          this.#forgetRead()
          monitor.invalidate()
        }
        this.#connectionState = phase === 'running' ? remote?.state : undefined
        if (remote?.error !== undefined) this.#reportLatest()
        this.#pollFaster()
      }),
      monitor.onCompared(() => this.#reportLatest()),
      onTableJob?.(() => this.#pollFaster()),
      onLeaderChange?.(() => this.#pollFaster()),
    ]
    return () => {
      for (const unsubscribe of unsubscribers) unsubscribe?.()
    }
  }

  #reset(): void {
    this.#lastFingerprint = ''
    this.#check = undefined
    this.#lastCheckEndedAtMs = Number.NEGATIVE_INFINITY
    this.#timer?.cancel()
    this.#forgetRead()
  }

  #forgetRead(): void {
    this.#read = undefined
    this.#nextReadAtMs = Number.NEGATIVE_INFINITY
  }

  #pollFaster(): void {
    this.#activeUntilMs = this.#parts.clock.monotonicMs() + IDLE_AFTER_MS
    this.#scheduleNextPoll()
  }

  /** Schedules the next poll. If a check is in flight, that check schedules the next poll when it ends. */
  #scheduleNextPoll(): void {
    this.#timer?.cancel()
    if (!this.#shouldPoll || this.#check !== undefined) return
    const { clock } = this.#parts
    const nowMs = clock.monotonicMs()
    const isActive = this.#lastFingerprint === '' || this.#read !== undefined || nowMs < this.#activeUntilMs
    const intervalMs = this.#isRemote ? REMOTE_INTERVAL_MS : isActive ? ACTIVE_INTERVAL_MS : IDLE_INTERVAL_MS
    const waitMs = this.#lastCheckEndedAtMs + intervalMs - nowMs
    if (waitMs > 0) this.#timer = clock.setTimer(waitMs, () => this.#poll())
    else this.#poll()
  }

  #poll(): void {
    const { clock, connect } = this.#parts
    const finish = (isConnected: boolean) => {
      if (this.#check !== check) return
      this.#check = undefined
      this.#lastCheckEndedAtMs = clock.monotonicMs()
      // A local cluster must show the user's changes at once. The cache of its maps protects it.
      const isDue = this.#read === undefined && (!this.#isRemote || clock.monotonicMs() >= this.#nextReadAtMs)
      if (isConnected && isDue && this.#shouldPoll) this.#startRead().catch(() => undefined)
      else this.#scheduleNextPoll()
    }
    // The errors of the check and the read are dropped, because the session reports why the cluster cannot be read.
    const check: Promise<void> = connect().then(finish, () => finish(false))
    this.#check = check
  }

  #startRead(): Promise<JudgedOverview> {
    const { clock, session, monitor } = this.#parts
    const read: Promise<JudgedOverview> = withLoadPause(session.running().client, () => monitor.read())
      .then(({ result, pauseMs }) => {
        if (this.#read !== read) return result
        this.#nextReadAtMs = clock.monotonicMs() + pauseMs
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
    const overview = this.#shouldPoll ? this.#parts.monitor.latest() : undefined
    if (overview !== undefined) this.#report(overview)
  }

  #report(overview: JudgedOverview): void {
    const fingerprint = fingerprintOf(overview)
    if (fingerprint !== this.#lastFingerprint) {
      this.#lastFingerprint = fingerprint
      this.#activeUntilMs = this.#parts.clock.monotonicMs() + IDLE_AFTER_MS
    } else if (!this.#isRemote && overview.comparisonId === this.#lastComparisonId) return
    this.#lastComparisonId = overview.comparisonId
    // Pages show the age of a remote cluster's data, so they need even an unchanged overview.
    this.#overviews.fire(overview)
  }
}

/** Rounds a store's free space in steps of 1% of the disk, and finer when it is nearly full. */
function roundedFreeSpace({ freeBytes, totalBytes }: StoreView): unknown {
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
  return JSON.stringify({ ...overview, takenAtMs: 0, comparisonId: 0, stores })
}
