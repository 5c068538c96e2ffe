import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '#renderer/services/stores/overview-store'

/** Returns a function that explains why an exported file lacks the expiry of its rows. Its result is empty if nothing is lost. */
export function useExpiryNote(): (canExpire: boolean) => readonly string[] {
  const { t } = useI18n()
  const overview = useOverviewStore()
  // The folders of DingoDB have the expiry that its reads leave out.
  const lacksExpiry = () => overview.overview?.hasOwnNodes === false && overview.overview.folders === undefined
  return (canExpire) => (canExpire && lacksExpiry() ? [t('data.files.unknownExpiry')] : [])
}
