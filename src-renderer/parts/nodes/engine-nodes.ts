import { computed } from 'vue'
import { ownNodeNames } from '#database/model/node-names'
import { storeNumber } from '#database/model/node-number'
import { roleOfStore, type StoreRole } from '#database/model/store'
import { entityLabel } from '#renderer/services/messages/entity-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** A node that the user can pick. */
export interface EngineNode {
  readonly nodeId: number
  readonly role: StoreRole | 'coordinator'
  /** The number that selects its colour, or 0 for a node of DingoDB, which has none. */
  readonly ordinal: number
  readonly label: string
  readonly isDown: boolean
}

/**
 * Returns the stores, and the coordinators if the nodes show their files. Those of a local cluster are known before they
 * respond.
 */
export function useEngineNodes() {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const ownNodes = (role: 'store' | 'coordinator') =>
    (session.view?.nodes ?? [])
      .filter((node) => node.role === role)
      .sort((left, right) => left.nodeId - right.nodeId)
      .map(({ nodeId, state }, index) => {
        const ordinal = role === 'store' ? storeNumber(nodeId) : index + 1
        const isDown = !['running', 'starting'].includes(state)
        return { nodeId, role, ordinal, label: ownNodeNames.short(nodeId), isDown }
      })
  const hasFiles = computed(() => session.remote === undefined || (session.capabilities.inspect && !session.folders))
  const stores = computed<readonly EngineNode[]>(() =>
    session.remote === undefined
      ? ownNodes('store')
      : (overview.overview?.stores ?? [])
          .filter(({ answers }) => answers || !session.folders)
          .map(({ storeId, type, ordinal, name, answers }) => ({
            nodeId: storeId,
            role: roleOfStore({ type }),
            ordinal: !session.capabilities.ownNodes ? 0 : ordinal,
            label: name,
            isDown: !answers,
          })),
  )
  const coordinators = computed<readonly EngineNode[]>(() =>
    session.remote === undefined
      ? ownNodes('coordinator')
      : (hasFiles.value ? (overview.overview?.coordinators ?? []) : []).map(({ nodeId, answers }, index) => ({
          nodeId,
          role: 'coordinator' as const,
          ordinal: index + 1,
          label: entityLabel({ kind: 'coordinator', nodeId }, overview.overview),
          isDown: !answers,
        })),
  )
  return { stores, coordinators, hasFiles }
}
