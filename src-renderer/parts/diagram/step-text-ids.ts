import { isWithoutRaft } from '#database/tracing/common/request-engine'
import { hasLostLeader, isRead, isUnconfirmed, type RequestStepKind } from '#database/tracing/common/request-steps'
import type { TextId } from '#locales/text'
import { variants } from '#renderer/locales/live/variants-en'
import type { Messages } from '#renderer/locales/messages'
import { hasEnded, type RequestMoment } from '#renderer/services/live/request-moment'
import { memberRoundOf } from './traced-changes'
import { isConditional, isDeletion } from './traced-values'

type Variant = keyof typeof variants

/** Returns the text variants that apply to a request, by priority: the first that has a text for a step wins. */
function variantsOf(request: RequestMoment): readonly Variant[] {
  const { summary, step, keeping } = request
  const isReading = isRead(summary.operation) || step?.phase === 'read-rows'
  const round = memberRoundOf(request)
  const matchingVariants: Variant[] = round === undefined ? [] : [round]
  if (request.stage?.cause.id === 'causes.raft.commitEarlier') matchingVariants.push('earlierTerm')
  if (keeping === 'added') matchingVariants.push('added')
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

/** The explanation of each stage, keyed by cause because a batch without a log entry has a different cause. */
const explanationByCause: Readonly<Partial<Record<TextId, keyof Messages['stageSentence']['why']>>> = {
  'causes.storage.write': 'chooseEngine',
  'causes.storage.read': 'chooseEngine',
  'causes.engine.asyncWrite': 'timestamp',
  'causes.engine.route': 'findGroup',
  'causes.log.sync': 'sync',
  'causes.engine.rawWrite': 'batch',
  'causes.closure.run': 'wayBack',
  'causes.storage.writeCallback': 'wayBack',
}

/** Returns the id of the title or the text that explains the present step of a request. */
export function explanationTextId(request: RequestMoment, part: 'title' | 'text'): string {
  const stageExplanation =
    request.inside?.isOneStage === true && request.stage && explanationByCause[request.stage.cause.id]
  if (stageExplanation) return `stageSentence.why.${stageExplanation}.${part}`
  if (request.step === undefined) return `live.why.${hasEnded(request) ? 'done' : 'running'}.${part}`
  const { kind } = request.step
  const variant = variantFor('why', kind, request)
  return variant === undefined ? `live.why.${kind}.${part}` : `live.variant.${variant}.why.${kind}.${part}`
}
