import { backOffMs } from '#base/back-off'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ReportScope } from './store-report'

/** The maximum number of regions in one report, which keeps it at a few ms of work. */
export const MAX_REPORTED_REGIONS = 200

export interface StoreHeartbeatOptions {
  readonly clock: Clock
  readonly intervalMs: number
  readonly maxBackOffMs: number
  /** The number of heartbeats from one report of all regions to the next. */
  readonly reportRegionMultiple: number
  /** Returns the ids of the regions in the order in which to report them. */
  readonly regionIds: () => readonly number[]
  /** Sends one report, and rejects if the coordinators did not accept it. */
  readonly send: (scope: ReportScope, signal: AbortSignal) => Promise<void>
  /** Returns the coordinator that accepted the last report. */
  readonly receiver?: (() => string | undefined) | undefined
  readonly onWarning: (error: SandboxError) => void
}

/**
 * Schedules a store's reports to the coordinators. It sends one at a time, periodically and when regions change, and
 * retries with a growing back-off.
 *
 * Coordinators keep reports only in memory, so a new leader gets all regions at once, in several batches if necessary.
 * Otherwise a large full report is spread out, one batch per heartbeat.
 */
export class StoreHeartbeat {
  readonly #options: StoreHeartbeatOptions
  readonly #createdAtMs: number
  readonly #stopController = new AbortController()
  /** The regions whose changes have not been reported yet. */
  readonly #changedRegionIds = new Set<number>()
  /** The rest of a full report that is spread over several heartbeats. */
  #remainingRegionIds: readonly number[] = []
  #nextWakeUp: { readonly timer: Timer; readonly dueMs: number } | undefined
  #reportInFlight: Promise<void> | undefined
  #isStarted = false
  /** When the next regular heartbeat is due, on the monotonic clock. */
  #nextRegularAtMs = 0
  #regularHeartbeatCount = 0
  #consecutiveFailures = 0
  /** When the coordinators last accepted a heartbeat, on the monotonic clock. */
  #acceptedAtMs: number | undefined
  /** The coordinator that has received all regions, or false if a full report is needed. */
  #syncedCoordinator: string | undefined | false = false

  constructor(options: StoreHeartbeatOptions) {
    this.#options = options
    this.#createdAtMs = options.clock.monotonicMs()
  }

  /** The time between two regular reports, in ms. */
  get intervalMs(): number {
    return this.#options.intervalMs
  }

  /** The time since the coordinators last accepted a report, in ms; undefined before the first one. */
  get ageMs(): number | undefined {
    return this.#acceptedAtMs === undefined ? undefined : this.#options.clock.monotonicMs() - this.#acceptedAtMs
  }

  /** The time since the coordinators last accepted a report or, before the first one, since the store was created. */
  get unansweredMs(): number {
    return this.ageMs ?? this.#options.clock.monotonicMs() - this.#createdAtMs
  }

  /** Sends a full report at once, and then periodic heartbeats. */
  start(): void {
    this.#isStarted = true
    this.#nextRegularAtMs = this.#options.clock.monotonicMs()
    this.#wakeIn(0)
  }

  /** Schedules a report of a changed region, batched with others that change in the same turn of the event loop. */
  report(regionId: number): void {
    this.#changedRegionIds.add(regionId)
    // Changes must not shorten the back-off.
    if (this.#isStarted && this.#consecutiveFailures === 0) this.#wakeIn(0)
  }

  /** Begins a report that is due without waiting for its timer, which does not fire while a debugger has paused the clock. */
  async sendDue(): Promise<void> {
    await this.idle()
    if (this.#nextWakeUp === undefined || this.#nextWakeUp.dueMs > this.#options.clock.monotonicMs()) return
    this.#nextWakeUp.timer.cancel()
    this.#wake()
  }

  /** Stops the heartbeats, and cancels the report in flight. */
  stop(): void {
    this.#stopController.abort()
    this.#nextWakeUp?.timer.cancel()
    this.#nextWakeUp = undefined
  }

  /** Resolves when the report in flight, if any, has ended. */
  idle(): Promise<void> {
    return this.#reportInFlight ?? Promise.resolve()
  }

  /** Schedules the next wake-up, unless an earlier one is scheduled or a report is in flight. */
  #wakeIn(delayMs: number): void {
    if (this.#stopController.signal.aborted || this.#reportInFlight !== undefined) return
    const dueMs = this.#options.clock.monotonicMs() + delayMs
    if (this.#nextWakeUp !== undefined) {
      if (this.#nextWakeUp.dueMs <= dueMs) return
      this.#nextWakeUp.timer.cancel()
    }
    const timer = this.#options.clock.setTimer(delayMs, () => {
      this.#wake()
    })
    this.#nextWakeUp = { timer, dueMs }
  }

  #wake(): void {
    this.#nextWakeUp = undefined
    this.#reportInFlight = this.#sendDueReports().finally(() => {
      this.#reportInFlight = undefined
      this.#scheduleNext()
    })
  }

  #scheduleNext(): void {
    const { clock, intervalMs, maxBackOffMs } = this.#options
    if (this.#consecutiveFailures > 0) this.#wakeIn(backOffMs(this.#consecutiveFailures, intervalMs, maxBackOffMs))
    else if (this.#changedRegionIds.size > 0) this.#wakeIn(0)
    else this.#wakeIn(Math.max(0, this.#nextRegularAtMs - clock.monotonicMs()))
  }

  /** Sends all reports that are due. Changed regions come first, because clients wait for them. Never rejects. */
  async #sendDueReports(): Promise<void> {
    const { clock, intervalMs } = this.#options
    try {
      await this.#sendChangedRegions()
      if (clock.monotonicMs() >= this.#nextRegularAtMs) {
        this.#nextRegularAtMs = clock.monotonicMs() + intervalMs
        await (this.#syncedCoordinator === false ? this.#sendFullReport() : this.#sendRegularHeartbeat())
        this.#regularHeartbeatCount += 1
      }
      if (this.#syncedCoordinator !== false && this.#syncedCoordinator !== this.#options.receiver?.())
        await this.#sendFullReport()
      this.#consecutiveFailures = 0
    } catch (thrown) {
      this.#syncedCoordinator = false
      this.#consecutiveFailures += 1
      // Warn only once per series of failures.
      if (this.#consecutiveFailures === 1 && !this.#stopController.signal.aborted)
        this.#options.onWarning(SandboxError.from(thrown))
    }
  }

  /** Reports the changed regions. After a failure, they remain marked as changed. */
  async #sendChangedRegions(): Promise<void> {
    for (let remainingCount = this.#changedRegionIds.size; remainingCount > 0; remainingCount -= MAX_REPORTED_REGIONS) {
      const batch = new Set([...this.#changedRegionIds].slice(0, MAX_REPORTED_REGIONS))
      for (const regionId of batch) this.#changedRegionIds.delete(regionId)
      try {
        await this.#sendReport(batch)
      } catch (thrown) {
        for (const regionId of batch) this.#changedRegionIds.add(regionId)
        throw thrown
      }
    }
  }

  /** Sends a periodic heartbeat, with the next batch of a full report if one is due. */
  async #sendRegularHeartbeat(): Promise<void> {
    const { regionIds, reportRegionMultiple } = this.#options
    if (this.#remainingRegionIds.length === 0 && this.#regularHeartbeatCount % reportRegionMultiple === 0) {
      if (regionIds().length <= MAX_REPORTED_REGIONS) return this.#sendFullReport()
      await this.#sendReport('region-ids')
      this.#remainingRegionIds = regionIds()
    }
    const batch = this.#remainingRegionIds.slice(0, MAX_REPORTED_REGIONS)
    await this.#sendReport(batch.length === 0 ? 'store' : new Set(batch))
    this.#remainingRegionIds = this.#remainingRegionIds.slice(batch.length)
  }

  /** Reports all regions in batches, and starts over if another coordinator takes over meanwhile. */
  async #sendFullReport(): Promise<void> {
    const { regionIds, receiver } = this.#options
    const allRegionIds = regionIds()
    if (allRegionIds.length <= MAX_REPORTED_REGIONS) await this.#sendReport('all-regions')
    else {
      let firstReceiver: string | undefined
      for (let start = 0; start < allRegionIds.length; start += MAX_REPORTED_REGIONS) {
        // Changed regions overtake the full report, because clients wait for them.
        await this.#sendChangedRegions()
        await this.#sendReport(new Set(allRegionIds.slice(start, start + MAX_REPORTED_REGIONS)))
        if (start === 0) firstReceiver = receiver?.()
        // Another coordinator took over, which lacks the first parts.
        else if (firstReceiver !== receiver?.()) return this.#sendFullReport()
      }
    }
    this.#remainingRegionIds = []
    this.#syncedCoordinator = this.#options.receiver?.()
  }

  async #sendReport(scope: ReportScope): Promise<void> {
    await this.#options.send(scope, this.#stopController.signal)
    this.#acceptedAtMs = this.#options.clock.monotonicMs()
  }
}
