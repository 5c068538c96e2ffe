import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { formatEpoch } from '#database/model/epoch'
import { rowOfKeyText } from '#database/model/keys/store-key'
import { requestCalls, type RequestCall } from '#database/tracing/common/request-calls'
import { isWithoutRaft } from '#database/tracing/common/request-engine'
import { isRead, isUnconfirmed } from '#database/tracing/common/request-steps'
import { caseOf } from '#database/tracing/common/stage-case'
import { stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import type { DiagramCall, DiagramRequest } from '#renderer/parts/diagram/diagram-view'
import { truncateValue, useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { useLiveStore } from '#renderer/services/live/live-store'
import { isAfterRequest } from '#renderer/services/live/moment'
import { clientStateOf, hasEnded, type RequestMoment } from '#renderer/services/live/request-moment'
import { isRunningIn } from '#renderer/services/live/scene'
import { hasMissedRow, tracedKeyOf, parseReadResult } from '#renderer/services/live/traced-values'
import { useSessionStore } from '#renderer/services/stores/session-store'

type Call = RequestCall<StageEvent>

/** Provides the client's state at the shown moment: what it knows, the stores it called, and their responses. */
export function useClientView() {
  const { t } = useI18n()
  const live = useLiveStore()
  const { textOf } = useTracedRows()
  const session = useSessionStore()
  const { nameOf, requestText } = useLiveMessages()

  const calls = computed(() => {
    const { summary, stages = [], pausedIds = [], step } = live.shown?.request ?? {}
    // A call or a response that waits for its step has not left yet.
    const hasLeft = (stage: StageEvent) => step?.isTaken !== true || !pausedIds.includes(stageId(stage))
    // No calls are listed for a transaction: it has its own diagram, or calls one store several times.
    return summary?.operation === 'Transaction' ? [] : requestCalls(stages.filter(hasLeft))
  })
  const storeOf = ({ storeId, address }: Call) =>
    storeId ?? session.view?.nodes.find(({ serverAddress }) => serverAddress === address)?.nodeId
  const lessonScene = computed(() => live.shown?.lesson?.scene)

  /** The region's epochs on the client and the store, only if they have differed. */
  const epochs = computed(() => {
    const lastCall = calls.value.at(-1)
    if (lastCall !== undefined) {
      const differ = calls.value.some(({ epoch, storeEpoch = epoch }) => epoch.version !== storeEpoch.version)
      // Once the request has ended, the store's epoch may be stale, because the user can split or merge the region.
      const isEpochCurrent = !hasEnded(live.shown?.request) || live.shown?.lesson !== undefined
      const lastCheckedCall = calls.value.findLast(
        ({ regionId, storeEpoch }) => isEpochCurrent && regionId === live.regionId && storeEpoch !== undefined,
      )
      return differ
        ? {
            client: formatEpoch(lastCall.epoch),
            store: lastCheckedCall && formatEpoch(lastCheckedCall.storeEpoch),
            storeId: lastCheckedCall?.storeId,
          }
        : undefined
    }
    const clientEpoch = lessonScene.value?.knownEpoch
    const store = lessonScene.value?.epoch
    if (clientEpoch === undefined || store === undefined || clientEpoch.version === store.version) return undefined
    return { client: formatEpoch(clientEpoch), store: formatEpoch(store), storeId: undefined }
  })

  const rowText = (key: string, value: string | undefined) =>
    value === undefined ? t('live.client.noRow') : t('logEntry.row', { key, value: truncateValue(value) })

  function describeResponse({ summary, stages }: RequestMoment, { response }: Call): string {
    const value = isRead(summary.operation) ? parseReadResult(response?.after[0])?.value : undefined
    // The response is the same for a missing row and an empty one, so neither is named.
    return value === undefined || value === ''
      ? t('live.client.answer')
      : rowText(rowOfKeyText(summary.key), textOf(tracedKeyOf(stages), value))
  }

  /** Returns the response to draw for a call, if any. `share` is how far it has travelled, from 0 to 1. */
  function responseArrowOf(request: RequestMoment, call: Call): DiagramCall['answer'] {
    const { response } = call
    const isRefusal = caseOf(response) === 'error-response'
    const isLast = call === calls.value.at(-1)
    const errorTextId = isLast && isUnconfirmed(request.stages) ? 'live.client.unconfirmed' : 'live.client.refused'
    const text = hasMissedRow(request)
      ? t('live.client.noRow')
      : isRefusal
        ? t(errorTextId)
        : describeResponse(request, call)
    if (response !== undefined && request.pausedIds.includes(stageId(response))) return { share: 0.5, text, isRefusal }
    const state = clientStateOf(request)
    // Show an earlier refusal only while it explains the retry, or in a lesson, which discusses both responses.
    if (!isLast && request.step?.kind !== 'find-leader' && live.shown?.lesson === undefined) return undefined
    if (!isRefusal && response !== undefined && state === 'running') return { share: 0.5, text, isRefusal }
    const hasArrived = isRefusal ? !isLast || state !== 'unknown' : isLast && state === 'done'
    // Hide the label during steps on other nodes, which need the room for their own messages.
    const showsLabel = request.step === undefined || request.mark?.part === 'client'
    return hasArrived ? { share: 1, text: showsLabel ? text : undefined, isRefusal } : undefined
  }

  /** Whether there has been a fault or a new leader since the request ended. */
  const isOutdated = computed(() => {
    const lastRelevantMoment = live.moments.findLast(({ id, trigger }) => {
      const isChange =
        trigger?.kind === 'fault' || (trigger?.kind === 'raft' && trigger.replica.event?.kind === 'elected')
      return id <= (live.shown?.id ?? 0) && (isChange || trigger?.kind === 'result')
    })
    return lastRelevantMoment?.trigger?.kind !== 'result'
  })

  /** Whether a leader was elected after the result was shown. A lesson may still be discussing the request. */
  const isOfFormerLeader = computed(() => {
    const { id: shownId = 0, lesson } = live.shown ?? {}
    const last = live.moments.findLast(
      ({ id, trigger }) =>
        id <= shownId &&
        (trigger?.kind === 'result' || (trigger?.kind === 'raft' && trigger.replica.event?.kind === 'elected')),
    )
    return isAfterRequest(live.shown) && lesson === undefined && last?.trigger?.kind === 'raft'
  })

  function callsOf(request: RequestMoment): readonly DiagramCall[] {
    // Hide the calls after the request, as another store may lead by now, unless a lesson is discussing its retries.
    const isLessonTopic = live.shown?.lesson !== undefined && calls.value.length > 1 && !isOutdated.value
    if (isAfterRequest(live.shown) && !isLessonTopic) return []
    const { leaderId } = request.replicas
    if (calls.value.length === 0) {
      const isAnswer = request.step?.isTaken === true && request.step.kind.startsWith('answer')
      const answer = isAnswer ? { share: 1, text: t('live.client.answer'), isRefusal: false } : undefined
      return leaderId === undefined ? [] : [{ storeId: leaderId, answer }]
    }
    const lastCallByStore = new Map(calls.value.map((call) => [storeOf(call), call]))
    return [...lastCallByStore].flatMap(([storeId, call]) => {
      const answer = responseArrowOf(request, call)
      const isSuperseded = answer === undefined && call !== calls.value.at(-1)
      return storeId === undefined || isSuperseded ? [] : [{ storeId, answer }]
    })
  }

  /** Describes how the client chose the store that it is about to call. */
  function describeLookup({ step, keeping }: RequestMoment): Partial<DiagramRequest> {
    const call = calls.value.at(-1)
    const storeId = call && storeOf(call)
    if (step?.kind !== 'find-leader' || call === undefined || storeId === undefined) return {}
    const { isRepeated, isLookedUp, knowsLeader } = call
    const leaderTextId = !knowsLeader ? 'tries' : isLookedUp ? 'told' : 'remembers'
    const storeTextId = isLookedUp ? 'toldStore' : 'remembersStore'
    const textId = isRepeated ? 'again' : isWithoutRaft(keeping) ? storeTextId : leaderTextId
    return {
      state: t(`live.client.${textId}`, { store: nameOf(storeId) }),
      // Before a retry, the client may have asked the coordinator in an untraced call, so this stays unknown.
      coordinator: isLookedUp ? 'asked' : isRepeated ? undefined : 'notAsked',
    }
  }

  /** Returns the arrow for a store's response, or none if the store has since gone down. */
  const answeredBy = (storeId: number, answer: DiagramCall['answer']): readonly DiagramCall[] =>
    live.shown !== undefined && isRunningIn(live.shown, storeId) ? [{ storeId, answer }] : []

  /** Describes a lesson's client while no request is traced. */
  function describeLessonClient(): DiagramRequest | undefined {
    const { read } = lessonScene.value ?? {}
    if (read === undefined) {
      return (
        epochs.value && {
          text: t('live.client.oldMap'),
          state: t('live.client.idle'),
          calls: [],
          epoch: epochs.value.client,
        }
      )
    }
    const { storeId, row, value } = read
    return {
      text: `${t('live.read')} ${row}`,
      state: t('live.client.unproved', { store: nameOf(storeId) }),
      calls: answeredBy(storeId, { share: 1, text: rowText(row, value), isRefusal: false }),
    }
  }

  return {
    request: computed<DiagramRequest | undefined>(() => {
      const request = live.shown?.request
      if (request === undefined) return describeLessonClient()
      if (isOfFormerLeader.value) return undefined
      const state = clientStateOf(request)
      // A transaction is done once its primary row is committed, so its trace does not show a later stop.
      const hasStoppedLater = state === 'done' && lessonScene.value?.isProgramStopped === true
      return {
        text: requestText(request),
        state: t(hasStoppedLater ? 'live.program.stopped' : `live.requestState.${state}`),
        calls: callsOf(request),
        isMarked: live.shown?.trigger?.kind === 'step' && request.mark?.part === 'client',
        epoch: epochs.value?.client,
        ...describeLookup(request),
      }
    }),
    /** Returns the region epoch to show on a store's card, if any. */
    epochOn: (storeId: number) => ((epochs.value?.storeId ?? storeId) === storeId ? epochs.value?.store : undefined),
  }
}
