import type { Random } from '../../env'
import { SeededRandom } from '../../env/seeded-random'
import { counted } from '../../shared/counted'
import type { OperationList } from '../../raw-engines/operations/operation'
import { formatOperations } from '../../raw-engines/operations/operation-text'
import { shrinkOperations } from '../operations/shrink-operations'
import { foundBy } from '../finding-file'
import type { Text } from '../../shared/words/text'
import type { Failure, Finding } from '../run-events'
import type { RunContext } from './run'

const SHRINK_MS = 10_000

export interface CaseAttempt {
  readonly checks: number
  readonly failure: Failure | undefined
}

export interface RandomRun {
  readonly name: string
  draw(random: Random, seed: number): OperationList
  /** Why the run cannot judge these operations; default: it always can. Asked before an attempt to shrink them. */
  refuses?(list: OperationList): Text | undefined
  /** The same operations fail only now and then, so the user's time is well spent on more attempts. */
  readonly isChance?: boolean
  /** Called again with fewer operations to shrink a failure. Must give the same result for the same arguments. */
  attempt(list: OperationList, seed: number): Promise<CaseAttempt>
}

/** Tries the operations of each seed. Shrinks and reports the first failure. */
export async function search(
  context: RunContext,
  run: RandomRun,
): Promise<{ readonly checks: number } | { readonly skipped: Text }> {
  const { seeds, operations: given, isShortening = false, report } = context
  let checks = 0
  const refusal = given && run.refuses?.(given)
  if (refusal !== undefined) return { skipped: refusal }
  for (const seed of seeds()) {
    const list = given ?? run.draw(new SeededRandom(seed), seed)
    const { checks: tried, failure } = await run.attempt(list, seed)
    checks += tried
    if (failure === undefined) continue
    if (given === undefined || isShortening) report(await shrunk(context, run, list, failure, seed))
    else {
      const { title, expected, actual, details } = failure
      report({ title, seed, operations: textOf(given, failure), expected, actual, details })
    }
    break
  }
  return { checks }
}

async function shrunk(
  { engine, env, operations: given }: RunContext,
  { name, refuses, attempt, isChance = false }: RandomRun,
  list: OperationList,
  first: Failure,
  seed: number,
): Promise<Finding> {
  const all = list.operations.length
  let failure = first
  const untilMs = env.clock.monotonicMs() + SHRINK_MS
  const hasTime = () => env.clock.monotonicMs() < untilMs
  const { list: short, attempts } = await shrinkOperations(
    { ...list, operations: list.operations.slice(0, (failure.at ?? all) + 1) },
    async (candidate) => {
      if (refuses?.(candidate) !== undefined) return false
      const smaller = await attempt(candidate, seed)
      failure = smaller.failure ?? failure
      return smaller.failure !== undefined
    },
    hasTime,
  )
  const left = short.operations.length
  const words = `${String(left)} of ${counted(all, 'operation')} left after ${counted(attempts, 'attempt')}`
  const { title, expected, actual, details } = failure
  return {
    ...{ title, seed, expected, actual, details },
    operations: textOf(short, failure, [foundBy(name, seed), `${engine.name}: ${words}`]),
    shortened: { left, all, isUnfinished: !hasTime() || (isChance && given === undefined) },
  }
}

const textOf = (list: OperationList, { wrong }: Failure, comments?: readonly string[]): string =>
  formatOperations({ ...list, operations: wrong?.operations ?? list.operations }, comments, wrong?.at)
