// The loop that the random tests of an engine share: draw operations from a seed, try them, and shrink and report the
// first list that fails.
//
// With `keepGoing`, the search continues after a defect, and must not report the same one again. It identifies a defect
// by its symptom and the kinds of operations that it needs, which it finds by leaving out one kind after another. When
// a known defect explains a failure, the list is tried again without one of those kinds, because another defect may be
// hidden after it.

import type { Random } from '../../../base/env'
import { SeededRandom } from '../../../base/env/seeded-random'
import { counted } from '../../../base/strings/counted'
import type { OperationList } from '../../../database/raw-engines/operations/operation'
import { formatOperations } from '../../../database/raw-engines/operations/operation-text'
import type { DefectSignature } from '../../user-code/common/defect-signature'
import { explainsFailure, MOST_DEFECTS } from '../../user-code/common/defect-signature'
import { kindsOfOperations, symptomOfFailure, withoutOperationKind } from '../finding-signature'
import { runnableOperations, shrinkOperations } from '../operations/shrink-operations'
import { foundBy } from '../finding-file'
import type { Text } from '../../../words/text'
import type { Failure, Finding } from '../run-events'
import type { RunContext } from './run'
import { crashDuring } from './crash-context'

const SHRINK_MS = 10_000
/** The time for shrinking each defect when the search continues after the first. */
const BRIEF_SHRINK_MS = 3_000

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
  randomRun: RandomRun,
): Promise<{ readonly checks: number } | { readonly skipped: Text }> {
  const run: RandomRun = {
    ...randomRun,
    attempt: async (list, seed) => {
      if (context.expectsCrash === true) await context.setCrashContext?.(() => crashDuring(run.name, list, seed))
      return randomRun.attempt(list, seed)
    },
  }
  const { seeds, operations: given, isShortening = false, report } = context
  let checks = 0
  const refusal = given && run.refuses?.(given)
  if (refusal !== undefined) return { skipped: refusal }
  if (context.keepGoing !== undefined && given === undefined) return searchAll(context, context.keepGoing, run)
  for (const seed of seeds()) {
    const list = given ?? run.draw(new SeededRandom(seed), seed)
    context.beginAttempt?.()
    const { checks: tried, failure } = await run.attempt(list, seed)
    checks += tried
    if (failure === undefined) continue
    context.keepAttempt?.()
    if (context.isThorough === true) await shrinkThoroughly(context, run, list, failure, seed)
    else if (given === undefined || isShortening) report(await shrunk(context, run, list, failure, seed))
    else report(await findingOf(given, failure, seed))
    break
  }
  return { checks }
}

/**
 * Reports each different defect. If an earlier one can explain a failure, the list is tried again without a kind of operation
 * that this defect needs, so that it hides no other.
 */
async function searchAll(
  context: RunContext,
  { avoided, addTime }: NonNullable<RunContext['keepGoing']>,
  run: RandomRun,
): Promise<{ readonly checks: number }> {
  const { clock } = context.env
  const found: DefectSignature[] = []
  let checks = 0
  const attempt = async (list: OperationList, seed: number) => {
    if (list.operations.length === 0 || run.refuses?.(list) !== undefined) return undefined
    context.beginAttempt?.()
    const tried = await run.attempt(list, seed)
    checks += tried.checks
    return tried.failure
  }
  for (const seed of context.seeds()) {
    const random = new SeededRandom(seed)
    let list = avoided.reduce(withoutKind, run.draw(random, seed))
    for (let failure = await attempt(list, seed); failure !== undefined; failure = await attempt(list, seed)) {
      const symptom = symptomOfFailure(failure)
      const signature = { symptom, needs: kindsOfOperations(list) }
      let known = found.find((each) => explainsFailure(each, signature))
      if (known === undefined) {
        context.keepAttempt?.()
        const startedMs = clock.monotonicMs()
        const same: RandomRun['attempt'] = async (candidate) => {
          const other = await attempt(candidate, seed)
          return { checks: 0, failure: other && symptomOfFailure(other) === symptom ? other : undefined }
        }
        // Shortening has a time limit, but the signature must not depend on the machine.
        let least = { list, failure }
        for (const kind of signature.needs.toReversed()) {
          const fewer = withoutKind(least.list, kind)
          const still = (await same(fewer, seed)).failure
          if (still === undefined) continue
          context.keepAttempt?.()
          least = { list: fewer, failure: still }
        }
        context.report(await shrunk(context, { ...run, attempt: same }, least.list, least.failure, seed))
        known = { symptom, needs: kindsOfOperations(least.list) }
        if (found.push(known) >= MOST_DEFECTS) return { checks }
        addTime(clock.monotonicMs() - startedMs)
      }
      if (known.needs.length === 0) break
      list = withoutKind(list, random.pick(known.needs))
    }
  }
  return { checks }
}

const withoutKind = (list: OperationList, kind: string): OperationList => ({
  ...list,
  operations: runnableOperations(withoutOperationKind(list, kind).operations) ?? [],
})

async function shrunk(
  { engine, env, operations: given, keepGoing, beginAttempt, keepAttempt }: RunContext,
  { name, refuses, attempt, isChance = false }: RandomRun,
  list: OperationList,
  first: Failure,
  seed: number,
): Promise<Finding> {
  let failure = first
  let start = { ...list, operations: list.operations.slice(0, (first.at ?? Infinity) + 1) }
  if (first.simpler !== undefined) {
    beginAttempt?.()
    const once = (await attempt(first.simpler, seed)).failure
    if (once !== undefined && once.simpler === undefined) {
      keepAttempt?.()
      failure = once
      start = { ...first.simpler, operations: first.simpler.operations.slice(0, (once.at ?? Infinity) + 1) }
    }
  }
  const all = Math.max(list.operations.length, start.operations.length)
  const untilMs = env.clock.monotonicMs() + (keepGoing === undefined ? SHRINK_MS : BRIEF_SHRINK_MS)
  const hasTime = () => env.clock.monotonicMs() < untilMs
  const { list: short, attempts } = await shrinkOperations(
    start,
    async (candidate) => {
      if (refuses?.(candidate) !== undefined) return false
      beginAttempt?.()
      const smaller = (await attempt(candidate, seed)).failure
      if (smaller === undefined || needsMoreFaults(smaller, failure)) return false
      keepAttempt?.()
      failure = smaller
      return true
    },
    hasTime,
  )
  const left = short.operations.length
  const words = `${String(left)} of ${counted(all, 'operation')} left after ${counted(attempts, 'attempt')}`
  return {
    ...(await findingOf(short, failure, seed, [foundBy(name, seed), `${engine.name}: ${words}`])),
    shortened: { left, all, isUnfinished: !hasTime() || (isChance && given === undefined) },
  }
}

/** A second power loss is harder to understand than a few more operations. */
const needsMoreFaults = (failure: Failure, than: Failure): boolean =>
  failure.simpler !== undefined && than.simpler === undefined

/** Shrinks until nothing can be omitted. Reports each step, because the user can interrupt it. */
async function shrinkThoroughly(
  context: RunContext,
  run: RandomRun,
  list: OperationList,
  first: Failure,
  seed: number,
): Promise<void> {
  const all = list.operations.length
  const symptom = symptomOfFailure(first)
  let best = list
  let failure = first
  let isUnfinished = true
  const report = async () => {
    const left = best.operations.length
    const comments = [
      foundBy(run.name, seed),
      `${context.engine.name}: ${String(left)} of ${counted(all, 'operation')} left`,
    ]
    context.report({ ...(await findingOf(best, failure, seed, comments)), shortened: { left, all, isUnfinished } })
  }
  const fails = async (candidate: OperationList) => {
    if (run.refuses?.(candidate) !== undefined) return false
    context.beginAttempt?.()
    const found = (await run.attempt(candidate, seed)).failure
    // The user wants a short example of this defect, not of another one.
    if (found === undefined || symptomOfFailure(found) !== symptom || needsMoreFaults(found, failure)) return false
    best = candidate
    failure = found
    context.keepAttempt?.()
    await report()
    return true
  }
  await report()
  if (first.at !== undefined && first.at + 1 < all)
    await fails({ ...list, operations: list.operations.slice(0, first.at + 1) })
  // Simpler operations can make others unnecessary.
  for (let before = Infinity; best.operations.length < before;) {
    before = best.operations.length
    await shrinkOperations(best, fails, () => true)
  }
  isUnfinished = false
  // The last report needs the engine's output of a failing attempt.
  if (!(await fails(best))) await report()
}

async function findingOf(
  list: OperationList,
  failure: Failure,
  seed: number,
  comments?: readonly string[],
): Promise<Finding> {
  const { title, expected, actual, details, lostNames } = failure
  const remains = await failure.packRemains?.()
  return { title, seed, expected, actual, details, lostNames, remains, operations: textOf(list, failure, comments) }
}

const textOf = (list: OperationList, { wrong }: Failure, comments?: readonly string[]): string =>
  formatOperations({ ...list, operations: wrong?.operations ?? list.operations }, comments, wrong?.at)
