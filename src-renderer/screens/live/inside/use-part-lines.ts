import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { rowOfKeyText } from '#database/model/keys/store-key'
import type { RequestCheckResult } from '#database/store/service/service-trace'
import { engineTitle } from '#database/tracing/common/request-engine'
import { caseOf, type StageCase } from '#database/tracing/common/stage-case'
import type { StageName } from '#database/tracing/common/stages'
import type { StageEvent } from '#database/tracing/stage-event'
import type { Messages } from '#renderer/locales/messages'
import { truncateValue, useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useStageSentence } from '#renderer/parts/diagram/stage-sentence'
import { partOfStage, type StorePart } from './store-parts'
import type { InsideView } from './use-inside-view'

/** A line that says what a box does in the shown step, or what it decided earlier. */
export interface PartLine {
  readonly kind: 'now' | 'done' | 'refused'
  readonly text: string
}

type Decision = keyof Messages['inside']['did']

/** The decision that each stage makes. Stages that only pass the request on are not listed. */
const decisionOfStage: Readonly<Partial<Record<StageName, Decision>>> = {
  'storage.kvPut': 'choseEngine',
  'storage.kvGet': 'choseEngine',
  'log.append': 'appended',
  'log.sync': 'synced',
  'raft.ack': 'confirmed',
  'raftNode.commit': 'committed',
  'stateMachine.onApply': 'tookEntry',
  'region.validateCreate': 'checkedCreate',
  'region.validateDestroy': 'checkedDestroy',
  'region.prepareDestroy': 'endedRequests',
  'raftManager.add': 'added',
  'raft.closePeer': 'closedPeer',
}

const decisionOfCase: Readonly<Partial<Record<`${StageName} ${StageCase}`, Decision>>> = {
  'engine.asyncWrite usual': 'tookWrite',
  'engine.newReader usual': 'provedLead',
  'engine.newReader unproved': 'readsUnproved',
  'engine.newReader only-replica': 'readsAlone',
}

/** Returns the line of each box that the request has reached on the shown store. */
export function usePartLines(view: InsideView) {
  const { t } = useI18n()
  const { nameOf, stepText } = useLiveMessages()
  const { stageSentence } = useStageSentence()

  function describeDecision(decision: Decision, { entry, peerId }: Partial<StageEvent> = {}): PartLine {
    const text = t(`inside.did.${decision}`, {
      store: view.name.value,
      region: String(view.regionId.value),
      engine: engineTitle(view.engine.value),
      index: entry?.index,
      peer: peerId === undefined ? undefined : nameOf(peerId),
    })
    return { kind: 'done', text }
  }

  /** Describes the checks of a `service.validate` stage. Returns undefined until they have ended. */
  function describeChecks({ after }: StageEvent): PartLine | undefined {
    const checks = JSON.parse(after[0]?.json ?? '[]') as readonly RequestCheckResult[]
    const [, epoch] = /region (\S+)$/.exec(checks.find(({ name }) => name === 'checkEpoch')?.compared ?? '') ?? []
    if (epoch === undefined) return undefined
    const { operation, key = '' } = view.request.value?.summary ?? {}
    const hasOneRow = operation !== 'Transaction' && checks.some(({ name }) => name === 'checkKeyInRange')
    const row = truncateValue(rowOfKeyText(key))
    const text = t(hasOneRow ? 'inside.did.checkedRow' : 'inside.did.checked', { store: view.name.value, epoch, row })
    return { kind: 'done', text }
  }

  function lineOf(stage: StageEvent): PartLine | undefined {
    const { error } = stage
    if (error !== undefined) {
      const { name } = error.details
      return { kind: 'refused', text: t('inside.refused', { error: typeof name === 'string' ? name : error.code }) }
    }
    if (stage.stage === 'service.validate') return describeChecks(stage)
    const decision = decisionOfStage[stage.stage] ?? decisionOfCase[`${stage.stage} ${caseOf(stage)}`]
    return decision && describeDecision(decision, stage)
  }

  return computed(() => {
    const { reachedStages, passedStages } = view.visit.value
    const lines = new Map<StorePart, PartLine>()
    // Transactions pass through Storage without a stage.
    const isBelowService = reachedStages.some(({ stage }) => /^(engine|rawEngine|raftManager)\./.test(stage))
    if (reachedStages[0]?.stage === 'service.validate' && isBelowService)
      lines.set('storage', describeDecision('choseEngine'))
    for (const stage of passedStages) {
      const line = lineOf(stage)
      if (line !== undefined) lines.set(partOfStage(stage, view.engine.value), line)
    }
    const part = view.partOfStep.value
    const step = view.step.value
    if (part !== undefined && step !== undefined) {
      const request = view.request.value
      const shown = request?.step
      // A stage that has run shows its result. A step of Raft has several stages, and its own sentence.
      const result =
        shown?.isOneStage === true
          ? lineOf(step)?.text
          : request && shown?.isTaken === true
            ? stepText(shown, request)
            : undefined
      lines.set(part, { kind: 'now', text: result ?? stageSentence(step, request?.stages ?? []) })
    }
    return lines
  })
}
