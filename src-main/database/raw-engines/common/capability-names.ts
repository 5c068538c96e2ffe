import { text } from '#locales/database/text'
import type { Text } from '#locales/text'

/** The steps by which an engine grows beyond `put`, `get` and `delete`. Each is a capability. */
export const engineSteps = ['scans', 'atomicBatches', 'columnFamilies', 'durable'] as const
export type EngineStep = (typeof engineSteps)[number]

/** Returns the missing steps for which a cluster refuses an engine. It can add column families itself. */
export const stepsThatClusterLacks = (missingSteps: readonly EngineStep[] = []): readonly EngineStep[] =>
  missingSteps.filter((step) => step !== 'columnFamilies')

/** Says that a cluster refuses an engine, and how to declare each step that it lacks. */
export const describeLackingSteps = (name: string, steps: readonly EngineStep[]): readonly Text[] => [
  text('engineErrors.notForCluster', { name }),
  ...steps.flatMap((step) => (step === 'columnFamilies' ? [] : text(`engineErrors.lacks.${step}`))),
]

/** The names of the boolean capabilities that a user's engine, module or executable, can declare. */
export const capabilityFlags = [
  ...engineSteps,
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

export const unknownNames = (names: Iterable<string>, knownNames: readonly string[]): readonly string[] =>
  [...names].filter((name) => !knownNames.includes(name))
