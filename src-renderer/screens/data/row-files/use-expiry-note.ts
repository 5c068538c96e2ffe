import { useI18n } from 'vue-i18n'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** Returns a function that explains why an exported file lacks the expiry of its rows. Its result is empty if nothing is lost. */
export function useExpiryNote(): (canExpire: boolean) => readonly string[] {
  const { t } = useI18n()
  const session = useSessionStore()
  // The folders of DingoDB have the expiry that its reads leave out.
  const lacksExpiry = () => !session.capabilities.ownNodes && session.folders === undefined
  return (canExpire) => (canExpire && lacksExpiry() ? [t('data.files.unknownExpiry')] : [])
}
