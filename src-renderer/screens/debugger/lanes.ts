import type { ClusterOverview } from '../../../src-main/inspection/overview'
import type { TraceView } from '../../../src-main/tracing/tracing-views'
import type { StageEvent } from '../../../src-main/tracing/stage-event'

export const CLIENT_ID = 0

export interface TraceLane {
  readonly nodeId: number
  readonly kind: 'client' | 'store' | 'coordinator'
  /** `S1`, `C2`; empty for the client, whose name is translated. */
  readonly label: string
  /** The number of a store, which determines its colour. */
  readonly ordinal: number | undefined
  readonly isLeader: boolean
}

type KnownTrace = Pick<TraceView, 'stages'> & { readonly summary: Pick<TraceView['summary'], 'regionId'> }

/**
 * Returns client, coordinators, leader and followers. Includes replicas without stages, so that lanes do not move
 * during the operation.
 */
export function lanesOf(trace: KnownTrace, overview: ClusterOverview | undefined): readonly TraceLane[] {
  const nodeIds = new Set<number>()
  for (const { nodeId, peerId } of trace.stages) {
    nodeIds.add(nodeId)
    if (peerId !== undefined) nodeIds.add(peerId)
  }
  const tile = overview?.tiles.find(({ regionId }) => regionId === trace.summary.regionId)
  for (const storeId of tile?.storeIds ?? []) nodeIds.add(storeId)
  const leaderId = leaderOf(trace.stages) ?? tile?.leaderStoreId
  const coordinatorIds = new Map(overview?.coordinators.map(({ nodeId }, at) => [nodeId, at + 1]))
  const ordinals = new Map(overview?.stores.map(({ storeId, ordinal }) => [storeId, ordinal]))

  const lanes = [...nodeIds].map((nodeId): TraceLane => {
    if (nodeId === CLIENT_ID) return { nodeId, kind: 'client', label: '', ordinal: undefined, isLeader: false }
    const coordinator = coordinatorIds.get(nodeId)
    if (coordinator !== undefined) {
      return { nodeId, kind: 'coordinator', label: `C${coordinator}`, ordinal: undefined, isLeader: false }
    }
    const ordinal = ordinals.get(nodeId)
    const label = ordinal === undefined ? String(nodeId) : `S${ordinal}`
    return { nodeId, kind: 'store', label, ordinal, isLeader: nodeId === leaderId }
  })
  const rank = ({ kind, isLeader }: TraceLane) =>
    kind === 'client' ? 0 : kind === 'coordinator' ? 1 : isLeader ? 2 : 3
  return lanes.sort((one, other) => rank(one) - rank(other) || one.nodeId - other.nodeId)
}

function leaderOf(stages: readonly StageEvent[]): number | undefined {
  // After a redirect several stores validate the request; only the leader proposes it.
  const proposed = stages.find(({ stage }) => stage === 'raftNode.propose')
  return (proposed ?? stages.findLast(({ stage }) => stage === 'service.validate'))?.nodeId
}
