import type { RegionDifference } from '#tools/inspection/comparison/common/region-differences'
import { isStepOfChange, type ChangeInProgress } from '#tools/inspection/diagnosis/common/changes'
import type { RegionProblemKind } from '#tools/inspection/diagnosis/common/region-advice'
import { isReplicaMissing } from '#tools/inspection/regions/common/region-metadata'
import type { RegionDetail, ReplicaFields } from '#tools/inspection/regions/region-detail'
import { useComparisonStore } from '../problems/comparison-store'

const differIn = (left: ReplicaFields, right: ReplicaFields, ...names: ReadonlyArray<keyof ReplicaFields>): boolean =>
  names.some((name) => left[name] !== right[name])

/** Returns the stores that cause a region's problem "replica down": they are down, or the leader cannot reach them. */
export function downReplicasOf(
  { concerns, storeIds, raft }: RegionDetail['row'],
  isDown: (storeId: number) => boolean,
): readonly number[] {
  const isUnreached = (id: number) =>
    raft?.followers.some(({ storeId, isStable, isReached }) => storeId === id && !isStable && !isReached) === true
  return concerns.includes('degraded') ? storeIds.filter((id) => isDown(id) || isUnreached(id)) : []
}

/**
 * Returns the problems of a region, each with the stores that have it.
 * @param differences the result of the last comparison of coordinators and stores
 */
export function regionProblems(
  { row, coordinator, replicas }: Pick<RegionDetail, 'row' | 'coordinator' | 'replicas'>,
  differences: readonly RegionDifference[],
  downStoreIds: ReadonlySet<number> = new Set(),
  changes: readonly ChangeInProgress[] = [],
): ReadonlyMap<RegionProblemKind, ReadonlySet<number>> {
  const storeIdsByProblem = new Map<RegionProblemKind, Set<number>>()
  const addProblem = (kind: RegionProblemKind, storeId: number | undefined) => {
    if (isStepOfChange(changes, { kind, regionId: row.regionId, storeId })) return
    const storeIds = storeIdsByProblem.get(kind) ?? new Set()
    storeIdsByProblem.set(kind, storeId === undefined ? storeIds : storeIds.add(storeId))
  }
  for (const concern of row.concerns) addProblem(concern, undefined)
  const silent = replicas
    .filter((each) => each.fields === undefined && !isReplicaMissing(each))
    .map(({ storeId }) => storeId)
  // If no store answers, they may just be unreachable from here.
  const isDown = (id: number) => downStoreIds.has(id) || (silent.length < replicas.length && silent.includes(id))
  for (const storeId of downReplicasOf(row, isDown)) addProblem('degraded', storeId)
  if (row.isStepped === true) return storeIdsByProblem
  for (const replica of replicas) {
    const { storeId, fields } = replica
    const awaitsSnapshot = replica.hasNoKeys === true && replica.raft?.state === 'STATE_UNINITIALIZED'
    if (isReplicaMissing(replica) || awaitsSnapshot) addProblem('missing-replica', storeId)
    if (fields === undefined || awaitsSnapshot) continue
    // A different range is a problem of its own only at the same epoch version, because splits and merges change both.
    if (!differIn(fields, coordinator, 'version') && differIn(fields, coordinator, 'startKey', 'endKey')) {
      addProblem('other-range', storeId)
    }
    if (differIn(fields, coordinator, 'confVersion', 'version')) addProblem('other-epoch', storeId)
  }
  for (const { regionId, kind, storeId } of differences) if (regionId === row.regionId) addProblem(kind, storeId)
  return storeIdsByProblem
}

/** Returns a function that gives a listed region's problems, as the coordinators and the last comparison see them. */
export function useRowProblems(): (
  row: Pick<RegionDetail['row'], 'regionId' | 'concerns'>,
) => readonly RegionProblemKind[] {
  const comparison = useComparisonStore()
  return ({ regionId, concerns }) => [...new Set([...concerns, ...(comparison.kindsByRegion.get(regionId) ?? [])])]
}
