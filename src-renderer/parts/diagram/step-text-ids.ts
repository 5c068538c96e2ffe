import { isWithoutRaft } from '#database/tracing/common/request-engine'
import { hasLostLeader, isRead, isUnconfirmed, type RequestStepKind } from '#database/tracing/common/request-steps'
import { caseOf } from '#database/tracing/common/stage-case'
import type { StageName } from '#database/tracing/common/stages'
import { steps } from '#renderer/locales/live/steps-en'
import { variants } from '#renderer/locales/live/variants-en'
import type { Messages } from '#renderer/locales/messages'
import { hasEnded, type RequestMoment } from '#renderer/services/live/request-moment'
import { memberRoundOf } from '#renderer/services/live/traced-changes'
import { hasMissedRow, isConditional, isDeletion } from '#renderer/services/live/traced-values'

type Variant = keyof typeof variants

/** Returns the text variants that apply to a request, by priority: the first that has a text for a step wins. */
function variantsOf(request: RequestMoment): readonly Variant[] {
  const { summary, step, keeping } = request
  const isReading = isRead(summary.operation) || step?.phase === 'read-rows'
  const round = memberRoundOf(request)
  const matchingVariants: Variant[] = round === undefined ? [] : [round]
  if (caseOf(request.stage) === 'earlier-term') matchingVariants.push('earlierTerm')
  if (step?.hasLearnedCommit === true) matchingVariants.push('lateEntry')
  if (keeping === 'added') matchingVariants.push('added')
  if (hasMissedRow(request)) matchingVariants.push('missingRow')
  if (isConditional(summary.operation)) matchingVariants.push('conditional')
  if (hasLostLeader(request.stages)) matchingVariants.push('lostLeader')
  if (isUnconfirmed(request.stages)) matchingVariants.push('unconfirmed')
  if (isReading) matchingVariants.push('reading')
  if (keeping === 'memory') matchingVariants.push('memory')
  if (isWithoutRaft(keeping)) matchingVariants.push('noRaft')
  if (keeping === 'one-log') matchingVariants.push('oneLog')
  if (isReading) matchingVariants.push('readingFromLeader')
  else if (isDeletion(request)) matchingVariants.push('deleting')
  return matchingVariants
}

const variantFor = (part: 'step' | 'why', kind: RequestStepKind, request: RequestMoment | undefined) =>
  request && variantsOf(request).find((variant) => kind in variants[variant][part])

/** Returns the id of the headline of a step, which depends on the request and on the engine of its region. */
export function stepTextId(kind: RequestStepKind, request: RequestMoment | undefined): string {
  const variant = variantFor('step', kind, request)
  return variant === undefined ? `live.step.${kind}` : `live.variant.${variant}.step.${kind}`
}

/** The explanations of the stages that are shown by themselves, in their usual case. */
const explanationByStage: Readonly<Partial<Record<StageName, keyof Messages['stageSentence']['why']>>> = {
  'storage.kvPut': 'chooseEngine',
  'storage.kvGet': 'chooseEngine',
  'engine.asyncWrite': 'timestamp',
  'raftManager.route': 'findGroup',
  'log.sync': 'sync',
  'rawEngine.write': 'batch',
  'closure.run': 'wayBack',
  'storage.writeCallback': 'wayBack',
}

/** Returns the id of the title or the text that explains the present step of a request, or its ending. */
export function explanationTextId(request: RequestMoment, part: 'title' | 'text'): string {
  const { step, ending = 'done' } = request
  if (step === undefined) {
    if (!hasEnded(request)) return `live.why.running.${part}`
    const isExplained = ending === 'unknown' ? request.entry !== undefined : ending in steps.whyEnding
    return isExplained ? `live.whyEnding.${ending}.${part}` : `live.why.done.${part}`
  }
  const { kind, stage, isOneStage, isAhead } = step
  const stageExplanation = (isOneStage || isAhead) && caseOf(stage) === 'usual' && explanationByStage[stage.stage]
  if (stageExplanation) return `stageSentence.why.${stageExplanation}.${part}`
  const variant = variantFor('why', kind, request)
  return variant === undefined ? `live.why.${kind}.${part}` : `live.variant.${variant}.why.${kind}.${part}`
}
