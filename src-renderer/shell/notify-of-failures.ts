import { watch } from 'vue'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { eventText } from '#tools/inspection/timeline/common/event-text'
import { isFailure } from '#tools/inspection/timeline/common/timeline-event'
import { translateText } from '../services/messages/translate-text'
import { useSessionStore } from '../services/stores/session-store'
import { useTimelineStore } from '../services/stores/timeline-store'

/**
 * While the window is in the background, shows notifications of new failures in a remote cluster. Browsers do so only if the
 * user has allowed it for the page.
 */
export function notifyOfFailures(): void {
  const { t } = useClusterI18n()
  const session = useSessionStore()
  const timeline = useTimelineStore()
  watch(
    () => timeline.hour,
    (hour, before) => {
      if (hour === undefined || before === undefined) return
      if (document.hasFocus() || !('Notification' in window) || Notification.permission !== 'granted') return
      const known = new Set(before.events.map(({ id }) => id))
      // Skip the failures that already existed when watching began.
      const newFailures = hour.events.filter(
        (event) =>
          isFailure(event) &&
          !known.has(event.id) &&
          (event.period.afterMs !== undefined || before.untilMs > before.sinceMs),
      )
      if (newFailures.length === 0) return
      const body = newFailures.map((event) => translateText(t, eventText(event))).join('\n')
      new Notification(session.remote?.name ?? '', { body })
    },
  )
}
