import { computed, type ComputedRef } from 'vue'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { useEventMessages } from '#renderer/services/messages/event-messages'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTimelineStore } from '#renderer/services/stores/timeline-store'
import { formatTime } from '#renderer/ui/format'
import { isStillSeen } from '#tools/inspection/timeline/common/event-text'
import { isChange, type PolledEvent } from '#tools/inspection/timeline/common/timeline-event'

/** The gap between two polls above which the start time of an event counts as unknown. */
const MAX_POLL_GAP_MS = 30_000

/** An event of the last hour, with its formatted time and label. */
export interface HourRow {
  readonly event: PolledEvent
  /** The event's time, such as `22:43:10 – 22:43:50`. */
  readonly when: string
  readonly label: string
}

/** Returns the events of the last hour with their texts, oldest first. */
export function useHourRows(): ComputedRef<readonly HourRow[]> {
  const { t, locale } = useClusterI18n()
  const timeline = useTimelineStore()
  const describeEvent = useEventMessages()
  const session = useSessionStore()
  const nowMs = () => timeline.hour?.untilMs ?? 0
  const timeText = (atMs: number) => formatTime(atMs, locale.value)

  function periodText(event: PolledEvent): string {
    const fromMs = event.atMs
    const { afterMs, lastMs, toMs } = event.period
    const isStartUncertain = afterMs === undefined || fromMs - afterMs > MAX_POLL_GAP_MS
    const from = isStartUncertain ? t('overview.hour.already', { time: timeText(fromMs) }) : timeText(fromMs)
    if (isChange(event)) return lastMs === fromMs ? from : `${from} – ${timeText(lastMs)}`
    if (isStillSeen(event, nowMs()))
      return `${from} – ${t(session.capabilities.recorded ? 'overview.hour.saved' : 'overview.hour.now')}`
    return `${from} – ${toMs === undefined ? t('overview.hour.still', { time: timeText(lastMs) }) : timeText(toMs)}`
  }

  return computed(() =>
    (timeline.hour?.events ?? []).map((event) => ({
      event,
      when: periodText(event),
      label: describeEvent(event),
    })),
  )
}
