import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { firstIf } from '#base/collections'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useStoreFaults } from '#renderer/services/store-faults'
import { nodeActions, useNodeControlStore, type NodeAction } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { MenuItem } from '#renderer/ui/overlays/menu-item'
import { allowsAction } from '../inspector/node-commands'
import type { PickItem } from './pick'

/** A search item that runs an action on a node. */
export interface NodeItem extends PickItem {
  readonly act: () => unknown
}

const harmfulActions: ReadonlySet<NodeAction> = new Set<NodeAction>(['stop', 'restart', 'kill', 'pause'])

/** Returns search items for the actions now possible on each node, such as "Kill S1". Stores come first. */
export function useNodeItems() {
  const { t } = useI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const nodeControl = useNodeControlStore()
  const faults = useStoreFaults()
  const faultItem = ({ id, label, run }: MenuItem, detail: string, isHarmful: boolean): NodeItem => ({
    id,
    label,
    detail,
    isHarmful,
    act: run,
  })
  return computed<readonly NodeItem[]>(() => {
    const { nodes, capabilities } = session.view ?? {}
    if (nodes === undefined || capabilities?.control !== true) return []
    const actionItems = nodes.toSorted(firstIf(({ role }) => role === 'store')).flatMap(({ nodeId, role, state }) =>
      nodeActions
        .filter((action) => allowsAction(state, action))
        .map((action) => ({
          id: `${action}-${nodeId}`,
          label:
            action === 'kill' && role === 'store'
              ? faults.killItem(nodeId).label
              : t(`inspector.nodeAction.${action}`, { node: nodeLabel(nodeId, overview.overview) ?? nodeId }),
          detail: t(`search.kind.${role}`),
          isHarmful: harmfulActions.has(action),
          act: () => nodeControl.runNodeAction(action, nodeId),
        })),
    )
    const repairItem = { id: 'repair', label: t('live.tool.repairAll'), act: faults.repair }
    return [
      ...actionItems,
      ...faults.runningStoreIds.value.map((storeId) =>
        faultItem(faults.slowDiskItem(storeId), t('live.tool.slowDisk'), false),
      ),
      ...faults.runningStoreIds.value.map((storeId) =>
        faultItem(faults.isolateItem(storeId), t('live.tool.split'), true),
      ),
      { ...repairItem, disabledReason: session.view?.needsRepair === true ? undefined : t('search.nothingBroken') },
    ]
  })
}
