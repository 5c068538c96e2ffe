// Jobs: how the coordinators carry out a change that takes several steps on several stores.
//
// To move a replica, one store must create it, the region's leader must change the members, and another store must
// delete the old one. Any message can be lost, and the coordinators' leader can die halfway. If one function made these
// calls in turn, its progress would die with it.
//
// So the plan is data. A JOB is a list of steps and the index of the next one, in the metadata that the coordinators
// replicate through Raft. A step has either COMMANDS for stores, or CHECKS: conditions on the region map and on the
// stores' reports. Checks are needed because a store's response only says that it has saved a command. The store may
// lose the region's leadership before it can execute the command.
//
// The plan-*.ts files write jobs, and send nothing. On the current leader, `JobRunner` sends the commands,
// `applyCommandResults` records the responses, and `advanceJobs` moves on when a step is done. While a job waits for
// checks, the runner repeats the commands before them. A new leader needs no recovery: it runs the same loop.
//
// EXAMPLE
//
// `planSplit` splits region 1001, which store 1 leads, at m. It reserves the id 1002, and writes job 7:
//
//   step 0   command 31   to the leader of 1001: split at m, for version 1, with the child 1002
//   step 1   check        the map has region 1002 in the state REGION_NORMAL
//
//   event                                                      next step
//   the job is committed, and the runner sends command 31      0
//   store 1 saves it, but the coordinators' leader dies        0
//   the new leader finds the job, and sends command 31 again   0
//   store 1 answers EREGION_REPEAT_COMMAND                     1           this counts as accepted
//   a store reports that job 7 has changed 1001                1           the map gets 1002, as REGION_NEW
//   1002 elects a leader, which reports it                     2           the job is DONE, and goes to the archive
//
// If store 2 leads the region by then, it gets command 31, which it has never seen. The region is still split only
// once: either its `lastChangeJobId` is already 7, or the later of two entries is refused for its old version.
//
// INVARIANTS
//
// 1. A command is committed before it is sent, so every later leader knows what the stores may be doing. `JobRunner`
//    reads only applied metadata.
// 2. A command can be repeated. It keeps its id, by which the store's `RegionController` recognizes it.
// 3. A job that waits for checks has commands to repeat, or a lost command would make it wait forever.
//    Asserted in jobs.ts: "checks follow a step of commands".
// 4. A region takes part in one split, merge or move at a time. A user can ask for a second one, so
//    `requireNoPendingChange` returns an error.
// 5. Silence does not prove that a command has failed: a store may execute it much later. So a split, merge or move is
//    never just forgotten (`RETRIED_INDEFINITELY`). To give up, the coordinators plan further steps that prevent it
//    from taking effect (`abortMerge`, `undoPeerChange`).
// 6. Ranges in the map follow the stores' reports of a split or merge. The job explains the first report, so both
//    regions change at once.
//    Asserted in apply-region-change.ts: "a change of regions leaves no gap and no overlap".
//
// SOURCES
//
// Job, Task and TaskPreCheck are in DingoDB's coordinator.proto; ProcessJob and DoTaskPreCheck run them, in
// src/coordinator/coordinator_control_coor.cc.

import { assert } from '#base/errors/assert'
import type { SandboxError } from '#base/errors/sandbox-error'
import { commandsOf, type Job, type JobCheck, type JobOperation } from '#database/model/job'
import type { CommandAction, CommandHeader, CommandType, RegionCommand } from '#database/model/region-command'
import { toCommandError } from '#database/rpc/messages/region-command'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { archivedJobs, decisions, jobs, regions } from '../meta/meta-table'

/** The number of failures after which a command is given up, except for those in {@link RETRIED_INDEFINITELY}. */
const MAX_ATTEMPTS = 5
/** The maximum number of jobs in the archive, which drops its oldest ones. */
export const MAX_ARCHIVED_JOBS = 1_000

/**
 * The commands that are sent until they succeed or a store refuses them for good. After a lost response a store may
 * still execute them, so their jobs must not end earlier.
 */
const RETRIED_INDEFINITELY: ReadonlySet<CommandType> = new Set([
  'CMD_DELETE',
  'CMD_SPLIT',
  'CMD_MERGE',
  'CMD_CHANGE_PEER',
])

export type JobName =
  | 'CreateRegion'
  | 'DropRegion'
  | 'SplitRegion'
  | 'MergeRegion'
  | 'ChangePeerRegion'
  | 'TransferLeader'
  | 'RepairReplica'
  | 'DeleteReplica'

/** The status of a job. While it is `CANCELLING`, its remaining steps undo the earlier ones. */
export type JobStatus = 'RUNNING' | 'CANCELLING' | 'DONE' | 'CANCELLED' | 'FAILED'

/** A command without the fields that its job fills in. */
export type PlannedCommand = Pick<CommandHeader, 'storeId' | 'regionId'> & CommandAction

/** One step of a new job: either commands for stores, or conditions to wait for. */
export type PlannedStep = readonly PlannedCommand[] | readonly JobCheck[]

/**
 * Plans a job and returns its id. Each step has either commands for stores or checks. Commands are done when their
 * stores have accepted them; if checks follow, the commands are repeated until the checks hold.
 */
export function planJob(
  draft: MetaDraft,
  context: ControlContext,
  name: JobName,
  steps: readonly PlannedStep[],
  jobId = nextJobId(draft),
): number {
  const nowMs = context.wallTimeMs()
  draft.put(jobs, jobId, {
    id: jobId,
    name,
    status: 'RUNNING' satisfies JobStatus,
    steps: planSteps(draft, context, jobId, steps),
    nextStep: 0,
    createdAtMs: nowMs,
    updatedAtMs: nowMs,
    finishedAtMs: undefined,
  })
  return jobId
}

export function nextJobId(draft: MetaDraft): number {
  return draft.nextId(IdEpochType.ID_NEXT_JOB)
}

/** Makes one operation of each command or check, and gives the commands their ids. */
export function planSteps(
  draft: MetaDraft,
  context: ControlContext,
  jobId: number,
  steps: readonly PlannedStep[],
): Job['steps'] {
  const isCheckStep = steps.map((step) => step.some((item) => 'kind' in item))
  const checksFollowCommands = isCheckStep.every((isCheck, position) => !isCheck || isCheckStep[position - 1] === false)
  assert(checksFollowCommands, 'checks follow a step of commands', { jobId })
  const emptyOperation = { commands: [], check: undefined, isDone: false, retryCount: 0, errors: [] }
  const operationOf = (item: PlannedCommand | JobCheck): JobOperation => {
    if ('kind' in item) return { ...emptyOperation, storeId: item.kind === 'replica' ? item.storeId : 0, check: item }
    const command: RegionCommand = {
      ...item,
      id: draft.nextId(IdEpochType.ID_NEXT_REGION_CMD),
      jobId,
      createdAtMs: context.wallTimeMs(),
      status: 'STATUS_NONE',
      error: undefined,
      isRetry: false,
    }
    return { ...emptyOperation, storeId: item.storeId, commands: [command] }
  }
  return steps.map((step) => step.map(operationOf))
}

/** Returns the operations of a job's first unfinished step, or none after the last step. */
export const currentOperations = ({ steps, nextStep }: Job): readonly JobOperation[] => steps[nextStep] ?? []

/** Returns a copy of the job with `change` applied to each operation of its current step. */
export function withCurrentOperations(job: Job, change: (operation: JobOperation) => JobOperation): Job {
  return { ...job, steps: job.steps.map((step, position) => (position === job.nextStep ? step.map(change) : step)) }
}

/** Whether the current step consists of checks, which wait for the effect of the previous step. */
export function isChecking(job: Job): boolean {
  const operations = currentOperations(job)
  return operations.length > 0 && operations.every(({ check }) => check !== undefined)
}

/** Returns the index of the first step whose commands stores may still have to execute. */
export function activeStep(job: Job): number {
  return job.nextStep - (isChecking(job) ? 1 : 0)
}

/** Returns the operations whose commands are currently sent to stores. */
export function activeOperations(job: Job): readonly JobOperation[] {
  return job.steps[activeStep(job)] ?? []
}

/** Returns the commands that stores may still have to execute, including those of later steps. */
export function remainingCommands(job: Job): readonly RegionCommand[] {
  return job.steps
    .slice(Math.max(0, activeStep(job)))
    .flat()
    .flatMap(({ commands }) => commands)
}

/** Whether the store still has to accept the command, or to confirm a deletion. */
export function isPending({ status }: RegionCommand): boolean {
  return status !== 'STATUS_DONE'
}

/** Whether a store refused an operation too often to be asked again. */
export function hasExhaustedRetries({ retryCount, commands }: JobOperation): boolean {
  return retryCount >= MAX_ATTEMPTS && !commands.some((command) => RETRIED_INDEFINITELY.has(command.type))
}

/** Changes operations of a job. `advanceJobs` then moves it to the next step. */
export function updateJob(
  draft: MetaDraft,
  context: ControlContext,
  job: Job,
  change: (operation: JobOperation) => JobOperation,
): void {
  putJob(draft, context, { ...job, steps: job.steps.map((step) => step.map(change)) })
}

/** Saves an open job with a new update time. */
export function putJob(draft: MetaDraft, context: ControlContext, job: Job): void {
  draft.put(jobs, job.id, { ...job, updatedAtMs: context.wallTimeMs() })
}

/** Records in the current step why the job is about to end. */
export function withReason(job: Job, reason: SandboxError): Job {
  const errors = [toCommandError(reason)]
  return withCurrentOperations(job, (operation) => ({ ...operation, errors }))
}

/** Ends a job and keeps it in the archive until newer ones replace it. */
export function archiveJob(
  draft: MetaDraft,
  context: Pick<ControlContext, 'wallTimeMs'>,
  job: Job,
  status: JobStatus,
): void {
  const nowMs = context.wallTimeMs()
  draft.delete(jobs, job.id)
  draft.put(archivedJobs, job.id, { ...job, status, updatedAtMs: nowMs, finishedAtMs: nowMs }) // @stage coordinator.finishJob
  // Scheduler decisions outlive the archive, so a failed job's decision is removed: it would claim that the change was made.
  const hasFailed = status === 'FAILED' || status === 'CANCELLED'
  if (hasFailed && draft.get(decisions, job.id) !== undefined) draft.delete(decisions, job.id)
  // Ids are ascending, so this keeps about the newest jobs without listing them.
  const expiredJobId = job.id - MAX_ARCHIVED_JOBS
  if (draft.get(archivedJobs, expiredJobId) !== undefined) draft.delete(archivedJobs, expiredJobId)
}

/**
 * Reopens an ended job whose store accepted a creation but then failed, so that the replica is not missing until the
 * next repair. Returns undefined if there is no such command, or the region is being dropped.
 */
export function reopenJob(draft: MetaDraft, jobId: number, commandId: number): Job | undefined {
  const job = draft.get(archivedJobs, jobId)
  const command = job && commandsOf(job).find(({ id }) => id === commandId)
  const done: JobStatus = 'DONE'
  if (job?.status !== done || job.steps.length > 1 || command?.type !== 'CMD_CREATE') return undefined
  const region = draft.get(regions, command.regionId)
  if (region === undefined || region.state === 'REGION_DELETING') return undefined
  const status: JobStatus = 'RUNNING'
  const reopenedJob = { ...job, status, nextStep: 0, finishedAtMs: undefined }
  draft.delete(archivedJobs, jobId)
  draft.put(jobs, jobId, reopenedJob)
  return reopenedJob
}
