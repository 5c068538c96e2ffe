import type { Text } from '#locales/text'

/** The checks whose evidence comes from single calls to the coordinators or to each node. */
export type StateCheck = 'writes' | 'timestamps' | 'gc' | 'jobs' | 'switches'
/** The checks whose evidence comes with an overview. */
export type OverviewCheck = StateCheck | 'disks' | 'regions' | 'tables'
/** The checks whose evidence comes with a comparison of the replicas. */
export type ComparisonCheck = 'replicas' | 'indexes' | 'locks' | 'deadlocks'
/** The name of a check. Scripts can rely on these names. */
export type CheckName = 'nodes' | OverviewCheck | ComparisonCheck | 'versions'

/**
 * How much of a check's evidence was read. Code that gathers evidence must return it, because an empty list of problems
 * proves nothing by itself.
 * - `complete`: all of it.
 * - `unsupported`: the cluster's software has no call for it, so trying again cannot help.
 * - `skipped`: the caller has left it out on purpose, as a quick check does.
 * - A text: the reason why some or all of it is missing.
 */
export type Coverage = 'complete' | 'unsupported' | 'skipped' | Text

/** The coverage of each of some checks. */
export type CoverageOf<Name extends CheckName> = Readonly<Record<Name, Coverage>>

/** Returns the coverage of evidence that has several parts: that of the first part with the worst one. */
export const worstCoverage = (parts: readonly Coverage[]): Coverage =>
  parts.find((part) => typeof part === 'object') ??
  (['skipped', 'unsupported'] as const).find((coverage) => parts.includes(coverage)) ??
  'complete'
