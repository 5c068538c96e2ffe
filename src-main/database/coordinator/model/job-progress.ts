import { isSameEpoch } from '#database/model/epoch'
import { commandsOf, type Job, type JobOperation } from '#database/model/job'
import { peerOn } from '#database/model/region'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { jobs, regions, type MetaView } from '../meta/meta-table'
import { failJob, isMerged } from './job-cancel'
import { isCheckSatisfied } from './job-checks'
import {
  activeOperations,
  archiveJob,
  currentOperations,
  isChecking,
  hasExhaustedRetries,
  putJob,
  withCurrentOperations,
  withReason,
} from './jobs'
import { abortMerge, isFreezeOverdue, withFrozenSource, withLateStores } from './plan-merge'
import { findJoinFailure } from './plan-peer-change'
import { findTransferFailure } from './plan-transfer'
import { isOnline } from './region-checks'

/** Advances all jobs as far as stores have accepted their commands and reported the effects, and ends finished jobs. */
export function advanceJobs(draft: MetaDraft, context: ControlContext): void {
  for (const job of draft.list(jobs)) advanceJob(draft, context, job)
}

/** Moves a job past its finished steps, and then saves, fails, aborts or archives it. */
function advanceJob(draft: MetaDraft, context: ControlContext, job: Job): void {
  let updatedJob = job
  while (updatedJob.nextStep < updatedJob.steps.length) {
    const open = currentOperations(updatedJob).filter((operation) => !isDone(draft, context, operation))
    if (open.length > 0) {
      const hasFailedForGood = isChecking(updatedJob)
        ? activeOperations(updatedJob).some(hasExhaustedRetries)
        : open.every((operation) => hasExhaustedRetries(operation))
      const obstacle = findJoinFailure(draft, updatedJob) ?? findTransferFailure(context, updatedJob)
      if (obstacle !== undefined) failJob(draft, context, withReason(updatedJob, obstacle))
      else if (hasFailedForGood) failJob(draft, context, updatedJob)
      else if (isOutdatedRepair(draft, updatedJob)) archiveJob(draft, context, updatedJob, 'CANCELLED')
      else if (isMerged(draft, updatedJob) && open.every((operation) => waitsForOfflineStore(draft, operation)))
        archiveJob(draft, context, updatedJob, 'DONE')
      else if (isFreezeOverdue(context, updatedJob)) abortMerge(draft, context, withLateStores(updatedJob, open))
      else if (updatedJob !== job) putJob(draft, context, updatedJob)
      return
    }
    updatedJob = withFrozenSource(context, completeStep(updatedJob))
  }
  archiveJob(draft, context, updatedJob, updatedJob.status === 'CANCELLING' ? 'CANCELLED' : 'DONE')
}

/** Whether an operation waits for a replica whose store is offline. That replica merges when the store returns. */
function waitsForOfflineStore(view: MetaView, { check }: JobOperation): boolean {
  return check?.kind === 'replica' && !isOnline(view, check.storeId)
}

function isDone(view: MetaView, { reports }: ControlContext, operation: JobOperation): boolean {
  const { check } = operation
  return (
    operation.isDone || isReplaced(view, operation) || (check !== undefined && isCheckSatisfied(view, reports, check))
  )
}

/** Whether the operation creates a replica that its region has since removed or replaced. */
function isReplaced(view: MetaView, { commands }: JobOperation): boolean {
  return commands.some((command) => {
    if (command.type !== 'CMD_CREATE' || command.isJoining) return false
    const region = view.get(regions, command.regionId)
    return region !== undefined && peerOn(region, command.storeId)?.incarnation !== 0
  })
}

function completeStep(job: Job): Job {
  return { ...withCurrentOperations(job, (operation) => ({ ...operation, isDone: true })), nextStep: job.nextStep + 1 }
}

/** Whether the region has changed since its missing replica was planned. The next full report of the store plans another one. */
function isOutdatedRepair(view: MetaView, job: Job): boolean {
  const [command] = commandsOf(job)
  if (job.name !== 'RepairReplica' || command?.type !== 'CMD_CREATE') return false
  const region = view.get(regions, command.regionId)
  return region === undefined || !isSameEpoch(region.epoch, command.region.epoch)
}
