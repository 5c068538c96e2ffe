import { pluralize } from '#base/strings/pluralize'
import { roleOfStore, storeRoleNouns, storeRoles } from '#database/model/store'
import { english, text } from '#locales/tools/text'
import type { ClusterOverview } from '../overview/overview'
import type { CheckName } from './common/checks'
import type { CheckResult, Verdict } from './common/verdict'
import { formatList } from './findings'

/** Lists what some checks look at, as in `old locks and deadlocks`. */
export const formatChecks = (checks: ReadonlyArray<{ readonly name: CheckName }>): string =>
  formatList(checks.map(({ name }) => english(text(`overview.checks.names.${name}`, {}))))

/** Counts the nodes by role, as in `3 stores`, or `4 stores, 3 index nodes, and 1 document node`. */
function nodeCountText(nodes: ClusterOverview['stores']): string {
  const parts = storeRoles.flatMap((role) => {
    const { length } = nodes.filter((node) => roleOfStore(node) === role)
    return length > 0 || role === 'store' ? pluralize(length, storeRoleNouns[role]) : []
  })
  return formatList(parts)
}

/** Sums up the verdict on a cluster, and names the checks that it lacks. */
export function summarizeVerdict({ outcome, checks, problemCount }: Verdict, overview: ClusterOverview): string {
  if (overview.folders !== undefined) {
    const { regionCount, folders } = overview
    return `Read ${pluralize(regionCount, 'region')} in ${pluralize(folders.length, 'folder')}. No running node was asked.`
  }
  const scope = `${pluralize(overview.regionCount, 'region')} on ${nodeCountText(overview.stores)}`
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

/** A verdict as plain data in English. */
export interface VerdictJson {
  /** The cluster is `healthy` only if every check that it supports is clean. */
  readonly verdict: Verdict['outcome']
  /** The result of each check by its name, with the reason if the check is incomplete. */
  readonly checks: Readonly<
    Partial<Record<CheckName, { readonly result: CheckResult['result']; readonly reason: string | undefined }>>
  >
}

/** Returns a verdict as `--json` prints it. */
export const verdictJson = ({ outcome, checks }: Verdict): VerdictJson => ({
  verdict: outcome,
  checks: Object.fromEntries(
    checks.map(({ name, result, reason }) => [name, { result, reason: reason && english(reason) }]),
  ),
})
