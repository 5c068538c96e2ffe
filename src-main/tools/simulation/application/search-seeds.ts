import { Shrinker } from '../common/shrinker'
import type { PlacedFault } from './aimed-faults'
import type { SeedResult } from './run-seed'

/** The events that shrinking may simulate, which take some ten seconds. */
const MAX_SHRINK_EVENTS = 500_000
/** The number of faults that shrinking tries alone, and the number of messages at which it tries each. */
const MAX_MOVED_FAULTS = 4
const FIRST_MESSAGES = 6

/** Runs the function on a seed. With `only`, no other faults happen. */
export type SeedRunner = (seed: number, only?: readonly PlacedFault[]) => Promise<SeedResult>

/** The totals of seeds that have passed. */
export interface SearchTotals {
  seeds: number
  calls: number
  faults: number
  unknownOutcomes: number
}

export type SearchOutcome =
  | { readonly kind: 'passed'; readonly totals: SearchTotals }
  /** Two runs that should be equal. */
  | { readonly kind: 'differs'; readonly seed: number; readonly results: readonly [SeedResult, SeedResult] }
  | {
      readonly kind: 'failed'
      readonly seed: number
      /** The number of faults before shrinking. */
      readonly faultCount: number
      /** The shrunk run, which is also the last that the function has seen. */
      readonly result: SeedResult
      /** Whether shrinking has ended by itself, so that the run passes without any one of its faults. */
      readonly isMinimal: boolean
    }

/** Runs seeds until one fails, and shrinks it. The first seed and each failure run twice, to prove that they repeat. */
export async function searchSeeds(seeds: Iterable<number>, run: SeedRunner): Promise<SearchOutcome> {
  const totals = { seeds: 0, calls: 0, faults: 0, unknownOutcomes: 0 }
  for (const seed of seeds) {
    const result = await run(seed)
    if (result.failure !== undefined || totals.seeds === 0) {
      const repeated = await run(seed)
      if (!areSameRuns(result, repeated)) return { kind: 'differs', seed, results: [result, repeated] }
    }
    if (result.failure !== undefined) return shrinkFailure(seed, result, run)
    totals.seeds += 1
    totals.calls += result.calls.length
    totals.faults += result.faults.length
    totals.unknownOutcomes += result.calls.filter((call) => call.isOutcomeUnknown).length
  }
  return { kind: 'passed', totals }
}

async function shrinkFailure(seed: number, first: SeedResult, run: SeedRunner): Promise<SearchOutcome> {
  let events = 0
  const shrinker = new Shrinker<{ readonly faults: readonly PlacedFault[] }>(first, {
    // Each run of an endless function takes seconds.
    isOver: () => events > MAX_SHRINK_EVENTS || first.failure?.kind === 'endless',
    async attempt({ faults }) {
      const result = await run(seed, faults)
      events += result.run.end?.event ?? 0
      return result.failure?.name === first.failure?.name ? result : undefined
    },
  })
  // Many races need no fault, and halving would reach that case last.
  if (first.faults.length > 1) await shrinker.apply([() => ({ faults: [] })])
  // Each attempt returns new objects, so their texts stand for the faults.
  const idOf = ({ kind, count }: PlacedFault) => `${kind} ${count}`
  await shrinker.omit(
    ({ faults }) => faults.map(idOf),
    ({ faults }, ids) => ({ faults: faults.filter((fault) => !ids.has(idOf(fault))) }),
  )
  // One fault can be needed only because it changes which message the other hits.
  const alone = shrinker.best.faults
    .slice(1, MAX_MOVED_FAULTS)
    .flatMap((fault) => Array.from({ length: FIRST_MESSAGES }, (_, index) => ({ ...fault, count: index + 1 })))
  await shrinker.applyFirst(alone.map((fault) => () => ({ faults: [fault] })))
  const best = shrinker.best as SeedResult
  const result = shrinker.attempts === 0 ? best : await run(seed, best.faults)
  if (!areSameRuns(best, result)) return { kind: 'differs', seed, results: [best, result] }
  return { kind: 'failed', seed, faultCount: first.faults.length, result, isMinimal: !shrinker.isOver }
}

const areSameRuns = (one: SeedResult, other: SeedResult): boolean =>
  one.failure?.name === other.failure?.name && courseOf(one) === courseOf(other)

/** The trace up to the failure, whose message may have real times or paths. */
function courseOf({ run }: SeedResult): string | undefined {
  const last = run.actions.at(-1)
  return last?.action.form === 'fail DIGEST TEXT' ? last.traceHash : run.end?.traceHash
}
