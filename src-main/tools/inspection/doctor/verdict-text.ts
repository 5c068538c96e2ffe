import { pluralize } from '#base/strings/pluralize'
import { english, text } from '#locales/tools/text'
import type { CheckName } from '../health/common/checks'
import type { Verdict } from '../health/common/verdict'
import { formatList } from './findings'

/** Lists what some checks look at, as in `old locks and deadlocks`. */
export const formatChecks = (checks: ReadonlyArray<{ readonly name: CheckName }>): string =>
  formatList(checks.map(({ name }) => english(text(`overview.checks.names.${name}`, {}))))

/**
 * Sums up a verdict, and names the checks that it lacks.
 * @param scope the examined parts, such as `4 regions on 3 stores`
 */
export function summarizeVerdict({ outcome, checks, problemCount }: Verdict, scope: string): string {
  if (outcome === 'healthy') {
    const unsupported = checks.filter(({ result }) => result === 'unsupported')
    const note = unsupported.length === 0 ? '' : ` The cluster offers no way to check ${formatChecks(unsupported)}.`
    return `No problems found in ${scope}. This command does not compare the rows of replicas.${note}`
  }
  const unfinished = checks.filter(({ reason }) => reason !== undefined)
  const note = unfinished.length === 0 ? '' : ` Not fully checked: ${formatChecks(unfinished)}.`
  if (outcome === 'incomplete') return `The examination of ${scope} is incomplete.${note}`
  return `${pluralize(problemCount, 'problem')} found in ${scope}.${note}`
}

/** Returns a verdict as `--json` prints it. */
export const verdictJson = ({ outcome, checks }: Verdict) => ({
  verdict: outcome,
  checks: Object.fromEntries(
    checks.map(({ name, result, reason }) => [name, { result, reason: reason && english(reason) }]),
  ),
})
