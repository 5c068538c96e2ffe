// A problem is finished when its check returns it. Overview, its report, `doctor`, MCP and the library only lay it out.

import type { AdviceStep } from '#database/client/common/advice-steps'
import type { Text, TextId, TextValue } from '#locales/text'
import { text, type problemTexts } from '#locales/tools/problem-text'

/** The kind of a problem, which its texts declare. Scripts can rely on these names. */
export type ProblemKind = keyof typeof problemTexts.problem

/** Something that is wrong with a cluster, or that could not be checked. It is plain data, and crosses processes. */
export interface Problem {
  readonly kind: ProblemKind
  /** An error means that requests fail, or may fail silently. */
  readonly severity: 'error' | 'warning'
  /** The headline, without a full stop. */
  readonly title: Text
  /** The sentences that say what follows from it. Like the title, they quote no keys or rows. */
  readonly effect: readonly TextValue[]
  /** One line for each affected node, region, row or file. The window gets only the first ones. */
  readonly details: readonly TextValue[]
  /** The number of further lines that `details` leaves out. */
  readonly moreDetails?: number
  /** Set if the details quote the user's data only in key parameters. An assistant gets others only with --rows. */
  readonly hasSafeDetails?: boolean
  /** Set if the details must be read to the end, so that the terminal does not shorten them. */
  readonly needsAllDetails?: boolean
  readonly advice: readonly TextValue[]
  /** The advice as data, in order. There are no steps if the user must investigate, or repair another problem first. */
  readonly steps: readonly AdviceStep[]
  /** Set if the advice changes the cluster in a way that no step names. */
  readonly hasUnlistedChange?: boolean
  readonly regionIds: readonly number[]
  readonly storeIds: readonly number[]
  /** The `host:port` of the affected coordinators. */
  readonly addresses: readonly string[]
  /** Its effects on the requests of tables. */
  readonly impacts: readonly Impact[]
  /** The screen that shows more. */
  readonly link?: ProblemLink | undefined
  /** Set if it only says that evidence is missing. It then makes a verdict incomplete, and does not count as a problem. */
  readonly isMissingEvidence?: boolean
  /** The wall time at which its evidence was read. */
  readonly evidenceAtMs: number
  /** The wall time since which the window has seen this kind of problem without a break. */
  readonly seenSinceMs?: number
}

/** The states of a table, the worst first. */
export const tableStates = ['fails', 'rows-missing', 'unknown', 'read-only', 'rows-locked', 'works'] as const
export type TableState = (typeof tableStates)[number]

/** The effect of a problem on some regions or tables. If it names no places, it concerns all tables. */
export interface Impact {
  /** No check can say `works`. It says `weakened` if requests may still work, and the verdict then looks for evidence. */
  readonly state: Exclude<TableState, 'works'> | 'weakened'
  readonly regionIds?: readonly number[]
  readonly tableIds?: readonly number[]
  /** The stores whose replicas cannot be relied on. All their regions are affected. */
  readonly storeIds?: readonly number[]
}

export type ProblemLink =
  /** The regions with this kind of problem, in the list of regions or in the comparison. */
  | { readonly to: 'regions' | 'comparison'; readonly count: number }
  | { readonly to: 'store'; readonly storeId: number; readonly regionCount: number }
  | { readonly to: 'region'; readonly regionId: number }
  | { readonly to: 'job'; readonly jobId: number }
  | { readonly to: 'locks' }

/** The fields that a check sets. `parameters` fill the standard title, effect and advice of the kind. */
export type ProblemFields = Pick<Problem, 'severity'> &
  Partial<Omit<Problem, 'kind' | 'evidenceAtMs'>> & { readonly parameters?: Text['parameters'] }

/** Returns the standard title, effect or advice of a kind of problem. */
export const standardText = (
  kind: ProblemKind,
  part: 'title' | 'effect' | 'advice',
  parameters: Text['parameters'] = {},
): Text => ({ id: `problem.${kind}.${part}` as TextId, parameters })

/** Creates a problem from evidence that was read at the wall time `evidenceAtMs`. */
export const createProblem = (
  kind: ProblemKind,
  evidenceAtMs: number,
  { parameters, ...fields }: ProblemFields,
): Problem => ({
  kind,
  title: standardText(kind, 'title', parameters),
  effect: [standardText(kind, 'effect', parameters)],
  advice: [standardText(kind, 'advice', parameters)],
  details: [],
  steps: [],
  regionIds: [],
  storeIds: [],
  addresses: [],
  impacts: [],
  evidenceAtMs,
  ...fields,
})

/** The age from which evidence is old. The window repeats a comparison that has found something within this time. */
export const MAX_EVIDENCE_AGE_MS = 30_000

/** The steps that do no harm if the problem is already over. */
const harmlessActions: ReadonlySet<AdviceStep['action']> = new Set([
  'wait',
  'give-address',
  'start-node',
  'repair-disk',
  'repair-network',
] as const)

/** Returns a problem as it may be shown at a wall time. If its evidence is old by then, it has no advice that changes the cluster. */
export function problemAt(problem: Problem, nowMs: number): Problem {
  const { evidenceAtMs, steps, hasUnlistedChange = false } = problem
  const isHarmless = !hasUnlistedChange && steps.every(({ action }) => harmlessActions.has(action))
  if (isHarmless || nowMs - evidenceAtMs <= MAX_EVIDENCE_AGE_MS) return problem
  const command = text.command`dingo-sandbox doctor`
  return { ...problem, steps: [], advice: [text('repairs.oldEvidence', { time: text.time(evidenceAtMs), command })] }
}

/** The number of nodes that one sentence names. */
export const MAX_NAMED_NODES = 3
const MAX_REASON_LENGTH = 300

/** Shortens a reason, which is untrusted text from another machine. */
export const truncateReason = (reason: string): string => reason.slice(0, MAX_REASON_LENGTH)
