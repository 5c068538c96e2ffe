import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isChangeOperation } from '#database/tracing/common/change-steps'
import { stepPositionOf } from '#database/tracing/common/request-phases'
import { hasLostLeader, isRead } from '#database/tracing/common/request-steps'
import { truncateValue, useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { useElectionReasons } from '#renderer/parts/diagram/use-election-reasons'
import { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { useMsSince } from '#renderer/services/host-age'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { Moment } from '#renderer/services/live/moment'
import { transactionOf, type RequestMoment } from '#renderer/services/live/request-moment'
import { isRunningIn, leaderIn } from '#renderer/services/live/scene'
import { rangeCommandOf } from '#renderer/services/live/traced-changes'
import { isConditional, isDeletion, readResultOf, tracedKeyOf } from '#renderer/services/live/traced-values'
import { describeError } from '#renderer/services/messages/describe-error'
import { useEventMessages } from '#renderer/services/messages/event-messages'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { formatBytes, formatDurationMs, formatSeconds } from '#renderer/ui/format'
import { useLiveView } from './live-view'
import type { LiveRegion } from './use-live-region'
import { useTableJobMessages } from './use-table-job-messages'

const MAX_VALUE_CHARACTERS = 100

const isLinkBetween =
  (one: number, other: number) =>
  ({ from, to }: { readonly from: number; readonly to: number }) =>
    (from === one && to === other) || (from === other && to === one)
const isCutBetween = ({ cutLinks }: Moment, one: number, other: number) => cutLinks.some(isLinkBetween(one, other))

/** Returns the Live screen's headline about the shown moment (`text`), and the context line above it (`about`). */
export function useLiveHeadline(region: LiveRegion) {
  const { t, locale } = useI18n()
  const live = useLiveStore()
  const session = useSessionStore()
  const { runningMs } = useTracingStore()
  const tracedRows = useTracedRows()
  const faultText = useEventMessages()
  const { nameOf, listOf, eventText, stepText, changeText, requestText } = useLiveMessages()
  const tableJob = useTableJobMessages()
  const { view } = useLiveView()
  const reasonOf = useElectionReasons(() => region.regionId.value)

  const runningIn = (moment: Moment) => region.storeIds.value.filter((id) => isRunningIn(moment, id))
  const leaderIdIn = (moment: Moment) =>
    // Without Raft, the only store accepts writes.
    region.hasRaft.value ? leaderIn({ ...moment, storeIds: region.storeIds.value })?.storeId : runningIn(moment).at(0)

  function headlineOf(moment: Moment): string {
    const { trigger, request, atMs, leaderlessSinceMs } = moment
    if (trigger?.kind === 'raft') {
      if (trigger.isBeforeReplication === true) return t('live.event.won', { store: nameOf(trigger.replica.storeId) })
      // Count from the loss of the leader: the store's last heartbeat arrived somewhat earlier.
      const isTimeout = trigger.replica.event?.kind === 'election-timeout' && leaderlessSinceMs !== undefined
      const replica = isTimeout ? { ...trigger.replica, silentMs: runningMs(leaderlessSinceMs, atMs) } : trigger.replica
      return eventText(replica, reasonOf(trigger)) ?? ''
    }
    if (trigger?.kind === 'fault') return faultText(trigger.event)
    if (request?.step !== undefined) return stepText(request.step, request)
    // The diagram of a table job stays on screen after the job ends, so its result stays in the headline.
    if (request && tableJob.aboutText(request))
      return tableJob.waitingText(request) ?? resultText(moment, request) ?? ''
    return (trigger?.kind === 'result' && request && resultText(moment, request)) || idleText(moment)
  }

  function resultText(moment: Moment, request: RequestMoment): string | undefined {
    const { summary, entry, stages } = request
    const time = formatDurationMs(summary.durationMs ?? 0, locale.value)
    const isReading = isRead(summary.operation)
    // In a lesson, the user finds out what became of a write without an answer.
    const ending = summary.state === 'unknown' && moment.lesson !== undefined ? 'unknown' : request.ending
    if (ending === 'unknown')
      return t(isReading ? 'live.readUnknown' : isDeletion(request) ? 'live.deleteUnknown' : 'live.writeUnknown')
    if (ending === 'row-differs' || ending === 'row-missing')
      return t(entry === undefined ? 'live.notWritten' : 'live.withoutEffect', { why: t(`live.ending.${ending}`) })
    if (ending === 'failed' && summary.error !== undefined) {
      const { what, why } = describeError(t, summary.error)
      // The title of a store's error says only that the store refused.
      return t('live.requestFailed', { why: summary.error.code === 'DINGODB_ERROR' ? why : what })
    }
    if (ending === 'committed' && isConditional(summary.operation)) return t('live.ending.committedIf')
    if (ending !== 'done' && ending !== undefined) return t(`live.ending.${ending}`)
    if (isReading) return readText(time, stages)
    if (changeText(summary.operation) !== '') return tableJob.doneText(request, time) ?? changeDoneText(time, request)
    if (transactionOf(request) !== undefined) return t('live.transaction.done', { time })
    if (isDeletion(request)) return t('live.deleted', { time })
    // Name only the stores that have saved the entry, because a disconnected one gets it later.
    const runningStoreIds = runningIn(moment)
    const holders = runningStoreIds.filter((id) => (moment.replicas.get(id)?.savedIndex ?? 0) >= (entry?.index ?? 0))
    const isOtherRegion = entry !== undefined && entry.regionId !== region.regionId.value
    // MemEngine may have lost the row since, in a restart that the page has not seen. So may an added Engine.
    const mayBeLost = request.keeping === 'memory' || request.keeping === 'added'
    const hasRaft = region.hasRaft.value
    if (holders.length === 0 || isOtherRegion || mayBeLost || (hasRaft && entry === undefined))
      return t('live.written', { time })
    // A follower has the entry in its log before it has the row, which its card shows.
    return t(hasRaft ? 'live.writeSaved' : 'live.writeDone', { time, stores: listOf(holders.map(nameOf)) })
  }

  function changeDoneText(time: string, { summary, stages }: RequestMoment): string {
    const { split_request: split, merge_request: merge } = rangeCommandOf(stages)
    if (merge) return t('live.mergeDone', { time, source: merge.source_region_id, target: merge.target_region_id })
    if (split === undefined) return t('live.changeDone', { request: changeText(summary.operation), time })
    const key = truncateValue(tracedRows.keyOf(split.split_watershed_key))
    return t('live.splitDone', { time, key, child: split.split_to_region_id })
  }

  function readText(time: string, stages: RequestMoment['stages']): string {
    const readResult = readResultOf(stages)
    if (readResult === undefined) return t('live.readAnswered', { time })
    if (readResult.value === '') return t('live.readNothing', { time })
    const value =
      readResult.value === undefined
        ? formatBytes(readResult.bytes, locale.value)
        : tracedRows.textOf(tracedKeyOf(stages), readResult.value)
    const isLong = value.length > MAX_VALUE_CHARACTERS
    return t('live.readDone', { time, value: isLong ? `${value.slice(0, MAX_VALUE_CHARACTERS)}…` : value })
  }

  /** Describes the region's health while there is no step or event to show, naming the worst problem. */
  function idleText(moment: Moment): string {
    const storeIds = region.storeIds.value
    if (storeIds.length === 0) return ''
    const leaderId = leaderIdIn(moment)
    if (leaderId === undefined) {
      if (!region.hasRaft.value) return t('live.onlyCopyDown', { store: nameOf(storeIds[0] ?? 0) })
      // A running store that has not answered yet may lead.
      return runningIn(moment).some((id) => !moment.replicas.has(id)) ? '' : t('live.noLeader')
    }
    const leader = nameOf(leaderId)
    const reachableStoreIds = runningIn(moment).filter((id) => !isCutBetween(moment, leaderId, id))
    if (reachableStoreIds.length * 2 <= storeIds.length && reachableStoreIds.length < runningIn(moment).length) {
      return t('live.leaderCutOff', { leader })
    }
    const cutOff = runningIn(moment).filter((id) => id !== leaderId && isCutOff(moment, id))
    if (cutOff.length > 0) return t('live.cutOff', { leader, stores: listOf(cutOff.map(nameOf)) }, cutOff.length)
    const down = storeIds.filter((id) => !isRunningIn(moment, id))
    if (down.length > 0) return t('live.leadsWithout', { leader, stores: listOf(down.map(nameOf)) }, down.length)
    const behind = storeIds.filter((id) => isBehind(moment, id, leaderId))
    if (behind.length > 0) return t('live.someBehind', { leader, stores: listOf(behind.map(nameOf)) }, behind.length)
    if (storeIds.length === 1) return t('live.oneStore', { leader })
    // Under load, some entries are always in flight, so do not claim that all stores are up to date.
    return t(session.view?.writeLoad === undefined ? 'live.allUpToDate' : 'live.allRunning', { leader })
  }

  /** Whether a store is disconnected from all other stores that run. */
  function isCutOff(moment: Moment, storeId: number): boolean {
    const otherStoreIds = runningIn(moment).filter((id) => id !== storeId)
    return otherStoreIds.length > 0 && otherStoreIds.every((other) => isCutBetween(moment, storeId, other))
  }

  /** Whether a store lacks entries of the leader, or has not saved those that are committed. */
  function isBehind(moment: Moment, storeId: number, leaderId: number): boolean {
    const replica = moment.replicas.get(storeId)
    const leader = moment.replicas.get(leaderId)
    if (replica === undefined || leader === undefined) return false
    if (!(replica.lastIndex < leader.lastIndex || replica.savedIndex < leader.committedIndex)) return false
    // Under load, healthy stores often lack an entry for a moment, which would make the headline flicker.
    if (session.view?.writeLoad === undefined || replica.term < leader.term) return true
    const links = [...moment.cutLinks, ...moment.delayedLinks]
    return links.some(isLinkBetween(storeId, leaderId)) || moment.slowDisks.some(({ nodeId }) => nodeId === storeId)
  }

  const text = computed(() => (live.shown === undefined ? '' : headlineOf(live.shown)))

  /** Whether the region is holding an election, or has neither a leader nor a request to show. */
  const isElection = computed(() => {
    const { trigger, request } = live.shown ?? {}
    if (live.shown === undefined || trigger?.kind === 'raft') return trigger?.kind === 'raft'
    if (request?.step !== undefined || trigger?.kind === 'result' || tableJob.aboutText(request) !== undefined)
      return false
    return region.hasRaft.value && text.value !== '' && leaderIdIn(live.shown) === undefined
  })

  /** Returns the request's name and step number. Lessons skip steps, and get no number. */
  function describeStepPosition(moment: Moment, request: RequestMoment): string {
    const { summary, keeping = 'replicated', step, stages } = request
    const name = requestText(request)
    if (step === undefined || moment.lesson !== undefined || hasLostLeader(stages) || step.isAhead) return name
    // This view also stops in each layer of a store, so the number of its steps depends on the stores that the user looks at.
    if (view.value === 'inside') return t('live.aboutStop', { request: name, number: request.stepCount })
    const position = stepPositionOf(step, summary.operation, keeping, region.storeIds.value.length)
    return position === undefined ? name : t('live.aboutStep', { request: name, ...position })
  }

  /**
   * The time since the region lost its leader. It keeps counting while an earlier moment is shown, or it would restart
   * from the server's last known time.
   */
  const leaderlessMs = useMsSince(() => live.moments.at(-1)?.leaderlessSinceMs)
  const about = computed(() => {
    const { request, trigger, leaderlessSinceMs, atMs } = live.shown ?? {}
    const jobText = tableJob.aboutText(request)
    if (jobText !== undefined && !isElection.value) return jobText
    const change = changeText(request?.summary.operation)
    const isStep = request?.step !== undefined && !isElection.value
    if (isStep && isChangeOperation(request.summary.operation)) return change
    if (isStep && live.shown) return describeStepPosition(live.shown, request)
    if (trigger?.kind === 'result' && change !== '') return change
    // This can be negative during a leadership transfer, when the old leader's last moment is the newer one.
    const sinceMs = live.isNow ? leaderlessMs.value : (atMs ?? 0) - (leaderlessSinceMs ?? 0)
    if (leaderlessSinceMs === undefined || sinceMs < 0) return region.name.value
    const time = formatSeconds(runningMs(leaderlessSinceMs, leaderlessSinceMs + sinceMs), locale.value)
    return t('live.aboutLeaderless', { region: region.name.value, time })
  })

  return { text, about, isElection }
}
