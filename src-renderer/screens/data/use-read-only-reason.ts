import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** Says that the open cluster is read-only, and how to allow changes if that is possible. Undefined if it can be changed. */
export function useReadOnlyReason(): ComputedRef<string | undefined> {
  const { t } = useI18n()
  const session = useSessionStore()
  return computed(() => {
    if (session.capabilities.write) return undefined
    const canAllow = session.remote?.isReadOnly === true && session.capabilities.live
    return t(canAllow ? 'data.readOnlyUntilAllowed' : 'data.readOnly')
  })
}
