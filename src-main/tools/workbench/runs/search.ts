// The loop that the random tests of an engine share: generate operations from a seed, try them, and shrink and report
// the first list that fails.

import type { Random } from '#base/env'
import { SeededRandom } from '#base/env/seeded-random'
import { pluralize } from '#base/strings/pluralize'
import type { OperationList } from '#database/raw-engines/operations/operation'
import { formatOperations } from '#database/raw-engines/operations/operation-text'
import type { Text } from '#locales/text'
import { attemptsToReproduce, isIntermittent, withFailureRate, type FailureRate } from '../common/failure-rate'
import { isWrongAnswer } from '../common/finding-steps'
import { formatFoundBy } from '../finding-file'
import { symptomOfFailure } from '../finding-signature'
import { engineErrorReason, isEngineError } from '../operations/engine-error'
import { showReleases } from '../operations/show-releases'
import { shrinkOperations } from '../operations/shrink-operations'
import { withOriginalList } from '../original-list'
import type { Failure, Finding } from '../run-events'
import { FailingCase, type AnyList, type AttemptList, type ShowHiddenSteps } from './failing-case'
import type { RunContext } from './run'
import { Suspects } from './suspects'

const SHRINK_TIMEOUT_MS = 10_000

/** The result of running one list of operations. */
export interface CaseAttempt {
  readonly checks: number
  readonly failure: Failure | undefined
}

/** A property-based test: how to generate operations, and how to check an engine with them. */
export interface RandomRun<List = OperationList> {
  readonly name: string
  /** The number of consecutive seeds that cover all kinds of list. Without a time limit from the user, all are tried. */
  readonly seedsPerRound?: number
  generate(random: Random, seed: number): List
  /** Returns why the run cannot check these operations, if so. It filters replayed lists and the candidates of shrinking. */
  refuses?(list: List): Text | undefined
  /** Whether the same operations fail only now and then, so that more attempts to shrink them are worthwhile. */
  readonly isNondeterministic?: boolean
  /** Ends a shorter time limit that has made shrinking quicker, and returns whether there was one. */
  restoreTimeLimit?(): boolean
  /** Runs a list and checks the engine. It is called again to measure the failure rate, and with shorter lists for shrinking. */
  attempt(list: List, seed: number): Promise<CaseAttempt>
}

/** How the lists for one layer of engines are written and shrunk. */
export interface ListLanguage<List> {
  /** Formats a list as a file, and marks the operation at which it has failed. */
  readonly format: (list: List, comments?: readonly string[], failure?: Failure) => string
  readonly showHiddenSteps?: ShowHiddenSteps<List>
  readonly shrink: (
    list: List,
    fails: (list: List) => Promise<boolean>,
    hasTime: () => boolean,
  ) => Promise<{ readonly attempts: number }>
}

type Search<List> = RandomRun<List> & ListLanguage<List> & { readonly isReplay: boolean }

const rawLanguage: ListLanguage<OperationList> = {
  format: (list, comments, failure) =>
    failure === undefined ? formatOperations(list, comments) : formatFailingList(list, failure, comments),
  shrink: shrinkOperations,
  showHiddenSteps: showReleases,
}

/** Works like {@link searchLists}, for a raw engine. */
export const searchForFailure = (context: RunContext, run: RandomRun) =>
  searchLists(context, rawLanguage, context.operations, run)

/** Tries the operations of each seed, or else `replayedList`. Shrinks and reports the first failure. */
export async function searchLists<List extends AnyList>(
  context: RunContext,
  language: ListLanguage<List>,
  replayedList: List | undefined,
  randomRun: RandomRun<List>,
): Promise<{ readonly checks: number } | { readonly skipped: Text }> {
  const suspects = new Suspects(context.coverage)
  const run: Search<List> = {
    ...language,
    isReplay: replayedList !== undefined,
    ...randomRun,
    attempt: async (list, seed) => {
      if (context.expectsCrash === true)
        await context.setCrashContext?.(() => ({
          seed,
          savedOperations: run.format(list, [formatFoundBy(run.name, seed)]),
        }))
      return suspects.count(() =>
        randomRun.attempt(list, seed).catch((thrown: unknown) => {
          if (!isEngineError(thrown)) throw thrown
          return { checks: 1, failure: { title: engineErrorReason(thrown) } }
        }),
      )
    },
  }
  const { seeds, isShortening = false, report } = context
  let checks = 0
  const refusal = replayedList && run.refuses?.(replayedList)
  if (refusal !== undefined) return { skipped: refusal }
  for (const seed of seeds(run.seedsPerRound)) {
    const list = replayedList ?? run.generate(new SeededRandom(seed), seed)
    let failure: Failure | undefined
    // Shrinking needs a failure to begin with.
    let attemptsLeft = replayedList !== undefined && isShortening ? attemptsToReproduce(context.savedRate) : 1
    for (; attemptsLeft > 0 && failure === undefined; attemptsLeft -= 1) {
      context.beginAttempt?.()
      const result = await run.attempt(list, seed)
      checks += result.checks
      failure = result.failure
    }
    if (failure === undefined) continue
    context.keepAttempt?.()
    if (replayedList !== undefined && !isShortening && context.isThorough !== true) {
      report(await findingOf(run, replayedList, failure, seed))
      break
    }
    // With `engine shrink`, the user wants a short example of this defect, not of another one.
    const symptom = context.isThorough === true ? symptomOfFailure(failure) : undefined
    const failingCase = new FailingCase(context, createAttempt(context, run, seed, symptom), list, failure)
    // An error has its line, and the counters do not reach the other processes of a run with faults.
    const reportWithHint = (finding: Finding) =>
      report(
        isWrongAnswer(finding) && typeof finding.actual === 'string' && context.coverage !== undefined
          ? { ...finding, suspects: suspects.ranked() }
          : finding,
      )
    if (context.isThorough === true)
      await shrinkThoroughly({ ...context, report: reportWithHint }, run, failingCase, seed)
    else {
      await failingCase.measureOriginal()
      reportWithHint(await shrinkToFinding(context, run, failingCase, seed))
    }
    break
  }
  return { checks }
}

/** Returns a function that tries a list with this seed. If `symptom` is given, failures with another symptom do not count. */
const createAttempt =
  <List extends AnyList>(
    context: RunContext,
    run: Search<List>,
    seed: number,
    symptom: string | undefined,
  ): AttemptList<List> =>
  async (list) => {
    if (list.operations.length === 0 || run.refuses?.(list) !== undefined) return undefined
    context.beginAttempt?.()
    const { failure } = await run.attempt(list, seed)
    return failure && (symptom === undefined || symptomOfFailure(failure) === symptom) ? failure : undefined
  }

/** Shrinks a failing list within a time limit, and returns it as a finding. */
async function shrinkToFinding<List extends AnyList>(
  { engine, env, originalList }: RunContext,
  run: Search<List>,
  failingCase: FailingCase<List>,
  seed: number,
): Promise<Finding> {
  const { name, isNondeterministic = false } = run
  const initialLength = failingCase.list.operations.length
  await failingCase.tryOnePowerLoss()
  await failingCase.dropTail()
  const maxLength = Math.max(initialLength, failingCase.list.operations.length)
  const deadlineMs = env.clock.monotonicMs() + SHRINK_TIMEOUT_MS
  const hasTime = () => env.clock.monotonicMs() < deadlineMs
  const { attempts } = await run.shrink(failingCase.list, (list) => failingCase.tryList(list, hasTime), hasTime)
  const hasTimedOut = !hasTime()
  await failingCase.showHiddenSteps(run.showHiddenSteps)
  const rate = await failingCase.finish()
  if (run.restoreTimeLimit?.() === true) await failingCase.confirm()
  const isUnfinished = hasTimedOut || ((isNondeterministic || isIntermittent(rate)) && !run.isReplay)
  const left = failingCase.list.operations.length
  const all = Math.max(maxLength, left)
  const summary = `${left} of ${pluralize(all, 'operation')} left after ${pluralize(attempts, 'attempt')}`
  const finding = await findingOf(run, failingCase.list, failingCase.failure, seed, [
    formatFoundBy(name, seed),
    `${engine.name}: ${summary}`,
  ])
  return { ...withReplayInfo(run, finding, failingCase, rate, originalList), shortened: { left, all, isUnfinished } }
}

/** Shrinks until nothing can be omitted. Reports each step, because the user can interrupt it. */
async function shrinkThoroughly<List extends AnyList>(
  context: RunContext,
  run: Search<List>,
  failingCase: FailingCase<List>,
  seed: number,
): Promise<void> {
  const all = failingCase.list.operations.length
  /** Reports the current list as a finding. Only the final list has a rate. */
  const report = async (rate?: FailureRate) => {
    const left = failingCase.list.operations.length
    const comments = [
      formatFoundBy(run.name, seed),
      `${context.engine.name}: ${left} of ${pluralize(all, 'operation')} left`,
    ]
    const finding = await findingOf(run, failingCase.list, failingCase.failure, seed, comments)
    const shortened = { left, all, isUnfinished: rate === undefined }
    context.report({ ...withReplayInfo(run, finding, failingCase, rate, context.originalList), shortened })
  }
  const tryCandidate = async (candidate: List) => {
    const stillFails = await failingCase.tryList(candidate)
    if (stillFails) await report()
    return stillFails
  }
  await report()
  await failingCase.measureOriginal()
  await failingCase.dropTail()
  if (failingCase.list.operations.length < all) await report()
  // Simpler operations can make others unnecessary.
  for (let previousLength = Infinity; failingCase.list.operations.length < previousLength;) {
    previousLength = failingCase.list.operations.length
    await run.shrink(failingCase.list, tryCandidate, () => true)
  }
  await failingCase.showHiddenSteps(run.showHiddenSteps)
  const rate = await failingCase.finish()
  if (run.restoreTimeLimit?.() === true) await failingCase.confirm()
  await report(rate)
}

/**
 * Adds the failure rate to a finding, and the original list if a replay may need it.
 * @param savedOriginal the original list that an earlier shrinking has saved
 */
function withReplayInfo<List extends AnyList>(
  { format }: ListLanguage<List>,
  finding: Finding,
  failingCase: FailingCase<List>,
  rate: FailureRate | undefined,
  savedOriginal: string | undefined,
): Finding {
  const fallback = failingCase.fallback(rate)
  const originalText = savedOriginal ?? (fallback && format(fallback))
  const { operations = '' } = finding
  const whole = { ...finding, operations: originalText ? withOriginalList(operations, originalText) : operations }
  return rate === undefined ? whole : withFailureRate(whole, rate)
}

async function findingOf<List extends AnyList>(
  { format }: ListLanguage<List>,
  list: List,
  failure: Failure,
  seed: number,
  comments?: readonly string[],
): Promise<Finding> {
  const { title, expected, actual, details, lostNames } = failure
  const remains = await failure.packCrashImage?.()
  return {
    title,
    seed,
    expected,
    actual,
    details,
    lostNames,
    remains,
    operations: format(list, comments, failure),
  }
}

function formatFailingList(list: OperationList, failure: Failure, comments?: readonly string[]): string {
  const { wrong, at = Infinity } = failure
  // Operations after a wrong answer stay if they make the failure more likely.
  const early = isWrongAnswer(failure) && at < list.operations.length - 1 ? at : undefined
  return formatOperations({ ...list, operations: wrong?.operations ?? list.operations }, comments, wrong?.at ?? early)
}
