import { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf, lastRecordedError, type Job } from '#database/model/job'
import { regionIdsOfCommand, type CommandType } from '#database/model/region-command'
import { dingoError, errnoOf, fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { commandErrorMessage } from '#database/rpc/messages/region-command'
import { text } from '#locales/database/text'
import type { TextValue } from '#locales/text'
import { Errno, type Error as ErrorMessage } from '#proto/dingodb/error_pb'
import { PollBackOff } from '../calls/back-off'
import type { Deadline, OperationOptions } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { findMappedRegion } from './find-mapped-region'
import { findJob, readJobs } from './read-jobs'

/** Options for splits, merges and moves. `timeoutMs` limits the request (default 10 s) and then the wait (default 300 s). */
export interface ChangeRegionOptions extends OperationOptions {
  /** Whether to wait until the stores have made the change. By default, the call resolves once the coordinators accept it. */
  readonly wait?: boolean | undefined
  /** A callback for each polled state of the coordinators' job. It needs `wait`. */
  readonly onProgress?: ((job: Job) => void) | undefined
  /** Decides whether the wait can end although the job is still open. It needs `wait`. */
  readonly isDone?: ((job: Job) => Promise<boolean>) | undefined
}

/** The default time limit for the job of a split, merge or move. */
export const CHANGE_TIMEOUT_MS = 300_000
/** The time to wait for a new leader after a transfer. DingoDB's coordinators usually know it within a second. */
const TAKEOVER_TIMEOUT_MS = 30_000
export const MAX_FINISHED_JOBS = 1_000

const CHANGE_COMMANDS: ReadonlySet<CommandType> = new Set([
  'CMD_SPLIT',
  'CMD_MERGE',
  'CMD_CHANGE_PEER',
  'CMD_TRANSFER_LEADER',
])

/**
 * Waits until the newest job that changes the range or the replicas of a region has ended, and returns it.
 *
 * @param knownJob the job to wait for instead of the newest
 * @throws SandboxError CLIENT_TIMED_OUT or CANCELLED with `isUnderWay` in its details, because the cluster continues the change;
 * DINGODB_ERROR if the job failed or was cancelled; CLIENT_NOT_FOUND without such a job
 */
export async function awaitRegionChange(
  core: ClientCore,
  regionId: number,
  options: ChangeRegionOptions,
  knownJob?: Job,
): Promise<Job> {
  const deadline = core.deadline(options, CHANGE_TIMEOUT_MS)
  const backOff = new PollBackOff(deadline, text('requestErrors.waitingForChange', { region: regionId }))
  let job = knownJob ?? (await findRegionChange(core, regionId, deadline))
  const jobId = job.id
  try {
    for (;;) {
      options.onProgress?.(job)
      if (job.finishedAtMs !== undefined || (await options.isDone?.(job)) === true) break
      await backOff.pause()
      job = (await findJob(core, jobId, deadline)) ?? job
    }
  } catch (thrown) {
    const isCancelled = SandboxError.is(thrown, 'CANCELLED')
    if (!isCancelled && !SandboxError.is(thrown, 'CLIENT_TIMED_OUT')) throw thrown
    const change = { region: regionId, job: jobId }
    const message = isCancelled
      ? text('regionErrors.stillChanging', change)
      : text('regionErrors.stillChangingAfter', { ...change, time: deadline.timeoutMs })
    throw new SandboxError(thrown.code, [message, text('regionErrors.continues'), ...reasonOf(job)], {
      details: { timeoutMs: deadline.timeoutMs, isUnderWay: true },
      cause: thrown,
    })
  }
  if (job.status !== 'FAILED' && job.status !== 'CANCELLED') return job
  const id = job.status === 'FAILED' ? 'regionErrors.changeFailed' : 'regionErrors.changeCancelled'
  const failureMessage = [text(id, { region: regionId, job: jobId }), ...reasonOf(job)]
  throw dingoError(lastErrorOf(job)?.errcode ?? Errno.EINTERNAL, failureMessage, { details: { jobId } })
}

/**
 * Waits until the job of a leadership transfer has ended and the store has taken over. DingoDB's job does not check the
 * outcome (`AddTransferLeaderTask` in coordinator_control_coor.cc), so the client does.
 *
 * @throws as {@link awaitRegionChange}; SandboxError DINGODB_ERROR ERAFT_TRANSFER_LEADER if the store does not take over
 */
export async function awaitTransfer(
  core: ClientCore,
  regionId: number,
  storeId: number,
  options: ChangeRegionOptions,
): Promise<void> {
  const { steps } = await awaitRegionChange(core, regionId, options)
  if (steps.flat().some(({ check }) => check?.kind === 'replica' && check.mustLead === true)) return
  const takeoverDeadlineMs = core.clock.monotonicMs() + TAKEOVER_TIMEOUT_MS
  const deadline = core.deadline(options, CHANGE_TIMEOUT_MS)
  const backOff = new PollBackOff(deadline, text('requestErrors.waitingForChange', { region: regionId }))
  while (core.clock.monotonicMs() < takeoverDeadlineMs) {
    if ((await findMappedRegion(core, regionId, deadline))?.status.lastLeaderId === storeId) return
    await backOff.pause()
  }
  const message = text('storeErrors.notTransferred', { store: text.node(storeId), region: regionId })
  throw dingoError(Errno.ERAFT_TRANSFER_LEADER, message, {
    advice: text('advice.soon'),
    details: { regionId, storeId },
  })
}

/**
 * Returns the newest job that changes the range or the replicas of a region.
 * @throws SandboxError CLIENT_NOT_FOUND if there is none.
 */
export async function findRegionChange(core: ClientCore, regionId: number, deadline: Deadline): Promise<Job> {
  const job = await findNewestJob(core, regionId, CHANGE_COMMANDS, deadline)
  if (job !== undefined) return job
  throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noJob', { region: regionId }), {
    details: { regionId },
  })
}

/** Finds the newest job that has a command of one of these types for a region. */
export async function findNewestJob(
  core: ClientCore,
  regionId: number,
  types: ReadonlySet<CommandType>,
  deadline: Deadline,
): Promise<Job | undefined> {
  const isWanted = (job: Job): boolean =>
    commandsOf(job).some((command) => types.has(command.type) && command.regionId === regionId)
  // A short job may have ended already, so the finished jobs are searched next.
  for (const finishedLimit of [0, MAX_FINISHED_JOBS]) {
    const matchingJobs = (await readJobs(core, finishedLimit, deadline)).filter(isWanted)
    if (matchingJobs.length > 0) return matchingJobs.reduce((newest, job) => (job.id > newest.id ? job : newest))
  }
  return undefined
}

/**
 * Waits for the coordinators' answer to a change of these regions. If DingoDB refuses it because of another job, the error names
 * that job, which DingoDB's own message does not.
 *
 * @throws the errors of the change; ETASK_LIST_CONFLICT then has `blockingJobId` in its details
 */
export async function explainJobConflict(
  core: ClientCore,
  regionIds: readonly number[],
  deadline: Deadline,
  change: Promise<unknown>,
): Promise<void> {
  try {
    await change
  } catch (thrown) {
    const { details } = SandboxError.from(thrown)
    // Only DingoDB's refusals have `errmsg`. Our coordinators name the job themselves.
    if (errnoOf(thrown) !== Errno.ETASK_LIST_CONFLICT || details['errmsg'] === undefined) throw thrown
    // The refusal matters more than a failure to explain it.
    for (const job of await readJobs(core, 0, deadline).catch(() => [])) {
      const region = commandsOf(job)
        .flatMap(regionIdsOfCommand)
        .find((id) => regionIds.includes(id))
      if (region === undefined) continue
      const message = text('regionErrors.beingChanged', { region, job: job.id, name: job.name })
      const reasons = reasonOf(job).map((reason) => text('regionErrors.jobError', { reason }))
      throw dingoError(Errno.ETASK_LIST_CONFLICT, [message, ...reasons], {
        advice: text(reasons.length === 0 ? 'advice.afterJob' : 'advice.cancelFailingJob'),
        details: { ...details, blockingJobId: job.id },
        cause: thrown,
      })
    }
    throw thrown
  }
}

export function lastErrorOf(job: Job): ErrorMessage | undefined {
  const lastError = lastRecordedError(job)
  return lastError && commandErrorMessage(lastError)
}

function reasonOf(job: Job): readonly TextValue[] {
  const error = lastErrorOf(job)
  return error === undefined ? [] : [fromErrorMessage(error).fullText]
}
