import { Budget } from '#base/budget'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { commandsOf, type Job } from '#database/model/job'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf } from '#database/model/region'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { StoreState } from '#proto/dingodb/common_pb'
import { CoordinatorService, RegionCmdStatus } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { PollBackOff } from '../calls/back-off'
import { describeLastError, type Deadline, type OperationOptions } from '../calls/deadline'
import { DEFAULT_TIMEOUT_MS, type ClientCore } from '../client-core'
import { InspectionClient } from '../inspection-client'
import { findMappedRegion } from './find-mapped-region'
import { readJobs } from './read-jobs'
import { TRANSIENT_ERROR_CODES } from './region-creations'

/** The progress of one region's stores in deleting it. */
export interface DeletionCount {
  /** The stores that have reported the deletion. */
  readonly finishedStoreIds: readonly number[]
  /** All stores with a replica of the region. */
  readonly storeIds: readonly number[]
  /** The number of reports, a majority, at which the region counts as deleted. */
  readonly needed: number
}

/** The progress of a cluster in deleting dropped regions. */
export interface DeletionProgress {
  /** The regions that do not count as deleted yet. */
  readonly left: readonly MappedRegion[]
  /**
   * The count of the region that lacks the most reports. It is undefined if no region is left, and on DingoDB, which
   * does not count reports.
   */
  readonly count: DeletionCount | undefined
}

/** Options for awaiting a deletion. `timeoutMs` includes the wait, and defaults to {@link DELETION_TIMEOUT_MS}. */
export interface DeletionOptions extends OperationOptions {
  /** Receives the progress after each poll of the regions. */
  readonly onProgress?: ((progress: DeletionProgress) => void) | undefined
  /** Receives the error when the coordinators do not respond. The wait continues. */
  readonly onObstacle?: ((obstacle: SandboxError) => void) | undefined
  /**
   * Whether a store that is down counts as finished. If it returns, our coordinators have its replica deleted. DingoDB's
   * would not, so their jobs stay as they are; they do not wait for stores anyway.
   */
  readonly force?: boolean | undefined
}

/** The default time limit for a drop that waits for the stores. */
export const DELETION_TIMEOUT_MS = 30_000
const MAX_PARALLEL_READS = 8

/**
 * Waits until the coordinators have removed dropped regions. Ours do so when more than half of a region's stores have deleted it.
 *
 * @param subject names the owner of the regions in error messages
 * @throws SandboxError CLIENT_OUTCOME_UNKNOWN after the deadline, or CANCELLED; both with `isUnderWay` in their details, because the
 * cluster continues
 */
export async function awaitDeletion(
  core: ClientCore,
  subject: 'table' | 'region',
  regionIds: readonly number[],
  deadline: Deadline,
  { onProgress, onObstacle, force = false }: DeletionOptions,
): Promise<void> {
  const backOff = new PollBackOff(deadline, text('requestErrors.waitingForDeletion'))
  let remainingIds = regionIds
  let count: DeletionCount | undefined
  let obstacle: SandboxError | undefined
  try {
    while (remainingIds.length > 0) {
      try {
        if (force && (await new InspectionClient(core).isSandbox(deadline.callOptions())))
          await skipAbsentStores(core, remainingIds, deadline)
        const progress = await readProgress(core, remainingIds, deadline)
        remainingIds = progress.left.map(({ entry }) => entry.id)
        count = progress.count
        obstacle = undefined
        onProgress?.(progress)
      } catch (thrown) {
        const error = SandboxError.from(thrown)
        if (!TRANSIENT_ERROR_CODES.has(error.code)) throw error
        obstacle = error
        onObstacle?.(error)
      }
      if (remainingIds.length > 0) await backOff.pause()
    }
  } catch (thrown) {
    const isCancelled = SandboxError.is(thrown, 'CANCELLED')
    if (!isCancelled && !SandboxError.is(thrown, 'CLIENT_TIMED_OUT')) throw thrown
    const progress = count === undefined ? text('regionErrors.deletionUnknown') : deletionCountText(count)
    const message = [text(`regionErrors.beingDeleted.${subject}`, { progress }), ...describeLastError(obstacle)]
    throw new SandboxError(isCancelled ? 'CANCELLED' : 'CLIENT_OUTCOME_UNKNOWN', message, {
      advice: text('advice.startStoresToDelete', { region: String(remainingIds[0]) }),
      details: { timeoutMs: deadline.timeoutMs, isUnderWay: true },
      cause: thrown,
    })
  }
}

/** Says how many stores have finished, such as "1 of 3 stores has finished; 2 are needed". */
export const deletionCountText = ({ finishedStoreIds, storeIds, needed }: DeletionCount): Text =>
  text('regionErrors.storesFinished', {
    count: finishedStoreIds.length,
    stores: text('regionErrors.stores', { count: storeIds.length }),
    needed: text('regionErrors.storesNeeded', { count: needed }),
  })

/** Marks the deletions of some regions as done on all stores that are down. */
async function skipAbsentStores(core: ClientCore, regionIds: readonly number[], deadline: Deadline): Promise<void> {
  const { getStoreMap, updateRegionCmdStatus } = CoordinatorService.method
  const { storemap } = await core.callCoordinator(getStoreMap, { epoch: 0n }, deadline)
  const absentIds = (storemap?.stores ?? []).flatMap(({ id, state }) =>
    state === StoreState.STORE_NORMAL ? [] : Number(id),
  )
  for (const job of await readJobs(core, 0, deadline))
    for (const { id, type, status, regionId, storeId } of commandsOf(job)) {
      if (
        type !== 'CMD_DELETE' ||
        status === 'STATUS_DONE' ||
        !regionIds.includes(regionId) ||
        !absentIds.includes(storeId)
      )
        continue
      const request = { jobId: BigInt(job.id), regionCmdId: BigInt(id), status: RegionCmdStatus.STATUS_DONE }
      await core.sendChange(updateRegionCmdStatus, request, deadline).catch((thrown: unknown) => {
        // The job has ended meanwhile.
        if (errnoOf(thrown) !== Errno.EREGION_CMD_NOT_FOUND) throw thrown
      })
    }
}

async function readProgress(
  core: ClientCore,
  regionIds: readonly number[],
  overallDeadline: Deadline,
): Promise<DeletionProgress> {
  const budget = new Budget('regions', { entries: 5_000_000 })
  // The trace id is left out: a trace shows the deletion, not the polling.
  const callDeadline = () =>
    core.deadline({
      timeoutMs: overallDeadline.callOptions(DEFAULT_TIMEOUT_MS).timeoutMs,
      signal: overallDeadline.signal,
      budget,
    })
  // Read the jobs before the regions, so that a region that still exists never shows enough reports to be deleted.
  const pendingStoresByRegion = findPendingStores(await readJobs(core, 0, callDeadline()))
  const semaphore = new Semaphore(MAX_PARALLEL_READS)
  const regions = await Promise.all(
    regionIds.map((id) => semaphore.run(() => findMappedRegion(core, id, callDeadline()))),
  )
  const left = regions.filter((region) => region !== undefined)
  const counts = left
    .filter(({ entry }) => entry.state === 'REGION_DELETING')
    .map(({ entry }) => countOf(storeIdsOf(entry), pendingStoresByRegion.get(entry.id)))
  const missingReports = ({ needed, finishedStoreIds }: DeletionCount) => needed - finishedStoreIds.length
  return { left, count: counts.sort((one, other) => missingReports(other) - missingReports(one))[0] }
}

/** Returns the stores that still have to delete each region, by region id. */
function findPendingStores(openJobs: readonly Job[]): ReadonlyMap<number, ReadonlySet<number>> {
  const pendingStoresByRegion = new Map<number, Set<number>>()
  for (const { type, status, regionId, storeId } of openJobs.flatMap(commandsOf)) {
    if (type !== 'CMD_DELETE' || status === 'STATUS_DONE') continue
    pendingStoresByRegion.set(regionId, (pendingStoresByRegion.get(regionId) ?? new Set<number>()).add(storeId))
  }
  return pendingStoresByRegion
}

/**
 * Counts the stores that have deleted a region. `pendingStoreIds` is undefined while the region is being merged, because its
 * stores are asked to delete it only afterwards.
 */
const countOf = (storeIds: readonly number[], pendingStoreIds: ReadonlySet<number> | undefined): DeletionCount => ({
  finishedStoreIds: pendingStoreIds === undefined ? [] : storeIds.filter((storeId) => !pendingStoreIds.has(storeId)),
  storeIds,
  needed: Math.floor(storeIds.length / 2) + 1,
})
