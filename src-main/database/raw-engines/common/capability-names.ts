/** The capabilities that are true or false, for modules and executables. */
export const capabilityFlags = [
  'persistent',
  'survivesProcessDeath',
  'syncWrites',
  'locksDirectory',
  'nativeDeleteRange',
  'verifiesReads',
  'reportsDamagedLog',
  'parallelCalls',
] as const

/** The capabilities that are numbers. A module declares them in `limits`. */
export const capabilityLimits = ['maxKeyBytes', 'maxValueBytes', 'maxBatchBytes', 'maxBatchOperations'] as const

/** Returns the names that are not among the known ones. */
export const unknownNames = (names: Iterable<string>, known: readonly string[]): readonly string[] =>
  [...names].filter((name) => !known.includes(name))
