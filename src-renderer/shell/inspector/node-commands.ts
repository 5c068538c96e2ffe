import { useI18n } from 'vue-i18n'
import type { PageCommand } from '#renderer/services/commands/command'
import { provideCommands } from '#renderer/services/commands/command-registry'
import type { Entity } from '#renderer/services/entity'
import { entityLabel } from '#renderer/services/messages/entity-label'
import { nodeActions, useNodeControlStore, type NodeAction } from '#renderer/services/stores/node-control-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** The node states in which each action is allowed. Must match src-main/database/cluster/cluster-node.ts. */
const ALLOWED_STATES: Readonly<Record<NodeAction, readonly string[]>> = {
  start: ['stopped', 'killed', 'failed'],
  stop: ['running', 'starting', 'paused', 'failed'],
  restart: ['running', 'stopped', 'killed', 'failed', 'paused'],
  kill: ['running', 'starting', 'paused', 'stopping', 'failed'],
  pause: ['running'],
  resume: ['paused'],
}

export const allowsAction = (state: string, action: NodeAction): boolean => ALLOWED_STATES[action].includes(state)

export const nodeCommandId = (action: NodeAction): string => `cluster.${action}Node`

/** Registers the commands that start, stop, restart, kill, pause or resume the inspected node. */
export function provideNodeCommands(entity: () => Entity | undefined): void {
  const { t } = useI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const nodeControl = useNodeControlStore()

  const node = () => {
    const currentEntity = entity()
    if (currentEntity?.kind === 'store') return currentEntity.storeId
    return currentEntity?.kind === 'coordinator' ? currentEntity.nodeId : undefined
  }
  const title = (action: NodeAction) => {
    const now = entity()
    const name =
      node() === undefined || now === undefined ? t('inspector.theNode') : entityLabel(now, overview.overview)
    return t(`inspector.nodeAction.${action}`, { node: name })
  }
  function unavailableReason(action: NodeAction): string | undefined {
    const nodeId = node()
    const nodeInfo = session.view?.nodes.find((candidate) => candidate.nodeId === nodeId)
    if (nodeId === undefined) return t('inspector.noNode')
    if (nodeInfo === undefined || !session.capabilities.control) return t('inspector.noControl')
    return allowsAction(nodeInfo.state, action)
      ? undefined
      : t('inspector.wrongState', { state: t(`cluster.state.${nodeInfo.state}`) })
  }

  provideCommands(
    nodeActions.map((action): PageCommand => ({
      id: nodeCommandId(action),
      title: () => title(action),
      group: 'cluster',
      unavailable: () => unavailableReason(action),
      run: async () => {
        const nodeId = node()
        if (nodeId !== undefined) await nodeControl.runNodeAction(action, nodeId)
      },
    })),
    () => session.remote === undefined,
  )
}
