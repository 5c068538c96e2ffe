import { useI18n } from 'vue-i18n'
import { rowOfKeyText } from '#database/model/keys/store-key'
import type { NodeNames } from '#database/model/node-names'
import { engineOfRequest } from '#database/tracing/common/request-engine'
import { isRead } from '#database/tracing/common/request-steps'
import { stageTitle, type OperationName } from '#database/tracing/common/stages'
import { transactionOf, type RequestMoment } from '#renderer/services/live/request-moment'
import { voteRefusalOf } from '#renderer/services/live/scene'
import type { ShownStep } from '#renderer/services/live/shown-step'
import { proposedVotersOf } from '#renderer/services/live/traced-changes'
import { isDeletion, methodOf, tracedKeyOf, writtenValueOf } from '#renderer/services/live/traced-values'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatList, formatSeconds } from '#renderer/ui/format'
import type { ReplicaMoment } from '#tools/inspection/regions/live-region'
import { useDecisionMessages } from '../regions/use-decision-messages'
import { useStageSentence } from './stage-sentence'
import { stepTextId } from './step-text-ids'
import type { ElectionReason } from './use-election-reasons'
import { useTracedRows } from './use-traced-rows'

type RowOperation = Extract<OperationName, `Kv${string}` | 'Transaction' | 'TxnGet'>
type NamedOperation = Exclude<OperationName, RowOperation>

/** Whether an operation is named after its row, as in `Write people/ada`. */
const isRowOperation = (operation: OperationName): operation is RowOperation =>
  operation.startsWith('Kv') || operation === 'Transaction' || operation === 'TxnGet'

const MAX_SHOWN_CHARACTERS = 24
/** Returns the beginning of a long key or value, without splitting a surrogate pair. */
export const truncateValue = (value: string) =>
  value.length > MAX_SHOWN_CHARACTERS ? `${value.slice(0, MAX_SHOWN_CHARACTERS).replace(/\p{Cs}$/u, '')}…` : value

/** Returns functions that describe requests and replica activity. Pass `names` unless the cluster is the open one. */
export function useLiveMessages(names?: NodeNames) {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const rowFormatter = useTracedRows()
  const { stageHeadline } = useStageSentence()
  const { reasonOf } = useDecisionMessages()
  function nameOf(nodeId: number): string {
    if (names !== undefined && nodeId !== 0) return names.short(nodeId)
    return nodeLabel(nodeId, overview.overview) ?? t('live.you')
  }

  /**
   * Describes a replica's Raft event, or returns undefined if other events already explain it.
   * @param reason why a store was elected, if that is known
   */
  function eventText(moment: ReplicaMoment, reason?: ElectionReason): string | undefined {
    const { storeId, event, term, silentMs } = moment
    const store = nameOf(storeId)
    switch (event?.kind) {
      case 'election-timeout':
        // The store's timer has restarted since it last heard from a leader, so the length of the silence is unknown.
        if (moment.leaderId === 0) return t('live.event.stillNoLeader', { store })
        return t('live.event.electionTimeout', { store, time: formatSeconds(silentMs, locale.value) })
      case 'asked-to-lead':
        return t('live.event.askedToLead', { store, leader: nameOf(event.leader) })
      case 'votes-requested':
        return t(event.isPreVote ? 'live.event.preVoteRequested' : 'live.event.votesRequested', {
          store,
          term: event.term,
        })
      case 'vote-granted': {
        if (event.candidate === storeId) return undefined
        return t(event.isPreVote ? 'live.event.preVoteGranted' : 'live.event.voteGranted', {
          store,
          candidate: nameOf(event.candidate),
        })
      }
      case 'vote-refused':
        return t(`live.event.refused.${voteRefusalOf(event.reason, moment)}`, {
          store,
          candidate: nameOf(event.candidate),
          term: event.term,
        })
      case 'election-lost':
        return event.isPreVote ? undefined : t('live.event.electionLost', { store })
      case 'elected':
        return electedText({ store, term }, reason)
      case 'stepped-down':
        return t('live.event.steppedDown', { store })
      case 'entries-replaced': {
        const { from, to } = event
        return t('live.event.entriesReplaced', { store, range: from === to ? from : `${from}–${to}` }, to - from + 1)
      }
      case 'snapshot-installed':
        return t('live.event.snapshotInstalled', { store, index: event.index })
      case 'vote-received':
      case undefined:
        return undefined
    }
  }

  function electedText(elected: { readonly store: string; readonly term: number }, reason?: ElectionReason): string {
    switch (reason?.kind) {
      case 'silence':
        return t('live.event.electedAfterSilence', { ...elected, time: formatSeconds(reason.silentMs, locale.value) })
      case 'user':
        return t('live.event.electedByUser', elected)
      case 'scheduler':
        return t('live.event.electedByScheduler', { ...elected, why: reasonOf(reason.decision) })
      case 'leader':
        return t('live.event.electedByLeader', { ...elected, leader: nameOf(reason.leaderId) })
      case undefined:
        return t('live.event.elected', elected)
    }
  }

  /** Returns the sentence of a step. */
  function stepText(step: ShownStep, request: RequestMoment): string {
    const { kind, nodeId, peerId = 0, storeIds, stage } = step
    if (step.isAhead) return t('live.stepAhead', { step: stageHeadline(stage, request.stages) })
    if (step.isOneStage) return stageHeadline(stage, request.stages)
    if (storeIds) return t(stepTextId(kind, request), { stores: listOf(storeIds.map(nameOf)) }, storeIds.length)
    if (kind === 'send-again') {
      const names = [...new Set(step.stages.map((each) => each.peerId ?? 0))]
        .sort((one, other) => one - other)
        .map(nameOf)
      return t(stepTextId(kind, request), { node: nameOf(nodeId), stores: listOf(names) }, names.length)
    }
    const receivers = request.messages.filter(({ from, content }) => from === nodeId && content === 'entry')
    if (kind === 'send-entry' && receivers.length === 0) return t('live.sendsInVain', { node: nameOf(nodeId) })
    return t(stepTextId(kind, request), {
      node: nameOf(nodeId),
      store: nameOf(peerId),
      followers: listOf([...new Set(receivers.map(({ to }) => to))].sort((one, other) => one - other).map(nameOf)),
      // In a merge, the stage belongs to the target region, and only its cause names the source.
      region: stage.cause.parameters['regionId'] ?? stage.regionId,
      method: methodOf(stage),
      voters: listOf(proposedVotersOf(request).map(nameOf)),
      engine: engineOfRequest(request.stages),
      name: stageTitle(stage),
    })
  }

  /** Returns the name of an operation such as a split, or an empty text for one that reads or writes a row. */
  const changeText = (operation: OperationName | undefined) =>
    operation === undefined || isRowOperation(operation)
      ? ''
      : t(`live.operation.${operation satisfies NamedOperation}`)

  /** Names a request, such as `Write ada = blue`, `Read ada` or `Split a region`. */
  function requestText(request: RequestMoment): string {
    const { summary, stages } = request
    const { operation, key } = summary
    const operationName = changeText(operation)
    if (operationName !== '') return operationName
    const rows = transactionOf(request, rowFormatter)?.rows.map((row) => row.key) ?? []
    if (rows.length > 0) return t('live.transaction.change', { rows: listOf(rows) })
    const rowKey = truncateValue(rowOfKeyText(key))
    if (isRead(operation)) return `${t('live.read')} ${rowKey}`
    if (isDeletion({ summary, stages })) return `${t('live.delete')} ${rowKey}`
    const writtenValue = writtenValueOf(stages)
    const value = writtenValue && rowFormatter.textOf(tracedKeyOf(stages), writtenValue)
    return `${t('live.write')} ${value === undefined ? rowKey : t('logEntry.row', { key: rowKey, value: truncateValue(value) })}`
  }

  function listOf(names: readonly string[]): string {
    return formatList(names, locale.value)
  }

  return { nameOf, listOf, eventText, stepText, changeText, requestText }
}
