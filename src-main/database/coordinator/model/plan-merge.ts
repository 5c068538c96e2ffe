import { compareBytes } from '#base/bytes/bytes'
import { haveSameItems } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import type { Job, JobOperation, ReplicaCheck } from '#database/model/job'
import type { KeyRange } from '#database/model/key-range'
import { storeIdsOf, usesRaft, type RegionEntry } from '#database/model/region'
import type { RegionCommand } from '#database/model/region-command'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toCommandError } from '#database/rpc/messages/region-command'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import type { MetaDraft } from '../meta/meta-state'
import { jobs, regions } from '../meta/meta-table'
import {
  currentOperations,
  nextJobId,
  planJob,
  planSteps,
  putJob,
  updateJob,
  withCurrentOperations,
  type PlannedStep,
} from './jobs'
import { requireHealthy, requireNoPendingChange } from './region-checks'
import { requireRegion } from './regions'

/** The time that all replicas of the source have to freeze. Clients wait for this long at most. */
const FREEZE_DEADLINE_MS = 10_000

/** The steps of a merge are: freeze the source, check that it is frozen, commit, and check the target. */
const FROZEN_CHECK_STEP = 1
const COMMIT_STEP = 2

/**
 * Plans to merge the source region into the target, a neighbour on the same stores, and returns the job's id.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND, ETASK_LIST_CONFLICT, EILLEGAL_PARAMTETERS,
 * EREGION_DISABLE_MERGE, EMERGE_*
 */
export function planMerge(draft: MetaDraft, context: ControlContext, sourceId: number, targetId: number): number {
  const source = requireRegion(draft, sourceId)
  const target = requireRegion(draft, targetId)
  if (sourceId === targetId) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('regionErrors.mergedWithItself'))
  requireNoPendingChange(draft, [sourceId, targetId])
  const range = requireMergeable(source, target) // @stage coordinator.validateMerge
  const sourceLeaderId = requireHealthy(draft, context, source, Errno.EMERGE_STATUS_ILLEGAL)
  const targetLeaderId = requireHealthy(draft, context, target, Errno.EMERGE_STATUS_ILLEGAL)

  const jobId = nextJobId(draft)
  const mergeCommand = { type: 'CMD_MERGE', sourceId, targetId } as const
  const checksOnEachStore = (condition: Pick<ReplicaCheck, 'regionId' | 'state' | 'range'>): ReplicaCheck[] =>
    source.peers.map(({ storeId }) => ({ kind: 'replica', storeId, lastChangeJobId: jobId, ...condition }))
  const steps: PlannedStep[] = [
    [{ ...mergeCommand, phase: 'FREEZE', regionId: sourceId, storeId: sourceLeaderId, epoch: source.epoch }],
    checksOnEachStore({ regionId: sourceId, state: 'MERGING' }),
    [{ ...mergeCommand, phase: 'COMMIT', regionId: targetId, storeId: targetLeaderId, epoch: target.epoch }],
    checksOnEachStore({ regionId: targetId, state: 'NORMAL', range }),
  ]
  return planJob(draft, context, 'MergeRegion', steps, jobId)
}

/**
 * Checks that two regions are compatible neighbors on the same stores, and returns their combined range.
 * @throws SandboxError DINGODB_ERROR EREGION_DISABLE_MERGE, EMERGE_*
 */
function requireMergeable(source: RegionEntry, target: RegionEntry): KeyRange {
  const refusal = (errno: Errno, reason: Text, advice?: Text) => {
    const regions = { source: source.id, target: target.id }
    return dingoError(errno, text('regionErrors.notMerged', { ...regions, reason }), { advice })
  }
  if (source.type !== target.type) {
    throw refusal(Errno.EMERGE_REGION_TYPE_NOT_MATCH, text('regionErrors.otherType'))
  }
  if (source.storeEngine !== target.storeEngine || source.addedEngine !== target.addedEngine) {
    throw refusal(Errno.EMERGE_STORE_ENGINE_NOT_MATCH, text('regionErrors.otherStoreEngine'))
  }
  // A store without Raft would refuse both the merge and its rollback, so the job would never end.
  if (!usesRaft(source)) {
    throw dingoError(Errno.EREGION_DISABLE_MERGE, text('storeErrors.withoutRaft', { region: source.id }))
  }
  if (source.rawEngine !== target.rawEngine) {
    throw refusal(Errno.EMERGE_RAW_ENGINE_NOT_MATCH, text('regionErrors.otherRawEngine'))
  }
  const isSamePartition =
    source.partitionId === target.partitionId && source.tableId === target.tableId && source.indexId === target.indexId
  if (!isSamePartition) throw refusal(Errno.EMERGE_PART_NOT_MATCH, text('regionErrors.otherPartition'))
  if (source.vectorIndex?.type !== target.vectorIndex?.type) {
    throw refusal(Errno.EMERGE_VECTOR_INDEX_TYPE_NOT_MATCH, text('vectorTables.otherParameters'))
  }
  if (JSON.stringify(source.vectorIndex) !== JSON.stringify(target.vectorIndex)) {
    throw refusal(Errno.EMERGE_VECTOR_INDEX_PARAMETER_NOT_MATCH, text('vectorTables.otherParameters'))
  }
  if (!haveSameItems(storeIdsOf(source), storeIdsOf(target))) {
    throw refusal(Errno.EMERGE_PEER_NOT_MATCH, text('regionErrors.otherStores'), text('advice.moveReplicasFirst'))
  }
  const range = unionOf(source.range, target.range)
  if (range !== undefined) return range
  throw refusal(Errno.EMERGE_RANGE_NOT_MATCH, text('regionErrors.notNeighbours'))
}

/** Returns the union of two adjacent ranges, or undefined if they are not adjacent. */
export function unionOf(left: KeyRange, right: KeyRange): KeyRange | undefined {
  if (compareBytes(left.end, right.start) === 0) return { start: left.start, end: right.end }
  return compareBytes(right.end, left.start) === 0 ? { start: right.start, end: left.end } : undefined
}

/** Whether the merge can still be aborted: the target has no command yet to take the source's range. */
export function isFreezing(job: Job): boolean {
  return job.name === 'MergeRegion' && job.status === 'RUNNING' && job.nextStep <= FROZEN_CHECK_STEP
}

/** Whether a merge is still waiting for its source to freeze after the deadline. */
export function isFreezeOverdue(context: ControlContext, job: Job): boolean {
  return isFreezing(job) && context.jobWaits.elapsedMs(job.id) > FREEZE_DEADLINE_MS
}

/** Records which stores have not frozen the source in time. */
export function withLateStores(job: Job, lateOperations: readonly JobOperation[]): Job {
  const region = freezeCommandOf(job)?.regionId ?? 0
  return withCurrentOperations(job, (operation) => {
    if (!lateOperations.includes(operation) || operation.check === undefined) return operation
    const values = { store: text.node(operation.storeId), region, seconds: FREEZE_DEADLINE_MS / 1_000 }
    const error = dingoError(Errno.ERETRY_LATER, text('regionErrors.notFrozen', values))
    return { ...operation, errors: [toCommandError(error)] }
  })
}

/**
 * Adds the frozen source's state to the command that commits the merge, when the job comes to that step. Persisting this step is the
 * decision for the merge.
 */
export function withFrozenSource(context: ControlContext, job: Job): Job {
  if (job.name !== 'MergeRegion' || job.status !== 'RUNNING' || job.nextStep !== COMMIT_STEP) return job
  const storeId = job.steps[FROZEN_CHECK_STEP]?.[0]?.storeId ?? 0
  const { region, frozen } = context.reports.replicaOn(storeId, freezeCommandOf(job)?.regionId ?? 0) ?? {}
  const source = region && frozen && { epoch: region.epoch, range: region.range, frozen }
  return withCurrentOperations(job, (operation) => ({
    ...operation,
    commands: operation.commands.map((command) => ({ ...command, source })), // @stage coordinator.decideMerge
  }))
}

/**
 * Stops merges from waiting for a store that has lost its replica of a dropped target. That replica is not repaired, so
 * it would never report the merge.
 * @param presentRegionIds the ids of all regions of which the store has a replica
 */
export function skipLostTargets(
  draft: MetaDraft,
  context: ControlContext,
  storeId: number,
  presentRegionIds: ReadonlySet<number>,
): void {
  const isLost = ({ isDone, check }: JobOperation): boolean => {
    if (isDone || check?.kind !== 'replica') return false
    const isDropped = draft.get(regions, check.regionId)?.state === 'REGION_DELETING'
    return check.storeId === storeId && isDropped && !presentRegionIds.has(check.regionId)
  }
  const committed = draft.list(jobs).filter(({ name, nextStep }) => name === 'MergeRegion' && nextStep > COMMIT_STEP)
  for (const job of committed) {
    if (!currentOperations(job).some(isLost)) continue
    markCovered('a merge ends without a replica that was lost')
    updateJob(draft, context, job, (operation) => (isLost(operation) ? { ...operation, isDone: true } : operation))
  }
}

/**
 * Aborts a merge by replacing its remaining steps with a rollback that unfreezes the source. This is needed even if the
 * source is not frozen, because a store may still have the command to freeze it.
 */
export function abortMerge(draft: MetaDraft, context: ControlContext, job: Job): void {
  const freezeCommand = freezeCommandOf(job)
  if (freezeCommand?.type !== 'CMD_MERGE') return
  markCovered('a merge is taken back')
  const { type, storeId, regionId, epoch, sourceId, targetId } = freezeCommand
  const rollbackSteps: PlannedStep[] = [
    [{ type, phase: 'ROLLBACK', storeId, regionId, epoch, sourceId, targetId }],
    [{ kind: 'replica', storeId: 0, regionId, state: 'NORMAL', lastChangeJobId: job.id }],
  ]
  const keptSteps = job.steps.slice(0, COMMIT_STEP)
  const steps = [...keptSteps, ...planSteps(draft, context, job.id, rollbackSteps)]
  putJob(draft, context, { ...job, steps, nextStep: keptSteps.length, status: 'CANCELLING' })
}

const freezeCommandOf = (job: Job): RegionCommand | undefined => job.steps[0]?.[0]?.commands[0]
