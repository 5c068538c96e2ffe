import type { SessionCapabilities } from '#app/session/session-view'
import type { NodeAction } from '#renderer/services/stores/node-control-store'
import type { NodeCondition } from './cluster-picture'

/** The reason why an action on a node is disabled. */
export type ActionRefusal =
  | 'notOurs'
  | 'runsAlready'
  | 'notRunning'
  | 'isPaused'
  | 'notPaused'
  | 'isStarting'
  | 'isStopping'

/**
 * Returns why the server would refuse an action on a node, if it would. This must match
 * src-main/database/cluster/cluster-node.ts.
 */
export function actionRefusalOf(
  action: NodeAction,
  condition: NodeCondition,
  capabilities: SessionCapabilities,
): ActionRefusal | undefined {
  if (!capabilities.control || condition === 'silent') return 'notOurs'
  const isUp = condition === 'running' || condition === 'paused' || condition === 'starting'
  switch (action) {
    case 'start':
      if (condition === 'paused') return 'isPaused'
      if (condition === 'starting') return 'isStarting'
      return condition === 'running' ? 'runsAlready' : undefined
    case 'stop':
      if (condition === 'stopping') return 'isStopping'
      return isUp || condition === 'failed' ? undefined : 'notRunning'
    case 'kill':
      return isUp || condition === 'failed' || condition === 'stopping' ? undefined : 'notRunning'
    case 'restart':
      return condition === 'starting' ? 'isStarting' : undefined
    case 'pause':
      if (condition === 'paused') return 'isPaused'
      return condition === 'running' ? undefined : 'notRunning'
    case 'resume':
      return condition === 'paused' ? undefined : 'notPaused'
  }
}
