/** The coverage of an overview for which everything was read. */
export const overviewCoverage = {
  writes: 'complete',
  timestamps: 'complete',
  gc: 'complete',
  jobs: 'complete',
  switches: 'complete',
  disks: 'complete',
  regions: 'complete',
  tables: 'complete',
} as const

/** The coverage of a comparison for which everything was read. */
export const comparisonCoverage = {
  replicas: 'complete',
  indexes: 'complete',
  locks: 'complete',
  deadlocks: 'complete',
} as const
