// Runs all checks on some evidence. It makes no calls, so the window and the commands judge alike.

import { groupBy } from '#base/collections'
import type { Text } from '#locales/text'
import { problemTexts, text } from '#locales/tools/problem-text'
import { worstCoverage, type Coverage } from '../coverage'
import { findAffectedTables, type AffectedTable } from './affected-tables'
import { checks } from './all-checks'
import { findObstacle, withoutEffects } from './causes'
import type { Check, CheckName, Evidence, Findings } from './check'
import { createProblem, problemAt, type Problem } from './common/problem'

/** The result of one check. A check that has found a problem has a reason, too, if it may have missed others. */
export type CheckResult = { readonly name: CheckName } & (
  | { readonly result: 'clean' | 'unsupported'; readonly reason?: undefined }
  | { readonly result: 'problem'; readonly reason: Text | undefined }
  | { readonly result: 'not-checked'; readonly reason: Text }
)

/** The results of all checks of a cluster. */
export interface Verdict {
  /** The cluster is `healthy` only if every check that it supports is clean. */
  readonly outcome: 'healthy' | 'problems' | 'incomplete'
  readonly checks: readonly CheckResult[]
  /** The problems and the warnings about missing evidence. Errors come first, and causes before their effects. */
  readonly problems: readonly Problem[]
  /** The tables that the problems affect, the worst first. */
  readonly tables: readonly AffectedTable[]
  /** Set if the cluster may have tables that could not be found, so that a table that `tables` lacks may be affected, too. */
  readonly mayLackTables?: true
}

const kindsInOrder = Object.keys(problemTexts.problem)
const rankOf = ({ severity, kind }: Problem): number =>
  (severity === 'error' ? 0 : kindsInOrder.length) + kindsInOrder.indexOf(kind)

/** Judges a cluster. The age of each problem's evidence is measured at the wall time `nowMs`. */
export function verdictOf(evidence: Evidence, nowMs: number): Verdict {
  const findings = checks.flatMap((check) => ({ name: check.name, ...runCheck(check, evidence) }))
  const found = findings.flatMap((each) => each.problems).sort((left, right) => rankOf(left) - rankOf(right))
  const listed = withoutEffects(found, (problem) => regionsOf(problem, evidence))
  const problems = listed.filter(({ isMissingEvidence }) => isMissingEvidence !== true)

  const gaps: Array<{ name: CheckName; reason: Text }> = []
  const findingsByName = groupBy(findings, ({ name }) => name)
  const results = (Object.keys(problemTexts.check) as CheckName[]).map((name) => {
    const parts = findingsByName.get(name) ?? []
    const coverage = worstCoverage(parts.map((part) => part.coverage ?? 'complete'))
    const obstacle = findObstacle(listed, name)
    if (obstacle === undefined && typeof coverage === 'object') gaps.push({ name, reason: coverage })
    const hasProblem = parts.some((part) => part.problems.some((problem) => problems.includes(problem)))
    return resultOf(name, hasProblem, obstacle ? text('overview.checks.explained', { kind: obstacle.kind }) : coverage)
  })
  // During an outage many calls fail, and a warning about them would distract from the cause.
  const warnsOfGaps = gaps.length > 0 && problems.every(({ severity }) => severity !== 'error')
  const isClean = results.every(({ result }) => result === 'clean' || result === 'unsupported')
  return {
    outcome: problems.length > 0 ? 'problems' : isClean ? 'healthy' : 'incomplete',
    checks: results,
    problems: [...listed.map((each) => problemAt(each, nowMs)), ...(warnsOfGaps ? [notChecked(gaps, evidence)] : [])],
    // A hidden problem still has its effect.
    tables: findAffectedTables(found, evidence),
    ...(mayLackTables(evidence) && { mayLackTables: true }),
  }
}

/** Only the coordinators know all regions. Without them, a table whose stores are all down is in no answer. */
const mayLackTables = ({ overview: { outage, regionsLeftOut } }: Evidence): boolean =>
  outage !== undefined || regionsLeftOut !== undefined

function runCheck(check: Check, evidence: Evidence): Findings {
  const { connectionError, overview, folders, probed } = evidence
  // While the cluster does not answer, all other evidence is older, and says nothing about the present.
  const source = (connectionError ?? overview.error) ? 'silence' : folders ? 'folders' : 'answers'
  if ((('judge' in check && check.source) || 'answers') !== source) return { problems: [] }
  return 'judge' in check ? check.judge(evidence) : (probed.get(check) ?? { problems: [], coverage: 'skipped' })
}

function regionsOf({ regionIds, impacts }: Problem, { known }: Evidence): readonly number[] {
  const downIds = impacts.flatMap(({ storeIds = [] }) => storeIds)
  if (downIds.length === 0) return regionIds
  return known.facts.filter(({ storeIds }) => storeIds.some((id) => downIds.includes(id))).map(({ entry }) => entry.id)
}

function resultOf(name: CheckName, hasProblem: boolean, coverage: Coverage): CheckResult {
  const reason = coverage === 'skipped' ? text('overview.checks.skipped', {}) : coverage
  if (typeof reason === 'object') return { name, result: hasProblem ? 'problem' : 'not-checked', reason }
  if (hasProblem) return { name, result: 'problem', reason: undefined }
  return { name, result: reason === 'complete' ? 'clean' : reason }
}

/** Lists what some checks look at, as in `old locks and deadlocks`. */
export const namesOfChecks = (named: ReadonlyArray<{ readonly name: CheckName }>) =>
  text.list(named.map(({ name }) => text(`check.${name}`)))

const notChecked = (gaps: ReadonlyArray<{ name: CheckName; reason: Text }>, evidence: Evidence): Problem =>
  createProblem('not-checked', evidence.overview.takenAtMs, {
    severity: 'warning',
    isMissingEvidence: true,
    parameters: { count: gaps.length, checks: namesOfChecks(gaps) },
    ...(evidence.capabilities.recorded && { advice: [text('problem.not-checked.ofFile')] }),
    details: gaps.map(({ name, reason }) => text('problem.not-checked.line', { name: text(`check.${name}`), reason })),
  })
