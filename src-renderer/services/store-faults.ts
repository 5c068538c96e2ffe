import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { MenuItem } from '../ui/overlays/menu-item'
import { runAction } from './commands/run-command'
import { useApiClient } from './connection/api-client'
import { nodeLabel } from './messages/node-label'
import { useNodeControlStore } from './stores/node-control-store'
import { useOverviewStore } from './stores/overview-store'
import { useSessionStore } from './stores/session-store'

/** The delay of a disk that the user has slowed. */
export const SLOW_DISK_MS = 500

/** Provides menu items that inject faults into stores, and repair the cluster. A notice reports any failure. */
export function useStoreFaults() {
  const { t } = useI18n()
  const { nodes } = useApiClient()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const nodeControl = useNodeControlStore()
  const nameOf = (storeId: number) => nodeLabel(storeId, overview.overview) ?? ''

  /** Returns the item that kills a store. Its label says how many regions would lose their leader. */
  function killItem(storeId: number): MenuItem {
    const count = overview.storesById.get(storeId)?.leaderCount ?? 0
    const store = nameOf(storeId)
    return {
      id: `kill-${storeId}`,
      label:
        count === 0 ? t('live.tool.killOne', { store }) : t('cluster.command.killLeading', { store, count }, count),
      run: () => void nodeControl.runNodeAction('kill', storeId),
    }
  }

  /** Returns the item that slows a normal disk, or repairs a slow one. */
  function slowDiskItem(nodeId: number): MenuItem {
    const isSlow = session.view?.slowDisks.some((slow) => slow.nodeId === nodeId) === true
    const delayMs = isSlow ? 0 : SLOW_DISK_MS
    return {
      id: `disk-${nodeId}`,
      label: t(isSlow ? 'live.tool.diskNormal' : 'live.tool.diskSlow', { store: nameOf(nodeId), delay: SLOW_DISK_MS }),
      run: () => void runAction(t('live.tool.slowDisk'), () => nodes.slowDisk.mutate({ nodeId, delayMs })),
    }
  }

  /** Returns the item that disconnects a store from all other stores. */
  function isolateItem(storeId: number): MenuItem {
    return {
      id: `isolate-${storeId}`,
      label: t('live.tool.isolateOne', { store: nameOf(storeId) }),
      run: () => {
        for (const { nodeId, role } of session.view?.nodes ?? []) {
          if (role === 'store' && nodeId !== storeId)
            void nodeControl.runLinkAction('disconnectLink', storeId, nodeId, 'both')
        }
      },
    }
  }

  return {
    runningStoreIds: computed(() =>
      (session.view?.nodes ?? []).flatMap(({ nodeId, role, state }) =>
        role === 'store' && state === 'running' ? nodeId : [],
      ),
    ),
    killItem,
    slowDiskItem,
    isolateItem,
    repair: () => void runAction(t('live.tool.repairAll'), () => nodes.repairAll.mutate()),
  }
}
