import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { isSandboxVersion } from '#database/client/inspection-client'
import { commandsOf, type Job } from '#database/model/job'
import type { Sentences } from '#locales/text'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { regionChangeOf } from '../inspection/changes/region-change'
import { dropOrphanRegion } from './create-and-drop-region'
import type { CallerOptions } from './operated-cluster'

/** The effects of cancelling a job. */
export interface CancelPlan {
  /** Whether cancelling undoes the job's work. This program's coordinators do that; DingoDB's only end the job. */
  readonly isUndone: boolean
  /** A description of what the cancelled job leaves, or undefined if it leaves nothing. */
  readonly remains?: Sentences
  /** The new region of a split, if it can be dropped afterwards. */
  readonly orphanId?: number
}

/** The time within which a command that was sent just before the cancellation reaches its store. */
const COMMAND_DELIVERY_MS = 3_000

/** Returns a job's split step with the progress that it had made, even if the job has ended. */
const splitStepOf = (job: Job) =>
  regionChangeOf({ ...job, finishedAtMs: undefined }).steps.find(({ kind }) => kind === 'split')

/** Whether the leader has refused the key of the job's split, which no further attempt can change. */
const hasInvalidKey = (job: Job): boolean =>
  commandsOf(job).some(({ type, error }) => type === 'CMD_SPLIT' && error?.errno === Errno.EKEY_INVALID)

/**
 * Predicts the effects of cancelling a job that has not ended.
 * @throws the errors of the client
 */
export async function planCancel(client: ClusterClient, job: Job, options: OperationOptions = {}): Promise<CancelPlan> {
  if (isSandboxVersion(await client.inspection.versionTag(options))) return { isUndone: true }
  const { steps, regionId: region } = regionChangeOf(job)
  const hasStep = (wantedKind: string) => steps.some(({ kind }) => kind === wantedKind)
  const planWithLeftovers = (stepKind: 'split' | 'merge' | 'members' | 'create' | 'delete') => ({
    isUndone: false,
    remains: text(`regionErrors.remains.${stepKind}`, { region }),
  })
  const splitStep = splitStepOf(job)
  if (splitStep?.otherRegionId !== undefined && (splitStep.state === 'waiting' || hasInvalidKey(job))) {
    const orphanId = splitStep.otherRegionId
    return { isUndone: false, remains: text('regionErrors.remains.orphan', { region, orphan: orphanId }), orphanId }
  }
  const kind = (['split', 'merge', 'members', 'create', 'delete'] as const).find(hasStep)
  return kind === undefined ? { isUndone: false } : planWithLeftovers(kind)
}

/**
 * Cancels a job that has not ended. If DingoDB would leave something behind, that needs `force`, or for the empty region
 * of a split `cleanUp`, which drops it.
 *
 * @returns the job as it was before, and the plan that was carried out
 * @throws SandboxError CLIENT_NOT_FOUND, with `hasEnded` in the details if that is the reason; INVALID_ARGUMENT; as
 * RegionClient.cancelJob; as {@link dropOrphanRegion} with `isCancelled` in the details
 */
export async function cancelJob(
  client: ClusterClient,
  jobId: number,
  { cleanUp = false, force = false, signal }: CallerOptions & { readonly cleanUp?: boolean; readonly force?: boolean },
): Promise<CancelPlan & { readonly job: Job }> {
  const [job] = await client.inspection.jobs({ jobId, signal })
  if (job === undefined || job.finishedAtMs !== undefined) {
    throw new SandboxError('CLIENT_NOT_FOUND', text(job ? 'operations.jobEnded' : 'operations.noJob', { job: jobId }), {
      details: { jobId, ...(job && { hasEnded: true }) },
    })
  }
  const plan = await planCancel(client, job, { signal })
  const { remains, orphanId } = plan
  const dropsOrphan = cleanUp && orphanId !== undefined
  if (remains !== undefined && !dropsOrphan && !force) {
    throw new SandboxError('INVALID_ARGUMENT', text('operations.notCancelled', { job: jobId, remains }), {
      advice: text(orphanId === undefined ? 'operations.forceCancel' : 'operations.cleanUpOrForce'),
      details: { jobId },
    })
  }
  await client.regions.cancelJob(jobId, { signal })
  if (dropsOrphan) await dropOrphanOfJob(client, jobId, orphanId, signal)
  return { ...plan, job }
}

async function dropOrphanOfJob(client: ClusterClient, jobId: number, orphanId: number, signal?: AbortSignal) {
  try {
    await client.clock.sleep(COMMAND_DELIVERY_MS, signal)
    // The job may have advanced since `planCancel` looked at it.
    const [job] = await client.inspection.jobs({ jobId, signal })
    const splitStep = job && splitStepOf(job)
    if (job !== undefined && splitStep !== undefined && splitStep.state !== 'waiting' && !hasInvalidKey(job)) {
      throw new SandboxError('INVALID_ARGUMENT', text('regionErrors.remains.split', { region: splitStep.regionId }))
    }
    // EKEY_INVALID also follows a successful split whose response was lost. So unless the split step never began, all
    // stores must confirm that nothing was split.
    await dropOrphanRegion(client, orphanId, { signal, wasNeverSplit: splitStep?.state === 'waiting' })
  } catch (thrown) {
    const { code, fullText } = SandboxError.from(thrown)
    const message = text('regionErrors.notDropped', { job: jobId, region: orphanId, reason: fullText })
    throw new SandboxError(code, message, { details: { jobId, isCancelled: true }, cause: thrown })
  }
}
