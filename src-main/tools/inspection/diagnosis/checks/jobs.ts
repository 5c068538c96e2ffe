import { commandOf, stepsFor, type CommandStep } from '#database/client/common/advice-steps'
import { text } from '#locales/tools/problem-text'
import type { Check, Probe } from '../check'
import { createProblem, standardText, truncateReason, type Problem } from '../common/problem'
import { findStuckJobs, type StuckJob } from '../open-jobs'

/** Finds jobs of the coordinators that keep failing or do not end. It names the oldest, and counts the others. */
export const jobsCheck: Check = { name: 'jobs', createProbe: () => probe }

const probe: Probe = async ({ jobs, maps: { stores }, ownNodes, atMs, clusterTimeMs }) => {
  const [oldest, ...others] = findStuckJobs(await jobs, { stores, nowMs: clusterTimeMs, hasOwnNodes: ownNodes })
  return { problems: oldest === undefined ? [] : [stuckJob(oldest, others.length, atMs)] }
}

function stuckJob(job: StuckJob, otherCount: number, atMs: number): Problem {
  const { jobId, regionId, ageMs, missingStoreIds, failure, hasStoreLeft = false, mustFinish = false } = job
  const parameters = { job: String(jobId), name: truncateReason(job.name), region: String(regionId) }
  const cancel: CommandStep = { action: 'cancel-job', jobId }
  const cancelAdvice = mustFinish
    ? text('problem.job-stuck.noCancel')
    : text('repairs.place.cancel', { command: commandOf(cancel) })
  const problem = createProblem('job-stuck', atMs, {
    severity: 'warning',
    parameters: { ...parameters, minutes: Math.floor(ageMs / 60_000) },
    effect: [
      standardText('job-stuck', 'effect'),
      ...(otherCount > 0 ? [text('problem.job-stuck.others', { count: otherCount })] : []),
    ],
    advice: [standardText('job-stuck', 'advice'), cancelAdvice],
    steps: mustFinish ? [] : [cancel],
    regionIds: [regionId],
    storeIds: failure ? [failure.storeId] : missingStoreIds,
    link: { to: 'job', jobId },
  })
  const [storeId] = problem.storeIds
  if (storeId === undefined) return problem
  const store = text.node(storeId)
  if (failure !== undefined) {
    return {
      ...problem,
      title: text('problem.job-stuck.failing', parameters),
      // A saved cluster with hidden keys has no reason.
      details: failure.reason ? [text('conditions.reason', { store, reason: truncateReason(failure.reason) })] : [],
      advice: [text('problem.job-stuck.removeCause', { store }), cancelAdvice],
    }
  }
  const advice = [text(`problem.job-stuck.${hasStoreLeft ? 'leftStore' : 'startStore'}`, { store }), cancelAdvice]
  return { ...problem, advice, steps: hasStoreLeft ? problem.steps : stepsFor('start-node', [storeId]) }
}
