import { RegionState } from './generated/dingodb/common_pb'

const { REGION_NEW, REGION_NORMAL, REGION_STANDBY, REGION_SPLITTING, REGION_MERGING } = RegionState
const { REGION_TOMBSTONE, REGION_DELETING, REGION_DELETED } = RegionState

/**
 * The allowed state changes at the coordinators. They follow the reports of the leader's replica; only deletion is
 * their own decision.
 */
export const regionStateMoves: ReadonlyMap<RegionState, readonly RegionState[]> = new Map([
  [REGION_NEW, [REGION_NORMAL, REGION_STANDBY, REGION_DELETING]],
  [REGION_NORMAL, [REGION_STANDBY, REGION_SPLITTING, REGION_MERGING, REGION_TOMBSTONE, REGION_DELETING]],
  [REGION_STANDBY, [REGION_NORMAL, REGION_TOMBSTONE, REGION_DELETING]],
  [REGION_SPLITTING, [REGION_NORMAL, REGION_TOMBSTONE, REGION_DELETING]],
  [REGION_MERGING, [REGION_NORMAL, REGION_TOMBSTONE, REGION_DELETING]],
  [REGION_TOMBSTONE, [REGION_DELETING]],
  [REGION_DELETING, [REGION_DELETED]],
  [REGION_DELETED, []],
])
