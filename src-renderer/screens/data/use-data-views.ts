import { computed, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { isTransactionalKeyView } from '#renderer/parts/tables/key-ranges'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { KeySegment } from '#tools/inspection/keys/key-line'
import type { DataView, useDataRoute } from './data-route'

/** Returns the views that the open table offers, and the selected one. */
export function useDataViews(
  dataRoute: ReturnType<typeof useDataRoute>,
  regions: TableRegions,
  hasVectors: Readonly<Ref<boolean>>,
  hasDocuments: Readonly<Ref<boolean>>,
) {
  const { t } = useI18n()
  const session = useSessionStore()
  /** Whether a region can have locks: it must be transactional, and not in a saved cluster. */
  const canBeLocked = ({ startKey }: KeySegment) => session.capabilities.rows && isTransactionalKeyView(startKey)
  const views = computed(() => {
    if (hasDocuments.value) return [{ value: 'structure' as const, label: t('data.view.structure') }]
    const offeredViews: DataView[] = hasVectors.value ? ['rows', 'search'] : ['rows']
    if (typeof dataRoute.table.value === 'number') offeredViews.push('structure')
    if (!hasVectors.value && regions.segments.value.some(canBeLocked)) offeredViews.push('locks')
    return offeredViews.map((value) => ({ value, label: t(`data.view.${value}`) }))
  })
  const view = computed({
    get: () => {
      if (hasDocuments.value) return 'structure'
      return dataRoute.view.value === 'search' && !hasVectors.value ? 'rows' : dataRoute.view.value
    },
    set: (newView) => void dataRoute.updateQuery({ view: newView === 'rows' ? undefined : newView }),
  })
  return { canBeLocked, views, view }
}
