import { SandboxError } from '#base/errors/sandbox-error'
import type { TraceProbe } from '#database/tracing/trace-probe'
import { Liveness } from '../liveness/liveness'
import type { RegionReports } from '../liveness/region-reports'
import { stores } from '../meta/meta-table'
import { Scheduler } from '../scheduling/scheduler'
import { JobRunner, type JobRunnerOptions } from './job-runner'
import type { ControlFunction } from './meta-control'
import { WaitingCalls } from './waiting-calls'

interface LeaderDutiesOptions extends JobRunnerOptions {
  readonly reports: RegionReports
  readonly probe: TraceProbe
}

/** Background work of the leader: watches the stores, runs the jobs, schedules regions, and wakes waiting calls. */
export class LeaderDuties {
  readonly liveness: Liveness
  readonly scheduler: Scheduler
  readonly waitingCalls: WaitingCalls
  readonly #options: LeaderDutiesOptions
  readonly #jobRunner: JobRunner
  /** The term that this work belongs to; 0 while this coordinator does not lead. */
  #ledTerm = 0
  #hasEnded = false

  constructor(options: LeaderDutiesOptions) {
    this.#options = options
    const { clock, control, settings, tracer } = options
    this.#jobRunner = new JobRunner(options)
    this.liveness = new Liveness(clock, settings.storeOfflineMs, (storeIds) => {
      this.#commitInBackground((draft) => {
        for (const storeId of storeIds) {
          const store = draft.get(stores, storeId)
          // The store may have sent a heartbeat since it was reported as silent.
          if (store?.state !== 'STORE_NORMAL' || !this.liveness.isSilent(storeId)) continue
          draft.put(stores, storeId, { ...store, state: 'STORE_OFFLINE', changeCount: store.changeCount + 1 })
        }
      })
    })
    this.scheduler = new Scheduler({ ...options, liveness: this.liveness })
    this.waitingCalls = new WaitingCalls(options.leadership, clock)
    control.onCommit = () => {
      tracer.jobs.onCommit()
      this.#jobRunner.wake()
      this.scheduler.wake()
      this.waitingCalls.recheck()
    }
  }

  /** Starts or stops the duties after a change of role. `ledTerm` is the term that this coordinator leads, or 0. */
  onRoleChanged(ledTerm: number): void {
    if (this.#hasEnded || ledTerm === this.#ledTerm) return
    this.#stopAll()
    this.#ledTerm = ledTerm
    if (ledTerm !== 0) void this.#startAll(ledTerm)
  }

  /** Stops all duties for good, even if this coordinator leads again. */
  end(): void {
    this.#hasEnded = true
    this.#stopAll()
  }

  #stopAll(): void {
    this.#ledTerm = 0
    this.#jobRunner.stop()
    this.scheduler.stop()
    this.liveness.stop()
    this.waitingCalls.rejectAll()
    this.#options.reports.clear()
  }

  async #startAll(term: number): Promise<void> {
    // The Raft node must not be called from its own listener.
    await Promise.resolve()
    try {
      await this.#options.leadership.ready()
    } catch (thrown) {
      // Another coordinator leads by now.
      if (SandboxError.from(thrown).code === 'DINGODB_ERROR') return
      throw thrown
    }
    if (this.#ledTerm !== term) return
    const { state: view } = this.#options.control
    const knownStores = view.list(stores).filter(({ state }) => state !== 'STORE_NEW')
    this.liveness.start(knownStores.map(({ id }) => id))
    this.#jobRunner.start()
    this.scheduler.start()
  }

  /** Commits a change in the background. It writes nothing if nothing changes, because silent stores are reported repeatedly. */
  #commitInBackground(plan: ControlFunction<void>): void {
    this.#options.control.runIfNeeded(plan).catch((thrown: unknown) => {
      const error = SandboxError.from(thrown)
      // A protocol error means that another coordinator leads by now, and has taken over this work.
      if (error.code !== 'DINGODB_ERROR') this.#options.onWarning(error)
    })
  }
}
