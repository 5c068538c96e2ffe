import { parentOfPart, stageId } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'

/** A node of the stage tree: a stage and the stages that it caused. */
export interface StageTreeNode {
  readonly id: string
  readonly event: StageEvent
  /** The nesting level, which is 0 for a root. */
  readonly depth: number
  readonly parent: StageTreeNode | undefined
  readonly children: StageTreeNode[]
}

const parentStageByPart: Readonly<Record<string, string | undefined>> = parentOfPart
const regionOf = ({ regionId, entry }: StageEvent) => regionId ?? entry?.regionId

/** Whether a stage is a detail of another one, such as one column family of a batch. */
export const isPartOfStage = ({ stage }: StageEvent): boolean => stage in parentOfPart

/**
 * Nests each stage under its cause, and returns the roots in order. Stages that merely follow each other on one node
 * become siblings, which keeps the tree shallow.
 * @param stages Must list causes before their effects.
 */
export function buildStageTree(stages: readonly StageEvent[]): readonly StageTreeNode[] {
  const roots: StageTreeNode[] = []
  const earlierNodes: StageTreeNode[] = []
  /** The tree node under which the next stages of each replica go, keyed by node id and region id. */
  const currentParents = new Map<string, StageTreeNode | undefined>()

  /** Returns the earlier stage that caused this one, or undefined for a root. */
  function parentOf(event: StageEvent, replicaKey: string): StageTreeNode | undefined {
    const { stage, nodeId, messageId, entry } = event
    const last = (matches: (otherEvent: StageEvent) => boolean) => earlierNodes.findLast((each) => matches(each.event))
    const isSameRegion = (otherEvent: StageEvent) => (regionOf(otherEvent) ?? regionOf(event)) === regionOf(event)
    const findLastOnReplica = (...names: readonly string[]) =>
      last((otherEvent) => otherEvent.nodeId === nodeId && names.includes(otherEvent.stage) && isSameRegion(otherEvent))
    const setCurrentParent = (cause: StageTreeNode | undefined) => {
      currentParents.set(replicaKey, cause)
      return cause
    }

    if (nodeId === 0 || stage.startsWith('coordinator.')) return undefined
    const parentStage = parentStageByPart[stage]
    if (parentStage !== undefined) return findLastOnReplica(parentStage) ?? currentParents.get(replicaKey)
    if (stage.startsWith('region.validate')) {
      const isPush = (other: StageEvent) => other.stage === 'coordinator.pushRegionCmd' && other.peerId === nodeId
      const isForThisRegion = (otherEvent: StageEvent) => otherEvent.cause.parameters['regionId'] === event.regionId
      return setCurrentParent(last((otherEvent) => isPush(otherEvent) && isForThisRegion(otherEvent)) ?? last(isPush))
    }
    switch (stage) {
      case 'service.validate':
        return setCurrentParent(
          last((other) => other.nodeId === 0 && isSameRegion(other)) ?? last((otherEvent) => otherEvent.nodeId === 0),
        )
      case 'raft.receive':
        return last((other) => messageId !== undefined && other.messageId === messageId && other.nodeId !== nodeId)
      case 'raft.send':
      case 'log.append':
      case 'log.sync':
      case 'raft.ack':
      case 'snapshot.install': {
        const origin = findLastOnReplica('raftNode.propose', 'raft.receive')
        if (origin === undefined) return currentParents.get(replicaKey)
        return origin.event.stage === 'raft.receive' ? origin.parent : origin
      }
      case 'raft.announceCommit':
        return findLastOnReplica('raftNode.commit')
      case 'stateMachine.onApply': {
        // A follower can also learn of the commit from a heartbeat, which is not a stage.
        const hasCommitted = findLastOnReplica('raftNode.commit')?.event.entry?.index === entry?.index
        return hasCommitted ? currentParents.get(replicaKey) : undefined
      }
      case 'rawEngine.write': {
        const apply = findLastOnReplica('stateMachine.onApply')
        return apply !== undefined && apply.event.entry?.index === entry?.index ? apply : currentParents.get(replicaKey)
      }
      default:
        return currentParents.get(replicaKey)
    }
  }

  for (const event of stages) {
    const replicaKey = `${event.nodeId} ${regionOf(event)}`
    const parent = parentOf(event, replicaKey)
    const treeNode = { id: stageId(event), event, depth: (parent?.depth ?? -1) + 1, parent, children: [] }
    if (parent === undefined) roots.push(treeNode)
    else parent.children.push(treeNode)
    if (parent === undefined && event.stage === 'stateMachine.onApply') currentParents.set(replicaKey, treeNode)
    earlierNodes.push(treeNode)
  }
  return roots
}

/** Returns all descendants of a tree node, in pre-order. */
export function descendantsOf({ children }: StageTreeNode): readonly StageTreeNode[] {
  return children.flatMap((child) => [child, ...descendantsOf(child)])
}
