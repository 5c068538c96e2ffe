import { create } from '@bufbuild/protobuf'
import { markCovered } from '#base/coverage-points'
import type { Job, JobOperation } from '#database/model/job'
import type { CommandError, RegionCommand } from '#database/model/region-command'
import { commandErrorOf } from '#database/rpc/messages/region-command'
import { Errno, ErrorSchema } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { jobs, stores } from '../meta/meta-table'
import { failJob } from './job-cancel'
import { advanceJobs } from './job-progress'
import { updateJob } from './jobs'
import { REGION_CHANGE_COMMANDS } from './region-checks'
import { settleDrops } from './replica-deletions'

/** The maximum number of errors that are stored with an operation. The oldest are dropped first. */
const MAX_KEPT_ERRORS = 5

/**
 * The errors of splits, merges and peer changes that a retry cannot fix. EREGION_VERSION is also final if another job
 * has changed the region.
 */
const PERMANENT_ERRORS: ReadonlySet<Errno> = new Set([
  Errno.ENOT_SUPPORT,
  Errno.EILLEGAL_PARAMTETERS,
  Errno.EKEY_INVALID,
  Errno.EKEY_OUT_OF_RANGE,
  Errno.EREGION_DISABLE_CHANGE,
  Errno.EREGION_DISABLE_SPLIT,
  Errno.EREGION_DISABLE_MERGE,
])

/** A store's answer to a command. */
export interface CommandResult {
  /** The command, whose `storeId` is the store that answered. */
  readonly command: RegionCommand
  /** The store's answer. Its errno is OK for success. */
  readonly error: CommandError
}

export const NO_ERROR: CommandError = commandErrorOf(create(ErrorSchema))

/**
 * The meaning of a store's response to a command, apart from `done` and `failed`:
 * - `delivered`: the store accepted a deletion, which is done when the store no longer has the region;
 * - `moved`: another store leads the region;
 * - `waiting`: the store cannot accept the command yet, for example while a region that it deletes holds the range;
 * - `refused`: no store will ever execute the command.
 */
export type CommandOutcome = 'done' | 'delivered' | 'moved' | 'waiting' | 'failed' | 'refused'

/** Classifies a store's response to a command by its error number and the command's type. */
export function commandOutcome(
  { reports }: Pick<ControlContext, 'reports'>,
  { command, error }: CommandResult,
): CommandOutcome {
  const { type, regionId } = command
  const errno = error.errno as Errno
  const isAccepted = errno === Errno.OK || errno === Errno.EREGION_REPEAT_COMMAND
  if (type === 'CMD_DELETE') {
    if (errno === Errno.EREGION_NOT_FOUND || errno === Errno.EREGION_DELETED) return 'done'
    return isAccepted || errno === Errno.EREGION_DELETING ? 'delivered' : 'failed'
  }
  if (type === 'CMD_CREATE') {
    if (errno === Errno.EREGION_RANGE_CONFLICT) return 'waiting'
    if (errno === Errno.EREGION_EXIST) return 'done'
  }
  if (isAccepted) return 'done'
  // The command has followed the leader to the very store that should lead.
  if (command.type === 'CMD_TRANSFER_LEADER' && command.storeId === command.peer.storeId) return 'done'
  if (errno === Errno.ERAFT_NOTLEADER) return 'moved'
  if (!REGION_CHANGE_COMMANDS.has(type)) return 'failed'
  // Once a merge is decided, an earlier leader may still execute it, unless the epoch has changed.
  const isDecided = command.type === 'CMD_MERGE' && command.phase !== 'FREEZE'
  if (errno !== Errno.EREGION_VERSION) return PERMANENT_ERRORS.has(errno) && !isDecided ? 'refused' : 'failed'
  // The epoch also differs after this job's own change.
  const replica = reports.replicaOn(reports.leaderOf(regionId), regionId)
  const isChangedByOther = replica !== undefined && replica.lastChangeJobId !== command.jobId
  return isChangedByOther ? 'refused' : 'failed'
}

/** Updates jobs and regions after a store's answers, or its reports of failed commands. Ignores commands of ended jobs. */
export function applyCommandResults(
  draft: MetaDraft,
  context: ControlContext,
  results: readonly CommandResult[],
): void {
  const deletionJobs: Job[] = []
  for (const result of results) {
    const { command } = result
    const job = draft.get(jobs, command.jobId)
    const operation = job && job.steps.flat().find(({ commands }) => commands.some(({ id }) => id === command.id))
    if (job === undefined || operation === undefined) continue
    const outcome = commandOutcome(context, result)
    if (isAlreadyRecorded(operation, result, outcome)) continue
    updateJob(draft, context, job, (each) => (each === operation ? changed(draft, operation, result, outcome) : each))
    const updatedJob = draft.get(jobs, job.id)
    if (outcome === 'refused' && updatedJob !== undefined) {
      markCovered('a store refuses a command for good')
      failJob(draft, context, updatedJob)
    }
    if (outcome === 'done' && command.type === 'CMD_DELETE') deletionJobs.push(job)
  }
  advanceJobs(draft, context)
  settleDrops(draft, context, deletionJobs)
}

/** Whether the operation already reflects this result. Recording it again would only fill the log. */
function isAlreadyRecorded(
  { errors, commands }: JobOperation,
  result: CommandResult,
  outcome: CommandOutcome,
): boolean {
  const { command, error } = result
  if (outcome === 'delivered') return true
  const storedCommand = commands.find(({ id }) => id === command.id)
  if (outcome === 'done') return storedCommand?.status === 'STATUS_DONE' && storedCommand.storeId === command.storeId
  const isSameError = errors.at(-1)?.errno === error.errno
  if (outcome === 'waiting') return isSameError
  return outcome === 'failed' && REGION_CHANGE_COMMANDS.has(command.type) && isFailed(storedCommand) && isSameError
}

const isFailed = (command: RegionCommand | undefined): boolean => command?.status === 'STATUS_FAIL'

function changed(
  draft: MetaDraft,
  operation: JobOperation,
  { command, error }: CommandResult,
  outcome: CommandOutcome,
): JobOperation {
  if (outcome === 'waiting') return { ...operation, errors: withError(operation, error) }
  const status = outcome === 'done' ? 'STATUS_DONE' : 'STATUS_FAIL'
  const isMoved = outcome === 'moved' && draft.get(stores, error.leaderStoreId) !== undefined
  if (isMoved) markCovered('a command follows the leader to another store')
  const storeId = isMoved ? error.leaderStoreId : command.storeId
  return withStatus(withStore(storeId, operation), command.id, status, error)
}

/** Returns the operation with a new status for one of its commands. A failure also counts a retry and records the error. */
export function withStatus(
  operation: JobOperation,
  commandId: number,
  status: RegionCommand['status'],
  error: CommandError | undefined,
): JobOperation {
  if (!operation.commands.some(({ id }) => id === commandId)) return operation
  const commands = operation.commands.map((command) =>
    command.id === commandId ? { ...command, status, ...(error !== undefined && { error }) } : command,
  )
  const isDone = commands.every((command) => command.status === 'STATUS_DONE')
  const updatedOperation = { ...operation, commands, isDone }
  if (status !== 'STATUS_FAIL') return updatedOperation
  return { ...updatedOperation, retryCount: operation.retryCount + 1, errors: withError(operation, error) }
}

/** Returns the operation addressed to another store, so that its commands follow the region's leader. */
function withStore(storeId: number, operation: JobOperation): JobOperation {
  return { ...operation, storeId, commands: operation.commands.map((command) => ({ ...command, storeId })) }
}

function withError({ errors }: JobOperation, error: CommandError | undefined): readonly CommandError[] {
  return error === undefined ? errors : [...errors, error].slice(-MAX_KEPT_ERRORS)
}
