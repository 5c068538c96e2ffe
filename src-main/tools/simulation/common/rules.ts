import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'

/** The name of the client that the action `eager-client` adds. */
export const EXTRA_CLIENT = 'the extra client'

/** The invariant checks, grouped into the rules that users see. */
const CHECKS_BY_RULE = {
  writes: [
    'leader-completeness',
    'committed-for-good',
    'committed-on-quorum',
    'durable-promises',
    'durable-recovery',
    'durable-cuts',
  ],
  leaders: ['election-safety', 'one-lease'],
  logs: ['log-matching', 'caught-up-voters', 'leader-append-only', 'monotone-positions'],
  changes: ['state-machine-safety', 'same-state'],
  reads: [
    'linearizability',
    'complete-scans',
    'vector-search',
    'repeatable-reads',
    'honest-answers',
    'misrouted-request',
    'current-reads',
    'safe-points',
  ],
  transactions: ['snapshot-isolation', 'no-needless-abort', 'timestamps-grow', 'reserved-timestamps', 'one-outcome'],
  regions: ['no-overlap', 'no-gap', 'epoch-grows', 'same-epoch', 'no-leftovers', 'writes-in-range', 'frozen-regions'],
  stores: ['node-failed', 'no-exception'],
  recovery: ['recovery', 'liveness', 'progress', 'doctor'],
  application: ['application'],
} as const

export type RuleName = keyof typeof CHECKS_BY_RULE

/** The name of a check of a simulated run. Each needs a rule here, and a verdict in `lab-verdicts.ts`. */
export type CheckName = (typeof CHECKS_BY_RULE)[RuleName][number]

export const checkNames: readonly CheckName[] = Object.values(CHECKS_BY_RULE).flat()

export const ruleNames = Object.keys(CHECKS_BY_RULE) as readonly RuleName[]

/** Returns the rule that a violated check belongs to. An unknown check counts as `recovery`. */
export const ruleOf = ({ check }: { readonly check: string }): RuleName =>
  ruleNames.find((name) => (CHECKS_BY_RULE[name] as readonly string[]).includes(check)) ?? 'recovery'

/** Describes the result of applying a log entry, given the JSON that a check reports. */
export function describeApplyResult(json: string): Text {
  const [, code] = /"name":"(E\w+)"/.exec(json) ?? []
  if (code === 'EREGION_VERSION') return text('lab.result.otherKeys', {})
  if (code !== undefined) return text('lab.result.refused', { code })
  if (json.includes('"locked"')) return text('lab.result.locked', {})
  if (json.includes('"writeConflict"')) return text('lab.result.conflict', {})
  const [, keyStates = ''] = /"keyStates":\[(.*?)\]/.exec(json) ?? []
  return text(keyStates.includes('false') ? 'lab.result.noEffect' : 'lab.result.done', {})
}
