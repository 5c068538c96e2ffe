import type { PausedStage, StepTarget } from '../agent-messages'
import type { StepKind } from '../breakpoint'
import { isClientCall, type StageName } from '../common/stages'
import { partStages } from '../common/trace-order'
import type { StageEvent } from '../stage-event'

const CLIENT_ID = 0

/** The stages after which an operation continues on another node. */
const handOffStages: ReadonlySet<StageName> = new Set<StageName>([
  'raft.ack',
  'raft.announceCommit',
  'coordinator.pushRegionCmd',
])
const followerStages: ReadonlySet<StageName> = new Set<StageName>(['raft.receive', 'raft.ack'])
const raftStages: ReadonlySet<StageName> = new Set<StageName>([
  'raftNode.propose',
  'log.append',
  'log.sync',
  'raft.send',
  'raftNode.commit',
])

/**
 * Returns where an operation must pause next after a debugger command such as "step over".
 * @param leaderId the node that proposed the operation, if known
 */
export function stepTargetsFor(
  pausedStage: PausedStage,
  kind: StepKind,
  leaderId: number | undefined,
): readonly StepTarget[] {
  const { traceId, nodeId, stage, peerId } = pausedStage.event
  if (traceId === undefined) return []
  const createTarget = (at: StepTarget['at'], where: number | undefined): StepTarget => ({ traceId, at, nodeId: where })
  // After the response, only the client may pause next, not a follower that is still applying the entry.
  const nextNodeId =
    stage === 'service.respond' ? CLIENT_ID : isClientCall(stage) || handOffStages.has(stage) ? undefined : nodeId
  switch (kind) {
    case 'continue':
      return []
    case 'over':
      return [createTarget('stage', nextNodeId)]
    case 'into':
      // Stop where the message arrives.
      if (stage === 'raft.send' && peerId !== undefined) return [createTarget('stage', peerId)]
      return [createTarget('part', nextNodeId)]
    case 'out':
      return [stepOutTarget(pausedStage.event, leaderId, createTarget)]
    case 'to-commit':
      return [createTarget('commit', leaderId)]
    case 'to-apply':
      return [createTarget('apply', leaderId)]
    case 'to-response':
      return [createTarget('response', undefined)]
  }
}

/**
 * Returns the target of "step out": the next stage from a part, the leader's commit from a follower, and otherwise the
 * end of the phase.
 */
function stepOutTarget(
  { nodeId, stage }: StageEvent,
  leaderId: number | undefined,
  createTarget: (targetKind: StepTarget['at'], targetNodeId: number | undefined) => StepTarget,
): StepTarget {
  if (partStages.some((part) => part === stage)) return createTarget('stage', nodeId)
  const isOnFollower = leaderId !== undefined && nodeId !== leaderId && nodeId !== 0
  if (followerStages.has(stage) || isOnFollower) return createTarget('commit', leaderId)
  if (raftStages.has(stage)) return createTarget('apply', leaderId)
  return createTarget('response', undefined)
}
