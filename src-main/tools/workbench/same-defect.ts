import type { TextValue } from '#locales/text'
import { english } from '#locales/tools/workbench-text'
import { explainFinding } from './common/finding-steps'
import { normalizeMessage, signatureOfFinding } from './finding-signature'
import { NO_ERROR_TEXT } from './rank-findings'
import type { Finding, RunName } from './run-events'

// Decides whether two findings show the same defect. A finding that is blamed on an earlier one is hidden, so these
// checks are conservative: when in doubt, the user sees both.

/** The text ids of the titles and last operations that runs other than `power-loss` report after a power loss. */
const powerLossTextIds: ReadonlySet<string> = new Set([
  'engines.diskErrorAndPowerLoss',
  'engines.alsoPowerLoss',
  'engines.partOfBatch',
  'engines.lostParallelWrite',
  'engines.parallelPowerLoss',
  'engines.openAfterPowerLoss',
])

/**
 * Whether a defect of an earlier run can be the cause of a finding. It cannot if it needs a fault that the finding does not have:
 * an engine that loses data in every power loss fails that run with any operations.
 */
export function canBeCause(
  earlierRun: RunName,
  earlier: Finding,
  run: RunName,
  { title, crash, details = [] }: Finding,
): boolean {
  if (earlierRun === 'differential' || earlierRun === 'conformance') return true
  if (earlierRun !== 'power-loss') return false
  if (powerLossTextIds.has(idOf(crash?.doing ?? title))) return true
  const needsOnlyKill = explainFinding(earlier).notes.map(idOf).includes('engines.nothingLost')
  if (!needsOnlyKill) return false
  // These runs also open the files of an engine that could not finish its work.
  if (run === 'disk-faults' || run === 'corruption') return true
  // A read during a write sees the same half of a batch as a kill leaves.
  return idOf(earlier.title) === 'engines.neverExisted' && details.map(idOf).includes('engines.probed')
}

const idOf = (message: TextValue): string => (typeof message === 'object' && 'id' in message ? message.id : '')

/** The title pattern of the conformance rules that use each of the less common kinds of operation. */
const rulePatternByKind: Readonly<Record<string, RegExp>> = {
  snapshot: /snapshot|iterat|export/,
  flush: /flush|compact|reopen/,
  compact: /compact/,
  reopen: /reopen|restart/,
  kill: /reopen|restart/,
}
/** The title pattern of the conformance rules that do not check stored data. */
const nonDataRulePattern = /\b(?:refuses|estimates|reports)\b/

/**
 * Whether a finding of `differential` explains a broken rule of `conformance`, which has no operations to try. Both must show
 * the same error, or wrong data after the same kinds of operations.
 */
export function explainsRule(known: Finding, ruleFinding: Finding): boolean {
  if (known.crash !== undefined) return false
  // A wrong answer is a plain string, while an error is a translatable text object.
  const error = typeof known.actual === 'object' ? known.actual : undefined
  const isRuleError = english(ruleFinding.expected ?? '') === english(NO_ERROR_TEXT)
  if (error !== undefined) return isRuleError && messageOf(ruleFinding.actual ?? '').includes(messageOf(error))
  const title = english(ruleFinding.title)
  if (isRuleError || nonDataRulePattern.test(title)) return false
  return signatureOfFinding('differential', known).needs.every((kind) => rulePatternByKind[kind]?.test(title) ?? true)
}

const messageOf = (error: TextValue): string => normalizeMessage(english(error)).replace(/[“”.]/g, '')
