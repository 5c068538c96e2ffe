import { useI18n } from 'vue-i18n'
import { storageModeOf } from '#database/tracing/common/request-engine'
import { caseOf, type StageCase } from '#database/tracing/common/stage-case'
import { stageTitle, type StageName } from '#database/tracing/common/stages'
import type { StageEvent } from '#database/tracing/stage-event'
import type { Messages } from '#renderer/locales/messages'
import { useEngineName } from '#renderer/parts/nodes/engine-name'
import { methodOf } from '#renderer/services/live/traced-values'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'

type SentenceOverride = keyof Messages['stageSentence']['instead']

const sentenceOfCase: Readonly<Partial<Record<`${StageName} ${StageCase}`, SentenceOverride>>> = {
  'engine.newReader only-replica': 'openReader',
  'engine.newReader unproved': 'openReader',
  'engine.newReader added-engine': 'openReader',
  'service.respond error-response': 'sendError',
  'client.result failure': 'getError',
  'client.result no-answer': 'getNothing',
  'raft.send snapshot': 'sendSnapshot',
  'raft.receive snapshot': 'receiveSnapshot',
  'raft.send hand-over': 'askToLead',
  'raft.receive hand-over': 'askedToLead',
  'raft.send untraced': 'sendMessage',
  'raft.receive untraced': 'receiveMessage',
}

/** Whether an earlier message between the same two nodes had the same entry. */
function isRepeated(event: StageEvent, stages: readonly StageEvent[]): boolean {
  return stages.some(
    ({ stage, cause, nodeId, peerId, sequence, regionId, entry }) =>
      stage === event.stage &&
      caseOf({ cause }) === 'usual' &&
      nodeId === event.nodeId &&
      peerId === event.peerId &&
      sequence < event.sequence &&
      regionId === event.regionId &&
      entry?.index === event.entry?.index,
  )
}

function sentenceOverrideOf(event: StageEvent, stages: readonly StageEvent[]): SentenceOverride | undefined {
  const { stage, operation } = event
  if (operation?.includes('Delete') === true && stage === 'engine.asyncWrite') return 'passDelete'
  if (caseOf(event) !== 'usual') return sentenceOfCase[`${stage} ${caseOf(event)}`]
  if (stage === 'raft.send' && isRepeated(event, stages)) return 'sendAgain'
  return stage === 'raft.receive' && isRepeated(event, stages) ? 'receiveAgain' : undefined
}

/** Provides functions that describe a stage in a short sentence. They need all stages to identify the engine. */
export function useStageSentence() {
  const { t } = useI18n()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const engineName = useEngineName()
  const nameOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? t('stageSentence.client')

  function rawEngineOf({ regionId, nodeId }: StageEvent, stages: readonly StageEvent[]): string {
    const region = overview.overview?.tiles.find((tile) => tile.regionId === regionId)
    const title = storageModeOf(stages, region) === 'memory' ? 'memory' : session.engineOf(nodeId)
    if (title === 'memory') return t('stageSentence.memory')
    return title === undefined ? t('stageSentence.rawEngine') : engineName(title)
  }

  function predicateOf(event: StageEvent, stages: readonly StageEvent[]): string {
    const { stage, peerId, cause } = event
    const other = sentenceOverrideOf(event, stages)
    const family = cause.parameters['family']
    return t(other === undefined ? `stageSentence.of.${stage}` : `stageSentence.instead.${other}`, {
      peer: peerId === undefined ? '' : nameOf(peerId),
      rawEngine: stage.startsWith('rawEngine.') ? rawEngineOf(event, stages) : '',
      method: methodOf(event),
      name: stageTitle(event),
      family: typeof family === 'string' ? family : '',
    })
  }

  /** Returns a sentence without its node: "Waits for its disk". */
  function stageSentence(event: StageEvent, stages: readonly StageEvent[]): string {
    const predicate = predicateOf(event, stages)
    return predicate.charAt(0).toUpperCase() + predicate.slice(1)
  }

  /** Returns a sentence with its node: "S1 waits for its disk". */
  function stageHeadline(event: StageEvent, stages: readonly StageEvent[]): string {
    return t('stageSentence.headline', { node: nameOf(event.nodeId), does: predicateOf(event, stages) })
  }

  return { stageSentence, stageHeadline }
}
