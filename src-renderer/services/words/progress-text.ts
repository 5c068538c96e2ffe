import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '../stores/session-store'

export function useProgressText() {
  const { t } = useI18n()
  const session = useSessionStore()
  return computed(() => {
    const progress = session.view?.progress
    if (progress === undefined) return t('shell.progress.begin')
    const { phase, done, total } = progress
    return t(`shell.progress.${phase}`, { done, total })
  })
}
