import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import type { ClusterOverview, StoreView } from '#tools/inspection/health/overview'
import type { Session } from './session'

const ACTIVE_INTERVAL_MS = 1_000
const IDLE_INTERVAL_MS = 10_000
const IDLE_AFTER_MS = 10_000
/** The interval for remote clusters, whose stores report to the coordinators every few seconds. */
const REMOTE_INTERVAL_MS = 5_000
/**
 * The minimum pause between polls of a remote cluster, as a multiple of the last read's duration. A read takes 2 s if
 * one store does not answer.
 */
const REMOTE_PAUSE_FACTOR = 4
/** Changes in a heartbeat's age are not reported below this age. */
const NORMAL_HEARTBEAT_AGE_MS = 3_000

export interface OverviewPollerParts {
  readonly clock: Clock
  readonly session: Pick<Session, 'view' | 'onChange'>
  /**
   * Checks the connection before each poll, and returns whether to read the overview. The check puts no load on the
   * cluster, so its duration does not lengthen the pause.
   */
  readonly connect?: (() => Promise<boolean>) | undefined
  readonly readOverview: () => Promise<ClusterOverview>
  /** Subscribes to the progress of table jobs, which the session does not report. */
  readonly onTableJob?: ((listener: () => void) => () => void) | undefined
  /** Subscribes to the elections of a local cluster, which also follow the changes that other programs make. */
  readonly onLeaderChange?: ((listener: () => void) => () => void) | undefined
}

/**
 * Polls the overview of a running cluster while there are listeners, and reports those that look different. Each pause
 * begins after the response, so that a slow cluster is not overloaded.
 */
export class OverviewPoller {
  readonly #parts: OverviewPollerParts
  readonly #overviews = new Emitter<ClusterOverview>()
  #unsubscribe: (() => void) | undefined
  #timer: Timer | undefined
  #isPolling = false
  /** A counter that increases when a cluster closes, so that its late responses are ignored. */
  #generation = 0
  /** The time at which the last poll ended, on the monotonic clock. */
  #lastPollEndedAtMs = Number.NEGATIVE_INFINITY
  /** The shortest pause before the next poll, which a slow overview of a remote cluster sets. */
  #minPauseMs = 0
  #activeUntilMs = Number.NEGATIVE_INFINITY
  /** The last overview that was reported, without the values that always change. */
  #lastFingerprint = ''

  constructor(parts: OverviewPollerParts) {
    this.#parts = parts
  }

  /** Adds a listener and starts polling. Returns a function that removes it; polling stops with the last listener. */
  onOverview(listener: (overview: ClusterOverview) => void): () => void {
    // The new listener needs the next overview even if nothing has changed.
    this.#lastFingerprint = ''
    const removeListener = this.#overviews.event(listener)
    this.#unsubscribe ??= this.#subscribe()
    this.#pollFaster()
    return () => {
      removeListener()
      if (this.#overviews.hasListeners) return
      this.#stopTimer()
      this.#unsubscribe?.()
      this.#unsubscribe = undefined
    }
  }

  get #shouldPoll(): boolean {
    return this.#overviews.hasListeners && this.#parts.session.view.phase === 'running'
  }

  /** Speeds up polling after every change of the session, a table job or a leader. Returns a function that unsubscribes. */
  #subscribe(): () => void {
    const { session, onTableJob, onLeaderChange } = this.#parts
    const unsubscribers = [
      session.onChange(({ phase }) => {
        if (phase !== 'running') this.#reset()
        this.#pollFaster()
      }),
      onTableJob?.(() => this.#pollFaster()),
      onLeaderChange?.(() => this.#pollFaster()),
    ]
    return () => {
      for (const unsubscribe of unsubscribers) unsubscribe?.()
    }
  }

  #reset(): void {
    this.#generation += 1
    this.#lastFingerprint = ''
    this.#lastPollEndedAtMs = Number.NEGATIVE_INFINITY
    this.#minPauseMs = 0
    this.#stopTimer()
  }

  #pollFaster(): void {
    this.#activeUntilMs = this.#parts.clock.monotonicMs() + IDLE_AFTER_MS
    this.#scheduleNextPoll()
  }

  /** Schedules the next poll. If a poll is in flight, that poll schedules the next one when it ends. */
  #scheduleNextPoll(): void {
    this.#stopTimer()
    if (!this.#shouldPoll || this.#isPolling) return
    const { clock } = this.#parts
    const nowMs = clock.monotonicMs()
    const waitMs = this.#lastPollEndedAtMs + this.#pauseMs(nowMs) - nowMs
    if (waitMs > 0) this.#timer = clock.setTimer(waitMs, () => this.#startPoll())
    else this.#startPoll()
  }

  #pauseMs(nowMs: number): number {
    const isActive = this.#lastFingerprint === '' || nowMs < this.#activeUntilMs
    if (this.#parts.session.view.remote === undefined) return isActive ? ACTIVE_INTERVAL_MS : IDLE_INTERVAL_MS
    return Math.max(isActive ? REMOTE_INTERVAL_MS : IDLE_INTERVAL_MS, this.#minPauseMs)
  }

  #startPoll(): void {
    this.#timer = undefined
    this.#isPolling = true
    const generation = this.#generation
    void this.#poll(generation).finally(() => {
      this.#isPolling = false
      if (generation === this.#generation) this.#lastPollEndedAtMs = this.#parts.clock.monotonicMs()
      this.#scheduleNextPoll()
    })
  }

  async #poll(generation: number): Promise<void> {
    const { clock, connect } = this.#parts
    let overview: ClusterOverview | undefined
    let startedAtMs: number | undefined
    try {
      // Without a connection, pages keep the last overview.
      if ((await connect?.()) === false) return
      startedAtMs = clock.monotonicMs()
      overview = await this.#parts.readOverview()
    } catch {
      // The error is dropped, because the session reports why the cluster cannot be read.
      return
    } finally {
      const elapsedMs = startedAtMs === undefined ? 0 : clock.monotonicMs() - startedAtMs
      if (generation === this.#generation) {
        this.#minPauseMs = elapsedMs * (overview === undefined ? 1 : REMOTE_PAUSE_FACTOR)
      }
    }
    if (!this.#shouldPoll || generation !== this.#generation) return
    const fingerprint = fingerprintOf(overview)
    if (fingerprint !== this.#lastFingerprint) {
      this.#lastFingerprint = fingerprint
      this.#activeUntilMs = this.#parts.clock.monotonicMs() + IDLE_AFTER_MS
    } else if (this.#parts.session.view.remote === undefined) return
    // Pages show the age of a remote cluster's data, so they need even an unchanged overview.
    this.#overviews.fire(overview)
  }

  #stopTimer(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }
}

/** Rounds a store's free space in steps of 1% of the disk, and finer when it is nearly full. */
function roundedFreeSpace({ freeBytes, totalBytes }: StoreView): unknown {
  if (freeBytes === undefined || totalBytes === undefined) return undefined
  return [Math.round((100 * freeBytes) / totalBytes), Math.round(4 * Math.log2(freeBytes + 1))]
}

/** Returns the overview as a text to compare, without the time and the ages of timely heartbeats. */
function fingerprintOf(overview: ClusterOverview): string {
  const stores = overview.stores.map((store) => {
    const { heartbeatAgeMs = 0, answers } = store
    // For a store that is down, the page counts the age of the last heartbeat itself.
    const isLate = answers && heartbeatAgeMs >= NORMAL_HEARTBEAT_AGE_MS
    const lateSeconds = isLate ? Math.round(heartbeatAgeMs / 1000) : 0
    // Memory use changes with every report.
    return { ...store, peakMemoryBytes: 0, freeBytes: 0, room: roundedFreeSpace(store), heartbeatAgeMs: lateSeconds }
  })
  return JSON.stringify({ ...overview, takenAtMs: 0, stores })
}
