import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { missingFileError } from '#app/browser/common/missing-file'
import { nodeLabel } from '../services/messages/node-label'
import { notice } from '../services/notice'
import { useNodeControlStore } from '../services/stores/node-control-store'
import { useOverviewStore } from '../services/stores/overview-store'
import { formatDurationMs } from '../ui/format'
import { screenOf } from './screens'

/** Reports failed actions on nodes and links, stores that were added, and screens that cannot be loaded. */
export function reportFailedActions(): void {
  const { t, locale } = useI18n()
  const nodeControl = useNodeControlStore()
  const overview = useOverviewStore()

  const nameOf = (nodeId: number) => nodeLabel(nodeId, overview.overview) ?? ''
  useRouter().onError((_thrown, { path }) => {
    const title = t(`screen.${screenOf(path)?.name ?? 'learn'}`)
    notice.value = { kind: 'error', title, error: missingFileError().serialize() }
  })
  watch(
    () => nodeControl.failedAction,
    (failure) => {
      if (failure === undefined) return
      const nodes = failure.nodeIds.map(nameOf).join(' – ')
      const delay = formatDurationMs(failure.delayMs ?? 0, locale.value)
      const title = t(`cluster.failedAction.${failure.action}`, { nodes, delay })
      notice.value = { kind: 'error', title, error: failure.error }
    },
  )
  watch(
    () => nodeControl.addedStoreId,
    (storeId) => {
      if (storeId === undefined) return
      const title = t('cluster.store.added', { store: nameOf(storeId) })
      notice.value = { kind: 'undo', title, undo: () => void nodeControl.removeStore(storeId, false) }
    },
  )
}
