// Sorts the open jobs of the coordinators into stuck ones and changes in progress.

import { groupBy } from '#base/collections'
import { commandsOf, type Job } from '#database/model/job'
import { regionIdsOfCommand, type RegionCommand } from '#database/model/region-command'
import type { Store } from '#database/model/store'
import { regionChangeOf } from '../changes/region-change'
import type { ClusterMaps } from '../cluster-reader'
import { clusterTimeOf, runningStoreIds } from '../nodes/read-stores'
import { missingStores } from '../regions/region-jobs'
import type { ChangeInProgress } from './common/changes'

/** A job counts as stuck once a command has failed this long. This allows for an election of DingoDB's stores, 16 to 26 s. */
export const MAX_FAILING_MS = 30_000
/** The interval at which DingoDB repeats a failed command (`job_interval_s`). */
const RETRY_INTERVAL_MS = 1_000
/** The age at which a job counts as stuck. Splits and merges take seconds. */
export const MAX_JOB_MS = 10 * 60_000
/** The age at which a job that copies a replica or builds an index counts as stuck. */
export const MAX_COPYING_JOB_MS = 60 * 60_000

/** A handover takes about a second. After this time, a region without a leader is a problem despite its job. */
const MAX_HANDOVER_MS = 15_000

/** A job of the coordinators that keeps failing, or does not end. */
export interface StuckJob {
  readonly jobId: number
  /** The kind of the job, such as `SplitRegion`. */
  readonly name: string
  readonly regionId: number
  readonly ageMs: number
  /** The stores that the job waits for and that are down. */
  readonly missingStoreIds: readonly number[]
  /** Set if the first of these stores was drained or removed, so that it may never start again. */
  readonly hasStoreLeft?: boolean
  /** Set if the coordinators would refuse to cancel the job. */
  readonly mustFinish?: boolean
  /** The job's error, or undefined if the job only waits. `reason` is the store's message, which can quote keys. */
  readonly failure: { readonly storeId: number; readonly reason: string } | undefined
}

interface StuckJobContext {
  readonly stores: readonly Store[]
  /** The current wall time by the coordinators' clock. */
  readonly nowMs: number
  /** Whether this program runs the nodes. A breakpoint can then pause a job indefinitely, so its age alone means nothing. */
  readonly hasOwnNodes: boolean
}

/**
 * Finds the open jobs that keep failing or do not end, the oldest first. DingoDB has no time limit for jobs, and never gives up one
 * that has created a replica (coordinator_control_coor.cc).
 */
export function findStuckJobs(jobs: readonly Job[], { stores, nowMs, hasOwnNodes }: StuckJobContext): StuckJob[] {
  const stuckJobs = jobs.flatMap((job): StuckJob[] => {
    if (job.finishedAtMs !== undefined) return []
    const commands = commandsOf(job)
    const missingStoreIds = missingStores(job, stores)
    const isWaitingForStore = missingStoreIds.length > 0
    // A deletion that waits for a store is not stuck: the store is the problem, and deletes the replica when it returns.
    // Only in DingoDB does the deletion at the end of a move block other changes.
    const blocking = hasOwnNodes ? commandsOf({ ...job, steps: job.steps.slice(job.nextStep) }) : commands
    if (isWaitingForStore && blocking.length > 0 && blocking.every(({ type }) => type === 'CMD_DELETE')) return []
    const failure = isWaitingForStore ? undefined : lastingFailure(job, nowMs)
    const ageMs = elapsedMs(job.createdAtMs, nowMs)
    const limitMs = !isWaitingForStore && commands.some(copiesData) ? MAX_COPYING_JOB_MS : MAX_JOB_MS
    const isOverdue = ageMs >= limitMs && (isWaitingForStore || !hasOwnNodes)
    if (failure === undefined && !isOverdue) return []
    const hasStoreLeft = stores.some(({ id, inState }) => id === missingStoreIds[0] && inState === 'STORE_OUT')
    return [
      {
        jobId: job.id,
        name: job.name,
        regionId: regionChangeOf(job).regionId,
        ageMs,
        missingStoreIds,
        failure,
        ...(hasOwnNodes && { hasStoreLeft, mustFinish: mustFinish(job) }),
      },
    ]
  })
  return stuckJobs.sort((left, right) => left.jobId - right.jobId)
}

/** Returns the regions that open jobs are changing, unless a job is stuck. No job explains a store that is down. */
export function findChangesInProgress(
  jobs: readonly Job[],
  maps: Pick<ClusterMaps, 'stores' | 'takenAtMs'>,
): ChangeInProgress[] {
  const { stores } = maps
  const nowMs = clusterTimeOf(maps)
  // No job explains a problem for ever, not even one that a breakpoint pauses.
  const stuckIds = new Set(findStuckJobs(jobs, { stores, nowMs, hasOwnNodes: false }).map(({ jobId }) => jobId))
  const runningIds = runningStoreIds(stores)
  return jobs
    .filter((job) => job.finishedAtMs === undefined && !stuckIds.has(job.id))
    .flatMap((job) => {
      const parts = commandsOf(job).flatMap((command) =>
        regionIdsOfCommand(command).map((id) => ({ ...command, regionId: id })),
      )
      return Array.from(
        groupBy(parts, ({ regionId }) => regionId),
        ([regionId, commands]) => ({
          regionId,
          storeIds: commands.flatMap(({ type, storeId }) =>
            (type === 'CMD_CREATE' || type === 'CMD_DELETE') && runningIds.has(storeId) ? storeId : [],
          ),
          isHandover:
            commands.some(({ type }) => type === 'CMD_TRANSFER_LEADER') &&
            missingStores(job, stores).length === 0 &&
            elapsedMs(job.createdAtMs, nowMs) < MAX_HANDOVER_MS,
        }),
      )
    })
}

/** Whether our coordinators refuse to cancel a job, as far as its steps show that. `findCancelObstacle` has their rules. */
function mustFinish(job: Job): boolean {
  const { steps } = regionChangeOf(job)
  const current = steps.find(({ state }) => state === 'running')?.kind
  if (current === 'members') return !steps.some(({ kind }) => kind === 'create')
  return current !== undefined && current !== 'create' && current !== 'freeze'
}

/** Returns the time since `sinceMs`, or 0 if that is 0, which means unknown. */
const elapsedMs = (sinceMs: number, nowMs: number): number => (sinceMs === 0 ? 0 : nowMs - sinceMs)

const copiesData = ({ type }: RegionCommand): boolean =>
  type === 'CMD_CHANGE_PEER' || type === 'CMD_HOLD_VECTOR_INDEX' || type === 'CMD_SNAPSHOT_VECTOR_INDEX'

/** Returns the store and the error of a command that has been failing for `MAX_FAILING_MS`, if any. */
function lastingFailure({ steps, nextStep, updatedAtMs }: Job, nowMs: number): StuckJob['failure'] {
  const currentStep = steps[nextStep] ?? []
  const openOperations = currentStep.filter(({ isDone }) => !isDone)
  // If an accepted command fails later, DingoDB returns to its step, but still calls the operation done.
  for (const { storeId, commands, retryCount } of openOperations.length > 0 ? openOperations : currentStep) {
    const failed = commands.find(({ status }) => status === 'STATUS_FAIL')
    // DingoDB counts each attempt. Our coordinators leave the job unchanged while the error stays the same.
    const failingMs = Math.max(retryCount * RETRY_INTERVAL_MS, elapsedMs(updatedAtMs, nowMs))
    if (failed !== undefined && failingMs >= MAX_FAILING_MS) return { storeId, reason: failed.error?.message ?? '' }
  }
  return undefined
}
