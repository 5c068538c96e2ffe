import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from './stores/session-store'

/** Returns a warning that the open local cluster will close when another one opens, or undefined if none is open. */
export function useClusterCloseWarning(): ComputedRef<string | undefined> {
  const { t } = useI18n()
  const session = useSessionStore()
  return computed(() => {
    const { phase = 'closed', hiddenWorkspace, workspace = hiddenWorkspace } = session.view ?? {}
    if (phase === 'closed' || (session.remote !== undefined && workspace === undefined)) return undefined
    if (session.isLesson) return t('newCluster.closesLesson')
    return workspace?.name === undefined
      ? t('newCluster.closesTemporary')
      : t('newCluster.closes', { name: workspace.name })
  })
}
