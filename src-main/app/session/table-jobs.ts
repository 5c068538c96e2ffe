import { isDeepStrictEqual } from 'node:util'
import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { isRegionReady, type MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import { text } from '#locales/tools/text'
import { readTableRegions, type TableJob } from '#tools/inspection/tables/tables'
import type { planCreation, CreatedTable, planDrop, TableRunOptions } from '#tools/operations/change-table'

/** The time for which a finished job stays in the list. */
const JOB_RETENTION_MS = 600_000
const MAX_JOBS = 50
/** The interval at which an unchanged running job is still reported, so that its elapsed time advances. */
const REPORT_INTERVAL_MS = 1_000
/** The timeout of a job: a week, so that in practice it waits until the user gives up. */
const MAX_JOB_WAIT_MS = 7 * 24 * 3_600_000

/** The constant part of a job. */
export type JobDescription = Pick<TableJob, 'kind' | 'schema' | 'table' | 'tableId' | 'total'>

/** The running and recently finished jobs that create or drop tables. */
export class TableJobs {
  readonly #clock: Clock
  readonly #jobEmitter = new Emitter<TableJob>()
  /** Fires at every step of a job. */
  readonly onJob = this.#jobEmitter.event
  /** The jobs, oldest first. */
  #jobs: JobProgress[] = []
  #lastJobNumber = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Adds a job and starts its `work`, which resolves when the job is done. */
  begin(description: JobDescription, work: (progress: JobProgress) => Promise<unknown>): TableJob {
    const progress = this.add(description)
    progress.trackWork(work(progress))
    return progress.job
  }

  /** Adds a job to the list. The caller then passes its work to `trackWork`. */
  add(description: JobDescription): JobProgress {
    // The wall time keeps ids unique across restarts, because an open window may still show older jobs.
    const jobId = `${Math.floor(this.#clock.wallTimeMs())}-${++this.#lastJobNumber}`
    const progress = new JobProgress(jobId, description, this.#clock, (job) => {
      this.#jobEmitter.fire(job)
    })
    this.#jobs.push(progress)
    this.#prune()
    return progress
  }

  /** Returns the jobs, newest first. */
  list(): TableJob[] {
    this.#prune()
    return this.#jobs.map((progress) => progress.job).reverse()
  }

  /** Stops tracking a job, which the cluster still completes. @throws SandboxError CLIENT_NOT_FOUND */
  giveUp(jobId: string): void {
    const progress = this.#jobs.find(({ job }) => job.jobId === jobId)
    if (progress === undefined) {
      throw new SandboxError('CLIENT_NOT_FOUND', text('tableErrors.noJob', { job: jobId }), { details: { jobId } })
    }
    progress.giveUp()
  }

  #prune(): void {
    const nowMs = this.#clock.monotonicMs()
    this.#jobs = this.#jobs.filter(({ endedAtMs }) => endedAtMs === undefined || nowMs - endedAtMs < JOB_RETENTION_MS)
    while (this.#jobs.length > MAX_JOBS) {
      const firstEndedIndex = this.#jobs.findIndex(({ endedAtMs }) => endedAtMs !== undefined)
      const [evictedJob] = this.#jobs.splice(Math.max(0, firstEndedIndex), 1)
      evictedJob?.giveUp()
    }
  }
}

/** Tracks the state of one table job, and reports its changes. */
export class JobProgress {
  /** The monotonic time at which the job ended, or undefined while it runs. */
  endedAtMs: number | undefined
  readonly #clock: Clock
  readonly #startedAtMs: number
  readonly #onChange: (job: TableJob) => void
  readonly #abortController = new AbortController()
  #job: TableJob
  #reportedAtMs: number

  constructor(jobId: string, description: JobDescription, clock: Clock, onChange: (job: TableJob) => void) {
    this.#clock = clock
    this.#onChange = onChange
    this.#startedAtMs = clock.monotonicMs()
    this.#reportedAtMs = this.#startedAtMs
    const startedAtMs = clock.wallTimeMs()
    const progress = { state: 'running', elapsedMs: 0, regions: [], ready: 0, error: undefined } as const
    this.#job = { jobId, ...description, startedAtMs, ...progress }
  }

  get job(): TableJob {
    return { ...this.#job, elapsedMs: (this.endedAtMs ?? this.#clock.monotonicMs()) - this.#startedAtMs }
  }

  /** The signal that aborts when the user stops tracking the job. */
  get signal(): AbortSignal {
    return this.#abortController.signal
  }

  /** Ends the job when `work` ends. */
  trackWork(work: Promise<unknown>): void {
    void work.then(
      () => {
        this.end('done')
      },
      (thrown: unknown) => {
        this.fail(thrown)
      },
    )
  }

  /** Updates the job's progress, and reports it if it has changed or a report is due. Ignored once the job has ended. */
  update(changes: Partial<Pick<TableJob, 'traceId' | 'tableId' | 'regions' | 'ready' | 'deletion' | 'error'>>): void {
    if (this.endedAtMs !== undefined) return
    const updatedJob = { ...this.#job, ...changes }
    const isReportDue = this.#clock.monotonicMs() - this.#reportedAtMs >= REPORT_INTERVAL_MS
    const hasChanged = !isDeepStrictEqual(updatedJob, this.#job)
    this.#job = updatedJob
    if (hasChanged || isReportDue) this.#report()
  }

  /** Ends the job as failed, or as given up if the error only means that the cluster was closed. */
  fail(thrown: unknown): void {
    if (!SandboxError.is(thrown, 'CLIENT_CLOSED')) {
      this.end('failed', SandboxError.from(thrown))
      return
    }
    const errorText = text('tableErrors.continuesLater', { table: this.#job.table })
    this.end('given-up', new SandboxError('CLIENT_CLOSED', errorText, { cause: thrown }))
  }

  /** Stops tracking the job. The cluster still completes it. */
  giveUp(): void {
    this.end('given-up')
    this.#abortController.abort()
  }

  /** Ends the job in the given state, unless it has already ended. */
  end(state: Exclude<TableJob['state'], 'running'>, error?: SandboxError): void {
    if (this.endedAtMs !== undefined) return
    this.endedAtMs = this.#clock.monotonicMs()
    this.#job = { ...this.#job, state, error: error?.serialize() }
    this.#report()
  }

  #report(): void {
    this.#reportedAtMs = this.#clock.monotonicMs()
    this.#onChange(this.job)
  }
}

/** Runs a planned creation, and shows the state of each region in the job. */
export function runCreateTable(
  client: ClusterClient,
  progress: JobProgress,
  plan: Awaited<ReturnType<typeof planCreation>>,
): Promise<CreatedTable> {
  return plan.run({
    ...runOptionsOf(progress),
    async onPoll(table) {
      progress.update({ tableId: table.tableId })
      const regions = await readTableRegions(client, table, { signal: progress.signal })
      regions.sort((left, right) => left.entry.id - right.entry.id)
      progress.update({ regions: regions.map(toJobRegion), ready: regions.filter(isRegionReady).length })
    },
  })
}

/** Runs a planned drop, and shows the regions that are left in the job. */
export function runDropTable(progress: JobProgress, plan: ReturnType<typeof planDrop>): Promise<void> {
  return plan.run({
    ...runOptionsOf(progress),
    onProgress: ({ left, count }) => {
      const ready = Math.max(0, progress.job.total - left.length)
      progress.update({ regions: left.map(toJobRegion), ready, deletion: count, error: undefined })
    },
  })
}

const runOptionsOf = (progress: JobProgress): TableRunOptions => ({
  signal: progress.signal,
  traceId: progress.job.traceId,
  timeoutMs: MAX_JOB_WAIT_MS,
  onObstacle: (obstacle) => progress.update({ error: obstacle?.serialize() }),
})

const toJobRegion = ({ entry, status }: MappedRegion): TableJob['regions'][number] => ({
  regionId: entry.id,
  partitionId: entry.partitionId,
  state: entry.state,
  leaderStoreId: status.lastLeaderId,
  storeIds: storeIdsOf(entry),
})
