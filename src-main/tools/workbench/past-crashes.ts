import { explainsFailure, MAX_DEFECTS } from './defect-signature'
import { conformanceRuleOf } from './finding-file'
import { signatureOfFinding } from './finding-signature'
import type { KeepGoingOptions } from './process/engine-job'
import type { Finding, RunName, RunResult } from './run-events'

/** Executes a run, and after each crash retries it without the rule or kind of operation that crashed. */
export async function runPastCrashes(
  run: RunName,
  executeRun: (keepGoing: KeepGoingOptions) => Promise<RunResult>,
): Promise<RunResult> {
  const findings: Finding[] = []
  const avoidedCauses: string[] = []
  let checks = 0
  let tookMs = 0
  for (;;) {
    const result = await executeRun({ avoided: [...avoidedCauses] })
    checks += result.checks
    tookMs += result.tookMs
    for (const finding of result.findings) {
      const signature = signatureOfFinding(run, finding)
      if (!findings.some((each) => explainsFailure(signatureOfFinding(run, each), signature))) findings.push(finding)
    }
    const crashed = result.findings.find(({ crash }) => crash !== undefined)
    const cause = crashed && (conformanceRuleOf(run, crashed) ?? signatureOfFinding(run, crashed).needs[0])
    if (cause === undefined || avoidedCauses.includes(cause) || avoidedCauses.length >= MAX_DEFECTS) {
      const hasMaxDefects = run !== 'conformance' && result.findings.length >= MAX_DEFECTS
      // The `resources` run has no further seeds to continue with after a finding.
      const hasStopped = run === 'resources' && findings.length > 0
      const endedEarly = result.endedEarly === true || crashed !== undefined || hasMaxDefects || hasStopped
      // Skipping a rule does not hide the defects of other rules.
      return { ...result, findings, checks, tookMs, endedEarly, leftOut: run === 'conformance' ? [] : avoidedCauses }
    }
    avoidedCauses.push(cause)
  }
}
