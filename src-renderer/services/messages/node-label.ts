import { ownNodeNames } from '#database/model/node-names'
import type { ClusterOverview } from '#tools/inspection/overview/overview'
import { entityLabel } from './entity-label'

/**
 * Returns a node's label: `S1`, `C2`, or the id of a DingoDB store. Returns undefined for the client (node 0), whose
 * name needs translating.
 */
export function nodeLabel(nodeId: number, overview: ClusterOverview | undefined): string | undefined {
  if (nodeId === 0) return undefined
  // Only a local cluster reports events of its nodes before its first overview.
  if (overview === undefined) return ownNodeNames.short(nodeId)
  const isCoordinator = overview.coordinators.some((coordinator) => coordinator.nodeId === nodeId)
  return entityLabel(isCoordinator ? { kind: 'coordinator', nodeId } : { kind: 'store', storeId: nodeId }, overview)
}
