import { describe, expect, it } from 'vitest'
import { sortCausally, criticalPath } from '#database/tracing/common/trace-order'
import type { StageEvent } from '#database/tracing/stage-event'
import { text } from '#locales/database/text'

const CLIENT = 0
const LEADER = 20_001
const FOLLOWER = 20_002
const OTHER = 20_003

type Told = readonly [nodeId: number, stage: string, atMs: number, more?: Partial<StageEvent>]

/** Stages as nodes report them: in the order of each node, with the times of its clock. */
function told(...stages: readonly Told[]): StageEvent[] {
  const sequences = new Map<number, number>()
  return stages.map(([nodeId, stage, atMs, more]) => {
    const sequence = (sequences.get(nodeId) ?? 0) + 1
    sequences.set(nodeId, sequence)
    return {
      nodeId,
      stage,
      sequence,
      logicalTime: atMs,
      startedAtMs: atMs,
      endedAtMs: atMs,
      cause: text('causes.log.sync'),
      ...more,
    } as unknown as StageEvent
  })
}

describe('the critical path', () => {
  it('goes through the follower whose answer completed the quorum', () => {
    const stages = sortCausally(
      told(
        [CLIENT, 'client.kvPut', 1],
        [LEADER, 'service.validate', 2],
        [LEADER, 'log.append', 3],
        [LEADER, 'log.sync', 3.1, { endedAtMs: 4 }],
        [LEADER, 'raft.send', 3.2, { messageId: 'a', peerId: FOLLOWER }],
        [LEADER, 'raft.send', 3.2, { messageId: 'b', peerId: OTHER }],
        [FOLLOWER, 'raft.receive', 4, { messageId: 'a' }],
        [FOLLOWER, 'raft.ack', 5, { messageId: 'c', peerId: LEADER }],
        [LEADER, 'raftNode.commit', 6],
        [LEADER, 'service.respond', 7],
        [CLIENT, 'client.result', 8],
      ),
    )
    const path = criticalPath(stages)
    expect(path).toContain('20002.1')
    expect(path).toContain('20002.2')
    expect(path.at(-1)).toBe('0.2')
  })

  it('goes through the follower that completed the majority, not through one that confirmed after it', () => {
    const stages = told(
      [CLIENT, 'client.kvPut', 1],
      [LEADER, 'service.validate', 2],
      [LEADER, 'raft.send', 3, { messageId: 'a', peerId: FOLLOWER }],
      [LEADER, 'raft.send', 3.2, { messageId: 'b', peerId: OTHER }],
      [FOLLOWER, 'raft.receive', 4, { messageId: 'a' }],
      [OTHER, 'raft.receive', 4.5, { messageId: 'b' }],
      [FOLLOWER, 'raft.ack', 5, { messageId: 'c', peerId: LEADER }],
      [OTHER, 'raft.ack', 5.5, { messageId: 'd', peerId: LEADER }],
      [LEADER, 'raftNode.commit', 6],
      [LEADER, 'service.respond', 7],
      [CLIENT, 'client.result', 8],
    )
    const followers = criticalPath(sortCausally(stages)).filter((id) => /^2000[23]/.test(id))
    expect(followers).toEqual(['20002.1', '20002.2'])
  })

  it('goes through both phases of a transaction', () => {
    const stages = told(
      [CLIENT, 'client.prewrite', 1],
      [LEADER, 'service.validate', 2],
      [LEADER, 'service.respond', 3],
      [CLIENT, 'client.commitPrimary', 4],
      [OTHER, 'service.validate', 5],
      [OTHER, 'service.respond', 6],
      [CLIENT, 'client.result', 7],
    )
    expect(criticalPath(sortCausally(stages))).toEqual([
      '0.1',
      '20001.1',
      '20001.2',
      '0.2',
      '20003.1',
      '20003.2',
      '0.3',
    ])
  })

  it('does not exist before there is a result', () => {
    expect(criticalPath(sortCausally(told([CLIENT, 'client.kvPut', 1])))).toEqual([])
  })
})
