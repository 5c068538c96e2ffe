/** The fields of a run's result that decide its verdict. */
interface RunEvidence {
  readonly findings: readonly unknown[]
  readonly checks: number
  readonly skipped: unknown
  readonly isInapplicable?: boolean | undefined
  readonly gaps?: readonly unknown[] | undefined
  readonly endedEarly?: boolean
}

/**
 * The outcome of a test run. It is `incomplete` if the run could not test everything, and `inapplicable` if the engine
 * does not offer what the run tests.
 */
export type RunVerdict = 'failed' | 'incomplete' | 'inapplicable' | 'passed'

/** Returns whether a run has left a part of its subject untested, even if it found defects in the rest. */
function isIncompleteRun(result: RunEvidence): boolean {
  const { findings, checks, skipped, isInapplicable, gaps = [], endedEarly } = result
  if (skipped !== undefined) return isInapplicable !== true
  return gaps.length > 0 || endedEarly === true || checks + findings.length === 0
}

/** Returns the verdict that the terminal and the window show. A run that checked nothing does not pass. */
export function runVerdict(result: RunEvidence): RunVerdict {
  if (result.findings.length > 0) return 'failed'
  if (isIncompleteRun(result)) return 'incomplete'
  return result.skipped === undefined ? 'passed' : 'inapplicable'
}

/** Returns whether a run tested its whole subject, so that an earlier defect which it did not find counts as gone. */
export const isCompleteRun = (result: RunEvidence): boolean => result.skipped === undefined && !isIncompleteRun(result)
