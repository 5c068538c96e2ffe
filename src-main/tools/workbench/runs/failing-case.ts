// Shrinking assumes that a list either fails or passes. If the engine works in the background, a list only fails at some
// rate, and one attempt misleads in both directions: it rejects a good list, or accepts one that hardly ever fails. So
// the rate is measured first. If some attempts pass, a shorter list gets several, and must fail twice. At the end, the
// rate of the result is measured with new attempts. If none of them fails, the original list is the better finding.

import { isIntermittent, RATE_ATTEMPTS, type FailureRate } from '../common/failure-rate'
import { isWrongAnswer } from '../common/finding-steps'
import type { Failure } from '../run-events'
import type { RunContext } from './run'

/** The number of failures in a row after which a list counts as deterministic, and is shrunk with single attempts. */
const STEADY_ATTEMPTS = 5
/** The time limit for measuring a rate while every attempt fails. Once one has passed, {@link INTERMITTENT_MS} applies. */
const STEADY_MS = 3_000
const INTERMITTENT_MS = 30_000
const MIN_ATTEMPTS = 2
/** The number of attempts that a rare failure gets. */
const MAX_ATTEMPTS = 30
/** The number of operations, from a wrong one on, that have probably run at the same time as it. */
const PARALLEL_OPERATIONS = 6

/** A list of operations for an engine of either layer. */
export interface AnyList {
  readonly operations: ReadonlyArray<{ readonly kind: string }>
}

/** Runs a list once, and returns its failure if that counts as the same defect. */
export type AttemptList<List> = (list: List) => Promise<Failure | undefined>

/** Returns a list with the calls written out that its operations make without naming them, if the failure needs them. */
export type ShowHiddenSteps<List> = (list: List, fails: (list: List) => Promise<boolean>) => Promise<List>

/** Holds the shortest list that is known to show a defect. */
export class FailingCase<List extends AnyList> {
  readonly #context: Pick<RunContext, 'env' | 'keepAttempt'>
  readonly #attempt: AttemptList<List>
  readonly #originalList: List
  readonly #originalFailure: Failure
  #originalRate: FailureRate = { failures: 0, attempts: 0 }
  list: List
  failure: Failure

  constructor(
    context: Pick<RunContext, 'env' | 'keepAttempt'>,
    attempt: AttemptList<List>,
    list: List,
    failure: Failure,
  ) {
    this.#context = context
    this.#attempt = attempt
    this.#originalList = list
    this.#originalFailure = failure
    this.list = list
    this.failure = failure
  }

  /** Measures the failure rate of the original list. Call it before {@link tryList}. */
  async measureOriginal(): Promise<void> {
    this.#originalRate = await this.#measureRate(STEADY_ATTEMPTS)
  }

  /** Adopts a candidate list if it fails about as often as the original. Returns whether it was adopted. */
  async tryList(list: List, hasTime = () => true): Promise<boolean> {
    const { failures, attempts } = this.#originalRate
    let failuresNeeded = failures < attempts ? 2 : 1
    let left = failuresNeeded === 1 ? 1 : Math.min(MAX_ATTEMPTS, Math.ceil((failuresNeeded * attempts) / failures))
    do {
      const failure = await this.#attempt(list)
      left -= 1
      if (failure === undefined || needsMoreFaults(failure, this.failure)) continue
      failuresNeeded -= 1
      if (failuresNeeded > 0) continue
      this.#adopt(list, failure)
      return true
    } while (left >= failuresNeeded && hasTime())
    return false
  }

  /** Tries to reproduce with one power loss a failure that has needed two. */
  async tryOnePowerLoss(): Promise<void> {
    // A failure comes from a list of the same kind.
    const simpler = this.failure.simpler as List | undefined
    if (simpler === undefined) return
    const failure = await this.#attempt(simpler)
    if (failure !== undefined && failure.simpler === undefined) this.#adopt(simpler, failure)
  }

  /** Tries the list without the operations after the wrong one. */
  async dropTail(): Promise<void> {
    const { operations } = this.list
    const { at = Infinity, wrong } = this.failure
    const ends = wrong === undefined ? [at + 1] : [wrong.at + 1, wrong.at + PARALLEL_OPERATIONS]
    const candidates = ends.map((end) => operations.slice(0, end))
    // If the test has added the wrong read during a write, that write is usually enough.
    const previous = wrong && wrong.operations.length > operations.length ? operations[wrong.at - 1] : undefined
    if (previous?.kind === 'write') candidates.unshift([previous])
    for (const candidate of candidates) {
      if (candidate.length < operations.length && (await this.tryList({ ...this.list, operations: candidate }))) return
    }
  }

  /** Writes out the hidden steps that a wrong answer needs, unless single attempts cannot show what it needs. */
  async showHiddenSteps(show: ShowHiddenSteps<List> | undefined): Promise<void> {
    if (show === undefined || !isWrongAnswer(this.failure) || isIntermittent(this.#originalRate)) return
    const list = await show(this.list, async (candidate) => (await this.#attempt(candidate)) !== undefined)
    if (list !== this.list) await this.tryList(list)
  }

  /** Measures the failure rate of the final list. It reverts to the original list if the shorter one does not fail again. */
  async finish(): Promise<FailureRate> {
    if (this.list === this.#originalList && isIntermittent(this.#originalRate)) return this.#originalRate
    const rate = await this.#measureRate(RATE_ATTEMPTS)
    if (rate.failures > 0 || this.#originalRate.failures === 0) return rate
    // The finding needs the engine's output of a failing attempt.
    for (let attemptsLeft = RATE_ATTEMPTS; attemptsLeft > 0; attemptsLeft -= 1) {
      const failure = await this.#attempt(this.#originalList)
      if (failure === undefined) continue
      this.#adopt(this.#originalList, failure)
      return this.#measureRate(RATE_ATTEMPTS)
    }
    return rate
  }

  /** Tries the list once more, and reverts to the original if it passes. */
  async confirm(): Promise<void> {
    const failure = await this.#attempt(this.list)
    if (failure === undefined) this.#adopt(this.#originalList, this.#originalFailure)
    else this.#adopt(this.list, failure)
  }

  /** Returns the original list if the failure is intermittent, because the shorter list may then depend on the current timing. */
  fallback(rate: FailureRate | undefined): List | undefined {
    return this.list !== this.#originalList && [rate, this.#originalRate].some(isIntermittent)
      ? this.#originalList
      : undefined
  }

  #adopt(list: List, failure: Failure): void {
    this.#context.keepAttempt?.()
    this.list = list
    this.failure = failure
  }

  /** Measures the failure rate of the current list. It stops after `steadyAttempts` attempts if all of them fail. */
  async #measureRate(steadyAttempts: number): Promise<FailureRate> {
    const { clock } = this.#context.env
    const startedMs = clock.monotonicMs()
    let failures = 0
    for (let attempts = 1; ; attempts += 1) {
      if ((await this.#attempt(this.list)) !== undefined) failures += 1
      const isSteady = failures === attempts
      const targetAttempts = isSteady ? steadyAttempts : failures < 2 ? MAX_ATTEMPTS : RATE_ATTEMPTS
      const isOutOfTime = clock.monotonicMs() - startedMs >= (isSteady ? STEADY_MS : INTERMITTENT_MS)
      if (attempts >= (isOutOfTime ? MIN_ATTEMPTS : targetAttempts)) return { failures, attempts }
    }
  }
}

/**
 * Whether a failure needs a second power loss while the other does not. That is harder to understand than a few more
 * operations.
 */
const needsMoreFaults = (failure: Failure, otherFailure: Failure): boolean =>
  failure.simpler !== undefined && otherFailure.simpler === undefined
