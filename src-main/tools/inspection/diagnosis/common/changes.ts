// A change in progress is no problem: a replica that is being copied is missing at first, and lags afterwards.

import type { ProblemKind } from './problem'

/** A region that a job of the coordinators is changing, and the job is not stuck. */
export interface ChangeInProgress {
  readonly regionId: number
  /** The running stores on which the job creates or deletes a replica. */
  readonly storeIds: readonly number[]
  /** Whether the job has just begun to hand the region over to another leader. */
  readonly isHandover: boolean
}

/** Whether a change causes this kind of problem for a while, on one of its stores or, without `storeId`, on any. */
function explains({ storeIds, isHandover }: ChangeInProgress, kind: ProblemKind, storeId: number | undefined): boolean {
  if (kind === 'no-leader') return isHandover
  if (kind === 'other-epoch' || kind === 'other-state' || kind === 'other-leader') return true
  const isOnItsStore = storeId === undefined ? storeIds.length > 0 : storeIds.includes(storeId)
  return isOnItsStore && kindsOfCopying.has(kind)
}

const kindsOfCopying: ReadonlySet<ProblemKind> = new Set([
  'missing-replica',
  'extra-replica',
  'under-replicated',
  'degraded',
  'replication-lag',
  'apply-lag',
] as const)

/** Whether what looks like a problem of a region is a step of one of these changes. */
export const isStepOfChange = (
  changes: readonly ChangeInProgress[],
  { kind, regionId, storeId }: { kind: ProblemKind; regionId: number | undefined; storeId?: number | undefined },
): boolean => changes.some((change) => change.regionId === regionId && explains(change, kind, storeId))
