import { useI18n } from 'vue-i18n'
import { formatExactAge } from '../ui/format'
import { useSessionStore } from './stores/session-store'

const FRESH_MS = 3_000

/**
 * Returns a function that formats the age of a heartbeat. Young ages have a fixed text, because the server sends no
 * updates for them (overview-poller.ts).
 */
export function useHeartbeatAge(): (ageMs: number) => string {
  const { t, locale } = useI18n()
  const session = useSessionStore()
  return (ageMs) => {
    if (ageMs < FRESH_MS) {
      return session.capabilities.recorded
        ? t('savedCluster.justBeforeSaving')
        : t('cluster.heartbeatFresh', { seconds: FRESH_MS / 1000 })
    }
    return t(session.capabilities.recorded ? 'savedCluster.beforeSaving' : 'cluster.ago', {
      age: formatExactAge(ageMs, locale.value),
    })
  }
}
