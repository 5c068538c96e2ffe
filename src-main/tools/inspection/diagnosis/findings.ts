// Lays a verdict out in English, for the terminal, `--json`, MCP and the library.

import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { commandOf, type AdviceStep } from '#database/client/common/advice-steps'
import { roleOfStore, storeRoleNouns, storeRoles } from '#database/model/store'
import { english, render, type Rendering } from '#locales/text'
import { text } from '#locales/tools/problem-text'
import type { ClusterOverview } from '../overview/overview'
import type { CheckName } from './check'
import type { Problem } from './common/problem'
import { namesOfChecks, type CheckResult, type Verdict } from './verdict'

/** A problem as `--json` prints it. */
export interface DoctorFinding extends Pick<Problem, 'severity' | 'regionIds' | 'storeIds'> {
  readonly problem: Problem['kind']
  /** The title and the effect. */
  readonly message: string
  readonly details: readonly string[]
  readonly advice: string
  /** A step has a `command` unless it is manual work. */
  readonly steps: ReadonlyArray<AdviceStep & { readonly command?: string }>
}

/** Renders a problem for one reader. The commands of its steps always have the ids of nodes. */
export function findingOf(problem: Problem, rendering: Rendering = {}): DoctorFinding {
  const { kind, severity, title, effect, details, advice, steps, regionIds, storeIds } = problem
  const { count } = title.parameters
  const parameters = { ...title.parameters, ...(typeof count === 'number' && { count: count.toLocaleString('en') }) }
  return {
    severity,
    problem: kind,
    message: `${render({ ...title, parameters }, rendering)}. ${render(effect, rendering)}`,
    details: details.map((line) => render(line, rendering)),
    advice: render(advice, rendering),
    steps: steps.map((step) =>
      'nodes' in step ? step : { ...step, command: render(commandOf(step), { ...rendering, nodes: undefined }) },
    ),
    regionIds,
    storeIds,
  }
}

const MAX_SHOWN_DETAILS = 5

/** Formats a problem as several lines for the terminal. */
export function formatProblem(problem: Problem, rendering: Rendering): string {
  const { severity, message, details, advice } = findingOf(problem, rendering)
  const lines = details.slice(0, problem.needsAllDetails === true ? undefined : MAX_SHOWN_DETAILS).map(printableLine)
  if (details.length > lines.length) lines.push(`and ${(details.length - lines.length).toLocaleString('en')} more`)
  if (details.length === 0 && problem.isMissingEvidence !== true)
    lines.push(english(text('repairs.seenAt', { time: text.time(problem.evidenceAtMs) })))
  const headline = `${severity === 'error' ? 'Error' : 'Warning'}: ${printableLine(message)}`
  return [headline, ...lines, `What to do: ${advice}`].join('\n  ')
}

const MAX_NAMED_TABLES = 10

/** Returns a line that names the affected tables with their states, the worst first, unless all tables are known to work. */
export function affectedTablesLine({
  tables,
  mayLackTables,
}: Pick<Verdict, 'tables' | 'mayLackTables'>): readonly string[] {
  const impaired = tables.filter(({ state }) => state !== 'works')
  const named = impaired
    .slice(0, MAX_NAMED_TABLES)
    .map(({ name, state }) => `${name} (${state.replace('rows-', 'rows ')})`)
  if (impaired.length > named.length) named.push(`and ${(impaired.length - named.length).toLocaleString('en')} more`)
  const sentences = named.length === 0 ? [] : [`Affected tables: ${named.join(', ')}.`]
  if (mayLackTables) sentences.push(`The state of ${named.length === 0 ? 'every' : 'any other'} table is unknown.`)
  return sentences.length === 0 ? [] : [printableLine(sentences.join(' '))]
}

/** Sums up the verdict on a cluster, and names the checks that it lacks. */
export function summarizeVerdict({ outcome, checks, problems }: Verdict, overview: ClusterOverview): string {
  const { regionCount, folders, stores } = overview
  if (folders !== undefined)
    return `Read ${pluralize(regionCount, 'region')} in ${pluralize(folders.length, 'folder')}. No running node was asked.`
  const nodeCounts = storeRoles.flatMap((role) => {
    const { length } = stores.filter((node) => roleOfStore(node) === role)
    return length > 0 || role === 'store' ? pluralize(length, storeRoleNouns[role]) : []
  })
  const scope = `${pluralize(regionCount, 'region')} on ${english(text.list(nodeCounts))}`
  const noteOn = (words: string, named: readonly CheckResult[]) =>
    named.length === 0 ? '' : ` ${words} ${english(namesOfChecks(named))}.`
  if (outcome === 'healthy') {
    const note = noteOn(
      'The cluster offers no way to check',
      checks.filter(({ result }) => result === 'unsupported'),
    )
    return `No problems found in ${scope}. This command does not compare the rows of replicas.${note}`
  }
  const note = noteOn(
    'Not fully checked:',
    checks.filter(({ reason }) => reason !== undefined),
  )
  if (outcome === 'incomplete') return `The examination of ${scope} is incomplete.${note}`
  const { length } = problems.filter(({ isMissingEvidence }) => isMissingEvidence !== true)
  return `${pluralize(length, 'problem')} found in ${scope}.${note}`
}

/** A verdict as `--json` prints it. */
export interface VerdictJson {
  /** The cluster is `healthy` only if every check that it supports is clean. */
  readonly verdict: Verdict['outcome']
  /** The result of each check by its name, with the reason if the check is incomplete. */
  readonly checks: Readonly<
    Partial<Record<CheckName, { readonly result: CheckResult['result']; readonly reason: string | undefined }>>
  >
  /** The problems and the warnings about missing evidence, the most serious first. Nodes have their ids. */
  readonly findings: readonly DoctorFinding[]
  /** The tables that the problems affect, the worst first. */
  readonly affectedTables: ReadonlyArray<Pick<Verdict['tables'][number], 'name' | 'state'>>
  /** Set if not all tables could be found. The state of a table that `affectedTables` lacks is then unknown. */
  readonly mayLackTables?: true
}

/** Renders a verdict for `--json`. `program` is the command with which the user has started this program. */
export const verdictJson = (
  { outcome, checks, problems, tables, mayLackTables }: Verdict,
  program?: string,
): VerdictJson => ({
  verdict: outcome,
  checks: Object.fromEntries(
    checks.map(({ name, result, reason }) => [name, { result, reason: reason && english(reason) }]),
  ),
  findings: problems.map((problem) => findingOf(problem, { program })),
  affectedTables: tables.map(({ name, state }) => ({ name, state })),
  ...(mayLackTables && { mayLackTables }),
})
