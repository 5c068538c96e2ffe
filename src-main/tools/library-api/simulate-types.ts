// The types of `simulate` that the package exports. docs/use/test-your-application.md describes them for users.

import type { ClusterOptions, ClusterUnderTest } from './library-types'

/** A kind of fault that `withFaults` causes. */
export type FaultKind =
  | 'kill'
  | 'power-loss'
  | 'pause'
  | 'partition'
  | 'slow-disk'
  | 'clock'
  | 'lost-answer'
  | 'delay'
  | 'transfer'
  | 'split'
  | 'move'

/** The options of `simulate`. `engine` is `memory` or a module that uses only the `Disk` that it is given. */
export interface SimulateOptions extends Pick<
  ClusterOptions,
  'stores' | 'coordinators' | 'engine' | 'addedEngines' | 'schedulers' | 'timeoutMs'
> {
  /** The number of seeds. Default: 100. */
  readonly seeds?: number | undefined
  /** The first seed. With it, saved failures do not run first. Default: `DINGO_SANDBOX_FIRST_SEED`, or else 1. */
  readonly firstSeed?: number | undefined
  /** The kinds of faults that `withFaults` draws. Default: all. */
  readonly faults?: readonly FaultKind[] | undefined
  /** The simulated time after which a run of the function fails. Default: 600,000. */
  readonly timeLimitMs?: number | undefined
  /** Whether to leave out the line that a pass prints. Default: false. */
  readonly quiet?: boolean | undefined
  /** A signal that ends the simulation, such as the one that the test runner passes. */
  readonly signal?: AbortSignal | undefined
}

/** The cluster of one seed. It has no addresses, and needs no `close`. */
export interface SimulatedCluster extends ClusterUnderTest {
  readonly seed: number
}

/** The totals of a simulation that has passed. */
export interface SimulationSummary {
  readonly seeds: number
  readonly calls: number
  /** The number of faults that `withFaults` has caused. */
  readonly faults: number
  /** The number of calls that threw CLIENT_OUTCOME_UNKNOWN. */
  readonly unknownOutcomes: number
  /** All of this in one sentence. */
  readonly message: string
}
