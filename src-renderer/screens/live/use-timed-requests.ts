import type { Ref } from 'vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isRead } from '../../../src-main/shared/request-steps'
import type { RequestMoment } from '../../services/request-moment'
import { useSessionStore } from '../../services/session-store'
import type { MenuItem } from '../../ui/menu-item'
import type { useRowActions } from './use-row-actions'

/**
 * Offers requests without pauses, whose times are meaningful.
 *
 * @param hasVectors no example vector fits every table
 */
export function useTimedRequests(
  rows: ReturnType<typeof useRowActions>,
  shown: Readonly<Ref<RequestMoment | undefined>>,
  hasVectors: Readonly<Ref<boolean>>,
) {
  const { t } = useI18n()
  const session = useSessionStore()
  const write = computed<MenuItem | undefined>(() =>
    hasVectors.value
      ? undefined
      : { id: 'time', label: t('timeBar.writeAtFullSpeed'), run: () => void rows.timeWrite() },
  )
  return {
    /** Of the same kind as the shown one. */
    again: computed<MenuItem | undefined>(() => {
      const operation = shown.value?.summary.operation
      if (!isRead(operation)) return write.value
      // Live cannot repeat a read within a transaction.
      if (operation === 'TxnGet') return undefined
      return { id: 'time', label: t('timeBar.readAtFullSpeed'), run: () => void rows.timeRead() }
    }),
    /** While a disk or a link is slow. */
    suggestions: computed<readonly MenuItem[]>(() => {
      const { slowDisks = [], delayedLinks = [] } = session.view ?? {}
      return write.value !== undefined && slowDisks.length + delayedLinks.length > 0 ? [write.value] : []
    }),
  }
}
