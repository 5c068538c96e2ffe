// The clocks of nodes differ, so a trace is ordered by the Lamport timestamps of its stages. The critical path follows
// causes backwards from the client's result.

/** The part of StageEvent on which the order depends. */
export interface OrderedStage {
  readonly sequence: number
  readonly logicalTime: number
  /** The node on which the stage ran, or 0 for the client. */
  readonly nodeId: number
  readonly stage: string
  readonly peerId: number | undefined
  readonly messageId: string | undefined
  readonly endedAtMs: number
}

/** Parts of stages, for stepping into: the bytes of a record, each column family of a batch. */
export const partStages = ['log.record', 'rawEngine.columnFamily'] as const

/** The stage that a part belongs to. */
export const parentOfPart = {
  'log.record': 'log.append',
  'rawEngine.columnFamily': 'rawEngine.write',
} as const satisfies Readonly<Record<(typeof partStages)[number], string>>

/** Returns the id of a stage within its trace, such as `20001.17`: its node and its sequence number. */
export function stageId(event: Pick<OrderedStage, 'nodeId' | 'sequence'>): string {
  return `${event.nodeId}.${event.sequence}`
}

/** Sorts the stages of a trace by their beginnings, with causes before their effects. */
export function sortCausally<Event extends OrderedStage>(stages: Iterable<Event>): Event[] {
  return [...stages].sort((one, other) => one.logicalTime - other.logicalTime || one.nodeId - other.nodeId)
}

/**
 * Returns the ids of the stages that the client's result had to wait for, in order. It follows the causes backwards
 * from the result; at a commit, it takes the later of the leader's sync and the follower that completed the quorum.
 * @param orderedStages the result of {@link sortCausally}
 */
export function criticalPath(orderedStages: readonly OrderedStage[]): readonly string[] {
  const resultIndex = orderedStages.findLastIndex(({ nodeId, stage }) => nodeId === 0 && stage === 'client.result')
  if (resultIndex < 0) return []
  const path: OrderedStage[] = []
  let event = orderedStages[resultIndex]
  for (let stepCount = 0; event !== undefined && stepCount < orderedStages.length; stepCount++) {
    path.push(event)
    event = causingStage(event, orderedStages)
  }
  return path.reverse().map(stageId)
}

/** Returns the stage that led to this one, or undefined for the first. `ordered` is the result of {@link sortCausally}. */
export function causingStage(event: OrderedStage, ordered: readonly OrderedStage[]): OrderedStage | undefined {
  // A paused stage may not be listed yet.
  const position = ordered.findIndex(({ nodeId, sequence }) => nodeId === event.nodeId && sequence === event.sequence)
  const before = position < 0 ? ordered : ordered.slice(0, position)
  const isPart = (stage: string) => partStages.some((part) => part === stage)
  const lastStageOn = (nodeId: number) =>
    before.findLast(
      (each) =>
        each.nodeId === nodeId &&
        !isPart(each.stage) &&
        each.stage !== 'raft.announceCommit' &&
        (each.stage !== 'raft.send' || event.stage === 'raft.send'),
    )
  // Between its steps, such as the phases of a commit, the client waits for answers.
  if (event.nodeId === 0) return before.findLast(({ nodeId, stage }) => nodeId === 0 || stage === 'service.respond')
  switch (event.stage) {
    case 'service.validate':
      return before.findLast(({ nodeId }) => nodeId === 0)
    case 'raft.receive':
      return before.findLast(({ stage, messageId }) => stage === 'raft.send' && messageId === event.messageId)
    case 'raftNode.commit': {
      const sync = before.findLast(({ nodeId, stage }) => nodeId === event.nodeId && stage === 'log.sync')
      const stagesSinceProposal = before.slice(
        before.findLastIndex(({ nodeId, stage }) => nodeId === event.nodeId && stage === 'raftNode.propose') + 1,
      )
      const sends = stagesSinceProposal.filter(({ nodeId, stage }) => nodeId === event.nodeId && stage === 'raft.send')
      const neededAcks = Math.ceil(new Set(sends.map(({ peerId }) => peerId)).size / 2)
      const acks = stagesSinceProposal.filter(({ stage, peerId }) => stage === 'raft.ack' && peerId === event.nodeId)
      // Further followers may have confirmed before the leader got to commit, but it did not wait for them.
      const ack = acks[neededAcks - 1] ?? acks.at(-1)
      // Leader and followers write in parallel, so the commit waited for the later one.
      if (ack === undefined) return sync
      return sync === undefined || ack.endedAtMs > sync.endedAtMs ? ack : sync
    }
    default:
      return lastStageOn(event.nodeId)
  }
}
