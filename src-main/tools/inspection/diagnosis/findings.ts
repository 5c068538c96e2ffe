import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { commandOf, type AdviceStep } from '#database/client/common/advice-steps'
import {
  conditionSeverity,
  describeClusterCondition,
  type ClusterCondition,
} from '#database/client/common/cluster-conditions'
import { outageOf } from '#database/client/common/coordinator-outage'
import { stuckJobReasons } from '#database/client/common/stuck-job'
import { formatWallTime } from '#database/model/keys/timestamp'
import { NodeNames } from '#database/model/node-names'
import { interpolate } from '#locales/text'
import { problemMessages, type ConditionKind, type ProblemKind } from '#locales/tools/problems'
import { english, text } from '#locales/tools/text'
import { formatStoreValue, type RegionDifference } from '../comparison/common/region-differences'
import { differingRowLines } from '../comparison/differing-row-text'
import { adviceFor, firstCommandOf, type AdviceContext, type ProblemPlace } from './common/advice'
import type { FoundProblem } from './common/verdict'

/** A problem of the cluster, and what to do about it. */
export interface DoctorFinding {
  readonly severity: 'error' | 'warning'
  /** The kind of the problem. Scripts can rely on these names. */
  readonly problem: ProblemKind | ConditionKind
  /** The problem and its effect. */
  readonly message: string
  /** The affected regions, stores or nodes, one line each. */
  readonly details: readonly string[]
  readonly advice: string
  /** The advice as data, in order. A step has a `command` unless it is manual work. */
  readonly steps: ReadonlyArray<AdviceStep & { readonly command?: string }>
  readonly regionIds: readonly number[]
  readonly storeIds: readonly number[]
}

const adviceParameters = { jobs: '"jobs --finished"', route: '--address or --ssh' }

/** The nodes, regions and keys that a finding names. */
export interface FindingFacts
  extends Pick<DoctorFinding, 'details'>, Partial<Pick<DoctorFinding, 'regionIds' | 'storeIds'>> {
  /** The places that have the problem. */
  readonly places?: readonly ProblemPlace[]
  /** The sentence that replaces the standard advice. */
  readonly usualAdvice?: string | undefined
  /** The names of the affected nodes, which end the first sentence. */
  readonly named?: string | undefined
}

/** The number of places for which a finding has steps. */
const MAX_ADVISED_PLACES = 1_000

/** Describes a problem. Its advice is about the first affected region, or about all affected nodes. */
export function createFinding(
  { kind: problem, severity, count, about }: Exclude<FoundProblem, { readonly about: 'condition' }>,
  { places = [], named, usualAdvice, ...facts }: FindingFacts,
  context: AdviceContext,
): DoctorFinding {
  const { title, effect, advice } = problemMessages.en[problem]
  const sentence = interpolate(title, { count: count.toLocaleString('en') })
  const [region = ''] = facts.regionIds ?? []
  const [store = ''] = facts.storeIds ?? []
  const allAdvice = (places.length === 0 ? [{}] : places)
    .slice(0, MAX_ADVISED_PLACES)
    .map((place) => adviceFor(problem, place, context))
  const shownAdvice = about === 'stores' ? allAdvice : allAdvice.slice(0, 1)
  const sentences = shownAdvice.map((each) => {
    if (each.sentences !== undefined) return context.names.english(each.sentences)
    const command = firstCommandOf(each) ?? ''
    const commands = { command, locks: `"${command}"`, drop: `"${command}"` }
    return (
      usualAdvice ?? interpolate(advice, { ...adviceParameters, ...commands, region, store }, { nodes: context.names })
    )
  })
  const steps = listSteps(allAdvice)
  const countCommands = (listed: typeof steps) => listed.filter(({ command }) => command !== undefined).length
  if (countCommands(steps) > countCommands(listSteps(shownAdvice)))
    sentences.push(english(text('repairs.moreCommands')))
  return {
    severity,
    problem,
    message: `${sentence}${named === undefined ? '' : `: ${named}`}. ${effect}`,
    advice: [...new Set(sentences)].join(' '),
    steps,
    regionIds: [],
    storeIds: [],
    ...facts,
  }
}

/** Lists each step of the advice once, with its command. */
function listSteps(advice: ReadonlyArray<{ readonly steps: readonly AdviceStep[] }>): DoctorFinding['steps'] {
  const unique = new Map(advice.flatMap(({ steps }) => steps).map((step) => [JSON.stringify(step), step]))
  return Array.from(unique.values(), (step) => ('nodes' in step ? step : { ...step, command: commandOf(step) }))
}

/** Joins items into an English list, such as `a, b, and c`. */
export const formatList = (items: readonly string[]): string => new Intl.ListFormat('en').format(items)

/** Describes a condition of the cluster that was seen at the wall time `nowMs`. */
export function conditionFinding(
  condition: ClusterCondition,
  nowMs: number,
  hasOwnNodes: boolean,
  nodes = new NodeNames(hasOwnNodes),
): DoctorFinding {
  const time = (atMs: number) => `${formatWallTime(atMs).replace(/\.\d+$/, '')} (UTC)`
  const {
    title,
    effect,
    advice,
    steps = [],
  } = describeClusterCondition(condition, { time, list: formatList }, hasOwnNodes)
  return {
    severity: conditionSeverity[condition.kind],
    problem: condition.kind,
    message: `${nodes.english(title)}. ${nodes.english(effect)}`,
    details: conditionDetails(condition, time(nowMs), nodes),
    advice: nodes.english(advice),
    steps: listSteps([{ steps }]),
    regionIds: regionIdsOf(condition),
    storeIds: storeIdsOf(condition),
  }
}

/**
 * Converts the error of a command that failed because the coordinators have no leader that answers into a finding.
 * @throws the same error if it has another cause, or if no coordinator answers, since the address may then be wrong.
 */
export function outageFinding(thrown: unknown, nowMs: number): DoctorFinding {
  const error = SandboxError.from(thrown)
  // A follower names its leader until its election timeout, so a name does not show that the leader is running.
  if (typeof error.details['leader'] === 'string') {
    const { title, advice } = problemMessages.en['no-coordinator']
    const facts = { details: [], steps: [], regionIds: [], storeIds: [] }
    return { severity: 'error', problem: 'no-coordinator', message: `${title}. ${error.message}`, advice, ...facts }
  }
  const outage = outageOf(error)
  if (outage === undefined || outage.answering.length === 0) throw thrown
  // The advice for an outage is the same in all clusters.
  return conditionFinding(outage, nowMs, false)
}

/**
 * Returns the detail lines of a condition. Text that can quote keys belongs here, because an AI assistant gets the
 * details only with --rows.
 */
function conditionDetails(condition: ClusterCondition, time: string, nodes: NodeNames): readonly string[] {
  if ('lines' in condition) return condition.lines.map((line) => nodes.english(line))
  if (condition.kind === 'job-stuck') return stuckJobReasons(condition).map((reason) => nodes.english(reason))
  if (condition.kind === 'rows-differ') return differingRowLines(condition.differences[0])
  return [english(text('conditions.seenAt', { time }))]
}

function regionIdsOf(condition: ClusterCondition): readonly number[] {
  if ('lines' in condition) return condition.regionIds
  if (condition.kind === 'rows-differ') return condition.differences.map(({ regionId }) => regionId)
  return condition.kind === 'job-stuck' ? [condition.regionId] : []
}

function storeIdsOf(condition: ClusterCondition): readonly number[] {
  if (condition.kind === 'rows-differ')
    return condition.differences[0].replicas.flatMap(({ storeId, isSuspect }) => (isSuspect ? storeId : []))
  if (condition.kind === 'job-stuck') return condition.failure ? [condition.failure.storeId] : condition.missingStoreIds
  if ('nodes' in condition) return condition.nodes.flatMap(({ storeId }) => storeId ?? [])
  return condition.kind === 'read-only' ? condition.shortages.map(({ storeId }) => storeId) : []
}

const MAX_SHOWN_DETAILS = 5

/** Formats a finding as several lines of text. */
export function formatDoctorFinding({ severity, problem, message, details, advice }: DoctorFinding): string {
  // The details of `rows-differ` form one explanation, so they are never cut short. Nor are damaged files.
  const detailLines = details
    .slice(0, problem === 'rows-differ' || problem === 'files-damaged' ? undefined : MAX_SHOWN_DETAILS)
    .map((detail) => `  ${printableLine(detail)}`)
  const omittedCount = details.length - detailLines.length
  const omissionLines = omittedCount > 0 ? [`  and ${omittedCount.toLocaleString('en')} more`] : []
  const headline = `${severity === 'error' ? 'Error' : 'Warning'}: ${printableLine(message)}`
  return [headline, ...detailLines, ...omissionLines, `  What to do: ${advice}`].join('\n')
}

/** Describes a difference in one line, such as `region 1055 (SHOP.ORDERS) on store 20001: 1-0, coordinators: 1-1`. */
export function describeRegionDifference(difference: RegionDifference, nodes: NodeNames): string {
  const { kind, regionId, tableName, storeId, coordinators, store } = difference
  const region = regionId === undefined ? '' : `region ${regionId}`
  const table = tableName === undefined ? '' : region === '' ? tableName : ` (${tableName})`
  const location = `${region}${table}${storeId === undefined ? '' : ` on ${nodes.phrase(storeId)}`}`
  if (kind === 'apply-lag' || kind === 'replication-lag')
    return `${location}: ${pluralize(Number(store), 'entry', 'entries')}`
  if (kind.startsWith('index-')) return `${location}: ${formatStoreValue(difference)}`
  if (kind === 'region-on-no-store') return `${location}: expected on ${coordinators}`
  if (kind === 'region-replaced') return `${location}: now in region ${store}`
  if (kind === 'no-leader' && coordinators !== '') return `${location}: last led by ${coordinators.split(' ')[0] ?? ''}`
  if (storeId === undefined) return coordinators === '' ? location : `${location}: ${coordinators}`
  if (kind === 'missing-replica' || kind === 'extra-replica' || kind === 'unknown-region') return location
  return `${location}: ${store || 'none'}, coordinators: ${coordinators || 'none'}`
}
