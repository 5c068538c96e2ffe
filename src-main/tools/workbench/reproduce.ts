import type { Text, TextValue } from '#locales/text'
import { english, text } from '#locales/tools/workbench-text'
import {
  attemptsToReproduce,
  isIntermittent,
  missProbability,
  RATE_ATTEMPTS,
  readFailureRate,
  withFailureRate,
  withoutRateLine,
  type FailureRate,
} from './common/failure-rate'
import { readOriginalList } from './original-list'
import type { EngineTask } from './process/engine-job'
import type { RunResult } from './run-events'

/** The time after which no new attempt begins, for a finding whose failure rate is known. */
const MAX_REPRODUCING_MS = 300_000
/** The time limit for measuring a failure rate, and for retrying a file without one, which can be a recording of hours. */
const MAX_MEASURING_MS = 60_000
/** The highest accepted probability that a remaining defect passed all attempts. Above it, the result is inconclusive. */
const MAX_CONCLUSIVE_MISS_PROBABILITY = 0.05
const POWER_LOSS_SEEDS = 6

/** The task and the seed for one attempt to reproduce a finding. */
export interface ReproductionAttempt {
  readonly run: EngineTask
  readonly seed: number | undefined
}

export interface ReproduceOptions extends ReproductionAttempt {
  /** Whether to continue after a failure that does not happen each time, to measure its rate. */
  readonly measures?: boolean
}

/**
 * Repeats a finding until it fails, or has passed as often as its saved failure rate demands.
 * @param runAttempt makes one attempt
 * @returns the first result that failed. Otherwise, the result has a note on how many attempts passed, the gaps of all
 * attempts, and another gap if the attempts were too few.
 */
export async function reproduce(
  { run, seed, measures = false }: ReproduceOptions,
  runAttempt: (attemptOptions: ReproductionAttempt) => Promise<RunResult>,
): Promise<RunResult> {
  const gaps = new Map<string, TextValue>()
  const attempt: typeof runAttempt = async (attemptOptions) => {
    const result = await runAttempt(attemptOptions)
    // The last note says why an attempt has ended early.
    const earlyEndNotes = result.endedEarly === true ? result.notes.slice(-1) : []
    for (const gap of [...(result.gaps ?? []), ...earlyEndNotes]) gaps.set(english(gap), gap)
    return result
  }
  const operationsText = 'operations' in run ? run.operations : undefined
  const saved = readFailureRate(operationsText)
  const rate = { failures: 0, attempts: 0 }
  let failed: RunResult | undefined
  let lastResult: RunResult
  let tookMs = 0
  const needsMoreAttempts = () => {
    if (failed === undefined)
      return rate.attempts < attemptsToReproduce(saved) && tookMs < (saved ? MAX_REPRODUCING_MS : MAX_MEASURING_MS)
    return measures && [saved, rate].some(isIntermittent) && rate.attempts < RATE_ATTEMPTS && tookMs < MAX_MEASURING_MS
  }
  do {
    lastResult = await attempt({ run, seed })
    if (lastResult.skipped !== undefined) return failed ?? lastResult
    tookMs += lastResult.tookMs
    rate.attempts += 1
    if (lastResult.findings.length === 0) continue
    rate.failures += 1
    failed ??= lastResult
  } while (needsMoreAttempts())
  if (failed !== undefined) {
    if (rate.attempts === 1) return failed
    return { ...failed, tookMs, findings: failed.findings.map((finding) => withFailureRate(finding, rate)) }
  }

  const extraSeeds = otherSeeds(run, seed)
  for (const extraSeed of extraSeeds) {
    const result = await attempt({ run, seed: extraSeed })
    tookMs += result.tookMs
    if (result.findings.length > 0) return { ...result, tookMs }
  }
  const notes = [...lastResult.notes.filter((note) => !gaps.has(english(note))), describePasses(rate.attempts, saved)]
  if (extraSeeds.length > 0) notes.push(text('engines.rate.seeds', { count: POWER_LOSS_SEEDS }))
  const original = readOriginalList(operationsText)
  if (original !== undefined && 'operations' in run) {
    const longer = await reproduce({ run: { ...run, operations: withoutRateLine(original) }, seed, measures }, attempt)
    tookMs += longer.tookMs
    const detail = text('engines.rate.originalFails', { count: rate.attempts })
    const findings = longer.findings.map((finding) => ({ ...finding, details: [...(finding.details ?? []), detail] }))
    if (findings.length > 0) return { ...longer, tookMs, findings }
    if (longer.skipped === undefined) notes.push(text('engines.rate.originalPasses'))
  }
  const isDoubtful =
    saved !== undefined &&
    isIntermittent(saved) &&
    missProbability(saved, rate.attempts) > MAX_CONCLUSIVE_MISS_PROBABILITY
  return { ...lastResult, tookMs, notes, gaps: [...gaps.values(), ...(isDoubtful ? [TOO_FEW_ATTEMPTS] : [])] }
}

const TOO_FEW_ATTEMPTS = text('engines.rate.tooFew')

/** Returns whether a result of {@link reproduce} has passed too few attempts to call the defect fixed. */
export const isInconclusive = ({ gaps = [] }: RunResult): boolean => gaps.includes(TOO_FEW_ATTEMPTS)

const describePasses = (count: number, saved: FailureRate | undefined): Text =>
  saved === undefined ? text('engines.rate.passed', { count }) : text('engines.rate.passedNow', { count, ...saved })

/**
 * Returns further seeds to try for a power loss. A seed decides which sectors are lost, and picks different ones after
 * a small change to the engine or the operations. So one seed alone could make a defect seem fixed.
 */
function otherSeeds(run: EngineTask, seed: number | undefined): readonly number[] {
  const isPowerLoss = run.kind === 'repeat' && run.run === 'power-loss' && run.operations !== undefined
  return isPowerLoss && seed !== undefined ? Array.from({ length: POWER_LOSS_SEEDS - 1 }, (_, at) => seed + at + 1) : []
}
