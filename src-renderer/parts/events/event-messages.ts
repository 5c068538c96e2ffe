import type { HistoryEvent } from '#app/session/cluster-history'
import type { ListedEvent } from '#app/session/list-events'
import { describeDecision } from '#locales/tools/decisions'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { useHistoryMessages } from '#renderer/services/messages/history-messages'
import { eventLabel } from '#renderer/services/messages/last-hour-messages'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { translateText } from '#renderer/services/messages/translate-text'
import { useLastHourStore } from '#renderer/services/stores/last-hour-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatList } from '#renderer/ui/format'
import type { RegionHistoryEvent } from '#tools/inspection/regions/region-history'

/** The id under which the coordinators' own Raft group reports its elections. */
export const COORDINATOR_GROUP_ID = 0

const electionSteps: Partial<Record<HistoryEvent['kind'], 'elected' | 'candidate' | 'lost'>> = {
  'leader-elected': 'elected',
  'election-started': 'candidate',
  'leader-lost': 'lost',
}

/** Returns a function that describes an event in one sentence, without a full stop. */
export function useEventMessages() {
  const { t, locale } = useClusterI18n()
  const lastHour = useLastHourStore()
  const overview = useOverviewStore()
  const historyMessage = useHistoryMessages()
  const nameOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? ''

  function describeHistoryEvent(event: HistoryEvent, shownRegionId: number | undefined): string {
    const step = electionSteps[event.kind]
    const [region, ...otherRegions] = event.regions
    if (step === undefined || region === undefined || otherRegions.length > 0 || region.regionId === shownRegionId) {
      return historyMessage(event)
    }
    const group = region.regionId === COORDINATOR_GROUP_ID ? 'coordinators' : 'region'
    return t(`history.${step}.${group}`, {
      node: nameOf(event.nodeId ?? 0),
      region: region.regionId,
      term: region.term,
    })
  }

  function describeChange({ kind, state, before, after, key, decision, ...change }: RegionHistoryEvent): string {
    if (decision !== undefined) {
      // Hide the id of a job that is not done, so that the sentence says what is to be done, not what was done.
      const shownDecision = state === 'done' ? decision : { ...decision, jobId: 0 }
      return describeDecision(shownDecision, locale.value.startsWith('zh') ? 'zhCN' : 'en', nameOf).replace(
        /[.。]$/,
        '',
      )
    }
    const namesNotIn = (storeIds: readonly number[], excludedIds: readonly number[]) =>
      formatList(storeIds.filter((id) => !excludedIds.includes(id)).map(nameOf), locale.value)
    const parameters = {
      region: before.regionIds[0] ?? change.regionId,
      regions: formatList(after.regionIds.map(String), locale.value),
      from: namesNotIn(before.storeIds, after.storeIds),
      to: namesNotIn(after.storeIds, before.storeIds),
      key: key ?? '',
    }
    if (state !== 'done') return t(`history.attempt.${kind}`, parameters)
    // For a change without a job, only the result is known.
    if (change.jobId === 0) return t(`history.change.${kind}`, parameters)
    if (kind === 'split' || kind === 'merge') return t(`history.change.${kind}Into`, parameters)
    if (kind === 'move' || kind === 'leader') return t(`history.change.${kind}From`, parameters)
    return t(`history.change.${kind}`, parameters)
  }

  /** Describes an event. Elections do not name `shownRegionId`, the region that the screen is already about. */
  return (event: ListedEvent, shownRegionId?: number): string => {
    if (event.source === 'history') return describeHistoryEvent(event.history, shownRegionId)
    if (event.source === 'hour') return translateText(t, eventLabel(event.hour, lastHour.hour?.untilMs ?? 0))
    const what = describeChange(event.change)
    return event.tone === 'user' && event.change.state === 'done' ? t('history.change.asked', { what }) : what
  }
}
