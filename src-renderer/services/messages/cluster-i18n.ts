import { useI18n } from 'vue-i18n'
import { useOverviewStore } from '../stores/overview-store'
import { namingNodes } from './translate-text'

/** Returns `t` and `locale` as `useI18n` does. This `t` names the nodes of the open cluster, as its other screens do. */
export function useClusterI18n() {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  return { t: namingNodes(t, () => overview.names), locale }
}
