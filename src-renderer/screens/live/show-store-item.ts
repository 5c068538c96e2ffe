import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { entityAddress } from '#renderer/services/entity'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'

/** Provides the menu item that leads to Stores. On Live, a store's badge opens its menu instead of that screen. */
export function useShowStoreItem(): (storeId: number) => MenuItem {
  const { t } = useI18n()
  const router = useRouter()
  return (storeId) => ({
    id: 'show',
    label: t('stores.show'),
    separated: true,
    run: () => void router.push(entityAddress({ kind: 'store', storeId })),
  })
}
