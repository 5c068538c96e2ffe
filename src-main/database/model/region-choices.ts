/** The problems that a region's vector index can have. With each of them, searches fail or miss vectors. */
export const indexConcerns = ['index-failed', 'index-not-ready', 'index-incomplete'] as const
export type IndexConcern = (typeof indexConcerns)[number]

export const isIndexConcern = (kind: string): kind is IndexConcern => indexConcerns.some((each) => each === kind)

/** The problems that a region can have, the most serious first. */
export const regionConcerns = [
  'rows-missing',
  'no-leader',
  'engine-failed',
  ...indexConcerns,
  'degraded',
  'under-replicated',
  'replication-lag',
  'other-epoch',
] as const
export type RegionConcern = (typeof regionConcerns)[number]

/** Returns a count of 0 regions for each problem. */
export const emptyConcernCounts = (): Record<RegionConcern, number> => ({
  'rows-missing': 0,
  'no-leader': 0,
  'engine-failed': 0,
  'index-failed': 0,
  'index-not-ready': 0,
  'index-incomplete': 0,
  degraded: 0,
  'replication-lag': 0,
  'other-epoch': 0,
  'under-replicated': 0,
})

export const regionSortFields = [
  'regionId',
  'name',
  'state',
  'startKey',
  'leaderStoreId',
  'tableName',
  'sizeBytes',
  'keyCount',
  'appliedIndex',
  'lag',
  'term',
] as const
export type RegionSortField = (typeof regionSortFields)[number]

export const regionGroupings = ['none', 'table', 'leader'] as const
export type RegionGrouping = (typeof regionGroupings)[number]

/** The states that a region's square in the overview can show. {@link regionConcerns} ranks them. */
export const regionSquareStates = [
  'healthy',
  'degraded',
  'no-leader',
  ...indexConcerns,
  'replication-lag',
  'under-replicated',
  'engine-failed',
  'rows-missing',
] as const
