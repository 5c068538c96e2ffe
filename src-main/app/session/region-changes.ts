import { pushAll } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { text } from '#locales/app/text'
import type { Text } from '#locales/text'
import { KnownRangesReader } from '#tools/inspection/changes/known-ranges-reader'
import { type RegionChangeStep, type RegionJob, regionChangeOf } from '#tools/inspection/changes/region-change'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { TextOrHex } from '#tools/inspection/keys/keyspace'
import { readJob } from '#tools/inspection/regions/read-job'
import { cancelJob } from '#tools/operations/cancel-job'
import { type RegionChangePlan, planSplit, planMerge, planMove, planTransfer } from '#tools/operations/change-region'
import { type CallerOptions, withWriter } from '#tools/operations/operated-cluster'

/** A split, merge or move that the user has requested. */
export type RequestedJob = { readonly regionId: number; readonly force?: boolean | undefined } & (
  | { readonly kind: 'split'; readonly key?: TextOrHex | undefined }
  | { readonly kind: 'merge'; readonly targetId: number }
  | { readonly kind: 'move'; readonly from?: number | undefined; readonly to?: number | undefined }
)

/** A leader transfer that the user has requested. */
export interface RequestedTransfer {
  readonly kind: 'leader'
  readonly regionId: number
  readonly storeId: number
  readonly force?: boolean | undefined
}

/** A change that this program has started. In DingoDB, a move has two jobs. */
interface StartedChange {
  /** Aborting it keeps the next job from starting. */
  readonly abortController: AbortController | undefined
  latestJob: RegionJob
}

/** The timeout for a job: a day, because copying a large region takes long and the user can cancel. */
const JOB_TIMEOUT_MS = 86_400_000

/**
 * Runs changes of regions for the screens in the background, and keeps their progress. Every method throws the errors of its
 * operation.
 */
export class RegionChanges {
  readonly knownRanges: KnownRangesReader
  readonly #reader: ClusterReader
  /** The changes, by the id of each of their jobs. */
  readonly #startedChanges = new Map<number, StartedChange>()

  constructor(reader: ClusterReader) {
    this.#reader = reader
    this.knownRanges = new KnownRangesReader(reader)
  }

  /**
   * Checks a change.
   * @param writer the client that sends it, if the user steps through it
   */
  plan(
    request: RequestedJob | RequestedTransfer,
    onWarning?: CallerOptions['onWarning'],
    writer?: ClusterClient,
  ): Promise<RegionChangePlan<unknown>> {
    const cluster = writer ? withWriter(this.#reader, writer) : this.#reader
    const options = { force: request.force, onWarning }
    switch (request.kind) {
      case 'split':
        return planSplit(cluster, request, options)
      case 'merge':
        return planMerge(cluster, request, options)
      case 'move':
        return planMove(cluster, request, options)
      case 'leader':
        return planTransfer(cluster, request, options)
    }
  }

  /** Starts a change, and resolves with its first state when the coordinators have accepted it. {@link get} has later ones. */
  async start(request: RequestedJob): Promise<RegionJob> {
    const client = this.#reader.client
    const warnings: Text[] = []
    const plan = await this.plan(request, (warning) => pushAll(warnings, warning))
    const hasTwoJobs = request.kind === 'move' && !(await client.inspection.isSandbox())
    const abortController = hasTwoJobs ? new AbortController() : undefined
    return new Promise((resolve, reject) => {
      let change: StartedChange | undefined
      const show = (job: RegionJob): void => {
        const latestJob = { ...job, ...(warnings.length > 0 && { warnings: [...warnings] }) }
        change ??= { abortController, latestJob }
        change.latestJob = latestJob
        this.#startedChanges.set(job.jobId, change)
        resolve(latestJob)
      }
      // A job that has succeeded is not shown as finished before its result is checked.
      const onChange = (job: RegionJob) => show({ ...job, isFinished: job.isFinished && job.hasFailed })
      plan.run({ onChange, signal: abortController?.signal, timeoutMs: JOB_TIMEOUT_MS }).then(
        () => change && show({ ...change.latestJob, isFinished: true }),
        (thrown: unknown) => {
          if (change === undefined) reject(SandboxError.from(thrown))
          else if (hasTwoJobs || !change.latestJob.isFinished)
            show(markFailed(change.latestJob, SandboxError.from(thrown)))
        },
      )
    })
  }

  /** Transfers a region's leadership, and resolves when the store leads, with the reasons if it went ahead unchecked. */
  async transfer(request: Omit<RequestedTransfer, 'kind'>): Promise<readonly Text[]> {
    const warnings: Text[] = []
    await (await this.plan({ ...request, kind: 'leader' }, (warning) => pushAll(warnings, warning))).run()
    return warnings
  }

  /**
   * Returns the current progress of a change. Only our own changes have their result checked.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async get(jobId: number): Promise<RegionJob> {
    const client = this.#reader.client
    return this.#startedChanges.get(jobId)?.latestJob ?? regionChangeOf(await readJob(client, jobId))
  }

  /**
   * Cancels a change, after the user has seen what `planCancel` predicts. With `cleanUp`, it also drops the region that a split leaves
   * behind.
   * @throws SandboxError CLIENT_UNSAFE_MOVE while a new replica that lacks rows is being removed; as {@link cancelJob}
   */
  async cancel(jobId: number, cleanUp = false): Promise<RegionJob> {
    const client = this.#reader.client
    const { latestJob, abortController } = this.#startedChanges.get(jobId) ?? {}
    if (latestJob?.isFinished === false && latestJob.steps.some(isFailedCheck))
      throw new SandboxError('CLIENT_UNSAFE_MOVE', text('regionErrors.badCopy.beingRemoved'), { details: { jobId } })
    abortController?.abort()
    try {
      const { isUndone, job } = await cancelJob(client, jobId, { cleanUp, force: true })
      this.#reader.invalidateTables()
      if (isUndone) return regionChangeOf(await readJob(client, jobId))
      // The steps stay as they were, because nothing was undone.
      return { ...regionChangeOf(job), isFinished: true, hasFailed: true }
    } catch (thrown) {
      if (SandboxError.is(thrown, 'CLIENT_NOT_FOUND') && thrown.details['hasEnded'] === true) return this.get(jobId)
      throw thrown
    }
  }
}

const isFailedCheck = ({ kind, state }: RegionChangeStep): boolean => kind === 'check' && state === 'failed'

function markFailed(change: RegionJob, { fullText }: SandboxError): RegionJob {
  const steps = change.steps.map((step): RegionChangeStep => {
    return step.state === 'running' ? { ...step, state: 'waiting' } : step
  })
  return { ...change, isFinished: true, hasFailed: true, steps, error: fullText }
}
