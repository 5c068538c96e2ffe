/** The coverage of a comparison for which everything was read. */
export const comparisonCoverage = {
  replicas: 'complete',
  indexes: 'complete',
  locks: 'complete',
  deadlocks: 'complete',
} as const
