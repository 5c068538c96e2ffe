import { describeDecisionReason } from '#locales/tools/decisions'
import { eventText, eventTextWithDuration } from '#tools/inspection/timeline/common/event-text'
import { isPolled, type TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'
import { useOverviewStore } from '../stores/overview-store'
import { useTimelineStore } from '../stores/timeline-store'
import { useClusterI18n } from './cluster-i18n'
import { translateText } from './translate-text'

/**
 * Returns a function that describes an event in one sentence, with its duration or the reason for its job. Elections do not
 * name `shownRegionId`, the region that the screen is already about.
 */
export function useEventMessages(): (event: TimelineEvent, shownRegionId?: number) => string {
  const { t, locale } = useClusterI18n()
  const timeline = useTimelineStore()
  const overview = useOverviewStore()
  return (event, shownRegionId) => {
    if (isPolled(event)) return translateText(t, eventTextWithDuration(event, timeline.hour?.untilMs ?? 0))
    const what = translateText(t, eventText(event, shownRegionId))
    const { decision, state } = event.job ?? {}
    if (decision === undefined) return event.by === 'user' && state === 'done' ? t('timeline.asked', { what }) : what
    const why = describeDecisionReason(decision, locale.value.startsWith('zh') ? 'zhCN' : 'en', overview.storeName)
    return t('timeline.because', { what, why })
  }
}
