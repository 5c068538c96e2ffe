import { english } from '#locales/app/text'
import { isCompleteRun } from '#tools/workbench/common/run-verdict'
import type { TestResult } from '#tools/workbench/engine-tests'
import { signatureOfFinding } from '#tools/workbench/finding-signature'
import { findingInEnglish, resultInEnglish, type Finding, type RunName } from '#tools/workbench/run-events'
import { goneFromBaseline, isInBaseline, type Baseline } from './baseline'
import type { SavedFinding } from './findings'

/** A run's result, compared with the baseline. Without a baseline, all findings are new. */
export interface ComparedRun {
  /** The result of the run, with only the new findings. */
  readonly result: TestResult<SavedFinding>
  /** The findings that the baseline already has. */
  readonly known: readonly Finding[]
  /** The titles of the known findings that no longer occur. */
  readonly gone: readonly string[]
}

/**
 * Whether the baseline knows a finding. It also counts as known if its operations fail in the same way, without any
 * fault, in an earlier run that has only known defects.
 */
export function isKnownFinding(
  baseline: Baseline | undefined,
  earlierRuns: ReadonlyMap<RunName, ComparedRun>,
  run: RunName,
  finding: Finding,
): boolean {
  if (baseline === undefined) return false
  const { sameAs, operations, crash } = finding
  // For a crash, `sameAs` says only that the signal is the same.
  const isReplayable = operations !== undefined && crash === undefined
  const isConsequence = sameAs !== undefined && isReplayable && earlierRuns.get(sameAs)?.result.findings.length === 0
  return isConsequence || isInBaseline(baseline, run, signatureOfFinding(run, finding))
}

/** Sorts a run's findings into new, known and gone. In `result`, the known findings are those with an empty `file`. */
export function compareEngineRun(
  baseline: Baseline | undefined,
  run: RunName,
  result: TestResult<SavedFinding>,
): ComparedRun {
  const { findings, leftOut = [] } = result
  // Omitted kinds of operations do not make the run incomplete here, because `goneFromBaseline` accounts for them.
  const isComplete = isCompleteRun({ ...result, leftOut: [] })
  const signatures = findings.map((finding) => signatureOfFinding(run, finding))
  // A new finding must not point to a run that is shown as passed.
  const newFindings = findings
    .filter(({ file }) => file !== '')
    .map((finding) => (baseline ? { ...finding, sameAs: undefined } : finding))
  return {
    result: { ...result, findings: newFindings },
    known: findings.filter(({ file }) => file === ''),
    gone: isComplete ? goneFromBaseline(baseline, run, signatures, leftOut) : [],
  }
}

/** Returns a run's line of `--json`, which can also serve as a line of the next baseline. */
export function comparedRunJson(run: RunName, { result, known, gone }: ComparedRun, keepsGoing: boolean) {
  const signed = (finding: Finding) => ({ signature: signatureOfFinding(run, finding) })
  return {
    run,
    ...resultInEnglish(result),
    findings: result.findings.map((finding) => ({ ...findingInEnglish(finding), ...signed(finding) })),
    ...(keepsGoing && {
      known: known.map((finding) => ({ title: english(finding.title), rate: finding.rate, ...signed(finding) })),
      gone,
    }),
  }
}
